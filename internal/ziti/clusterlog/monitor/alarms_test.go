package monitor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

func TestOscillationEndsAfterTenPeriodsAndAtLeastAMinute(t *testing.T) {
	last := time.Unix(1e9, 0)
	for period, quiet := range map[time.Duration]time.Duration{time.Second: time.Minute, time.Minute: 10 * time.Minute} {
		f := &oscillation.Finding{To: last, Period: period,
			Verdict: verdict.Verdict{Property: oscillation.NoSpin, Status: verdict.Violated}}
		if hasEnded(f, last.Add(quiet)) || !hasEnded(f, last.Add(quiet+1)) {
			t.Errorf("with a period of %s it does not end after %s", period, quiet)
		}
	}
}

func TestAlarmsAreEvaluatedEveryFiveSecondsAndAfterAClockReset(t *testing.T) {
	start := time.Unix(1e9, 0)
	for passed, want := range map[time.Duration]bool{
		5*time.Second - 1: false, 5 * time.Second: true, -time.Hour: false, -time.Hour - 1: true,
	} {
		m := New(oscillation.New(), nil)
		m.Add(&eventlog.Event{Time: start})
		m.Add(&eventlog.Event{Time: start.Add(passed)})
		if evaluated := !m.evaluatedAt.Equal(start); evaluated != want {
			t.Errorf("after %s: evaluated is %t", passed, evaluated)
		}
	}
}

func TestTickContinuesFromTheNewestEvent(t *testing.T) {
	m, start := New(oscillation.New(), nil), time.Unix(1e9, 0)
	m.Tick()
	if !m.evaluatedAt.IsZero() {
		t.Errorf("before the first event the log's time is %s", m.evaluatedAt)
	}
	m.Add(&eventlog.Event{Time: start})
	m.newestReadAt = m.newestReadAt.Add(-time.Hour)
	m.Tick()
	if passed := m.evaluatedAt.Sub(start); passed.Truncate(time.Hour) != time.Hour {
		t.Errorf("an hour after the event was read, %s have passed in the log", passed)
	}
}

func TestClearedAlarmsAreSortedByNameAndNotCounted(t *testing.T) {
	var notices []string
	m := New(oscillation.New(), func(n Notice) {
		notices = append(notices, fmt.Sprint(n.Finding.Names.Service, " ", n.Cleared, " ", n.Finding.Going))
	})
	var want []string
	for _, service := range strings.Fields("a b c d e f g h i j") {
		place := oscillation.Place{Service: service}
		m.alarms[alarm{place, oscillation.NoSpin}] = oscillation.Finding{Names: place, Going: true,
			Verdict: verdict.Verdict{Property: oscillation.NoSpin, Status: verdict.Violated}}
		want = append(want, service+" true false")
	}
	m.evaluate(time.Unix(1e9, 0))
	if !slices.Equal(notices, want) || m.counts.alarms != 0 {
		t.Errorf("notices %q, and %d oscillations have begun", notices, m.counts.alarms)
	}
}
