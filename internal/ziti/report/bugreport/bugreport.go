// Package bugreport writes the report on a documented bug that a maintainer of OpenZiti would want, as Markdown. The
// prose comes from the catalogue; the diagram and all figures come from runs.
package bugreport

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strings"

	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/report/sequence"
	"gyre/internal/ziti/study/catalogue"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios"
)

// A report is the text that has been written so far.
type report struct {
	strings.Builder
	bug *catalogue.OpenBug
	run *catalogue.Demonstration // nil if no scenario demonstrates the bug
}

// Markdown returns the report on a bug. It fails if the bug's scenario contradicts the catalogue.
func Markdown(ctx context.Context, bug *catalogue.OpenBug, budget Budget) (text string, err error) {
	r := &report{bug: bug}
	r.paragraph("# " + bug.Title)
	if bug.Withdrawn != "" {
		r.paragraph("**Withdrawn: do not report this to OpenZiti.** " + bug.Withdrawn)
		r.list("Preconditions in the model", bug.Preconditions)
		r.source()
		return r.finish(), nil
	}
	if bug.Shows != "" {
		if r.run, err = catalogue.Demonstrate(bug); err != nil {
			return "", err
		}
	}
	if bug.IsFixed() {
		r.paragraph("**Fixed in " + bug.FixedIn() + ": do not report this to OpenZiti.** What follows describes " +
			"the versions before the fix.")
	}
	r.paragraph(bug.Symptom)
	if bug.Deliberate != "" {
		r.paragraph("**This is a deliberate design with a cost, and no mistake.** " + bug.Deliberate)
	}
	r.summary()
	r.list("Preconditions", bug.Preconditions)
	r.source()
	r.realCluster()
	r.scenario()
	if err := r.fix(ctx, budget); err != nil {
		return "", err
	}
	r.list("Related issues and commits", bug.Upstream)
	for _, part := range bug.Parts() {
		r.part(part)
	}
	return r.finish(), nil
}

// issue matches a reference to an issue or pull request, such as ziti#4156.
var issue = regexp.MustCompile(`\b(ziti|edge|fabric|sdk-golang)#(\d+)`)

// paragraph adds a block of Markdown, unless it is empty.
func (r *report) paragraph(text string) {
	text = strings.TrimSpace(text)
	if text != "" {
		r.WriteString(issue.ReplaceAllString(text, "[$0](https://github.com/openziti/$1/issues/$2)") + "\n\n")
	}
}

func (r *report) code(language, text string) {
	fmt.Fprintf(r, "```%s\n%s\n```\n\n", language, strings.TrimSpace(text))
}

// list adds a section that consists of a list, unless that is empty.
func (r *report) list(heading string, items []string) {
	if len(items) > 0 {
		r.paragraph("## " + heading)
		r.paragraph("- " + strings.Join(items, "\n- "))
	}
}

func (r *report) finish() string {
	r.paragraph("---")
	method := "Gyre simulates a model that was written from OpenZiti's source, and runs none of its code."
	if r.bug.RealCode {
		method = "Gyre runs OpenZiti's controllers and routers with a simulated clock and network."
	}
	r.paragraph(fmt.Sprintf("Written by `gyre report %s`; names of the form S01 are other entries of Gyre's catalogue. "+
		"%s A language model has read the source and written this text.", r.bug.Name, method))
	return strings.TrimSuffix(r.String(), "\n")
}

// part describes a bug that was split off this one.
func (r *report) part(bug *catalogue.OpenBug) {
	r.paragraph("## Split off as " + bug.Name + ": " + bug.Title)
	r.paragraph(bug.Symptom + " `gyre report " + bug.Name + "` has the details.")
	r.paragraph("- **Versions:** " + versions(bug))
}

func (r *report) summary() {
	evidence := "read in the source"
	if r.run != nil {
		evidence += ", and reproduced in a model"
	} else if r.bug.RealCode {
		evidence += ", and reproduced with OpenZiti's own code in virtual time"
	}
	switch {
	case r.bug.Seen == "":
		evidence += "; not tried on a real cluster"
	case r.bug.Unconfirmed:
		evidence += "; a trial on a real cluster has not confirmed it"
	default:
		evidence += "; seen on a real cluster"
	}
	lines := []string{"- **Versions:** " + versions(r.bug), "- **Evidence:** " + evidence + "."}
	if r.bug.Upstream == nil {
		lines = append(lines, "- **Related issues:** "+relatedIssue(r.bug)+".")
	}
	r.paragraph(strings.Join(lines, "\n"))
}

// relatedIssue returns the issue that package facts has for a bug whose entry cites none.
func relatedIssue(bug *catalogue.OpenBug) string {
	for _, entry := range bug.Facts {
		if f := facts.Of(entry.ID); f.Issue != "none" {
			return f.Issue
		}
	}
	return "none is known, but the issues were not searched"
}

func versions(bug *catalogue.OpenBug) string {
	var parts []string
	for _, entry := range bug.Facts {
		fact := facts.Of(entry.ID)
		if entry.Of != "" {
			parts = append(parts, fact.Span()+" ("+entry.Of+")")
		} else {
			parts = append(parts, fact.Span())
		}
	}
	if parts == nil {
		return strings.TrimSpace("the commits that are linked below. Older versions were not checked. " + bug.Versions)
	}
	status := "Fixed in " + bug.FixedIn()
	if read := facts.Read("ziti"); bug.IsOpen() {
		status = "Still in " + read.Newest + ", as of " + read.Day
	}
	return strings.TrimSpace(fmt.Sprintf("%s. %s. %s", strings.Join(parts, "; "), status, bug.Versions))
}

func (r *report) source() {
	r.paragraph("## The deciding lines")
	var items []string
	for i, l := range r.bug.Source {
		place := fmt.Sprintf("%s:%d-%d", l.Path, l.First, l.Last)
		if l.Repository != "ziti" {
			place = l.Repository + "/" + place
		}
		items = append(items, fmt.Sprintf("%d. %s ([`%s`](%s))", i+1, l.What, place, l.Permalink()))
	}
	r.paragraph(strings.Join(items, "\n"))
}

func (r *report) realCluster() {
	if r.bug.Steps == "" {
		return
	}
	r.paragraph("## On a real cluster")
	r.paragraph(r.bug.Steps)
	if r.bug.Seen == "" {
		r.paragraph("These steps follow from the source, and have not been tried.")
		return
	}
	r.paragraph("**Observed** in December 2026, on one machine with default settings: " + r.bug.Seen)
}

func (r *report) scenario() {
	r.paragraph("## In the simulation")
	text, _ := scenarios.AtPath(r.bug.Scenario)
	text, _, _ = strings.Cut(text, "\nexpect ")
	if _, story, ok := strings.Cut(text, "\n#\n"); ok { // The first paragraph is a title.
		text = story
	}
	r.code("text", text)
	command := r.bug.Command()
	if r.run != nil && r.run.HasOtherSeed {
		command += " --seed " + r.run.Buggy.Seed.String()
	}
	command = "`" + command + "` runs this scenario. "
	if r.run == nil {
		r.paragraph(command + r.bug.NotShown)
		return
	}
	r.paragraph(command + "The diagram is drawn from that run, and follows one service. Times are virtual, and " +
		"t1, t2, … are terminator ids.")
	subject, at := r.run.Harm()
	r.code("mermaid", sequence.Mermaid(r.run.Buggy, subject, at))
	r.paragraph(r.bug.Undrawn)
}

func (r *report) fix(ctx context.Context, budget Budget) error {
	text, isModelled := r.bug.Fix, false
	for _, c := range model.SuspectCures() {
		if c.Suspect.String() == r.bug.FixName() {
			text, isModelled = cmp.Or(text, "With the fix, "+c.Cure+"."), true
		}
	}
	if text == "" {
		return nil
	}
	if r.bug.IsFixed() {
		r.paragraph("## OpenZiti's fix")
	} else {
		r.paragraph("## Proposed fix")
	}
	r.paragraph(text)
	if r.bug.Drawback != "" {
		r.paragraph("**Limits:** " + r.bug.Drawback)
	}
	switch {
	case !isModelled:
		r.paragraph("Gyre has not tested the fix.")
		return nil
	case r.bug.IsFixed():
		r.paragraph(fmt.Sprintf("In the model, `--without %s` applies it to a version that lacks it.", r.bug.FixName()))
	default:
		r.paragraph(fmt.Sprintf("The fix was tested in the model only, where `--without %s` applies it.", r.bug.FixName()))
	}
	if r.run != nil {
		r.effect()
	}
	err := r.evidence(ctx, budget)
	r.outages()
	return err
}

// effect adds a table that compares the scenario's runs without and with the fix.
func (r *report) effect() {
	buggy, fixed, shows := r.run.Buggy, r.run.Fixed, r.bug.Shows
	table := "| in the scenario | " + r.columns()[0] + " | with the fix |\n|---|--:|--:|\n"
	if compare.CostNamed(shows) == nil { // Demonstrate has checked both verdicts.
		table += fmt.Sprintf("| Gyre's check `%s` | violated | holds |\n", shows)
	}
	for name := range strings.FieldsSeq("missing-ms outage-ms orphan-ms creates removes refusals checks writes") {
		cost := compare.CostNamed(name)
		title := cost.Title
		if cost.Span != nil {
			title = "longest " + title
		} else if r.run.SkipsStart() {
			title += " from the first step on"
		}
		before, after := cost.Format(r.run.Cost(cost, buggy)), cost.Format(r.run.Cost(cost, fixed))
		if before != after {
			table += fmt.Sprintf("| %s | %s | %s |\n", strings.ToUpper(title[:1])+title[1:], before, after)
		}
	}
	r.paragraph(table)
}
