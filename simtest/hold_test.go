package simtest_test

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/sim"
	"gyre/simtest"
)

type process = simtest.Process[word]

var noFaults = simtest.Config{Seeds: 1, Faults: []string{}}

// spinsBesideEdits have a value for each second, beside edits that change what is wanted in the given seconds.
var spinsBesideEdits = map[string]struct {
	value  func(s int) any
	wanted func(s int) int
}{
	"endless":               {func(s int) any { return s % 2 * s }, func(s int) int { return s / 15 }},
	"long after many edits": {func(s int) any { return min(max(s, 80), 140) % 2 }, func(s int) int { return min(s, 50) }},
	"with fresh names": {
		func(s int) any { return mapOf(s%2, func(int) (int, bool) { return s, true }) }, func(s int) int { return s / 15 },
	},
}

func TestHeldEditsHideNoSpin(t *testing.T) {
	for name, c := range spinsBesideEdits {
		expectFinding(t, name, replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			loop, user := 0, 0
			b.AddProcess("host", func(p *process) {
				p.Every(sim.Second, func() { loop++ })
				p.Every(sim.Second, func() { user++ })
			})
			b.Stable("the value", func() (value, wanted any) { return c.value(loop), c.wanted(user) })
		}), "to end the edits, this run holds the timer of the callback at hold_test.go")
	}
}

// repeat calls f periodically. All its timers have the same callback.
func repeat(p *process, period sim.Duration, f func()) {
	p.After(period, func() { f(); repeat(p, period, f) })
}

func TestOnlyTheTimerOfTheEditsIsHeld(t *testing.T) {
	for name, startEditing := range map[string]func(p *process, edit func()){
		"directly":      func(p *process, edit func()) { p.Every(sim.Second, edit) },
		"by a helper":   func(p *process, edit func()) { repeat(p, sim.Second, edit) },
		"after a delay": func(p *process, edit func()) { p.Every(sim.Second, func() { p.After(3*sim.Second, edit) }) },
		"by a message":  func(p *process, _ func()) { p.Every(sim.Second, func() { p.Datagram(2, "edit") }) },
		"after an answer": func(p *process, edit func()) {
			repeat(p, sim.Second, func() { p.Request(2, "", sim.Second, func(word, bool) { edit() }) })
		},
	} {
		for spins, want := range map[bool]string{true: "keeps changing", false: "<nil>"} {
			r := simtest.Run(noFaults, func(b *simtest.Bed[word]) {
				address, edits := 0, 0
				b.AddProcess("loop", func(p *process) {
					startEditing(p, func() { edits++ })
					repeat(p, sim.Minute, func() {
						if spins || address < edits {
							address = max(address+1, edits)
						}
					})
				})
				b.AddProcess("store", func(p *process) {
					p.Receive = func(sim.NodeID, word) { edits++ }
					p.Serve = func(_ sim.NodeID, m word, reply func(word)) { reply(m) }
				})
				b.Stable("the address", func() (value, wanted any) { return address, edits })
			})
			expectFinding(t, name, fmt.Sprint(r.Finding), want)
			check.Equal(t, name+" has a note", strings.Contains(r.String(), "not checked"), false)
		}
	}
}

// A syncer has one timer, which fetches what is wanted and replaces a pod while it says so.
func syncer(commitEvery sim.Duration, replaces func(pollsSinceCommit int) bool) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		head, fetched, polls, pod := 0, 0, 0, 0
		b.AddProcess("user", func(p *process) { p.Every(commitEvery, func() { head++ }) })
		b.AddProcess("syncer", func(p *process) {
			repeat(p, 2*sim.Second, func() {
				if polls++; fetched != head {
					fetched, polls = head, 0
				}
				if replaces(polls) {
					pod++
				}
			})
		})
		b.Stable("the value", func() (value, wanted any) { return pod, fetched })
	}
}

func TestTimeBetweenEditsThatCannotBeHeldIsJudged(t *testing.T) {
	for name, c := range map[string]struct {
		commitEvery sim.Duration
		replaces    func(polls int) bool
		want        string
	}{
		"once":               {10 * sim.Minute, func(polls int) bool { return polls == 0 }, ""},
		"a rollout":          {sim.Minute, func(polls int) bool { return polls < 20 }, ""},
		"at each poll":       {10 * sim.Minute, func(int) bool { return true }, "times for each of the"},
		"now and then":       {10 * sim.Minute, func(polls int) bool { return polls%100 == 0 }, "not checked"},
		"no time in between": {2 * sim.Second, func(polls int) bool { return polls == 0 }, "not checked"},
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, "", syncer(c.commitEvery, c.replaces)), c.want)
	}
}

func TestSpinBesideASharedTimerIsFoundWhileThatIsHeld(t *testing.T) {
	dir := t.TempDir()
	for _, state := range []string{"1 new", "1 still failing"} {
		testIn(t, dir, editsItsOwnObject).expect(t, true, state, "keeps changing at [1]")
	}
	testIn(t, dir, editsItsOwnObject, "gyre.accept", "later").expect(t, false, "1 known")
	if _, err := os.Stat(dir + "/TestVolumes/gyre.waivers"); err == nil {
		t.Error("the acceptance needs a waiver")
	}
}

func editsItsOwnObject(b *simtest.Bed[word]) {
	var object [2]int
	b.AddProcess("host", func(p *process) {
		p.Every(sim.Minute, func() { object[0]++ })
		p.Every(5*sim.Minute, func() { object[1]++ })
	})
	b.Stable("the value", func() (value, wanted any) { return object, object[0] })
}

func TestUserOfALargeValueIsHeld(t *testing.T) {
	expectFinding(t, "each second", replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		rows, edits := mapOf(200, func(i int) (int, int) { return i, 0 }), 0
		b.AddProcess("store", func(p *process) { p.Receive = func(sim.NodeID, word) { rows[0] = edits } })
		b.AddProcess("user", func(p *process) { p.Every(sim.Second, func() { edits++; p.Datagram(1, "") }) })
		b.Stable("the rows", func() (value, wanted any) { return rows, edits })
	}), "")
}

func TestOldFileOfASpinBetweenEditsStillFails(t *testing.T) {
	dir, spins := t.TempDir(), syncer(10*sim.Minute, func(int) bool { return true })
	check.Must(t, os.Mkdir(dir+"/TestVolumes", 0o777))
	write(t, dir, "TestVolumes/old.txt", oldRecord("after it had held", "", "rules 3"))
	testIn(t, dir, spins).expect(t, true, "Findings: 1 still failing")
	testIn(t, dir, spins, "gyre.accept", "later").expect(t, false, "Findings: 1 known")
}

func TestCheckWithoutAVerdictFailsUnlessItIsWaived(t *testing.T) {
	for _, cooldown := range []int{1, 6} {
		dir, flaps := t.TempDir(), reader(func(s, _ int) (any, any) { return s / cooldown % 2, s / cooldown % 2 }).build
		testIn(t, dir, flaps).expect(t, true, "not checked", "Declare the edits with Bed.Op", "TestVolumes/the_value stable: REASON")
		check.Equal(t, "saved files", len(savedFiles(t, dir)), 0)
		expectFinding(t, "Run", fmt.Sprint(simtest.Run(noFaults, flaps).Finding), "not checked")
		testIn(t, dir, flaps, "gyre.accept", "it is meant to").expect(t, false)
		testIn(t, dir, flaps).expect(t, false, "Not checked, but waived: the value")
	}
}

func TestFileWithoutAVerdictIsNotFixed(t *testing.T) {
	dir, flaps := t.TempDir(), reader(func(s, _ int) (any, any) { return s / 6 % 2, s / 6 % 2 }).build
	save(t, dir+"/TestVolumes/mine.txt", "seed 1\n")
	testIn(t, dir, flaps, "gyre.replay", dir+"/TestVolumes/mine.txt").expect(t, true, "1 stale", "it was not checked")
}

func TestLoopIsNotHeldThroughWhatIsWanted(t *testing.T) {
	for behaviour, want := range map[behaviour]string{
		fights: "the loop itself keeps changing what is wanted", flaps: "the loop itself", scalesOnce: "<nil>",
	} {
		for _, editor := range []string{"", "user"} {
			l := loop{Behaviour: behaviour, Period: 20 * sim.Second, Look: 20 * sim.Second, Keys: 100, Editor: editor, EditEvery: sim.Minute}
			l.Watches = editor == ""
			expectFinding(t, fmt.Sprint(l), fmt.Sprint(simtest.Run(noFaults, l.build).Finding), want)
		}
	}
	expectFinding(t, "by messages", replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		edits := 0
		b.SetLink(b.AddProcess("a", func(p *process) {
			p.Datagram(2, "")
			p.Receive = func(_ sim.NodeID, m word) { edits++; p.Datagram(2, m) }
		}), b.AddProcess("b", func(p *process) { p.Receive = p.Datagram }), sim.Link{Latency: sim.Second})
		b.Stable("the value", func() (value, wanted any) { return edits, edits })
	}), "through messages")
}

// A store takes the size from a message both as what is wanted and as its value.
func TestFlapThroughOneMessageDoesNotPass(t *testing.T) {
	for name, c := range map[string]struct {
		next func(pods int) int
		want string
	}{
		"flaps":         {func(pods int) int { return 6 - pods }, "not checked"},
		"scales once":   {func(int) int { return 4 }, ""},
		"is a new edit": {func(pods int) int { return pods + 1 }, ""},
	} {
		for _, keys := range []int{1, 200} {
			expectFinding(t, fmt.Sprint(name, ", keys: ", keys), replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
				pods, size := mapOf(keys, func(i int) (int, int) { return i, 2 }), 2
				store := b.AddProcess("store", func(p *process) {
					p.Receive = func(_ sim.NodeID, m word) { size, _ = strconv.Atoi(string(m)); pods[0] = size }
				})
				b.AddProcess("scaler", func(p *process) {
					p.Every(sim.Minute, func() { p.Datagram(store, word(strconv.Itoa(c.next(pods[0])))) })
				})
				b.Stable("the pods", func() (value, wanted any) { return pods, size })
			}), c.want)
		}
	}
}

func TestFlapBesideAFrequentTimerIsFound(t *testing.T) {
	for _, keys := range []int{10, 11, 12, 100} {
		l := loop{Behaviour: flaps, Period: sim.Hour, Look: 5 * sim.Second, Keys: keys}
		expectFinding(t, fmt.Sprint(keys), fmt.Sprint(simtest.Run(noFaults, l.build).Finding), "the loop itself")
	}
}

// heartbeats builds a leader whose timer makes the edits, and a follower that adds the result of missed to its term.
func heartbeats(missed func(now sim.Time, isSilent bool) int) func(*simtest.Bed[word]) {
	return func(b *simtest.Bed[word]) {
		edits, term, heardAt := 0, 0, sim.Time(0)
		b.AddProcess("leader", func(p *process) { p.Every(sim.Second, func() { edits++; p.Datagram(2, "heartbeat") }) })
		b.AddProcess("follower", func(p *process) {
			p.Receive = func(sim.NodeID, word) { heardAt = b.Now() }
			p.Every(sim.Minute, func() { term += missed(b.Now(), b.Now().Sub(heardAt) > 5*sim.Second) })
		})
		b.Stable("the term", func() (value, wanted any) { return term, edits })
	}
}

func TestFailureUnderAHoldMustRecurWithoutIt(t *testing.T) {
	for want, missed := range map[string]func(now sim.Time, isSilent bool) int{
		"":                             func(_ sim.Time, isSilent bool) int { return map[bool]int{true: 1}[isSilent] },
		"not checked: only if":         func(_ sim.Time, isSilent bool) int { return []int{0}[map[bool]int{true: 1}[isSilent]] },
		"seed 0, panic: runtime error": func(now sim.Time, _ bool) int { return []int{0}[now/sim.Time(sim.Hour)] },
	} {
		expectFinding(t, "heartbeats", replay(t, simtest.Config{}, "seed 0", heartbeats(missed)), want)
	}
}
