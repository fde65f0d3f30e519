package play_test

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const withFaults = `cluster controllers=3 routers=1
service web on rtr1
8m transfer ctl1
10m cut rtr1<->ctl3 for=5m
20m crash rtr1 for=2m
30m crash controllers for=1m
40m delete web on rtr1
settle 45m`

func historyOf(t *testing.T, p *plan.Plan, o play.Options) (h *checker.History, out *play.Outcome) {
	o.Checks = []checker.Check{{Name: "keep", Func: func(given *checker.History) error { h = given; return nil }}}
	out = plantest.Play(t, p, "ziti-2.1.0", o)
	return h, out
}

func TestHistoryKnowsNoExcuse(t *testing.T) {
	h, out := historyOf(t, plantest.Parse(t, withFaults), play.Options{Lean: true, Hush: true})
	var long []string
	for _, o := range h.Outages {
		if minutes := o.To.Sub(o.From).Milliseconds() / 59_000; minutes > 0 && (o.Controller == "" || o.From < h.Steps[2].At) {
			long = append(long, fmt.Sprintf("%s@%s %dm+%dm", o.Service, o.Controller, o.From/sim.Time(sim.Minute), minutes))
		}
	}
	// The router may wait for up to a minute before it dials ctl3 again.
	const want = `^web@ctl3 10m\+[56]m web@ 20m\+2m web@ 30m\+[12]m web@ 40m\+45m$`
	if !regexp.MustCompile(want).MatchString(strings.Join(long, " ")) {
		t.Errorf("have the outages %q, want %s", long, want)
	}
	last, outage := h.Terminators[len(h.Terminators)-1], h.Outages[len(h.Outages)-1]
	if last.DeletedBy != "operator" || outage.From != last.Deleted || outage.To != h.End || !h.Outages[0].Initial {
		t.Errorf("have %+v and %+v", last, h.Outages)
	}
	if out.Report.Harm.Outage != outage.To.Sub(outage.From) || len(h.Terminators) != int(out.Report.Creates) {
		t.Errorf("the report disagrees with the history: %+v", out.Report.Harm)
	}
	ledByCtl1 := func(l checker.Leadership) bool { return l.Controller == "ctl1" && l.To == h.Steps[3].At }
	if !slices.ContainsFunc(h.Leaders, ledByCtl1) || len(h.Wanted) != 1 {
		t.Errorf("have %+v and %+v", h.Leaders, h.Wanted)
	}
	checkOperations(t, h)
}

func TestShortcutsLeaveTheHistoryAlone(t *testing.T) {
	for seed := range sim.Seed(longtest.Or(3, 30)) {
		p := generate.Plan(seed, generate.Config{Controllers: 3, Routers: 2, Services: 3, SDKs: true})
		whole, _ := historyOf(t, p, play.Options{NoDigest: true, Lean: true})
		quick, _ := historyOf(t, p, play.Options{NoDigest: true, Lean: true, Hush: true})
		if diff := cmp.Diff(whole, quick); diff != "" || whole == nil {
			t.Errorf("seed %d: %s", seed, diff)
		}
	}
}

func TestCheckSeesNoPartialRun(t *testing.T) {
	for _, o := range []play.Options{{Events: 1000}, steering.With(play.Options{}, steering.Options{Enough: func() bool { return true }})} {
		if h, out := historyOf(t, plantest.Parse(t, withFaults), o); h != nil || out.Report.Verdict("keep").Status != verdict.Unknown {
			t.Errorf("the check was called, or has the verdict %s", out.Report.Verdict("keep").Status)
		}
	}
}

func TestCorpusFileOfACheckNeedsThatCheck(t *testing.T) {
	o := play.Options{Checks: []checker.Check{{Name: "mine", Func: func(*checker.History) error { return errors.New("no") }}}}
	out := plantest.Play(t, plantest.Parse(t, "cluster controllers=1 routers=1\nsettle 1s"), "reference", o)
	e, err := corpusfile.New(out, out.Explain("mine").Buckets[0], "TestMine")
	if err != nil {
		t.Fatal(err)
	}
	if r, err := e.Replay(o); err != nil || !r.Violated {
		t.Errorf("with the check: %+v, %v", r, err)
	}
	if _, err := e.Replay(play.Options{}); err == nil || !strings.Contains(err.Error(), "TestMine") {
		t.Errorf("without the check: %v", err)
	}
}
