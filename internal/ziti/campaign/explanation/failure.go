package explanation

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/judge"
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
	Origin    string // of the scenario, such as its seed; may be empty
	Command   string
	Registry  router.Maker // unless it is nil, it replaces the hosting registry of the algorithm

	// These are for a failure that no property describes. Otherwise the verdict has them.
	Text      string
	Subject   verdict.Subject
	Limits    string // as in corpusfile.Entry
	IsOfCheck bool   // Sign is the name of a user's own check
	// FailsBy, which may be nil, reports whether that check fails in the same way if the run ends at a time.
	FailsBy func(sim.Time) bool

	Bug   string         // the name and the title of the catalogued bug to which it belongs, or empty
	Run   string         // identifies the run in which it was found, such as by its seed; may be empty
	Notes []string       // sentences
	Blame *finding.Blame // nil if no experiment has looked for the hunks of a change that cause it

	// These are for a caller that has made the run.
	Outcome  *play.Outcome
	Name     string   // replaces Label
	Violates []string // all properties that the run violates

	advice     advice.Advice
	deciding   *finding.Event // of the bugs, once isCompared is set
	isCompared bool           // the run has been compared with the one that has their fixes
	isRecorded bool           // the run has been made here, with a history for porcupine
	timeline   timeline       // nil until it is needed
	log        *eventLog      // of the replay that is under way

	hasOtherBug *bool // see hasNoOtherBug; nil until that is asked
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
	name := cmp.Or(f.Name, model.Algorithm{Name: f.Algorithm, Version: f.Version}.FullName())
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
	f.advice = a
	if bugs != nil {
		f.Bug = strings.Join(bugs, "; ")
	}
}

// Advise runs the experiments that name the bugs behind the failure and their fix, as gyre run does. It does nothing if
// the user's own code has a part in the failure, or if no property describes that.
func (f *Failure) Advise() {
	if a, err := f.algorithm(); err == nil && f.Registry == nil && f.Text == "" && f.Sign != verdict.Fault {
		f.SetAdvice(advice.On(f.Plan, a, f.Sign))
	}
}

// A Cause is a set of failures that most likely have the same cause. The first is the best one to look at.
type Cause []*Failure

// Group groups failures by their causes. Failures whose guilty hunks are known belong together if they share one.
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
			if i := slices.IndexFunc(c, (*Failure).hasNoOtherBug); i > 0 {
				c[0], c[i] = c[i], c[0]
			}
		}
	}
	return causes
}

// hasNoOtherBug reports whether no documented bug violates a property in the run. That would be a second story, and
// would still fail the scenario once the edit is reverted.
func (f *Failure) hasNoOtherBug() bool {
	if f.hasOtherBug == nil {
		o, err := f.run()
		f.hasOtherBug = new(err == nil && o.Fault == nil &&
			slices.ContainsFunc(judge.Causes(o, play.Run, o.Violated()...), attribution.Violation.IsDocumented))
	}
	return !*f.hasOtherBug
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
		return f.Blame.SharesHunk(other.Blame)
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
	if c[0].IsOfCheck {
		return c[0].Sign + " fails in " + c[0].Label()
	}
	return fmt.Sprintf("%s (%s in %s)", c[0].symptom(), c[0].Sign, cli.Few(algorithms))
}

// symptom says what a user would notice. That nodes do not converge or agree says little, so for that it runs the
// scenario and looks for a violation that says more. The run also tells the two kinds of spins apart.
func (f *Failure) symptom() string {
	sign := f.Sign
	if sign == verdict.Fault && f.Registry != nil {
		return "The registry panics, or makes an assertion fail"
	}
	isVague := sign == "converges" || sign == "agree"
	if !isVague && sign != "no-spin" {
		return Symptom(sign)
	}
	o, err := f.run()
	if err != nil {
		return Symptom(sign)
	}
	for _, property := range o.Violated() {
		if isVague && rankOf(property) < rankOf(sign) {
			sign = property
		}
	}
	switch v := o.Report.Verdict(sign); {
	case sign != "no-spin" || v.Status != verdict.Violated:
		return Symptom(sign)
	case v.Problem == rewritten:
		return writtenForEver
	}
	return recreatedForEver
}

// State returns the state of the cause, which is new if any of its failures is.
func (c Cause) State() finding.State {
	if slices.ContainsFunc(c, func(f *Failure) bool { return f.State == finding.New }) {
		return finding.New
	}
	return c[0].State
}

var beginsWithName = regexp.MustCompile(`^(\S+ (of \S+ )?on )?\S*[0-9:]`)

// Sentence gives a clause a full stop and, unless it begins with the name of a node or a service, a capital letter.
func Sentence(clause string) string {
	if first, size := utf8.DecodeRuneInString(clause); size > 0 && !beginsWithName.MatchString(clause) {
		clause = string(unicode.ToUpper(first)) + clause[size:]
	}
	return strings.TrimSuffix(clause, ".") + "."
}
