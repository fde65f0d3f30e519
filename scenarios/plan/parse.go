package plan

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/sim"
)

// Parse reads a scenario. name is the file's name, which errors show and from which the scenario gets its own name. The
// error has a line for each mistake, such as `leader-spin.txt:14: slow: unknown node "rtr9" (have ctl1, ctl2, rtr1)`.
func Parse(name, text string) (*Plan, error) {
	p, err := parse(name, text)
	if err != nil {
		return nil, err
	}
	return p.plan, nil
}

// LacksSeed reports whether text is a scenario without a seed line. Its Plan has the seed 0.
func LacksSeed(text string) bool {
	p, err := parse("", text)
	return err == nil && p.seen["seed"] == 0
}

func parse(name, text string) (*parser, error) {
	text = strings.TrimPrefix(text, "\ufeff") // a byte order mark, which some editors write
	p := &parser{file: name, plan: &Plan{Name: NameOf(name)}, seen: map[string]int{}, headerLines: headerLines()}
	p.fences = map[int]int{}
	switch {
	case strings.TrimSpace(text) == "":
		return nil, fmt.Errorf("%s: the file is empty (begin with cluster controllers=3 routers=2)", name)
	case len(text) > TextMax:
		return nil, fmt.Errorf("%s: %d bytes are too many (at most %d)", name, len(text), TextMax)
	}
	if line, why := findIllegalChar(text); why != "" {
		return nil, fmt.Errorf("%s:%d: %s", name, line, why)
	}
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) > linesMax {
		return nil, fmt.Errorf("%s: %d lines are too many (at most %d)", name, len(lines), linesMax)
	}
	for i, line := range lines {
		p.line = i + 1
		p.parseLine(line)
		if p.abort || len(p.errs) >= errorsMax {
			break
		}
	}
	p.checkComplete()
	if len(p.errs) > 0 {
		return nil, errors.Join(p.errs...)
	}
	return p, nil
}

// findIllegalChar returns the line of the first invalid UTF-8 sequence or control character, and an error text;
// the text is empty if there is none. Control characters are refused because they could make a terminal show a
// different scenario from the one that runs.
func findIllegalChar(text string) (int, string) {
	line := 1
	for i, r := range text {
		switch {
		case r == '\n':
			line++
		case r == '\t', strings.HasPrefix(text[i:], "\r\n"): // These control characters are allowed.
		case r == utf8.RuneError && !strings.HasPrefix(text[i:], string(utf8.RuneError)):
			return line, "invalid UTF-8 (save the file as UTF-8)"
		case unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r):
			return line, fmt.Sprintf("illegal control character %U (remove it)", r)
		}
	}
	return 0, ""
}

// NameOf returns a scenario's name from the name of its file: without directories and extension.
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
	atStart section = iota // nothing but empty lines so far
	inDescription
	inHeader
	inTimeline
	afterSettle
	inFence    // after expect, before ----
	inVerdicts // after ----
)

type parser struct {
	headerLines []headerLine
	file        string
	line        int
	plan        *Plan
	section     section
	sawCluster  bool           // sawCluster is set once the cluster line has been read.
	sawSettle   bool           // sawSettle is set once the settle line has been read.
	seen        map[string]int // lines and names that may come only once, with their line numbers
	fences      map[int]int    // the line of the ---- of each expect line that has one
	services    int            // declared so far
	writes      int            // writes of the operator so far
	terminators int            // that routers and programs should have after the lines so far
	hosted      map[hosted]int // those of the routers; nil until a step changes them
	repetitions []Directive    // of the steps that repeat, after their first time
	errs        []error
	// abort stops parsing, because the remaining lines would only cause follow-up errors.
	abort bool
}

// errorf records an error at the present line.
func (p *parser) errorf(verb, format string, args ...any) {
	p.errs = append(p.errs, fmt.Errorf("%s:%d: %s: %s", p.file, p.line, verb, fmt.Sprintf(format, args...)))
}

// checkOnlyLine records an error if an earlier line has the same verb, for a line that a scenario may have only once.
func (p *parser) checkOnlyLine(verb string) { p.checkUnique(verb, verb, verb) }

// checkUnique records an error if key has occurred on an earlier line. what names the duplicate in the message.
func (p *parser) checkUnique(verb, key, what string) {
	if first := p.seen[key]; first > 0 {
		p.errorf(verb, "%s is on line %d already", what, first)
		return
	}
	p.seen[key] = p.line
}

// parseLine parses one line of a scenario. It tolerates what pasting adds: surrounding white space, the > of a quoted
// mail, and Markdown code fences.
//
// A scenario ends with expect blocks. Each is an expect line, a "----" line (the fence), and one verdict per line.
func (p *parser) parseLine(line string) {
	line = strings.TrimSpace(strings.TrimLeft(strings.TrimSpace(line), "> "))
	if isMarkdown := strings.HasPrefix(line, "```"); isMarkdown {
		return
	}
	startsExpect := isExpectLine(line)
	isComment := strings.HasPrefix(line, "#")
	awaitsFence := p.section == inFence
	switch {
	case line == "":
		p.parseBlankLine()
	case isFence(line) && !awaitsFence:
		p.errorf("expect", "%s comes once, directly below expect", fence)
	case isComment:
		p.parseComment(line)
	case awaitsFence && !startsExpect:
		p.parseFence(line)
	case p.section == inVerdicts && !startsExpect:
		p.parseExpectedVerdict(line)
	default:
		p.section = max(p.section, inHeader) // The first directive ends the description.
		p.parseDirective(p.joinNodeLists(harness.Words(line)))
	}
}

// parseBlankLine handles an empty line, which ends the description or an expect block.
func (p *parser) parseBlankLine() {
	switch p.section {
	case inDescription:
		p.section = inHeader
	case inFence, inVerdicts:
		p.section = afterSettle
	}
}

// parseComment adds a comment line to the description. Comments after the first paragraph are ignored.
func (p *parser) parseComment(line string) {
	if p.section > inDescription {
		return
	}
	p.section = inDescription
	text := strings.TrimPrefix(strings.NewReplacer("\t", " ", "\u00a0", " ").Replace(line[1:]), " ")
	if len(p.plan.Story) > 0 || text != "" {
		p.plan.Story = append(p.plan.Story, text)
	}
}

// parseDirective parses a line that is neither empty nor a comment: an optional time, a verb and its arguments. It
// enforces the order of sections (cluster line, rest of the header, timeline, settle, expect) and hands the
// arguments to the parser for that verb.
func (p *parser) parseDirective(words []string) {
	timed := words[0][0] >= '0' && words[0][0] <= '9'
	var at sim.Time
	if timed {
		d, err := sim.ParseDuration(words[0])
		if err != nil {
			p.errorf("time", "%v", err)
			return
		}
		at, words = sim.Time(d), words[1:]
		if len(words) == 0 {
			p.errorf("time", "a directive is missing after %s", d)
			return
		}
	}

	verb, args := harness.CanonicalVerb(words[0]), words[1:]
	form, header := p.lookUpVerb(verb, timed)
	switch {
	case form == nil && header == nil:
		p.reportUnknownVerb(verb)
	case !p.sawCluster && verb != "cluster":
		p.errorf(verb, "the header must start with the cluster line (write cluster controllers=3 routers=2)")
		p.abort = true
	case verb == "settle":
		p.parseSettle(at, args)
	case verb == "expect":
		p.parseExpect(timed, args)
	case p.sawSettle:
		p.errorf(verb, "only expect may follow settle")
	case header != nil && timed:
		p.errorf(verb, "a header line has no time (write %s)", header.Usage)
	case header != nil && p.section == inTimeline:
		p.errorf(verb, "a header line must come before the first line with a time")
	case header != nil:
		header.read(p, args)
	case !timed:
		p.errorf(verb, "missing time (write %s)", form.Usage)
	default:
		p.section = inTimeline
		p.parseRepeatableStep(at, form, args)
	}
}

// lookUpVerb returns the syntax of the line that a verb begins: either that of a directive of the timeline (form) or
// that of a header line. Both are nil if the verb is unknown. Only connect can begin either. It begins a header line if
// it comes before the timeline and has no time.
func (p *parser) lookUpVerb(verb string, timed bool) (form *harness.Form, header *headerLine) {
	form = Form(verb)
	isHeaderConnect := verb == "connect" && !timed && p.section != inTimeline
	if form != nil && !isHeaderConnect {
		return form, nil
	}
	return nil, p.findHeaderLine(verb)
}

// findHeaderLine returns the kind of header line that begins with verb, or nil.
func (p *parser) findHeaderLine(verb string) *headerLine {
	for _, h := range p.headerLines {
		if h.Verb == verb {
			return &h
		}
	}
	return nil
}

// checkComplete records an error if the cluster line or the settle line is missing. It stays
// silent after other errors, which may be the cause.
func (p *parser) checkComplete() {
	if len(p.errs) > 0 {
		return
	}
	switch {
	case !p.sawCluster:
		p.errorf("cluster", "missing line (write cluster controllers=3 routers=2)")
	case !p.sawSettle:
		p.errorf("settle", "missing line: it must end the timeline (write settle 45m)")
	}
}

// parseSettle parses "[TIME] settle SPAN [without=NODES]", which ends the timeline with a fault-free phase. Nodes
// listed in without= stay broken. at is 0 if the line has no time.
func (p *parser) parseSettle(at sim.Time, args []string) {
	p.checkOnlyLine("settle")
	p.sawSettle, p.section = true, afterSettle
	if len(args) == 2 {
		nodes, ok := strings.CutPrefix(args[1], "without=")
		if ok {
			p.plan.Broken, args = p.parseNodes("settle", nodes, "NODES"), args[:1]
		}
	}
	if len(args) != 1 {
		p.errorf("settle", "expected one duration (write settle 45m), optionally followed by without=ctl3")
		return
	}
	length, err := sim.ParseDuration(args[0])
	switch {
	case err != nil:
		p.errorf("settle", "%v", err)
	case length == 0:
		p.errorf("settle", "the duration must be longer than 0s")
	case length > settleMax:
		p.errorf("settle", "%s is too long (at most %s)", length, settleMax)
	}
	p.mergeRepetitions()
	p.checkTime("settle", at)
	p.plan.Settle, p.plan.SettleAt = length, at
}

// checkTime records an error if at is earlier than the previous directive or beyond settleMax. A settle line
// without a time is exempt from the first check.
func (p *parser) checkTime(verb string, at sim.Time) {
	untimedSettle := verb == "settle" && at <= 0
	if n := len(p.plan.Steps); n > 0 && at < p.plan.Steps[n-1].At && !untimedSettle {
		p.errorf(verb, "%s is earlier than the previous line (%s)", at, p.plan.Steps[n-1].At)
	}
	if at > sim.Time(settleMax) {
		p.errorf(verb, "%s is too late (at most %s)", at, settleMax)
	}
}

// parseExpect parses "expect PROPERTY", which starts a block of expected verdicts. Each property may have one
// block, after the settle line.
func (p *parser) parseExpect(timed bool, args []string) {
	switch {
	case timed || len(args) == 0:
		p.errorf("expect", "expected a property and no time (write expect no-spin)")
	case !p.sawSettle:
		p.errorf("expect", "must come after settle")
	default:
		name := strings.Join(args, " ")
		p.checkUnique("expect", "expect "+name, name)
		p.checkProperty(name)
		p.plan.Expect = append(p.plan.Expect, Expectation{Property: name, Line: p.line})
		// A "----" line comes next.
		p.section = inFence
	}
}

// parseFence checks that the line after "expect PROPERTY" is the ---- separator.
func (p *parser) parseFence(line string) {
	p.section, p.fences[p.plan.Expect[len(p.plan.Expect)-1].Line] = inVerdicts, p.line
	if !isFence(line) {
		p.errorf("expect", "the next line must be %s, and the verdicts come below it", fence)
	}
}

// parseExpectedVerdict adds a line "ALGORITHM VERDICT" to the current expect block. The algorithm must be known
// and may appear once per block.
func (p *parser) parseExpectedVerdict(line string) {
	algorithm, text := splitVerdictLine(line)
	e := &p.plan.Expect[len(p.plan.Expect)-1]
	for _, l := range e.Lines {
		if l.Algorithm == algorithm {
			p.errorf("expect", "%s is on line %d already", algorithm, l.Line)
			return
		}
	}
	if _, ok := model.LookupAlgorithm(algorithm); !ok {
		names := []string{}
		for _, a := range model.Algorithms() {
			names = append(names, a.Name)
		}
		p.errorf("expect", "unknown algorithm %q (%s)", algorithm, Have(names))
		return
	}
	if text == "" {
		p.errorf("expect", "%s: missing verdict", algorithm)
		return
	}
	e.Lines = append(e.Lines, Line{Algorithm: algorithm, Text: text, Line: p.line})
}
