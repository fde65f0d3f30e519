package monitor

import (
	"github.com/prometheus/client_golang/prometheus"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// Metrics. Their names are an interface: alert rules and dashboards use them.
var (
	oscillating = prometheus.NewDesc("gyre_terminators_oscillating",
		"Terminators that are created and deleted over and over.", nil, nil)
	missing = prometheus.NewDesc("gyre_terminators_missing",
		"Services without a terminator that should have one.", nil, nil)
	leftOver = prometheus.NewDesc("gyre_terminators_left_over",
		"Services with an old terminator beside the new one.", nil, nil)
	oscillationCreates = prometheus.NewDesc("gyre_terminator_oscillation_creates",
		"How often the terminator was created since it began to oscillate.", []string{"service", "router", "host"}, nil)
	alarms = prometheus.NewDesc("gyre_oscillations_total",
		"Oscillations that have begun.", nil, nil)
	creates  = prometheus.NewDesc("gyre_terminator_creates_total", "Terminators that were created.", nil, nil)
	deletes  = prometheus.NewDesc("gyre_terminator_deletes_total", "Terminators that were deleted.", nil, nil)
	existing = prometheus.NewDesc("gyre_terminators",
		"Terminators that exist, as far as the log has shown them.", nil, nil)
	lines    = prometheus.NewDesc("gyre_log_lines_total", "Lines of the event log that were read.", nil, nil)
	badLines = prometheus.NewDesc("gyre_log_bad_lines_total", "Lines that were no events.", []string{"reason"}, nil)
	newest   = prometheus.NewDesc("gyre_log_newest_event_timestamp_seconds", "Time of the newest event.", nil, nil)

	unreadLines = prometheus.NewDesc("gyre_log_unread_lines_total",
		"Lines that could not be read, and may have had events.", nil, nil)
	unreadFiles = prometheus.NewDesc("gyre_log_unread_files", "Files that cannot be read to their end.", nil, nil)
)

// Describe implements prometheus.Collector.
func (m *Monitor) Describe(descriptions chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		oscillating, missing, leftOver, oscillationCreates, alarms, creates, deletes, existing, lines, badLines, newest,
		unreadLines, unreadFiles,
	} {
		descriptions <- d
	}
}

// Collect implements prometheus.Collector. It exports the active alarms by property, the creates of each
// oscillating terminator, and the running totals.
func (m *Monitor) Collect(metrics chan<- prometheus.Metric) {
	m.lock.Lock()
	defer m.lock.Unlock()
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		metrics <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	counter := func(d *prometheus.Desc, value uint64, labels ...string) {
		metrics <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(value), labels...)
	}
	active := map[string]int{}
	for a := range m.alarms {
		active[a.Property]++
	}
	gauge(oscillating, float64(active[oscillation.NoSpin]))
	gauge(missing, float64(active[oscillation.NoMissing]))
	gauge(leftOver, float64(active[oscillation.NoOrphan]))
	perName := map[oscillation.Place]uint64{} // a service may have been deleted and created again with the same name
	for _, f := range m.alarms {
		if f.Oscillates() {
			perName[f.Names] += f.Creates
		}
	}
	for p, n := range perName {
		gauge(oscillationCreates, float64(n), p.Service, p.Router, p.Host)
	}
	counter(alarms, m.counts.alarms)
	counter(creates, m.detector.Seen.Creates)
	counter(deletes, m.detector.Seen.Deletes)
	gauge(existing, float64(m.detector.Existing()))
	counter(lines, m.counts.lines)
	for reason, n := range m.counts.bad {
		counter(badLines, n, reason)
	}
	counter(unreadLines, m.counts.unreadLines)
	gauge(unreadFiles, float64(len(m.counts.unreadFiles)))
	if !m.newest.IsZero() {
		gauge(newest, float64(m.newest.UnixMilli())/1000)
	}
}

// Count adds the lines of a piece of the log to the metrics.
func (m *Monitor) Count(log *eventlog.Log) {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.addLineCounts(log)
}

// Recount sets the metrics of lines to what has been read of log so far. It takes the place of Count if the whole log
// is one stream.
func (m *Monitor) Recount(log *eventlog.Log) {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.counts.lines, m.counts.unreadLines = 0, 0
	clear(m.counts.bad)
	m.addLineCounts(log)
}

// addLineCounts adds the lines of log to m.counts. The caller holds m.lock.
func (m *Monitor) addLineCounts(log *eventlog.Log) {
	for _, f := range log.Files {
		m.counts.lines += f.Lines
		for _, b := range f.Bad {
			m.counts.bad[b.Reason.Error()] += b.Lines
			if b.Lost {
				m.counts.unreadLines += b.Lines
			}
		}
		delete(m.counts.unreadFiles, f.Name)
		if f.Err != nil {
			m.counts.unreadFiles[f.Name] = true
		}
	}
	for _, name := range log.Passed {
		delete(m.counts.unreadFiles, name)
	}
}
