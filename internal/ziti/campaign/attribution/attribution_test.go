package attribution

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func algorithm(t *testing.T, name string) model.Algorithm {
	t.Helper()
	a, ok := model.LookupAlgorithm(name)
	if !ok {
		t.Fatalf("there is no algorithm %s", name)
	}
	return a
}

// attributeFailure is attribute with the first seed that violates the given properties, or without those, any.
func attributeFailure(t *testing.T, algorithmName, text string, properties ...string) string {
	t.Helper()
	return attribute(t, algorithmName, plantest.FindSeed(t, plantest.Parse(t, text), func(p *plan.Plan) bool {
		o := plantest.Play(t, p, algorithmName, play.Options{NoDigest: true, Lean: true, Hush: true})
		return o.Violated() != nil && !slices.ContainsFunc(properties, func(name string) bool { return !o.Breaks(name) })
	}).String())
}

// attribute runs a scenario and returns its violations as property=bug.
func attribute(t *testing.T, algorithmName, text string) string {
	t.Helper()
	p, err := plan.Parse("test.txt", text)
	if err != nil {
		t.Fatal(err)
	}
	o, err := play.Run(p, play.Options{Algorithm: algorithm(t, algorithmName), NoDigest: true, Lean: true, Hush: true})
	if err != nil {
		t.Fatal(err)
	}
	_, violations := violationsOf(o, o.Violated(), play.Run)
	_, labelled := Violations(o, o.Violated(), trial.NewBudget(o, play.Run), func(string) Proof { return ForLabel })
	for _, v := range labelled {
		if !slices.ContainsFunc(violations, func(w Violation) bool { return w.Property == v.Property && w.IsKnown() == v.IsKnown() }) {
			t.Errorf("whether %s is known depends on the proof of its name", v.Property)
		}
	}
	var words []string
	for _, v := range violations {
		if v.IsUnnamed {
			v.Symptom = "unnamed"
		}
		words = append(words, v.Property+"="+v.Bug+v.Symptom)
	}
	return strings.Join(words, " ")
}

func readSuspect(t *testing.T, name string) string {
	t.Helper()
	paths, _ := filepath.Glob("../../../../scenarios/suspects/" + name + "*.txt")
	if len(paths) != 1 {
		t.Fatalf("scenarios/suspects has %d scenarios for %s", len(paths), name)
	}
	text, err := os.ReadFile(paths[0])
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestDocumentedScenarioBelongsToItsBug(t *testing.T) {
	wanted := map[string]string{
		"S03-deleted": "no-missing=S03", "S05": "no-orphan=S05", "S33": "reachable=S33", "S34": "reachable=S34",
		"S35": "session-reads=S35", "S36": "linearizable=S36", "S38": "reachable=S38",
		"S37-late": "no-stuck=S37", "S37-lagging": "reachable=S37",
		"S40": "no-missing=S40", "S41": "no-storm=S41",
		"S42": "linearizable=S42", "S43": "no-orphan=S43", "S44": "no-missing=S44", "S45-late": "linearizable=S45",
		"S46": "reachable=S46", "S47": "no-missing=S47", "S49": "reachable=S49",
		"S51-silent-removal": "no-missing=S51", "S52": "reachable=S52", "S53": "no-orphan=S53",
		"S54": "reachable=S54", "S55": "no-missing=S55", "S57": "linearizable=S57",
		"S02": "no-missing=S02", "S58": "reachable=S58", "S59": "reachable=S59", "S60": "reachable=S60",
		"S61": "reachable=S61", "S62-overtaken": "no-orphan=S62", "S63": "reachable=S63", "S64": "no-storm=S64",
		"S65": "linearizable=S65", "S66": "no-stuck=S66", "S73": "same-values=S73", "S74": "same-values=S74",
		"S75": "same-values=S75", "S67": "reachable=S67", "S68": "reachable=S68", "S69": "no-orphan=S69",
		"S78": "same-values=S78", "S79": "same-values=S79", "S80": "reachable=S80", "S81": "stays-converged=S81",
		"S82": "no-missing=S82", "S83": "reachable=S83", "S84": "reachable=S84", "S85": "no-spin=S85",
	}
	ofNewestRelease := []string{"S67", "S68", "S69", "S79", "S80", "S84", "S85"}
	for _, name := range longtest.Every(5, slices.Sorted(maps.Keys(wanted))) {
		want, release := wanted[name], "ziti-2.1.0"
		if slices.Contains(ofNewestRelease, name) {
			release = "ziti-2.1.0-pre4"
		}
		property, _, _ := strings.Cut(want, "=")
		if got := attributeFailure(t, release, readSuspect(t, name), property); !slices.Contains(strings.Fields(got), want) {
			t.Errorf("%s: got %q, want %s among them", name, got, want)
		}
	}
}

// With other seeds, the router loses the create and not only its answer. That is an outage, and belongs to another bug.
func TestLostAnswerToAProgramsCreateBelongsToS57(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	text, count := readSuspect(t, "S57"), 0
	for seed := 1; seed <= 10; seed++ {
		switch got := attribute(t, "ziti-2.1.0", strings.Replace(text, "seed 17", fmt.Sprint("seed ", seed), 1)); {
		case got == "linearizable=S57":
			count++
		case strings.Contains(got, "linearizable") || strings.Contains(got, "S57"):
			t.Errorf("seed %d: got %q", seed, got)
		}
	}
	if count < 2 {
		t.Errorf("S57 explains %d seeds, want several", count)
	}
}

func TestEveryKnownBugIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/openziti/open-bugs.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range suspects {
		// No run meets a withdrawn bug, so the page leaves those out.
		isWithdrawn := strings.HasSuffix(Named(s.id.String()).Title, "(withdrawn)")
		if strings.Contains(string(page), s.id.String()) == isWithdrawn || model.SwitchesOf(s.id).OfKind(model.SuspectFix).Empty() {
			t.Errorf("%s needs an entry in docs/openziti/open-bugs.md and a fix in model.SuspectCures", s.id)
		}
	}
	for _, limit := range limits {
		if !strings.Contains(string(page), "`"+limit.Name+"`") {
			t.Errorf("docs/openziti/open-bugs.md does not explain %s", limit.Name)
		}
	}
}

// B32 shows only after an operator's delete, so the fix for S03 removes its violations, too. The switch must win.
func TestSwitchedOnBugIsRegressionEvenIfAKnownFixHidesIt(t *testing.T) {
	for _, bug := range []model.Bug{model.B24, model.B32} {
		story, _ := scenarios.Load(bug.Info().Scenario)
		got := attributeFailure(t, "ziti-2.1.0+"+bug.String(), story.Text)
		if want := bug.Info().Property + "=" + bug.String(); !strings.Contains(got, want) || Named(bug.String()).Known != "" {
			t.Errorf("got %q, want %s, which must not be known", got, want)
		}
	}
}

const header = "# test: a scenario.\n\ncluster controllers=1 routers=1\n"

func TestTwoBugsOfOneScenarioAreBothFound(t *testing.T) {
	got := attributeFailure(t, "ziti-2.1.0", header+"service web on rtr1\nservice db on rtr1\nseed 1\n\n"+
		"1m delete web on rtr1\n2m read-only on\n2m1s read-only off\n3m bind mail on rtr1\n3m5s allow mail on rtr1\nsettle 30m\n")
	if want := "converges=S03 no-missing=S03 agree=S03 reachable=S03 reachable=S33"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// In each of these scenarios, some fix avoids the situation in which a needed one would act.
func TestFixThatAnotherFixMasksIsFound(t *testing.T) {
	for _, c := range []struct{ name, steps, want string }{
		{"with the saved ids of S06, no create is refused",
			"4m read-only on\n4m15s restart rtr1 down=30s\n6m read-only off\n11m delete web on rtr1\n",
			"converges=S03 no-missing=S03 agree=S03 reachable=S03 reachable=S09"},
		{"with the retries of S33, no validation establishes anything",
			"1m touch web\n1m4s deny web on rtr1\n1m4s delete web on rtr1\n1m5s allow web on rtr1\n",
			"converges=S04 converges=S03 no-missing=S04 no-missing=S03 agree=S04 agree=S03 reachable=S03 reachable=S33"},
	} {
		got := attribute(t, "ziti-2.1.0", header+"service web on rtr1\nseed 1\n\n"+c.steps+"settle 30m\n")
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestGapAfterAnEditBelongsToS31(t *testing.T) {
	got := attributeFailure(t, "ziti-2.1.0", header+"service web on rtr1\nseed 1\n\n"+
		"50s watch web every=500ms until=1m10s\n1m touch web\nsettle 30m\n")
	if got != "linearizable=S31" {
		t.Errorf("got %q", got)
	}
}

func TestOlderReleaseHasNoKnownBugs(t *testing.T) {
	got := attributeFailure(t, "ziti-1.0.0", header+"service web on rtr1\nseed 1\n\n1m delete web on rtr1\nsettle 45m\n")
	if !strings.Contains(got, "no-missing=") || strings.Contains(got, "S03") {
		t.Errorf("got %q, want no-missing without a bug", got)
	}
}

func TestRouterWithOneRequestAtATimeNeedsNoExcuse(t *testing.T) {
	text := header + "services 100 on rtr1\nseed 1\nset latency=400ms\nset window-max=1\n\n" +
		"3m retire services on rtr1\n10m host services on rtr1\nsettle 1h\n"
	for _, name := range []string{"ziti-2.1.0", "reference"} {
		if got := attribute(t, name, text); got != "" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestSteadyProgressWithAShortTimeoutNeedsNoExcuse(t *testing.T) {
	const text = "# test: a scenario.\n\ncluster controllers=2 routers=1\nservices 192 on rtr1 terminators=2\nseed 1\n" +
		"set latency=400ms jitter=400ms request-timeout=%s\nlink ctl1<->routers latency=70ms\n\n10s crash ctl1\nsettle 1h\n"
	if got := attribute(t, "reference", fmt.Sprintf(text, "1s")); got != "" {
		t.Errorf("got %q", got)
	}
}

// The scenario's own limit cannot be kept, whatever is fixed.
func TestUnexplainedOutageHasItsSymptomAsCause(t *testing.T) {
	got := attributeFailure(t, "ziti-2.1.0", header+"service web on rtr1\nseed 1\nset reachable-within=20s\n\n"+
		"1m cut rtr1<->ctl1\n3m heal\nsettle 30m\n")
	if got != "reachable=established" {
		t.Errorf("got %q", got)
	}
}

// Behind slow controllers, the gap of two seconds that an edit leaves (S31) becomes a long outage. That bug is
// not documented to cause outages.
func TestFailureThatOnlyAnUnlistedFixRemovesIsKnownWithoutAName(t *testing.T) {
	got := attributeFailure(t, "ziti-2.1.0", "cluster controllers=1 routers=1\nservice web on rtr1\nset reachable-within=15s\n"+
		"1m lag ctl1 by=8s for=1m\n1m touch web\n1m touch-identity rtr1\nsettle 45m\n")
	if got != "reachable=unnamed" {
		t.Errorf("got %q", got)
	}
}

func TestGuardsAgainstShiftedTiming(t *testing.T) {
	const property = "no-orphan"
	only := func(s model.Suspect) model.Switches { return model.SwitchesOf(s) }
	s05, s06, s37, none := only(5), only(6), only(37), model.Switches{}
	outcome := func(status verdict.Status, ran model.Switches) *play.Outcome {
		report := checker.Report{Verdicts: []verdict.Verdict{{Property: property, Status: status}}}
		return &play.Outcome{Report: report, Acted: ran, Plan: &plan.Plan{}, Seed: 1}
	}
	for _, c := range []struct {
		name     string
		needs    model.Switches // the property holds if all of these fixes are on
		acts     model.Switches
		lastSeed int // for which it then holds
		instead  verdict.Status
		want     string
	}{
		{"one fix", s06, s05.Union(s06), 3, verdict.Holds, "[S06]"},
		{"two fixes together", s05.Union(s06), s05.Union(s06), 3, verdict.Holds, "[S05 S06]"},
		{"the fix did not act", s06, none, 3, verdict.Holds, "[]"},
		{"the last neighbour disagrees", s06, s06, 2, verdict.Holds, "[]"},
		{"the verdict is unknown", s06, s06, 3, verdict.Unknown, "[]"},
		{"a fix needs one whose bug cannot break the property", s06.Union(s37), s06.Union(s37), 3, verdict.Holds, "[S06]"},
		{"the bug cannot break the property", s37, s37, 3, verdict.Holds, "[]"},
	} {
		failed := outcome(verdict.Violated, none)
		failed.Algorithm = algorithm(t, "ziti-2.1.0")
		failed.Report.Verdicts = append(failed.Report.Verdicts, verdict.Verdict{Property: "no-storm", Status: verdict.Violated})
		run := func(_ *plan.Plan, o play.Options) (*play.Outcome, error) {
			if on := o.Algorithm.Switches(); c.needs.Minus(on).Empty() && int(*o.Seed) <= c.lastSeed {
				return outcome(c.instead, on.Intersect(c.acts)), nil
			}
			return outcome(verdict.Violated, none), nil
		}
		_, names := newExperiment(failed, trial.NewBudget(failed, run), Proof{Effort: trial.Quick}).classify(property)
		if got := fmt.Sprint(names); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// Long campaigns have generated these scenarios, whose bugs are hard to name.
func TestRareViolationsAreKnown(t *testing.T) {
	longtest.BeforeMerge(t, "it runs many long scenarios with and without fixes")
	paths, _ := filepath.Glob("testdata/*.txt")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		p, options := plantest.Parse(t, string(text)), play.Options{NoDigest: true, Lean: true, Hush: true}
		o := plantest.Play(t, p, "ziti-2.1.0", options)
		for n := 0; n < 64 && o.Violated() == nil; n++ {
			p.Seed++
			o = plantest.Play(t, p, "ziti-2.1.0", options)
		}
		if o.Violated() == nil {
			t.Errorf("%s violates nothing", path)
		}
		e := newExperiment(o, trial.NewBudget(o, play.Run), ForLabel)
		for _, property := range o.Violated() {
			if _, status := e.withoutKnownCauses(property); status != trial.Holds {
				t.Errorf("%s: %s has the status %d without the known causes", path, property, status)
			}
		}
	}
}

func TestOlderNodeExcusesOnlyWhatTheNewestReleaseLacks(t *testing.T) {
	// The newest release on the third router does not remove the violation of twins.
	const twins = "# twins\ncluster controllers=1 routers=3\nservice web on rtr1\ntwin rtr2 of rtr1\n" +
		"version rtr3 ziti-1.8.0\nseed 6\nsettle 10m\n"
	if got := attributeFailure(t, "ziti-2.1.0", twins); got == "" || strings.Contains(got, "older-release") {
		t.Errorf("got %q", got)
	}
}

// The fix of S33 cannot act in an old router. With old controllers, its retry happens to come just after the policy.
func TestOlderRouterSharesADocumentedBug(t *testing.T) {
	for _, steps := range []string{
		"0s bind web on rtr1\n160s bind db on rtr1\n184s allow web on rtr1\nsettle 61s",
		"39s bind web on rtr1\n216s touch web\n221s allow web on rtr1\nsettle 5m",
	} {
		got := attributeFailure(t, "ziti-2.1.0", "cluster controllers=1 routers=1\nseed 1\nversion rtr1 ziti-1.4.0\n"+steps)
		if got != "reachable=older-release" {
			t.Errorf("got %q for\n%s", got, steps)
		}
	}
}

// Without any fix, the edit would bring the terminator back. The router has the fix that stops that, and the old
// controller lacks the one that tells it of the delete.
func TestOlderControllerSharesABugThatAnotherHides(t *testing.T) {
	got := attributeFailure(t, "ziti-fixed", "cluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n"+
		"version controllers ziti-1.8.0\n5m delete web on rtr1\n5m touch web\nsettle 20m")
	if got != "reachable=older-release" {
		t.Errorf("got %q", got)
	}
}

func TestFollowerThatKnowsTheLeaderCanStillBeStale(t *testing.T) {
	for _, steps := range []string{
		"seed 100\n1s elect ctl3\n50s deny web on sdk1\n51s restart rtr1\n63s restart ctl1 down=27s\n72s allow web on sdk1",
		"seed 2314\n1s elect ctl1\n50s deny web on sdk1\n51s restart sdk1\n65s pause ctl1 for=33s\n75s allow web on sdk1",
	} {
		got := attributeFailure(t, "ziti-2.1.0", "cluster controllers=3 routers=1\nsdk web via rtr1\n"+steps+"\nsettle 5m")
		if got != "reachable=S54" {
			t.Errorf("got %q for\n%s", got, steps)
		}
	}
}

func TestControllerThatLeavesWhileAProgramHosts(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several scenarios with and without fixes")
	const tunneler, legacy = "sdk web via rtr1 client=ziti-edge-tunnel\n", "sdk web via rtr1 legacy=ctl1\n"
	for _, c := range []struct{ name, scenario, want string }{
		{"it never hears of its removal",
			tunneler + "30s unbind web on sdk1\n35s restart ctl1 down=20s\n45s leave ctl1\n2m bind web on sdk1\n" +
				"3m restart sdk1", "no-missing=S47"},
		{"the router repeats a create without its issuer", legacy + "30s disconnect rtr1->ctl1\n40s delete web on rtr1\n" +
			"41s break rtr1<->controllers", "no-stuck=legacy-session"},
		{"the issuer stays a member", legacy + "30s disconnect rtr1->ctl1\n1m restart sdk1", "no-missing=legacy-session"},
		{"a group has the issuer", legacy + "30s disconnect rtr1->followers\n30s disconnect rtr1->leader\n" +
			"30s connect rtr1->ctl2\n1m restart sdk1", "no-missing=legacy-session"},
	} {
		got := attributeFailure(t, "ziti-2.1.0", "cluster controllers=3 routers=1\n"+c.scenario+"\nsettle 30m\n")
		if !slices.Contains(strings.Fields(got), c.want) || strings.Contains(got+" ", "= ") {
			t.Errorf("%s: got %q, want %s and nothing unexplained", c.name, got, c.want)
		}
	}
}

// With the fix for S45, the wipe gives the lookup a wrong answer, which is S36.
func TestWrongAnswerDoesNotSpeakAgainstTheFixOfALifeCycle(t *testing.T) {
	text := strings.NewReplacer("\nseed ", "\nservice db on rtr1\nseed ",
		"\nsettle ", "\n20m watch db every=500ms until=20m30s\n20m10s wipe rtr1\nsettle ").Replace(readSuspect(t, "S45-late"))
	plantest.FindSeed(t, plantest.Parse(t, text), func(p *plan.Plan) bool { // Some seeds have only the wrong answer.
		return slices.Contains(strings.Fields(attribute(t, "ziti-2.1.0", p.String())), "linearizable=S45")
	})
}

func TestBudgetThatEndsAfterTheComparisonCostsOnlyTheName(t *testing.T) {
	failed := plantest.Play(t, plantest.Parse(t, readSuspect(t, "S33")), "ziti-2.1.0", play.Options{Hush: true})
	_, got := violationsOf(failed, []string{"reachable"}, func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		huge, err := play.Run(p, o)
		huge.Events = 1 << 40
		return huge, err
	})
	if len(got) != 1 || got[0].Bug != "" || !got[0].IsUnnamed {
		t.Errorf("got %+v", got)
	}
}

// With the fix, the run ends before the router has dialled ctl1 again, which leaves reachable undecided.
func TestFixCountsIfOnlyALongerRunCanDecideItsTrial(t *testing.T) {
	got := attributeFailure(t, "ziti-2.1.0", "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n"+
		"0s cut rtr1<->ctl1 for=3m\n0s delete web on rtr1\nsettle 1s\n")
	if got != "reachable=S03" {
		t.Errorf("got %q, want reachable=S03", got)
	}
}

// With new nodes only, the run ends while the router's remove is under way, which leaves no-storm undecided.
func TestLimitCountsIfOnlyALongerRunCanDecideItsTrial(t *testing.T) {
	got := attributeFailure(t, "ziti-fixed", "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n"+
		"version controllers,routers ziti-1.8.0\n5s lag ctl2 by=10s\n5s retire web on rtr1\n5s upgrade ctl1 ziti-2.1.0\n"+
		"35s settle 1ms\n")
	if got != "no-storm=older-release" {
		t.Errorf("got %q, want no-storm=older-release", got)
	}
}

// The router misses the leader's return, and makes up for it at the next event of any channel, however late that is.
func TestOverdueConfirmationIsAttributedToTheMissedLeader(t *testing.T) {
	const missed = "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n1s elect ctl1\n" +
		"5m cut rtr1<->ctl1 for=40s\n"
	for _, event := range []string{"restart ctl2 down=2s", "crash ctl3 for=1m", "cut rtr1<->ctl2 for=2m"} {
		if got := attributeFailure(t, "ziti-2.1.0", missed+"40m "+event+"\nsettle 1m\n"); got != "no-storm=S16" {
			t.Errorf("%s: got %q, want no-storm=S16", event, got)
		}
	}
}

// With the fix of S03, the router learns of the delete only when it has dialled ctl1 again, which can take minutes.
func TestFixCountsWhileTheRouterRedialsTheMajority(t *testing.T) {
	if got := attributeFailure(t, "ziti-2.1.0", `cluster controllers=3 routers=1
service web on rtr1
seed 1853014550856018703
link rtr1<->ctl1 latency=100ms
link rtr1<->ctl2 latency=1ms
link rtr1<->ctl3 latency=100ms
1s elect ctl3
20s disconnect rtr1->ctl3
1m1s662ms restart ctl1 down=5s
1m3s990ms cut rtr1<->controllers for=20s
1m4s877ms cut ctl2<->controllers for=12m
1m6s492ms cut rtr1<->ctl1 for=3m
1m6s871ms delete web on rtr1
settle 30m
`); !strings.Contains(got, "reachable=S03") {
		t.Errorf("got %q, want reachable=S03", got)
	}
}

func violationsOf(failed *play.Outcome, properties []string, run trial.RunFunc) (*play.Outcome, []Violation) {
	return Violations(failed, properties, trial.NewBudget(failed, run), func(string) Proof { return Proof{Effort: trial.Quick} })
}

// These are the steps that the report of S34 gives for a real cluster. The time decides whether the router gives up on
// the channel before the create would time out.
func TestCreateThatFindsItsChannelDownBelongsToS34(t *testing.T) {
	for _, steps := range []string{"20s host web on rtr1\n21s", "10m host web on rtr1\n10m1s"} {
		text := "# test\ncluster controllers=1 routers=1\nservice db on rtr1\nseed 1\n" + steps +
			" crash ctl1 for=1m\nsettle 30m\n"
		if got := attributeFailure(t, "ziti-2.1.0", text); got != "reachable=S34" {
			t.Errorf("%q: got %q, want reachable=S34", steps, got)
		}
	}
}

func TestOlderRouterLacksAFixThatAnUpgradeNeeds(t *testing.T) {
	longtest.BeforeMerge(t, "it runs many trials")
	text, err := os.ReadFile("testdata/older-router-waits-after-upgrade.txt")
	if err != nil {
		t.Fatal(err)
	}
	if got := attributeFailure(t, "ziti-fixed", string(text)); got != "reachable=older-release" {
		t.Errorf("got %q", got)
	}
}
