package advice

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// These bugs are simulated, but have no row in the model's catalogue. The names are those of package facts.
const emptyList, newerModel, missingToken = "ziti-2692", "ziti-3021", "ziti-4018"

// signs lists the bugs that no release has as a switch, and that leave a sign in a run. A signWatch finds those.
var signs = []struct{ bug, evidence string }{
	{emptyList, "the router gets an empty list"},
	{newerModel, "the restored file changes this service"},
	{missingToken, "a newer controller refuses the create for this program"},
	{"B01", "the router ends a session on the word of a controller that did not issue it"},
	{"B08", "the router gives up this terminator"},
	{"B09", "a controller answers the remove of this terminator with not found"},
	{"B30", "the router ends the bind as soon as its create fails"},
}

// bugsSeenInRun names the bugs that the failing version has, and whose signs the subject of the violation shows.
func (s *search) bugsSeenInRun() (bugs []Diagnosis) {
	w := &signWatch{
		violation: s.failure.Report.Verdict(s.failure.Property), seen: map[string]bool{},
		terms: map[model.TermID]bool{}, misled: map[sim.NodeID]bool{},
		rows: map[model.TermID]bool{},
	}
	play.Watch(s.failure.Outcome, func(*model.Config) sim.Observer[model.Msg] { return w }, nil)
	isAboutSurplus := s.failure.Property == "no-orphan" || s.failure.Property == "no-duplicate" ||
		slices.Contains([]string{"unwanted-row", "unhosted-row", "several-rows"}, w.violation.Problem)
	if isAboutSurplus { // Deletes do not explain a row that stays.
		w.seen["B01"] = false
		w.seen["B09"] = slices.ContainsFunc(w.notFound, func(id model.TermID) bool { return w.rows[id] })
	}
	w.seen["B30"] = w.seen["B30"] && !w.seen["B01"] // The create has then failed because its session had ended.
	const needsToken = "v1.7.0"                     // Older controllers do without it (bb5cc51a9).
	if facts.Older(slices.MaxFunc(s.versions(), compareVersions), needsToken) {
		delete(w.seen, missingToken)
	}
	for _, sign := range signs {
		if fact := facts.Of(sign.bug); w.seen[sign.bug] && slices.ContainsFunc(s.versions(), fact.Has) {
			bugs = append(bugs, describe([]string{sign.bug}, sign.evidence)...)
		}
	}
	return bugs
}

// A signWatch observes the terminators that a violation is about.
type signWatch struct {
	violation verdict.Verdict
	seen      map[string]bool // by bug

	terms    map[model.TermID]bool // the ids of those terminators
	notFound []model.TermID        // a remove has not found these
	rows     map[model.TermID]bool
	applied  uint64              // the log index of rows
	failedAt sim.Time            // when the create of a program's terminator has last failed
	misled   map[sim.NodeID]bool // a controller has told the router of the end of a session that it did not issue
}

func (w *signWatch) concerns(router sim.NodeID, service model.ServiceID) bool {
	subject := w.violation.Subject
	return (subject.Router == 0 || subject.Router == router) && (subject.Service == 0 || subject.Service == service)
}

// note records the sign of a bug, if the violated property is among those that the sign can explain.
func (w *signWatch) note(bug string, explains ...string) {
	w.seen[bug] = w.seen[bug] || explains == nil || slices.Contains(explains, w.violation.Property)
}

// Event implements sim.Observer.
func (*signWatch) Event(sim.Time, sim.Outside) {}

// Input implements sim.Observer.
func (w *signWatch) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	switch m := &in.Msg; {
	case in.Kind != sim.Deliver:
	case m.Kind == model.CtrlAddresses && m.Flags&model.Full != 0 && w.concerns(s.Node, w.violation.Subject.Service):
		w.note(emptyList, "converges", "no-missing", "no-orphan", "agree", "reachable")
	case m.Kind == model.SessionRemoved:
		isForeign := func(t model.Token) bool { return t.Issuer() != in.From }
		if list, ok := m.Body.(*model.TokenList); ok && slices.ContainsFunc(list.Tokens, isForeign) {
			w.misled[s.Node] = true
		}
	case m.Kind == model.RemoveReply && m.Code == model.NotFound && w.terms[m.Term]:
		w.notFound = append(w.notFound, m.Term)
	case m.Kind == model.CreateReply && m.Term.SDK() && w.terms[m.Term]:
		w.seen[missingToken] = m.Code == model.Failed // Only the last answer counts.
		if m.Code == model.Failed {
			w.failedAt = s.At
		}
	}
}

// Effect implements sim.Observer.
func (w *signWatch) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; {
	case m.Kind == model.NoteState && w.concerns(s.Node, m.Service):
		w.terms[m.Term] = true
		if m.Code == model.WhyHost && w.isOfEnd() && w.violation.Subject.Service != 0 { // The router starts afresh.
			w.seen["B01"], w.seen["B08"] = false, false
		}
		if w.misled[s.Node] && m.Code == model.WhySession && w.isDuringViolation(s.At) {
			w.note("B01")
		}
	case m.Kind == model.SDKClosed && m.Code == model.WhySession && w.misled[s.Node] && w.isDuringViolation(s.At) &&
		w.violation.Subject.Router == s.Node && w.violation.Subject.Index >= model.SDKIndex:
		w.note("B01")
	case m.Kind == model.SDKClosed && s.At == w.failedAt && w.isDuringViolation(s.At):
		w.note("B30", "no-storm")
	case m.Kind == model.NoteGaveUp && w.terms[m.Term]:
		w.note("B08", "never-gives-up", "converges", "no-missing", "agree")
	case m.Kind == model.NoteApplied && m.Index > w.applied:
		w.applied = m.Index
		if entry, ok := m.Body.(*model.Entry); ok && entry != nil && m.Code == model.OK {
			w.apply(entry)
		}
	}
}

func (w *signWatch) apply(e *model.Entry) {
	w.rows[e.Term] = e.Verb == model.CreateTerm
	for _, deleted := range e.Terms {
		w.rows[deleted] = false
	}
	if e.Origin == model.ByCopy && w.concerns(e.Router, e.Service) {
		w.note(newerModel, "converges", "no-missing", "no-orphan", "agree", "reachable")
	}
}

// isDuringViolation reports whether a delete at a time can have a part in the violation. One that is repaired long
// before has none, but what is wrong at the end of a run can be of any age.
func (w *signWatch) isDuringViolation(at sim.Time) bool {
	const longestSpin = 10 * sim.Minute
	v := &w.violation
	return w.isOfEnd() || v.At.Sub(at) <= longestSpin && at.Sub(v.At) <= sim.Minute
}

// isOfEnd reports whether the violation is about a state that has lasted.
func (w *signWatch) isOfEnd() bool {
	v := &w.violation
	return v.Rung == verdict.Deadline && v.Property != "no-storm" && (v.Property != "reachable" || v.Going)
}
