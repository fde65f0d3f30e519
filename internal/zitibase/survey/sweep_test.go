package survey_test

import (
	"fmt"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// little is small enough to disturb at every site.
const little = `# little: one terminator comes and goes.

cluster controllers=2 routers=1
service web on rtr1
seed 1

20s retire web on rtr1
settle 1m
`

// disturbed checks that a disturbance has the intended effect.
type disturbed struct {
	site    survey.Site
	delay   sim.Duration // from the read until the entry is applied that it must miss
	effects int          // of the step that is disturbed
	at      sim.Stamp
	died    []sim.Time
	got     bool // a message over the connection that should be broken has arrived
}

func (d *disturbed) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if s.At == d.site.At && s.Node == d.site.Node {
		d.at, d.effects = s, 0
		if in.Kind == sim.Deliver && in.From == d.site.Peer {
			d.got = true
		}
	}
}

func (d *disturbed) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if s == d.at {
		d.effects++
	}
	if e.Kind == sim.Note && e.Msg.Kind == model.NoteApplied && s.Node == d.site.Node && s.At <= d.site.At {
		d.delay = d.site.At.Sub(s.At)
	}
}

func (d *disturbed) Event(at sim.Time, e sim.Outside) {
	if e.Name == "crash" && e.Node == d.site.Node {
		d.died = append(d.died, at)
	}
}

// checkEffect describes what is wrong with the disturbance; empty if it had the intended effect.
func (d *disturbed) checkEffect() string {
	switch s := d.site; s.Kind {
	case survey.CrashPoint:
		want := s.At
		if s.After == 0 {
			want--
		}
		if len(d.died) != 1 || d.died[0] != want {
			return fmt.Sprintf("died at %v, want %v", d.died, want)
		}
		if d.effects != s.After {
			return fmt.Sprintf("died after %d effects", d.effects)
		}
	case survey.StaleRead:
		if d.delay <= s.At.Sub(s.Since) {
			return fmt.Sprintf("the entry of %v was applied", s.Since)
		}
	case survey.MissedEvent:
		if d.got {
			return "the message arrived"
		}
	}
	return ""
}

// Each disturbance of a sweep has the intended effect: the process dies at the right place, the read is stale, or the
// message is lost. Each is a valid scenario.
func TestSweepInjectsIntendedFault(t *testing.T) {
	p := plantest.Parse(t, little)
	for _, a := range longtest.OrAtNight([]model.Algorithm{plantest.Algorithm(t, "ziti-2.1.0")}, model.Algorithms()) {
		observer := survey.NewSurvey(p)
		plantest.Play(t, p, a.Name, play.Options{NoChecks: true, Observers: []sim.Observer[model.Msg]{observer}})
		sites := observer.Sites()
		count := map[survey.SiteKind]int{}
		for _, site := range sites {
			count[site.Kind]++
			if !longtest.IsNight() && count[site.Kind]%4 != 1 {
				continue // the sample is every fourth site of each kind
			}
			q := site.Disturb(p, 0, "test")
			if r := plantest.Parse(t, q.String()); r.String() != q.String() {
				t.Fatalf("%+v: printed and read it is another plan:\n%s", site, q)
			}
			q.Settle = 10 * sim.Second
			watch := &disturbed{site: site, delay: site.At.Sub(0)}
			out := plantest.Play(t, q, a.Name, play.Options{NoChecks: true, Observers: []sim.Observer[model.Msg]{watch}})
			if wrong := watch.checkEffect(); wrong != "" {
				t.Errorf("%s, %+v: %s; skipped %q\n%s", a.Name, site, wrong, out.Skipped, q)
			}
			if t.Failed() {
				return
			}
		}
		t.Logf("%s: %v", a.Name, count)
		if len(count) != 3 {
			t.Errorf("%s: not every kind of disturbance: %v", a.Name, count)
		}
	}
}
