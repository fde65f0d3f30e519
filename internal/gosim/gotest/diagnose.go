package gotest

import (
	"regexp"
	"strings"
)

// This file is the boundary between text and types. What Go, package testing or the patched runtime prints is
// classified here, once. The rest of the package decides by these types and never by the wording of a message.

// A crashKind says how the runtime ended a test process.
type crashKind int

const (
	noCrash    crashKind = iota
	crashPanic           // a panic or fatal error that is not one of the following
	crashHang            // a deadlock, or a test that does not end in virtual time
	crashLeak            // the test ended, but leaked goroutines
)

// A diagnosis classifies the output of a failed run. It is zero for a run that passed.
type diagnosis struct {
	crash crashKind

	DataRace       bool // the race detector reported a data race
	syncMisuse     bool // concurrent map writes, a send on a closed channel, an unlock of an unlocked mutex or the like
	blockedForever bool // goroutines wait forever, possibly for something that is not simulated, such as a finalizer
	lockCycle      bool // some of them wait for each other's locks; known only for the default schedule
	othersRunnable bool // the stacks show a goroutine that is runnable or asleep
	usedAfterEnd   bool // a goroutine used its testing.T after the test had completed
	longSocketPath bool // the path of a Unix socket was too long
}

var (
	crashLine      = regexp.MustCompile(`(?m)^(panic|fatal error|goroutine leak): .*`)
	hangWords      = regexp.MustCompile(`deadlock|leak|has not ended`)
	dataRace       = regexp.MustCompile(`(?m)^WARNING: DATA RACE`)
	othersRunnable = regexp.MustCompile(`(?m)^goroutine \d+ .*\[(runnable|sleep)`)
	usedAfterEnd   = regexp.MustCompile(`(?m)^panic: \w+ in goroutine after \S+ has completed`)
	longSocketPath = regexp.MustCompile(`unix\w* \S{108,}: (bind|connect): invalid argument`)

	syncMisuse = regexp.MustCompile(
		`(?m)^(fatal error: concurrent map |(panic|fatal error): (send on closed|close of |sync: ))`)
	blockedForever = regexp.MustCompile(
		`(?m)^(fatal error: all goroutines are asleep|goroutine leak: |(panic|fatal error): deadlock)`)

	// verboseLines matches the lines that -test.v, -test.shuffle and -cover add to the output.
	verboseLines = regexp.MustCompile(
		`(?m)^((=== (RUN|PAUSE|CONT|NAME)|--- PASS:|-test\.shuffle) .*|coverage: .*statements.*)\n`)

	// networkError matches the errors of a test that needs a network other than loopback, which the sandbox lacks.
	networkError = regexp.MustCompile(`network is unreachable|no such host|server misbehaving|name resolution|` +
		`dial (tcp|udp)\S* .*(connection refused|i/o timeout|no route to host)`)
)

// diagnose classifies the output of a test process that failed.
func diagnose(output string) diagnosis {
	d := diagnosis{
		DataRace:       dataRace.MatchString(output),
		syncMisuse:     syncMisuse.MatchString(output),
		blockedForever: blockedForever.MatchString(output),
		othersRunnable: othersRunnable.MatchString(output),
		usedAfterEnd:   usedAfterEnd.MatchString(output),
		longSocketPath: longSocketPath.MatchString(output),
	}
	crash := crashLine.FindStringSubmatch(output)
	switch {
	case crash == nil:
	case crash[1] == "goroutine leak":
		d.crash = crashLeak
	case hangWords.MatchString(crash[0]):
		d.crash = crashHang
	default:
		d.crash = crashPanic
	}
	return d
}

var (
	ginkgoFailure  = regexp.MustCompile(`(?m)^\s+In \[\w+\] at: (\S+\.go:\d+) @ `)
	assertionError = regexp.MustCompile(`^\n\s+Error Trace:.*\n(?:.*\.go:\d+\n)*\s+Error:\s+(.*)`) // testify's form
	raceReport     = regexp.MustCompile(`(?ms)^WARNING: DATA RACE\n(.*?)^={18}$`)
	racePosition   = regexp.MustCompile(`(?m)^ {6}(.+\.go:\d+)`)
)

// ginkgoFailurePosition returns the position at which the first spec of a Ginkgo suite has failed, or "".
func ginkgoFailurePosition(output string) string {
	if m := ginkgoFailure.FindStringSubmatch(output); m != nil {
		return m[1]
	}
	return ""
}

// assertionMessage returns the gist of a message that begins with a line break, as those of assertion libraries do.
func assertionMessage(text string) string {
	if m := assertionError.FindStringSubmatch(text); m != nil {
		return strings.TrimRight(m[1], ": ")
	}
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}

// isRaceNotice reports whether text has the message with which package testing fails a test because of a data race.
func isRaceNotice(text string) bool {
	return strings.Contains(text, "race detected during execution of test")
}

// parseRaceReports returns the stacks of the two accesses in each report of the race detector, as positions.
func parseRaceReports(output string) (reports [][2][]string) {
	for _, report := range raceReport.FindAllStringSubmatch(output, -1) {
		var accesses [2][]string
		// Blank lines separate the stacks. Those of the go statements follow those of the accesses.
		stacks := strings.Split(report[1], "\n\n")
		for i, stack := range stacks[:min(len(stacks), len(accesses))] {
			for _, m := range racePosition.FindAllStringSubmatch(stack, -1) {
				accesses[i] = append(accesses[i], m[1])
			}
		}
		reports = append(reports, accesses)
	}
	return reports
}

// skippedItself reports whether the output of a run with -test.v says that the test called Skip.
func (t Test) skippedItself(output string) bool {
	return strings.Contains("\n"+output, "\n--- SKIP: "+t.Name+" ")
}

// reportedFailure reports whether package testing printed a failure of the test.
func (t Test) reportedFailure(output string) bool {
	return strings.Contains(output, "--- FAIL: "+t.Name+" ")
}

// onlyEarlierFailed reports whether a process failed only because of the earlier tests that were run to prepare t.
func (t Test) onlyEarlierFailed(output string) bool {
	return t.After != "" && strings.Contains(output, "--- FAIL: ") && !crashLine.MatchString(output) &&
		!t.reportedFailure(output)
}

// A noteKind classifies a note in overlay.Record.Missing.
type noteKind int

const (
	noteUnsupported noteKind = iota // anything else that the simulation or the exhaustive search does not support
	noteRemoteHost                  // the test addressed another host
	notePolling                     // a goroutine polls in a loop, which has infinitely many interleavings
)

// A note is the patched runtime's report of something that it cannot simulate or explore.
type note struct {
	kind noteKind
	text string // the runtime's words, without the position
	at   string // file:line, or empty
}

var notePosition = regexp.MustCompile(`^(.*?) at (.+\.go:\d+)$`)

// parseNote classifies a line in which the patched Go runtime reports something that it cannot simulate or explore, and
// splits off the source position. The lines come from gyreRefuse and gyreBeyond in package overlay.
func parseNote(line string) note {
	n := note{text: line}
	if m := notePosition.FindStringSubmatch(line); m != nil {
		n.text, n.at = m[1], m[2]
	}
	switch {
	case strings.HasPrefix(n.text, "the host "), strings.HasPrefix(n.text, "the address "):
		n.kind = noteRemoteHost
	case n.text == "it waits in a loop":
		n.kind = notePolling
	}
	return n
}

// A waitReason says what a blocked goroutine waits for.
type waitReason int

const (
	waitOther waitReason = iota // the goroutine is not blocked, or on nothing that is worth reporting
	waitLock
	waitReceive
	waitSend
	waitSelect
	waitGroup
	waitCond
	waitSleep
	waitNetwork // the goroutine is blocked inside the simulated network
)

var waitReasons = map[string]waitReason{
	"sync.Mutex.Lock": waitLock, "sync.RWMutex.Lock": waitLock, "sync.RWMutex.RLock": waitLock,
	"chan receive": waitReceive, "chan send": waitSend, "select": waitSelect,
	"sync.WaitGroup.Wait": waitGroup, "sync.Cond.Wait": waitCond, "sleep": waitSleep,
}

// parseWaitReason classifies the state of a goroutine, as the runtime prints it in a traceback.
func parseWaitReason(state string) waitReason {
	return waitReasons[strings.TrimSuffix(state, " (leaked)")]
}

// String describes a goroutine that waits for this reason.
func (r waitReason) String() string {
	return [...]string{
		waitOther: "blocked", waitLock: "waits for a lock", waitReceive: "waits to receive", waitSend: "waits to send",
		waitSelect: "waits in select", waitGroup: "waits for a WaitGroup", waitCond: "waits for a Cond",
		waitSleep: "sleeps", waitNetwork: "waits for the network",
	}[r]
}
