package monitor

import (
	"fmt"
	"io"
	"maps"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// scrape returns the value of each metric by its name and the values of its labels.
func scrape(t *testing.T, m *Monitor) map[string]float64 {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(m)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]float64{}
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			name := family.GetName()
			for _, label := range metric.GetLabel() {
				name += " " + label.GetValue()
			}
			values[name] = metric.GetGauge().GetValue() + metric.GetCounter().GetValue()
		}
	}
	return values
}

func TestMetricsShowAlarmsAndTotals(t *testing.T) {
	m := New(oscillation.New(), nil)
	const newest = "gyre_log_newest_event_timestamp_seconds"
	if _, ok := scrape(t, m)[newest]; ok {
		t.Error("there is a newest event before the first")
	}
	// Two services had the name web, so their creates add up.
	for i, property := range []string{oscillation.NoSpin, oscillation.NoSpin, oscillation.NoOrphan} {
		m.alarms[alarm{oscillation.Place{Service: fmt.Sprint(i)}, property}] = oscillation.Finding{
			Names: oscillation.Place{Service: "web", Router: "er1", Host: "app"}, Creates: 10,
			Verdict: verdict.Verdict{Property: property, Status: verdict.Violated},
		}
	}
	m.counts.alarms, m.detector.Seen.Creates, m.detector.Seen.Deletes, m.newest = 3, 4, 5, time.UnixMilli(1500)
	m.Count(&eventlog.Log{Files: []*eventlog.File{
		{Lines: 9, Bad: []eventlog.Bad{{Reason: io.EOF, Lines: 4}, {Reason: io.EOF, Lines: 2, Lost: true}}},
		{Name: "a.log", Err: io.EOF},
	}})
	want := map[string]float64{
		"gyre_terminators_oscillating": 2, "gyre_terminators_missing": 0, "gyre_terminators_left_over": 1,
		"gyre_terminator_oscillation_creates app er1 web": 20, "gyre_oscillations_total": 3,
		"gyre_terminator_creates_total": 4, "gyre_terminator_deletes_total": 5, "gyre_terminators": 0,
		"gyre_log_lines_total": 9, "gyre_log_bad_lines_total EOF": 6, newest: 1.5,
		"gyre_log_unread_lines_total": 2, "gyre_log_unread_files": 1,
	}
	if got := scrape(t, m); !maps.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}

func TestCountAddsLinesAndRecountReplacesThem(t *testing.T) {
	m := New(oscillation.New(), nil)
	log := &eventlog.Log{Files: []*eventlog.File{{Lines: 5, Bad: []eventlog.Bad{{Reason: io.EOF, Lines: 2}}}}}
	for i, step := range []struct {
		count      func(*eventlog.Log)
		lines, bad uint64
	}{{m.Count, 5, 2}, {m.Count, 10, 4}, {m.Recount, 5, 2}} {
		step.count(log)
		if m.counts.lines != step.lines || m.counts.bad["EOF"] != step.bad {
			t.Errorf("step %d: %+v, want %d lines and %d bad ones", i, m.counts, step.lines, step.bad)
		}
	}
}
