package simtest_test

import (
	"fmt"
	"os"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/sim"
	"gyre/simtest"
)

// A pipeline builds an image from each commit, and commits the tag of that image, which is what is wanted.
type pipeline struct {
	BuildsTags bool // the bug: the commit of a tag is built too
	HasUser    bool // who commits now and then
	HasWebhook bool // the repository tells the builder, which otherwise polls
}

// add adds the hosts. All periods are multiples of the given one.
func (l pipeline) add(b *simtest.Bed[*ticket], period sim.Duration, setTag func(int)) {
	var head, tag, image int64 = 1, 0, 0
	var repository, builder sim.NodeID
	repository = b.AddProcess("repository", func(p *simtest.Process[*ticket]) {
		announce := func() {
			if l.HasWebhook {
				p.Datagram(builder, &ticket{version: head})
			}
		}
		announce()
		p.Serve = func(_ sim.NodeID, _ *ticket, reply func(*ticket)) { reply(&ticket{version: head}) }
		p.Receive = func(_ sim.NodeID, m *ticket) {
			isTag := m.version > tag
			if isTag {
				tag = m.version
				setTag(int(tag))
			}
			if isTag && l.BuildsTags || m.version < 0 {
				head++
				announce()
			}
		}
	})
	builder = b.AddProcess("builder", func(p *simtest.Process[*ticket]) {
		p.Receive = func(_ sim.NodeID, m *ticket) { image = max(image, m.version) }
		if !l.HasWebhook {
			p.Every(3*period, func() {
				p.Request(repository, &ticket{}, sim.Second, func(m *ticket, ok bool) {
					if ok {
						p.Receive(repository, m)
					}
				})
			})
		}
	})
	b.AddProcess("bot", func(p *simtest.Process[*ticket]) {
		p.Every(period, func() { p.Datagram(repository, &ticket{version: image}) })
	})
	if l.HasUser {
		b.AddProcess("committer", func(p *simtest.Process[*ticket]) {
			p.Every(7*period, func() { p.Datagram(repository, &ticket{version: -1}) })
		})
	}
}

func (l pipeline) build(b *simtest.Bed[*ticket]) {
	tag, running := 0, 0
	l.add(b, sim.Minute, func(n int) { tag = n })
	b.AddProcess("cluster", func(p *simtest.Process[*ticket]) { p.Every(30*sim.Second, func() { running = tag }) })
	b.Stable("the value", func() (value, wanted any) { return running, tag })
}

func TestEditsThatCauseEachOtherAreNotHeld(t *testing.T) {
	for n := range 8 {
		l, want := pipeline{n&1 != 0, n&2 != 0, n&4 != 0}, "<nil>"
		if l.BuildsTags {
			want = "the loop itself keeps changing what is wanted, through the timer of the callback at feedback_test.go:"
		}
		expectFinding(t, fmt.Sprintf("%+v", l), fmt.Sprint(simtest.Run(noFaults, l.build).Finding), want)
	}
}

func TestCycleShowsTheEditsOfTheLoop(t *testing.T) {
	got := fmt.Sprint(simtest.Run(noFaults, pipeline{BuildsTags: true}.build).Finding)
	expectFinding(t, "the edit", got, "now something else is wanted")
	expectFinding(t, "its message", got, "bot > repository")
}

func TestPassNamesTheTimerThatItHasStopped(t *testing.T) {
	report := simtest.Run(noFaults, pipeline{HasUser: true}.build).String()
	expectFinding(t, "the check", report, `checked: "the value" stopped changing after the last fault`)
	expectFinding(t, "the timer", report, "so Gyre stopped the timer of the callback at feedback_test.go:")
}

func TestFileOfAnEarlierReleaseKeepsItsRunAndItsAcceptance(t *testing.T) {
	// Beside the pipeline, a second key spins.
	build := func(b *simtest.Bed[*ticket]) {
		var value [2]int
		tag := 0
		pipeline{BuildsTags: true}.add(b, sim.Minute, func(n int) { tag = n })
		b.AddProcess("cluster", func(p *simtest.Process[*ticket]) {
			p.Every(30*sim.Second, func() { value[0] = tag })
			p.Every(sim.Minute, func() { value[1] = 1 - value[1] })
		})
		b.Stable("the value", func() (any, any) { return value, tag })
	}
	for rules, want := range map[string]string{"rules 4": "this run holds", "rules 5": "the loop itself"} {
		file := oldRecord("after it had held", "", rules)
		f, err := simtest.Replay(simtest.Config{}, file, build)
		check.Must(t, err)
		expectFinding(t, rules, fmt.Sprint(f), want)

		dir := t.TempDir()
		check.Must(t, os.Mkdir(dir+"/TestVolumes", 0o777))
		write(t, dir, "TestVolumes/old.txt", file)
		test := func(tb testing.TB) { simtest.Test(tb, simtest.Config{Dir: dir, Seeds: 2, Faults: []string{}}, build) }
		goTest(t, test, "gyre.accept", "later").expect(t, false, "Findings: 1 known")
		goTest(t, test).expect(t, false, "Findings: 1 known")
	}
}
