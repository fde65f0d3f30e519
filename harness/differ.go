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

// String returns both lines. Of long ones it returns the beginning, and what is near the place where they part.
func (d *Difference) String() string {
	const whole, begin, near = 400, 60, 60
	n, a, b := 0, d.One, d.Other
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	short := func(line string) string {
		if len(line) <= whole {
			return line
		}
		from := min(max(begin, n-near), len(line))
		return line[:begin] + " ... " + line[from:min(len(line), n+near)]
	}
	return fmt.Sprintf("  one   %s\n  other %s", short(a), short(b))
}

// Transcript is an io.Writer for the trace of a run. Its Write never fails.
type Transcript struct {
	lines []string    // of the first run only
	first *Transcript // what to compare with; nil in the first run
	count int
	part  string // an incomplete line
	diff  *Difference
}

// linesMax is how many lines of two runs are compared.
const linesMax = 1 << 20

// Write implements io.Writer.
func (t *Transcript) Write(text []byte) (int, error) {
	rest := t.part + string(text)
	for t.diff == nil {
		line, after, whole := strings.Cut(rest, "\n")
		if !whole {
			break
		}
		t.line(line)
		rest = after
	}
	t.part = rest
	return len(text), nil
}

func (t *Transcript) line(text string) {
	t.count++
	if t.count > linesMax {
		return
	}
	if t.first == nil {
		t.lines = append(t.lines, text)
		return
	}
	one := ""
	if t.count <= len(t.first.lines) {
		one = t.first.lines[t.count-1]
	}
	if one != text {
		t.diff = &Difference{t.count, one, text}
	}
}

// end ends the comparison: the first run may have had more lines.
func (t *Transcript) end() *Difference {
	if t.diff == nil && t.count < len(t.first.lines) {
		t.diff = &Difference{t.count + 1, t.first.lines[t.count], ""}
	}
	return t.diff
}

// Differ plays a plan, and compares up to five further runs with the first one. It returns where one of them differs,
// or nil. Usual causes are a range over a map, a clock, and state that two runs share.
func Differ(play func(trace *Transcript) error) (*Difference, error) {
	const runs = 5
	first := &Transcript{}
	if err := play(first); err != nil {
		return nil, err
	}
	for range runs {
		next := &Transcript{first: first}
		if err := play(next); err != nil {
			return nil, err
		}
		if d := next.end(); d != nil {
			return d, nil
		}
	}
	return nil, nil
}
