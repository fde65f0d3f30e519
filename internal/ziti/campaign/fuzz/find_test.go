package fuzz

import (
	"flag"
	"iter"
	"path"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// .ci/find-bugs copies this file into an earlier revision, so it may use only what that has too.

var (
	patience  = flag.Duration("gyre.patience", 30*time.Second, "the most CPU time that BenchmarkFind spends on a bug")
	firstSeed = flag.Uint64("gyre.first", 1, "the seed with which BenchmarkFind begins")
)

// A target is a real bug: an algorithm that has it, and one that differs only in its switch.
type target struct {
	name          string
	with, without model.Algorithm
	hasOtherBugs  bool     // so a difference may be chance
	properties    []string // if not nil, only these count
}

// shownBy returns the properties that p violates with the bug, and not without it.
func (q target) shownBy(tb testing.TB, c *Config, p *plan.Plan) []string {
	violated := func(a model.Algorithm) []string {
		o, err := c.runPlan(p, play.Options{Algorithm: a, Lean: true, Hush: true, NoDigest: true})
		if err != nil {
			tb.Fatal(err)
		}
		return o.Violated()
	}
	if p.Plays(q.with) != nil {
		return nil
	}
	shown := slices.DeleteFunc(violated(q.with), func(property string) bool {
		return q.properties != nil && !slices.Contains(q.properties, property)
	})
	if len(shown) == 0 {
		return nil
	}
	anyway := violated(q.without)
	return slices.DeleteFunc(shown, func(property string) bool { return slices.Contains(anyway, property) })
}

// targets returns the bugs that have a switch, open or fixed, and that violate a property in their own scenarios. Each
// is the only bug of ziti-2.1.0 if it shows there, and otherwise one more in the release that its row names.
func targets(tb testing.TB) (all []target) {
	must := func(a model.Algorithm, err error) model.Algorithm {
		if err != nil {
			tb.Fatal(err)
		}
		return a
	}
	c, release := &Config{runPlan: play.Run}, must(plan.Algorithm("ziti-2.1.0"))
	add := func(texts []string, candidates ...target) {
		for _, q := range candidates {
			var shown []string
			for _, text := range texts {
				p, err := plan.Parse(q.name, text)
				if err != nil {
					tb.Fatal(err)
				}
				shown = append(shown, q.shownBy(tb, c, p)...)
			}
			if len(shown) > 0 {
				if q.hasOtherBugs {
					q.properties = shown
				}
				all = append(all, q)
				return
			}
		}
	}
	var fixes model.Switches
	for _, row := range model.SwitchTable(model.SuspectFix) {
		fixes = fixes.With(row.Switch)
	}
	corrected := must(release.Variant(fixes))
	for _, b := range model.Catalogue() {
		file, ok := scenarios.Load(b.Scenario)
		if len(b.Releases) == 0 || b.Cure || !ok {
			continue
		}
		name := b.Bug.String()
		candidates := []target{{name, must(plan.Algorithm(b.ShownIn())), must(plan.Algorithm(b.HoldsIn())), true, nil}}
		if with, err := corrected.Variant(b.With.With(b.Bug)); err == nil {
			candidates = slices.Insert(candidates, 0, target{name, with, must(corrected.Variant(b.With)), false, nil})
		}
		add([]string{file.Text}, candidates...)
	}
	for _, row := range model.SwitchTable(model.SuspectFix) {
		add(scenariosOf(row.Name),
			target{row.Name, must(release.Variant(fixes.Without(row.Switch))), corrected, false, nil},
			target{row.Name, release, must(release.Variant(model.SwitchesOf(row.Switch))), true, nil})
	}
	return all
}

// scenariosOf returns the texts of the scenarios of an open bug.
func scenariosOf(bug string) (texts []string) {
	for _, file := range scenarios.PathsIn("scenarios/suspects") {
		if text, ok := scenarios.AtPath(file); ok && strings.HasPrefix(path.Base(file), bug) {
			texts = append(texts, text)
		}
	}
	return texts
}

// BenchmarkFind reports the CPU time until a generated scenario shows a bug, as the mean over five such scenarios, or
// over those that come within -gyre.patience. Bugs whose number is a multiple of three are held out: the generator is
// not tuned on them.
func BenchmarkFind(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // as the command has it
	for _, q := range targets(b) {
		set := "tuning"
		if digits := q.name[1:]; (digits[0]-'0'+digits[1]-'0')%3 == 0 {
			set = "held-out"
		}
		b.Run(set+"/"+q.name, func(b *testing.B) {
			c := &Config{Algorithms: []model.Algorithm{model.Newest()}, First: sim.Seed(*firstSeed)}
			if err := c.validate(); err != nil {
				b.Fatal(err)
			}
			found, spent := q.search(b, c, c.generatedScenarios())
			b.ReportMetric(0, "ns/op") // The wall time depends on other load.
			b.ReportMetric(spent.Seconds()/float64(max(1, found)), "cpu-s")
			b.ReportMetric(float64(found), "found")
		})
	}
}

func (q target) search(tb testing.TB, c *Config, order iter.Seq[*plan.Plan]) (found int, spent time.Duration) {
	const enough = 5
	start := cpuTime()
	for p := range order {
		if len(q.shownBy(tb, c, p)) > 0 {
			found++
		}
		if spent = cpuTime() - start; found == enough || spent > *patience {
			break
		}
	}
	return found, spent
}
