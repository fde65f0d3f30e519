package page

import (
	"cmp"
	"html/template"
	"io"
	"slices"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/report/ci"
)

// Cases is the result of a campaign, a replay or a search in tests.
type Cases struct {
	*ci.Report
	Rules   []ci.Rule         // what each property says
	History *campaign.History // how the campaign went; nil if there was none
	Earlier *campaign.History // another campaign to compare with, or nil
}

// propertyGroup has the violations of one property.
type propertyGroup struct {
	ci.Rule
	Cases []*ci.Case
}

// maxExpanded is the largest number of failures for which the page starts with all of them expanded.
const maxExpanded = 3

// StartsExpanded reports whether a case is expanded when the page opens. Failures are, unless there are too many.
func (c *Cases) StartsExpanded(x *ci.Case) bool {
	failed := 0
	for i := range c.Report.Cases {
		if c.Report.Cases[i].Status.Failed() {
			failed++
		}
	}
	return x.Status.Failed() && failed <= maxExpanded
}

// FirstClause returns the part of a description before the first semicolon.
func (*Cases) FirstClause(text string) string { return strings.SplitN(text, "; ", 2)[0] }

// OtherClauses returns the part of a description after the first semicolon.
func (*Cases) OtherClauses(text string) string {
	_, rest, _ := strings.Cut(text, "; ")
	return rest
}

// Violated groups the cases that do not hold by property. The groups, and the cases in each, are ordered worst
// status first. Among equals, the case with more runs comes first.
func (c *Cases) Violated() []*propertyGroup {
	var groups []*propertyGroup
	for _, result := range c.Sorted() {
		if result.Status == ci.Holds || result.Problem != nil {
			continue
		}
		at := slices.IndexFunc(groups, func(g *propertyGroup) bool { return g.ID == result.Bucket.Property })
		if at < 0 {
			rule := ci.Rule{ID: result.Bucket.Property}
			if i := slices.IndexFunc(c.Rules, func(r ci.Rule) bool { return r.ID == rule.ID }); i >= 0 {
				rule = c.Rules[i]
			}
			at = len(groups)
			groups = append(groups, &propertyGroup{Rule: rule})
		}
		groups[at].Cases = append(groups[at].Cases, result)
	}
	for _, g := range groups {
		slices.SortStableFunc(g.Cases, func(a, b *ci.Case) int {
			return cmp.Or(ci.Compare(a, b), cmp.Compare(b.Runs, a.Runs))
		})
	}
	return groups
}

// Held returns a pair for each algorithm: its name, and a comma-separated list of the properties that no run
// violated.
func (c *Cases) Held() [][2]string {
	var all [][2]string
	for _, result := range c.Report.Cases {
		if result.Status != ci.Holds {
			continue
		}
		// For a case that holds, the name is that of its property.
		what := result.Name()
		at := slices.IndexFunc(all, func(h [2]string) bool { return h[0] == result.Bucket.Algorithm })
		if at < 0 {
			all = append(all, [2]string{result.Bucket.Algorithm, what})
		} else {
			all[at][1] += ", " + what
		}
	}
	return all
}

// Passed returns the cases that hold.
func (c *Cases) Passed() []*ci.Case {
	return slices.DeleteFunc(c.Sorted(), func(x *ci.Case) bool { return x.Status != ci.Holds })
}

// HasExhaustive reports whether some test was searched exhaustively.
func (c *Cases) HasExhaustive() bool {
	return slices.ContainsFunc(c.Report.Cases, func(x ci.Case) bool { return x.Exhaustive != nil })
}

// WriteCases writes the HTML report of a campaign or a replay: the violations by property, the campaign's progress, and
// the properties that hold. For Go tests, the report shows each failing schedule beside a passing one, and lists the
// tests that pass.
func WriteCases(w io.Writer, c *Cases) error {
	style, code := readAsset("style.css"), readAsset("copy.js")
	name := "cases.html"
	if c.Tests {
		name = "tests.html"
	}
	return layout.ExecuteTemplate(w, name, struct {
		*Cases
		Title, Policy string
		Style         template.CSS
		Code          template.JS
	}{c, c.Tool, contentSecurityPolicy(style, code), template.CSS(style), template.JS(code)})
}
