// Package fakebin stands in for a test binary, so that a test of gyre test can say what each run does without compiling
// anything.
package fakebin

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/check"
)

// A Process answers the runs of a fake test binary. The
// worker starts a shell script, which only passes the question on to a function of the test, and prints its answer. A
// run takes about a millisecond.
type Process struct {
	Path   string             // the executable
	Shared *overlay.SharedMem // what the worker must attach to it
	mem    []byte             // the bytes of that memory

	mu        sync.Mutex
	behavior  Behavior
	seen      []Run
	processes []string // see history
}

// A Behavior decides what a run of a Process does.
type Behavior func(Run) Result

// A Run is what a worker asks of a test binary.
type Run struct {
	overlay.RunConfig
	Kind    string // "simulated", "real" for real time, or "native" for plain go test
	Args    string
	Earlier uint64 // the number of earlier runs in its process
	Number  int    // the number of earlier runs since the behavior was set
}

// A Result is the answer to a Run. The zero value is a run that passes.
type Result struct {
	overlay.Record // without Stops; if Switches is nil, the run has made those that it was asked for
	Failed         bool
	Output         string
	Log            string // the trace or the log of points, whichever the run was asked for
	Points         uint64
	Deterministic  bool // without it, no Choices stand for goroutines and random numbers
}

// fakeScript sends its arguments through one named pipe, and reads a line of commands from another.
const fakeScript = `#!/bin/sh
kind=native
[ "$GYRE_BOARD" ] && kind=simulated
[ "$GYRE_JOSTLE" ] && kind=real
echo "$kind ${GYRE_JOSTLE:-0} $*" >"$0.request"
read -r answer <"$0.answer"
eval "$answer"
`

// NewProcess returns a fake binary that behaves as b says until the test ends.
func NewProcess(t *testing.T, b Behavior) *Process {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("it needs a shell")
	}
	path := filepath.Join(t.TempDir(), "m.test")
	t.Setenv("CGO_ENABLED", "0") // keeps CgoDependency from running the go command
	SetOffline(t, false)
	check.Must(t, os.WriteFile(path, []byte(fakeScript), 0o777))
	check.Must(t, exec.Command("mkfifo", path+".request", path+".answer").Run())
	requests, requestsErr := os.OpenFile(path+".request", os.O_RDWR, 0)
	answers, answersErr := os.OpenFile(path+".answer", os.O_RDWR, 0)
	check.Must(t, errors.Join(requestsErr, answersErr))

	f := &Process{Path: path, behavior: b}
	f.Shared, f.mem = newBoard(t)
	t.Setenv(sandbox.TempEnv, path) // Below a file, the worker spends no time on temporary directories.
	var server sync.WaitGroup
	server.Go(func() {
		for lines := bufio.NewScanner(requests); lines.Scan() && lines.Text() != "end"; {
			fmt.Fprintln(answers, f.answer(lines.Text()))
		}
	})
	t.Cleanup(func() {
		fmt.Fprintln(requests, "end")
		server.Wait()
		requests.Close()
		answers.Close()
	})
	return f
}

// SetOffline decides until the test ends whether Gyre runs offline, as it does without a sandbox.
func SetOffline(t *testing.T, offline bool) {
	t.Setenv("GYRE_OFFLINE", map[bool]string{true: "1"}[offline])
	if sandbox.Offline() != offline {
		t.Fatal("package sandbox reads another variable")
	}
}

// Set gives the binary a new behavior, and forgets the runs so far.
func (f *Process) Set(b Behavior) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.behavior, f.seen, f.processes = b, nil, nil
}

// Asked returns the runs since the behavior was set.
func (f *Process) Asked() []Run {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.seen
}

// History has a word for each process since the behavior was set: its seed, a range such as "1-5" if it was started for
// a batch of seeds, "replay" for a fixed schedule, "session", "real" or "native".
func (f *Process) History() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return strings.Join(f.processes, " ")
}

// answer does the runs of one process, and returns the shell commands with which the process ends.
func (f *Process) answer(request string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	fields := strings.SplitN(request, " ", 3)
	run := Run{Kind: fields[0], Args: fields[2]}
	var result Result
	switch name := run.Kind; {
	case run.Kind != "simulated":
		run.Seed, _ = strconv.ParseUint(fields[1], 10, 64)
		result, f.processes = f.do(run), append(f.processes, name)
	case f.word(memRuns) > overlay.RunsMax: // It cannot record runs for a session, and exits.
		f.processes = append(f.processes, "session")
	case f.word(memRuns) > 0:
		result = f.doBatch(run)
	default:
		run.RunConfig, name = f.readConfig(), "replay"
		if !run.Replay {
			name = fmt.Sprint(run.Seed)
		}
		result, f.processes = f.do(run), append(f.processes, name)
		f.writeRecord(run, result)
	}
	result.Output += passes(run, result)
	escapes := strings.NewReplacer(`\`, `\\`, "%", "%%", "'", `\047`, "\n", `\n`, "\x00", `\000`)
	return fmt.Sprintf("printf -- '%s'; exit %d", escapes.Replace(result.Output), OneIf(result.Failed))
}

var testName = regexp.MustCompile(`\b(Test|Concurrent)\w+`)

// passes returns the results that package testing reports under -test.v, unless the behavior has given its own.
func passes(run Run, result Result) (reports string) {
	isVerbose := slices.Contains(strings.Fields(run.Args), "-test.v")
	if !isVerbose || result.Failed || strings.Contains(result.Output, "\x00gyre: result") {
		return ""
	}
	for _, name := range testName.FindAllString(run.Args, -1) {
		reports += ReportResult(name, "pass")
	}
	return reports
}

func (f *Process) do(run Run) Result {
	run.Number = len(f.seen)
	f.seen = append(f.seen, run)
	return f.behavior(run)
}

// doBatch runs the seeds of a batch until one fails, and returns the last result.
func (f *Process) doBatch(run Run) (result Result) {
	const seed, modes, start, hash, failed, interleaving, size = 0, 16, 24, 32, 40, 48, 56 // the fields of gyreRun
	for ; run.Earlier < f.word(memRuns) && !result.Failed; run.Earlier++ {
		at := memList + size*int(run.Earlier)
		run.Seed, run.Modes, run.StandaloneStart = f.word(at+seed), overlay.Modes(f.word(at+modes)), f.timeAt(at+start)
		result = f.do(run)
		f.setWord(at+hash, result.Hash)
		f.setWord(at+interleaving, result.Interleaving)
		f.setWord(at+failed, OneIf(result.Failed))
	}
	f.setWord(memRunsDone, run.Earlier)
	f.writeChoices(result)
	f.processes = append(f.processes, fmt.Sprintf("%d-%d", f.word(memList), run.Seed))
	return result
}

// The byte offsets of the fields of gyreSharedMem, as in package overlay.
const (
	memSeed, memPreemptProb, memReplay, memListLen = 8 * 0, 8 * 1, 8 * 2, 8 * 3
	memBubbles, memHash, memRecordLen, memStart    = 8 * 4, 8 * 5, 8 * 6, 8 * 8
	memNotesLen, memModes, memRuns, memRunsDone    = 8 * 10, 8 * 11, 8 * 12, 8 * 13
	memTraceLen, memUses, memPointLog, memPoints   = 8 * 15, 8 * 19, 8 * 20, 8 * 22
	memChoices, memSetupChoices, memInterleaving   = 8 * 23, 8 * 24, 8 * 25

	memList   = 8 * 44
	memRecord = memList + 1<<20
	memTrace  = memRecord + 2<<20
	memNotes  = memTrace - 1<<12
)

// newBoard returns shared memory, and its bytes as a test process sees them.
func newBoard(t *testing.T) (*overlay.SharedMem, []byte) {
	board, err := overlay.NewSharedMem()
	check.Must(t, err)
	t.Cleanup(board.Close)
	return board, reflect.ValueOf(board).Elem().FieldByName("mem").Bytes()
}

func (f *Process) word(at int) uint64       { return binary.NativeEndian.Uint64(f.mem[at:]) }
func (f *Process) setWord(at int, w uint64) { binary.NativeEndian.PutUint64(f.mem[at:], w) }

func (f *Process) timeAt(at int) time.Time {
	if f.word(at) == 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(f.word(at))).UTC()
}

func (f *Process) readConfig() overlay.RunConfig {
	const drawBit = 1 << 30
	c := overlay.RunConfig{
		Seed: f.word(memSeed), PreemptProb: float64(f.word(memPreemptProb)) / (1 << 32), Replay: f.word(memReplay) != 0,
		Modes: overlay.Modes(f.word(memModes)), PointLog: overlay.PointLogging(f.word(memPointLog)),
		StandaloneStart: f.timeAt(memStart),
	}
	c.Trace = f.word(memTraceLen) != 0 && c.PointLog == overlay.LogNoPoints
	list := make([]overlay.Switch, f.word(memListLen))
	_, _ = binary.Decode(f.mem[memList:], binary.NativeEndian, list)
	for _, s := range list {
		if s.Operation&drawBit == 0 {
			c.Switches = append(c.Switches, s)
			continue
		}
		state := uint64(s.Next)<<32 | uint64(s.Instead)
		c.Reseeds = append(c.Reseeds, overlay.Reseed{Goroutine: s.Goroutine, Draw: s.Operation &^ drawBit, State: state})
	}
	return c
}

func (f *Process) writeRecord(run Run, r Result) {
	if r.Switches == nil {
		r.Switches = run.Switches
	}
	_, _ = binary.Encode(f.mem[memRecord:], binary.NativeEndian, r.Switches)
	f.setWord(memRecordLen, uint64(len(r.Switches)))
	f.setWord(memBubbles, r.Bubbles)
	f.setWord(memHash, r.Hash)
	f.setWord(memUses, uint64(r.Uses))
	f.setWord(memPoints, r.Points)
	f.setWord(memInterleaving, r.Interleaving)
	f.writeChoices(r)
	f.setWord(memNotesLen, uint64(copy(f.mem[memNotes:], strings.Join(r.Unsupported, "\n"))))
	if f.word(memTraceLen) != 0 {
		f.setWord(memTraceLen, uint64(1+copy(f.mem[memTrace+1:], r.Log)))
	}
}

func (f *Process) writeChoices(r Result) {
	if r.Choices == 0 && !r.Deterministic {
		r.Choices = overlay.ChoseGoroutine | overlay.ChoseRandom
	}
	f.setWord(memChoices, uint64(r.Choices))
	f.setWord(memSetupChoices, uint64(r.SetupChoices))
}

// OneIf returns 1 for true and 0 for false.
func OneIf(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
