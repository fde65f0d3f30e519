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
)

// MaxLines is the number of lines to which [Explanation.Lines] abridges an explanation.
const MaxLines = 20

// Limits that keep one long text from taking the room of all others.
const (
	minWidth      = 40
	sentenceLines = 3  // of the summary or the condition
	briefText     = 2  // lines of a step's text or note, in Lines
	fullText      = 10 // the same in AllLines
	minText       = 24 // columns that remain for a step's text
	minSource     = 12 // columns below which a source line is not worth showing
)

const (
	gap      = "  "
	ellipsis = "..."
)

// Lines returns the explanation as at most [MaxLines] lines of text. None is wider than width, except the command for
// the debugger, which must survive being pasted. The lines cannot control a terminal. A nil explanation has none.
func (e *Explanation) Lines(width int) []string {
	if e == nil {
		return nil
	}
	short := e.clone()
	for {
		// Every step takes a line, so there is no use in laying out more of them than that.
		if short.countSteps() <= MaxLines {
			if lines := short.render(width, briefText); len(lines) <= MaxLines {
				return lines
			}
		}
		if !short.abridge() {
			return short.render(width, briefText)
		}
	}
}

// AllLines is like [Explanation.Lines], but leaves out no step or frame, and shortens only very long texts.
func (e *Explanation) AllLines(width int) []string {
	if e == nil {
		return nil
	}
	return e.render(width, fullText)
}

// render lays out all steps, with at most textLines lines for the text of each.
func (e *Explanation) render(width, textLines int) []string {
	width = max(width, minWidth)
	t := newTable(slices.Concat(e.Steps, e.passingSteps()), width)
	t.textLines = textLines
	lines := slices.Concat(sentence(e.Summary, len(e.Steps) > 0, width), t.rows(e.Steps))
	if e.Repeats {
		lines = append(lines, gap+"the cycle then repeats")
	}
	if e.Omitted > 0 {
		lines = append(lines, fmt.Sprintf("(%s not shown)", cli.Plural(e.Omitted, "more step")))
	}
	if p := e.Passing; p != nil {
		steps := e.passingSteps()
		lines = slices.Concat(lines, sentence(p.Condition, len(steps) > 0, width), t.rows(steps))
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
func sentence(text string, stepsFollow bool, width int) []string {
	text = strings.TrimRight(text, ".: ")
	switch {
	case text == "":
		return nil
	case stepsFollow:
		return wrap(text+":", width, sentenceLines)
	}
	return wrap(text+".", width, sentenceLines)
}

// A table has the widths of the columns that the steps of both runs share. A column of width 0 is left out.
type table struct {
	number, time, who int
	rest              int // what these three leave for a step's text or its frames
	place             int // of the position beside a step's text
	position, name    int // of the first two columns of a frame
	textLines         int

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
	t := &table{sharedNames: sharedNames(steps)}
	longestSource, needsNames := 0, false
	for i := range steps {
		s := &steps[i]
		if s.Number != 0 {
			t.number = max(t.number, len(strconv.Itoa(s.Number)))
		}
		t.time = max(t.time, length(s.At.String()))
		t.who = max(t.who, length(printable(s.Who())))
		for i, f := range s.Stack {
			if showsFrames(s) {
				t.position = max(t.position, length(printable(f.Position())))
				t.name = max(t.name, length(printable(f.Function)))
				longestSource = max(longestSource, length(printable(f.Source)))
				needsNames = needsNames || !namesFunction(s.Actor, f) && !strings.HasPrefix(f.Function, "Test")
			} else if i == 0 {
				t.place = max(t.place, length(t.shortPosition(f))) // The text needs the room more than a directory does.
			}
		}
	}
	// In most tests the clock stands still, and a column of equal times says nothing.
	if !slices.ContainsFunc(steps, func(s Step) bool { return s.At != steps[0].At || s.At != 0 && !showsFrames(&s) }) {
		t.time = 0
	}
	const minRest = len(ellipsis) + 1
	t.who = min(t.who, width/3, width-t.number-t.time-3*len(gap)-minRest)
	t.rest = max(width-length(t.lead(new(Step))), minRest)
	t.place = min(t.place, t.rest-len(gap)-minText, t.rest/2)
	t.position = min(t.position, t.rest*3/5)
	t.name = min(t.name, t.rest/3)
	if !needsNames && t.position+t.name+longestSource+2*len(gap) > t.rest { // The source needs the room more.
		t.name = 0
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
	if t.who > 0 {
		fmt.Fprintf(&b, "%-*s%s", t.who, cut(printable(s.Who()), t.who), gap)
	}
	return b.String()
}

func (t *table) rows(steps []Step) (lines []string) {
	for i, s := range steps {
		s.Stack = withoutKnownCallers(&s, steps[:i])
		lead := t.lead(&s)
		for _, line := range t.describe(&s) {
			lines = append(lines, strings.TrimRight(lead+line, " "))
			lead = strings.Repeat(" ", length(lead))
		}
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
func (t *table) describe(s *Step) (lines []string) {
	switch {
	case len(s.Stack) == 0:
		lines = wrap(s.Text, t.rest, t.textLines)
	case showsFrames(s):
		lines = wrap(s.Text, t.rest, t.textLines)
		for _, f := range s.Stack {
			lines = append(lines, t.frame(f))
		}
	case t.place < length(t.shortPosition(s.Stack[0])):
		place := cutFront(t.shortPosition(s.Stack[0]), t.rest)
		lines = t.withPosition(wrap(s.Text, t.rest, t.textLines), place)
	default:
		room := t.rest - len(gap) - t.place
		lines = wrap(s.Text, room, t.textLines)
		if len(lines) == 0 {
			lines = []string{""}
		}
		lines[0] = fmt.Sprintf("%-*s%s%s", room, lines[0], gap, t.fitPosition(s.Stack[0], t.place))
	}
	lines = append(lines, wrap(s.Note, t.rest, t.textLines)...)
	if len(lines) == 0 {
		return []string{""}
	}
	return lines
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

func (t *table) frame(f Frame) string {
	line := fmt.Sprintf("%-*s", t.position, t.fitPosition(f, t.position))
	if t.name > 0 && length(line)+len(gap)+t.name <= t.rest {
		line += fmt.Sprintf("%s%-*s", gap, t.name, cutFront(printable(f.Function), t.name))
	}
	if room := t.rest - length(line) - len(gap); room >= minSource {
		line += gap + cut(printable(f.Source), room)
	}
	return line
}

// fitPosition returns the position of a frame in at most width columns. It gives up the directory first.
func (t *table) fitPosition(f Frame, width int) string {
	if whole := printable(f.Position()); length(whole) <= width {
		return whole
	}
	return cutFront(t.shortPosition(f), width)
}

// wrap breaks text into at most limit lines. An ellipsis shows where something is missing.
func wrap(text string, width, limit int) (lines []string) {
	for rest := []rune(printable(text)); len(rest) > 0; {
		if len(rest) <= width || len(lines) == limit-1 {
			return append(lines, cut(string(rest), width))
		}
		end := width
		for end > 0 && rest[end] != ' ' {
			end--
		}
		next := end + 1
		// Much of this text is SQL, JSON or a URL. A word is split if it fits on no line, and would leave half of this
		// one empty.
		word, _, _ := strings.Cut(string(rest[next:]), " ")
		if end == 0 || end < width/2 && length(word) > width {
			end = width
			if comma := lastComma(rest[:width]); comma >= width/2 { // A number should stay whole.
				end = comma + 1
			}
			next = end
		}
		lines, rest = append(lines, string(rest[:end])), rest[next:]
	}
	return lines
}

// lastComma returns the index of the last comma in text, or -1.
func lastComma(text []rune) int {
	for i, r := range slices.Backward(text) {
		if r == ',' {
			return i
		}
	}
	return -1
}

// printable returns text as one line that has no credentials and cannot control a terminal.
func printable(text string) string {
	return cli.Printable(strings.Join(strings.Fields(redact.Text(text)), " "))
}

func length(text string) int { return utf8.RuneCountInString(text) }

func cut(text string, width int) string {
	if length(text) <= width {
		return text
	}
	return string([]rune(text)[:max(0, width-len(ellipsis))]) + ellipsis[:min(width, len(ellipsis))]
}

func cutFront(text string, width int) string {
	if length(text) <= width {
		return text
	}
	return ellipsis[:min(width, len(ellipsis))] + string([]rune(text)[length(text)-max(0, width-len(ellipsis)):])
}
