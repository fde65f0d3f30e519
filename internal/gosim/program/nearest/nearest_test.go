package nearest

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A system says what becomes of a plan: "bug", "other", "unknown", or "" if it passes.
type system func(p *scenario.Plan) string

var at = programtest.TimeOf

func (f system) run(p *scenario.Plan) (*expect.Outcome, error) {
	o := &expect.Outcome{Virtual: p.End().Sub(0) + p.Settle}
	switch result := f(p); result {
	case "":
	case "unknown":
		o.Undecided = "no operation completed"
	default:
		o.Violation = &expect.Violation{Property: result, Host: "n1", At: at("9s")}
		o.Violation.Cause, o.Violations = expect.CauseOf(p, o.Violation), []*expect.Violation{o.Violation}
	}
	return o, nil
}

// bugIf returns the system that has its bug if a step with the verb meets the condition.
func bugIf(verb string, condition func(d harness.Directive) bool) system {
	return func(p *scenario.Plan) string {
		if slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Verb == verb && condition(d) }) {
			return "bug"
		}
		return ""
	}
}

func covers(from, to string) func(d harness.Directive) bool {
	return func(d harness.Directive) bool { return d.At <= at(from) && (d.For == 0 || d.At.Add(d.For) >= at(to)) }
}

func within(from, to string) func(d harness.Directive) bool {
	return func(d harness.Directive) bool { return d.At >= at(from) && d.At <= at(to) }
}

func always(harness.Directive) bool { return true }

// otherwise returns the system that has the given result wherever f passes although the condition holds.
func (f system) otherwise(result string, condition system) system {
	return func(p *scenario.Plan) string {
		if f(p) == "" && condition(p) != "" {
			return result
		}
		return f(p)
	}
}

func find(t *testing.T, timeline string, f system, limit int) (r Result, runs int) {
	t.Helper()
	if !strings.Contains(timeline, "settle") {
		timeline += "\nsettle 10s"
	}
	p := programtest.MustParse(t, programtest.ThreeServers+timeline)
	o, _ := f.run(p)
	s := Search{Plan: p, Violation: o.Violation, Thorough: true, Over: func() bool { return runs >= limit }}
	var ran []*scenario.Plan
	s.Run = func(p *scenario.Plan) (*expect.Outcome, error) {
		runs, ran = runs+1, append(ran, p)
		return f.run(programtest.MustParse(t, p.String())) // Only what can be written down counts.
	}
	r = s.Find()
	switch {
	case runs > limit:
		t.Errorf("%d runs, but the limit is %d", runs, limit)
	case r.Passing == nil:
	case f(r.Passing) != "" || f(r.Failing) != "bug":
		t.Errorf("the passing plan gives %q, and the failing one %q", f(r.Passing), f(r.Failing))
	case !slices.Contains(ran, r.Passing) || r.Failing != p && !slices.Contains(ran, r.Failing):
		t.Error("a plan of the result has never been run")
	}
	return r, runs
}

func TestSearchFindsTheLimitsOfTheDecidingFault(t *testing.T) {
	longtest.BeforeMerge(t, "it makes whole searches")
	cut := bugIf("cut", covers("5s", "5200ms"))
	for name, c := range map[string]struct {
		timeline string
		system   system
		want     string
	}{
		"length and beginning": {"4s cut n1->n2 for=2s", cut,
			"It passes if the cut lasts 1.199s (801ms less), and fails at 1.2s. " +
				"It also passes if it begins at 5.001s and lasts 999ms"},
		"a fault that another line ends": {"4s cut n1->n2\n6s heal", cut, "the cut lasts 1.199s (801ms less)"},
		"size": {"0s slow n1->n2 by=2s for=9s",
			bugIf("slow", func(d harness.Directive) bool { return d.Span >= 3*sim.Millisecond }),
			"the delay is 2ms (1.998s less), and fails at 3ms"},
		"a negative size": {"0s skew n1 by=-2s for=9s",
			bugIf("skew", func(d harness.Directive) bool { return d.Span < -sim.Second }), "the skew is -1s (1s less)"},
		"time": {"3s crash n1 for=1s", bugIf("crash", within("2990ms", "5s")),
			"the crash comes at 2.989s (11ms earlier), and fails at 2.99s. It also passes if it comes at 5.001s"},
		"disk operation": {"3s unplug n1 after=7 for=1s",
			bugIf("unplug", func(d harness.Directive) bool { return d.Count < 10 }),
			"the power loss has after=10 (3 disk operations later), and fails at after=9"},
		"no limit": {"3s crash n1 for=1s", bugIf("crash", always), "It passes without the crash"},
		"later faults": {"4s cut n1->n2 for=2s\n7s pause n1 for=1s\n20s cut n1->n2 for=1s", cut,
			"Without the 2 later faults, it passes if the cut of 4s lasts 1.199s"},
		"another violation is no pass": {"4s cut n1->n2 for=2s",
			cut.otherwise("other", bugIf("cut", covers("5s", "5100ms"))), "lasts 1.099s (901ms less), and fails at 1.2"},
		"no verdict is no pass": {"4s cut n1->n2 for=2s", cut.otherwise("unknown", bugIf("cut", always)),
			"It passes without the cut"},
		"a host that stays down": {"settle 10s without=n3",
			func(p *scenario.Plan) string { return strings.Repeat("bug", len(p.Without)) }, "if n3 may come back"},
	} {
		t.Run(name, func(t *testing.T) {
			r, runs := find(t, c.timeline, c.system, 57)
			if !strings.Contains(r.Condition, c.want) || r.NeedsNoFault {
				t.Errorf("have %q, want %q", r.Condition, c.want)
			}
			for limit := range runs { // A search that is ended early is less close, but as true.
				if r, _ := find(t, c.timeline, c.system, limit); r.NeedsNoFault {
					t.Errorf("after %d runs, it needs no fault", limit)
				}
			}
		})
	}
}

func TestSearchClaimsNoPassingRunThatItHasNotSeen(t *testing.T) {
	for name, c := range map[string]struct {
		timeline     string
		system       system
		needsNoFault bool
	}{
		"no fault":     {"", func(*scenario.Plan) string { return "bug" }, true},
		"spare faults": {"1s crash n1 for=1s\n3s pause n2 for=1s", func(*scenario.Plan) string { return "bug" }, true},
		"another bug": {"1s crash n1 for=1s",
			bugIf("crash", always).otherwise("other", func(*scenario.Plan) string { return "always" }), false},
		"a fault that only makes the run longer": {"8s pause n1 for=1s\nsettle 1s", func(p *scenario.Plan) string {
			if p.End().Add(p.Settle) < at("9s") {
				return ""
			}
			return "bug"
		}, true},
	} {
		if r, _ := find(t, c.timeline, c.system, 57); r.Passing != nil || r.NeedsNoFault != c.needsNoFault {
			t.Errorf("%s: %q; it needs no fault: %t", name, r.Condition, r.NeedsNoFault)
		}
	}
}

func TestSearchTellsSpareFaultsFromNeededOnes(t *testing.T) {
	both := func(p *scenario.Plan) string {
		if p.HasDirective("crash") && p.HasDirective("break") {
			return "bug"
		}
		return ""
	}
	r, _ := find(t, "1s crash n1 for=1s\n2s pause n2 for=1s\n3s break n1<->n2\n4s stall n1->n3 for=1s", both, 57)
	if slices.Sort(r.Spare); r.Fault != 2 || !slices.Equal(r.Spare, []int{1, 3}) {
		t.Errorf("step %d decides, and %d are spare", r.Fault, r.Spare)
	}
}

func TestRunThatRecoversHasAsManyRounds(t *testing.T) {
	f := system(func(p *scenario.Plan) string { return strings.Repeat(requests.Recovers, len(p.Steps)) })
	p := programtest.MustParse(t, programtest.ThreeServers+"40s break n1<->n2\nsettle 5s")
	o, _ := f.run(p)
	s := Search{Plan: p, Violation: o.Violation, Run: f.run, Over: func() bool { return false }}
	if r := s.Find(); r.Passing == nil || r.Passing.Settle != 45*sim.Second {
		t.Errorf("the passing plan ends early:\n%v", r.Passing)
	}
}
