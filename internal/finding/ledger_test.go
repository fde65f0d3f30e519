package finding

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// named returns a cause that is only a name.
func named(name string) Cause { return Cause{Kind: name} }

func saved(path, cause, reason string) Saved {
	return Saved{Source: Source{Path: path}, Record: Record{Cause: named(cause), Accepted: reason}}
}

// reproduce tells l that the replay of s has shown o.
func reproduce(l *Ledger, s Saved, o Occurrence) {
	l.Register(s)
	o.File = s.Path
	l.Observe(o)
}

// states describes each finding as "cause: state", with an exclamation mark if it fails the run.
func states(l *Ledger) string {
	var all []string
	for _, f := range l.Findings() {
		text := fmt.Sprintf("%s: %s", f.Cause, f.State)
		if f.Fails {
			text += "!"
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func TestStateFollowsFromTheEvidence(t *testing.T) {
	a, b := Occurrence{Cause: named("a")}, Occurrence{Cause: named("b")}
	plain, accepted, old := saved("1", "a", ""), saved("2", "a", "later"), saved("3", "", "")
	inKnown, unreported, onBase := plain, plain, Occurrence{Cause: a.Cause, OnBase: true}
	inKnown.Known, unreported.Unreported = "in --known", true
	for _, c := range []struct {
		name string
		run  func(*Ledger)
		want string
	}{
		{"found", func(l *Ledger) { l.Observe(a) }, "a: new!"},
		{"found and saved now", func(l *Ledger) { l.Observe(Occurrence{Cause: named("a"), File: "1"}); l.Observe(a) }, "a: new!"},
		{"saved, but not replayed", func(l *Ledger) { l.Register(plain) }, ""},
		{"reproduced", func(l *Ledger) { reproduce(l, plain, a) }, "a: still failing!"},
		{"accepted", func(l *Ledger) { reproduce(l, accepted, a) }, "a: known"},
		{"accepted in another test", func(l *Ledger) { l.Register(accepted); l.Observe(a) }, "a: known"},
		{"beside a known one", func(l *Ledger) { reproduce(l, accepted, a); l.Observe(b) }, "b: new!, a: known"},
		{"passes", func(l *Ledger) { l.NotReproduced(accepted, "", Passed) }, "a: fixed"},
		{"an old file passes", func(l *Ledger) { l.NotReproduced(old, "", Passed) }, "the failure saved in 3: fixed"},
		{"not followed", func(l *Ledger) { l.NotReproduced(plain, "", Diverged) }, "a: stale"},
		{"one of two not followed", func(l *Ledger) {
			l.NotReproduced(plain, "", Diverged)
			l.NotReproduced(accepted, "", Passed)
		}, "a: stale"},
		{"passes, but found again", func(l *Ledger) {
			l.Register(plain)
			l.NotReproduced(plain, "", Passed)
			l.Observe(a)
		}, "a: still failing!"},
		{"known by its directory", func(l *Ledger) { reproduce(l, inKnown, a) }, "a: known"},
		{"documented", func(l *Ledger) { l.Observe(Occurrence{Cause: a.Cause, Known: "S1"}) }, "a: known"},
		{"saved by the same campaign", func(l *Ledger) { reproduce(l, unreported, a) }, "a: new!"},
		{"a file without a cause", func(l *Ledger) { reproduce(l, saved("1", "", "x"), Occurrence{}) }, ": new!"},
		{"forgotten", func(l *Ledger) { l.Register(accepted); l.Forget(accepted); l.Observe(a) }, "a: new!"},
		{"registered again", func(l *Ledger) {
			l.Register(accepted)
			reproduce(l, saved("2", "a", ""), a)
		}, "a: still failing!"},
		{"on the base", func(l *Ledger) { l.Observe(onBase); l.Observe(a) }, "a: pre-existing"},
		{"on the base, and saved", func(l *Ledger) { reproduce(l, plain, onBase) }, "a: still failing!"},
		{"on the base, and under go test", func(l *Ledger) {
			l.Observe(onBase)
			l.Observe(Occurrence{Cause: a.Cause, UnderGoTest: true})
		}, "a: new!"},
		{"on the base only in another test", func(l *Ledger) {
			l.Observe(onBase)
			l.Observe(Occurrence{Cause: a.Cause, Scope: Scope{Test: "TestB"}})
		}, "a: new!"},
		{"white space differs", func(l *Ledger) {
			l.Register(saved("1", "x y", "later"))
			l.Observe(Occurrence{Cause: named("x\n\ty ")})
		}, "x y: known"},
	} {
		var l Ledger
		c.run(&l)
		if got := states(&l); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		if got, want := AnyFails(l.Findings()), strings.Contains(c.want, "!"); got != want {
			t.Errorf("%s: AnyFails is %v", c.name, got)
		}
	}
}

func TestTimingPolicyAffectsOnlyFindingsThatNeedADelay(t *testing.T) {
	for value, want := range map[string]string{
		"fail": "both: new!, slow: new!", "warn": "both: new!, slow: new", "off": "both: new!",
	} {
		var l Ledger
		if err := l.Timing.Set(value); err != nil {
			t.Fatal(err)
		}
		l.Observe(Occurrence{Cause: named("slow"), Rank: Timing, Delay: time.Millisecond})
		l.Observe(Occurrence{Cause: named("both"), Rank: Timing, Delay: time.Millisecond})
		l.Observe(Occurrence{Cause: named("both")})
		if got := states(&l); got != want {
			t.Errorf("--timing=%s: got %q, want %q", value, got, want)
		}
	}
	if err := new(TimingPolicy).Set("maybe"); err == nil {
		t.Error("--timing=maybe is accepted")
	}
}

func TestTimingPolicyDoesNotExcuseWhatFailsUnderGoTest(t *testing.T) {
	for _, policy := range []TimingPolicy{TimingWarn, TimingOff} {
		l := Ledger{Timing: policy}
		l.Observe(Occurrence{Cause: named("a"), Rank: Timing, UnderGoTest: true})
		if got := states(&l); got != "a: new!" {
			t.Errorf("--timing=%s: got %q", policy, got)
		}
	}
}

func TestEasiestOccurrenceDescribesTheFinding(t *testing.T) {
	easiestFirst := []Occurrence{
		{Rank: Crash, Delay: 2, Subject: "z", Summary: "rank"},
		{Delay: 1, Subject: "z", Summary: "delay"},
		{Delay: 2, Subject: "z", Summary: "with a file", Command: "z", File: "f"},
		{Delay: 2, Subject: "a", Summary: "subject", Command: "z"},
		{Delay: 2, Subject: "b", Summary: "a", Command: "z"},
		{Delay: 2, Subject: "b", Summary: "b", Command: "a"},
		{Delay: 2, Subject: "b", Summary: "b", Command: "b"},
		{Delay: 2, Subject: "a", Summary: "a"},
	}
	for i, easier := range easiestFirst[:len(easiestFirst)-1] {
		for _, pair := range [][2]Occurrence{{easier, easiestFirst[i+1]}, {easiestFirst[i+1], easier}} {
			var l Ledger
			l.Observe(pair[0])
			l.Observe(pair[1])
			if f := l.Findings()[0]; f.Summary != easier.Summary || f.Command != easier.Command {
				t.Errorf("%+v gives %+v", pair, f)
			}
		}
	}
}

func TestFindingListsAllItsFilesButNoOthers(t *testing.T) {
	var l Ledger
	for _, s := range []Saved{saved("1", "a", "y"), saved("2", "a", "z"), saved("3", "b", "other")} {
		l.Register(s)
	}
	l.Observe(Occurrence{Cause: named("a"), File: "4", Subject: "TestA"})
	f := l.Findings()[0]
	if f.Reason != "z" || !slices.Equal(f.Files, []string{"1", "2", "4"}) || !slices.Equal(f.Subjects, []string{"TestA"}) {
		t.Errorf("got %+v", f)
	}
}

func TestFindingsDoNotDependOnTheOrderOfCalls(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(values ...string) string { return values[random.IntN(len(values))] }
		flip := func() bool { return random.IntN(3) == 0 }
		occurrence := func() Occurrence {
			o := inTest(pick("TestA", "TestB"), pick("empty", "full"))
			o.Package, o.Summary, o.File, o.Base = pick("p", "q"), pick("x", "y"), pick("", "f", "g"), pick("", "base")
			o.Scope.ByDefault, o.OnBase, o.UnderGoTest, o.Rank = flip(), flip(), flip(), Rank(random.IntN(3)-1)
			return o
		}
		var files []Saved
		var calls []func(*Ledger)
		for i := range 4 {
			s := fileOf(occurrence(), pick("", "early", "late"))
			s.Path = fmt.Sprint(i)
			if flip() {
				s.Cause, s.Scope = parseLegacy(legacyText), nil
			}
			o, other, result := occurrence(), occurrence(), Replay(random.IntN(2))
			files = append(files, s)
			calls = append(calls, func(l *Ledger) { l.Observe(o) }, func(l *Ledger) { l.Observe(other) },
				func(l *Ledger) { l.NotReproduced(s, "", result) })
		}
		var first []Finding
		for range 5 {
			l := &Ledger{Timing: TimingWarn}
			for _, i := range random.Perm(len(files)) {
				l.Register(files[i])
			}
			var wg sync.WaitGroup
			for _, i := range random.Perm(len(calls)) {
				wg.Go(func() { calls[i](l) })
			}
			wg.Wait()
			if got := l.Findings(); first == nil {
				first = got
			} else if !reflect.DeepEqual(got, first) {
				t.Fatalf("seed %d: got\n%+v\nand\n%+v", seed, got, first)
			}
		}
	}
}
