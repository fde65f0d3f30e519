package excuse_test

import (
	"cmp"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// The tests in this file add noise to scenarios that fail. As long as the harm stays, and a correct algorithm is spared,
// the run has to stay red.

// A failingCase fails with much harm in an algorithm, and has none in the correct one.
type failingCase struct {
	name, text         string
	algorithm, correct string
	registry           router.Maker
	noiseFrom          sim.Duration
}

// lateRegistry is a user's registry with a mistake: it ignores the first request to host a service after its first.
type lateRegistry struct {
	hosting.Registry
	calls int
}

func (r *lateRegistry) Host(key hosting.Key) {
	if r.calls++; r.calls != 2 {
		r.Registry.Host(key)
	}
}

func newLateRegistry(release model.Release, env hosting.Env) hosting.Registry {
	return &lateRegistry{Registry: hosting.New(release, env)}
}

const twoRouters = "cluster controllers=3 routers=2\nservice web on rtr1\n"

var failingCases = []failingCase{
	{name: "late hosting", text: lateHosting, algorithm: "ziti-2.1.0", correct: "reference", noiseFrom: 9 * sim.Minute},
	{name: "an operator's delete", text: twoRouters + "5m delete web on rtr1\n9m restart rtr1\nsettle 45m",
		algorithm: "ziti-2.1.0", correct: "reference", noiseFrom: 4 * sim.Minute},
	{name: "a program", text: "cluster controllers=3 routers=2\nservice db on rtr2\nsdk web via rtr1\n5m delete web on rtr1\n" +
		"9m restart sdk1\nsettle 45m", algorithm: "ziti-2.1.0", correct: "ziti-2.1.0-S03", noiseFrom: 4 * sim.Minute},
	{name: "a user's registry", text: twoRouters + "5m touch web\n9m restart rtr1\nsettle 45m", algorithm: "ziti-2.1.0",
		correct: "reference", registry: newLateRegistry, noiseFrom: 4 * sim.Minute},
	{name: "a slow spin", text: twoRouters + "90m lookup web at ctl1\nsettle 45m", algorithm: "ziti-2.1.0+B05+B06",
		correct: "reference", noiseFrom: sim.Minute},
}

// noiseLine marks the steps that are noise.
const noiseLine = 1000

// withNoise adds one or two steps from the table of all faults and commands, each repeated at some period.
func withNoise(t *rapid.T, c failingCase, p *plan.Plan) *plan.Plan {
	noisy := p.Clone()
	end := p.Steps[len(p.Steps)-1].At.Add(5 * sim.Minute)
	for range rapid.IntRange(1, 2).Draw(t, "kinds of noise") {
		d := plantest.Step(t, p, sim.Time(c.noiseFrom))
		period := sim.Second * sim.Duration(rapid.SampledFrom([]int{7, 20, 45, 100, 240, 3600}).Draw(t, "seconds"))
		period = max(period, end.Sub(d.At)/200)
		d.Line, d.For = noiseLine, min(d.For, period/2)
		if d.Until != 0 { // It repeats by itself.
			d.Until, d.Span, period = end, period, sim.Duration(end)
		}
		for ; d.At < end; d.At = d.At.Add(period) {
			noisy.Steps = append(noisy.Steps, d)
		}
	}
	noisy.Sort()
	return noisy
}

// excusingAll runs a scenario with checks whose scopes are as wide as can be: beside noise, they forgive everything.
func excusingAll(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	o, err := play.Run(p, options)
	if err == nil && slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return d.Line == noiseLine }) {
		for i, v := range o.Report.Verdicts {
			o.Report.Verdicts[i] = verdict.Verdict{Property: v.Property, Status: verdict.Holds}
		}
		o.Report.IllegalLifeCycle = false
	}
	return o, err
}

// hasSameHarm reports whether a run has about the outage or the recreations of another.
func hasSameHarm(h, original *checker.Harm) bool {
	isAbout := func(n, want int64) bool { return n >= want*3/4 && n <= want*4/3 }
	if original.Recreations >= 10 { // Edits may take the place of a spin, and do as many recreations.
		return isAbout(int64(h.Recreations), int64(original.Recreations)) &&
			slices.ContainsFunc(h.Writes, func(w checker.Writes) bool {
				return uint64(len(w.UnpromptedDeletes)) >= h.Recreations*3/4
			})
	}
	want := slices.MaxFunc(original.LongOutages, func(a, b checker.LongOutage) int { return cmp.Compare(a.Length(), b.Length()) })
	return slices.ContainsFunc(h.LongOutages, func(o checker.LongOutage) bool {
		shared := min(o.To, want.To).Sub(max(o.From, want.From))
		return o.Service == want.Service && isAbout(int64(o.Length()), int64(want.Length())) &&
			isAbout(int64(shared), int64(want.Length()))
	})
}

// isSpared reports whether a run has little of the harm of another. Many short outages add up, as they do for clients.
func isSpared(h, original *checker.Harm) bool {
	var shared sim.Duration
	for _, long := range original.LongOutages {
		for _, o := range h.LongOutages {
			if o.Service == long.Service {
				shared += max(0, min(o.To, long.To).Sub(max(o.From, long.From)))
			}
		}
	}
	return max(h.Outage, shared) <= sim.Minute && h.Recreations <= 5
}

// harmsAlone reports whether the noise of a scenario violates a property without the other steps, with much harm
// during that of the original run.
func harmsAlone(noisy *plan.Plan, options play.Options, original *checker.Harm) bool {
	p := noisy.Clone()
	p.Steps = slices.DeleteFunc(p.Steps, func(d plan.Directive) bool { return d.Line != noiseLine })
	o, err := play.Run(p, options)
	return err == nil && o.Violated() != nil && !isSpared(&o.Report.Harm, original)
}

// refuteNoise checks that noise hides none of the failing cases, and counts for each how often only the experiments have
// kept it red.
func refuteNoise(t *testing.T, forgivesNoise bool) map[string]int {
	planted.FixSeed(t)
	run := trial.RunFunc(play.Run)
	if forgivesNoise {
		run = excusingAll
	}
	refuted := map[string]int{}
	for _, c := range failingCases {
		p := plantest.Parse(t, c.text)
		options := play.Options{Algorithm: plantest.Algorithm(t, c.algorithm), Registry: c.registry, NoDigest: true,
			Lean: true, Hush: true, Events: 1_000_000}
		quiet, err := play.Run(p, options)
		check.Must(t, err)
		check.Equal(t, c.name+" fails without noise", quiet.Violated() != nil, true)
		rapid.Check(t, func(rt *rapid.T) {
			noisy := withNoise(rt, c, p)
			o, err := run(noisy, options)
			if err != nil || o.Violated() != nil || trial.WhyUndecided(o) != "" ||
				!hasSameHarm(&o.Report.Harm, &quiet.Report.Harm) {
				return
			}
			correct, err := play.Run(noisy, play.Options{Algorithm: plantest.Algorithm(t, c.correct), NoDigest: true, Lean: true, Hush: true})
			if err != nil || !isSpared(&correct.Report.Harm, &quiet.Report.Harm) {
				return
			}
			if r := gravest(excuse.Test(o, options, run)); r == nil || r.Outcome != excuse.Refuted {
				if forgivesNoise && harmsAlone(noisy, options, &quiet.Report.Harm) {
					return // Such steps are a second cause, and no noise. The real checks would not forgive them.
				}
				rt.Fatalf("%s passes beside noise: %+v\n%s", c.name, r, noisy)
			}
			refuted[c.name]++
		})
	}
	t.Log("refuted:", refuted)
	return refuted
}

func TestRapidNoiseHidesNoFailure(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(4, 30), 400))
	refuteNoise(t, false)
}

func TestRapidExperimentsNeedNoScopes(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(2, 12), 200))
	refuted := refuteNoise(t, true)
	for _, c := range failingCases {
		if refuted[c.name] == 0 && longtest.On() {
			t.Errorf("%s: no noise has left the harm as it is", c.name)
		}
	}
}

// The first host step changes nothing. Without it alone, the second would bring in another router and end the outage.
func TestStepThatOnlyItsRepetitionNeedsIsLeftOut(t *testing.T) {
	p := plantest.Parse(t, twoRouters+"4m host web on routers\n5m touch web\n5m40s host web on routers\n"+
		"7m20s host web on routers\n9m restart rtr1\n9m host web on routers\nsettle 45m")
	for i := range p.Steps {
		if p.Steps[i].Verb == p.Steps[0].Verb {
			p.Steps[i].Line = noiseLine
		}
	}
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0"), Registry: newLateRegistry, Hush: true}
	o, err := excusingAll(p, options)
	check.Must(t, err)
	r := gravest(excuse.Test(o, options, excusingAll))
	check.Equal(t, r.Text, r.Outcome, excuse.Refuted)
}

// refuteRepeatedNoise repeats the first steps of a scenario, each with its period, and checks that they excuse nothing.
func refuteRepeatedNoise(t *testing.T, steps string, registry router.Maker, periods ...sim.Duration) {
	t.Helper()
	p := plantest.Parse(t, twoRouters+"seed 0\n"+steps+"9m restart rtr1\nsettle 45m")
	for i, period := range periods {
		p.Steps[i].Line = noiseLine
		d := p.Steps[i]
		for d.At = d.At.Add(period); d.At < sim.Time(14*sim.Minute); d.At = d.At.Add(period) {
			p.Steps = append(p.Steps, d)
		}
	}
	p.Sort()
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0"), Registry: registry, Hush: true}
	o, err := excusingAll(p, options)
	check.Must(t, err)
	r := gravest(excuse.Test(o, options, excusingAll))
	check.Equal(t, r.Text, r.Outcome, excuse.Refuted)
}

// Beside the half-open connections, the harm needs ctl1 to leave. It no longer does once those are left out.
func TestStepThatOnlyOtherNoiseNeedsIsLeftOut(t *testing.T) {
	refuteRepeatedNoise(t, "4m half-open routers->ctl1\n4m leave ctl1\n5m delete web on rtr1\n", nil, 7*sim.Second, sim.Hour)
}

// Without the edit and the later connects, the leader's clients have an outage at the same time as all had before.
func TestOutageAtOneControllerDoesNotStandInForOneAtAll(t *testing.T) {
	refuteRepeatedNoise(t, "4m disconnect routers->leader\n4m connect routers->leader\n5m touch web\n", newLateRegistry,
		45*sim.Second, 7*sim.Second)
}
