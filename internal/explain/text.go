package explain

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gyre/internal/cli"
	"gyre/internal/redact"
	"gyre/internal/wrap"
)

// MaxLines is the number of lines to which [Explanation.Lines] abridges an explanation, before long lines are wrapped.
const MaxLines = 20

const (
	minWidth = 40
	minText  = 24   // columns that remain for a step's text
	maxText  = 4000 // characters of one text or line of source; only data or generated code has more
	gap      = "  "
)

// Lines returns the explanation as text, without the steps and frames that matter least if there are more than fit on
// [MaxLines] lines. What it shows is whole: a line that is wider than width is wrapped. Only a name, a position, a word
// of source code and the command for the debugger can exceed the width, since they must survive being searched for or
// pasted. The lines cannot control a terminal. A nil explanation has none.
func (e *Explanation) Lines(width int) []string {
	if e == nil {
		return nil
	}
	short := e.clone()
	// Every step takes a line, so there is no use in laying out more of them than that.
	for short.countSteps() > MaxLines || len(short.render(width, true)) > MaxLines {
		if !short.abridge() {
			break
		}
	}
	return short.render(width, false)
}

// AllLines is like [Explanation.Lines], but leaves out no step or frame.
func (e *Explanation) AllLines(width int) []string {
	if e == nil {
		return nil
	}
	return e.render(width, false)
}

// render lays out all steps. With firstLines it keeps only the first lines of each part, which count towards MaxLines.
// So one long text does not take the room of other steps.
func (e *Explanation) render(width int, firstLines bool) []string {
	width = max(width, minWidth)
	t := newTable(slices.Concat(e.Steps, e.passingSteps()), width)
	t.firstLines = firstLines
	lines := slices.Concat(t.sentence(e.Summary, len(e.Steps) > 0), t.rows(e.Steps))
	if e.Repeats {
		lines = append(lines, gap+"the cycle then repeats")
	}
	if e.Omitted > 0 {
		lines = append(lines, fmt.Sprintf("(%s not shown)", cli.Plural(e.Omitted, "more step")))
	}
	if p := e.Passing; p != nil {
		steps := e.passingSteps()
		lines = slices.Concat(lines, t.sentence(p.Condition, len(steps) > 0), t.rows(steps))
	}
	if e.Debug != "" {
		lines = append(lines, "Debug: "+cli.Printable(e.Debug))
	}
	return lines
}

// Text returns the lines of [Explanation.Lines], each with the indent before it and a newline after it. The indent
// counts towards the width.
func (e *Explanation) Text(indent string, width int) string {
	var b strings.Builder
	for _, line := range e.Lines(width - length(indent)) {
		b.WriteString(indent + line + "\n")
	}
	return b.String()
}

// sentence wraps text, and ends it with a colon if steps follow and with a full stop otherwise.
func (t *table) sentence(text string, stepsFollow bool) []string {
	text = strings.TrimRight(text, ".: ")
	switch {
	case text == "":
		return nil
	case stepsFollow:
		return t.counted(linesOf(text+":", t.width), 3)
	}
	return t.counted(linesOf(text+".", t.width), 3)
}

// counted returns the lines of one part, or at most n of them if the table has only the first lines.
func (t *table) counted(lines []string, n int) []string {
	if t.firstLines {
		return lines[:min(len(lines), n)]
	}
	return lines
}

// A table has the widths of the columns that the steps of both runs share. A column of width 0 is left out.
type table struct {
	width             int // of the whole table
	number, time, who int
	rest              int  // what these three leave for a step's text or its frames
	place             int  // of the position beside a step's text
	position, name    int  // of the first two columns of a frame
	firstLines        bool // see render

	sharedNames map[string]bool // the base names that several files have
}

// shortPosition returns the position of a frame without its directories, except for the last if that is needed to tell
// the file from another.
func (t *table) shortPosition(f Frame) string {
	name := path.Base(f.File)
	if t.sharedNames[name] {
		name = path.Join(path.Base(path.Dir(f.File)), name)
	}
	f.File = name
	return printable(f.Position())
}

// sharedNames returns the base names that stand for several files beside the texts of some steps.
func sharedNames(steps []Step) map[string]bool {
	files, shared := map[string]string{}, map[string]bool{}
	for _, s := range steps {
		if len(s.Stack) == 0 || showsFrames(&s) {
			continue
		}
		file := s.Stack[0].File
		name := path.Base(file)
		shared[name] = shared[name] || files[name] != "" && files[name] != file
		files[name] = file
	}
	return shared
}

func newTable(steps []Step, width int) *table {
	t := &table{width: width, sharedNames: sharedNames(steps)}
	longestSource, neededName := 0, 0
	for i := range steps {
		s := &steps[i]
		if s.Number != 0 {
			t.number = max(t.number, len(strconv.Itoa(s.Number)))
		}
		t.time = max(t.time, length(s.At.String()))
		if who := length(printable(s.Who())); who <= width/3 { // A longer name gets a line of its own.
			t.who = max(t.who, who)
		}
		for i, f := range s.Stack {
			if showsFrames(s) {
				t.position = max(t.position, length(printable(f.Position())))
				t.name = max(t.name, length(printable(f.Function)))
				longestSource = max(longestSource, length(printable(f.Source)))
				if !namesFunction(s.Actor, f) && !strings.HasPrefix(f.Function, "Test") {
					neededName = max(neededName, length(printable(f.Function)))
				}
			} else if i == 0 {
				t.place = max(t.place, length(t.shortPosition(f))) // The text needs the room more than a directory does.
			}
		}
	}
	// In most tests the clock stands still, and a column of equal times says nothing.
	if !slices.ContainsFunc(steps, func(s Step) bool { return s.At != steps[0].At || s.At != 0 && !showsFrames(&s) }) {
		t.time = 0
	}
	t.who = min(t.who, width-t.number-t.time-3*len(gap)-minText/2)
	t.rest = width - length(t.lead(new(Step)))
	t.place = min(t.place, t.rest-len(gap)-minText, t.rest/2)
	// The source needs the room more than the names that the report has elsewhere: those of the test and of the actors.
	if t.position+t.name+longestSource+2*len(gap) > t.rest {
		t.name = neededName
	}
	return t
}

// namesFunction reports whether an actor is named after the function of a frame, as in "Get (g7)".
func namesFunction(actor string, f Frame) bool { return strings.HasPrefix(actor, f.Function+" (") }

func showsFrames(s *Step) bool { return s.Kind == Operation || s.Kind == Timer }

// lead returns the columns before a step's text.
func (t *table) lead(s *Step) string {
	var b strings.Builder
	if t.number > 0 {
		number := ""
		if s.Number != 0 {
			number = strconv.Itoa(s.Number)
		}
		fmt.Fprintf(&b, "%*s%s", t.number, number, gap)
	} else {
		b.WriteString(gap)
	}
	if t.time > 0 {
		fmt.Fprintf(&b, "%-*s%s", t.time, s.At, gap)
	}
	if who := printable(s.Who()); t.who > 0 || who != "" {
		fmt.Fprintf(&b, "%-*s%s", max(t.who, 0), who, gap)
	}
	return b.String()
}

func (t *table) rows(steps []Step) (lines []string) {
	for i, s := range steps {
		s.Stack = withoutKnownCallers(&s, steps[:i])
		lead, indent := t.lead(&s), strings.Repeat(" ", t.width-t.rest)
		if length(lead) > len(indent) {
			if !t.firstLines {
				lines = append(lines, strings.TrimRight(lead, " "))
			}
			lead = indent
		}
		for _, row := range t.describe(&s) {
			lines = append(lines, t.counted(t.layOut(lead, row), 1)...)
			lead = indent
		}
	}
	return lines
}

// A row is what stands in the last column on one line: a text, or the cells of a frame.
type row []cell

// A cell is a part of a row, and the width of its column.
type cell struct {
	text  string
	width int
}

// layOut puts the cells of a row side by side after lead. From the first one that does not fit, they go below.
func (t *table) layOut(lead string, cells row) []string {
	lines := []string{lead}
	for i, c := range cells {
		if last := &lines[len(lines)-1]; i > 0 && c.text != "" && length(*last+c.text) > t.width {
			lines = append(lines, cli.WrapBelow(c.text, length(lead+gap), t.number+len(gap), t.width)...)
			lines[len(lines)-1] += gap
		} else {
			*last += fmt.Sprintf("%-*s%s", c.width, c.text, gap)
		}
	}
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return lines
}

// withoutKnownCallers returns the stack of s without the outer frames that an earlier step has shown: any of the same
// actor, and those in test files of any actor.
func withoutKnownCallers(s *Step, earlier []Step) []Frame {
	keep := len(s.Stack)
	for _, e := range earlier {
		n, other := len(s.Stack), len(e.Stack)
		for n > 1 && other > 1 && s.Stack[n-1] == e.Stack[other-1] &&
			(s.Actor == e.Actor || strings.HasSuffix(s.Stack[n-1].File, "_test.go")) {
			n, other = n-1, other-1
		}
		keep = min(keep, n)
	}
	return s.Stack[:keep]
}

// describe returns what stands in the last column for a step, which is at least one line.
func (t *table) describe(s *Step) (rows []row) {
	text := func(text string, width int) []string { return t.counted(linesOf(text, width), 2) }
	add := func(lines []string) {
		for _, line := range lines {
			rows = append(rows, row{{text: line}})
		}
	}
	switch {
	case len(s.Stack) == 0:
		add(text(s.Text, t.rest))
	case showsFrames(s):
		add(text(s.Text, t.rest))
		for _, f := range s.Stack {
			rows = append(rows, t.frame(f))
		}
	case t.place < length(t.shortPosition(s.Stack[0])):
		add(t.withPosition(text(s.Text, t.rest), t.shortPosition(s.Stack[0])))
	default:
		room := t.rest - len(gap) - t.place
		lines := text(s.Text, room)
		if len(lines) == 0 {
			lines = []string{""}
		}
		lines[0] = fmt.Sprintf("%-*s%s%s", room, lines[0], gap, t.fitPosition(s.Stack[0], t.place))
		add(lines)
	}
	add(text(s.Note, t.rest))
	if len(rows) == 0 {
		return []row{nil}
	}
	return rows
}

// withPosition adds a position that is too wide for its column to the lines of a step's text. It stands at the right
// end of the last line if there is room, and otherwise below.
func (t *table) withPosition(lines []string, place string) []string {
	room, last := t.rest-length(place), len(lines)-1
	if last < 0 || length(lines[last])+len(gap) > room {
		return append(lines, place)
	}
	lines[last] = fmt.Sprintf("%-*s%s", room, lines[last], place)
	return lines
}

func (t *table) frame(f Frame) row {
	cells := row{{printable(f.Position()), t.position}}
	if name := printable(f.Function); t.name > 0 {
		if length(name) > t.name { // See newTable.
			name = ""
		}
		cells = append(cells, cell{name, t.name})
	}
	if source := printable(f.Source); source != "" {
		cells = append(cells, cell{text: source})
	}
	return cells
}

// fitPosition returns the position of a frame, without its directories if it is wider than width.
func (t *table) fitPosition(f Frame, width int) string {
	if whole := printable(f.Position()); length(whole) <= width {
		return whole
	}
	return t.shortPosition(f)
}

// linesOf returns the printable lines of text. An empty text has none.
func linesOf(text string, width int) []string {
	return slices.DeleteFunc(wrap.Code(printable(text), width), func(line string) bool { return line == "" })
}

// printable returns text as one line that has no credentials and cannot control a terminal.
func printable(text string) string {
	return cli.Truncate(cli.Printable(strings.Join(strings.Fields(redact.Text(text)), " ")), maxText, "...")
}

func length(text string) int { return utf8.RuneCountInString(text) }
