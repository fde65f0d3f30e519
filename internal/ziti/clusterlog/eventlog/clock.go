package eventlog

import (
	"bytes"
	"math"
	"regexp"
	"strconv"
	"time"
)

// How a line of an ordinary log says when it was written.
var (
	stamped  = regexp.MustCompile(`"(?:time|timestamp|ts|__REALTIME_TIMESTAMP)":"([^"]+)"|\btime="([^"]+)"`)
	dated    = regexp.MustCompile(`\d{4}[-/]\d\d[-/]\d\d[Tt ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?`)
	counting = regexp.MustCompile(`^\d{10}\.\d+\b`) // journalctl -o short-unix
	yearless = regexp.MustCompile(`\b[A-Z][a-z][a-z] [ \d]\d \d\d:\d\d:\d\d\b`)
	seconds  = regexp.MustCompile(`\[ *(\d+\.\d{3})\]|^[A-Z]{4}\[(\d+)\]`)
	started  = regexp.MustCompile(`starting at \(([^)]+)\)`) // the first line of the SDK in C
	level    = regexp.MustCompile(`\{|\b(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|PANIC)\b`)
)

// clock finds out when the lines of an ordinary log were written.
type clock struct {
	date     time.Time // the newest one
	now      time.Time // the same for lines without dates
	programs map[string]*program
}

// program is one whose lines count from its start. Several are told apart by what docker compose puts before a line.
type program struct {
	start time.Time
	last  time.Duration
}

const programsMax = 100

// program returns the one that a prefix belongs to.
func (c *clock) program(prefix string) *program {
	p := c.programs[prefix]
	if p == nil {
		if len(c.programs)%programsMax == 0 {
			c.programs = map[string]*program{}
		}
		p = &program{last: math.MaxInt64}
		c.programs[prefix] = p
	}
	return p
}

// Undated reports whether a time counts from the start of a program, because its log has no dates.
func Undated(at time.Time) bool { return at.Year() == 1 }

// read returns the time of a line, or the zero time if it has none. Where several logs were joined, a line without a
// date has that of the line before it.
func (c *clock) read(line []byte) time.Time {
	at := c.when(line)
	if Undated(at) && !c.date.IsZero() {
		return c.date
	}
	if !Undated(at) {
		c.date = at
	}
	return at
}

func (c *clock) when(line []byte) time.Time {
	if m := stamped.FindSubmatch(line); m != nil {
		if at, err := parseTime(string(append(m[1], m[2]...))); err == nil {
			return at.UTC()
		}
	}
	head := line
	if i := level.FindIndex(line); i != nil {
		head = line[:i[0]]
	}
	at := moment(head)
	m := seconds.FindSubmatch(head)
	if m == nil {
		return at
	}
	p := c.program("")
	if at.IsZero() {
		p = c.program(string(head[:bytes.Index(head, m[0])]))
	}
	s, _ := strconv.ParseFloat(string(append(m[1], m[2]...)), 64)
	since := time.Duration(s * float64(time.Second))
	if m := started.FindSubmatch(line); m != nil && at.IsZero() {
		at = moment(m[1])
	}
	switch start := at.Add(-since); {
	case at.IsZero() && since < p.last-time.Second && !c.now.IsZero(): // it is new here, or has started again
		p.start = c.now.Add(-since)
	case !at.IsZero() && start.Sub(p.start).Abs() > 2*time.Second: // the prefix of journald has no parts of a second
		p.start = start
	}
	p.last = since
	at = p.start.Add(since)
	if Undated(at) {
		c.now = at
	}
	return at
}

// moment returns the date before a message. Without a year it is the newest one that has been.
func moment(head []byte) time.Time {
	if text := dated.Find(head); text != nil {
		if at, err := parseTime(string(bytes.ReplaceAll(text, []byte(","), []byte(".")))); err == nil {
			return at.UTC()
		}
	}
	if text := counting.Find(head); text != nil {
		at, _ := parseTime(string(text))
		return at.UTC()
	}
	at, err := time.Parse(time.Stamp, string(yearless.Find(head)))
	if err != nil {
		return time.Time{}
	}
	now := time.Now()
	at = at.AddDate(now.Year(), 0, 0)
	if at.After(now.AddDate(0, 0, 1)) {
		at = at.AddDate(-1, 0, 0)
	}
	return at
}
