package baseline

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

// Extension ends the name of a file in which an earlier release has saved a regression.
const Extension = ".risen"

// Rule takes the place of the property in the reports of a regression.
const Rule = "baseline"

// A Regression is the finding for all rises of one sign.
type Regression struct {
	Algorithm string
	Rises     []Rise     // the most telling one first, and those of Effects last
	Example   *plan.Plan // a run that has the sign
	Effects   []string   // the other signs that have risen, and whose examples have this sign too
	File      string     // empty if it is not saved
	// Test is the regression test in File. It is nil if there is none, and for a file that ends in Extension.
	Test *corpusfile.Entry

	// Base says what a comparison with the base of the change has shown, and OnBase that the base has all the rises too.
	Base   string
	OnBase bool
}

// Regressions groups the rises of an algorithm by their sign.
func Regressions(algorithm string, rises []Rise) (all []*Regression) {
	bySign := map[string][]Rise{}
	for _, r := range rises {
		bySign[r.Sign] = append(bySign[r.Sign], r)
	}
	for _, sign := range slices.Sorted(maps.Keys(bySign)) {
		slices.SortStableFunc(bySign[sign], compareRises)
		all = append(all, &Regression{Algorithm: algorithm, Rises: bySign[sign], Example: bySign[sign][0].Example.Plan})
	}
	return all
}

// Sign returns what has become more frequent.
func (r *Regression) Sign() string { return r.Rises[0].Sign }

// OwnRises returns the rises without those of the effects.
func (r *Regression) OwnRises() []Rise {
	return slices.DeleteFunc(slices.Clone(r.Rises), func(rise Rise) bool { return rise.Sign != r.Sign() })
}

// SharesRunWith reports whether the example of r is also that of one of the rises of other.
func (r *Regression) SharesRunWith(other *Regression) bool {
	run := r.Example.String()
	return slices.ContainsFunc(other.OwnRises(), func(rise Rise) bool { return rise.Example.Plan.String() == run })
}

// Bucket names the regression in tables and CI reports.
func (r *Regression) Bucket() verdict.Bucket {
	return verdict.Bucket{Algorithm: r.Algorithm, Property: Rule, Class: r.Sign()}
}

// Cause identifies the finding.
func (r *Regression) Cause() string { return r.Bucket().String() }

// Title says what has got worse.
func (r *Regression) Title() string {
	what := "violates " + r.Sign()
	switch {
	case CostOf(r.Sign()) != nil:
		what = CostOf(r.Sign()).what
	case r.Sign() == Undecided:
		what = "leaves a property without a verdict"
	case r.Sign() == verdict.Fault:
		what = "fails an assertion"
	case attribution.Named(r.Sign()).Name != "":
		what = "fails as with " + r.Sign()
	}
	return r.Algorithm + " " + what + " more often than in the baseline"
}

// Command returns the command that runs the example, or "" if that is not saved.
func (r *Regression) Command() string {
	if r.File == "" {
		return ""
	}
	if r.Test != nil {
		return "gyre replay " + cli.Quote(r.File)
	}
	return fmt.Sprintf("gyre run %s -a %s --measure", cli.Quote(r.File), cli.Quote(r.Algorithm))
}

// Occurrence returns the regression as a failure of a campaign. Only a new baseline or the base excuses it.
func (r *Regression) Occurrence() finding.Occurrence {
	const maxCounts = 3
	o := finding.Occurrence{
		Cause: finding.Cause{Kind: r.Cause()}, Summary: r.Title(), File: r.File, Command: r.Command(),
		Base: r.Base, OnBase: r.OnBase,
	}
	rises := r.OwnRises()
	for _, rise := range rises[:min(len(rises), maxCounts)] {
		o.Counts = append(o.Counts, cli.Printable(rise.String()))
	}
	if more := len(rises) - maxCounts; more > 0 {
		o.Counts = append(o.Counts, fmt.Sprintf("and in %s more", cli.Plural(more, "group")))
	}
	if len(r.Effects) > 0 {
		o.Counts = append(o.Counts, "together with "+strings.Join(r.Effects, ", "))
	}
	return o
}

// A file that ends in Extension is a scenario whose first comments have the counts, as JSON.
const risePrefix = "# risen: "

type riseLine struct {
	Algorithm string `json:"algorithm"`
	Rise
}

// ReadRegression reads a file that ends in Extension.
func ReadRegression(path string) (*Regression, error) {
	text, err := corpus.Text(path)
	if err != nil {
		return nil, err
	}
	return ParseRegression(path, text)
}

// ParseRegression parses the text of a file that ends in Extension.
func ParseRegression(path, text string) (r *Regression, err error) {
	r = &Regression{File: path}
	for strings.HasPrefix(text, risePrefix) {
		var line string
		var read riseLine
		line, text, _ = strings.Cut(text[len(risePrefix):], "\n")
		if json.Unmarshal([]byte(line), &read) != nil || read.Sign == "" || read.Algorithm == "" {
			return nil, fmt.Errorf("%s:%d: the counts are damaged", path, len(r.Rises)+1)
		}
		r.Algorithm, r.Rises = read.Algorithm, append(r.Rises, read.Rise)
	}
	if len(r.Rises) == 0 {
		return nil, fmt.Errorf("%s:1: the file of a regression begins with %q", path, risePrefix)
	}
	if r.Example, err = plan.Parse(path, text); err != nil {
		return nil, err
	}
	for i := range r.Rises {
		r.Rises[i].Example.Plan = r.Example
	}
	return r, nil
}

// FindRegressions returns the files that ReadRegression reads in paths, which are files or directories.
func FindRegressions(paths []string) []string {
	isSaved := func(path string) bool { return IsSaved(finding.Inspect(path)) }
	found, _ := corpus.FindFunc(paths, isSaved) // Looking for corpus files reports the same errors.
	return slices.DeleteFunc(found, func(path string) bool { return !isSaved(path) })
}

// IsSaved reports whether a file is one that ReadRegression reads, even a damaged one.
func IsSaved(f finding.Listed) bool {
	return f.Is(finding.RisenRate, strings.HasSuffix(f.Path, Extension))
}
