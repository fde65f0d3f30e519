package runreport

import (
	"fmt"

	"gyre/checker/gauge"
	"gyre/internal/cli"
)

// gossipJSON is what --measure adds for a run with ziti-gossip.
type gossipJSON struct {
	Changes    uint64 `json:"changes"`
	Digests    uint64 `json:"digests"`
	Dropped    uint64 `json:"dropped"`
	Tombstones uint64 `json:"tombstones"`
	ApartMS    int64  `json:"apart_ms"`
}

func gossipOf(g *gauge.Gossip) *gossipJSON {
	if g == nil {
		return nil
	}
	return &gossipJSON{g.Changes, g.Digests, g.Dropped, g.Tombstones, g.Apart.Milliseconds()}
}

// printGossip prints the measurements of the runs with ziti-gossip, if there are any, and a legend.
func (r *Report) printGossip() {
	rows := [][]string{{"", "changes", "dropped", "digests", "tombstones", "apart"}}
	for _, o := range r.Runs {
		if g := o.Reading.Gossip; g != nil {
			rows = append(rows, []string{Name(o.Algorithm), fmt.Sprint(g.Changes), fmt.Sprint(g.Dropped),
				fmt.Sprint(g.Digests), fmt.Sprint(g.Tombstones), formatSpan(gauge.Span{Length: g.Apart})})
		}
	}
	if len(rows) == 1 { // There is only the heading.
		return
	}
	fmt.Fprintf(r.W, "%s\n%s\n", cli.LayOut(rows, cli.Width(cli.Unlimited), r.paintHead), cli.LayOut([][]string{
		{"changes, dropped", "messages with entries, and those of them that found a pool full"},
		{"digests", "lists of its entries that controllers sent to a router"},
		{"tombstones", "the most that one controller had"},
		{"apart", "longest time that controllers showed different terminators"},
	}, cli.Width(cli.PageWidth), nil))
}
