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
	"gyre/sim"
)

func algorithm(t *testing.T, name string) model.Algorithm {
	t.Helper()
	a, ok := model.LookupAlgorithm(name)
	if !ok {
		t.Fatalf("there is no algorithm %s", name)
	}
	return a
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
	var words []string
	for _, v := range violations {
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
		"S39": "reachable=S39", "S40": "no-missing=S40", "S41": "no-storm=S41",
		"S42": "linearizable=S42", "S43": "no-orphan=S43", "S44": "no-missing=S44", "S45": "linearizable=S45",
		"S46": "reachable=S46", "S47": "no-missing=S47", "S48": "no-stuck=S48", "S49": "reachable=S49",
		"S50": "no-storm=S50", "S51": "no-missing=S51", "S52": "reachable=S52", "S53": "no-orphan=S53",
		"S54": "reachable=S54", "S55": "no-missing=S55", "S57": "linearizable=S57",
	}
	for _, name := range longtest.Every(5, slices.Sorted(maps.Keys(wanted))) {
		want := wanted[name]
		if got := attribute(t, "ziti-2.1.0", readSuspect(t, name)); !slices.Contains(strings.Fields(got), want) {
			t.Errorf("%s: got %q, want %s among them", name, got, want)
		}
	}
}

// With other seeds, the router loses the create and not only its answer. That is an outage, and belongs to another bug.
func TestLostAnswerToAProgramsCreateBelongsToS57(t *testing.T) {
	text, count := readSuspect(t, "S57"), 0
	for seed := 1; seed <= 10; seed++ {
		switch got := attribute(t, "ziti-2.1.0", strings.Replace(text, "seed 4", fmt.Sprint("seed ", seed), 1)); {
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
		// Only saved runs of earlier revisions can meet a withdrawn bug, so the page leaves those out.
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
		got := attribute(t, "ziti-2.1.0+"+bug.String(), story.Text)
		if want := bug.Info().Property + "=" + bug.String(); !strings.Contains(got, want) || Named(bug.String()).Known != "" {
			t.Errorf("got %q, want %s, which must not be known", got, want)
		}
	}
}

// The routers repeat refused deletes at once, which keeps the leader too busy to accept any of them.
func TestRowsLeftByADeleteStormBelongToS11(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a storm of 45 routers several times")
	got := attribute(t, "ziti-2.1.0", `# test: a storm that sustains itself.

cluster controllers=3 routers=45
services 2 on routers
seed 3022014
model 2
set latency=400ms jitter=80ms forward-workers=1
link ctl1<->routers latency=300ms jitter=30ms
link ctl2<->routers latency=70ms jitter=7ms
link ctl3<->routers latency=140ms jitter=14ms
shuffle

1m34s toggle svc2 on rtr3 every=15s560ms until=3m4s
4m54s700ms toggle svc2 on rtr4 every=15s560ms until=6m24s700ms
6m30s544ms touch svc2
6m34s171ms pause ctl1
6m40s171ms resume ctl1
8m15s200ms toggle svc2 on rtr3 every=15s560ms until=9m45s200ms
settle 42m
`)
	if want := "converges=S11 no-orphan=S11 no-duplicate=S11 no-storm=S50 no-stuck=S50"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

const header = "# test: a scenario.\n\ncluster controllers=1 routers=1\n"

func TestTwoBugsOfOneScenarioAreBothFound(t *testing.T) {
	got := attribute(t, "ziti-2.1.0", header+"service web on rtr1\nservice db on rtr1\nseed 1\n\n"+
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
			"converges=S03 no-missing=S03 agree=S03 reachable=S03 reachable=S33"},
	} {
		got := attribute(t, "ziti-2.1.0", header+"service web on rtr1\nseed 1\n\n"+c.steps+"settle 30m\n")
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestGapAfterAnEditBelongsToS31(t *testing.T) {
	got := attribute(t, "ziti-2.1.0", header+"service web on rtr1\nseed 1\n\n"+
		"50s watch web every=500ms until=1m10s\n1m touch web\nsettle 30m\n")
	if got != "linearizable=S31" {
		t.Errorf("got %q", got)
	}
}

func TestOlderReleaseHasNoKnownBugs(t *testing.T) {
	got := attribute(t, "ziti-1.0.0", header+"service web on rtr1\nseed 1\n\n1m delete web on rtr1\nsettle 45m\n")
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
	got := attribute(t, "ziti-2.1.0", header+"service web on rtr1\nseed 1\nset reachable-within=20s\n\n"+
		"1m cut rtr1<->ctl1\n3m heal\nsettle 30m\n")
	if got != "reachable=established" {
		t.Errorf("got %q", got)
	}
}

// Behind slow controllers, the gap of two seconds that an edit leaves becomes an outage of over a minute.
func TestOutageBelongsToABugThatIsNotListedForIt(t *testing.T) {
	for seed := 1; seed <= 2; seed++ {
		got := attribute(t, "ziti-2.1.0", fmt.Sprintf("cluster controllers=2 routers=1\nservice web on rtr1\nseed %d\n"+
			"0s elect ctl2\n0s lag controllers by=4s for=5m\n0s touch web\n0s disconnect rtr1->ctl2\n"+
			"0s touch-identity rtr1\nsettle 45m\n", seed))
		if got != "reachable=S31" {
			t.Errorf("seed %d: got %q, want reachable=S31", seed, got)
		}
	}
}

func TestUnlistedFixNeedsTransientHarmAndManySeeds(t *testing.T) {
	s31 := model.SwitchesOf(model.Suspect(31))
	for _, c := range []struct {
		name         string
		violated     []string
		failingSeeds int // without the fix
		want         string
	}{
		{"an outage", []string{"reachable"}, 99, "[S31]"},
		{"an outage that any change may hide", []string{"reachable"}, 3, "[]"},
		{"an outage that lasts", []string{"reachable", "converges"}, 99, "[]"},
		{"a spin", []string{"no-spin"}, 99, "[]"},
	} {
		run := func(_ *plan.Plan, o play.Options) (*play.Outcome, error) {
			out := &play.Outcome{Plan: &plan.Plan{}, Seed: 1, Algorithm: o.Algorithm}
			out.Acted = o.Algorithm.Switches().Intersect(s31)
			for _, property := range c.violated {
				v := verdict.Verdict{Property: property, Status: verdict.Holds}
				if out.Acted.Empty() && int(*o.Seed) <= c.failingSeeds {
					v.Status = verdict.Violated
				}
				out.Report.Verdicts = append(out.Report.Verdicts, v)
			}
			return out, nil
		}
		failed, _ := run(nil, play.Options{Algorithm: algorithm(t, "ziti-2.1.0"), Seed: new(sim.Seed(1))})
		if got := fmt.Sprint(newExperiment(failed, run).bugs(c.violated[0])); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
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
		e := newExperiment(failed, func(_ *plan.Plan, o play.Options) (*play.Outcome, error) {
			if on := o.Algorithm.Switches(); c.needs.Minus(on).Empty() && int(*o.Seed) <= c.lastSeed {
				return outcome(c.instead, on.Intersect(c.acts)), nil
			}
			return outcome(verdict.Violated, none), nil
		})
		if got := fmt.Sprint(e.bugs(property)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// Long campaigns have generated these scenarios.
func TestRareViolationsBelongToKnownBugs(t *testing.T) {
	longtest.AtNight(t, "it runs many long scenarios with and without fixes")
	for name, want := range map[string]string{
		"slot-of-closed-terminator":      "reachable=S15",
		"narrow-window-after-restart":    "reachable=S34",
		"neighbour-fails-otherwise":      "reachable=S19",
		"storm-then-no-quorum":           "no-storm=S11",
		"neighbour-without-quorum":       "no-orphan=S43",
		"fix-without-quorum":             "no-orphan=S43",
		"notice-lost-in-crash":           "no-missing=S03",
		"notice-across-restart":          "reachable=S03",
		"notice-in-snapshot":             "reachable=S03",
		"program-asked-is-not-told":      "no-missing=S03",
		"slot-of-closed-bind":            "reachable=S15",
		"storm-starves-create":           "no-missing=S11",
		"late-listing":                   "no-storm=S40",
		"neighbour-meets-old-sdk":        "no-missing=S40",
		"fixes-hide-old-sdk":             "reachable=loses-routers",
		"neighbour-leaks-slot":           "reachable=S15",
		"notices-behind-a-cut":           "no-missing=S03",
		"late-notice-then-refusal":       "converges=S03",
		"older-router-storms-in-upgrade": "no-storm=older-release",
		"storm-of-dropped-terminator":    "no-storm=older-release",
		"storm-under-another-id":         "no-storm=older-release",
		"stable-ids-hide-refusal":        "reachable=S54",
		"edits-arrive-twice":             "linearizable=S35",
		"older-router-hosts-twice":       "no-duplicate=older-release",
		"late-list-then-refusals":        "reachable=S40",
		"neighbour-meets-old-controller": "reachable=S09",
		"stable-ids-hide-edit":           "linearizable=S31",
		"committed-creates-fail":         "linearizable=S09",
		"issuer-disconnected":            "no-missing=legacy-session",
	} {
		text, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
		if err != nil {
			t.Fatal(err)
		}
		if got := attribute(t, "ziti-2.1.0", string(text)); !slices.Contains(strings.Fields(got), want) {
			t.Errorf("%s: got %q, want %s among them", name, got, want)
		}
	}
}

func TestOneWorkerForForwardedWritesNeedsNoExcuse(t *testing.T) {
	text, err := os.ReadFile("testdata/one-forward-worker.txt")
	if err != nil {
		t.Fatal(err)
	}
	if got := attribute(t, "reference", string(text)); got != "" {
		t.Errorf("got %q", got)
	}
}

func TestOlderNodeExcusesOnlyWhatTheNewestReleaseLacks(t *testing.T) {
	// No fix removes the violation of twins, and neither does the newest release on the second router.
	const twins = "# twins\ncluster controllers=1 routers=3\nservice web on rtr1\ntwin rtr2 of rtr1\n" +
		"version rtr3 ziti-1.8.0\nsettle 10m\n"
	if got := attribute(t, "ziti-2.1.0", twins); got == "" || strings.Contains(got, "older-release") {
		t.Errorf("got %q", got)
	}
}

// The fix of S33 cannot act in an old router. With old controllers, its retry happens to come just after the policy.
func TestOlderRouterSharesADocumentedBug(t *testing.T) {
	for _, steps := range []string{
		"0s bind web on rtr1\n160s bind db on rtr1\n184s allow web on rtr1\nsettle 61s",
		"39s bind web on rtr1\n216s touch web\n221s allow web on rtr1\nsettle 5m",
	} {
		got := attribute(t, "ziti-2.1.0", "cluster controllers=1 routers=1\nseed 1\nversion rtr1 ziti-1.4.0\n"+steps)
		if got != "reachable=older-release" {
			t.Errorf("got %q for\n%s", got, steps)
		}
	}
}

// Without any fix, the edit would bring the terminator back. The router has the fix that stops that, and the old
// controller lacks the one that tells it of the delete.
func TestOlderControllerSharesABugThatAnotherHides(t *testing.T) {
	got := attribute(t, "ziti-fixed", "cluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n"+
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
		got := attribute(t, "ziti-2.1.0", "cluster controllers=3 routers=1\nsdk web via rtr1\n"+steps+"\nsettle 5m")
		if got != "reachable=S54" {
			t.Errorf("got %q for\n%s", got, steps)
		}
	}
}

// Here late copies bring a terminator back only twice, which no-spin does not call a spin.
func TestIllegalLifeCycleBelongsToABugThatSpins(t *testing.T) {
	const scenario = "cluster controllers=2 routers=1\nservices 30 on rtr1\nseed 9003985\nmodel 3\n" +
		"set latency=200ms jitter=200ms forward-workers=1\n0s cut ctl2<->rtr1\n0s elect ctl2\n30s wipe rtr1\nsettle 2m\n"
	if got := attribute(t, "ziti-2.1.0", scenario); !slices.Contains(strings.Fields(got), "linearizable=S45") {
		t.Errorf("got %q", got)
	}
}

func TestControllerThatLeavesWhileAProgramHosts(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several scenarios with and without fixes")
	const tunneler, legacy = "sdk web via rtr1 client=ziti-edge-tunnel\n", "model 3\nsdk web via rtr1 legacy=ctl1\n"
	for _, c := range []struct{ name, scenario, want string }{
		{"it never hears of its removal",
			tunneler + "30s unbind web on sdk1\n35s restart ctl1 down=20s\n45s leave ctl1\n2m bind web on sdk1\n" +
				"3m restart sdk1", "no-missing=S47"},
		{"the router of a legacy session restarts", legacy + "30s leave ctl1\n1m restart rtr1", "no-missing=S48"},
		{"a program with a legacy session restarts", legacy + "30s leave ctl1\n1m restart sdk1", "no-missing=S48"},
		{"the router repeats a create without its issuer", legacy + "30s disconnect rtr1->ctl1\n40s delete web on rtr1\n" +
			"41s break rtr1<->controllers", "no-stuck=legacy-session"},
		{"the issuer stays a member", legacy + "30s disconnect rtr1->ctl1\n1m restart sdk1", "no-missing=legacy-session"},
	} {
		got := attribute(t, "ziti-2.1.0", "cluster controllers=3 routers=1\n"+c.scenario+"\nsettle 30m\n")
		if !slices.Contains(strings.Fields(got), c.want) || strings.Contains(got+" ", "= ") {
			t.Errorf("%s: got %q, want %s and nothing unexplained", c.name, got, c.want)
		}
	}
}

// With the fix for S45, these seeds give the lookup a wrong answer, which is S36.
func TestWrongAnswerDoesNotSpeakAgainstTheFixOfALifeCycle(t *testing.T) {
	got := attribute(t, "ziti-2.1.0", `cluster controllers=2 routers=1
services 29 on rtr1
seed 3
model 3
set latency=200ms jitter=200ms forward-workers=1
30s half-open rtr1->ctl1
38s restart rtr1 down=200ms
49s lookup svc2 at ctl2
51s touch-identity rtr1
settle 1m
`)
	if want := "linearizable=S45"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExhaustedBudgetBlamesNoBug(t *testing.T) {
	failed := plantest.Play(t, plantest.Parse(t, readSuspect(t, "S33")), "ziti-2.1.0", play.Options{Hush: true})
	_, got := violationsOf(failed, []string{"reachable"}, func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		huge, err := play.Run(p, o)
		huge.Events = 1 << 40
		return huge, err
	})
	if len(got) != 1 || got[0].Bug != "" || got[0].Symptom != "cause-unknown" {
		t.Errorf("got %+v", got)
	}
}

func TestOlderReleaseDoesNotExcuseANewRouterThatIgnoresOldControllers(t *testing.T) {
	// If only the controllers are old, the router sends no create for an hour.
	planted := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if len(p.Versions) == 1 && isOlder(p.Versions[0]) {
			o.Set = []string{"settle-time=1h"}
		}
		return play.Run(p, o)
	}
	p := plantest.Parse(t,
		"cluster controllers=1 routers=1\nversion controllers ziti-1.8.0\n1m host web on rtr1\nsettle 30m\n")
	o, err := planted(p, play.Options{Algorithm: algorithm(t, "ziti-2.1.0"), NoDigest: true, Lean: true, Hush: true})
	if err != nil || !o.Breaks("reachable") {
		t.Fatalf("the planted mistake causes no outage: %v", err)
	}
	if _, got := violationsOf(o, []string{"reachable"}, planted); len(got) != 1 || got[0].Bug != "" {
		t.Errorf("got %+v, want one unexplained violation", got)
	}
}

// New routers fail alike here, but no fix helps them, so the old ones share no documented bug.
func TestOlderRouterDoesNotExcuseAMistakeOfAnUpgradedController(t *testing.T) {
	// Only if a controller is upgraded from an old release, no service is reachable in time.
	planted := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		if slices.ContainsFunc(p.Versions, isOlder) && p.Steps[0].Word == "ziti-2.1.0" {
			o.Set = []string{"reachable-within=1ms"}
		}
		return play.Run(p, o)
	}
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nversion controllers,routers ziti-1.8.0\n"+
		"10s upgrade ctl1 ziti-2.1.0\n1m host web on rtr1\nsettle 1m\n")
	o, err := planted(p, play.Options{Algorithm: algorithm(t, "ziti-2.1.0"), NoDigest: true, Lean: true, Hush: true})
	if err != nil || !o.Breaks("reachable") {
		t.Fatalf("the planted mistake causes no outage: %v", err)
	}
	if _, got := violationsOf(o, []string{"reachable"}, planted); len(got) != 1 || got[0].Bug != "" {
		t.Errorf("got %+v, want one unexplained violation", got)
	}
}

// The older release fails in this scenario too, but only with one seed in twelve. That excuses a mixed cluster which
// fails about as often, and not one in which the new router never creates its terminator.
func TestRareFailureOfOlderReleaseExcusesOnlyARareFailure(t *testing.T) {
	longtest.BeforeMerge(t, "it runs hundreds of trials")
	text, err := os.ReadFile("testdata/older-controller-refuses-rarely.txt")
	if err != nil {
		t.Fatal(err)
	}
	p := plantest.Parse(t, string(text))
	planted := func(trial *plan.Plan, o play.Options) (*play.Outcome, error) {
		if trial == p {
			o.Set = []string{"settle-time=1h"}
		}
		return play.Run(trial, o)
	}
	for want, run := range map[string]RunFunc{"older-release": play.Run, "": planted} {
		o, err := run(p, play.Options{Algorithm: algorithm(t, "ziti-2.1.0"), NoDigest: true, Lean: true, Hush: true})
		if err != nil || !o.Breaks("reachable") {
			t.Fatalf("there is no outage: %v", err)
		}
		if _, got := violationsOf(o, []string{"reachable"}, run); len(got) != 1 || got[0].Bug != want {
			t.Errorf("got %+v, want one violation with the bug %q", got, want)
		}
	}
}

// With the fix, the run ends before the router has dialled ctl1 again, which leaves reachable undecided.
func TestFixCountsIfOnlyALongerRunCanDecideItsTrial(t *testing.T) {
	got := attribute(t, "ziti-2.1.0", "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n"+
		"0s cut rtr1<->ctl1 for=3m\n0s delete web on rtr1\nsettle 1s\n")
	if got != "reachable=S03" {
		t.Errorf("got %q, want reachable=S03", got)
	}
}

// With new nodes only, the run ends while the router's remove is under way, which leaves no-storm undecided.
func TestLimitCountsIfOnlyALongerRunCanDecideItsTrial(t *testing.T) {
	got := attribute(t, "ziti-fixed", "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n"+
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
		if got := attribute(t, "ziti-2.1.0", missed+"40m "+event+"\nsettle 1m\n"); got != "no-storm=S16" {
			t.Errorf("%s: got %q, want no-storm=S16", event, got)
		}
	}
}

// With the fix of S03, the router learns of the delete only when it has dialled ctl1 again, which can take minutes.
func TestFixCountsWhileTheRouterRedialsTheMajority(t *testing.T) {
	if got := attribute(t, "ziti-2.1.0", `cluster controllers=3 routers=1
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

func violationsOf(failed *play.Outcome, properties []string, run RunFunc) (*play.Outcome, []Violation) {
	return Violations(failed, properties, trial.NewBudget(failed, run))
}

// These are the steps that the report of S34 gives for a real cluster. The time decides whether the router gives up on
// the channel before the create would time out.
func TestCreateThatFindsItsChannelDownBelongsToS34(t *testing.T) {
	for _, steps := range []string{"20s host web on rtr1\n21s", "10m host web on rtr1\n10m1s"} {
		text := "# test\ncluster controllers=1 routers=1\nservice db on rtr1\nseed 1\n" + steps +
			" crash ctl1 for=1m\nsettle 30m\n"
		if got := attribute(t, "ziti-2.1.0", text); got != "reachable=S34" {
			t.Errorf("%q: got %q, want reachable=S34", steps, got)
		}
	}
}

func TestOutageOfAReadOnlyClusterNeedsNoOldCode(t *testing.T) {
	const start = "cluster controllers=3 routers=1\nsdk web via rtr1\nseed 1\nversion controllers ziti-1.8.0\n" +
		"4m upgrade ctl2 ziti-2.1.0\n"
	for steps, want := range map[string]bool{
		"5m restart rtr1\n10m upgrade ctl1,ctl3 ziti-2.1.0\n": true,
		"5m upgrade ctl1,ctl3 ziti-2.1.0\n6m restart rtr1\n":  false,
	} {
		p, err := plan.Parse("test.txt", start+steps+"settle 20m\n")
		if err != nil {
			t.Fatal(err)
		}
		o, err := play.Run(p, play.Options{Algorithm: model.Fixed(), NoDigest: true, Lean: true, Hush: true})
		if err != nil {
			t.Fatal(err)
		}
		if got := newExperiment(o, play.Run).isDueToRefusedWrites("reachable"); got != want || o.Breaks("reachable") != want {
			t.Errorf("got %v and the violations %v, want %v for\n%s", got, o.Violated(), want, steps)
		}
	}
}

func TestStormOfAnOldRouterHasToEndWithTheControllersUpgrade(t *testing.T) {
	const text = "cluster controllers=3 routers=1\nsdk web via rtr1\nseed 1\nversion %s ziti-1.8.0\n" +
		"1s elect ctl2\n50s upgrade ctl1 ziti-2.1.0\n%s1m unlisten sdk1\n3m upgrade ctl2,ctl3 ziti-2.1.0\nsettle 1m"
	for _, c := range []struct {
		name, old, step string
		want            bool
	}{
		{"the versions differ", "controllers,routers", "", true},
		{"new controllers refuse too", "controllers,routers", "55s read-only on\n", false},
		{"the router is new", "controllers", "", false},
	} {
		p, err := plan.Parse("test.txt", fmt.Sprintf(text, c.old, c.step))
		if err != nil {
			t.Fatal(err)
		}
		o, err := play.Run(p, play.Options{Algorithm: model.Newest(), NoDigest: true, Lean: true, Hush: true})
		if err != nil || !o.Breaks("no-storm") {
			t.Fatalf("%s: there is no storm (%v)", c.name, err)
		}
		if got := newExperiment(o, play.Run).stormEndsWithUpgrade("no-storm"); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestOlderRouterLacksAFixThatAnUpgradeNeeds(t *testing.T) {
	longtest.BeforeMerge(t, "it runs many trials")
	text, err := os.ReadFile("testdata/older-router-waits-after-upgrade.txt")
	if err != nil {
		t.Fatal(err)
	}
	if got := attribute(t, "ziti-fixed", string(text)); got != "reachable=older-release" {
		t.Errorf("got %q", got)
	}
}
