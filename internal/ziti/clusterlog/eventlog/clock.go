package eventlog

import (
	"bytes"
	"math"
	"regexp"
	"strconv"
	"time"
)

// These expressions match the timestamps of text logs.
var (
	timeField    = regexp.MustCompile(`"(?:time|timestamp|ts|__REALTIME_TIMESTAMP)":"([^"]+)"|\btime="([^"]+)"`)
	dateTime     = regexp.MustCompile(`\d{4}[-/]\d\d[-/]\d\d[Tt ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?`)
	unixPrefix   = regexp.MustCompile(`^\d{10}\.\d+\b`) // journalctl -o short-unix
	yearless     = regexp.MustCompile(`\b[A-Z][a-z][a-z] [ \d]\d \d\d:\d\d:\d\d\b`)
	uptime       = regexp.MustCompile(`\[ *(\d+\.\d{3})\]|^[A-Z]{4}\[(\d+)\]`)
	startedAt    = regexp.MustCompile(`starting at \(([^)]+)\)`) // the first line of the SDK in C
	messageStart = regexp.MustCompile(`\{|\b(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|PANIC)\b`)
)

// A timeParser determines when each line of a text log was written.
type timeParser struct {
	lastDate    time.Time // the time of the last line that had a date
	lastUndated time.Time // the time of the last line that had none
	programs    map[string]*processClock
}

// A processClock converts one process's uptime stamps to times. Processes are told apart by the line prefix that
// docker compose adds.
type processClock struct {
	start time.Time
	last  time.Duration
}

const programsMax = 100

// clockFor returns the clock of the process with this line prefix. To bound memory, it forgets all clocks when
// there are programsMax.
func (c *timeParser) clockFor(prefix string) *processClock {
	clock := c.programs[prefix]
	if clock == nil {
		if len(c.programs)%programsMax == 0 {
			c.programs = map[string]*processClock{}
		}
		clock = &processClock{last: math.MaxInt64}
		c.programs[prefix] = clock
	}
	return clock
}

// clone returns a parser that goes on like c, and independently of it.
func (c *timeParser) clone() *timeParser {
	other := *c
	other.programs = make(map[string]*processClock, len(c.programs))
	for prefix, clock := range c.programs {
		other.programs[prefix] = new(*clock)
	}
	return &other
}

// Undated reports whether a time comes from a log without dates, and so counts from the start of a program.
func Undated(at time.Time) bool { return at.Year() == 1 }

// lineTime returns the time of a line, or the zero time if it has none. In concatenated logs, a line without a
// date inherits that of the last dated line.
func (c *timeParser) lineTime(line []byte) time.Time {
	at := c.parseLine(line)
	if Undated(at) && !c.lastDate.IsZero() {
		return c.lastDate
	}
	if !Undated(at) {
		c.lastDate = at
	}
	return at
}

// parseLine returns the time at which a line of a text log was written, from its time field or its prefix, or the zero
// time. Some programs log only their uptime, the seconds since their start. For those it estimates the start, and adds
// the uptime to it.
func (c *timeParser) parseLine(line []byte) time.Time {
	if m := timeField.FindSubmatch(line); m != nil {
		if at, err := parseTime(eitherGroup(m)); err == nil {
			return at.UTC()
		}
	}

	prefix := line // the text before the message
	if i := messageStart.FindIndex(line); i != nil {
		prefix = line[:i[0]]
	}
	date := parsePrefixTime(prefix)
	uptimeMatch := uptime.FindSubmatch(prefix)
	if uptimeMatch == nil {
		return date
	}
	seconds, _ := strconv.ParseFloat(eitherGroup(uptimeMatch), 64)
	uptimeNow := time.Duration(seconds * float64(time.Second))

	clock := c.clockFor("") // All lines with a date share this clock.
	if date.IsZero() {
		// Each program has its own clock, and the text before the uptime tells which one wrote the line.
		program := prefix[:bytes.Index(prefix, uptimeMatch[0])]
		clock = c.clockFor(string(program))
		// The SDK in C gives the date in its first message, "starting at (DATE)".
		if m := startedAt.FindSubmatch(line); m != nil {
			date = parsePrefixTime(m[1])
		}
	}
	return c.timeAtUptime(clock, uptimeNow, date)
}

// eitherGroup returns the text that an expression with two alternatives has captured. Each alternative has one group,
// so the other group of match is empty.
func eitherGroup(match [][]byte) string { return string(match[1]) + string(match[2]) }

// timeAtUptime returns the time of a line that a program wrote at the given uptime. date is the line's own date, or the
// zero time. It first corrects clock.start, the estimate of when the program started.
func (c *timeParser) timeAtUptime(clock *processClock, uptimeNow time.Duration, date time.Time) time.Time {
	if !date.IsZero() {
		// The date shows the start. Small differences are ignored, because journald's prefix has only whole seconds.
		const tolerance = 2 * time.Second
		if start := date.Add(-uptimeNow); start.Sub(clock.start).Abs() > tolerance {
			clock.start = start
		}
	} else {
		// A falling uptime means a restart. Assume that the new process goes on from the time of the previous line.
		restarted := uptimeNow < clock.last-time.Second // also true for a program's first line
		if restarted && !c.lastUndated.IsZero() {
			clock.start = c.lastUndated.Add(-uptimeNow)
		}
	}
	clock.last = uptimeNow

	at := clock.start.Add(uptimeNow)
	if Undated(at) {
		c.lastUndated = at
	}
	return at
}

// parsePrefixTime returns the date in the prefix of a line, or the zero time. A date without a year is taken to be
// its most recent occurrence.
func parsePrefixTime(head []byte) time.Time {
	if text := dateTime.Find(head); text != nil {
		if at, err := parseTime(string(bytes.ReplaceAll(text, []byte(","), []byte(".")))); err == nil {
			return at.UTC()
		}
	}
	if text := unixPrefix.Find(head); text != nil {
		at, _ := parseTime(string(text))
		return at.UTC()
	}
	at, err := time.Parse(time.Stamp, string(yearless.Find(head)))
	if err != nil {
		return time.Time{}
	}
	now := time.Now()
	at = at.AddDate(now.Year(), 0, 0)
	// Allow one day for time zones before concluding that the date is from last year.
	if at.After(now.AddDate(0, 0, 1)) {
		at = at.AddDate(-1, 0, 0)
	}
	return at
}
