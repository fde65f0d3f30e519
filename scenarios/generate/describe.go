package generate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/scenarios/plan"
)

// Distribution counts features of a set of scenarios. It shows what the generator never draws.
type Distribution struct {
	Plans       int
	Verbs       map[string]int // scenarios that have the directive
	Settings    map[string]int // scenarios that change it
	Controllers map[int]int    // scenarios with so many, spares included
	Routers     [4]int         // scenarios with 1, to 5, to 20, more
	Services    [4]int         // scenarios with 1, to 10, to 50, more
	Steps       [4]int         // scenarios with none, to 5, to 15, more
	Latency     int            // scenarios with a latency of their own
	Several     int            // scenarios with several controllers
	Toggles     int            // scenarios that create and delete one terminator often
}

// Add counts the features of one scenario: its directives, its settings and the size of its cluster.
func (d *Distribution) Add(p *plan.Plan) {
	if d.Verbs == nil {
		d.Verbs, d.Settings, d.Controllers = map[string]int{}, map[string]int{}, map[int]int{}
	}
	d.Plans++
	seen := map[string]bool{}
	for i := range p.Steps {
		if verb := p.Steps[i].Verb; !seen[verb] {
			seen[verb] = true
			d.Verbs[verb]++
		}
	}
	for _, s := range p.Settings {
		d.Settings[s.Name]++
	}
	services := 0
	for i := range p.Services {
		services += max(1, p.Services[i].Count)
	}
	d.Controllers[p.Controllers+p.Spares]++
	// The numbers are the upper bounds of the first three size classes.
	d.Routers[sizeClass(p.Routers, 1, 5, 20)]++
	d.Services[sizeClass(services, 1, 10, 50)]++
	d.Steps[sizeClass(len(p.Steps), 0, 5, 15)]++
	if len(p.Links) > 0 || slices.ContainsFunc(p.Settings, func(s plan.Setting) bool { return s.Name == "latency" }) {
		d.Latency++
	}
	if p.Controllers > 1 {
		d.Several++
	}
	if togglesByHand := seen["retire"] && seen["host"]; seen["toggle"] || togglesByHand {
		d.Toggles++
	}
}

// sizeClass returns 0 for n up to a, 1 up to b, 2 up to c, and 3 above that.
func sizeClass(n, a, b, c int) int {
	switch {
	case n <= a:
		return 0
	case n <= b:
		return 1
	case n <= c:
		return 2
	}
	return 3
}

// Missing returns the timed directives that no scenario has.
func (d *Distribution) Missing() []string {
	var missing []string
	for _, h := range plan.Directives() {
		if !h.Head && d.Verbs[h.Verb] == 0 {
			missing = append(missing, h.Verb)
		}
	}
	return missing
}

// String renders the distribution as a table of percentages, followed by the directives that never occurred.
func (d *Distribution) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "scenarios    %d: several controllers %s, high or mixed latency %s, frequent changes %s\n",
		d.Plans, d.percent(d.Several), d.percent(d.Latency), d.percent(d.Toggles))
	b.WriteString("controllers ")
	for _, n := range slices.Sorted(maps.Keys(d.Controllers)) {
		fmt.Fprintf(&b, " %d: %s", n, d.percent(d.Controllers[n]))
	}
	row := func(what string, counts [4]int, classes ...string) {
		fmt.Fprintf(&b, "\n%-12s", what)
		for i, n := range counts {
			fmt.Fprintf(&b, " %s: %s", classes[i], d.percent(n))
		}
	}
	row("routers", d.Routers, "1", "2-5", "6-20", "more")
	row("services", d.Services, "1", "2-10", "11-50", "more")
	row("directives", d.Steps, "0", "1-5", "6-15", "more")
	d.writeShares(&b, "faults", d.Verbs)
	d.writeShares(&b, "settings", d.Settings)
	if missing := d.Missing(); len(missing) > 0 {
		b.WriteString("\nnever        " + strings.Join(missing, ", "))
	}
	return b.String() + "\n"
}

// writeShares writes one labelled table row that gives, for each name in counts, its percentage of all scenarios,
// sorted by name and wrapped at 118 columns.
func (d *Distribution) writeShares(b *strings.Builder, label string, counts map[string]int) {
	const maxWidth = 118
	fmt.Fprintf(b, "\n%-12s", label)
	width := 13 // the label and the newline
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		word := name + ": " + d.percent(counts[name])
		if width+1+len(word) > maxWidth {
			fmt.Fprintf(b, "\n%12s", "")
			width = 12
		}
		b.WriteString(" " + word)
		width += 1 + len(word)
	}
}

// percent renders a part of the scenarios in per cent.
func (d *Distribution) percent(n int) string {
	return fmt.Sprintf("%d%%", (n*100+d.Plans/2)/max(1, d.Plans))
}
