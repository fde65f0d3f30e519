package message

import (
	"testing"

	"gyre/model/facts"
)

func TestCausesAreNarrowedByTheLogAndThenByTheVersion(t *testing.T) {
	bug := facts.Of("B08")
	has, fixed := bug.Pair()
	m := Message{Text: "it", Causes: []Cause{
		{Why: "a", Again: true}, {Why: "b", Shown: []string{"other"}},
		{Why: "c", Facts: []string{bug.ID}, Leads: true}, {Why: "d", Facts: []string{bug.ID}},
	}}
	only := Message{Causes: m.Causes[2:3]}
	for i, c := range []struct {
		message       *Message
		version, want string
		said          map[string]Said
	}{
		{&m, has, "abcd", nil},
		{&m, fixed, "abd", nil},
		{&m, "v99.0.0", "abcd", nil},
		{&only, fixed, "c", nil},
		{&m, has, "b", map[string]Said{"other": {Times: 1}}},
		{&m, has, "a", map[string]Said{"it": {Times: repeatMin, For: repeatSpan}}},
		{&m, has, "abcd", map[string]Said{"it": {Times: repeatMin - 1, For: repeatSpan}}},
		{&m, has, "abcd", map[string]Said{"it": {Times: repeatMin, For: repeatSpan - 1}}},
	} {
		got := ""
		for _, cause := range c.message.Left(c.version, func(text string) Said { return c.said[text] }) {
			got += cause.Why
		}
		if got != c.want {
			t.Errorf("case %d: got %s, want %s", i, got, c.want)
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
