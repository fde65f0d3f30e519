package play

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/harness"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// An Order says in which order messages arrive and tasks end, instead of the seed; see sim.Steering. At each point the
// first move is made, but for the switches.
type Order struct {
	Switches []Switch    // in the order of their points
	Visit    func(Point) // if not nil, it is called at each point
}

// A Switch departs from the plain order.
type Switch struct {
	Point int // counted from 1
	Kind  SwitchKind
	N     int
}

// SwitchKind says what a switch does. It is its letter in the text of an order.
type SwitchKind byte

// Kinds of switches. A process that crashes starts again within a second.
const (
	OtherMove   SwitchKind = 'm' // move N is made, counted from 0
	CrashHost   SwitchKind = 'c' // no move is made: host N crashes
	CrashWithin SwitchKind = 'e' // the host that makes the move crashes after N of its effects
)

// A Point is a moment at which an order decides what comes next.
type Point struct {
	Window
	Number  int
	Moves   []sim.NodeID  // the host of each; see sim.World.Steer
	Victims []sim.NodeID  // processes that may crash here
	State   func() uint64 // see sim.Steering.State
}

// A Window is the part of a run that an order decides. It begins with the first line of the timeline.
type Window struct {
	From, Crashes, Until sim.Time // a process may crash until Crashes
}

// How far a window reaches beyond the last line of the timeline.
const (
	crashHorizon = 5 * sim.Second
	orderHorizon = 15 * sim.Second
)

// orderSettle is added to the settle phase, since a crash puts off every deadline.
const orderSettle = 2 * sim.Minute

// switchesMax bounds the text of an order.
const switchesMax = 1000

// plainOrder is the text of the order without a switch.
const plainOrder = "plain"

// String returns a text such as 12m1,40c2.
func (o *Order) String() string {
	if len(o.Switches) == 0 {
		return plainOrder
	}
	var words []string
	for _, s := range o.Switches {
		words = append(words, fmt.Sprintf("%d%c%d", s.Point, s.Kind, s.N))
	}
	return strings.Join(words, ",")
}

// ParseOrder reads what String writes.
func ParseOrder(text string) (*Order, error) {
	o := &Order{}
	if text == plainOrder {
		return o, nil
	}
	if strings.Count(text, ",") >= switchesMax {
		return nil, fmt.Errorf("an order has at most %d switches", switchesMax)
	}
	for word := range strings.SplitSeq(text, ",") {
		i := max(0, strings.IndexAny(word, string([]SwitchKind{OtherMove, CrashHost, CrashWithin})))
		point, bad := strconv.ParseUint(word[:i], 10, 30)
		n, worse := strconv.ParseUint(word[min(i+1, len(word)):], 10, 30)
		if bad != nil || worse != nil {
			return nil, fmt.Errorf("bad switch %q: write what gyre run --all prints, as in 12m1,40c2", word)
		}
		o.Switches = append(o.Switches, Switch{int(point), SwitchKind(word[i]), int(n)})
	}
	return o, nil
}

// helm steers a run by an order.
type helm struct {
	*player
	Window
	point Point
	left  []Switch
	crash uint64 // a hash of the victim and the time; 0 before the crash
}

// steer hands the world to the order, if there is one. The timeline ends at last. It returns how much longer
// the run has to be.
func (r *player) steer(last sim.Time) sim.Duration {
	if r.options.Order == nil {
		return 0
	}
	h := &helm{player: r, left: r.options.Order.Switches, Window: window(r.plan, last)}
	steering := r.cluster.Steer(h.choose)
	h.point = Point{Window: h.Window, State: func() uint64 { return steering.State() + h.crash }}
	r.timeline.Add(h.Until, steering.Release)
	r.helm, r.window = h, h.Window
	return orderSettle
}

func window(p *plan.Plan, last sim.Time) Window {
	w := Window{Crashes: last.Add(crashHorizon), Until: last.Add(orderHorizon)}
	if len(p.Steps) > 0 {
		w.From = p.Steps[0].At
	}
	return w
}

// steers reports whether the order still decides. A state that repeats then proves no loop: time will pass in another
// way afterwards.
func (h *helm) steers() bool { return h != nil && h.cluster.Now() <= h.Until }

// choose makes the switches of the next point. One that is not possible stays in left, and so do all after it.
func (h *helm) choose(moves []sim.NodeID) (move int) {
	c, p := h.cluster, &h.point
	if c.Now() < h.From || c.Now() >= h.Until {
		return 0
	}
	p.Number, p.Moves, p.Victims = p.Number+1, moves, p.Victims[:0]
	for id := sim.NodeID(1); h.crash == 0 && c.Now() < h.Crashes && int(id) <= c.Hosts(); id++ {
		if c.Up(id) {
			p.Victims = append(p.Victims, id)
		}
	}
	if visit := h.options.Order.Visit; visit != nil {
		visit(*p)
	}
	for ; move >= 0 && len(h.left) > 0 && h.left[0].Point == p.Number; h.left = h.left[1:] {
		switch s := h.left[0]; {
		case s.Kind == OtherMove && s.N < len(moves):
			move = s.N
		case s.Kind == CrashHost && slices.Contains(p.Victims, sim.NodeID(s.N)):
			c.Crash(h.victim(sim.NodeID(s.N)))
			move = -1
		case s.Kind == CrashWithin && slices.Contains(p.Victims, moves[move]):
			c.CrashAfter(h.victim(moves[move]), s.N)
		default:
			return move
		}
	}
	return move
}

// victim sees to it that a host which is about to crash starts again.
func (h *helm) victim(id sim.NodeID) sim.NodeID {
	h.crash = sim.HashString(fmt.Sprint(id, h.cluster.Now())) | 1
	h.timeline.Add(h.cluster.Now().Add(harness.RestartDown), func() { h.cluster.Start(id) })
	return id
}

// hurried is a controller that applies an entry in no time while an order decides. Otherwise every message would be
// faster.
type hurried struct {
	sim.Node[model.Msg]
	helm *helm
}

// Step implements sim.Node.
func (h hurried) Step(now sim.Time, in *sim.Input[model.Msg], out *sim.Outbox[model.Msg]) {
	h.Node.Step(now, in, out)
	if h.helm.steers() {
		raftlog.Hurry(out.Effects(), &h.helm.config.Params)
	}
}

// misfit returns an error if the run has passed a switch that could not be made.
func (h *helm) misfit() error {
	if h == nil || len(h.left) == 0 || h.steers() {
		return nil
	}
	return fmt.Errorf("switch %s does not fit this run of %s: an order belongs to one scenario, release and seed",
		&Order{Switches: h.left[:1]}, h.options.Algorithm.Label())
}
