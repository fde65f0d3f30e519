package diagnose

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// This file is the boundary between text and types. What Go, package testing or the patched runtime prints is
// classified here, once. Whether a run has failed, crashed or leaked comes from overlay.Reports, since a test can print
// anything; the text only tells more about it.
// The rest of the package decides by these types and never by the wording of a message.

// A crashKind says how the runtime ended a test process.
type crashKind int

// The kinds of crashes.
const (
	NoCrash    crashKind = iota
	CrashPanic           // a panic or fatal error that is not one of the following
	CrashHang            // a deadlock, or a test that does not end in virtual time
	CrashLeak            // the test ended, but leaked goroutines
)

// A Diagnosis classifies the output of a failed run. It is zero for a run that passed.
type Diagnosis struct {
	Crash     crashKind
	crashLine string // the first line of what the runtime has said about it

	DataRace       bool // the race detector reported a data race
	SyncMisuse     bool // concurrent map writes, a send on a closed channel, an unlock of an unlocked mutex or the like
	BlockedForever bool // goroutines wait forever, possibly for something that is not simulated, such as a finalizer
	LockCycle      bool // some of them wait for each other's locks; known only for the default schedule
	OthersRunnable bool // the stacks show a goroutine that is runnable or asleep
	UsedAfterEnd   bool // a goroutine used its testing.T after the test had completed
	LongSocketPath bool // the path of a Unix socket was too long
}

var (
	crashLine = inLinesWith(`(fatal error|^panic|^goroutine leak): .*`, "fatal error: ", "panic: ", "goroutine leak: ")
	hangWords = regexp.MustCompile(`^(fatal error: (all goroutines are asleep|deadlock|the test has not ended)|` +
		`panic: deadlock: (all goroutines in bubble|main bubble goroutine))`)
	dataRace       = inLinesWith(`^WARNING: DATA RACE`, "WARNING: DATA RACE")
	othersRunnable = inLinesWith(`^goroutine \d+ .*\[(runnable|sleep)`, "[runnable", "[sleep")
	usedAfterEnd   = regexp.MustCompile(`(?m)^panic: \w+ (in goroutine|called) after \S+ has completed`)
	longSocketPath = inLinesWith(`unix\w* \S{108,}: (bind|connect): invalid argument`, ": invalid argument")

	syncMisuse = regexp.MustCompile(
		`(?m)^(fatal error: concurrent map |(panic|fatal error): (send on closed|close of |sync: ))`)
	blockedForever = regexp.MustCompile(
		`(?m)^(fatal error: all goroutines are asleep|goroutine leak: |(panic|fatal error): deadlock)`)

	// verboseLine matches a line that -test.v, -test.shuffle or -cover adds to the output.
	verboseLine = inLinesWith(`^((=== (RUN|PAUSE|CONT|NAME|ATTR)|--- PASS:|-test\.shuffle) |coverage: .*statements)`,
		"=== ", "--- PASS: ", "-test.shuffle ", "coverage: ")

	// networkError matches the errors of a test that may need a network. It is a hint for a run that was refused one.
	networkError = regexp.MustCompile(`network is unreachable|no such host|server misbehaving|name resolution|` +
		`dial (tcp|udp)\S* .*(connection refused|i/o timeout|no route to host)`)
)

// diagnose classifies the output of a test process that failed, with the reports that were in it.
func diagnose(output string, reports *overlay.Reports) Diagnosis {
	d := Diagnosis{DataRace: dataRace.occursIn(output), LongSocketPath: longSocketPath.occursIn(output)}
	if reports.End == overlay.NoEnd {
		return d
	}
	before, ending := output[:reports.EndAt], output[reports.EndAt:]
	// The runtime reports the end after it has printed a fatal error, but before it prints a panic.
	d.Crash, d.crashLine = CrashPanic, crashLine.first(ending)
	if fatal := slices.Collect(crashLine.all(before)); !strings.HasPrefix(ending, d.crashLine) || d.crashLine == "" {
		d.crashLine, _, _ = strings.Cut(strings.TrimSpace(ending), "\n") // a signal
		if last := len(fatal) - 1; last >= 0 && strings.HasPrefix(fatal[last], "fatal error: ") {
			d.crashLine = fatal[last]
		}
	}
	switch {
	case reports.End == overlay.Leaked:
		d.Crash = CrashLeak
	case hangWords.MatchString(d.crashLine):
		d.Crash = CrashHang
	}
	d.SyncMisuse, d.UsedAfterEnd = syncMisuse.MatchString(d.crashLine), usedAfterEnd.MatchString(d.crashLine)
	d.BlockedForever = d.Crash != CrashPanic && blockedForever.MatchString(d.crashLine)
	d.OthersRunnable = othersRunnable.occursIn(ending)
	return d
}

var (
	logPosition    = regexp.MustCompile(`^(.+?\.go:\d+): ?`)
	exampleFailure = regexp.MustCompile(`(?m)^--- FAIL: Example.*\ngot:\n(.*)`)
	// assertionError matches the messages of testify. In a goroutine, its trace ends with a line of assembly.
	assertionError = regexp.MustCompile(`^\n\s+Error Trace:.*\n(?:.*:\d+\n)*?\s+Error:\s+(.*)(?:\n\s+(.*))?`)
	// goTrace matches those of them whose trace has only Go files. Releases up to 4ebbdf26 recognized no others.
	goTrace      = regexp.MustCompile(`^\n\s+Error Trace:.*\n(?:.*\.go:\d+\n)*\s+Error:\s`)
	raceReport   = regexp.MustCompile(`(?ms)^(?:={18}\n)?WARNING: DATA RACE\n.*?^={18}$\n?`)
	racePosition = regexp.MustCompile(`(?m)^ {6}(.+\.go:\d+)`)
)

// cutLogPosition splits what package testing has logged into the position and the gist of the message.
func cutLogPosition(logged string) (position, message string) {
	if m := logPosition.FindStringSubmatch(logged); m != nil {
		position, logged = m[1], logged[len(m[0]):]
	}
	return position, assertionMessage(logged)
}

// formerMessage returns the gist that releases up to 4ebbdf26 took from what package testing has logged, or "" if that
// is the one of today.
func formerMessage(logged string) string {
	logged = logged[len(logPosition.FindString(logged)):]
	if !assertionError.MatchString(logged) || goTrace.MatchString(logged) {
		return ""
	}
	line, _, _ := strings.Cut(strings.TrimSpace(logged), "\n")
	return line
}

// exampleOutput says what an example has printed first that has the wrong output. It returns "" for anything else.
func exampleOutput(output string) string {
	if m := exampleFailure.FindStringSubmatch(output); m != nil {
		return "the output is wrong, and begins with: " + m[1]
	}
	return ""
}

// lastLine returns the last line that a process has printed itself.
func lastLine(output string) string {
	for _, line := range slices.Backward(strings.Split(output, "\n")) {
		line = strings.TrimSpace(line)
		if line != "" && line != "PASS" && line != "FAIL" && !strings.HasPrefix(line, "testing: warning: ") {
			return line
		}
	}
	return ""
}

// assertionMessage returns the gist of a message: its first line, or the error of an assertion library.
func assertionMessage(text string) string {
	if m := assertionError.FindStringSubmatch(text); m != nil {
		if strings.HasSuffix(m[1], "error:") { // The next line has the error that was not expected.
			return m[1] + " " + m[2]
		}
		return strings.TrimRight(m[1], ": ")
	}
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}

// parseRaceReport returns the stacks of the two accesses in a report of the race detector, as positions.
func parseRaceReport(report string) (accesses [2][]string) {
	// Blank lines separate the stacks. Those of the go statements follow those of the accesses.
	stacks := strings.Split(report, "\n\n")
	for i, stack := range stacks[:min(len(stacks), len(accesses))] {
		for _, m := range racePosition.FindAllStringSubmatch(stack, -1) {
			accesses[i] = append(accesses[i], m[1])
		}
	}
	return accesses
}

// Skipped reports whether the named test has called Skip in a run with -test.v.
func (o *Outcome) Skipped(test string) bool { return o.Reports.Results[test].Skipped }

// Took returns bounds of how long the named test takes on its own clock, from a run with -test.v. Package testing does
// not count the time of parallel subtests for their parent, and go test may run them at once or one after another.
func (o *Outcome) Took(test string) (atLeast, atMost time.Duration) {
	for name, result := range o.Reports.Results {
		if name == test || strings.HasPrefix(name, test+"/") {
			atLeast, atMost = max(atLeast, result.Took), atMost+result.Took
		}
	}
	return atLeast, atMost
}

// onlyEarlierFailed reports whether a process failed only because of the earlier tests that were run to prepare t.
// Their own runs report that.
func (t Test) onlyEarlierFailed(o *Outcome) bool {
	failed := func(name string) bool { return o.Reports.Results[name].Failed }
	return t.After != "" && o.Reports.End == overlay.NoEnd && !failed(t.Name) &&
		slices.ContainsFunc(strings.Split(t.After, "|"), failed)
}

// PrintedOnlyEarlierFailures is like onlyEarlierFailed for plain go test, of which there is only the output.
func (t Test) PrintedOnlyEarlierFailures(output string) bool {
	return strings.Contains(output, "--- FAIL: ") && !crashLine.occursIn(output) &&
		!strings.Contains(output, "--- FAIL: "+t.Name+" ")
}

// A noteKind classifies a note in overlay.Record.Missing.
type noteKind int

// The kinds of notes.
const (
	NoteUnsupported noteKind = iota // anything else that the simulation or the exhaustive search does not support
	NoteRemoteHost                  // the test addressed another host
	NotePolling                     // a goroutine polls in a loop, which has infinitely many interleavings
)

// A Note is the patched runtime's report of something that it cannot simulate or explore.
type Note struct {
	Kind noteKind
	Text string // the runtime's words, without the position
	At   string // file:line, or empty
}

var notePosition = regexp.MustCompile(`^(.*?) at (.+\.go:\d+)$`)

// ParseNote classifies a line in which the patched Go runtime reports something that it cannot simulate or explore, and
// splits off the source position. The lines come from gyreRefuse and gyreBeyond in package overlay.
func ParseNote(line string) Note {
	n := Note{Text: line}
	if m := notePosition.FindStringSubmatch(line); m != nil {
		n.Text, n.At = m[1], m[2]
	}
	switch {
	case strings.HasPrefix(n.Text, "the host "), strings.HasPrefix(n.Text, "the address "):
		n.Kind = NoteRemoteHost
	case n.Text == "it waits in a loop":
		n.Kind = NotePolling
	}
	return n
}

// A waitReason says what a blocked goroutine waits for.
type waitReason int

// The reasons to wait.
const (
	WaitOther waitReason = iota // the goroutine is not blocked, or on nothing that is worth reporting
	WaitLock
	WaitReceive
	WaitSend
	WaitSelect
	WaitGroup
	WaitCond
	WaitSleep
	WaitNetwork // the goroutine is blocked inside the simulated network
	WaitDelay   // the schedule delays it
	WaitExited
)

var waitReasons = map[string]waitReason{
	"sync.Mutex.Lock": WaitLock, "sync.RWMutex.Lock": WaitLock, "sync.RWMutex.RLock": WaitLock,
	"chan receive": WaitReceive, "chan send": WaitSend, "select": WaitSelect,
	"sync.WaitGroup.Wait": WaitGroup, "sync.Cond.Wait": WaitCond, "sleep": WaitSleep,
}

// parseWaitReason classifies the state of a goroutine, as the runtime prints it in a traceback.
func parseWaitReason(state string) waitReason {
	return waitReasons[strings.TrimSuffix(state, " (leaked)")]
}

// String describes a goroutine that waits for this reason.
func (r waitReason) String() string {
	return [...]string{
		WaitOther: "blocked", WaitLock: "waits for a lock", WaitReceive: "waits to receive", WaitSend: "waits to send",
		WaitSelect: "waits in select", WaitGroup: "waits for a WaitGroup", WaitCond: "waits for a Cond",
		WaitSleep: "sleeps", WaitNetwork: "waits for the network", WaitDelay: "is delayed", WaitExited: "has exited",
	}[r]
}

// MayNeedNetwork reports whether the test has printed an error of the network.
func (o *Outcome) MayNeedNetwork() bool { return networkError.MatchString(o.Output) }
