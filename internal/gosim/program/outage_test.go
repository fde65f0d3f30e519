package program

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// Each case imagines programs by what they violate in a run, and gives them an outage of an hour.
func TestALongOutageBlamesOnlyWhatItCauses(t *testing.T) {
	const silent, bad = "expect says ok", "expect never BAD"
	hasOutage := func(p *scenario.Plan) bool { return p.LongestOutage() > 0 }
	isLong := func(p *scenario.Plan) bool { return p.End() > sim.Time(sim.Minute) }
	for _, c := range []struct {
		name, lines, property string
		violates              func(p *scenario.Plan) bool
		want                  string
	}{
		{"never recovers", "", silent, hasOutage, "1h outage violates " + silent},
		{"backs off", "", silent, func(p *scenario.Plan) bool { return hasOutage(p) && p.TimeToSettle() < 10*sim.Minute }, "1h outage holds"},
		{"backs off for too long", "backoff up to 1m\n", silent, func(p *scenario.Plan) bool { return hasOutage(p) && p.TimeToSettle() < 10*sim.Minute }, "1h outage violates " + silent},
		{"finishes early", "", silent, isLong, "1h outage unknown; 0s outage unknown"},
		{"fails with time", "", bad, isLong, "1h outage unknown; 0s outage violates " + bad},
	} {
		base := programtest.MustParse(t, "host a runs ./kv\n"+c.lines+"1s crash a for=1h\nsettle 5s\n"+silent+"\n"+bad)
		s := &Search{Base: base, runPlan: func(p *scenario.Plan) (*expect.Outcome, error) {
			j := expect.New(p, sim.New[world.Message](sim.Config{}))
			if c.violates(p) {
				j.Violate(&expect.Violation{Property: c.property})
			}
			return j.Finish(false), nil
		}}
		var got []string
		for _, run := range s.tryLongOutage(t.Context(), base.Clone()) {
			verdict := "holds"
			if run.failed() {
				verdict = "violates " + run.Violation.Property
			} else if run.Unknown() != "" {
				verdict = "unknown"
			}
			got = append(got, fmt.Sprint(run.plan.LongestOutage(), " outage ", verdict))
		}
		programtest.WantList(t, c.name, got, c.want)
	}
}

// buildCheckout builds the example checkout, and returns a directory with the program.
func buildCheckout(t *testing.T) string {
	t.Helper()
	programtest.NeedSandbox(t)
	dir := t.TempDir()
	if err := scenario.Go(checkoutExample, "build", "-o", filepath.Join(dir, "checkout"), "."); err != nil {
		t.Fatal(err)
	}
	return dir
}

const checkoutExample = "../../../examples/checkout"

// searchCheckout runs 12 seeds of a scenario of the example, with further lines, and returns the texts of its findings.
func searchCheckout(t *testing.T, dir, name, lines string) (findings []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(checkoutExample, name))
	if err != nil {
		t.Fatal(err)
	}
	p, err := scenario.ParseIn(dir, name, string(text)+lines)
	if err != nil {
		t.Fatal(err)
	}
	c := &testCampaign{Subject: Subject{Search: Search{Base: p, First: 1, Count: 12, Workers: 2}, Corpus: t.TempDir(), NoExplain: true}}
	r, err := c.Run(t.Context())
	if err != nil || len(r.Problems) > 0 {
		t.Fatal(err, r.Problems)
	}
	for _, found := range r.Reproducers {
		findings = append(findings, found.Text())
	}
	return findings
}

func TestTheFaultsOfProductionFindTheBugsOfCheckout(t *testing.T) {
	longtest.BeforeMerge(t, "it searches with real programs")
	dir := buildCheckout(t)
	has := func(findings []string, parts ...string) bool {
		return slices.ContainsFunc(findings, func(text string) bool {
			return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
		})
	}
	findings := searchCheckout(t, dir, "checkout.txt", "")
	for _, want := range [][]string{
		{"cause: expect never charged twice", "[faults: break]", "lose-message gateway->shop"},
		{"cause: expect never unpaid", "It needs an outage of about", "outages up to"},
		{"cause: expect progress", "could use new connections", " stall "},
	} {
		if !has(findings, want...) {
			t.Errorf("no finding has %q:\n%s", want, strings.Join(findings, "\n"))
		}
	}
	if longtest.IsNight() {
		if bounded := searchCheckout(t, dir, "checkout.txt", "outages up to 1m\n"); has(bounded, "cause: expect never unpaid") {
			t.Errorf("with a limit on outages:\n%s", strings.Join(bounded, "\n"))
		}
	}
	if findings := searchCheckout(t, dir, "fixed.txt", ""); len(findings) > 0 {
		t.Errorf("the fixed shop fails:\n%s", strings.Join(findings, "\n"))
	}

	t.Run("an outage is shortened to fit its budget", func(t *testing.T) {
		p, err := scenario.ParseIn(dir, "a.txt", "host gateway runs ./checkout gateway\nhost shop runs ./checkout shop\n1s crash gateway for=3h\nsettle 5s")
		if err != nil {
			t.Fatal(err)
		}
		p.EventBudget = 2000
		run := (&Search{Base: p}).tryWithinBudget(t.Context(), p)
		if length := run.plan.LongestOutage(); run.err != nil || run.Events > 2000 || length < sim.Minute || length > sim.Hour {
			t.Errorf("%v, with an outage of %s", run.err, length)
		}
	})
}
