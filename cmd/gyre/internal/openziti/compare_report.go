package openziti

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/ranking"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// compareSchema is the version of the JSON of gyre compare. Fields may be added, but never change their meaning.
const compareSchema = "gyre.compare/1"

// A comparison is the two sides of gyre compare, and what it has found.
type comparison struct {
	Schema  string      `json:"schema"`
	Old     string      `json:"old"`
	New     string      `json:"new"`
	Outcome cli.Outcome `json:"outcome"`

	// At most one of these is set.
	*compare.Result
	Pair    *compare.Pair    `json:"pair,omitempty"`
	Ranking *ranking.Ranking `json:"ranking,omitempty"`

	// Cures says where each cured check still fails. Waived has the checks that the new side may break.
	Cures  []cure   `json:"cures,omitempty"`
	Waived []string `json:"waived,omitempty"`

	// Reach says which changed statements the runs have executed. It is measured only if no run differs.
	Reach *reach.Report `json:"reach,omitempty"`

	// Blame has the hunks that break the quickest of the runs that got worse. Event is where the runs of Pair part,
	// unless Blame has that.
	Blame *finding.Blame `json:"blame,omitempty"`
	Event *finding.Event `json:"event,omitempty"`

	Advice string `json:"advice,omitempty"`
	// Also is the comparison of the same edit in another algorithm. Its outcome is no worse than that of this one.
	Also *comparison `json:"also,omitempty"`

	before    compare.Side
	old       model.Algorithm // of the old side, unless the sides are two revisions
	algorithm model.Algorithm // of the new side
	set       []string        // settings of the new side
	base      *guilty.Base    // nil unless the sides are two revisions
	revision  *gitbase.Base
}

func (c *comparison) after() compare.Side {
	return judge.InProcess(c.algorithm, func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.Set = slices.Concat(o.Set, c.set)
		return play.Run(p, o)
	})
}

func (c *comparison) close() {
	if c.base != nil {
		c.base.Close()
	}
}

// render returns the comparison for a terminal and as Markdown.
func (c *comparison) render(color bool) (text, markdown string) {
	c.Schema, c.Advice = compareSchema, c.advice()
	switch {
	case c.Result != nil:
		text, markdown = c.Text(color), c.Markdown()
	case c.Ranking != nil:
		text, markdown = "\n"+c.Ranking.Text(), c.Ranking.Markdown()
	case c.Pair != nil:
		text = "\n" + c.Pair.Case.String() + "\n" + c.Pair.String()
		markdown = "```text" + text + "```\n"
	}
	cures := ""
	for _, cure := range c.Cures {
		cures += cure.String()
	}
	for _, paragraph := range []string{cures, c.cause(), c.waivers(), c.Advice} {
		if paragraph != "" {
			text, markdown = text+"\n"+paragraph, markdown+"\n```text\n"+paragraph+"```\n"
		}
	}
	heading := "old: " + c.Old + "; new: " + c.New
	text, markdown = cli.Hang(heading, cli.PageWidth, 2)+text, heading+"\n\n"+markdown
	if c.Also != nil { // The one that decides comes last, where a terminal keeps it in view.
		otherText, otherMarkdown := c.Also.render(color)
		text, markdown = otherText+"\n"+text, markdown+"\n"+otherMarkdown
	}
	return text, markdown
}

// print writes the summary and the output, and returns the error that sets the exit code.
func (f *compareFlags) print(w io.Writer, c *comparison) (err error) {
	color, _ := cli.Colorful(f.color) // The flag has been checked.
	text, markdown := c.render(color)
	if f.summary != "" {
		summary := reportfile.Output{Flag: "--summary", Path: f.summary, Kind: reportfile.Summary}
		err = summary.Save("## gyre compare\n\n" + markdown)
	}
	if f.json {
		err = errors.Join(err, json.NewEncoder(w).Encode(c))
	} else {
		fmt.Fprint(w, text)
	}
	if err != nil || c.Outcome == cli.Holds {
		return err
	}
	return cli.Exit(c.Outcome, nil)
}

// advice says what the result does not cover, or what to do next.
func (c *comparison) advice() string {
	isOfChecker := func(file string) bool {
		return strings.HasPrefix(file, "checker/") || strings.HasPrefix(file, "internal/zitibase/ledger/")
	}
	switch {
	case c.Pair != nil:
		k := c.Pair.Case
		save := ""
		if _, n := cutGrowth(k.Name); n > 0 { // Only compare knows larger forms.
			k.Name, save = "FILE", ",\nonce you have saved its scenario in FILE"
		}
		trace := command.Line([]string{"trace", k.Name, "--seed", k.Seed.String(), "-a", c.algorithm.Label()})
		if c.set != nil {
			trace += " --set " + cli.Quote(strings.Join(c.set, ","))
		}
		if c.base != nil || os.Getenv(rebuiltVariable) != "" {
			trace = "go tool " + trace
		}
		return "One pair is an example, and may differ by chance. The events of the new run" + save + ":\n  " + trace + "\n"
	case c.base == nil:
		return ""
	case c.Result == nil:
		return "Nothing was run, because both have the same model. --base compares a committed\n" +
			"edit, -a OLD,NEW two algorithms, and --without a release and its fixes.\n"
	case c.Differ == 0:
		return c.refactoringAdvice()
	case slices.ContainsFunc(c.base.Files, isOfChecker):
		return "The edit changes the checker, so the two sides were judged by different rules.\n"
	case c.Outcome != cli.Holds || c.algorithm.Name != model.Newest().Name:
		return ""
	}
	return proposalAdvice(slices.Concat(c.With(compare.Cured), c.With(compare.Saves)))
}

// proposalAdvice says how to keep an edit of the newest release that has made the given improvements.
func proposalAdvice(improved []compare.Row) string {
	if len(improved) == 0 {
		return ""
	}
	number := uint8(1)
	for _, p := range model.Proposals() {
		number = max(number, p.Number+1)
	}
	return fmt.Sprintf("Releases are frozen. To keep this fix, put it behind applies(model.Proposed(%d)),\n"+
		"and add its row to model/proposals.go, from which go test guards it:\n  {%[1]d, \"WHAT IT DOES\", %q, %q},\n",
		number, improved[0].Measure, improved[0].Scenario)
}
