// Package survey observes a run of the model to guide a search. A Survey finds every point at which a fault can be
// injected into the run, and a Scout measures its coverage of states.
package survey

import (
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Site is one place at which a sweep disturbs a run. A process dies between two effects of one step, a controller
// answers from a state that lacks the last entry, or a message is lost just before it arrives. A sweep makes one
// scenario for every site that can matter to a terminator.
type Site struct {
	Kind  SiteKind
	At    sim.Time // of the step that is disturbed
	Node  sim.NodeID
	Peer  sim.NodeID // who sent the message that is lost
	After int        // effects of the step that are applied before the process dies
	Since sim.Time   // StaleRead: when the entry that the read will miss was applied
}

// SiteKind says how a run is disturbed.
type SiteKind uint8

// Kinds of sites.
const (
	CrashPoint  SiteKind = iota // a process dies before a step, or after an effect that outlives it
	StaleRead                   // a controller that is about to answer lags by one entry
	MissedEvent                 // a connection breaks before it delivers a message
)

// Names of the kinds, as in a scenario's story.
var siteNames = [...]string{"crash point", "stale read", "missed event"} //tidy:ok constant table

// String returns the name of a kind.
func (k SiteKind) String() string { return siteNames[k] }

// SitesMax bounds the sites of one run. A run with more has too many to try.
const SitesMax = 20_000

// sweepHorizon is how far into the settle phase a sweep looks. Later events repeat earlier ones.
const sweepHorizon = 2 * sim.Minute

// Survey watches a run and records its sites.
type Survey struct {
	until       sim.Time
	sites       []Site                  // in order of time
	lastStepAt  []sim.Time              // the newest, by node
	lastApplyAt map[sim.NodeID]sim.Time // the last entry, by controller

	// the present step
	stamp           sim.Stamp
	repeatedInstant bool // the node has taken another step at the same time
	stepMatters     bool
	effects         int
	crashPoints     []int // numbers of effects after which something outlives the process
}

// NewSurvey returns an observer for one run of a scenario.
func NewSurvey(p *plan.Plan) *Survey {
	return &Survey{
		until: p.SettleStart().Add(sweepHorizon), lastApplyAt: map[sim.NodeID]sim.Time{},
		lastStepAt: make([]sim.Time, len(p.Names().Nodes)),
	}
}

// Enough reports whether the run has passed the last time at which the survey looks for sites, or has enough of them.
func (s *Survey) Enough() bool { return s.stamp.At > s.until || len(s.sites) > SitesMax }

// Sites returns the sites of the run that was watched, in order of time, at most SitesMax of them.
func (s *Survey) Sites() []Site {
	s.finishStep()
	return s.sites[:min(len(s.sites), SitesMax)]
}

// Input implements sim.Observer. It is called at the start of each step of a node, and records the faults that are
// worth injecting there (sites). A message that matters to terminators could be lost. If the receiver answers it from a
// database that has just changed, the receiver could also lag, and give a stale answer.
func (s *Survey) Input(stamp sim.Stamp, in *sim.Input[model.Msg]) {
	s.finishStep() // The previous step is complete, so its crash points are known.
	s.stamp = stamp
	s.repeatedInstant = s.lastStepAt[stamp.Node] == stamp.At // A scenario can only aim at a node's first step at a time.
	s.lastStepAt[stamp.Node] = stamp.At
	if in.Kind != sim.Deliver || stamp.At > s.until {
		return
	}

	isRead := readsDatabase(in.Msg.Kind)
	changedAt, hasChanged := s.lastApplyAt[stamp.Node]
	if isRead && hasChanged && stamp.At.Sub(changedAt) <= sweepStale {
		s.add(Site{Kind: StaleRead, At: stamp.At, Node: stamp.Node, Since: changedAt})
	}
	if isRead || triggersAction(in.Msg.Kind) {
		s.stepMatters = true
		s.add(Site{Kind: MissedEvent, At: stamp.At, Node: stamp.Node, Peer: in.From})
	}
}

// Effect looks for the points within a step at which a crash is worth injecting (see sim.Observer). Those are after
// each effect that outlives the process: a disk write, or sending a message that matters to terminators. It also notes
// when each controller last applied a log entry, from which Input finds possible stale reads.
func (s *Survey) Effect(_ sim.Stamp, e *sim.Effect[model.Msg]) {
	s.effects++
	switch e.Kind {
	case sim.Send:
		if readsDatabase(e.Msg.Kind) || triggersAction(e.Msg.Kind) {
			s.stepMatters = true
			s.crashPoints = append(s.crashPoints, s.effects)
		}
	case sim.Save, sim.Erase:
		s.stepMatters = true
		s.crashPoints = append(s.crashPoints, s.effects)
	case sim.Note:
		if e.Msg.Kind == model.NoteApplied {
			s.lastApplyAt[s.stamp.Node] = s.stamp.At
		}
	}
}

// Event implements sim.Observer.
func (s *Survey) Event(sim.Time, sim.Outside) {}

// finishStep records the crash points of the last step: before it, and after each effect that outlives the process.
// Timers and notes die with the process, so a crash after one of them is the same as a crash before it. If a node takes
// several steps at one time, a scenario can only name the first.
func (s *Survey) finishStep() {
	inWindow := 0 < s.stamp.At && s.stamp.At <= s.until
	if s.stepMatters && inWindow && !s.repeatedInstant {
		s.add(Site{Kind: CrashPoint, At: s.stamp.At, Node: s.stamp.Node})
		for _, n := range s.crashPoints {
			s.add(Site{Kind: CrashPoint, At: s.stamp.At, Node: s.stamp.Node, After: n})
		}
	}
	s.stepMatters, s.effects, s.crashPoints = false, 0, s.crashPoints[:0]
}

// add records a point at which a fault can be injected, unless it is at time 0 or recorded already. A scenario cannot
// distinguish two steps of one node at one time.
func (s *Survey) add(site Site) {
	if site.At <= 0 {
		return
	}
	for i := len(s.sites) - 1; i >= 0 && s.sites[i].At == site.At; i-- {
		if s.sites[i] == site {
			return
		}
	}
	s.sites = append(s.sites, site)
}

// readsDatabase reports whether a controller answers a message of this kind from its own database.
func readsDatabase(k model.Kind) bool {
	switch k {
	case model.CreateRequest, model.RemoveRequest, model.ValidateReply, model.ValidateSessions, model.ListServices,
		model.Subscribe, model.Forward:
		return true
	}
	return false
}

// triggersAction reports whether a message of this kind can make its receiver act.
func triggersAction(k model.Kind) bool {
	switch k {
	case model.CtrlAddresses, model.LeaderIs, model.CreateReply, model.RemoveReply, model.ValidateRequest,
		model.SessionRemoved, model.ServiceList, model.DataState, model.ChangeSet, model.ForwardReply:
		return true
	}
	return false
}

const (
	sweepDown  = 1 * sim.Second      // a process that was killed is down for this long
	sweepStale = 1 * sim.Minute      // a controller that lags by more is a fault of its own, not a stale read
	sweepLag   = 10 * sim.Second     // a stale controller lags by this much longer than the read needs
	sweepLead  = 2 * sim.Millisecond // and starts before the entry is handed over to be applied
)

// Disturb returns a copy of p with one fault injected at s: a crash, a lagging controller or a broken connection. The
// fault is written as ordinary directives, so the result can be shrunk and saved. A seed of 0 keeps that of p.
func (s Site) Disturb(p *plan.Plan, seed sim.Seed, name string) *plan.Plan {
	disturbed := p.Clone()
	names := disturbed.Names()
	node := names.Nodes[s.Node]
	disturbed.Name, disturbed.Expect = name, nil
	disturbed.Story = []string{name + ": " + p.Name + " with a " + s.Kind.String() + " at " + node + "."}
	if seed != 0 {
		disturbed.Seed = seed
	}
	// Inject the fault one microsecond before the step that it should hit.
	before := max(0, s.At-1)
	switch s.Kind {
	case CrashPoint:
		disturbed.Steps = append(disturbed.Steps,
			plan.Directive{At: before, Verb: "crash", Nodes: []string{node}, Count: s.After},
			plan.Directive{At: s.At.Add(sweepDown), Verb: "start", Nodes: []string{node}})
	case StaleRead:
		// Delay the controller's log from before its last change until after the read. The second directive ends the
		// lag.
		lagFrom, delay := max(0, s.Since.Add(-sweepLead)), s.At.Sub(s.Since)+sweepLag
		disturbed.Steps = append(disturbed.Steps,
			plan.Directive{At: lagFrom, Verb: "lag", Nodes: []string{node}, Span: delay},
			plan.Directive{At: s.At.Add(sweepLag), Verb: "lag", Nodes: []string{node}})
	case MissedEvent:
		disturbed.Steps = append(disturbed.Steps, plan.Directive{At: before, Verb: "break",
			Pairs: []plan.Pair{{From: names.Nodes[s.Peer], To: node, Both: true}}})
	}
	disturbed.Sort()
	// Keep the fault-free end of the run after the last directive, and long enough for every release.
	if disturbed.SettleAt > 0 {
		disturbed.SettleAt = max(disturbed.SettleAt, disturbed.SettleStart())
	}
	return generate.UntilVerdict(disturbed)
}
