package page

import (
	"cmp"
	"html/template"
	"io"
	"slices"
	"strings"

	"gyre/internal/report/ci"
)

// Cases is the result of a campaign, a replay or a search in tests.
type Cases struct {
	*ci.Report
	Rules   []ci.Rule   // what each property says
	History *ci.History // how the campaign went; nil if there was none
	Earlier *ci.History // another campaign to compare with, or nil
}

// group has the violations of one property.
type group struct {
	ci.Rule
	Cases []*ci.Case
}

// openMost is how many violations are shown at full length from the start.
const openMost = 3

// Open reports whether a case is shown at full length from the start.
func (c *Cases) Open(x *ci.Case) bool {
	failed := 0
	for i := range c.Report.Cases {
		if c.Report.Cases[i].Status.Failed() {
			failed++
		}
	}
	return x.Status.Failed() && failed <= openMost
}

// Short returns the first part of what happened.
func (*Cases) Short(text string) string { return strings.SplitN(text, "; ", 2)[0] }

// Rest returns the other parts.
func (*Cases) Rest(text string) string {
	_, rest, _ := strings.Cut(text, "; ")
	return rest
}

// Violated returns the violations by property, the worst first.
func (c *Cases) Violated() []*group {
	var groups []*group
	for _, x := range c.Sorted() {
		if x.Status == ci.Holds {
			continue
		}
		at := slices.IndexFunc(groups, func(g *group) bool { return g.ID == x.Bucket.Property })
		if at < 0 {
			rule := ci.Rule{ID: x.Bucket.Property}
			if i := slices.IndexFunc(c.Rules, func(r ci.Rule) bool { return r.ID == rule.ID }); i >= 0 {
				rule = c.Rules[i]
			}
			at = len(groups)
			groups = append(groups, &group{Rule: rule})
		}
		groups[at].Cases = append(groups[at].Cases, x)
	}
	for _, g := range groups {
		slices.SortStableFunc(g.Cases, func(a, b *ci.Case) int {
			return cmp.Or(cmp.Compare(b.Status, a.Status), cmp.Compare(b.Runs, a.Runs))
		})
	}
	return groups
}

// Held returns the properties that nothing violated, by algorithm.
func (c *Cases) Held() [][2]string {
	var all [][2]string
	for _, x := range c.Report.Cases {
		if x.Status != ci.Holds {
			continue
		}
		at, what := slices.IndexFunc(all, func(h [2]string) bool { return h[0] == x.Bucket.Algorithm }), x.Name()
		if at < 0 {
			all = append(all, [2]string{x.Bucket.Algorithm, what})
		} else {
			all[at][1] += ", " + what
		}
	}
	return all
}

// WriteCases writes the result of a campaign, a replay or a search in tests: the violations by property, the worst
// first, how the campaign went, and what nothing violated.
func WriteCases(w io.Writer, c *Cases) error {
	style, code := file("style.css"), file("copy.js")
	return layout.ExecuteTemplate(w, "cases.html", struct {
		*Cases
		Title, Policy string
		Style         template.CSS
		Code          template.JS
	}{c, c.Tool, policy(style, code), template.CSS(style), template.JS(code)})
}
