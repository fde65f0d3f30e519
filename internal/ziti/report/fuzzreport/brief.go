package fuzzreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/fuzz"
)

// This file prints the short form of a campaign's result.

// maxKnown is the number of documented bugs that are described. The others are only named.
const maxKnown = 4

// printKnown lists the documented bugs that have occurred, the most frequent first, and counts other known findings.
func (p *Printer) printKnown(r *fuzz.Result) {
	var bugs []*fuzz.KnownFinding
	for _, k := range r.Known {
		if k.First.IsDocumented() {
			bugs = append(bugs, k)
		}
	}
	slices.SortStableFunc(bugs, func(a, b *fuzz.KnownFinding) int { return cmp.Compare(b.Count, a.Count) })
	label, described := "known", maxKnown
	if len(p.Config.Known) > 0 { // A gate is run again and again, by people who know them.
		described = 0
	}
	var others []string
	for i, k := range bugs {
		if i >= described {
			others = append(others, k.First.Bug)
			continue
		}
		p.printField(label, "%s of %s: %s", k.First.Bug, k.First.Algorithm, attribution.Named(k.First.Bug).Title)
		label = ""
	}
	if others != nil {
		text := "the documented bugs "
		if described > 0 {
			text = "and "
		}
		p.printField(label, "%s%s (-v describes them)", text, strings.Join(slices.Compact(others), ", "))
		label = ""
	}
	inFiles := -len(bugs)
	for _, f := range r.Verdict.Findings {
		if f.State == finding.Known {
			inFiles++
		}
	}
	if inFiles > 0 {
		p.printField(label, "%s in files, accepted or recorded (-v lists them)", cli.Plural(inFiles, "finding"))
	}
}

// printTotals says how much the campaign has done.
func (p *Printer) printTotals(r *fuzz.Result) {
	text := fmt.Sprintf("%s, with %s in %s", seeds(r), cli.Plural(int(r.Plays), "run"), cli.Wall(r.Wall))
	if r.Unknown > 0 {
		text += fmt.Sprintf(", of which %d left a property undecided", r.Unknown)
	}
	p.printField("seeds", "%s", text)
	if p.Config.Holds.Name != "" {
		p.printField("shared", "%s that cannot be told from those of %s", cli.Plural(int(r.Shared), "violation"),
			p.Config.Holds.Name)
	}
	if text := compared(r, p.Config); text != "" {
		p.printField("baseline", "%s", text)
	}
	if len(r.Tests) > 0 {
		p.printField("replayed", "%s", cli.Plural(len(r.Tests), "regression test"))
	}
}

// printNext says what the user can do about the result.
func (p *Printer) printNext(r *fuzz.Result) {
	c := p.Config
	say := func(text string) { fmt.Fprint(p.Out, cli.Hang(text, cli.Width(cli.PageWidth), 0)) }
	switch hasTests := slices.ContainsFunc(r.Findings, isTest) || len(r.Tests) > 0; {
	case r.Verdict.Interrupted && c.Corpus != "":
		fmt.Fprintf(p.Out, "\ninterrupted: resume with %s\n", Resume(c.Corpus))
	case r.News() > 0 && len(r.Regressions) > 0:
		say("Fix the model, and keep the files as regression tests. If the change is intended, delete them and run: " +
			"gyre corpus baseline")
	case r.News() > 0 && hasTests:
		say("Fix the model, and keep the files as regression tests. To leave a bug in it, run: " +
			"gyre replay --accept REASON FILE")
	case r.Verdict.Outcome() != cli.Holds:
	case len(r.Verdict.Findings) == 0:
		fmt.Fprintf(p.Out, "\n%s\n", cli.Paint(p.Color, cli.Green, "nothing is violated"))
	case p.Newest && !p.Variant && len(c.Known) == 0:
		fmt.Fprintf(p.Out, "%s docs/openziti/open-bugs.md explains the known bugs.\n\n"+
			"search for longer:  gyre fuzz --for 10m --seed 1000000\n"+
			"see the old spin:   gyre run leader-spin -a 1.0.0\n"+
			"test your own code: gyre test ./... or gyre fuzz SCENARIO\n", cli.Paint(p.Color, cli.Green, "Nothing is new."))
	}
}

func isTest(f *fuzz.Finding) bool { return f.Entry != nil && f.Entry.IsTest() }
