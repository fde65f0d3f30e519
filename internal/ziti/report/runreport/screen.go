package runreport

import (
	"cmp"
	"io"
	"math"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/explanation"
)

// This file fits the default text of a report on one screen. With -v, nothing is left out.

// screenLines leaves one of 24 lines to a note on standard error, or to the prompt.
const screenLines = 23

// The report of a failure makes the text as long as explanation.MaxLines, and gets leastReportLines of these before
// the caveats get any, and usualReportLines before the details do.
const leastReportLines, usualReportLines = 18, 26

// A priority says which sections of the text are kept if there is no room for all.
type priority int

const (
	essential priority = iota // the verdict, and what the user has asked for
	caveat                    // what limits the verdict
	cause
	detail
	failure // the report of the featured failure, which takes the room that is left
	extra
	spacing
)

// A screen collects the sections of a text.
type screen struct {
	out           io.Writer
	printed       string // the sections that out has got early
	printedBlanks int    // the empty lines among them
	sections      []*section
	isAbridged    bool // -v would show more, even if all sections fit

	report func(lines int) string // writes the section of the failure; nil if there is none
}

type section struct {
	priority
	strings.Builder
	write lazyText // nil once the section has its text
}

// A lazyText returns a text that takes reruns. If that cannot fit in so many lines, it may return false instead.
type lazyText func(lines int) (text string, ok bool)

// fill gives a lazy section its text, and reports whether the section has that.
func (x *section) fill(lines int) bool {
	if x.write == nil {
		return true
	}
	text, ok := x.write(lines)
	if ok {
		x.write = nil
		x.WriteString(text)
	}
	return ok
}

func (s *screen) Write(text []byte) (int, error) { return s.sections[len(s.sections)-1].Write(text) }

// section begins a section of the text.
func (r *Report) section(p priority) {
	if s, ok := r.W.(*screen); ok {
		s.sections = append(s.sections, &section{priority: p})
	}
}

// lazySection adds a section that is written once it is known how much room there is.
func (r *Report) lazySection(p priority, write lazyText) {
	if s, ok := r.W.(*screen); ok {
		s.sections = append(s.sections, &section{priority: p, write: write}, &section{priority: p})
		return
	}
	text, _ := write(math.MaxInt)
	io.WriteString(r.W, text)
}

// blankLine ends a paragraph, if there is room for that. What follows is a section with the given priority.
func (r *Report) blankLine(next priority) {
	r.section(spacing)
	io.WriteString(r.W, "\n")
	r.section(next)
}

// releaseVerdict prints the sections so far at once if a group has failed, since explaining that takes further runs.
func (r *Report) releaseVerdict(groups []*runGroup) {
	s, ok := r.W.(*screen)
	if !ok || !featuredGroup(groups).isFailure() {
		return
	}
	for _, x := range s.sections {
		if x.priority == spacing {
			s.printedBlanks++
		}
		x.priority = essential
		s.printed += x.String()
	}
	io.WriteString(s.out, s.printed)
}

func height(text string) int { return cli.Height(text, cli.Width(cli.PageWidth)) }

// fit returns the most important sections that have room in so many lines, and whether those say all.
func (s *screen) fit(lines int) (text string, isWhole bool) {
	blankLines := 2 - s.printedBlanks // These are worth more than an extra.
	isKept, isWhole := map[*section]bool{}, !s.isAbridged
	byPriority := func(a, b *section) int { return cmp.Compare(a.priority, b.priority) }
	reserved := 0 // for the report
	if s.report != nil {
		reserved = leastReportLines
		lines += explanation.MaxLines - 1 - screenLines - reserved
	}
	for _, x := range slices.SortedStableFunc(slices.Values(s.sections), byPriority) {
		if s.report != nil && x.priority > cause && x.priority <= failure {
			more := max(0, min(lines, min(usualReportLines, height(s.report(usualReportLines)))-reserved))
			lines, reserved = lines-more, reserved+more
		}
		if x.priority == failure {
			x.Reset()
			x.WriteString(s.report(reserved + max(lines-blankLines, min(lines, 0))))
			lines += reserved
		}
		isFilled := x.fill(lines)
		switch needed := height(x.String()); {
		case !isFilled:
			isWhole = false
		case x.priority == spacing:
		case x.priority == extra && needed > max(lines-blankLines, 0):
			isWhole = false
		case x.priority == essential || x.priority == failure || needed <= max(lines, 0):
			isKept[x], lines = true, lines-needed
		default:
			isWhole = false
		}
	}
	for _, x := range s.sections {
		if x.priority == spacing && lines > 0 && text != "" && !strings.HasSuffix(text, "\n\n") {
			isKept[x], lines = true, lines-1
		}
		if isKept[x] {
			text += x.String()
		}
	}
	return text, isWhole
}

// printScreen prints as much of the text as fits above the conclusion.
func (r *Report) printScreen() {
	w, body, end := r.W, &screen{out: r.W}, new(strings.Builder)
	r.W = body
	r.printText()
	r.W = end
	r.printConclusion()
	r.W = w
	room := screenLines - height(end.String())
	text, isWhole := body.fit(room)
	more := ""
	switch {
	case r.rates == nil && !r.IsDemo:
		more = "this is one seed: --seeds 100 gives rates; -v shows the rest"
	case !isWhole:
		more = "-v shows the rest"
	}
	if more != "" {
		text, _ = body.fit(room - 1)
	}
	io.WriteString(w, strings.TrimPrefix(text, body.printed))
	if more != "" {
		r.printField("more", more)
	}
	io.WriteString(w, end.String())
}

// abridge notes that the text leaves something to -v.
func (r *Report) abridge() {
	if s, ok := r.W.(*screen); ok {
		s.isAbridged = true
	}
}
