package runreport

import (
	"fmt"

	"gyre/checker/gauge"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/model"
	"gyre/sim"
)

// measureJSON is the part of a run's JSON that --measure adds.
type measureJSON struct {
	Creates uint64   `json:"creates"` // requests
	Removes uint64   `json:"removes"` // terminators asked to be removed
	Busy    uint64   `json:"busy"`
	Refused uint64   `json:"refused"`
	Peak    uint64   `json:"peak_per_second"`
	Checked uint64   `json:"checked"`
	Log     uint64   `json:"log_entries"`
	Idle    uint64   `json:"idle_entries"`
	Missing spanJSON `json:"missing"`
	Dark    spanJSON `json:"dark"`
	Orphan  spanJSON `json:"orphan"`

	Gossip *gossipJSON `json:"gossip,omitempty"`
}

type spanJSON struct {
	LengthMS int64  `json:"length_ms"`
	FromMS   int64  `json:"from_ms"`
	Router   string `json:"router,omitempty"`
	Service  string `json:"service,omitempty"`
}

// toMeasureJSON converts the metrics of a run to their JSON form. It returns nil if the run was not measured.
func toMeasureJSON(r *gauge.Reading, names *model.Names) *measureJSON {
	if r == nil {
		return nil
	}
	span := func(s gauge.Span) spanJSON {
		j := spanJSON{LengthMS: s.Length.Milliseconds(), FromMS: sim.Duration(s.From).Milliseconds()}
		if s.Length > 0 {
			j.Router = names.Name(sim.Nodes, uint64(s.Router))
			j.Service = names.Name(model.ClassService, uint64(s.Service))
		}
		return j
	}
	return &measureJSON{
		r.Creates, r.Removes, r.Busy, r.Refused, r.Peak, r.Checked, r.Log, r.Idle,
		span(r.Missing), span(r.Dark), span(r.Orphan), gossipOf(r.Gossip),
	}
}

// measureLegend explains the columns of --measure.
func measureLegend() [][]string {
	return [][]string{
		{"creates, removes", "create requests of the routers, and terminators that they asked to remove"},
		{"busy, refused", "answers that said busy, and answers that refused otherwise"},
		{"peak", "the most requests of one router in a second"},
		{"checked", "terminators that controllers asked routers about"},
		{"log, idle", "log entries about terminators, and those of them that changed nothing"},
		{"missing", "longest time that a wanted terminator did not exist"},
		{"dark", "longest time that no client could reach a service that was up before"},
		{"orphan", "longest time that a terminator existed which its router did not host"},
	}
}

// printMeasures prints the table of metrics for --measure, one row for each run, and a legend. It prints nothing
// if the runs were not measured.
func (r *Report) printMeasures() {
	rows := [][]string{{"", "creates", "removes", "busy", "refused", "peak", "checked", "log", "idle", "missing",
		"dark", "orphan"}}
	for _, o := range r.Runs {
		m := o.Reading
		if m == nil {
			return
		}
		rows[0][0] = "seed " + o.Seed.String() // All runs of a report have the same.
		rows = append(rows, []string{
			Name(o.Algorithm), fmt.Sprint(m.Creates), fmt.Sprint(m.Removes), fmt.Sprint(m.Busy), fmt.Sprint(m.Refused),
			fmt.Sprintf("%d/s", m.Peak), fmt.Sprint(m.Checked), fmt.Sprint(m.Log), fmt.Sprint(m.Idle),
			formatSpan(m.Missing), formatSpan(m.Dark), formatSpan(m.Orphan),
		})
	}
	fmt.Fprintf(r.W, "%s\n%s\n", cli.LayOut(rows, cli.Width(cli.Unlimited), r.paintHead),
		cli.LayOut(measureLegend(), cli.Width(cli.PageWidth), nil))
	r.printGossip()
}

// formatSpan renders a duration to a tenth of a second.
func formatSpan(s gauge.Span) string {
	const tenth = 100 * sim.Millisecond
	if s.Length < tenth {
		return display.Time(s.Length)
	}
	return display.Time(s.Length / tenth * tenth)
}
