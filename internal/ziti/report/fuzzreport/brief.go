package fuzzreport

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/replay"
)

// This file prints the short form of a campaign's result.

// maxKnown is the number of documented bugs that are described.
const maxKnown = 3

// documented returns the documented bugs that have occurred, the most frequent first.
func documented(r *fuzz.Result) []*fuzz.KnownFinding {
	bugs := slices.DeleteFunc(slices.Clone(r.Known), func(k *fuzz.KnownFinding) bool { return !k.First.IsDocumented() })
	slices.SortStableFunc(bugs, func(a, b *fuzz.KnownFinding) int { return cmp.Compare(b.Count, a.Count) })
	return bugs
}

// excused returns a line with the share of the seeds that are excused as known, and one for each of the most frequent
// bugs. It returns nil if no run has had a known violation.
func excused(r *fuzz.Result) []string {
	bugs := documented(r)
	if len(bugs) == 0 && len(unnamed(r)) == 0 {
		return nil
	}
	lines := []string{fmt.Sprintf("%d of %s (%.1f%%) excused by known causes", r.Excused, cli.Plural(int(r.Seeds), "seed"),
		100*float64(r.Excused)/float64(max(r.Seeds, 1)))}
	if others := r.Extras + uint64(r.Small.Runs); others > 0 {
		lines[0] += fmt.Sprintf("; the runs below are among all %d", r.Plays+others)
	}
	for _, k := range bugs[:min(len(bugs), maxKnown)] {
		bug := attribution.Named(k.First.Bug)
		lines = append(lines, fmt.Sprintf("%s: %s (%s)", cli.Plural(int(k.Count), "run"), bug.Title, bug.Name))
	}
	return lines
}

// unnamed returns a line for each kind of known failure that has no name.
func unnamed(r *fuzz.Result) (lines []string) {
	for _, k := range r.Known {
		if k.First.IsUnnamed {
			lines = append(lines, fmt.Sprintf("%s: %s in %s is known, but has no name: %s", cli.Plural(int(k.Count), "run"),
				k.First.Property, k.First.Label(), cmp.Or(k.File, "seed "+k.Seed.String())))
		}
	}
	return lines
}

// printUnnamed lists the known failures that have no name, since each may be a bug that nobody has documented.
func (p *Printer) printUnnamed(r *fuzz.Result) {
	label := "unnamed"
	for _, line := range unnamed(r) {
		p.printField(label, "%s", line)
		label = ""
	}
}

// withoutPassingTests returns the findings of a campaign, except those of regression tests that pass. They are no news.
func withoutPassingTests(r *fuzz.Result) []finding.Finding {
	return slices.DeleteFunc(slices.Clone(r.Verdict.Findings), func(f finding.Finding) bool {
		isOwn := func(test *replay.File) bool { return test.Finding.ID == f.ID }
		return f.State == finding.Fixed && slices.ContainsFunc(r.Tests, isOwn)
	})
}

// printKnown says how much the known causes excuse, and counts other known findings.
func (p *Printer) printKnown(r *fuzz.Result) {
	label, bugs, lines := "known", documented(r), excused(r)
	if len(bugs) > maxKnown {
		lines[0] += " (-v lists all)"
	}
	for _, line := range lines {
		p.printField(label, "%s", line)
		label = ""
	}
	inFiles := -len(bugs) - len(unnamed(r))
	for _, f := range r.Verdict.Findings {
		if f.State == finding.Known {
			inFiles++
		}
	}
	if inFiles > 0 {
		p.printField(label, "%s in files, accepted or recorded (-v lists them)", cli.Plural(inFiles, "finding"))
	}
}

// printUnresolved says how many passes rest on an excuse that could not be tested.
func (p *Printer) printUnresolved(r *fuzz.Result) {
	if r.Unresolved > 0 {
		p.printField("excused", "%s with harm whose excuse could not be tested", cli.Plural(int(r.Unresolved), "run"))
	}
}

// printTotals says how much the campaign has done.
func (p *Printer) printTotals(r *fuzz.Result) {
	text := fmt.Sprintf("%s, with %s in %s", seeds(r), cli.Plural(int(r.Plays), "run"), cli.Wall(r.Wall))
	if r.Resumed > 0 { // The time of the earlier runs is not known.
		text = fmt.Sprintf("%s, with %s in all", seeds(r), cli.Plural(int(r.Plays), "run"))
	}
	if r.Unknown > 0 {
		text += fmt.Sprintf(", of which %d left a property unknown", r.Unknown)
	}
	p.printField("seeds", "%s", text)
	p.printUnresolved(r)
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
		fmt.Fprintf(p.Out, "\ninterrupted: resume with %s\n", c.ResumeCommand())
	case r.News() > 0 && onlyRatesFail(r):
		say("Fix the model, and keep the files as regression tests. If every rise is intended, delete them and run: " +
			"gyre corpus baseline")
	case r.News() > 0 && !slices.ContainsFunc(r.Verdict.Findings, mayComeFromEdit):
		say("No edit needs to be reverted. To pass while a finding is being judged, add its file to the corpus and run: " +
			"gyre replay --accept REASON FILE")
	case r.News() > 0 && (hasTests || len(r.Regressions) > 0):
		say("Fix the model, and keep the files as regression tests. To leave a bug in it, run: " +
			"gyre replay --accept REASON FILE")
	case r.Verdict.Outcome() != cli.Holds:
	case len(withoutPassingTests(r)) == 0:
		fmt.Fprintf(p.Out, "\n%s\n", cli.Paint(p.Color, cli.Green, "nothing is violated"))
	case p.Newest && !p.Variant && len(c.Known) == 0:
		fmt.Fprintf(p.Out, "%s docs/openziti/open-bugs.md explains the known bugs.\n\n"+
			"search for longer:  gyre fuzz --for 10m --seed 1000000\n"+
			"see the old spin:   gyre run leader-spin -a 1.0.0\n"+
			"test your own code: gyre test ./... or gyre fuzz SCENARIO\n", cli.Paint(p.Color, cli.Green, "Nothing is new."))
	}
}

// onlyRatesFail reports whether a new baseline would cover all that fails the campaign. Otherwise the advice to delete
// the files would lose a bug that the next search may not find again.
func onlyRatesFail(r *fuzz.Result) bool {
	fails := func(f *fuzz.Finding) bool { return r.Lookup(f.Cause()).Fails }
	failsWithoutRise := func(test *replay.File) bool {
		hasItsSign := func(rise *baseline.Regression) bool { return rise.Sign() == test.Failure.Sign }
		return test.Failure != nil && test.Finding.Fails && !slices.ContainsFunc(r.Regressions, hasItsSign)
	}
	return len(r.Regressions) > 0 && !slices.ContainsFunc(r.Findings, fails) &&
		!slices.ContainsFunc(r.Tests, failsWithoutRise)
}

func isTest(f *fuzz.Finding) bool { return f.Entry != nil && f.Entry.IsTest() }

func mayComeFromEdit(f finding.Finding) bool { return f.Fails && (f.Blame == nil || !f.Blame.Old) }
