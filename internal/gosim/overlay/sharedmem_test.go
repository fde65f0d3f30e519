package overlay

import (
	"encoding/binary"
	"os/exec"
	"reflect"
	"slices"
	"testing"
	"time"
)

func newTestSharedMem(t *testing.T) *SharedMem {
	t.Helper()
	b, err := NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	return b
}

// nativeWords encodes words as the runtime stores them.
func nativeWords(words ...uint32) (b []byte) {
	for _, w := range words {
		b = binary.NativeEndian.AppendUint32(b, w)
	}
	return b
}

func TestConfigurationReplacesTheWholeHeader(t *testing.T) {
	b := newTestSharedMem(t)
	for _, c := range []struct {
		config RunConfig
		want   map[int]uint64 // the words that are not 0
	}{
		{RunConfig{Seed: 7, PreemptProb: 0.25}, map[int]uint64{offSeed: 7, offPreemptProb: 1 << 30}},
		{RunConfig{Modes: CheckLeaks}, map[int]uint64{offModes: uint64(CheckLeaks)}},
		{RunConfig{Replay: true, Switches: make([]Switch, 2)}, map[int]uint64{offReplay: 1, offListLen: 2}},
		{RunConfig{Switches: make([]Switch, listMax+1)}, map[int]uint64{offListLen: listMax}},
		{RunConfig{Reseeds: make([]Reseed, 1)}, map[int]uint64{offCountDraws: 1, offListLen: 1}},
		{RunConfig{Trace: true}, map[int]uint64{offTraceLen: 1}},
		{RunConfig{PointLog: LogAllPoints}, map[int]uint64{offPointLog: 2, offCountDraws: 1, offTraceLen: 1}},
		{RunConfig{StandaloneStart: time.Unix(0, 99)}, map[int]uint64{offStartTime: 99}},
		{RunConfig{}, nil},
	} {
		b.configure(c.config)
		for at := 0; at < offList; at += 8 {
			if b.word(at) != c.want[at] {
				t.Errorf("word %d is %d, want the header %v", at, b.word(at), c.want)
			}
		}
	}
}

func TestScheduleIsSortedByGoroutineAndOperation(t *testing.T) {
	b := newTestSharedMem(t)
	switches := []Switch{{2, 1, 3, 4}, {1, 9, 5, 6}, {1, 8, 7, 2}, {Goroutine: 99}}
	b.configure(RunConfig{Switches: switches[:3], Reseeds: []Reseed{{Goroutine: 1, Draw: 3, State: 5<<32 | 6}}})
	want := nativeWords(1, 8, 7, 2, 1, 9, 5, 6, 1, drawBit|3, 5, 6, 2, 1, 3, 4)
	if got := b.mem[offList:][:len(want)]; !slices.Equal(got, want) {
		t.Errorf("have %v\nwant %v", got, want)
	}
	if switches[0].Goroutine != 2 || switches[3].Goroutine != 99 {
		t.Errorf("the caller's slice has become %v", switches)
	}
}

func TestOnlyAStandaloneProgramGetsAHostName(t *testing.T) {
	b := newTestSharedMem(t)
	for _, start := range []time.Time{{}, firstDay} {
		c := &exec.Cmd{Env: []string{"A=1"}}
		b.Attach(c, RunConfig{StandaloneStart: start})
		if slices.Contains(c.Env, "GYRE_HOST=gyre") == start.IsZero() || !slices.Contains(c.Env, "GOMAXPROCS=1") {
			t.Errorf("start %v: the environment is %q", start, c.Env)
		}
	}
}

func TestRecordDecodesSwitchesStopsAndNotes(t *testing.T) {
	b := newTestSharedMem(t)
	b.set(offBubbles, 1)
	b.set(offHash, 5)
	b.set(offRecordLen, 1)
	copy(b.mem[offRecord:], nativeWords(1, 2, 3, 4, 9, 9, 9, 9))
	const log = "1\t11\ta.go:1\tf\vg\vcut off\ta.go:2\va.go:3\t2\t12\ta.go:4\t\t\n" + "3\t13\tcut off"
	b.set(offLogLen, uint64(copy(b.mem[offLog:], log)))
	b.set(offNotesLen, uint64(copy(b.mem[offTrace-notesMax:], "mmap\nfork\nmmap\n")))
	want := Record{
		Bubbles: 1, Hash: 5, Switches: []Switch{{1, 2, 3, 4}}, Unsupported: []string{"mmap", "fork"}, Uses: b.Uses(),
		Stops: []Stop{{
			Stopped: Goroutine{"1", "11", "a.go:1", []Frame{{"f", "a.go:2"}, {"g", "a.go:3"}}},
			Next:    Goroutine{"2", "12", "a.go:4", nil},
		}},
	}
	if got := b.Record(); !reflect.DeepEqual(got, want) {
		t.Errorf("have %+v\nwant %+v", got, want)
	}
	b.set(offFinalHash, 6)
	b.set(offRecordLen, listMax+1)
	if got := b.Record(); got.Hash != 6 || len(got.Switches) != listMax {
		t.Errorf("hash %d and %d switches, want the hash at the end of the test and %d", got.Hash, len(got.Switches), listMax)
	}
}

func TestDelaysSurviveEncoding(t *testing.T) {
	for _, d := range []time.Duration{time.Microsecond, MaxDelay} {
		for _, all := range []bool{false, true} {
			if gotD, gotAll := (Switch{Next: EncodeDelay(d+999, all)}).Delay(); gotD != d || gotAll != all {
				t.Errorf("%v, %t has become %v, %t", d, all, gotD, gotAll)
			}
		}
	}
	if d, all := (Switch{Next: 3}).Delay(); d != 0 || all {
		t.Errorf("a switch to goroutine 3 is a delay of %v, %t", d, all)
	}
}

func TestTraceIsParsedWithoutItsTruncatedLine(t *testing.T) {
	b := newTestSharedMem(t)
	if steps := b.Trace(); steps != nil {
		t.Errorf("a run without a trace has the steps %v", steps)
	}
	const text = "waits\t1\t11\t0\tchan send\ta.go:1\va.go:2\n" + "spans\t2\t12\t77\t1000\t\n" + "does\t1"
	b.set(offTraceLen, 1+uint64(copy(b.mem[offTrace+1:], text)))
	want := []Step{
		{Event: EventBlock, Number: "1", ID: "11", Why: "chan send", At: []string{"a.go:1", "a.go:2"}},
		{Event: EventDuration, Number: "2", ID: "12", Object: 77, After: time.Microsecond},
	}
	if got := b.Trace(); !reflect.DeepEqual(got, want) {
		t.Errorf("have %+v\nwant %+v", got, want)
	}
}

func TestPointLogHasOnlyCompletePointsWithKnownStacks(t *testing.T) {
	b := newTestSharedMem(t)
	const text = "stack\t1\tf\ta.go:1\tg\ta.go:2\tno position\n" + "choice\t2\t3\t1\t12\n" + "draw\t4\t5\t0\t6\n" +
		"choice\t2\t3\t9\t12\n" + "choice\t2\t3\t1\n" + "choice\t2\t3\t1\t1"
	b.set(offTraceLen, 1+uint64(copy(b.mem[offTrace+1:], text)))
	if points := b.PointLog(); points != nil {
		t.Errorf("a run that logs no points has %v", points)
	}
	b.set(offPointLog, uint64(LogSyncPoints))
	want := []Point{
		{PointChoice, 2, 3, &Stack{[]Frame{{"f", "a.go:1"}, {"g", "a.go:2"}}}, 12}, {PointDraw, 4, 5, &Stack{}, 6},
	}
	if got := b.PointLog(); !reflect.DeepEqual(got, want) {
		t.Errorf("have %+v\nwant %+v", got, want)
	}
}

func TestOnlyOtherRunnableGoroutinesMayRunAtAChoice(t *testing.T) {
	p := Point{Goroutine: 2, value: 1<<2 | 1<<3}
	for g, want := range map[uint32]bool{1: false, 2: false, 3: true, 64 + 3: true} {
		if p.MayRun(g) != want {
			t.Errorf("goroutine %d may run: %t", g, !want)
		}
	}
	if !p.SeveralMayRun() || (Point{value: 1 << 3}).SeveralMayRun() {
		t.Error("several does not mean two or more")
	}
}
