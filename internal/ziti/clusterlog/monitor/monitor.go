// Package monitor watches a cluster through its growing event log. It raises an alarm when a terminator starts to
// oscillate or goes missing, clears it when that ends, and exports metrics for Prometheus.
package monitor

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// A Notice reports that an alarm was raised or cleared.
type Notice struct {
	At      time.Time // time of the log
	Cleared bool      // the alarm has cleared
	Finding oscillation.Finding
}

// Monitor follows the terminators. Its methods may be called from several goroutines.
type Monitor struct {
	notify func(Notice)

	lock         sync.Mutex
	detector     *oscillation.Detector
	alarms       map[alarm]oscillation.Finding
	newest       time.Time // of the event that was read last
	newestReadAt time.Time // the wall-clock time at which it was read
	evaluatedAt  time.Time // the log time of the last evaluation
	counts       counts
}

// alarm is a property that a place violates.
type alarm struct {
	Place    oscillation.Place
	Property string
}

// counts are those of this process. They are not saved.
type counts struct {
	alarms uint64
	lines  uint64
	bad    map[string]uint64 // lines by reason

	unreadLines uint64          // that may have had events
	unreadFiles map[string]bool // whose last reading has failed
}

// New returns a monitor that calls notify for each change. notify must not call the monitor.
func New(detector *oscillation.Detector, notify func(Notice)) *Monitor {
	return &Monitor{
		notify: notify, detector: detector, alarms: map[alarm]oscillation.Finding{},
		counts: counts{bad: map[string]uint64{}, unreadFiles: map[string]bool{}},
	}
}

// An alarm clears when its terminator has been stable for clearPeriods periods, and at least for clearMin. An
// oscillation with pauses therefore raises only one alarm.
const (
	clearPeriods = 10
	clearMin     = time.Minute
)

// evaluateEvery is the interval, in log time, at which alarms are evaluated while events arrive.
const evaluateEvery = 5 * time.Second

// A backward jump of more than clockResetMin means that the clock was wrong before.
const clockResetMin = time.Hour

// Add processes the next event, and evaluates the alarms if that is due.
func (m *Monitor) Add(e *eventlog.Event) {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.detector.Add(e)
	m.newest, m.newestReadAt = e.Time, time.Now()
	if passed := e.Time.Sub(m.evaluatedAt); passed >= evaluateEvery || passed < -clockResetMin {
		m.evaluate(e.Time)
	}
}

// Tick evaluates the alarms while no events arrive. The log's clock may differ from this machine's, so it
// extrapolates from the newest event.
func (m *Monitor) Tick() {
	m.lock.Lock()
	defer m.lock.Unlock()
	if !m.newest.IsZero() {
		m.evaluate(m.newest.Add(time.Since(m.newestReadAt)))
	}
}

// Status returns the verdict on all events so far. It ends the log, so no event may follow.
func (m *Monitor) Status() verdict.Status {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.detector.Findings()
	return m.detector.Status()
}

// Unread says what the monitor could not read of its log, or returns "".
func (m *Monitor) Unread() string {
	m.lock.Lock()
	defer m.lock.Unlock()
	parts := slices.Sorted(maps.Keys(m.counts.unreadFiles))
	if n := m.counts.unreadLines; n > 0 {
		parts = append(parts, cli.Plural(int(n), "line")+" that may have had events")
	}
	return strings.Join(parts, ", ")
}

// evaluate raises alarms for new findings and clears those that have ended, as of the log time now. It sends the
// notices sorted by name. m.lock must be held.
func (m *Monitor) evaluate(now time.Time) {
	notices := m.raiseAlarms(now)
	notices = append(notices, m.clearAlarms(now)...)
	m.evaluatedAt = now

	slices.SortFunc(notices, func(a, b Notice) int {
		return strings.Compare(a.Finding.Names.String(), b.Finding.Names.String())
	})
	for _, n := range notices {
		if isNewOscillation := !n.Cleared && n.Finding.Oscillates(); isNewOscillation {
			m.counts.alarms++
		}
		m.notify(n)
	}
}

// raiseAlarms stores the violations that are going on at the log time now in m.alarms, and returns a notice for each
// one that had no alarm yet.
func (m *Monitor) raiseAlarms(now time.Time) (notices []Notice) {
	raise := func(f oscillation.Finding) {
		a := alarm{f.Place, f.Verdict.Property}
		if _, known := m.alarms[a]; !known {
			notices = append(notices, Notice{At: now, Finding: f})
		}
		m.alarms[a] = f
	}

	// Only oscillations that went on since the last evaluation matter, with a margin because clocks differ.
	since := m.evaluatedAt.Add(-evaluateEvery)
	if wentBackwards := now.Before(m.evaluatedAt); wentBackwards {
		since = time.Time{}
	}
	for f := range m.detector.Oscillating(since) {
		if !hasEnded(&f, now) {
			raise(f)
		}
	}
	for f := range m.detector.MissingOrOrphaned(now) {
		if f.Verdict.Status == verdict.Violated { // an unknown verdict raises no alarm
			raise(f)
		}
	}
	return notices
}

// clearAlarms removes the alarms whose findings have ended by the log time now, and returns a notice for each.
func (m *Monitor) clearAlarms(now time.Time) (notices []Notice) {
	for a, f := range m.alarms {
		if hasEnded(&f, now) {
			delete(m.alarms, a)
			f.Going = false
			notices = append(notices, Notice{At: now, Cleared: true, Finding: f})
		}
	}
	return notices
}

// hasEnded reports whether a finding is over. While a terminator is missing or orphaned, the To of its finding
// equals now.
func hasEnded(f *oscillation.Finding, now time.Time) bool {
	if !f.Oscillates() {
		return f.To.Before(now)
	}
	return now.Sub(f.To) > max(clearPeriods*f.Period, clearMin)
}
