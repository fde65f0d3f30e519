package steering

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/sim"
)

// An Order is an explicit schedule: it decides, instead of the seed, in which order messages arrive and tasks end
// (see sim.Steering). At each scheduling point the first enabled move is taken, except where a Switch says
// otherwise.
type Order struct {
	Switches []Switch    // in the order of their points
	Visit    func(Point) // if not nil, it is called at each point
}

// A Switch is one deviation from the default schedule, comparable to a preemption.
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

// A Point is a scheduling point: a moment at which the schedule chooses what happens next.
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

// ParseOrder parses a schedule as Order.String prints it. "plain" is the default schedule. Any other is a list of
// deviations from it (switches), such as 12m1,40c2.
func ParseOrder(text string) (*Order, error) {
	o := &Order{}
	if text == plainOrder {
		return o, nil
	}
	if strings.Count(text, ",") >= switchesMax {
		return nil, fmt.Errorf("an order has at most %d switches", switchesMax)
	}
	for word := range strings.SplitSeq(text, ",") {
		s, ok := parseSwitch(word)
		if !ok {
			return nil, fmt.Errorf("bad switch %q: write what gyre run --all prints, as in 12m1,40c2", word)
		}
		o.Switches = append(o.Switches, s)
	}
	return o, nil
}

// parseSwitch parses one deviation from the default schedule, such as 12m1: the number of a scheduling point, a letter
// for the kind of deviation, and that kind's argument.
func parseSwitch(word string) (s Switch, ok bool) {
	letterAt := strings.IndexAny(word, string([]SwitchKind{OtherMove, CrashHost, CrashWithin}))
	if letterAt < 0 {
		return Switch{}, false
	}
	const bitSize = 30 // fits an int on every platform
	point, pointErr := strconv.ParseUint(word[:letterAt], 10, bitSize)
	n, numberErr := strconv.ParseUint(word[letterAt+1:], 10, bitSize)
	if pointErr != nil || numberErr != nil {
		return Switch{}, false
	}
	return Switch{Point: int(point), Kind: SwitchKind(word[letterAt]), N: int(n)}, true
}
