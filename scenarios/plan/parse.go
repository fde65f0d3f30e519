package plan

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"gyre/harness"
	"gyre/model"
	"gyre/sim"
)

// Parse reads a plan. name is the file's name, which errors show and from which the plan gets its own name. The error
// has a line for each mistake, such as `leader-spin.txt:14: slow: unknown node "rtr9" (have ctl1, ctl2, rtr1)`.
func Parse(name, text string) (*Plan, error) {
	text = strings.TrimPrefix(text, "\ufeff") // a byte order mark, which some editors write
	p := &parser{file: name, plan: &Plan{Name: NameOf(name)}, seen: map[string]int{}, heads: heads()}
	switch {
	case strings.TrimSpace(text) == "":
		return nil, fmt.Errorf("%s: it is empty: a scenario starts with its story, in lines of #", name)
	case len(text) > TextMax:
		return nil, fmt.Errorf("%s: %d bytes are too many (at most %d)", name, len(text), TextMax)
	}
	if line, why := illegible(text); why != "" {
		return nil, fmt.Errorf("%s:%d: %s", name, line, why)
	}
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) > LinesMax {
		return nil, fmt.Errorf("%s: %d lines are too many (at most %d)", name, len(lines), LinesMax)
	}
	for i, line := range lines {
		p.line = i + 1
		p.read(line)
		if p.hopeless || len(p.errs) >= errorsMax {
			break
		}
	}
	p.finish()
	if len(p.errs) > 0 {
		return nil, errors.Join(p.errs...)
	}
	return p.plan, nil
}

// illegible returns the line of the first character that is not allowed, and the reason. A control character could
// make a terminal show another plan than the one that is played.
func illegible(text string) (int, string) {
	line := 1
	for i, r := range text {
		switch {
		case r == '\n':
			line++
		case r == '\t' || r == '\r' && strings.HasPrefix(text[i:], "\r\n"):
		case r == utf8.RuneError && !strings.HasPrefix(text[i:], string(utf8.RuneError)):
			return line, "it is not UTF-8 (save it as UTF-8)"
		case unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r):
			return line, fmt.Sprintf("it has the control character %U (take it out)", r)
		}
	}
	return 0, ""
}

// NameOf returns a plan's name from the name of its file: without folders and extension.
func NameOf(name string) string {
	if i := strings.LastIndexAny(name, `/\`); i >= 0 {
		name = name[i+1:]
	}
	if dot := strings.LastIndexByte(name, '.'); dot >= 0 {
		switch strings.ToLower(name[dot:]) {
		case ".txt", ".trace":
			return name[:dot]
		}
	}
	return name
}

type section uint8

const (
	inNothing section = iota // nothing but empty lines so far
	inStory
	inHead
	inTimeline
	afterSettle
	inFence // after expect, before ----
	inLines // after ----
)

type parser struct {
	heads    []headLine
	file     string
	line     int
	plan     *Plan
	section  section
	cluster  bool
	settled  bool
	seen     map[string]int // lines and names that may come only once, with their line numbers
	services int            // declared so far
	writes   int            // writes of the operator so far
	errs     []error
	hopeless bool // stop, because the lines that follow cannot be understood
}

// fail records an error at the present line.
func (p *parser) fail(verb, format string, args ...any) {
	p.errs = append(p.errs, fmt.Errorf("%s:%d: %s: %s", p.file, p.line, verb, fmt.Sprintf(format, args...)))
}

// once records an error if key was seen before.
func (p *parser) once(verb, key, what string) {
	if first := p.seen[key]; first > 0 {
		p.fail(verb, "%s is on line %d already", what, first)
		return
	}
	p.seen[key] = p.line
}

// read handles one line. Blanks around it do not matter, nor does the sign > of a quotation.
func (p *parser) read(line string) {
	line = strings.TrimSpace(strings.TrimLeft(strings.TrimSpace(line), "> "))
	_, next := expected(line)
	more := line != "" && !next // of a block of expectations
	switch {
	case strings.HasPrefix(line, "```"): // copied out of a page together with what is around the scenario
	case isFence(line) && p.section != inFence:
		p.fail("expect", "%s comes once, directly below expect", fence)
	case p.section == inFence && more:
		p.fence(line)
	case p.section == inLines && more && line[0] != '#':
		p.expectation(line)
	case line == "":
		p.blank()
	case line[0] == '#':
		p.comment(line)
	default:
		if p.section < inHead {
			if len(p.plan.Story) == 0 {
				p.fail("story", "a scenario starts with its story, a paragraph of lines of #")
			}
			p.section = inHead
		}
		p.directive(p.lists(harness.Words(line)))
	}
}

func (p *parser) blank() {
	switch p.section {
	case inStory:
		p.section = inHead
	case inFence, inLines:
		p.section = afterSettle
	}
}

func (p *parser) comment(line string) {
	if p.section > inStory {
		return
	}
	p.section = inStory
	text := strings.TrimPrefix(strings.NewReplacer("\t", " ", "\u00a0", " ").Replace(line[1:]), " ")
	if len(p.plan.Story) > 0 || text != "" {
		p.plan.Story = append(p.plan.Story, text)
	}
}

// directive handles a line that is neither empty nor a comment.
func (p *parser) directive(words []string) {
	timed := words[0][0] >= '0' && words[0][0] <= '9'
	var at sim.Time
	if timed {
		d, err := sim.ParseDuration(words[0])
		if err != nil {
			p.fail("time", "%v", err)
			return
		}
		at, words = sim.Time(d), words[1:]
		if len(words) == 0 {
			p.fail("time", "a directive is missing after %s", d)
			return
		}
	}
	verb, args := harness.CanonicalVerb(words[0]), words[1:]
	form, h := Form(verb), (*headLine)(nil)
	if form == nil || verb == "connect" && !timed && p.section != inTimeline { // connect is in both
		form, h = nil, p.headLine(verb)
	}
	switch {
	case form == nil && h == nil:
		p.unknown(verb)
	case !p.cluster && verb != "cluster":
		p.fail(verb, "the head starts with the cluster (write cluster controllers=3 routers=2)")
		p.hopeless = true
	case verb == "settle":
		p.settle(at, args)
	case verb == "expect":
		p.expect(timed, args)
	case p.settled:
		p.fail(verb, "nothing but expect comes after settle")
	case h != nil && timed:
		p.fail(verb, "it belongs to the head and takes no time (write %s)", h.Usage)
	case h != nil && p.section == inTimeline:
		p.fail(verb, "it belongs to the head, above the first line with a time")
	case h != nil:
		h.read(p, args)
	case !timed:
		p.fail(verb, "it needs a time in front (write %s)", form.Usage)
	default:
		p.section = inTimeline
		p.step(at, form, args)
	}
}

// headLine returns the head line with a verb, or nil.
func (p *parser) headLine(verb string) *headLine {
	for _, h := range p.heads {
		if h.Verb == verb {
			return &h
		}
	}
	return nil
}

// finish checks that the plan is complete.
func (p *parser) finish() {
	if len(p.errs) > 0 {
		return
	}
	switch {
	case len(p.plan.Story) == 0:
		p.fail("story", "a scenario starts with its story, a paragraph of lines of #")
	case !p.cluster:
		p.fail("cluster", "it is missing (write cluster controllers=3 routers=2)")
	case !p.settled:
		p.fail("settle", "it is missing: a scenario ends with it (write settle 10m)")
	}
}

// settle handles the line that ends the timeline.
func (p *parser) settle(at sim.Time, args []string) {
	p.once("settle", "settle", "settle")
	p.settled, p.section = true, afterSettle
	if len(args) == 2 {
		nodes, ok := strings.CutPrefix(args[1], "without=")
		if ok {
			p.plan.Broken, args = p.nodes("settle", nodes, "NODES"), args[:1]
		}
	}
	if len(args) != 1 {
		p.fail("settle", "it takes one span (write settle 10m), and perhaps without=ctl3")
		return
	}
	d, err := sim.ParseDuration(args[0])
	switch {
	case err != nil:
		p.fail("settle", "%v", err)
	case d == 0:
		p.fail("settle", "it must be longer than 0s")
	case d > settleMax:
		p.fail("settle", "%s is too long (at most %s)", d, settleMax)
	}
	p.after("settle", at)
	p.plan.Settle, p.plan.SettleAt = d, at
}

// after records an error if a time is before that of the line above, or too late.
func (p *parser) after(verb string, at sim.Time) {
	if n := len(p.plan.Steps); n > 0 && at < p.plan.Steps[n-1].At && (at > 0 || verb != "settle") {
		p.fail(verb, "%s lies before the line above (%s)", at, p.plan.Steps[n-1].At)
	}
	if at > sim.Time(settleMax) {
		p.fail(verb, "%s is too late (at most %s)", at, settleMax)
	}
}

// expect starts a block of expectations.
func (p *parser) expect(timed bool, args []string) {
	switch {
	case timed || len(args) == 0:
		p.fail("expect", "it takes a property and no time (write expect no-spin)")
	case !p.settled:
		p.fail("expect", "it comes after settle")
	default:
		name := strings.Join(args, " ")
		p.once("expect", "expect "+name, name)
		p.knownProperty(name)
		p.plan.Expect = append(p.plan.Expect, Expectation{Property: name, Line: p.line})
		p.section = inFence
	}
}

func (p *parser) fence(line string) {
	p.section = inLines
	if !isFence(line) {
		p.fail("expect", "the next line must be %s, and the verdicts come below it", fence)
	}
}

// expectation handles one line of a block: an algorithm and its expected verdict.
func (p *parser) expectation(line string) {
	algorithm, text := verdictOf(line)
	e := &p.plan.Expect[len(p.plan.Expect)-1]
	for _, l := range e.Lines {
		if l.Algorithm == algorithm {
			p.fail("expect", "%s is on line %d already", algorithm, l.Line)
			return
		}
	}
	if _, ok := model.LookupAlgorithm(algorithm); !ok {
		names := []string{}
		for _, a := range model.Algorithms() {
			names = append(names, a.Name)
		}
		p.fail("expect", "unknown algorithm %q (%s)", algorithm, Have(names))
		return
	}
	if text == "" {
		p.fail("expect", "%s: what it comes to is missing", algorithm)
		return
	}
	e.Lines = append(e.Lines, Line{Algorithm: algorithm, Text: text, Line: p.line})
}
