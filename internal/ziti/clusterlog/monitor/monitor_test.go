package monitor

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestAlarmIsRaisedAndClearedOnce: each terminator of a recording gives one notice when it begins to oscillate and
// one when it is at rest, also if the monitor is restarted in between.
func TestAlarmIsRaisedAndClearedOnce(t *testing.T) {
	for _, restart := range []bool{false, true} {
		var notices []string
		tell := func(n Notice) { notices = append(notices, fmt.Sprint(n.Cleared, " ", n.Finding.Names.Service)) }
		m := New(oscillation.New(), tell)
		n := 0
		for e := range eventlog.Open([]string{"../../../../examples/logs/twins"}, nil).Events() {
			n++
			if restart && n%500 == 0 {
				text, err := m.Save(map[uint64]int64{7: int64(n)}, func() []string { return []string{"a", "b"} })
				if err != nil {
					t.Fatal(err)
				}
				m = New(oscillation.New(), tell)
				if read, untold, err := m.Load([]byte(text + printedMark)); err != nil || read[7] != int64(n) ||
					!slices.Equal(untold, []string{"b"}) {
					t.Fatal(read, untold, err)
				}
				m.Tick()
			}
			m.Add(e)
		}
		began := len(notices)
		if metric(t, m, "gyre_terminators_oscillating") != 5 || metric(t, m, "gyre_terminators") != 10 {
			t.Error("the metrics do not say that 5 of 10 terminators oscillate")
		}
		m.evaluate(m.detector.To.Add(time.Hour))
		if metric(t, m, "gyre_terminators_oscillating") != 0 {
			t.Error("an hour later the metrics still say that something oscillates")
		}
		slices.Sort(notices)
		if began != 5 || len(notices) != 10 || len(slices.Compact(notices)) != 10 {
			t.Errorf("restart %v: %d notices before the end, all: %q", restart, began, notices)
		}
	}
}

// TestMissingTerminatorRaisesAlarm: a terminator that an operator has deleted gives a notice when the router does
// not create it again, and another when it does.
func TestMissingTerminatorRaisesAlarm(t *testing.T) {
	var notices []string
	m := New(oscillation.New(), func(n Notice) { notices = append(notices, fmt.Sprint(n.Cleared, " ", n.Finding.Text())) })
	at := time.Date(2026, 12, 17, 6, 0, 0, 0, time.UTC)
	change := func(minutes int, kind eventlog.Kind, author, source string) {
		m.Add(&eventlog.Event{Kind: kind, Time: at.Add(time.Duration(minutes) * time.Minute), Entity: eventlog.Terminators,
			ID:     "a",
			Author: eventlog.Author{Type: author, Name: "Ann"}, Source: source,
			Terminator: eventlog.Terminator{Service: "web", Router: "er1", Binding: "tunnel"}})
	}
	change(0, eventlog.Created, "router", "ctrl.channel")
	change(10, eventlog.Deleted, "identity", "rest")
	m.evaluate(at.Add(10*time.Minute + 30*time.Second))
	if len(notices) > 0 {
		t.Errorf("after half a minute: %q", notices)
	}
	m.evaluate(at.Add(12 * time.Minute))
	m.evaluate(at.Add(13 * time.Minute))
	if len(notices) != 1 || metric(t, m, "gyre_terminators_missing") != 1 {
		t.Errorf("after three minutes: %q", notices)
	}
	change(20, eventlog.Created, "router", "ctrl.channel")
	if len(notices) != 2 || !strings.HasPrefix(notices[1], "true no terminator for") ||
		metric(t, m, "gyre_terminators_missing") != 0 {
		t.Errorf("when it is back: %q", notices)
	}
}

// TestUnknownVerdictRaisesNoAlarm: a terminator that a router has deleted is missing, or an edit explains it that
// this log does not show. Such a question wakes nobody.
func TestUnknownVerdictRaisesNoAlarm(t *testing.T) {
	m := New(oscillation.New(), func(n Notice) { t.Errorf("%s: %s", n.Finding.Verdict.Status, n.Finding.Text()) })
	at := time.Date(2026, 12, 17, 6, 0, 0, 0, time.UTC)
	for i, kind := range []eventlog.Kind{eventlog.Created, eventlog.Deleted} {
		m.Add(&eventlog.Event{Kind: kind, Time: at.Add(time.Duration(i) * time.Minute), Entity: eventlog.Terminators, ID: "a",
			Author: eventlog.Author{Type: "router"}, Terminator: eventlog.Terminator{Service: "web", Router: "er1"}})
	}
	now := at.Add(time.Hour)
	questions := 0
	for range m.detector.MissingOrOrphaned(now) {
		questions++
	}
	m.evaluate(now)
	if questions != 1 {
		t.Errorf("%d questions, want 1", questions)
	}
}

// metric returns the value of a metric without labels.
func metric(t *testing.T, m *Monitor, name string) float64 {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(m)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == name {
			return f.GetMetric()[0].GetGauge().GetValue()
		}
	}
	t.Fatalf("there is no %s", name)
	return 0
}

// TestMetricNames: alert rules, dashboard and documentation use only metrics that exist.
func TestMetricNames(t *testing.T) {
	descriptions := make(chan *prometheus.Desc, 100)
	New(oscillation.New(), nil).Describe(descriptions)
	close(descriptions)
	var have []string
	for d := range descriptions {
		have = append(have, regexp.MustCompile(`fqName: "(\w+)"`).FindStringSubmatch(d.String())[1])
	}
	files := []string{"deploy/prometheus-rules.yaml", "deploy/grafana.json", "docs/openziti/checking-logs.md"}
	for _, file := range files {
		text, err := os.ReadFile("../../../../" + file)
		if err != nil {
			t.Fatal(err)
		}
		used := regexp.MustCompile(`gyre_\w+`).FindAllString(string(text), -1)
		if len(used) == 0 {
			t.Errorf("%s uses no metric", file)
		}
		for _, name := range used {
			if !slices.Contains(have, name) {
				t.Errorf("%s uses %s, which does not exist", file, name)
			}
		}
	}
}

// TestResumeFromOlderState: the monitor resumes from a state of an earlier program, and repeats nothing of what
// that has told.
func TestResumeFromOlderState(t *testing.T) {
	text, err := os.ReadFile("testdata/state-2") // saved at 06:40
	if err != nil {
		t.Fatal(err)
	}
	var notices []string
	m := New(oscillation.New(), func(n Notice) { notices = append(notices, n.Finding.Names.String()) })
	if _, untold, err := m.Load(text); err != nil || len(untold) > 0 {
		t.Fatal(untold, err)
	}
	known := len(m.alarms)
	m.Tick()
	if known != 3 || len(notices) > 0 {
		t.Errorf("%d alarms in the state, told again: %q", known, notices)
	}
	for e := range eventlog.Open([]string{"../../../../examples/logs/twins/events-ctrl1.log.gz"}, nil).Events() {
		if e.Time.After(m.detector.To) {
			m.Add(e)
		}
	}
	if len(notices)+known != 5 {
		t.Errorf("%d alarms in the state, and later %q; want 5 in all", known, notices)
	}
}

// TestScrapeIsSafeDuringUpdates: whoever scrapes the metrics while events come waits for the event that is being
// taken. Without the lock, go test -race says so, and so does a map that is read while it is written.
func TestScrapeIsSafeDuringUpdates(t *testing.T) {
	m := New(oscillation.New(), func(Notice) {})
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range 200 {
			m.Collect(make(chan prometheus.Metric, 1000))
		}
	}()
	at := time.Date(2026, 12, 17, 6, 0, 0, 0, time.UTC)
	for n := 0; ; n++ {
		select {
		case <-done:
			return
		default:
		}
		kind := []eventlog.Kind{eventlog.Created, eventlog.Deleted}[n%2]
		m.Add(&eventlog.Event{Kind: kind, Time: at.Add(time.Duration(n) * time.Second), Entity: eventlog.Terminators,
			ID: "a", Author: eventlog.Author{Type: "router"}, Source: "ctrl.channel",
			Terminator: eventlog.Terminator{Service: fmt.Sprint("web", n/2%50), Router: "er1", Binding: "tunnel"}})
	}
}
