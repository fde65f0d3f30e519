package judge_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func quickly(t *testing.T, algorithm string) play.Options {
	return play.Options{Algorithm: plantest.Algorithm(t, algorithm), NoDigest: true, Lean: true, Hush: true}
}

func decide(t *testing.T, p judge.Policy, text string) *judge.Decision {
	t.Helper()
	d, err := p.Judge(t.Context(), judge.Case{Plan: plantest.Parse(t, text), Options: quickly(t, "ziti-2.1.0")})
	check.Must(t, err)
	return d
}

func clockSteps(t *testing.T) string {
	text, err := os.ReadFile("../../../../scenarios/first/clock-steps.txt")
	check.Must(t, err)
	return string(text)
}

func TestOnlyAGeneratedScenarioGetsMoreTime(t *testing.T) {
	const short = "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 20s"
	for _, isGenerated := range []bool{false, true} {
		d := decide(t, judge.Policy{Use: judge.Search, IsGenerated: isGenerated}, short)
		check.Equal(t, "decided", len(d.Open) == 0, isGenerated)
	}
}

// uncompared returns options with which only an experiment shows the outage of clockSteps, as if ziti-fixed had it too.
func uncompared(t *testing.T) play.Options {
	return steering.With(quickly(t, "ziti-2.1.0"), steering.Options{NoComparison: true})
}

func TestOneEvidenceServesEveryPolicy(t *testing.T) {
	runs := 0
	e, err := judge.Evaluate(t.Context(), judge.Case{
		Plan: plantest.Parse(t, clockSteps(t)), Options: uncompared(t),
		Run: func(p *plan.Plan, o play.Options) (*play.Outcome, error) { runs++; return play.Run(p, o) },
	})
	check.Must(t, err)
	check.Equal(t, "runs before anything is asked", runs, 1)
	check.Equal(t, "porcupine has checked it", e.Confirmed, true)
	rules := map[judge.Use]string{
		judge.Run: "no-excuse", judge.Compare: "no-excuse", judge.Search: "documented", judge.Replay: "documented",
		judge.Shrink: "documented",
	}
	for round := range 2 {
		before := runs
		for use, want := range rules {
			d := judge.Policy{Use: use}.Decide(e)
			if d.Rulings != nil || len(d.Reduced) != 1 {
				t.Fatalf("use %d: %v, %+v", use, d.Rulings, d.Experiments)
			}
			check.Equal(t, "rule", d.Reduced[0].Rulings[0].Rule.Name, want)
		}
		check.Equal(t, "makes runs", runs > before, round == 0)
	}
}

func TestExperimentThatIsCutShortLeavesNoVerdictExceptInASearch(t *testing.T) {
	for use, isOwed := range map[judge.Use]bool{judge.Run: true, judge.Replay: true, judge.Search: false} {
		p := plantest.Parse(t, clockSteps(t))
		d, err := judge.Policy{Use: use}.Judge(t.Context(), judge.Case{
			Plan: p, Options: uncompared(t),
			Run: func(other *plan.Plan, o play.Options) (*play.Outcome, error) {
				if other != p {
					return nil, trial.ErrExhausted
				}
				return play.Run(p, o)
			},
		})
		check.Must(t, err)
		check.Equal(t, "is unresolved", slices.ContainsFunc(d.Open, func(o judge.Open) bool { return o.IsExperiment }), true)
		check.Equal(t, "has no verdict", len(d.Owed()) > 0, isOwed)
	}
}

// The terminator of mail is lost to the documented bug S03, and that of web to a mistake that no fix removes.
func TestNewHarmBehindAKnownOneIsReportedOnItsOwn(t *testing.T) {
	const text = "cluster controllers=1 routers=2\nservice mail on rtr1\nservice web on rtr2\n5m delete mail on rtr1\n" +
		"30m touch web\nsettle 45m"
	dropsWeb := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		routers := 0
		o.Registry = func(r model.Release, env hosting.Env) hosting.Registry {
			routers++
			if routers == 1 {
				return hosting.New(r, env)
			}
			return &hostsOnce{Registry: hosting.New(r, env)}
		}
		return play.Run(p, o)
	}
	c := judge.Case{Plan: plantest.Parse(t, text), Options: quickly(t, "ziti-2.1.0"), Run: dropsWeb}
	d, err := judge.Policy{Use: judge.Search}.Judge(t.Context(), c)
	check.Must(t, err)
	victim := func(d *judge.Decision) string {
		return d.Outcome.Names.Services[d.Outcome.Report.Verdict("reachable").Subject.Service]
	}
	check.Equal(t, "the first verdict", victim(d), "mail")
	var victims []string
	for _, run := range d.Runs() {
		if run.Counted(verdict.Bucket{Property: "reachable"}) != nil {
			victims = append(victims, victim(run))
		}
	}
	check.Equal(t, "what counts", victims, []string{"web"})
}

// hostsOnce ignores every request to host a service after the first.
type hostsOnce struct {
	hosting.Registry
	hasHosted bool
}

func (r *hostsOnce) Host(key hosting.Key) {
	if !r.hasHosted {
		r.Registry.Host(key)
	}
	r.hasHosted = true
}

func TestLaterVariantsShiftTheSteps(t *testing.T) {
	saved := plantest.Parse(t, "cluster controllers=1 routers=1\n1m bind web on rtr1\n2m allow web on rtr1\n3m restart rtr1\nsettle 1m")
	shifted := 0
	for n := range judge.Variants {
		v := judge.Variant(saved, uint64(n))
		check.Equal(t, "seed", int(v.Seed-saved.Seed), n+1)
		if v.Steps[2].At != saved.Steps[2].At {
			check.Equal(t, "comes after the seeds", n >= judge.NearbySeeds, true)
			shifted++
		}
	}
	check.Equal(t, "most are shifted", shifted > (judge.Variants-judge.NearbySeeds)/2, true)
}

func TestViolationBelongsToALeadOfItsRunOrOfAnEarlierOne(t *testing.T) {
	g := judge.Groups[string]{
		Key:  func(v string) string { return v },
		Lead: func(v string) judge.Lead { return judge.Lead{Violation: violation(v, ""), Fails: v != "reachable"} },
	}
	leads := func(run ...string) (all []string) {
		for v, lead := range g.Leads(run) {
			g.Remember(v, lead)
			all = append(all, lead)
		}
		return all
	}
	check.Equal(t, "one run", leads("no-spin", "no-storm", "own-check"), []string{"no-spin", "no-spin", "own-check"})
	check.Equal(t, "a similar run", leads("no-missing", "no-storm"), []string{"no-spin", "no-spin"})
	check.Equal(t, "an accepted lead", leads("reachable", "no-orphan"), []string{"reachable", "no-orphan"})
}

func violation(property, bug string) attribution.Violation {
	return attribution.Violation{Bucket: verdict.Bucket{Algorithm: "ziti-2.1.0", Property: property}, Bug: bug}
}

func TestLeadThatPassesStandsOnlyForWhatItsFileHas(t *testing.T) {
	spin, storm := violation("no-spin", ""), violation("no-storm", "")
	for _, c := range []struct {
		name string
		lead judge.Lead
		v    attribution.Violation
		want bool
	}{
		{"accepted", judge.Lead{Violation: spin}, storm, false},
		{"accepted with the effect", judge.Lead{Violation: spin, Effects: []string{"no-storm"}}, storm, true},
		{"accepted with another effect", judge.Lead{Violation: spin, Effects: []string{"converges"}}, storm, false},
		{"the saved run", judge.Lead{Violation: spin, IsSavedRun: true}, storm, true},
		{"failing", judge.Lead{Violation: spin, Fails: true}, storm, true},
		{"beside a named bug", judge.Lead{Violation: spin, Fails: true}, violation("no-storm", "B05"), false},
		{"a named bug", judge.Lead{Violation: violation("no-spin", "B05"), Fails: true}, storm, false},
		{"beside an assertion", judge.Lead{Violation: spin, Fails: true}, violation(verdict.Fault, ""), false},
		{"a check", judge.Lead{Violation: violation("own-check", ""), Fails: true}, storm, false},
	} {
		check.Equal(t, c.name, c.lead.StandsFor(c.v), c.want)
	}
}

func TestComparisonTestsTheExcuseInALongerRun(t *testing.T) {
	timeline, _, _ := strings.Cut(clockSteps(t), "\nsettle ")
	p := plantest.Parse(t, timeline+"\n20m restart rtr1\nsettle 1s")
	all, err := judge.InProcess(plantest.Algorithm(t, "ziti-2.1.0"), play.Run)(t.Context(),
		[]compare.Case{compare.NewCase("short", compare.Named, p)})
	check.Must(t, err)
	check.Equal(t, "undecided by itself", trial.WhyUndecided(plantest.Play(t, p, "ziti-2.1.0", play.Options{})) != "", true)
	check.Equal(t, "fails", all[0].Fails("reachable"), true)
	check.Equal(t, "undecided", all[0].Fails(compare.Undecided), false)
}
