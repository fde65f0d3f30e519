package compare

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
)

// A behaviour says whether a run violates reachable, and how many creates it sends. n is the number of its scenario,
// and luck is a random number below 100 that differs between the sides, as after a shift of the schedule.
type behaviour func(c Case, n, luck int) (fails bool, creates int)

func (b behaviour) side(stream string) Side {
	return func(_ context.Context, cases []Case) (all []Observation, _ error) {
		for _, c := range cases {
			n, _ := strconv.Atoi(c.Name)
			rng := c.Seed.Stream(fmt.Sprint(stream, c.Name, "/", c.Spread))
			fails, creates := b(c, n, int(rng.Below(100)))
			o := Observation{Holds: []string{"reachable"}, Costs: map[string]uint64{"creates": uint64(creates)}, Work: 1}
			if fails {
				o.Holds, o.Failures = nil, map[string]string{"reachable": ""}
			}
			all = append(all, o)
		}
		return all, nil
	}
}

// usual has a bug in scenarios 0 to 59, a race in 60 to 79, and in 80 a race that its own times just miss.
func usual(c Case, n, luck int) (bool, int) {
	return n < 60 || n < 80 && luck < 50 || n == 80 && c.Spread > 0 && c.Seed%2 == 0, 100 + luck/2
}

func numbered(kind Kind, count int) (all []Case) {
	for n := range count {
		all = append(all, Case{Name: strconv.Itoa(n), Kind: kind})
	}
	return all
}

func verdicts(rows []Row) string {
	var all []string
	for _, r := range rows {
		all = append(all, fmt.Sprint(r.Verdict, " ", r.Measure))
	}
	return strings.Join(all, ", ")
}

// except returns the usual behaviour, but for the scenarios that are cured or broken, and a factor for the creates.
func except(cured, broken func(c Case, n int) bool, percent func(n int) int) behaviour {
	return func(c Case, n, luck int) (bool, int) {
		fails, creates := usual(c, n, luck)
		if percent != nil {
			creates = creates * percent(n) / 100
		}
		return fails && (cured == nil || !cured(c, n)) || broken != nil && broken(c, n), creates
	}
}

func in(from, to int) func(Case, int) bool {
	return func(_ Case, n int) bool { return from <= n && n <= to }
}

func TestRealDifferencesAreToldFromShiftedSchedules(t *testing.T) {
	for name, c := range map[string]struct {
		edited behaviour
		want   string
	}{
		"a common bug is cured":      {except(in(0, 59), nil, nil), "cured reachable"},
		"a rare bug is cured":        {except(in(3, 3), nil, nil), "cured reachable"},
		"a rare bug is new":          {except(nil, in(150, 150), nil), "broken reachable"},
		"a cure outweighs a new bug": {except(in(0, 59), in(150, 150), nil), "broken reachable"},
		"one seed is unlucky":        {except(nil, func(c Case, n int) bool { return n == 150 && c.Seed == 0 }, nil), ""},
		"a race has moved":           {except(nil, func(c Case, n int) bool { return n == 80 && c.Spread == 0 }, nil), "unclear reachable"},
		"a trend does not recur":     {except(func(c Case, _ int) bool { return c.Seed == 0 }, nil, nil), "unclear reachable"},
		"all cost a little more":     {except(nil, nil, func(int) int { return 130 }), "costs creates"},
		"savings outweigh a storm":   {except(nil, nil, func(n int) int { return 50 + n/199*1000 }), "saves creates"},
	} {
		r, err := Run(t.Context(), Config{Old: behaviour(usual).side("old"), New: c.edited.side("new"), Cases: numbered(Generated, 200)})
		check.Must(t, err)
		check.Equal(t, name, verdicts(r.Rows), c.want)
		check.Equal(t, name+": fails", r.Outcome() != cli.Holds, strings.Contains(c.want, "broken"))
	}
}

func TestOtherLuckIsNoDifference(t *testing.T) {
	for n := range 20 {
		b := behaviour(usual)
		r, err := Run(t.Context(), Config{Old: b.side("old"), New: b.side(fmt.Sprint("new", n)), Cases: numbered(Generated, 200)})
		if err != nil || len(r.Rows) > 0 || r.Differ < 100 {
			t.Errorf("%v: %s", err, r.Text(false))
		}
	}
}

func TestEachWorseScenarioIsListedOnceBelowOneRowOverAllPairs(t *testing.T) {
	storm := func(n int) int { return 100 + n/199*1000 }
	for name, c := range map[string]struct {
		kind   Kind
		edited behaviour
		row    string // the counts of reachable
		worse  []int
	}{
		"named":               {Named, except(nil, in(101, 103), nil), "0 3 of 200", []int{101, 102, 103}},
		"a few among many":    {Generated, except(nil, in(101, 103), nil), "0 3 of 200", []int{101, 102, 103}},
		"beside a cure":       {Generated, except(in(0, 59), in(150, 150), nil), "60 1 of 200", []int{150}},
		"in two measures":     {Generated, except(nil, in(199, 199), storm), "0 1 of 200", []int{199}},
		"a storm in another":  {Generated, except(nil, in(150, 150), storm), "0 1 of 200", []int{150, 199}},
		"too many for chance": {Generated, except(nil, in(100, 114), nil), "0 15 of 200", nil},
	} {
		r, err := Run(t.Context(), Config{Old: behaviour(usual).side(""), New: c.edited.side(""), Cases: numbered(c.kind, 200)})
		check.Must(t, err)
		row := r.Rows[0]
		check.Equal(t, name, fmt.Sprint(row.Verdict, " ", row.Better, row.Worse, " of ", row.Runs), "broken "+c.row)
		check.Equal(t, name+": rows of reachable", strings.Count(verdicts(r.Rows), "reachable"), 1)
		check.Equal(t, name+": worse", strings.HasPrefix(r.conclusion(), "worse"), true)
		for n := 100; len(c.worse) < row.Worse; n++ {
			c.worse = append(c.worse, n)
		}
		var listed []int
		for _, w := range r.Worse {
			n, _ := strconv.Atoi(w.Scenario)
			listed = append(listed, n)
			if name == "in two measures" {
				check.Equal(t, name, strings.Join(w.Measures, " "), "reachable creates")
			}
		}
		check.Equal(t, name+": worse", fmt.Sprint(slices.Sorted(slices.Values(listed))), fmt.Sprint(c.worse))
		check.Equal(t, name+": in the summary", strings.Count(r.Markdown(), ", worse with "), len(c.worse))
		check.Equal(t, name+": in the text", strings.Count(r.Text(false), ", worse with "), min(len(c.worse), mostShown))
	}
}

func TestCureMentionsAScenarioThatMayBeWorse(t *testing.T) {
	movedRace := func(c Case, n int) bool { return n == 80 && c.Spread == 0 }
	r, err := Run(t.Context(), Config{
		Old: behaviour(usual).side(""), New: except(in(0, 59), movedRace, nil).side(""), Cases: numbered(Generated, 200),
	})
	check.Must(t, err)
	check.Equal(t, "rows", verdicts(r.Rows), "cured reachable")
	if !strings.HasPrefix(r.Rows[0].Note, "It may be worse in 80.") {
		t.Errorf("the note is %q", r.Rows[0].Note)
	}
}

func TestPairDiffersInItsEventsAlone(t *testing.T) {
	for events, want := range map[uint64]bool{5: false, 6: true} {
		p := Pair{Old: Observation{Events: 5}, New: Observation{Events: events}}
		check.Equal(t, fmt.Sprint(events, " events"), p.Differs(), want)
	}
}

func always(o Observation) Side {
	return func(_ context.Context, cases []Case) ([]Observation, error) {
		return slices.Repeat([]Observation{o}, len(cases)), nil
	}
}

func TestRunWithoutAVerdictIsNeitherCuredNorBroken(t *testing.T) {
	decided := always(Observation{Holds: []string{Undecided}})
	undecided := always(Observation{Failures: map[string]string{Undecided: ""}})
	failing := always(Observation{Failures: map[string]string{"linearizable": ""}})
	for name, c := range map[string]struct {
		before, after Side
		rows          string
		outcome       cli.Outcome
	}{
		"more are undecided":  {decided, undecided, "unclear undecided", cli.Inconclusive},
		"fewer are undecided": {undecided, decided, "", cli.Holds},
		"no longer checked":   {failing, decided, "", cli.Holds},
		"not checked before":  {decided, failing, "", cli.Holds},
	} {
		r, err := Run(t.Context(), Config{Old: c.before, New: c.after, Cases: numbered(Generated, 40)})
		check.Must(t, err)
		check.Equal(t, name, verdicts(r.Rows), c.rows)
		check.Equal(t, name, r.Outcome(), c.outcome)
	}
}

func TestWhatWasNotDecidedDoesNotPass(t *testing.T) {
	undecided := Observation{Failures: map[string]string{Undecided: ""}, Costs: map[string]uint64{"creates": 120}}
	for name, c := range map[string]Config{
		"the budget ends":    {New: except(nil, in(100, 100), nil).side(""), Cases: numbered(Generated, 108)[100:], Budget: 20},
		"nothing can be run": {New: always(Observation{Skipped: "no"}), Cases: numbered(Generated, 60)},
		"no run is decided":  {New: always(undecided), Cases: numbered(Generated, 60)},
		"all runs are cut":   {New: always(Observation{Cut: true}), Cases: numbered(Generated, 60)},
	} {
		c.Old = behaviour(usual).side("")
		r, err := Run(t.Context(), c)
		if err != nil || r.Outcome() != cli.Inconclusive || len(r.With(Cured))+len(r.With(Saves)) > 0 {
			t.Errorf("%s: %v: %s", name, err, r.Text(false))
		}
	}
}

func TestRecordedRisesAreAllNamed(t *testing.T) {
	var groups []Group
	creates := func(n int) Summary { return Summary{Runs: 16, Costs: map[string]int{"creates": n}} }
	for n := range 40 {
		groups = append(groups, Group{fmt.Sprint("scenario-", n), creates(10), creates(14)})
	}
	rows := Recorded(groups)
	check.Equal(t, "verdicts", verdicts(rows), "costs creates")
	check.Equal(t, "names", strings.Count(Table(rows, false), "scenario-"), 40)
}

func TestLongTableLosesOnlyImprovements(t *testing.T) {
	var r Result
	for _, v := range []Verdict{Broken, Costs, Cured} {
		r.Rows = append(r.Rows, slices.Repeat([]Row{{Verdict: v, Measure: "agree", Command: "show " + string(v)}}, 10)...)
	}
	for text, want := range map[string]int{"agree": 30, "show cured": 3, "show costs": 10, "show broken": 10} {
		check.Equal(t, text, strings.Count(r.Text(false), text), want)
	}
}
