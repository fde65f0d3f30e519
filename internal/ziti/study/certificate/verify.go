package certificate

import (
	"errors"
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// furtherPeriods is how many periods must repeat the first one.
const furtherPeriods = 3

// ErrLimit means that the run hit a limit before the certificate could be verified.
var ErrLimit = errors.New("the run hit a limit before the last period was over")

// ErrOtherRun means that the run does not reach the state in which the certified loop begins, as after a change of the
// model. That says nothing about whether the scenario spins.
var ErrOtherRun = errors.New("the run is not the certified one")

// Make fills in the Actions of an otherwise complete certificate by replaying one period. It does not verify the
// certificate.
func Make(c *Certificate) error {
	recording, err := c.replay(1)
	if err != nil {
		return err
	}
	if len(recording.periods) == 0 {
		return errors.New("the run ended within the period")
	}
	c.Actions = recording.periods[0].actions
	return nil
}

// A FaultError reports that an assertion of the simulator failed during the replay.
type FaultError struct {
	Event uint64
	Text  string
}

func (e *FaultError) Error() string { return fmt.Sprintf("event %d: %s", e.Event, e.Text) }

// Result says what was verified.
type Result struct {
	Periods int // that repeated the first
	Creates int // in one period
	Deletes int
}

// Verify runs the run again and checks the claim. ErrLimit means that it could not be decided. Any other error says
// what is different from the certificate.
func Verify(c *Certificate) (Result, error) {
	recording, err := c.replay(1 + furtherPeriods)
	if err != nil {
		return Result{}, err
	}
	return c.check(recording)
}

// check verifies the certificate's claim, that the run repeats forever, against the recording of a replay. The
// loop must start at the stated time and state, every period must match, and a period must both create and delete
// a terminator, since an idle system is periodic too.
func (c *Certificate) check(recording *recorder) (Result, error) {
	if recording.start.at != c.At {
		return Result{}, fmt.Errorf("%w: event %d is at %v, not at %v", ErrOtherRun, c.Event,
			display.Time(recording.start.at), display.Time(c.At))
	}
	if recording.start.state != c.State {
		return Result{}, fmt.Errorf("%w: the state after event %d is %016x, not %016x", ErrOtherRun, c.Event,
			recording.start.state, c.State)
	}
	r := Result{Periods: len(recording.periods) - 1} // Only the repetitions of the first period count.
	before := recording.start
	for i := range recording.periods {
		p := &recording.periods[i]
		if err := c.checkPeriod(before, p); err != nil {
			return r, fmt.Errorf("period %d: %w", i+1, err)
		}
		before = p.end
	}
	if cutShort := len(recording.periods) < 1+furtherPeriods; cutShort {
		return r, ErrLimit
	}
	// All periods have the same actions, so it is enough to count those of the first.
	for _, verb := range recording.periods[0].verbs {
		if verb == model.CreateTerm {
			r.Creates++
		} else {
			r.Deletes++
		}
	}
	if r.Creates == 0 || r.Deletes == 0 {
		return r, errors.New("nothing is created and deleted in the period: the system is merely idle")
	}
	return r, nil
}

// checkPeriod verifies one iteration p of the endless loop that the certificate claims. from is the state in which the
// iteration began. It must have the claimed length, end state and actions (creates and deletes of terminators), and
// must have used no randomness or external input.
func (c *Certificate) checkPeriod(from boundaryState, p *period) error {
	switch {
	case p.end.at.Sub(from.at) != c.Period:
		return fmt.Errorf("%d events take %v, not %v", c.Events, display.Time(p.end.at.Sub(from.at)),
			display.Time(c.Period))
	case p.end.externalEvents != from.externalEvents:
		return fmt.Errorf("it has %s from outside", cli.Plural(int(p.end.externalEvents-from.externalEvents), "event"))
	case p.end.randomNumbers != from.randomNumbers:
		return fmt.Errorf("it generates %s", cli.Plural(int(p.end.randomNumbers-from.randomNumbers), "random number"))
	case p.end.state != c.State:
		return fmt.Errorf("it ends in state %016x, not %016x", p.end.state, c.State)
	}
	if slices.Equal(p.actions, c.Actions) {
		return nil
	}
	for i := range min(len(p.actions), len(c.Actions)) {
		if p.actions[i] != c.Actions[i] {
			return fmt.Errorf("action %d is %q, not %q", i+1, p.actions[i], c.Actions[i])
		}
	}
	return fmt.Errorf("it has %s, not %d", cli.Plural(len(p.actions), "action"), len(c.Actions))
}

// A boundaryState describes the system at a period boundary: its state hash, and the counts of random numbers and
// external events so far.
type boundaryState struct {
	at             sim.Time
	state          uint64
	randomNumbers  uint64
	externalEvents uint32
}

// period is what happened in one period.
type period struct {
	end     boundaryState
	actions []string
	verbs   []model.Verb
}

// A recorder observes a replay and splits it into periods. It applies the log itself instead of using package
// ledger, so that a certificate does not depend on the checker's code.
type recorder struct {
	cert          *Certificate
	names         *model.Names
	lastIndex     uint64 // newest log index that any controller has applied
	terminators   map[model.TermID]string
	generations   map[model.TermID]uint64 // only for the reference: generation of the newest create
	started       bool
	start         boundaryState
	periodsWanted int // number of periods to watch
	current       period
	periods       []period
}

// replay reruns the scenario of a certificate, which claims that the run enters an endless loop. It records the
// given number of periods (iterations of the loop), so that the claim can be checked.
func (c *Certificate) replay(periods int) (*recorder, error) {
	plan, options, err := c.Scenario()
	if err != nil {
		return nil, err
	}
	recording := &recorder{cert: c, names: plan.Names(), terminators: map[model.TermID]string{},
		generations: map[model.TermID]uint64{}, periodsWanted: periods}
	if err := c.checkLimits(periods); err != nil {
		return nil, err
	}
	options.Observers = []sim.Observer[model.Msg]{recording}
	steering.Of(&options).After = recording.afterEvent
	options.Settle = sim.Duration(c.At) + c.Period*sim.Duration(periods) // an upper bound on the time needed
	options.Events = c.Event + c.Events*uint64(periods)
	o, err := play.Run(plan, options)
	if err != nil {
		return nil, err
	}
	if o.Fault != nil {
		return nil, &FaultError{o.Events, o.Fault.Text}
	}
	if !recording.started {
		return nil, fmt.Errorf("%w: it ended after %s, before event %d", ErrOtherRun,
			cli.Plural(int(o.Events), "event"), c.Event)
	}
	return recording, nil
}

// timeMax limits the start of a period, and its length.
const timeMax = 1000 * 24 * sim.Hour

// checkLimits rejects an empty period, and a certificate whose replay would need too many events or too much
// simulated time.
func (c *Certificate) checkLimits(periods int) error {
	switch {
	case c.Events == 0 || c.Period <= 0:
		return errors.New("the period is empty")
	case c.Event > sim.EventsMax || c.Events > sim.EventsMax || c.Event+c.Events*uint64(periods) > sim.EventsMax:
		return fmt.Errorf("the certificate needs more events than the limit of %d", uint64(sim.EventsMax))
	case sim.Duration(c.At) > timeMax || c.Period > timeMax:
		return fmt.Errorf("the certificate needs more time than the limit of %v", timeMax)
	}
	return nil
}

// afterEvent is called after each event of a replay. The certificate's loop starts at event number cert.Event and
// repeats every cert.Events events. At each such boundary, until enough periods are recorded, afterEvent takes a
// snapshot that ends the current period and starts the next.
func (w *recorder) afterEvent(world steering.World) {
	n := world.Events()
	atBoundary := n >= w.cert.Event && (n-w.cert.Event)%w.cert.Events == 0
	if !atBoundary || len(w.periods) == w.periodsWanted {
		return
	}
	snapshot := boundaryState{
		at: world.Now(), state: world.State(), randomNumbers: world.Draws(), externalEvents: world.Roots(),
	}
	if !w.started {
		w.started, w.start, w.current = true, snapshot, period{}
		return
	}
	w.current.end = snapshot
	w.periods = append(w.periods, w.current)
	w.current = period{}
}

// Input implements sim.Observer.
func (w *recorder) Input(sim.Stamp, *sim.Input[model.Msg]) {}

// Event implements sim.Observer.
func (w *recorder) Event(sim.Time, sim.Outside) {}

// Effect watches for raft log entries that controllers apply (it implements sim.Observer). It keeps its own copy
// of the terminator table, and records each create or delete that changes the table as an action of the current
// period. An entry counts once, when the first controller applies it.
func (w *recorder) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	applied := e.Kind == sim.Note && e.Msg.Kind == model.NoteApplied
	if !applied || e.Msg.Index <= w.lastIndex {
		return
	}
	w.lastIndex = e.Msg.Index
	entry, ok := e.Msg.Body.(*model.Entry)
	if !ok || e.Msg.Code == model.AccessDenied { // AccessDenied: the controllers refused the entry
		return
	}
	switch entry.Verb {
	case model.CreateTerm:
		if e.Msg.Code == model.OK {
			w.createRow(s.At, entry)
		}
	case model.DeleteTerm:
		w.deleteRow(s.At, entry.Term)
	case model.DeleteTerms:
		for i, id := range entry.Terms {
			// A batch delete spares a terminator that was created again in a newer generation.
			if !entry.Keeps(i, w.generations[id]) {
				w.deleteRow(s.At, id)
			}
		}
	}
}

func (w *recorder) deleteRow(at sim.Time, id model.TermID) {
	if key, ok := w.terminators[id]; ok {
		delete(w.terminators, id)
		w.recordAction(at, model.DeleteTerm, "delete "+key)
	}
}

func (w *recorder) createRow(at sim.Time, entry *model.Entry) {
	w.generations[entry.Term] = entry.Gen
	if _, exists := w.terminators[entry.Term]; exists {
		return
	}
	key := fmt.Sprintf("%s %s.%d", w.names.Name(sim.Nodes, uint64(entry.Router)),
		w.names.Name(model.ClassService, uint64(entry.Service)), entry.N)
	w.terminators[entry.Term] = key
	w.recordAction(at, model.CreateTerm, "create "+key)
}

// recordAction records an action with its time since the start of the period.
func (w *recorder) recordAction(at sim.Time, verb model.Verb, what string) {
	if !w.started || len(w.periods) == w.periodsWanted {
		return
	}
	from := w.start.at
	if n := len(w.periods); n > 0 {
		from = w.periods[n-1].end.at
	}
	w.current.actions = append(w.current.actions, fmt.Sprintf("+%dus %s", int64(at.Sub(from)), what))
	w.current.verbs = append(w.current.verbs, verb)
}
