package explanation

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/wrap"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/study/advice"
	"gyre/model"
	"gyre/model/router"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Failure is a finding of the model that fails the command.
type Failure struct {
	State     finding.State
	Algorithm string
	Version   string // of OpenZiti, if the user has named one
	Sign      string // the property, the limit of a drill or the cost
	Plan      *plan.Plan
	File      string // empty if it is not saved
	Command   string
	Registry  router.Maker // unless it is nil, it replaces the hosting registry of the algorithm

	// These are for a failure that no property describes. Otherwise the verdict has them.
	Text      string
	Subject   verdict.Subject
	Limits    string // as in corpusfile.Entry
	IsOfCheck bool   // Sign is the name of a user's own check

	Bug   string         // the name and the title of the catalogued bug to which it belongs, or empty
	Run   string         // identifies the run in which it was found, such as by its seed; may be empty
	Notes []string       // sentences
	Blame *finding.Blame // nil if no experiment has looked for the hunks of a change that cause it

	inferred string        // the evidence for Bug, if that is only likely
	fix      string        // the upgrade that removes the failure, or empty
	outcome  *play.Outcome // of the scenario, once it has run
	log      *eventLog     // of the replay that is under way
}

// OfEntry returns the failure in a saved file.
func OfEntry(e *corpusfile.Entry, file string, state finding.State) *Failure {
	f := &Failure{
		State: state, Algorithm: e.Algorithm, Version: e.OpenZiti, Sign: e.Property, Plan: e.Plan, File: file,
		Command: "gyre replay " + cli.Quote(file), Limits: e.Limits,
	}
	if e.Limits != "" {
		f.Text = e.Why
	}
	return f
}

// Label returns the name of the model or version that fails, as the user has written it. With a registry of the user,
// the version is only its surroundings.
func (f *Failure) Label() string {
	name := model.Algorithm{Name: f.Algorithm, Version: f.Version}.FullName()
	if f.Registry != nil {
		return "your registry with " + name
	}
	return name
}

// SetAdvice records which bugs of an old version are behind the failure, and which version lacks them.
func (f *Failure) SetAdvice(a advice.Advice) {
	var bugs []string
	for _, bug := range a.Bugs {
		bugs = append(bugs, bug.String())
	}
	if bugs != nil {
		f.Bug, f.inferred = strings.Join(bugs, "; "), a.Bugs[0].Inferred
	}
	if a.Upgrade != nil {
		f.fix = a.Upgrade.Text
	}
}

// A Cause is a set of failures that most likely have the same cause. The first is the best one to look at.
type Cause []*Failure

// Group groups failures by their causes. Failures whose guilty hunks are known belong together if these are the same.
// Others do if they belong to the same bug, if one run has both, or else if they look the same to a user.
func Group(failures []*Failure) (causes []Cause) {
	failures = slices.Clone(failures)
	key := func(f *Failure) []int {
		return []int{rankOf(f.Sign), len(f.Plan.Steps), f.Plan.Controllers + f.Plan.Routers}
	}
	slices.SortStableFunc(failures, func(a, b *Failure) int { return slices.Compare(key(a), key(b)) })
	for _, f := range failures {
		i := slices.IndexFunc(causes, func(c Cause) bool { return slices.ContainsFunc(c, f.hasCauseOf) })
		if i < 0 {
			i = slices.IndexFunc(causes, func(c Cause) bool { return f.looksLike(c[0]) })
		}
		if i < 0 {
			i, causes = len(causes), append(causes, nil)
		}
		causes[i] = append(causes[i], f)
	}
	// The worst symptom of a regression may be a rare side effect. The smallest scenario is nearest to the mistake.
	for _, c := range causes {
		if c[0].Blame.IsKnown() {
			slices.SortStableFunc(c, func(a, b *Failure) int { return slices.Compare(a.complexity(), b.complexity()) })
		}
	}
	return causes
}

// complexity orders failures by how hard they are to understand. A cost says less than a property or a limit.
func (f *Failure) complexity() []int {
	isCost := 0
	if baseline.CostOf(f.Sign) != nil || f.Sign == baseline.Undecided {
		isCost = 1
	}
	return []int{isCost, len(f.Plan.Steps)}
}

func (f *Failure) hasCauseOf(other *Failure) bool {
	if f.Blame.IsKnown() || other.Blame.IsKnown() {
		return f.Blame.Key() == other.Blame.Key()
	}
	if f.Bug != "" || other.Bug != "" {
		return f.Bug == other.Bug
	}
	return f.Run != "" && f.Run == other.Run && f.Algorithm == other.Algorithm
}

func (f *Failure) looksLike(other *Failure) bool {
	return f.Blame.Key()+other.Blame.Key()+f.Bug+other.Bug == "" && rankOf(f.Sign) == rankOf(other.Sign)
}

// Title returns the sentence that says what a user of the cluster would notice, and in which releases.
func (c Cause) Title() string {
	var algorithms []string
	for _, f := range c {
		if rankOf(f.Sign) == rankOf(c[0].Sign) && !slices.Contains(algorithms, f.Label()) {
			algorithms = append(algorithms, f.Label())
		}
	}
	return fmt.Sprintf("%s (%s in %s)", c[0].symptom(), c[0].Sign, cli.Few(algorithms))
}

// symptom says what a user would notice. That a cluster does not converge says little, so for that it runs the scenario
// and looks for a violation that says more.
func (f *Failure) symptom() string {
	sign := f.Sign
	if sign == verdict.Fault && f.Registry != nil {
		return "The registry panics, or makes an assertion fail"
	}
	if sign != "converges" {
		return Symptom(sign)
	}
	if o, err := f.run(); err == nil {
		for _, property := range o.Violated() {
			if rankOf(property) < rankOf(sign) {
				sign = property
			}
		}
	}
	return Symptom(sign)
}

// State returns the state of the cause, which is new if any of its failures is.
func (c Cause) State() finding.State {
	if slices.ContainsFunc(c, func(f *Failure) bool { return f.State == finding.New }) {
		return finding.New
	}
	return c[0].State
}

const indent = "  "

// Text describes the cause for a terminal of the given width: what has happened, the scenario, the events that lead to
// the failure, the guilty hunks, and the command. It runs the scenario.
func (c Cause) Text(width int) string {
	f := c[0]
	text, events, sources := f.describe(maxEvents, f.needsSources())
	var b strings.Builder
	paragraph := func(text string) {
		for _, line := range wrap.Words(cli.Printable(text), width-len(indent)) {
			b.WriteString(indent + line + "\n")
		}
	}
	paragraph(Sentence(text))
	for _, note := range slices.Concat(f.secondOpinion(), f.diagnosis(), f.Notes) {
		paragraph(note)
	}
	b.WriteString("\n")
	paragraph("Scenario:")
	for _, line := range scenarioLines(f.Plan) {
		b.WriteString(indent + indent + cli.Printable(line) + "\n")
	}
	if events != nil {
		b.WriteString("\n" + events.Text(indent, width) + sourceText(events.Steps, sources, width))
	}
	if f.Blame != nil {
		b.WriteString("\n")
		paragraph(origin(f.Blame))
	}
	for _, line := range f.Blame.Details(width - len(indent)) {
		b.WriteString(indent + line + "\n")
	}
	if others := c.others(); others != "" {
		b.WriteString("\n")
		paragraph(others)
	}
	if f.Blame != nil {
		b.WriteString("\n")
		paragraph(nextStep(f.Blame))
	}
	if f.Command != "" {
		fmt.Fprintf(&b, "\n%sreproduce: %s\n", indent, cli.Printable(f.Command))
	}
	return b.String()
}

// diagnosis returns the sentences on the bug behind the failure, and on its fix.
func (f *Failure) diagnosis() (sentences []string) {
	switch {
	case f.inferred != "":
		sentences = append(sentences, "Likely bugs: "+f.Bug+". This is inferred: "+f.inferred+".")
	case f.Bug != "":
		sentences = append(sentences, "It is the catalogued bug "+f.Bug+".")
	}
	if f.fix != "" {
		sentences = append(sentences, "Fix: "+f.fix+".")
	}
	return sentences
}

// secondOpinion returns porcupine's verdict on a spin or an illegal history, and nil for any other failure.
func (f *Failure) secondOpinion() []string {
	o, err := f.run()
	if err != nil || o.Recorder == nil || o.Fault != nil {
		return nil
	}
	switch checked := o.CrossCheck(); {
	case checked.Fault != nil:
		return []string{Sentence(checked.Fault.Text)}
	case checked.Porcupine == linear.Illegal:
		return []string{"Checked by porcupine: the history is not linearizable."}
	case checked.Porcupine == linear.Legal:
		return []string{"Checked by porcupine: the history so far is linearizable."}
	}
	return []string{"The history is too long for a second check by porcupine."}
}

// origin says whether an edit has caused a failure.
func origin(b *finding.Blame) string {
	switch {
	case b.IsKnown():
		return Sentence(b.String())
	case b.Old:
		return Sentence("the search has met something old: " + b.Inconclusive)
	}
	return Sentence("whether an edit has caused it is not known: " + b.Inconclusive)
}

// nextStep says what to do about a failure, given its origin.
func nextStep(b *finding.Blame) string {
	const page = "docs/openziti/open-bugs.md#judging-a-finding"
	switch {
	case b.IsKnown():
		return "Next: correct or revert that edit."
	case b.Old:
		return "Next: compare these steps with OpenZiti's source, and either correct the model or document the bug (" +
			page + ")."
	}
	return "Next: run the scenario at the last commit that was green. If it passes there, review the edits since. " +
		"Otherwise see " + page + "."
}

// alignDirective pads the time with which a line of a scenario begins, if it has one.
func alignDirective(line string) string {
	if at, rest, _ := strings.Cut(line, " "); unicode.IsDigit(rune(at[0])) {
		return fmt.Sprintf("%-8s %s", at, strings.TrimSpace(rest))
	}
	return line
}

var beginsWithName = regexp.MustCompile(`^(\S+ (of \S+ )?on )?\S*[0-9:]`)

// Sentence gives a clause a full stop and, unless it begins with the name of a node or a service, a capital letter.
func Sentence(clause string) string {
	if first, size := utf8.DecodeRuneInString(clause); size > 0 && !beginsWithName.MatchString(clause) {
		clause = string(unicode.ToUpper(first)) + clause[size:]
	}
	return strings.TrimSuffix(clause, ".") + "."
}

// others sums up the failures besides the first.
func (c Cause) others() string {
	if len(c) == 1 {
		return ""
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
	return fmt.Sprintf(format, cli.Plural(len(c)-1, "other finding"), strings.Join(signs, ", "))
}

// describedEvents limits the run that describes a failure. A storm has shown itself long before.
const describedEvents = 3_000_000

// run returns the outcome of the scenario, which it runs only once.
func (f *Failure) run() (*play.Outcome, error) {
	if f.outcome != nil {
		return f.outcome, nil
	}
	a, err := plan.Algorithm(f.Algorithm)
	if err != nil {
		return nil, err
	}
	a.Version = f.Version
	options := play.Options{
		Algorithm: a, Registry: f.watchedRegistry(), Events: describedEvents, NoDigest: true, Lean: true, Hush: true,
		Record: f.Sign == "no-spin" || f.Sign == "stays-converged" || f.Sign == play.Linearizable,
	}
	f.outcome, err = play.Run(f.Plan, options)
	return f.outcome, err
}

// describe runs the scenario, and returns what has gone wrong and up to most events that have led to it. These may be
// nil. Each has a source, which slows the run down, and is zero unless withSources is set.
func (f *Failure) describe(most int, withSources bool) (text string, events *explain.Explanation, sources []source) {
	o, err := f.run()
	if err != nil {
		return cmp.Or(f.Text, err.Error()), nil, nil
	}
	if o.Fault != nil {
		return cmp.Or(f.Text, o.Fault.Text), nil, nil
	}
	log := &eventLog{names: o.Names, until: sim.Never, sign: f.Sign, most: most, isOfCheck: f.IsOfCheck}
	subject := f.Subject
	if v := o.Report.Verdict(f.Sign); v.Status == verdict.Violated {
		text, subject = v.Sentence().Brief(), v.Subject
		if v.Evidence.Kind == verdict.AtEnd {
			log.overdue = &v
		}
		if v.Rung != verdict.Deadline || f.Sign == unreachable && !v.Going {
			log.until = v.At.Add(v.Length)
		}
		if f.Sign == "no-storm" { // The repetitions follow the moment of the violation.
			log.until = sim.Never
		}
	}
	log.Restart()
	var observer sim.Observer[model.Msg] = log
	if withSources {
		observer = &sourceLog{eventLog: log, sent: map[reply]source{}}
	}
	f.log = log
	play.Watch(o, func(*model.Config) sim.Observer[model.Msg] { return observer }, nil)
	f.log = nil
	log.endStep()
	if f.IsOfCheck {
		return f.Text, log.behindCheck(f.Text, f.Plan), nil
	}
	events, sources = log.about(subject, symptomOf(f.Sign).isAboutRequests)
	return cmp.Or(f.Text, text), events, sources
}

// Describe returns what the verdict on a property says, and the few events that lead to the violation, which may be
// nil. If sign is no property, the text is empty, and the events are about subject.
func Describe(o *play.Outcome, sign string, subject verdict.Subject) (text string, events *explain.Explanation) {
	f := Failure{Sign: sign, Subject: subject, outcome: o}
	text, events, _ = f.describe(maxEvents, false)
	return text, events
}

// maxCauses is the number of causes that Text describes in full.
const maxCauses = 3

// Text describes causes for a terminal. All but the first few get only their titles and commands, unless all is set.
func Text(causes []Cause, width int, color, all bool) string {
	var b strings.Builder
	for i, c := range causes {
		label := string(c.State())
		title := cli.Hang(label+": "+cli.Printable(c.Title()), width, len(indent))
		b.WriteString(cli.Paint(color, cli.BoldRed, label) + title[len(label):])
		if all || i < maxCauses {
			b.WriteString(c.Text(width))
		} else {
			if c[0].Bug != "" {
				b.WriteString(indent + cli.Hang(c[0].diagnosis()[0], width, len(indent)))
			}
			fmt.Fprintf(&b, "%sreproduce: %s\n", indent, cli.Printable(c[0].Command))
		}
		b.WriteString("\n")
	}
	return b.String()
}
