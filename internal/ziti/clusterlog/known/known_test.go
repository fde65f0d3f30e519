package known_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/known"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var update = flag.Bool("update", false, "rewrite the expected files")

// besides are oscillations that the catalogue does not show: a weakness of today's release, and the spin on a slow
// line.
var besides = []known.Bug{
	{Name: "S24", Scenario: "scenarios/suspects/S24-twins.txt", Release: "ziti-2.1.0"},
	{Name: "B01", Scenario: "spin-high-latency", Release: "ziti-1.0.0"},
}

// TestBugs runs the bugs that make terminators oscillate, and compares their patterns with bugs.json.
func TestBugs(t *testing.T) {
	longtest.BeforeMerge(t, "it runs every bug")
	bugs := besides
	for _, i := range model.Catalogue() {
		if i.Rung == "closure" {
			versions, _, _ := strings.Cut(i.Source, ":")
			bugs = append(bugs, known.Bug{Name: i.Bug.String(), Scenario: i.Scenario, Release: i.ShownIn(), Versions: versions,
				Why: "OpenZiti assumes that " + i.Belief})
		}
	}
	symptoms := read(t, "docs/openziti/symptoms.md")
	var list []known.Bug
	for _, b := range bugs {
		f := finding(t, b, 0)
		if f == nil {
			t.Logf("%s does not oscillate in an event log", b.Name)
			continue
		}
		b.Pattern = known.PatternOf(f)
		for _, old := range known.Bugs() {
			if old.Name == b.Name && old.Pattern.Near(b.Pattern) >= 95 {
				b.Pattern = old.Pattern // a small change of the model changes no file
			}
		}
		advice(symptoms, &b)
		same := slices.IndexFunc(list, func(o known.Bug) bool { return o.Pattern.Near(b.Pattern) == 100 })
		if same >= 0 {
			list[same].Like = append(list[same].Like, b.Name)
			continue
		}
		list = append(list, b)
	}
	text, err := json.MarshalIndent(list, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	text = append(text, '\n')
	if *update {
		if err := os.WriteFile("bugs.json", text, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want, err := os.ReadFile("bugs.json"); err != nil || !bytes.Equal(text, want) {
		t.Errorf("bugs.json is not what the bugs do now (-update rewrites it): %v\n%s", err, text)
	}
}

func read(t *testing.T, name string) string {
	text, err := os.ReadFile("../../../../" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// finding runs a bug and returns the worst oscillation in the event logs, or nil. A seed of 0 is that of the scenario.
func finding(t *testing.T, b known.Bug, seed sim.Seed) *oscillation.Finding {
	var p *plan.Plan
	if strings.HasSuffix(b.Scenario, ".txt") {
		p = plantest.Parse(t, read(t, b.Scenario))
	} else {
		p = plantest.Builtin(t, b.Scenario)
	}
	a := plantest.Algorithm(t, b.Release)
	o := play.Options{NoChecks: true, NoDigest: true}
	if seed != 0 {
		o.Seed = &seed
	}
	j := oscillation.New()
	var log []byte
	write := func(_ sim.NodeID, line []byte) { log = append(log, line...) }
	o.Observers = []sim.Observer[model.Msg]{modellog.Events(p, a.Release, write)}
	plantest.Play(t, p, b.Release, o)
	for e := range eventlog.Open([]string{"-"}, bytes.NewReader(log)).Events() {
		j.Add(e)
	}
	if f := j.Findings(); len(f) > 0 && f[0].Oscillates() {
		f[0].Version = "" // the newest release plays bugs that it no longer has
		return &f[0]
	}
	return nil
}

// advice copies what docs/openziti/symptoms.md says of a bug.
func advice(symptoms string, b *known.Bug) {
	for _, entry := range strings.Split(symptoms, "\n**")[1:] {
		if !regexp.MustCompile(`\b` + b.Name + `\b`).MatchString(entry) {
			continue
		}
		part := func(before, after string) string {
			_, rest, _ := strings.Cut(entry, before)
			text, _, _ := strings.Cut(rest, after)
			text = regexp.MustCompile(`\[(.*?)\]\(.*?\)`).ReplaceAllString(text, "$1") // links
			text = regexp.MustCompile(`<!--.*?-->`).ReplaceAllString(text, " ")
			return strings.Join(strings.Fields(text), " ")
		}
		b.Why, b.Versions, b.Until = part("**\n", "\n\n"), part("- Versions: ", "\n- "), part("- Until then: ", "\n- ")
		b.Why = strings.Replace(b.Why, ", "+b.Name, "", 1) // A report has named the bug before it says why.
		return
	}
}

// TestNearestRecognizesOscillations: oscillations of real clusters and of other runs are recognised.
func TestNearestRecognizesOscillations(t *testing.T) {
	for recording, want := range map[string]string{"twins": "S24", "spin": "B01", "edits": ""} {
		j := oscillation.New()
		for e := range eventlog.Open([]string{"../../../../examples/logs/" + recording}, nil).Events() {
			j.Add(e)
		}
		if len(j.Findings()) == 0 {
			t.Errorf("%s: nothing was found", recording)
		}
		for _, f := range j.Findings() {
			b, near := known.Nearest(&f)
			have := ""
			if b != nil {
				have = b.Name
			}
			t.Logf("%s: %s: %s, %d%%, %+v", recording, f.Names, have, near, known.PatternOf(&f))
			if have != want {
				t.Errorf("%s: %s looks like %q, want %q", recording, f.Names, have, want)
			}
		}
	}
	for _, b := range longtest.Every(4, known.Bugs()) {
		f := finding(t, b, 4711)
		if f == nil {
			t.Errorf("%s does not oscillate with another seed", b.Name)
			continue
		}
		if have, near := known.Nearest(f); have == nil || have.Name != b.Name {
			t.Errorf("%s with another seed looks like %+v, %d%%", b.Name, have, near)
		}
	}
}

// TestPatternOf: what a pattern keeps of an oscillation.
func TestPatternOf(t *testing.T) {
	for _, c := range []struct {
		ids   int
		twins bool
		want  string
	}{{1, false, "same"}, {2, false, "new"}, {8, false, "new"}, {1, true, "twins"}} {
		if p := known.PatternOf(&oscillation.Finding{IDs: c.ids, Twins: c.twins}); p.IDs != c.want {
			t.Errorf("%+v: %s", c, p.IDs)
		}
	}
	f := &oscillation.Finding{Deletes: map[oscillation.Deleter]uint64{oscillation.ByRouter: 2, oscillation.ByOperator: 9}}
	if p := known.PatternOf(f); p.Deleter != oscillation.ByOperator.String() {
		t.Errorf("most deletes were by an operator, not by %s", p.Deleter)
	}
}

// TestSimilarityUsesLengthOnlyIfEnded: of two oscillations that have ended, the length counts. If neither has, it
// says nothing.
func TestSimilarityUsesLengthOnlyIfEnded(t *testing.T) {
	short, long := known.Pattern{Period: 1e9, Length: 10e9}, known.Pattern{Period: 1e9, Length: 1e14}
	ended := short.Near(long)
	short.Going, long.Going = true, true
	if going := short.Near(long); ended >= going || going != 100 {
		t.Errorf("near by %d if both have ended, %d if none has", ended, going)
	}
	short.Going = false
	if one := short.Near(long); one != ended {
		t.Errorf("near by %d if one has ended, want %d", one, ended)
	}
}

func TestEachPartOfAPatternHasItsWeight(t *testing.T) {
	base := known.Pattern{Period: 1e9, Length: 60e9, Deleter: "router", IDs: "same", Before: "none"}
	for name, c := range map[string]struct {
		change func(*known.Pattern)
		want   int
	}{
		"slightly slower": {func(p *known.Pattern) { p.Period = 1.4e9 }, 100},
		"far slower":      {func(p *known.Pattern) { p.Period = 200e9 }, 75},
		"no period":       {func(p *known.Pattern) { p.Period = 0 }, 75},
		"no length":       {func(p *known.Pattern) { p.Length = 0 }, 90},
		"deleter":         {func(p *known.Pattern) { p.Deleter = "operator" }, 70},
		"ids":             {func(p *known.Pattern) { p.IDs = "new" }, 75},
		"before":          {func(p *known.Pattern) { p.Before = "edit" }, 90},
		"only one ended":  {func(p *known.Pattern) { p.Going, p.Length = true, 1e14 }, 90},
	} {
		other := base
		c.change(&other)
		if base.Near(other) != c.want || other.Near(base) != c.want {
			t.Errorf("%s: %d and %d, want %d", name, base.Near(other), other.Near(base), c.want)
		}
	}
}
