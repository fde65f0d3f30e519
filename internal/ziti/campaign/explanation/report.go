package explanation

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
	"unicode"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/wrap"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/study/advice"
	"gyre/scenarios/plan"
)

// MaxLines is the number of lines that a report takes at most, unless it is verbose or shows a long edit.
const MaxLines = 40

// Options say how a report is laid out.
type Options struct {
	Width int
	Lines int // MaxLines if it is 0
	Color bool
	// Verbose adds the whole verdict and the chains of causes, and lifts the limit on lines.
	Verbose bool
	// Short leaves out the scenario and the events, and so needs no replay.
	Short bool
	// These leave out what the caller shows in another way.
	NoTitle, NoScenario bool
}

// Report describes a failure for people: what has gone wrong, the scenario, the cause, one cycle of a spin or else the
// events that lead to the failure, the deciding event, the guilty edit or the bug and its fix, and the command that
// reproduces it. Every command and every test tells a failure of the model with this function. It runs the scenario.
//
// Only the command and lines of source can exceed the width, since they must survive being pasted or searched for.
func Report(c Cause, o Options) string {
	f, r := c[0], &report{Options: o}
	if !o.NoTitle {
		r.addTitle(c)
	}
	r.addSentences(c)
	if !o.Short {
		r.addLines("")
		r.addScenario(f)
		r.addEvents(f)
		r.addLines("")
	}
	r.addEdit(f)
	bugs, fixes := f.diagnosis().Texts()
	if why := f.diagnosis().Unnamed; why != nil {
		bugs = []string{"not named: " + why.Error() + "."}
	}
	r.addField("bug", bugs...)
	r.addField("fix", fixes...)
	r.addSmaller(f.diagnosis())
	r.addField("next", f.nextStep()...)
	if f.Command != "" {
		r.addLines(indent + label("reproduce") + cli.Printable(f.Command))
	}
	return r.fit()
}

// maxCauses is the number of causes that Reports describes in full.
const maxCauses = 3

// Reports returns the report of each cause, and an empty line after each. All but the first few are short, unless they
// are verbose.
func Reports(causes []Cause, o Options) (text string) {
	for i, c := range causes {
		o.Short = i >= maxCauses && !o.Verbose
		text += Report(c, o) + "\n"
	}
	return text
}

const indent = "  "

// A report is a list of parts, each of which can be abridged.
type report struct {
	Options
	parts []*part
}

// A part shows up to n of its items, such as lines or events. The part that is furthest above enough gives up the next
// one, so tables shrink before sentences do.
type part struct {
	n, enough int
	lines     func(n int) []string
}

// These are enough for a table, and for a paragraph.
const enoughRows, enoughLines = 4, 6

func (r *report) add(n, enough int, lines func(n int) []string) {
	r.parts = append(r.parts, &part{n, enough, lines})
}

// addLines adds lines that are never abridged.
func (r *report) addLines(lines ...string) { r.add(1, 1, func(int) []string { return lines }) }

// addCut adds lines of which the last ones may be left out.
func (r *report) addCut(lines []string) {
	r.add(len(lines), enoughLines, func(n int) []string {
		kept := slices.Clone(lines[:n])
		if n < len(lines) {
			kept[n-1] = cli.Truncate(kept[n-1]+" ...", r.Width, " ...")
		}
		return kept
	})
}

// fit abridges the parts until the text has few enough lines, or none can be shorter.
func (r *report) fit() string {
	surplus := func(p *part) int {
		if p.n <= 1 {
			return math.MinInt
		}
		return p.n - p.enough
	}
	for {
		var lines []string
		for _, p := range r.parts {
			lines = append(lines, p.lines(p.n)...)
		}
		text := strings.TrimRight(strings.ReplaceAll(strings.Join(lines, "\n"), "\n\n\n", "\n\n"), "\n") + "\n"
		p := slices.MaxFunc(r.parts, func(a, b *part) int { return cmp.Compare(surplus(a), surplus(b)) })
		if r.Verbose || p.n <= 1 || cli.Height(text, r.Width) <= cmp.Or(r.Lines, MaxLines) {
			return text
		}
		p.n = max(min(p.n-1, MaxLines), 1)
	}
}

// wrapped returns a text in lines that fit. The first begins with lead, and the others with as many spaces.
func (r *report) wrapped(lead, text string) (lines []string) {
	text = cli.Printable(text)
	if len(lead+text) <= r.Width { // Its columns stay.
		return []string{lead + text}
	}
	for _, line := range wrap.Code(text, r.Width-len(lead)) {
		lines, lead = append(lines, lead+line), strings.Repeat(" ", len(lead))
	}
	return lines
}

func label(name string) string { return fmt.Sprintf("%-11s", name) }

// addField adds texts below each other, each with the label.
func (r *report) addField(name string, texts ...string) {
	var lines []string
	for _, text := range texts {
		lines = append(lines, r.wrapped(indent+label(name), text)...)
	}
	r.addCut(lines)
}

func (r *report) addTitle(c Cause) {
	state, title := string(c.State()), cli.Printable(c.Title())
	if state != "" {
		title = state + ": " + title
	}
	if i := strings.LastIndex(title, " ("); len(title) > r.Width && i > 0 { // Searches for the property and version work.
		title = cli.Hang(title[:i], r.Width, len(indent)) + strings.Join(r.wrapped(indent, title[i+1:]), "\n")
	}
	r.addLines(cli.Paint(r.Color && state != "", cli.BoldRed, state) + title[len(state):])
}

// addSentences says what has gone wrong, and adds the notes.
func (r *report) addSentences(c Cause) {
	f := c[0]
	text, notes := f.whatHappened(r.Verbose), slices.Concat(f.secondOpinion(), f.Notes, c.others())
	var lines []string
	if f.IsOfCheck { // The user has laid it out.
		for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
			lines = append(lines, r.wrapped(indent, line)...)
		}
	} else if text != "" {
		text = Sentence(text)
		if f.Violates != nil {
			text += " Violates " + strings.Join(f.Violates, ", ") + "."
		}
		lines = r.wrapped(indent, text)
	}
	r.addCut(lines)
	if notes != nil {
		r.addCut(r.wrapped(indent, strings.Join(notes, " ")))
	}
}

// usualSteps is the number of lines that most shrunk scenarios have at most.
const usualSteps = 10

func (r *report) addScenario(f *Failure) {
	if r.NoScenario {
		return
	}
	heading, steps := "Scenario:", scenarioLines(f.Plan)
	if f.Origin != "" {
		heading = "Scenario (" + f.Origin + "):"
	}
	r.addLines(r.wrapped(indent, heading)...)
	if f.File == "" && f.Command == "" { // Nothing else leads to the scenario, so it is worth more than the screen.
		r.Lines = cmp.Or(r.Lines, MaxLines) + max(0, len(steps)-usualSteps)
		for _, step := range steps {
			r.addLines(indent + indent + cli.Printable(step))
		}
		return
	}
	const enoughSteps = 10 // The events mean little without the steps that have caused them.
	r.add(len(steps), enoughSteps, func(n int) (lines []string) {
		if n == len(steps)-1 { // The count would take as much room as the line.
			n++
		}
		for _, step := range steps[:n] {
			lines = append(lines, r.wrapped(indent+indent, step)...)
		}
		if n < len(steps) {
			lines = append(lines, indent+indent+"("+cli.Plural(len(steps)-n, "more line")+"; -v shows all)")
		}
		return lines
	})
}

// scenarioLines returns the lines of a scenario without comments and expectations, and with its times in a column.
func scenarioLines(p *plan.Plan) (lines []string) {
	for line := range strings.Lines(display.Scenario(p.WithoutExpectations())) {
		switch at, rest, _ := strings.Cut(strings.TrimSpace(line), " "); {
		case at == "" || at[0] == '#':
		case unicode.IsDigit(rune(at[0])):
			lines = append(lines, fmt.Sprintf("%-8s %s", at, strings.TrimSpace(rest)))
		default:
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// table returns the lines of an explanation, which may be nil, with times in milliseconds.
func (r *report) table(e *explain.Explanation) (lines []string) {
	if e == nil {
		return nil
	}
	shown := *e
	shown.Steps = slices.Clone(e.Steps)
	for i := range shown.Steps {
		shown.Steps[i].At, shown.Steps[i].Peer = e.Steps[i].At.Truncate(time.Millisecond), ""
	}
	for _, line := range shown.AllLines(r.Width - len(indent)) {
		lines = append(lines, indent+line)
	}
	return lines
}

// addEvents adds the cause and one cycle of a spin, or the events that lead to another failure, and then the
// deciding event.
func (r *report) addEvents(f *Failure) {
	if v := f.spin(); v != nil {
		if cause, ok := staleAnswer(v, f.Outcome.Names); ok {
			r.addLines(r.table(&explain.Explanation{Summary: "Cause", Steps: []explain.Step{cause}})...)
		}
		r.add(maxCycleLines, enoughLines, func(n int) []string { return r.table(briefCycle(v, f.Outcome.Names, n)) })
	} else {
		most := maxEvents
		if r.Verbose {
			most = 10 * maxEvents
		}
		r.add(most, enoughRows, func(n int) []string { return r.table(f.events(n)) })
	}
	if e := f.decidingEvent(); e != nil {
		lines := []string{indent + "Deciding event" + f.decidingScope() + ":"}
		for _, line := range e.Lines(r.Width - 2*len(indent)) {
			lines = append(lines, indent+indent+line)
		}
		r.addLines(lines...)
	}
	if r.Verbose {
		r.addChains(f)
	}
}

// addChains adds what the checker has recorded about each violation of the run.
func (r *report) addChains(f *Failure) {
	o, err := f.run()
	if err != nil || o.Fault != nil {
		return
	}
	var shown [][]verdict.Link
	for _, v := range o.Explain(append(o.Violated(), f.Sign)...).Report.Verdicts {
		if v.Status != verdict.Violated {
			continue
		}
		if cycle := Cycle(&v, o.Names); cycle != nil {
			cycle.Summary = "What each node reads and writes (" + cycle.Summary + ")"
			r.addLines(r.table(cycle)...)
		}
		isSame := func(other []verdict.Link) bool { return slices.Equal(other, v.Chain) }
		if chain := Chain(&v, o.Names); chain != nil && !slices.ContainsFunc(shown, isSame) {
			shown = append(shown, v.Chain)
			chain.Summary = "Each step causes the next, up to the violation of " + v.Property
			r.addLines(r.table(chain)...)
		}
	}
}

// addSmaller says so if the bug and its fix were looked for in a smaller scenario, which a verbose report shows.
func (r *report) addSmaller(a advice.Advice) {
	if a.Smaller == nil {
		return
	}
	r.addField("tried in", a.DescribeSmaller()+".")
	if r.Verbose {
		for _, step := range scenarioLines(a.Smaller.Plan) {
			r.addLines(r.wrapped(indent+label(""), step)...)
		}
	}
}

// usualEditLines is the number of lines about the guilty edit for which a report has room.
const usualEditLines = 6

// Edit returns the part of a report that names the guilty hunks, and shows their changed lines.
func Edit(b *finding.Blame, width int) string {
	r := &report{Options: Options{Width: width}}
	return strings.Join(r.editLines(b), "\n") + "\n"
}

// editLines never cuts or leaves out a changed line, since that may be the mistake.
func (r *report) editLines(b *finding.Blame) []string {
	lines, edit := r.wrapped(indent+label("edit"), b.String()), *b
	edit.Difference = nil // That is the deciding event.
	for _, line := range edit.Details(r.Width - 2*len(indent)) {
		if r.Verbose || strings.IndexAny(line, `+-\`) == 0 {
			lines = append(lines, indent+indent+line)
		}
	}
	return lines
}

// addEdit says whether an edit has caused the failure, and shows its changed lines.
func (r *report) addEdit(f *Failure) {
	switch b := f.Blame; {
	case b == nil:
	case b.IsKnown():
		lines := r.editLines(b)
		r.addLines(lines...)
		r.Lines = cmp.Or(r.Lines, MaxLines) + max(0, cli.Height(strings.Join(lines, "\n")+"\n", r.Width)-usualEditLines)
	case b.Old:
		r.addField("edit", "none, the search has met something old: "+b.Inconclusive)
	default:
		r.addField("edit", "whether one has caused it is not known: "+b.Inconclusive)
	}
}

// nextStep says what to do about a failure, if an experiment has looked for its origin.
func (f *Failure) nextStep() []string {
	const page = "docs/openziti/red-night.md#judging-a-finding"
	var text string
	switch b := f.Blame; {
	case b == nil:
		return nil
	case b.Old:
		text = "compare these steps with OpenZiti's source, and either correct the model or document the bug (" + page + ")."
	case b.IsKnown():
		text = "correct or revert that edit."
	default:
		text = "run the scenario at the last commit that was green. If it passes there, review the edits since. " +
			"Otherwise see " + page + "."
	}
	switch {
	case f.Blame.Old:
	case baseline.CostOf(f.Sign) != nil:
		text += " If the cost is intended, delete the file and run: gyre corpus baseline"
	case f.Limits != "":
		text += " If the cost is intended, accept the file: gyre replay --accept REASON FILE"
	}
	return []string{text}
}

// diagnosis returns the bugs behind the failure, with their fixes.
func (f *Failure) diagnosis() advice.Advice {
	if name, _, _ := strings.Cut(f.Bug, ":"); f.advice.Bugs == nil && name != "" {
		return advice.OfBug(name)
	}
	return f.advice
}

// secondOpinion returns porcupine's verdict on a spin or an illegal history. It returns nil for any other failure, and
// for a run that the caller has made and had checked.
func (f *Failure) secondOpinion() []string {
	if !f.isRecorded {
		return nil
	}
	switch checked := f.Outcome.CrossCheck(); {
	case checked.Fault != nil:
		return []string{Sentence(checked.Fault.Text)}
	case checked.Porcupine == linear.Illegal:
		return []string{"Porcupine finds the history not linearizable."}
	case checked.Porcupine == linear.Legal:
		return []string{"Porcupine finds the history linearizable so far."}
	}
	return []string{"The history is too long for a second check by porcupine."}
}

// others sums up the failures besides the first.
func (c Cause) others() []string {
	if len(c) == 1 {
		return nil
	}
	var signs []string
	for _, f := range c[1:] {
		if !slices.Contains(signs, f.Sign) {
			signs = append(signs, f.Sign)
		}
	}
	format := "The same cause is likely for %s: %s."
	if c[0].Blame.IsKnown() {
		format = "The same edit causes %s: %s."
	}
	return []string{fmt.Sprintf(format, cli.Plural(len(c)-1, "other finding"), strings.Join(signs, ", "))}
}
