package play_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// The same scenario and seed give the same run with any observers and either event queue. Another seed gives another
// run.
func TestRunIsDeterministic(t *testing.T) {
	names, algorithms := []string{"leader-spin", "rolling-restart", "minority-leader"}, model.Algorithms()
	if !longtest.IsNight() {
		names, algorithms = names[:2], algorithms[len(algorithms)-2:]
	}
	for _, name := range names {
		f, _ := scenarios.Load(name)
		p := plantest.Parse(t, f.Text)
		p.Settle = 5 * sim.Minute
		for _, a := range algorithms {
			first := plantest.Play(t, p, a.Name, play.Options{})
			for what, o := range map[string]play.Options{"again": {}, "unchecked": {NoChecks: true}, "heap": steering.With(play.Options{}, steering.Options{Heap: true})} {
				again := plantest.Play(t, p, a.Name, o)
				if first.Digest != again.Digest || first.Events != again.Events {
					t.Errorf("%s %s, %s: digest %x after %d events, then %x after %d", name, a.Name, what,
						first.Digest, first.Events, again.Digest, again.Events)
				}
			}
			seed := p.Seed + 1
			if other := plantest.Play(t, p, a.Name, play.Options{Seed: &seed}); other.Digest == first.Digest {
				t.Errorf("%s %s: another seed makes the same run", name, a.Name)
			}
		}
	}
}

// A change of policy that is requested while there is no leader is made as soon as there is one. The operator gives up
// after OperatorPatience.
func TestOperatorRetries(t *testing.T) {
	const story = "# s\n\ncluster controllers=3 routers=1\nservice web on rtr1\n\n"
	for _, c := range []struct {
		text    string
		applied int
		skipped string
	}{
		{"30s crash ctl1,ctl2\n40s retire web on rtr1\n1m20s start ctl1\n", 1, ""},
		{"30s crash ctl1,ctl2\n40s retire web on rtr1\n1m50s start ctl1\n", 0, "unbind: given up after 1m"},
		{"30s crash controllers\n40s retire web on rtr1\n1m20s start controllers\n", 1, ""},
		{"30s retire web on rtr1\n30s crash leader\n", 1, ""},
		{"40s read-only on\n41s retire web on rtr1\n1m read-only off\n", 1, ""},
	} {
		once := uint64(0)
		n := &noted{want: func(_ sim.NodeID, m *model.Msg) bool {
			e, ok := m.Body.(*model.Entry)
			fresh := m.Kind == model.NoteApplied && ok && e.Verb == model.Unbind && once == 0
			if fresh {
				once = m.Index
			}
			return fresh
		}}
		o := plantest.Play(t, plantest.Parse(t, story+c.text+"settle 2m\n"), "ziti-2.1.0",
			play.Options{Observers: []sim.Observer[model.Msg]{n}})
		if o.Fault != nil || n.count != c.applied || !strings.Contains(strings.Join(o.Skipped, "; "), c.skipped) ||
			c.skipped == "" && len(o.Skipped) > 0 {
			t.Errorf("%s: applied %d times, fault %v, skipped %q", c.text, n.count, o.Fault, o.Skipped)
		}
	}
}

// quiet is the header of a scenario in which nothing happens.
const quiet = "# story\n\ncluster controllers=2 routers=1\nservice web on rtr1\n"

// A limit that is hit and an assertion that fails are outcomes with the number of events. They are neither errors nor
// verdicts.
func TestLimitsAndAssertionsAreOutcomes(t *testing.T) {
	p := plantest.Parse(t, quiet+"settle 10m\n")
	o := plantest.Play(t, p, "ziti-2.1.0", play.Options{Events: 500})
	if o.Limit == nil || o.Limit.Name != "events" || o.Events != 500 || play.Summary(o, "converges")[:7] != "unknown" {
		t.Errorf("limit %v after %d events: %s", o.Limit, o.Events, play.Summary(o, "converges"))
	}
	bomb := &noted{want: func(sim.NodeID, *model.Msg) bool { panic(sim.Fault{Text: "boom"}) }}
	o = plantest.Play(t, p, "ziti-2.1.0", play.Options{Observers: []sim.Observer[model.Msg]{bomb}})
	if o.Fault == nil || o.Fault.Text != "boom" || o.Events == 0 {
		t.Errorf("fault %v after %d events", o.Fault, o.Events)
	}
}

func TestRunRefusesBadOptions(t *testing.T) {
	p := plantest.Parse(t, quiet+"settle 1m\n")
	a := model.Algorithms()[0]
	for want, o := range map[string]play.Options{
		"no algorithm":              {},
		`bad setting "latency"`:     {Algorithm: a, Set: []string{"latency"}},
		`unknown setting "speed"`:   {Algorithm: a, Set: []string{"speed=9"}},
		`latency: bad duration "9"`: {Algorithm: a, Set: []string{"latency=9"}},
	} {
		if _, err := play.Run(p, o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	if o, err := play.Run(p, play.Options{Algorithm: a, Set: []string{"latency=9ms"}}); err != nil || o.Fault != nil {
		t.Error(err, o)
	}
}

// A controller is paused before it reads the votes for it. When it resumes, it leads an old term and lacks what a
// later term has committed. Raft allows that, and so must its monitor.
func TestMonitorAllowsLeaderOfOldTerm(t *testing.T) {
	p := plantest.Parse(t, `# late: ctl4 stands still with the votes for it unread.

cluster controllers=5 routers=1
service web on rtr1
set jitter=0s

1s       elect ctl1
10s      elect ctl4
10s15ms  pause ctl4 for=15s
26s      settle 1s
`)
	out, text := plantest.Trace(t, p, "reference", false)
	before, after, _ := strings.Cut(text, "! resume")
	if out.Fault != nil || !strings.Contains(before, "leader on term=4") || !strings.Contains(after, "ctl4  ~ leader on term=3") {
		t.Errorf("%v\n%s", out.Fault, text)
	}
}

// A crash may interrupt the restore of a snapshot at any point. The next process has the whole snapshot and reports
// it.
func TestCrashDuringRestoreKeepsSnapshot(t *testing.T) {
	const joins = "cluster controllers=2 routers=1 spares=1\nservice web on rtr1\nset latency=150ms\n10s join ctl3\n"
	_, plain := plantest.Trace(t, plantest.Parse(t, joins+"settle 10s"), "ziti-2.1.0", false)
	restore := regexp.MustCompile(`(\S+)  ctl3  ~ restore`).FindStringSubmatch(plain)
	if restore == nil {
		t.Fatalf("ctl3 gets no snapshot:\n%s", plain)
	}
	at, _ := time.ParseDuration(restore[1])
	told := 0
	for after := range 20 {
		p := plantest.Parse(t, joins+fmt.Sprintf("%dms crash ctl3 after=%d\n19s start ctl3\n20s retire web on rtr1\nsettle 5s",
			at.Milliseconds()-1, after+1))
		out, text := plantest.Trace(t, p, "ziti-2.1.0", false)
		if v := out.Report.Verdict("replicated"); v.Status == verdict.Violated {
			t.Errorf("after %d effects: %s\n%s", after+1, v.Text, text)
		}
		before, then, _ := strings.Cut(text, "starts again (start 2)")
		if !strings.Contains(before, "restore") && strings.Contains(then, "restore") {
			told++
		}
	}
	if told == 0 {
		t.Error("no crash cut a restore short")
	}
}

// Messages of a subscription that was replaced are not reads, whether they are new or old.
func TestReplacedSubscriptionIsNotARead(t *testing.T) {
	p := plantest.Parse(t, `# replaced: rtr9 wakes to changes that it no longer wants from where they come.

cluster controllers=5 routers=9
service web on rtr9
seed 1080007

10s      pause rtr9
10s      toggle web on rtr9 every=3s until=16s
15s      crash leader
1m21s400ms settle 1s
`)
	arrival := regexp.MustCompile(`rtr9  < (change-set|data-state) .*req=(\d+) `)
	plantest.FindSeed(t, p, func(p *plan.Plan) bool {
		out, text := plantest.Trace(t, p, "reference", false)
		if v := out.Report.Verdict("session-reads"); v.Status == verdict.Violated {
			t.Fatalf("%s\n%s", v.Text, text)
		}
		// After the pause, the router gets changes for one subscription, and then the whole state for another.
		_, text, _ = strings.Cut(text, " 1m21.4")
		got := arrival.FindAllStringSubmatch(text, -1)
		return len(got) > 1 && got[0][1] == "change-set" &&
			slices.ContainsFunc(got, func(m []string) bool { return m[1] == "data-state" && m[2] != got[0][2] })
	})
}

// noted counts notes; want says which.
type noted struct {
	want  func(node sim.NodeID, m *model.Msg) bool
	count int
}

func (n *noted) Input(sim.Stamp, *sim.Input[model.Msg]) {}

func (n *noted) Event(sim.Time, sim.Outside) {}

func (n *noted) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind == sim.Note && n.want(s.Node, &e.Msg) {
		n.count++
	}
}
