package message

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/zitibase/facts"
)

func TestCausesAreNarrowedByDateVersionAndOtherMessages(t *testing.T) {
	bug := facts.Of("B55")
	has, fixed := bug.Pair()
	introduced, err := time.Parse(time.DateOnly, bug.Introduced)
	if err != nil {
		t.Fatal(err)
	}
	several := []Cause{
		{Why: "a", Again: true}, {Why: "b", Shown: []string{"other"}},
		{Why: "c", Facts: []string{bug.ID}, In: Controller}, {Why: "d", Facts: []string{bug.ID}, In: Router},
		{Why: "e", Facts: []string{bug.ID}, In: Controller, Partial: true},
	}
	certain := []Cause{{Why: "f", Certain: true, Facts: []string{bug.ID}, In: Controller}}
	eitherBug := []Cause{{Why: "g", Facts: []string{bug.ID, "B42"}, In: Controller}}
	bothPrograms := []Cause{{Why: "h", Facts: []string{"B42", "keeps-token"}, In: Router}}
	for _, c := range []struct {
		name     string
		causes   []Cause
		last     time.Time
		versions Versions
		said     map[string]Said
		want     string
		basis    Basis
	}{
		{name: "nothing else is known", causes: several, want: "abcde"},
		{name: "the version has it", causes: several, versions: Versions{Controller: has}, want: "abcde"},
		{name: "the controller is fixed", causes: several, versions: Versions{Controller: fixed}, want: "abde"},
		{name: "the router is fixed", causes: several, versions: Versions{Router: fixed}, want: "abce"},
		{name: "an unknown version", causes: several, versions: Versions{Controller: "v99.0.0"}, want: "abcde"},
		{name: "the day before the bug", causes: several, last: introduced.Add(-time.Second), want: "abe"},
		{name: "the day of the bug", causes: several, last: introduced, want: "abcde"},
		{name: "another message", causes: several, said: map[string]Said{"other": {Times: 1}}, want: "b", basis: Indicated},
		{name: "repetition", causes: several, said: map[string]Said{"it": {repeatMin, repeatSpan}}, want: "a", basis: Indicated},
		{name: "too few repetitions", causes: several, said: map[string]Said{"it": {repeatMin - 1, repeatSpan}}, want: "abcde"},
		{name: "too short a time", causes: several, said: map[string]Said{"it": {repeatMin, repeatSpan - 1}}, want: "abcde"},
		{name: "a single cause", causes: several[2:3], want: "c"},
		{name: "a certain cause", causes: certain, want: "f", basis: Certain},
		{name: "a certain cause of a later day", causes: certain, last: introduced.AddDate(-1, 0, 0), want: unknownCause.Why,
			basis: Excluded},
		{name: "a certain cause that is left over", causes: append(several[3:4:4], certain...),
			versions: Versions{Router: fixed}, want: "f"},
		{name: "one of two bugs is enough", causes: eitherBug, versions: Versions{Controller: fixed}, want: "g"},
		{name: "both programs have their bug", causes: bothPrograms, versions: Versions{Router: has}, want: "h"},
		{name: "the SDK lacks its bug", causes: bothPrograms, versions: Versions{Router: has, CSDK: "1.0.0"},
			want: unknownCause.Why, basis: Excluded},
	} {
		m := Message{Text: "it", Causes: c.causes}
		e := m.Explain(Evidence{c.last, c.versions, func(text string) Said { return c.said[text] }})
		got := ""
		for _, cause := range e.Causes {
			got += cause.Why
		}
		if got != c.want || e.Basis != c.basis {
			t.Errorf("%s: got %s on basis %d, want %s on %d", c.name, got, e.Basis, c.want, c.basis)
		}
	}
}

func TestCautionsDependOnTheVersionInTheLog(t *testing.T) {
	const advice = "run ziti fabric validate router-ert-terminators, then ziti edge list services."
	for version, want := range map[string]string{
		"":        "(ziti#4114; versions: v1.6.8 to v1.6.19 and v1.7.0 to v1.8.0-pre5).",
		"v99.0.0": "(ziti#4114; versions: v1.6.8 to v1.6.19 and v1.7.0 to v1.8.0-pre5).",
		"v1.6.19": "(ziti#4114; this log's version, v1.6.19, does that).",
		"v1.6.7":  "",
		"v1.6.20": "",
	} {
		// The controller's version does not decide what happens to routers.
		got := strings.Join(Cautions(advice, Versions{Router: version, Controller: "v2.0.3"}), "\n")
		if want != "" {
			want = "ziti fabric validate router-ert-terminators crashes every router that has no tunnel listener " + want
		}
		if got != want {
			t.Errorf("router %q: got %q, want %q", version, got, want)
		}
	}
}

func TestVersionsOfSeveralFactsAreLabelledWithTheirIssues(t *testing.T) {
	with, without := facts.Of("B03"), facts.Of("B08")
	for want, ids := range map[string][]string{
		"":              nil,
		with.Versions(): {with.ID},
		with.Issue + ": " + with.Versions() + " " + without.Versions(): {with.ID, without.ID},
	} {
		if got := (&Cause{Facts: ids}).Versions(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
