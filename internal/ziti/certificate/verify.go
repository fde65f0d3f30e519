package certificate

import (
	"errors"
	"fmt"
	"slices"

	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// furtherPeriods is how many periods must repeat the first one.
const furtherPeriods = 3

// ErrLimit says that the run hit a limit before the certificate could be judged.
var ErrLimit = errors.New("the run hit a limit before the last period was over")

// Make fills in the actions of a certificate that is complete otherwise. It plays the run, but does not verify the
// certificate.
func Make(c *Certificate) error {
	w, err := c.replay(1)
	if err != nil {
		return err
	}
	if len(w.periods) == 0 {
		return errors.New("the run ended within the period")
	}
	c.Actions = w.periods[0].actions
	return nil
}

// FaultError says that an assertion of the simulator failed while the run was played.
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

// Verify plays the run again and checks the claim. ErrLimit means that it could not be decided. Any other error says
// what is different from the certificate.
func Verify(c *Certificate) (Result, error) {
	w, err := c.replay(1 + furtherPeriods)
	if err != nil {
		return Result{}, err
	}
	return c.check(w)
}

// check compares what a replay has shown with the claim.
func (c *Certificate) check(w *witness) (Result, error) {
	if w.start.at != c.At {
		return Result{}, fmt.Errorf("event %d is at %v, not at %v", c.Event, w.start.at, c.At)
	}
	if w.start.state != c.State {
		return Result{}, fmt.Errorf("the state after event %d is %016x, not %016x", c.Event, w.start.state, c.State)
	}
	r := Result{Periods: len(w.periods) - 1}
	before := w.start
	for i := range w.periods {
		p := &w.periods[i]
		if err := c.judge(before, p); err != nil {
			return r, fmt.Errorf("period %d: %w", i+1, err)
		}
		before = p.end
	}
	if len(w.periods) < 1+furtherPeriods {
		return r, ErrLimit
	}
	for _, a := range w.periods[0].kinds {
		if a == model.CreateTerm {
			r.Creates++
		} else {
			r.Deletes++
		}
	}
	if r.Creates == 0 || r.Deletes == 0 {
		return r, errors.New("nothing is created and deleted in the period: the world is merely at rest")
	}
	return r, nil
}

// judge checks one period, which began in the given state.
func (c *Certificate) judge(from moment, p *period) error {
	switch {
	case p.end.at.Sub(from.at) != c.Period:
		return fmt.Errorf("%d events take %v, not %v", c.Events, p.end.at.Sub(from.at), c.Period)
	case p.end.roots != from.roots:
		return fmt.Errorf("%d events come from outside", p.end.roots-from.roots)
	case p.end.draws != from.draws:
		return fmt.Errorf("%d random numbers are drawn", p.end.draws-from.draws)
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
	return fmt.Errorf("there are %d actions, not %d", len(p.actions), len(c.Actions))
}

// moment is the state of the world after an event.
type moment struct {
	at    sim.Time
	state uint64
	draws uint64
	roots uint32
}

// period is what happened in one period.
type period struct {
	end     moment
	actions []string
	kinds   []model.Verb
}

// witness watches a replay. It applies the log itself instead of using package ledger, so that a certificate does not
// depend on the checker's code.
type witness struct {
	c       *Certificate
	names   *model.Names
	index   uint64 // newest log index that any controller has applied
	rows    map[model.TermID]string
	gens    map[model.TermID]uint64 // only for the reference: generation of the newest create
	started bool
	start   moment
	want    int // number of periods to watch
	present period
	periods []period
}

// replay plays the run until the given number of periods is over.
func (c *Certificate) replay(periods int) (*witness, error) {
	plan, options, err := c.plan()
	if err != nil {
		return nil, err
	}
	w := &witness{c: c, names: plan.Names(), rows: map[model.TermID]string{},
		gens: map[model.TermID]uint64{}, want: periods}
	if err := c.bounded(periods); err != nil {
		return nil, err
	}
	options.Observers = []sim.Observer[model.Msg]{w}
	options.After = w.after
	options.Settle = sim.Duration(c.At) + c.Period*sim.Duration(periods) // more than needed: it counts from the settle
	options.Events = c.Event + c.Events*uint64(periods)
	o, err := play.Run(plan, options)
	if err != nil {
		return nil, err
	}
	if o.Fault != nil {
		return nil, &FaultError{o.Events, o.Fault.Text}
	}
	if !w.started {
		return nil, fmt.Errorf("the run ended after %d events, before event %d", o.Events, c.Event)
	}
	return w, nil
}

// longest limits the start of a period, and its length.
const longest = 1000 * 24 * sim.Hour

// bounded refuses invalid times, and runs that would take too long.
func (c *Certificate) bounded(periods int) error {
	switch {
	case c.Events == 0 || c.Period <= 0:
		return errors.New("the period is empty")
	case c.Event > sim.EventsMax || c.Events > sim.EventsMax || c.Event+c.Events*uint64(periods) > sim.EventsMax:
		return fmt.Errorf("the certificate needs more events than the limit of %d", uint64(sim.EventsMax))
	case sim.Duration(c.At) > longest || c.Period > longest:
		return fmt.Errorf("the certificate needs more time than the limit of %v", longest)
	}
	return nil
}

// after looks at the world where a period begins or ends.
func (w *witness) after(world play.World) {
	n := world.Events()
	if n < w.c.Event || (n-w.c.Event)%w.c.Events != 0 || len(w.periods) == w.want {
		return
	}
	m := moment{world.Now(), world.State(), world.Draws(), world.Roots()}
	if !w.started {
		w.started, w.start, w.present = true, m, period{}
		return
	}
	w.present.end = m
	w.periods = append(w.periods, w.present)
	w.present = period{}
}

// Input implements sim.Observer.
func (w *witness) Input(sim.Stamp, *sim.Input[model.Msg]) {}

// Event implements sim.Observer.
func (w *witness) Event(sim.Time, sim.Outside) {}

// Effect implements sim.Observer. An entry takes effect when the first controller applies it.
func (w *witness) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind != sim.Note || e.Msg.Kind != model.NoteApplied || e.Msg.Index <= w.index {
		return
	}
	w.index = e.Msg.Index
	entry, ok := e.Msg.Body.(*model.Entry)
	if !ok || e.Msg.Code == model.AccessDenied { // AccessDenied: the controllers refused the entry
		return
	}
	switch entry.Verb {
	case model.CreateTerm:
		if e.Msg.Code == model.OK {
			w.gens[entry.Term] = entry.Gen
		}
		if _, exists := w.rows[entry.Term]; exists || e.Msg.Code != model.OK {
			return
		}
		key := fmt.Sprintf("%s %s.%d", w.names.Name(sim.Nodes, uint64(entry.Router)),
			w.names.Name(model.ClassService, uint64(entry.Service)), entry.N)
		w.rows[entry.Term] = key
		w.act(s.At, model.CreateTerm, "create "+key)
	case model.DeleteTerm:
		w.gone(s.At, entry.Term)
	case model.DeleteTerms:
		for i, id := range entry.Terms {
			if !entry.Keeps(i, w.gens[id]) {
				w.gone(s.At, id)
			}
		}
	}
}

func (w *witness) gone(at sim.Time, id model.TermID) {
	if key, ok := w.rows[id]; ok {
		delete(w.rows, id)
		w.act(at, model.DeleteTerm, "delete "+key)
	}
}

// act records an action with its time since the start of the period.
func (w *witness) act(at sim.Time, verb model.Verb, what string) {
	if !w.started || len(w.periods) == w.want {
		return
	}
	from := w.start.at
	if n := len(w.periods); n > 0 {
		from = w.periods[n-1].end.at
	}
	w.present.actions = append(w.present.actions, fmt.Sprintf("+%dus %s", int64(at.Sub(from)), what))
	w.present.kinds = append(w.present.kinds, verb)
}
