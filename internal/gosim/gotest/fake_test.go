package gotest

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A fakeBinary stands in for a test binary, so that a test can say what each run does without compiling anything. The
// worker starts a shell script, which only passes the question on to a function of the test, and prints its answer. A
// run takes about a millisecond.
type fakeBinary struct {
	*worker
	test Test   // TestA of fakeSource
	mem  []byte // the memory of worker.board

	mu        sync.Mutex
	behavior  behavior
	seen      []fakeRun
	processes []string // see history
}

// A behavior decides what a run of a fakeBinary does.
type behavior func(fakeRun) fakeResult

// A fakeRun is what a worker asks of a test binary.
type fakeRun struct {
	overlay.RunConfig
	kind    string // "simulated", "real" for real time, or "native" for plain go test
	args    string
	earlier uint64 // the number of earlier runs in its process
	number  int    // the number of earlier runs since the behavior was set
}

// A fakeResult is the answer to a fakeRun. The zero value is a run that passes.
type fakeResult struct {
	overlay.Record // without Stops; if Switches is nil, the run has made those that it was asked for
	failed         bool
	output         string
	log            string // the trace or the log of points, whichever the run was asked for
	points         uint64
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

// newFake returns a fake binary for the package of fakePackage, with a worker to run it.
func newFake(t *testing.T, b behavior) *fakeBinary {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("it needs a shell")
	}
	p := fakePackage(t)
	p.binary = filepath.Join(t.TempDir(), "m.test")
	p.native.build.Do(func() { p.native.file = p.binary })
	t.Setenv("CGO_ENABLED", "0") // keeps cgoDependency from running the go command
	setOffline(t, false)
	must(t, os.WriteFile(p.binary, []byte(fakeScript), 0o777))
	must(t, exec.Command("mkfifo", p.binary+".request", p.binary+".answer").Run())
	requests, requestsErr := os.OpenFile(p.binary+".request", os.O_RDWR, 0)
	answers, answersErr := os.OpenFile(p.binary+".answer", os.O_RDWR, 0)
	must(t, errors.Join(requestsErr, answersErr))

	f := &fakeBinary{test: Test{Package: p, Name: "TestA", WholeProcess: true}, behavior: b}
	f.worker = &worker{timeout: time.Minute, repeat: 1, runs: new(atomic.Uint64), firstSeed: 1}
	f.board, f.mem = newBoard(t)
	t.Setenv(sandbox.TempEnv, p.binary) // Below a file, the worker spends no time on temporary directories.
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

func setOffline(t *testing.T, offline bool) {
	t.Setenv("GYRE_OFFLINE", map[bool]string{true: "1"}[offline])
	if sandbox.Offline() != offline {
		t.Fatal("package sandbox reads another variable")
	}
}

// set gives the binary a new behavior, and forgets the runs so far.
func (f *fakeBinary) set(b behavior) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.behavior, f.seen, f.processes = b, nil, nil
}

// asked returns the runs since the behavior was set.
func (f *fakeBinary) asked() []fakeRun {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.seen
}

// history has a word for each process since the behavior was set: its seed, a range such as "1-5" if it was started for
// a batch of seeds, "replay" for a fixed schedule, "real" or "native".
func (f *fakeBinary) history() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return strings.Join(f.processes, " ")
}

// answer does the runs of one process, and returns the shell commands with which the process ends.
func (f *fakeBinary) answer(request string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	fields := strings.SplitN(request, " ", 3)
	run := fakeRun{kind: fields[0], args: fields[2]}
	var result fakeResult
	switch name := run.kind; {
	case run.kind != "simulated":
		run.Seed, _ = strconv.ParseUint(fields[1], 10, 64)
		result, f.processes = f.do(run), append(f.processes, name)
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
	escapes := strings.NewReplacer(`\`, `\\`, "%", "%%", "'", `\047`, "\n", `\n`, "\x00", `\000`)
	return fmt.Sprintf("printf -- '%s'; exit %d", escapes.Replace(result.output), oneIf(result.failed))
}

func (f *fakeBinary) do(run fakeRun) fakeResult {
	run.number = len(f.seen)
	f.seen = append(f.seen, run)
	return f.behavior(run)
}

// doBatch runs the seeds of a batch until one fails, and returns the last result.
func (f *fakeBinary) doBatch(run fakeRun) (result fakeResult) {
	const seed, modes, start, hash, failed, size = 0, 16, 24, 32, 40, 48 // the fields of gyreRun
	for ; run.earlier < f.word(memRuns) && !result.failed; run.earlier++ {
		at := memList + size*int(run.earlier)
		run.Seed, run.Modes, run.StandaloneStart = f.word(at+seed), overlay.Modes(f.word(at+modes)), f.timeAt(at+start)
		result = f.do(run)
		f.setWord(at+hash, result.Hash)
		f.setWord(at+failed, oneIf(result.failed))
	}
	f.setWord(memRunsDone, run.earlier)
	f.processes = append(f.processes, fmt.Sprintf("%d-%d", f.word(memList), run.Seed))
	return result
}

// The byte offsets of the fields of gyreSharedMem, as in package overlay.
const (
	memSeed, memPreemptProb, memReplay, memListLen = 8 * 0, 8 * 1, 8 * 2, 8 * 3
	memBubbles, memHash, memRecordLen, memStart    = 8 * 4, 8 * 5, 8 * 6, 8 * 8
	memNotesLen, memModes, memRuns, memRunsDone    = 8 * 10, 8 * 11, 8 * 12, 8 * 13
	memTraceLen, memUses, memPointLog, memPoints   = 8 * 15, 8 * 19, 8 * 20, 8 * 22

	memList   = 8 * 23
	memRecord = memList + 1<<20
	memTrace  = memRecord + 2<<20
	memNotes  = memTrace - 1<<12
)

// newBoard returns shared memory, and its bytes as a test process sees them.
func newBoard(t *testing.T) (*overlay.SharedMem, []byte) {
	board, err := overlay.NewSharedMem()
	must(t, err)
	t.Cleanup(board.Close)
	return board, reflect.ValueOf(board).Elem().FieldByName("mem").Bytes()
}

func (f *fakeBinary) word(at int) uint64       { return binary.NativeEndian.Uint64(f.mem[at:]) }
func (f *fakeBinary) setWord(at int, w uint64) { binary.NativeEndian.PutUint64(f.mem[at:], w) }

func (f *fakeBinary) timeAt(at int) time.Time {
	if f.word(at) == 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(f.word(at))).UTC()
}

func (f *fakeBinary) readConfig() overlay.RunConfig {
	const drawBit = 1 << 30
	c := overlay.RunConfig{
		Seed: f.word(memSeed), PreemptProb: float64(f.word(memPreemptProb)) / (1 << 32), Replay: f.word(memReplay) != 0,
		Modes: overlay.Modes(f.word(memModes)), PointLog: overlay.PointLogging(f.word(memPointLog)),
		StandaloneStart: f.timeAt(memStart),
	}
	c.Trace = f.word(memTraceLen) != 0 && c.PointLog == overlay.LogNoPoints
	list := make([]overlay.Switch, f.word(memListLen))
	binary.Decode(f.mem[memList:], binary.NativeEndian, list)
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

func (f *fakeBinary) writeRecord(run fakeRun, r fakeResult) {
	if r.Switches == nil {
		r.Switches = run.Switches
	}
	binary.Encode(f.mem[memRecord:], binary.NativeEndian, r.Switches)
	f.setWord(memRecordLen, uint64(len(r.Switches)))
	f.setWord(memBubbles, r.Bubbles)
	f.setWord(memHash, r.Hash)
	f.setWord(memUses, uint64(r.Uses))
	f.setWord(memPoints, r.points)
	f.setWord(memNotesLen, uint64(copy(f.mem[memNotes:], strings.Join(r.Unsupported, "\n"))))
	if f.word(memTraceLen) != 0 {
		f.setWord(memTraceLen, uint64(1+copy(f.mem[memTrace+1:], r.log)))
	}
}

func oneIf(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// expect reports an error unless got equals want. Empty slices are equal, whether or not they are nil.
func expect[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	g, w := reflect.ValueOf(got), reflect.ValueOf(want)
	if bothEmpty := g.Kind() == reflect.Slice && g.Len()+w.Len() == 0; !bothEmpty && !reflect.DeepEqual(got, want) {
		t.Errorf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}
