// Package monitor watches a cluster through an event log that still grows. It tells when a terminator begins to
// oscillate or is missing, and when that is over, and counts both for Prometheus.
package monitor

import (
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// Notice says that something has changed.
type Notice struct {
	At      time.Time // time of the log
	Rest    bool      // the oscillation is over
	Finding oscillation.Finding
}

// Monitor follows the terminators. Its methods may be called from several goroutines.
type Monitor struct {
	tell func(Notice)

	lock   sync.Mutex
	judge  *oscillation.Judge
	alarms map[alarm]oscillation.Finding
	newest time.Time // of the event that was read last
	read   time.Time // when that was
	looked time.Time // when the monitor looked for changes, in the time of the log
	counts counts
}

// alarm is a property that a place violates.
type alarm struct {
	Place    oscillation.Place
	Property string
}

// counts are for Prometheus only.
type counts struct {
	alarms uint64
	lines  uint64
	bad    map[string]uint64 // lines by reason
}

// New returns a monitor that calls tell for each change. tell must not call the monitor.
func New(judge *oscillation.Judge, tell func(Notice)) *Monitor {
	return &Monitor{
		tell: tell, judge: judge, alarms: map[alarm]oscillation.Finding{}, counts: counts{bad: map[string]uint64{}},
	}
}

// An alarm is over when its terminator has rested for restTurns times its period, and for restMin at least. So a
// terminator that oscillates with pauses gives one alarm.
const (
	restTurns = 10
	restMin   = time.Minute
)

// lookEvery is how often the monitor looks for changes while events come, in the time of the log.
const lookEvery = 5 * time.Second

// If time goes back by wrongClock, the clock was wrong before.
const wrongClock = time.Hour

// Add takes the next event.
func (m *Monitor) Add(e *eventlog.Event) {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.judge.Add(e)
	m.newest, m.read = e.Time, time.Now()
	if passed := e.Time.Sub(m.looked); passed >= lookEvery || passed < -wrongClock {
		m.look(e.Time)
	}
}

// Tick looks for changes while no event comes. The clocks of the log and of this machine may differ, so the time of the
// log is that of its newest event and what has passed since then.
func (m *Monitor) Tick() {
	m.lock.Lock()
	defer m.lock.Unlock()
	if !m.newest.IsZero() {
		m.look(m.newest.Add(time.Since(m.read)))
	}
}

// look compares the alarms with what is wrong now.
func (m *Monitor) look(now time.Time) {
	since := m.looked.Add(-lookEvery) // clocks differ, so events may come late
	if now.Before(m.looked) {
		since = time.Time{}
	}
	m.looked = now
	var notices []Notice
	begin := func(f oscillation.Finding) {
		a := alarm{f.Place, f.Verdict.Property}
		if _, known := m.alarms[a]; !known {
			notices = append(notices, Notice{At: now, Finding: f})
		}
		m.alarms[a] = f
	}
	for f := range m.judge.Oscillating(since) {
		if !rests(&f, now) {
			begin(f)
		}
	}
	for f := range m.judge.Wrong(now) {
		if f.Verdict.Status == verdict.Violated { // a question wakes nobody
			begin(f)
		}
	}
	for a, f := range m.alarms {
		if rests(&f, now) {
			delete(m.alarms, a)
			f.Going = false
			notices = append(notices, Notice{At: now, Rest: true, Finding: f})
		}
	}
	slices.SortFunc(notices, func(a, b Notice) int {
		return strings.Compare(a.Finding.Names.String(), b.Finding.Names.String())
	})
	for _, n := range notices {
		if !n.Rest && n.Finding.Oscillates() {
			m.counts.alarms++
		}
		m.tell(n)
	}
}

// rests reports whether a finding is over. One that is no oscillation ends now as long as it goes on.
func rests(f *oscillation.Finding, now time.Time) bool {
	if !f.Oscillates() {
		return f.To.Before(now)
	}
	return now.Sub(f.To) > max(restTurns*f.Period, restMin)
}
