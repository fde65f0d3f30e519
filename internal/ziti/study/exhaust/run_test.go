package exhaust

import (
	"slices"
	"testing"

	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/sim"
)

// runOf returns a run of the schedule b in a search that has seen nothing.
func runOf(b *branch) *run {
	return &run{search: &search{Config: &Config{}, futures: map[uint64]uint64{}}, branch: b}
}

// choicePoint returns point 5, at which either host 1 or no host takes a step, and host 2 may crash.
func choicePoint() steering.Point {
	return steering.Point{Number: 5, Moves: []sim.NodeID{1, 0}, Victims: []sim.NodeID{2}, State: func() uint64 { return 7 }}
}

func queued(r *run) (switches []steering.Switch) {
	for _, b := range r.nextLevel {
		switches = append(switches, b.Switch)
	}
	return switches
}

func TestOnlyWhatFollowsTheLastSwitchIsExplored(t *testing.T) {
	last := func(point int, kind steering.SwitchKind, n int) *branch {
		return &branch{Switch: steering.Switch{Point: point, Kind: kind, N: n}}
	}
	move, crash := steering.Switch{Point: 5, Kind: steering.OtherMove, N: 1}, steering.Switch{Point: 5, Kind: steering.CrashHost, N: 2}
	for _, c := range []struct {
		name       string
		branch     *branch
		noCrashes  bool
		want       []steering.Switch
		crashPoint int
	}{
		{"default schedule", nil, false, []steering.Switch{move, crash}, 5},
		{"without crashes", nil, true, []steering.Switch{move}, 0},
		{"after the switch", last(4, steering.OtherMove, 1), false, []steering.Switch{move, crash}, 5},
		{"switch to a host", last(5, steering.OtherMove, 0), false, nil, 5},
		{"switch to no host", last(5, steering.OtherMove, 1), false, nil, 0},
		{"at the crash", last(5, steering.CrashHost, 0), false, nil, 0},
		{"before the switch", last(6, steering.OtherMove, 0), false, nil, 0},
	} {
		r := runOf(c.branch)
		r.noCrashes, r.crashPoint = c.noCrashes, 3
		r.atChoicePoint(choicePoint())
		if !slices.Equal(queued(r), c.want) || r.crashPoint != c.crashPoint || r.States != min(len(c.want), 1) {
			t.Errorf("%s: queued %v, crash point %d, %d states", c.name, queued(r), r.crashPoint, r.States)
		}
	}
}

func TestRunStopsAtAVisitedStateUnlessItIsSampled(t *testing.T) {
	for revisit, stops := range map[int]bool{
		1: false, compareFirst - 1: false, compareFirst + 1: true, compareFirst + compareEvery: false,
	} {
		r := runOf(nil)
		r.futures[7], r.revisits = 0, revisit-1
		r.atChoicePoint(choicePoint())
		r.atChoicePoint(choicePoint()) // Only the first visited state counts.
		if r.crashPoint != 0 || r.shouldStop() != stops || r.nextLevel != nil || r.revisits != revisit {
			t.Errorf("revisit %d: pruned %t, queued %v, %d revisits", revisit, r.pruned, queued(r), r.revisits)
		}
	}
}

func TestCrashIsQueuedBetweenDurableEffects(t *testing.T) {
	r := runOf(nil)
	step := func(kinds ...sim.EffectKind) {
		for _, kind := range kinds {
			r.Effect(sim.Stamp{}, &sim.Effect[model.Msg]{Kind: kind})
		}
		r.shouldStop()
	}
	r.crashPoint = 5
	step(sim.Arm, sim.Save, sim.Note, sim.Send, sim.Send)
	step(sim.Send, sim.Send) // No choice point precedes this step.
	want := []steering.Switch{{Point: 5, Kind: steering.CrashWithin, N: 2}, {Point: 5, Kind: steering.CrashWithin, N: 4}}
	if !slices.Equal(queued(r), want) {
		t.Errorf("queued %v, want %v", queued(r), want)
	}
}

func TestWhichEffectsAreHashed(t *testing.T) {
	note := func(m model.Msg) sim.Effect[model.Msg] { return sim.Effect[model.Msg]{Kind: sim.Note, Msg: m} }
	send, late := sim.Effect[model.Msg]{Kind: sim.Send}, sim.Time(checksumSpan)
	for i, c := range []struct {
		effect                            sim.Effect[model.Msg]
		at                                sim.Time
		pastSwitch, inHistory, inChecksum bool
	}{
		{send, 0, false, false, false},
		{send, late - 1, true, false, true},
		{send, late, true, false, false},
		{note(model.Msg{Kind: model.NoteLeader}), late, true, false, true},
		{note(model.Msg{Kind: model.NoteState}), 0, false, true, false},
		{note(model.Msg{Kind: model.NoteApplied}), 0, true, true, true},
	} {
		r := runOf(nil)
		r.pastLastSwitch = c.pastSwitch
		r.Effect(sim.Stamp{At: c.at}, &c.effect)
		if (r.historyHash != 0) != c.inHistory || (r.checksum != 0) != c.inChecksum {
			t.Errorf("case %d: history %x, checksum %x", i, r.historyHash, r.checksum)
		}
	}
}

func TestHashesTellEffectsAndFaultsApart(t *testing.T) {
	r := runOf(nil)
	hashes := []uint64{r.hashEffect(sim.Stamp{Node: 1}, &sim.Effect[model.Msg]{})}
	for _, e := range []sim.Effect[model.Msg]{{}, {After: 1}, {Conn: 1}, {Msg: model.Msg{Kind: model.Audit}}} {
		hashes = append(hashes, r.hashEffect(sim.Stamp{}, &e))
	}
	history := func(at sim.Time, kind sim.OutsideKind, node sim.NodeID) uint64 {
		r.historyHash = 0
		r.Event(at, sim.Outside{Name: string(kind), Node: node})
		return r.historyHash
	}
	hashes = append(hashes, history(1, sim.Crashed, 1), history(2, sim.Crashed, 1), history(1, sim.Paused, 1),
		history(1, sim.Crashed, 2))
	if len(slices.Compact(slices.Sorted(slices.Values(hashes)))) != len(hashes) {
		t.Errorf("some hashes are equal: %x", hashes)
	}
	if history(1, sim.Crashed, 2) != hashes[len(hashes)-1] || history(1, sim.CrashArmed, 1) != 0 {
		t.Error("the hash of a fault depends on earlier ones, or the announcement of a crash has one")
	}
}

// The run finds state 1 at the checksum 10, and reaches the visited state 2 at 30. The future of that state is 5.
func TestFutureOfANewStateIncludesThatOfTheVisitedOne(t *testing.T) {
	for _, c := range []struct {
		pruned           bool
		checksum, future uint64 // future is 0 if the runs diverge
		compared         int
	}{{true, 30, 25, 0}, {false, 35, 25, 1}, {false, 36, 0, 0}} {
		r := runOf(nil)
		r.newStates, r.revisited, r.futures[2] = []stateVisit{{1, 10}}, &stateVisit{2, 30}, 5
		r.pruned, r.checksum = c.pruned, c.checksum
		if ok := r.recordFutures(); ok != (c.future != 0) || r.futures[1] != c.future || r.Compared != c.compared {
			t.Errorf("%+v: got %t, the future %d and %d comparisons", c, ok, r.futures[1], r.Compared)
		}
	}
}
