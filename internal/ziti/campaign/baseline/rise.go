package baseline

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/campaign/rate"
	"gyre/internal/ziti/campaign/drill"
	"gyre/scenarios/plan"
)

// The parameters of the test of whether a rate has risen. See README.md.
const (
	significance = 1e-6 // of one comparison; a campaign makes thousands
	minOddsRatio = 2
	suspicion    = 0.05 // a p-value below this is worth more runs
)

// hasRisen reports whether something happens clearly more often now than before.
func hasRisen(now, before rate.Count) bool {
	return now.OddsExceed(before, minOddsRatio) && now.PValue(before) < significance
}

// Threshold returns the most hits among the runs of the rise that would not have been a rise.
func (r Rise) Threshold() int {
	allowed := r.Now.Hits - 1
	for allowed > 0 && hasRisen(rate.Count{Hits: allowed, Runs: r.Now.Runs}, r.Before) {
		allowed--
	}
	return allowed
}

// A Group is a set of runs that are independent and come from one distribution, so that their rates can be compared.
type Group struct {
	Scenario string `json:"scenario,omitempty"` // the name of a fixed scenario
	Varied   bool   `json:"varied,omitempty"`   // its variations, and not its seeds
	Kind     string `json:"kind,omitempty"`     // of generated scenarios, if there is no Scenario
}

// String names the group for people.
func (g Group) String() string {
	switch {
	case g.Scenario == "":
		return "generated scenarios (" + g.Kind + ")"
	case g.Varied:
		return "variations of " + g.Scenario
	}
	return g.Scenario
}

// Recorded returns the counts of a group. They are zero if the baseline lacks it.
func (b *Baseline) Recorded(g Group) Tally {
	i := slices.IndexFunc(b.Entries, func(e Entry) bool { return e.Name == g.Scenario })
	switch {
	case i < 0:
		return b.Generated[g.Kind]
	case g.Varied:
		return b.Entries[i].Variations
	}
	return b.Entries[i].Seeds
}

// A Sample is a tally of the present model, with an example of each sign.
type Sample struct {
	Group
	Tally
	examples map[string]Example
	runs     []Example // the first maxKeptRuns
}

// An Example is a run that has a sign.
type Example struct {
	Plan  *plan.Plan
	Drill *drill.Drill // nil unless the run is one
}

// maxKeptRuns limits the runs of a sample that the base of a change repeats.
const maxKeptRuns = 2000

// Add counts a run with the given signs.
func (s *Sample) Add(run Example, signs []string) {
	s.Tally.Add(signs)
	if s.examples == nil {
		s.examples = map[string]Example{}
	}
	if len(s.runs) < maxKeptRuns {
		s.runs = append(s.runs, run)
	}
	for _, sign := range signs {
		if old := s.examples[sign].Plan; old == nil || len(run.Plan.Steps) < len(old.Steps) {
			s.examples[sign] = run
		}
	}
}

func (s *Sample) signs() []string { return slices.Sorted(maps.Keys(s.Hits)) }

// Rises returns the signs that the sample has clearly more often than the recorded one.
func (s *Sample) Rises(before Tally) (all []Rise) {
	for _, sign := range before.compared(s.signs()) {
		if hasRisen(s.count(sign), before.count(sign)) {
			all = append(all, s.rise(sign, before.count(sign)))
		}
	}
	return all
}

func (s *Sample) rise(sign string, before rate.Count) Rise {
	return Rise{Group: s.Group, Sign: sign, Now: s.count(sign), Before: before, Example: s.examples[sign], runs: s.runs}
}

// A Rise says that a group of runs has a sign which the baseline lacks, or has clearly less often.
type Rise struct {
	Group
	Sign     string     `json:"sign"` // a property, a documented bug, more-COST or undecided
	Now      rate.Count `json:"now"`
	Before   rate.Count `json:"before"`
	Searched bool       `json:"searched,omitempty"` // the runs are those of a campaign's search, and not of a Check

	Example Example `json:"-"`
	runs    []Example
}

// String gives the counts.
func (r Rise) String() string {
	return fmt.Sprintf("%s: %s runs, against %s in the baseline", r.Group, r.Now, r.Before)
}

// IsAbout reports whether two rises are of the same sign in the same group.
func (r Rise) IsAbout(other Rise) bool { return r.Group == other.Group && r.Sign == other.Sign }

// RisesSince returns the rises from an older recording to b. Costs are left out, because each recording has its own
// idea of what is usual.
func (b *Baseline) RisesSince(old *Baseline) (all []Rise) {
	add := func(g Group, now, before Tally) {
		all = append(all, (&Sample{Group: g, Tally: now}).Rises(before)...)
	}
	for _, kind := range slices.Sorted(maps.Keys(b.Generated)) {
		add(Group{Kind: kind}, b.Generated[kind], old.Generated[kind])
	}
	for _, e := range b.Entries {
		if before := old.Entry(e.Hash); before != nil {
			all = append(all, before.seedRises(&Sample{Group: Group{Scenario: e.Name}, Tally: e.Seeds})...)
			add(Group{Scenario: e.Name, Varied: true}, e.Variations, before.Variations)
		}
	}
	return slices.DeleteFunc(all, func(r Rise) bool { return strings.HasPrefix(r.Sign, costPrefix) })
}

// seedRises compares a sample of the recorded seeds of a scenario with its entry. One violation is enough if neither
// the scenario nor its variations have ever had it.
func (e *Entry) seedRises(s *Sample) (all []Rise) {
	for _, sign := range e.Seeds.compared(s.signs()) {
		before := e.Seeds.count(sign)
		isUnheardOf := IsViolation(sign) && before.Runs > 0 && before.Hits+e.Variations.Hits[sign] == 0
		if isUnheardOf || hasRisen(s.count(sign), before) {
			all = append(all, s.rise(sign, before))
		}
	}
	return all
}

// compareRises puts first the rise whose example makes the best regression test: a drill, which can be shrunk, and then
// a small scenario that has seldom had the sign.
func compareRises(a, b Rise) int {
	key := func(r Rise) []int {
		isOther, share := 1, func(c rate.Count) int { return 1000 * c.Hits / max(c.Runs, 1) }
		if r.Example.Drill != nil {
			isOther = 0
		}
		return []int{isOther, share(r.Before), len(r.Example.Plan.Steps), -share(r.Now)}
	}
	return cmp.Or(slices.Compare(key(a), key(b)), cmp.Compare(a.Group.String(), b.Group.String()))
}
