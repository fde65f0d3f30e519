package baseline

import (
	"flag"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign/rate"
	"gyre/internal/parallel"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const corpusDir = "../../../../corpus"

// committed returns the baseline of the corpus, its scenarios, and a meter for its algorithm.
func committed(t testing.TB) (*Baseline, []Scenario, Meter) {
	t.Helper()
	b, err := Read(filepath.Join(corpusDir, FileName))
	if err != nil {
		t.Fatal(err)
	}
	saved, err := corpus.ReadAll([]string{corpusDir})
	if err != nil {
		t.Fatal(err)
	}
	all, err := Scenarios(saved)
	a, ok := model.LookupAlgorithm(b.Algorithm)
	if err != nil || !ok {
		t.Fatal(b.Algorithm, err)
	}
	return b, all, Meter{Algorithm: a, Run: play.Run}
}

// A campaign only names a scenario that its baseline lacks. Whether the counts still hold is for campaigns to say.
func TestCommittedBaselineIsComplete(t *testing.T) {
	b, all, meter := committed(t)
	if !b.Complete {
		t.Fatal("it has been edited, or has no checksum: restore it, or run gyre corpus baseline")
	}
	// Campaigns do without the counts of another generator, so a change of the generator need not wait for new ones.
	if longtest.IsNight() && !b.IsFor(meter.Algorithm.Name) {
		t.Fatal("the generator has changed: run gyre corpus baseline")
	}
	for _, s := range all {
		if e := b.Entry(s.Hash); e == nil || e.Name != s.Name {
			t.Fatalf("%s is new or has changed: run gyre corpus baseline --missing", s.Name)
		} else if !s.IsDrills() && e.Seeds.Runs > 0 && s.shifted(0) != nil && e.Shifted.Runs == 0 {
			t.Fatalf("%s has no shifted runs: run gyre corpus baseline", s.Name)
		}
	}
}

func TestChecksumCoversTheCountsAndNotTheLayout(t *testing.T) {
	b, _, _ := committed(t)
	intact := b.String()
	for name, c := range map[string]struct {
		text     string
		isEdited bool
	}{
		"with CRLF and a comment": {strings.ReplaceAll(strings.Replace(intact, "\n\n", "\n# ours\n\n", 1), "\n", "\r\n"), false},
		"a count is edited":       {strings.Replace(intact, "runs=5000", "runs=5001", 1), true},
		"the generator is edited": {strings.Replace(intact, b.Generator, "0", 1), true},
		"of an earlier release":   {strings.Replace(intact, checksumPrefix, "# ", 1), false},
	} {
		if read, err := Parse("baseline", c.text); err != nil || read.Edited != c.isEdited {
			t.Errorf("%s: want %t (%v)", name, c.isEdited, err)
		}
	}
}

func TestBaselineHasManySeedsOfEveryFixedBug(t *testing.T) {
	b, _, _ := committed(t)
	for _, bug := range model.Catalogue() {
		isFixed := bug.Scenario != "" && !slices.Contains(bug.Inherent, model.Ziti210)
		if isFixed && b.Recorded(Group{Scenario: bug.Scenario}).Runs < minSeeds {
			t.Errorf("%s: %s is not recorded", bug.Bug, bug.Scenario)
		}
	}
}

func TestFileIsWrittenAsItWasRead(t *testing.T) {
	b, _, _ := committed(t)
	if text, err := os.ReadFile(b.Path); err != nil || strings.ReplaceAll(string(text), "\r", "") != b.String() {
		t.Errorf("%s was edited by hand (%v)", b.Path, err)
	}
}

func TestDamagedFileIsAnError(t *testing.T) {
	const good = "gyre baseline 1\nalgorithm a\ngenerator g\ngenerated all\nseeds runs=9 S03=2\n" +
		"scenario web 12ab\nusual creates=3\nseeds runs=8 agree=1\nend\n"
	if _, err := Parse("b", good); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][3]string{
		{good, "", "b:1: a baseline begins with"},
		{"baseline 1", "baseline 2", "b:1: a baseline begins with"},
		{"end\n", "", "b:8: the baseline is cut short"},
		{"usual", "<<<<<<< HEAD\nusual", "b:7: unexpected line"},
		{"generator g\n", "", "names no algorithm or no generator"},
		{"agree=1", "agree=9", `b:8: "agree=9": want a name and a number from 0 to 8`},
		{"agree=1", "agree=-1", "b:8: "},
		{"agree=1", "agree=1 agree=2", "counted twice"},
		{"runs=8 ", "", "b:8: the counts must begin with runs=N"},
		{"seeds runs=8 agree=1", "seeds", "b:8: the counts must begin with runs=N"},
		{"runs=9", "runs=99999999999", "b:5: the counts must begin with runs=N"},
		{"end", "scenario db 12ab\nend", "listed twice"},
		{"seeds runs=8 agree=1\n", "", "b:6: the scenario has lost its counts"},
		{"generated all\n", "", "b:4: unexpected line"},
	} {
		if _, err := Parse("b", strings.Replace(good, c[0], c[1], 1)); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q for %q: got %v, want %q", c[1], c[0], err, c[2])
		}
	}
}

func TestRiseMustBeBothLargeAndSignificant(t *testing.T) {
	for _, c := range []struct {
		now, before rate.Count
		want        bool
	}{
		{rate.Count{Hits: 9, Runs: 32}, rate.Count{Hits: 0, Runs: 128}, true},
		{rate.Count{Hits: 7, Runs: 32}, rate.Count{Hits: 0, Runs: 128}, false},
		{rate.Count{Hits: 9000, Runs: 50000}, rate.Count{Hits: 500, Runs: 5000}, false},
		{rate.Count{Hits: 9500, Runs: 50000}, rate.Count{Hits: 500, Runs: 5000}, true},
		{rate.Count{Hits: 5, Runs: 5}, rate.Count{}, false},
	} {
		if got := hasRisen(c.now, c.before); got != c.want {
			t.Errorf("%s against %s: got %t", c.now, c.before, got)
		}
	}
}

func TestOneViolationIsARiseIfNoNeighbourHasHadIt(t *testing.T) {
	e := Entry{Seeds: Tally{Runs: 128}, Variations: Tally{Runs: 64, Hits: map[string]int{"agree": 1}}}
	var s Sample
	idle := plantest.Parse(t, "# idle\ncluster controllers=1 routers=1\nsettle 1s\n")
	s.Add(Example{Plan: idle}, []string{"agree", "no-spin", Undecided, "more-creates"})
	if rises := e.seedRises(&s); len(rises) != 1 || rises[0].Sign != "no-spin" {
		t.Errorf("%+v", rises)
	}
}

// TestFalseAlarmsOfOneComparisonAreRare sums the probabilities of all pairs of counts that the test rejects, if both
// samples have the same rate.
func TestFalseAlarmsOfOneComparisonAreRare(t *testing.T) {
	binomial := func(c rate.Count, p float64) float64 {
		logFactorial := func(n int) float64 { v, _ := math.Lgamma(float64(n + 1)); return v }
		return math.Exp(logFactorial(c.Runs) - logFactorial(c.Hits) - logFactorial(c.Runs-c.Hits) +
			float64(c.Hits)*math.Log(p) + float64(c.Runs-c.Hits)*math.Log(1-p))
	}
	for _, p := range []float64{0.01, 0.1, 0.5, 0.9} {
		alarms := 0.0
		for now := (rate.Count{Runs: 32}); now.Hits <= now.Runs; now.Hits++ {
			for before := (rate.Count{Runs: 128}); before.Hits <= before.Runs; before.Hits++ {
				if hasRisen(now, before) {
					alarms += binomial(now, p) * binomial(before, p)
				}
			}
		}
		if alarms == 0 || alarms > 1e-6 {
			t.Errorf("at the rate %g, the probability of a false alarm is %g", p, alarms)
		}
	}
}

func TestFileOfAnEarlierReleaseIsRead(t *testing.T) {
	const counts = `# risen: {"algorithm":"new","scenario":"web","varied":true,"sign":"more-creates",` +
		`"now":{"hits":30,"runs":30},"before":{"hits":0,"runs":30}}` + "\n"
	const scenario = "# idle\ncluster controllers=1 routers=1\nseed 7\nsettle 1s\n"
	r, err := ParseRegression("a"+Extension, counts+scenario)
	if err != nil {
		t.Fatal(err)
	}
	want := "variations of web: 30 of 30 runs, against 0 of 30 in the baseline"
	if f := r.Occurrence(); f.Counts[0] != want || f.Cause.String() != "new baseline more-creates" || r.Example.Seed != 7 {
		t.Errorf("got %+v, want the note %q", f, want)
	}
	for _, damaged := range []string{counts[:30], scenario} {
		if _, err := ParseRegression("a"+Extension, damaged); err == nil {
			t.Errorf("no error for %q", damaged)
		}
	}
}

func TestThresholdIsTheMostThatIsNoRise(t *testing.T) {
	r := Rise{Now: rate.Count{Hits: 32, Runs: 32}, Before: rate.Count{Hits: 20, Runs: 128}}
	at := func(hits int) bool { return hasRisen(rate.Count{Hits: hits, Runs: 32}, r.Before) }
	if most := r.Threshold(); at(most) || !at(most+1) {
		t.Errorf("the threshold is %d", most)
	}
}

func TestChangesNameVerdictsAndCosts(t *testing.T) {
	entry := func(orphans, creates int) *Baseline {
		seeds := Tally{Runs: 16, Hits: map[string]int{"no-orphan": orphans, "agree": 1, "more-creates": creates}}
		return &Baseline{Entries: []Entry{{Name: "web", Hash: "1", Usual: map[string]int{"creates": creates}, Seeds: seeds}}}
	}
	for orphans, want := range map[int]string{2: "unclear", 16: "broken"} {
		got := strings.Join(strings.Fields(compare.Table(entry(orphans, 12).ChangesSince(entry(0, 3)), false)), " ")
		if !strings.Contains(got, want+" no-orphan 0 ") || !strings.Contains(got, "costs create requests 3 12") ||
			strings.Contains(got, "agree") || strings.Contains(got, "more-") {
			t.Errorf("with %d orphans: %s", orphans, got)
		}
	}
}

func TestRunsThatLeaveTheBaselineAreNamedAndNotCured(t *testing.T) {
	storm := Tally{Runs: 16, Hits: map[string]int{"no-storm": 16}}
	old := &Baseline{Entries: []Entry{{Name: "web", Hash: "1", Seeds: storm, Variations: storm}}}
	for want, entries := range map[string][]Entry{
		"web: it is not":           nil,
		"web: a run now takes":     {{Name: "web", Hash: "1"}},
		"variations of web: a run": {{Name: "web", Hash: "1", Seeds: storm}},
	} {
		b := &Baseline{Entries: entries}
		if got := b.DroppedSince(old); len(got) != 1 || !strings.HasPrefix(got[0], want) || b.ChangesSince(old) != nil {
			t.Errorf("dropped %q, want %q; changed %v", got, want, b.ChangesSince(old))
		}
	}
}

var reshuffles = flag.Int("gyre.reshuffles", 4, "how often BenchmarkFalseAlarmsAfterHarmlessEdits checks all scenarios")

// BenchmarkFalseAlarmsAfterHarmlessEdits measures the worst that a harmless edit can do, which is to change every
// random choice of every run.
func BenchmarkFalseAlarmsAfterHarmlessEdits(t *testing.B) {
	b, all, meter := committed(t)
	alarms := 0
	for edit := range sim.Seed(*reshuffles) {
		meter.Run = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
			return play.Run(withSeed(p, p.Seed+(edit+1)<<40), o)
		}
		found := 0
		for c, err := range parallel.Try(len(all), func(i int) (Check, error) { return meter.Check(all[i], b.Entry(all[i].Hash)) }) {
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range c.Rises {
				t.Logf("edit %d: %s in %s", edit, r.Sign, r)
			}
			found += len(c.Rises) + len(c.Fallen)
		}
		alarms += min(found, 1)
	}
	t.Logf("%d of %d edits raise an alarm", alarms, *reshuffles)
}
