package play

import (
	"fmt"
	"slices"

	"gyre/internal/harness"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// How far a window reaches beyond the last line of the timeline.
const (
	crashHorizon = 5 * sim.Second
	orderHorizon = 15 * sim.Second
)

// orderSettle is added to the settle phase, since a crash puts off every deadline.
const orderSettle = 2 * sim.Minute

// scheduler makes a run follow an explicit schedule (steering.Options.Order) within a window of time.
type scheduler struct {
	*runner
	steering.Window
	point     steering.Point
	remaining []steering.Switch // remaining holds the switches that have not been applied yet.
	crashHash uint64            // a hash of the victim and the time; 0 before the crash
}

// installScheduler hands the choice of events to the explicit schedule, if there is one, for a window that begins with
// the first directive and reaches beyond last, the end of the timeline. It returns how much longer the settle phase
// must then be.
func (r *runner) installScheduler(last sim.Time) sim.Duration {
	if steering.Of(&r.options).Order == nil {
		return 0
	}
	h := &scheduler{runner: r, remaining: steering.Of(&r.options).Order.Switches, Window: scheduleWindow(r.plan, last)}
	moves := r.cluster.Steer(h.chooseMove)
	h.point = steering.Point{Window: h.Window, State: func() uint64 { return moves.State() + h.crashHash }}
	r.timeline.Add(h.Until, moves.Release)
	r.scheduler, r.window = h, h.Window
	return orderSettle
}

func scheduleWindow(p *plan.Plan, last sim.Time) steering.Window {
	w := steering.Window{Crashes: last.Add(crashHorizon), Until: last.Add(orderHorizon)}
	if len(p.Steps) > 0 {
		w.From = p.Steps[0].At
	}
	return w
}

// active reports whether the explicit schedule is still in control. A recurring state proves no livelock while it
// is, because timing changes once the window ends.
func (h *scheduler) active() bool { return h != nil && h.cluster.Now() <= h.Until }

// chooseMove is called at each scheduling point, where several events (moves) may happen next. moves has the host of
// each. It returns the index of the move to take, which is 0 unless the schedule says otherwise, or noMove if the
// schedule has crashed a host instead.
func (h *scheduler) chooseMove(moves []sim.NodeID) int {
	if now := h.cluster.Now(); now < h.From || now >= h.Until { // the schedule controls only this period
		return 0
	}
	h.point.Number++
	h.point.Moves = moves
	h.point.Victims = h.appendCrashable(h.point.Victims[:0])
	if visit := steering.Of(&h.options).Order.Visit; visit != nil {
		visit(h.point)
	}
	return h.applySwitches(moves)
}

// appendCrashable appends the hosts that may be crashed at this moment. At most one process crashes in a run.
func (h *scheduler) appendCrashable(hosts []sim.NodeID) []sim.NodeID {
	c := h.cluster
	if hasCrashed := h.crashHash != 0; hasCrashed || c.Now() >= h.Crashes {
		return hosts
	}
	for id := sim.NodeID(1); int(id) <= c.Hosts(); id++ {
		if c.Up(id) {
			hosts = append(hosts, id)
		}
	}
	return hosts
}

// applySwitches carries out the deviations from the default schedule (switches) that are due at the current scheduling
// point. moves has the host of each event that may happen next. It returns the index of the event to run, which is 0
// by default, or noMove if it has crashed a host instead.
func (h *scheduler) applySwitches(moves []sim.NodeID) (move int) {
	switchIsDue := func() bool { return len(h.remaining) > 0 && h.remaining[0].Point == h.point.Number }
	mayCrash := func(id sim.NodeID) bool { return slices.Contains(h.point.Victims, id) }
	for move != noMove && switchIsDue() {
		switch s := h.remaining[0]; {
		case s.Kind == steering.OtherMove && s.N < len(moves): // Run event number s.N.
			move = s.N
		case s.Kind == steering.CrashHost && mayCrash(sim.NodeID(s.N)): // Crash host s.N.
			victim := h.scheduleRestart(sim.NodeID(s.N))
			h.cluster.Crash(victim)
			move = noMove
		case s.Kind == steering.CrashWithin && mayCrash(moves[move]): // Crash the event's host after s.N of its actions.
			victim := h.scheduleRestart(moves[move])
			h.cluster.CrashAfter(victim, s.N)
		default:
			// The switch does not fit this run. It stays in h.remaining with all later ones, for mismatchError to report.
			return move
		}
		h.remaining = h.remaining[1:]
	}
	return move
}

const noMove = -1

// scheduleRestart records that host id is about to crash, schedules its restart, and returns id.
func (h *scheduler) scheduleRestart(id sim.NodeID) sim.NodeID {
	h.crashHash = sim.HashString(fmt.Sprint(id, h.cluster.Now())) | 1
	h.timeline.Add(h.cluster.Now().Add(harness.RestartDown), func() { h.cluster.Start(id) })
	return id
}

// instantApplier wraps a controller so that applying a log entry takes no time while an explicit schedule is
// active. Otherwise every message would arrive before the entry is applied, and the other interleavings would not
// be explored.
type instantApplier struct {
	sim.Node[model.Msg]
	scheduler *scheduler
}

// Step implements sim.Node.
func (h instantApplier) Step(now sim.Time, in *sim.Input[model.Msg], out *sim.Outbox[model.Msg]) {
	h.Node.Step(now, in, out)
	if h.scheduler.active() {
		raftlog.Hurry(out.Effects(), &h.scheduler.config.Params)
	}
}

// mismatchError returns an error if the window has ended with a switch that could not be applied, which means that
// the schedule belongs to another run.
func (h *scheduler) mismatchError() error {
	if h == nil || len(h.remaining) == 0 || h.active() {
		return nil
	}
	return fmt.Errorf("switch %s does not fit this run of %s: an order belongs to one scenario, release and seed",
		&steering.Order{Switches: h.remaining[:1]}, h.options.Algorithm.Label())
}
