package attribution

import (
	"cmp"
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
	Bug     string `json:"bug,omitempty"`     // the name of the bug to which it belongs; empty if it is unexplained
	Symptom string `json:"symptom,omitempty"` // takes the place of the causal class, for an unexplained outage
	// Extra is the kind of its scenario, such as dense, if a search has run that beside the scenario of a seed.
	Extra string `json:"extra,omitempty"`
	// Version is the version of OpenZiti that has run, if the user has named one. It is no part of the cause.
	Version string `json:"version,omitempty"`
}

// OnlyWithEdits is the symptom of a violation that looks like a known one, but that the unedited model does not have.
const OnlyWithEdits = "only-with-edits"

// Cause identifies the finding to which the violation belongs. All violations of one bug have the same cause.
// Unexplained ones have the same cause if they look alike.
func (v Violation) Cause() string {
	if v.Bug != "" {
		return v.Algorithm + " " + v.Bug
	}
	return strings.TrimSpace(v.Bucket.String() + " " + v.Symptom)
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

// KnownBug returns the violation's bug if the algorithm is documented to have it.
func (v Violation) KnownBug() (b Bug, ok bool) {
	b = Named(v.Bug)
	return b, b.Known != ""
}

// IsDocumented reports whether the algorithm is documented to have the violation's bug.
func (v Violation) IsDocumented() bool {
	_, ok := v.KnownBug()
	return ok
}

// Occurrence returns the violation as a failure with the given cause, which is its own or that of a corpus file.
func (v Violation) Occurrence(cause string) finding.Occurrence {
	return finding.Occurrence{
		Cause: finding.Cause{Kind: cause}, Summary: v.Title(cause), Rank: v.Rank(), Known: Named(v.Bug).Known,
	}
}

// Violations finds the bugs behind the given properties, which the failed run has violated. It returns one Violation
// for each pair of a property and a bug, and one without a bug for a property that no bug accounts for.
//
// A violation that is not due to a documented bug needs an explanation, the chain of events that led to it, which takes
// a replay. The returned outcome is that of the failed run with these explanations added.
func Violations(failed *play.Outcome, properties []string, trials *trial.Budget) (*play.Outcome, []Violation) {
	experiment := within(trials, failed)
	var all []Violation
	var toExplain []string
	for _, property := range properties {
		b := verdict.Bucket{Algorithm: failed.Algorithm.Name, Property: property}
		names := experiment.bugs(property)
		if len(names) == 0 {
			names = []string{""} // one violation, without a bug
		}
		for _, name := range names {
			v := Violation{Bucket: b, Bug: name, Version: failed.Algorithm.Version}
			if experiment.budget.Exhausted() {
				v.Symptom = "cause-unknown"
			}
			if _, known := v.KnownBug(); known {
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

// Bugs returns the names of the bugs behind the violations of a run. Unlike Violations, it spends no time on explaining
// the others.
func Bugs(failed *play.Outcome, run RunFunc) (names []string) {
	experiment := newExperiment(failed, run)
	for _, property := range failed.Violated() {
		names = append(names, experiment.bugs(property)...)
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
func SameCause(property string, run RunFunc) func(*play.Outcome) bool {
	var firstCause *string
	return func(o *play.Outcome) bool {
		bugs := newExperiment(o, run).bugs(property)
		cause := strings.Join(bugs, " ")
		// Outages that no bug explains are told apart by what last happened to the service.
		if unexplainedOutage := len(bugs) == 0 && property == "reachable" && Covers(o.Algorithm); unexplainedOutage {
			cause = OutageSymptom(o)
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
