package night

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
)

func (m *merge) overview() *ci.Night {
	n := &ci.Night{Outcome: m.outcome(), Ran: m.ran(), RunURL: m.RunURL, FilesURL: m.FilesURL}
	n.Notes = describeProblems(slices.DeleteFunc(slices.Clone(m.report.Cases), func(c ci.Case) bool {
		return c.Problem == nil || !c.Status.Failed()
	}))
	n.Headline = m.headline(n.Outcome, len(n.Notes) > 0)
	n.Notes = append(n.Notes, m.notes...)
	if aside := slices.DeleteFunc(slices.Clone(m.files), func(f *File) bool { return !f.aside }); len(aside) > 0 {
		n.Notes = append(n.Notes, fmt.Sprintf("%s/ keeps %s of versions that this night has not searched, such as %s.",
			otherDir, cli.Plural(len(aside), "finding"), aside[0].Version))
	}
	for _, c := range m.changes {
		item := ci.NightItem{Label: c.kind.String(), Title: c.Title, Origin: c.origin}
		if c.others > 0 {
			item.Title += ", and " + cli.Plural(c.others, "related finding")
		}
		if c.kind == stillOpen {
			item.Label += " since " + describeNight(c.Since, c.Commit)
		}
		if c.isOpen() {
			item.Command, n.Fetch = c.Command, m.Fetch
		}
		n.Items = append(n.Items, item)
	}
	n.Advice = m.advice()
	return n
}

// describeProblems says why cases have no verdict, what to do, and what that is about. Cases with the same reason and
// remedy share a note, unless they have advice of their own.
func describeProblems(cases []ci.Case) (notes []string) {
	var items [][]string // by note
	shared := map[string]int{}
	for _, c := range cases {
		text := "No verdict, because " + c.Problem.Reason + ". " + c.Problem.Remedy
		i, ok := shared[text]
		if !ok || c.Problem.WaiverAdvice() != "" {
			i, notes, items = len(notes), append(notes, text), append(items, nil)
			shared[text] = i
		}
		if item := c.ProblemItem(); item != "" {
			items[i] = append(items[i], item)
		}
	}
	for i, list := range items {
		if list != nil { // They come last, since a long note is cut.
			notes[i] += " (" + strings.Join(list, "; ") + ")"
		}
	}
	return notes
}

// advice returns the ways to a green night that need no fix. They are for the model, whose shards have journals.
func (m *merge) advice() []ci.NightAdvice {
	isCarried := func(e entry) bool { return e.isOpen() && slices.Contains(m.next.Files, foundDir+"/"+e.File) }
	if m.Corpus == "" || !slices.ContainsFunc(m.next.Findings, isCarried) || m.journals() == nil {
		return nil
	}
	corpus, found := cli.Quote(m.Corpus), cli.Quote(filepath.Join(m.Out, foundDir))
	return []ci.NightAdvice{{
		Text:    "If a rate or a cost has risen on purpose, record the baseline again and commit it",
		Command: "gyre corpus baseline --corpus " + corpus,
	}, {
		Text: "To leave the other findings unfixed, accept them and commit their files. " +
			"If their bug violates another property too, a later search reports that as new",
		Command: fmt.Sprintf("gyre replay --accept REASON %s && gyre corpus merge --into %s %[1]s", found, corpus),
	}}
}

func (m *merge) headline(outcome cli.Outcome, hasProblems bool) string {
	var parts []string
	switch {
	case outcome == cli.Holds:
		parts = append(parts, "passed", cli.Plural(len(m.shards), "shard")+" found nothing new")
	case hasProblems:
		parts = append(parts, "no verdict")
	}
	var counts [stale + 1]int
	for _, c := range m.changes {
		counts[c.kind]++
	}
	for kind, n := range counts {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, changeKind(kind)))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), m.report.Outcome())
}

// ran says how much the night has searched.
func (m *merge) ran() string {
	seeds, ended, planned := uint64(0), 0, max(len(m.shards), m.Count, 1)
	for _, s := range m.shards {
		seeds, planned = seeds+s.Seeds, max(planned, s.count)
		if s.Ended {
			ended++
		}
	}
	what := cli.Plural(int(seeds), "seed")
	if seeds == 0 && m.report.Tests { // Tests that fail or are deterministic count none.
		what = "The search"
	}
	text := fmt.Sprintf("%s ran on %s, and %d of %s finished.", what,
		describeNight(m.Now, m.Commit), ended, cli.Plural(planned, "shard"))
	if covered := m.subjects.Covered(m.journals()); covered != "" {
		text += " " + covered
	}
	if m.nights == 0 && m.Earlier != "" {
		text += " There is no record of an earlier night."
	}
	return text
}

func describeNight(t time.Time, commit string) string {
	if commit == "" {
		return t.UTC().Format(time.DateOnly)
	}
	return fmt.Sprintf("%s at %.8s", t.UTC().Format(time.DateOnly), commit)
}

// originOf says whether an edit has caused a finding.
func originOf(b *finding.Blame) string {
	switch {
	case b.IsKnown():
		return "It is " + b.String() + "."
	case b == nil:
		return "Whether an edit has caused it is not known."
	case b.Old:
		return fmt.Sprintf("No recent edit has caused it: %.8s has it too.", b.Base)
	}
	return "Whether an edit has caused it is not known: " + b.Inconclusive + "."
}
