package harness

import (
	"fmt"
	"strings"
)

// Difference is the first line in which two runs of a plan differ. A run that had ended has an empty line there.
type Difference struct {
	Line       int // from 1
	One, Other string
}

// String formats both lines. A long line is abbreviated to its beginning and the text around the first difference.
func (d *Difference) String() string {
	const maxWhole = 400 // longer lines are abbreviated
	const prefixLen, context = 60, 60
	diffAt, a, b := 0, d.One, d.Other
	for diffAt < min(len(a), len(b)) && a[diffAt] == b[diffAt] {
		diffAt++
	}
	abbreviate := func(line string) string {
		if len(line) <= maxWhole {
			return line
		}
		from := min(max(prefixLen, diffAt-context), len(line))
		return line[:prefixLen] + " ... " + line[from:min(len(line), diffAt+context)]
	}
	return fmt.Sprintf("  one   %s\n  other %s", abbreviate(a), abbreviate(b))
}

// Transcript is an io.Writer for the trace of a run. It records the first run, and compares later runs with it
// line by line. Write never fails.
type Transcript struct {
	lines       []string    // of the first run only
	firstRun    *Transcript // what to compare with; nil in the first run
	count       int
	partialLine string // an incomplete line
	diff        *Difference
}

// maxComparedLines is how many lines of two runs are compared.
const maxComparedLines = 1 << 20

// Write implements io.Writer. It splits text into lines and records or compares them, until the first difference.
func (t *Transcript) Write(text []byte) (int, error) {
	rest := t.partialLine + string(text)
	for t.diff == nil {
		line, after, whole := strings.Cut(rest, "\n")
		if !whole {
			break
		}
		t.addLine(line)
		rest = after
	}
	t.partialLine = rest
	return len(text), nil
}

// addLine stores a line of the first run, or compares a line of a later run with the stored one and records a
// mismatch. Lines beyond maxComparedLines are ignored.
func (t *Transcript) addLine(text string) {
	t.count++
	if t.count > maxComparedLines {
		return
	}
	if isFirstRun := t.firstRun == nil; isFirstRun {
		t.lines = append(t.lines, text)
		return
	}
	firstRunLine := ""
	if t.count <= len(t.firstRun.lines) {
		firstRunLine = t.firstRun.lines[t.count-1]
	}
	if firstRunLine != text {
		t.diff = &Difference{t.count, firstRunLine, text}
	}
}

// finish returns the first difference, or nil. A run that ended before the first one did also differs.
func (t *Transcript) finish() *Difference {
	if t.diff == nil && t.count < len(t.firstRun.lines) {
		t.diff = &Difference{t.count + 1, t.firstRun.lines[t.count], ""}
	}
	return t.diff
}

// Differ locates nondeterminism. It calls play, which runs a simulation and writes its trace, up to six times. It
// compares each trace with the first, and returns the first difference or nil. Typical causes are iteration over a map,
// a real clock, and state shared between runs.
func Differ(play func(trace *Transcript) error) (*Difference, error) {
	const repetitions = 5
	first := &Transcript{}
	if err := play(first); err != nil {
		return nil, err
	}
	for range repetitions {
		next := &Transcript{firstRun: first}
		if err := play(next); err != nil {
			return nil, err
		}
		if d := next.finish(); d != nil {
			return d, nil
		}
	}
	return nil, nil
}
