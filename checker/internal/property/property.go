// Package property has what the properties of the checker may see, and the parts of verdicts that they share. The
// properties are in the packages below it. None of those can import package checker, and none imports another.
package property

import (
	"cmp"

	"gyre/checker/internal/cause"
	"gyre/checker/internal/history"
	"gyre/checker/internal/lasso"
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/member"
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// A Property checks one property of one run.
type Property interface {
	// Name is that of its row in checker/verdict/property.go.
	Name() string
	// Verdict checks the property at the end of the run. It may be called again after the run has continued.
	Verdict(r *Run, e *End) verdict.Verdict
}

// A Follower is a property that must see the events of the run.
type Follower interface{ Follow(r *Run, e *Event) }

// An Obliger is a property that has the condition of its row in the table of package liveness.
type Obliger interface {
	Lapses(r *Run, yield func(liveness.Lapse))
}

// A Witness is a property with violations that nothing later in the run can take back.
type Witness interface{ HasWitness() bool }

// A Run is what properties see of a run.
type Run struct {
	Config *model.Config
	Names  *model.Names

	View      View // what there is now
	Members   *member.Set
	History   *history.Record // what has happened; it knows no excuse
	Clock     Clock           // what the scenario excuses; it knows no symptom
	Deadlines *liveness.Monitor

	// These three proofs are independent of each other on purpose.
	Causes *cause.Tracker
	Lasso  *lasso.Detector
	Linear *linear.Judge

	shortestReaction sim.Duration            // that to an event at the start of the run, when no backoff has grown
	lastReached      map[sim.NodeID]sim.Time // a lower bound for RouterPastDeadline, which spares it most searches
}

// NewRun returns a run that has not begun. The caller feeds v with its events.
func NewRun(cfg *model.Config, v *view.View, m *cause.Memory) *Run {
	r := &Run{
		Config: cfg, Names: cmp.Or(cfg.Names, new(model.Names)), View: View{v, v}, Clock: Clock{&v.Clock},
		Members: new(member.Set), History: v.History, Causes: cause.New(m, v), Lasso: new(lasso.Detector),
		Linear: linear.New(cfg), lastReached: map[sim.NodeID]sim.Time{},
	}
	r.Members.Init(cfg)
	r.Linear.WatchFaultsOf(v.HasFaultFor, v.BlocksAnswers)
	r.Linear.WatchRoundTrip(v.AddedRoundTrip)
	r.Linear.WatchReach(v.Reached)
	r.Linear.WatchLastingFaults(v.IsInForce, r.Causes.UndidItself)
	v.ReachedLate = r.Linear.ReachedLate
	r.Deadlines = liveness.New(cfg, v, r.Members, r.Causes)
	r.shortestReaction = r.Deadlines.ReactionAfter(0)
	return r
}

// Now returns the time of the latest event.
func (r *Run) Now() sim.Time { return r.View.of.Now }

// These stand for the terminator of a violation that concerns none.
const (
	NoPlace int32        = liveness.NoPlace
	NoTerm  model.TermID = 0
)

// CreateForbidden reports whether the service of a place is bound to its router, but policies forbid creating its row.
func (r *Run) CreateForbidden(place int32) bool {
	return r.View.PlaceAt(place).Want == ledger.Tolerated
}

// RouterConnected reports whether the router of a place is connected. Nothing is expected of one that is not.
func (r *Run) RouterConnected(place int32) bool {
	return r.View.IsConnected(r.View.PlaceAt(place).Owner)
}
