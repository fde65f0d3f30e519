package eventlog

import (
	"bytes"
	"time"
)

// A Period is the interval from the earliest to the latest of some times. It is empty if both are zero.
type Period struct{ From, To time.Time }

// Add extends the period to a time, unless that has no date.
func (p *Period) Add(at time.Time) {
	if Undated(at) {
		return
	}
	if p.From.IsZero() || at.Before(p.From) {
		p.From = at
	}
	if at.After(p.To) {
		p.To = at
	}
}

// TextPeriod returns the period of the lines of text logs, including those that yield no event. Call it once all events
// have been read.
func (l *Log) TextPeriod() (p Period) {
	for _, f := range l.Files {
		p.Add(f.text.period.From)
		p.Add(f.text.period.To)
		if len(f.text.lastTimed) > 0 {
			p.Add(f.text.clock.lineTime(f.text.lastTimed))
		}
	}
	return p
}

// noteTime keeps track of the time of a line that yielded no event. Parsing every such line would slow down long logs,
// and logs are mostly in order, so only the first lines are parsed at once, and the last one in TextPeriod.
func (s *textParser) noteTime(line []byte) {
	if s.lines <= pasteMax {
		var clock timeParser // a separate one, so that these lines do not affect the times of events
		s.period.Add(clock.parseLine(line))
	}
	if mayHaveTime(line) {
		s.lastTimed = append(s.lastTimed[:0], line...)
	}
}

// mayHaveTime cheaply tests whether a line may carry a time: it has a time of day, or begins like the uptime in
// "[ 12.345]". The lines of a stack trace do neither.
func mayHaveTime(line []byte) bool {
	return hasTimeOfDay(line) || bytes.HasPrefix(line, []byte("["))
}

// hasTimeOfDay reports whether text has two digits between colons, like the minutes in 12:34:56.
func hasTimeOfDay(text []byte) bool {
	isDigit := func(b byte) bool { return '0' <= b && b <= '9' }
	for {
		_, after, found := bytes.Cut(text, []byte(":"))
		if !found || len(after) < len("34:") {
			return false
		}
		if isDigit(after[0]) && isDigit(after[1]) && after[2] == ':' {
			return true
		}
		text = after
	}
}
