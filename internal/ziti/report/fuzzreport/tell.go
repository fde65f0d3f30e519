// Package fuzzreport says what has come of a campaign: as text, as JSON, and for CI.
package fuzzreport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign"
	"gyre/internal/ziti/corpus"
	"gyre/sim"
)

// Printer prints the progress and the result of a campaign.
type Printer struct {
	Config  *campaign.Config
	Color   bool
	JSON    bool
	Verbose bool
	Newest  bool // only what may still change is played, and nobody has asked for so few
	Variant bool // the algorithms have bugs or cures of their own
	Out     io.Writer
	Live    *cli.Live

	events uint64 // and plays, of earlier runs of the campaign: the rates leave them out
	plays  uint64
	base   bool
}

// Head prints what the campaign plays and how long it lasts.
func (p *Printer) Head() {
	c := p.Config
	what := "generated plans"
	if c.Scenario != nil {
		what = "variations of " + c.Scenario.Name
	}
	end := ""
	if c.Strategy == "sweep" && c.Scenario != nil {
		what = "disturbances of " + c.Scenario.Name
		end = "each once"
	}
	if c.Count > 0 {
		end = fmt.Sprintf("%d seeds", c.Count)
		if c.For > 0 {
			end += ", at most " + c.For.String()
		}
	} else if c.For > 0 {
		end = c.For.String()
	}
	if c.For > 0 && c.Shrink >= 0 {
		end += fmt.Sprintf(" and up to %s more for shrinking", cli.Wall(c.Grace()))
	}
	p.say("fuzz", "%s from seed %s, %s, strategy %s, %d workers", what, c.First, end, c.Strategy, c.Workers)
	if p.Newest {
		p.say("plays", "%s and %s (-a all plays the older releases, too)", c.Algorithms[0].Name, c.Algorithms[1].Name)
	}
	p.say("model", "OpenZiti (gyre fuzz SCENARIO plays your own program: see gyre build --help)")
	p.say("corpus", "%s", cmp.Or(c.Corpus, nothingSaved))
}

// nothingSaved is said of a campaign without a corpus.
const nothingSaved = "nothing is saved (gyre fuzz --corpus FOLDER keeps the findings)"

// Saved says what is left of a campaign that ends at once.
func Saved(dir string) string {
	if dir == "" {
		return nothingSaved
	}
	return "what was found is saved, " + Resume(dir) + " goes on"
}

// goneText says why a finding of an earlier run is gone.
const goneText = "the model was corrected since, and does not violate it any more"

// say prints a sentence under a keyword, wrapped on a terminal.
func (p *Printer) say(keyword, format string, args ...any) {
	fmt.Fprintf(p.Out, "%-8s %s", keyword, cli.Hang(fmt.Sprintf(format, args...), cli.Width(cli.Unlimited), 9))
}

// Found prints a new finding.
func (p *Printer) Found(f *campaign.Finding) {
	p.Live.Clear()
	if p.JSON {
		_ = json.NewEncoder(p.Out).Encode(findingOf(f))
		return
	}
	b := f.Bucket
	text := fmt.Sprintf("%s, seed %s, %s %s", b, f.Seed, cli.Plural(len(f.Plan.Steps), "directive"),
		cmp.Or(f.File, "not saved"))
	kind, color := "new", "1;31"
	if f.Gone {
		kind, color = "gone", "2"
	}
	fmt.Fprintf(p.Out, "%s %s", cli.Paint(p.Color, color, kind), cli.Hang(text, cli.Width(cli.Unlimited), len(kind)+1))
}

// Progress updates the progress line.
func (p *Printer) Progress(r *campaign.Result) {
	if !p.base { // the rates leave out what earlier runs did
		p.base = true
		if r.Resumed > 0 {
			p.events, p.plays = r.Events, r.Plays
		}
	}
	p.Live.Show(func() string { return p.line(r) })
}

func (p *Printer) line(r *campaign.Result) string {
	done, all := r.Seeds, r.Total
	share := 0.0
	switch {
	case all > 0:
		share = float64(done) / float64(all)
	case p.Config.For > 0:
		share = min(1, float64(r.Wall)/float64(p.Config.For))
	}
	count := fmt.Sprint(done)
	if all > 0 {
		count += "/" + fmt.Sprint(all)
	}
	states := 0
	for _, n := range r.Coverage {
		states += n
	}
	seconds := max(r.Wall.Seconds(), 0.001)
	return fmt.Sprintf("%s  %s seeds  %.1f plans/s  %s events/s  %s virtual  %d transitions  %d new, %d known",
		cli.Bar(share), count, float64(r.Plays-p.plays)/seconds, short(float64(r.Events-p.events)/seconds),
		hours(r.Virtual), states, len(r.Findings), len(r.Known))
}

// short renders a large number in few digits.
func short(x float64) string {
	switch {
	case x >= 1e6:
		return fmt.Sprintf("%.2fM", x/1e6)
	case x >= 1e3:
		return fmt.Sprintf("%.0fk", x/1e3)
	}
	return fmt.Sprintf("%.0f", x)
}

func hours(d sim.Duration) string { return strconv.FormatInt(int64(d/sim.Hour), 10) + "h" }

// Summary prints the totals and the findings.
func (p *Printer) Summary(r *campaign.Result) {
	seconds := max(r.Wall.Seconds(), 0.001)
	fmt.Fprintln(p.Out)
	before := ""
	if r.Resumed > 0 {
		before = fmt.Sprintf(", %d of them done before", r.Resumed)
	}
	p.say("seeds", "%d%s", r.Seeds, before)
	p.say("plans", "%d, %.1f/s, %s events/s, %s virtual in %s", r.Plays, float64(r.Plays-p.plays)/seconds,
		short(float64(r.Events-p.events)/seconds), hours(r.Virtual), cli.Wall(r.Wall))
	p.say("twice", "%d played again and compared", r.Twice)
	p.say("unknown", "%d without a verdict on something, %d with a directive that could not be carried out", r.Unknown,
		r.Skipped)
	if p.Config.Holds.Name != "" {
		p.say("shared", "%d violations that cannot be told from those of %s", r.Shared, p.Config.Holds.Name)
	}
	for i, a := range p.Config.Algorithms {
		p.say("states", "%d transitions of %s", r.Coverage[i], a.Name)
	}
	if p.Verbose {
		fmt.Fprintf(p.Out, "\n%s", &r.Drawn)
	}
	p.table(r)
	if p.Config.Corpus == "" {
		fmt.Fprintf(p.Out, "\n%s\n", nothingSaved)
		return
	}
	p.unsaved(r)
	if r.Interrupted {
		fmt.Fprintf(p.Out, "\ninterrupted: go on with %s\n", Resume(p.Config.Corpus))
	}
}

// table lists the findings, new ones first, and says which are not shrunk.
func (p *Printer) table(r *campaign.Result) {
	rows := [][]string{{"", "runs", "algorithm", "property", "rung", "size", "seed", "class", "file"}}
	large, gone := 0, 0
	for _, f := range r.Findings {
		b, size := f.Bucket, fmt.Sprint(len(f.Plan.Steps))
		kind := "new"
		if f.Gone {
			kind = "gone"
			gone++
		} else if !f.Shrunk && f.File != "" && p.Config.Shrink >= 0 {
			size += " not shrunk"
			large++
		}
		rows = append(rows, []string{kind, fmt.Sprint(f.Count), b.Algorithm, b.Property, b.Rung, size, f.Seed.String(),
			b.Class, f.File})
	}
	for _, b := range knownBuckets(r) {
		rows = append(rows, []string{"known", fmt.Sprint(r.Known[b]), b.Algorithm, b.Property, b.Rung, "", "", b.Class,
			r.Files[b]})
	}
	if len(rows) == 1 {
		fmt.Fprintf(p.Out, "\n%s\n", cli.Paint(p.Color, "32", "nothing is violated"))
		return
	}
	fmt.Fprintf(p.Out, "\n%s", cli.LayOut(rows, cli.Width(cli.Unlimited), func(row, column int, cell string) string {
		return cli.Paint(p.Color && (row == 0 || column == 0), map[bool]string{true: "2", false: "1"}[row == 0], cell)
	}))
	if gone > 0 {
		fmt.Fprintf(p.Out, "\n%s gone: %s\n", cli.Plural(gone, "finding"), goneText)
	}
	there := slices.IndexFunc(r.Findings, func(f *campaign.Finding) bool { return !f.Gone && f.File != "" })
	if !p.Variant && there >= 0 {
		fmt.Fprintf(p.Out, "\nto see the first in every version, type: gyre run %s\n", cli.Quote(r.Findings[there].File))
	}
	if large > 0 && p.Config.Corpus != "" {
		why := "the time was over"
		if r.Interrupted {
			why = "it was interrupted"
		}
		fmt.Fprintf(p.Out, "\n%s not shrunk: %s\nto shrink all, type: %s\n"+
			"to shrink one, type: gyre shrink FILE\n", cli.Plural(large, "finding"), why, Resume(p.Config.Corpus))
	}
}

// unsaved prints the plans of findings that could not be saved, so that they are not lost.
func (p *Printer) unsaved(r *campaign.Result) {
	for _, f := range r.Findings {
		if f.File == "" {
			fmt.Fprintf(p.Out, "\nnot saved: %s, seed %s: %s\n%s", f.Bucket, f.Seed, f.Text, f.Plan)
		}
	}
}

func knownBuckets(r *campaign.Result) []verdict.Bucket {
	return slices.SortedFunc(maps.Keys(r.Known), func(a, b verdict.Bucket) int {
		return strings.Compare(a.String(), b.String())
	})
}

// Resume returns the command line that resumes the campaign in a corpus folder.
func Resume(dir string) string {
	if dir == corpus.Dir {
		return "gyre fuzz --resume"
	}
	return "gyre fuzz --resume --corpus " + cli.Quote(dir)
}

// Exit returns the exit code of a campaign. Faults of Gyre and nondeterminism count more than findings.
func Exit(r *campaign.Result) error {
	for _, f := range r.Findings {
		if f.Bucket.Property == verdict.Fault && r.Diverged == "" && !f.Gone {
			return cli.Exit(cli.Fault, fmt.Errorf("fault in Gyre itself, seed %s, %s: %s", f.Seed, f.Bucket.Algorithm, f.Text))
		}
	}
	switch {
	case r.Diverged != "":
		return cli.Exit(cli.Diverged, errors.New("nondeterminism: "+r.Diverged))
	case r.Interrupted:
		return cli.Exit(cli.Interrupted, nil)
	case r.News() > 0:
		return cli.Exit(cli.Violated, nil)
	}
	return nil
}
