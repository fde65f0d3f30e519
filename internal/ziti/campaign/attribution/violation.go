package attribution

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Violation is a violated property with what is known of its cause.
type Violation struct {
	// Bucket has no causal class if Bug is a known one. The class takes a replay, and would add nothing.
	verdict.Bucket
	Bug     string `json:"bug,omitempty"`     // the name of the bug to which it belongs, or empty
	Symptom string `json:"symptom,omitempty"` // takes the place of the causal class, for an unexplained outage
	// IsUnnamed means that it goes with the known causes, but that no bug was found for it.
	IsUnnamed bool `json:"unnamed,omitempty"`
	// Extra is the kind of its scenario, such as short, if a search has run that beside the scenario of a seed. Run then
	// tells the runs of that seed apart.
	Extra string `json:"extra,omitempty"`
	Run   int    `json:"run,omitempty"`
	// Version is the version of OpenZiti that has run, if the user has named one. It is no part of the cause.
	Version string `json:"version,omitempty"`
}

const (
	// OnlyWithEdits is the symptom of a violation that looks like a known one, but that the earlier model does not have.
	OnlyWithEdits = "only-with-edits"
	// Unresolved is the symptom of a violation whose comparison had no result.
	Unresolved = "cause-unknown"
	// UnnamedSuffix ends the cause of a violation that IsUnnamed, so that no file of another violation covers it.
	UnnamedSuffix = " unnamed"
)

// Cause identifies the finding to which the violation belongs. All violations of one bug have the same cause.
// Unexplained ones have the same cause if they look alike.
func (v Violation) Cause() string {
	if v.Bug != "" {
		return v.Algorithm + " " + v.Bug
	}
	cause := strings.TrimSpace(v.Bucket.String() + " " + v.Symptom)
	if v.IsUnnamed {
		cause += UnnamedSuffix
	}
	return cause
}

// Label returns the name of the model or version that has run, as the user has written it.
func (v Violation) Label() string {
	return model.Algorithm{Name: v.Algorithm, Version: v.Version}.FullName()
}

// Title returns the cause under which the violation is listed, and what goes wrong if that cause is a bug.
func (v Violation) Title(cause string) string {
	title := cause
	if v.Version != "" {
		title = strings.Replace(title, v.Bucket.String(), display.Bucket(v.Bucket), 1)
		title = strings.Replace(title, v.Algorithm, v.Label(), 1)
	}
	if bug := Named(v.Bug); bug.Title != "" && cause == v.Cause() {
		return title + ": " + bug.Title
	}
	return title
}

// Labelled returns the bucket for tables and CI reports, in which the bug or the symptom stands for the causal class.
func (v Violation) Labelled() verdict.Bucket {
	v.Algorithm, v.Class = v.Label(), cmp.Or(v.Bug, v.Symptom, v.Class)
	return v.Bucket
}

// Rank returns the place of the violation in the list of findings. A failed assertion comes first.
func (v Violation) Rank() finding.Rank {
	if v.Property == verdict.Fault {
		return finding.Crash
	}
	return finding.Violation
}

// IsDocumented reports whether the algorithm is documented to have the violation's bug.
func (v Violation) IsDocumented() bool { return Named(v.Bug).Known != "" }

// IsKnown reports whether the violation goes with the known causes, whether or not it has a name.
func (v Violation) IsKnown() bool { return v.KnownBecause() != "" }

// KnownBecause returns why the violation is known, or "" if it is not.
func (v Violation) KnownBecause() string {
	if v.IsUnnamed {
		return "it has no name, but goes with the fixes, or without old nodes, old clients and the limits of the design"
	}
	return Named(v.Bug).Known
}

// Occurrence returns the violation as a failure with the given cause, which is its own or that of a corpus file.
func (v Violation) Occurrence(cause string) finding.Occurrence {
	return finding.Occurrence{
		Cause: finding.Cause{Kind: cause}, Summary: v.Title(cause), Rank: v.Rank(), Known: v.KnownBecause(),
	}
}

// Violations classifies the given properties, which the failed run has violated. It returns one Violation for each pair
// of a property and a bug, and one without a bug for a property that has no name. proofFor says what a name needs.
//
// A violation that is not due to a documented bug needs an explanation, the chain of events that led to it, which takes
// a replay. The returned outcome is that of the failed run with these explanations added.
func Violations(
	failed *play.Outcome, properties []string, trials *trial.Budget, proofFor func(property string) Proof,
) (*play.Outcome, []Violation) {
	e := newExperiment(failed, trials, ForLabel)
	var all []Violation
	var toExplain []string
	for _, property := range properties {
		e.proof = proofFor(property)
		origin, names := e.classify(property)
		v := Violation{Algorithm: failed.Algorithm.Name, Property: property, Version: failed.Algorithm.Version}
		if origin == unresolved {
			v.Symptom = Unresolved
		}
		if len(names) == 0 {
			v.IsUnnamed, names = origin == known, []string{""}
		}
		for _, v.Bug = range names {
			if v.IsDocumented() {
				v.Rung = failed.Report.Verdict(property).Rung.String() // the kind of evidence, which needs no replay
			} else {
				toExplain = append(toExplain, property)
			}
			all = append(all, v)
		}
	}
	if len(toExplain) == 0 {
		return failed, all
	}
	explained := failed.Explain(toExplain...)
	for i := range all {
		all[i].describe(explained)
	}
	return explained.Outcome, all
}

// OfBugs returns a violation for each of some documented bugs if their fixes act and together make a property hold, or
// else nil. Unlike Violations, it does not ask whether other fixes would do that too.
func OfBugs(failed *play.Outcome, property string, bugs []string, trials *trial.Budget, proof Proof) (all []Violation) {
	var fixes, followUps model.Switches
	for _, s := range suspects {
		if slices.Contains(bugs, s.id.String()) {
			fixes, followUps = fixes.With(s.id), followUps.Union(s.followUps())
			v := Violation{Algorithm: failed.Algorithm.Name, Property: property, Version: failed.Algorithm.Version}
			v.Bug, v.Rung = s.id.String(), failed.Report.Verdict(property).Rung.String()
			all = append(all, v)
		}
	}
	e, r := newExperiment(failed, trials, proof), removal{switches: fixes.Union(followUps)}
	if all == nil || !e.holds(property, r, proof.Effort) || trials.Exhausted() {
		return nil
	}
	if o := e.trial(property, r, 0, 0); o == nil || !fixes.Minus(o.Acted).Empty() {
		return nil
	}
	return all
}

// Bugs returns the names of the bugs behind the violations of a run. Unlike Violations, it explains nothing.
func Bugs(failed *play.Outcome, run trial.RunFunc) (names []string) {
	e := newExperiment(failed, trial.NewBudget(failed, run), ForLabel)
	for _, property := range failed.Violated() {
		_, bugs := e.classify(property)
		names = append(names, bugs...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// describe fills in the bucket and the symptom of a violation whose property has been explained.
func (v *Violation) describe(e play.Explained) {
	for _, b := range e.Buckets {
		if b.Property == v.Property {
			v.Bucket = b
		}
	}
	if v.Bug == "" && v.Symptom == "" && v.Property == "reachable" && Covers(e.Algorithm) {
		v.Symptom = OutageSymptom(e.Outcome)
	}
}

// SameCause returns a filter for the shrinker (shrink.Options.Keep), which keeps it from turning a new finding into a
// smaller case of another bug. The filter remembers what caused the violation of the property in the first run that it
// is shown, and accepts the runs that have the same cause.
func SameCause(property string, run trial.RunFunc) func(*play.Outcome) bool {
	var firstCause *string
	return func(o *play.Outcome) bool {
		origin, bugs := newExperiment(o, trial.NewBudget(o, run), ForLabel).classify(property)
		cause := fmt.Sprint(origin, bugs)
		// Outages that no bug explains are told apart by what last happened to the service.
		if unexplainedOutage := len(bugs) == 0 && property == "reachable" && Covers(o.Algorithm); unexplainedOutage {
			cause += OutageSymptom(o)
		}
		if firstCause == nil {
			firstCause = &cause
		}
		return cause == *firstCause
	}
}

// OutageSymptom says in a word what had last happened to the service whose outage violated reachable. That property
// has no causal class, so without the symptom one saved outage would make all others known.
func OutageSymptom(o *play.Outcome) string {
	v := o.Report.Verdict("reachable")
	w := &serviceWatcher{service: v.Subject.Service, until: v.At, terms: map[model.TermID]bool{}, last: "not-hosted"}
	play.Watch(o, func(*model.Config) sim.Observer[model.Msg] { return w }, func() bool { return w.now > w.until })
	return w.last
}

// A serviceWatcher is a sim.Observer that follows the terminators of one service through the routers' registries.
type serviceWatcher struct {
	service    model.ServiceID
	until, now sim.Time
	terms      map[model.TermID]bool
	last       string
}

// Input implements sim.Observer.
func (w *serviceWatcher) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	w.now = s.At
	isReply := in.Kind == sim.Deliver && in.Msg.Kind == model.CreateReply && w.terms[in.Msg.Term]
	if isReply && w.now <= w.until {
		w.last = "create-" + in.Msg.Code.String()
	}
}

// Effect implements sim.Observer.
func (w *serviceWatcher) Effect(_ sim.Stamp, e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; {
	case w.now > w.until || m.Service != w.service:
	case m.Kind == model.NoteState:
		w.terms[m.Term], w.last = true, m.State.String()
	case m.Kind == model.CreateRequest && e.Kind == sim.Send:
		w.last = "create-unanswered"
	}
}

// Event implements sim.Observer.
func (*serviceWatcher) Event(sim.Time, sim.Outside) {}
