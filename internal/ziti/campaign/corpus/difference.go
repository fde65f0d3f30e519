package corpus

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/trace"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Difference is where a run first departs from the excerpt of a recorded trace. Each of its lines is in only one of
// the two runs. The zero Difference means that the run has the events of the excerpt.
type Difference struct {
	Was, Now string // one of them may be empty
	Same     int    // the number of recorded lines before it
}

// storedLine matches a line of a stored trace: its time, node and mark, its text, and the peer, which may be missing.
var storedLine = regexp.MustCompile(`^(\s*\S+\s+\S+\s+\S )(.*?)(\s\s.*)?$`)

// Lines returns the lines of the difference as gyre trace words them, each after the run that has it.
func (d Difference) Lines() (lines []string) {
	for _, side := range [][2]string{{"recorded: ", d.Was}, {"now:      ", d.Now}} {
		line := side[1]
		if m := storedLine.FindStringSubmatch(line); m != nil {
			line = m[1] + trace.Plain(m[2]) + m[3]
		}
		if line != "" {
			lines = append(lines, side[0]+eventOf(line))
		}
	}
	return lines
}

// FirstDifference runs the scenario of o again, and compares its events with a recorded excerpt. It compares the span
// of time that the excerpt covers, since the excerpt of the new run may begin elsewhere.
func FirstDifference(recorded []string, o *play.Outcome) (Difference, error) {
	recorded = slices.DeleteFunc(slices.Clone(recorded), func(line string) bool { return timeOf(line) < 0 })
	if len(recorded) == 0 {
		return Difference{}, nil
	}
	c := &comparison{first: timeOf(recorded[0]), last: timeOf(recorded[len(recorded)-1]), seen: map[string]bool{}}
	for _, line := range recorded {
		c.seen[eventOf(line)] = false
	}
	text := clustertrace.New(c, trace.Options{Names: o.Plan.Names(), From: max(0, c.first.Add(-sim.Second)), Stored: true})
	_, err := play.Run(o.Plan, steering.With(play.Options{
		Algorithm: o.Algorithm, Seed: &o.Seed, Observers: []sim.Observer[model.Msg]{text}, NoDigest: true, NoChecks: true,
	}, steering.Options{Enough: func() bool { return text.Flush() != nil || c.isOver }}))
	if err == nil {
		err = text.Flush()
	}
	d := Difference{Now: c.added}
	for _, line := range recorded {
		isCompared := timeOf(line) <= c.last
		if isCompared && !c.seen[eventOf(line)] {
			d.Was = line
		}
		if d.Was != "" || !isCompared {
			break
		}
		d.Same++
	}
	if d.Was == "" && d.Now == "" {
		d.Same = 0
	}
	return d, err
}

// A comparison receives the lines of a trace, and looks for them in an excerpt.
type comparison struct {
	first, last sim.Time        // of the lines that are compared
	seen        map[string]bool // for each event of the excerpt, whether the trace has it
	added       string          // the first line that the excerpt lacks
	isOver      bool
}

// Write implements io.Writer.
func (c *comparison) Write(b []byte) (int, error) {
	for text := range bytes.Lines(b) {
		line := strings.TrimRight(string(text), " \n")
		_, isRecorded := c.seen[eventOf(line)]
		switch at := timeOf(line); {
		case at > c.last:
			c.isOver = true
		case isRecorded:
			c.seen[eventOf(line)] = true
		case c.first < at && at < c.last: // The excerpt may lack some events of its first and its last moment.
			c.added, c.last = line, at
		}
	}
	return len(b), nil
}

func eventOf(line string) string { return strings.Join(strings.Fields(line), " ") }

// timeOf returns the time with which a line of a trace begins, or -1.
func timeOf(line string) sim.Time {
	word, _, _ := strings.Cut(strings.TrimSpace(line), " ")
	d, err := time.ParseDuration(word)
	if err != nil {
		return -1
	}
	return sim.Time(d.Microseconds())
}
