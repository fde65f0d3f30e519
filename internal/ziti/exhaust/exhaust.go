// Package exhaust plays a scenario of the model in every order of its messages, and with one crash at every point.
//
// A node cannot be copied, so each run starts at the beginning, and makes one switch more than an earlier run. It ends
// when it reaches a state that was seen. That is right only if equal states go on equally. So a state has the whole
// memory of each process, and some of these runs are played to their end all the same, and compared.
package exhaust

import (
	"fmt"
	"slices"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Limits of a search. They keep its memory below a gigabyte.
const (
	StatesMax  = 5_000_000
	waitingMax = 5_000_000 // orders that are known and not played yet
	HostsMax   = 16
)

// Of the runs that reach a known state, the first ones are compared, and then a sample.
const (
	compareFirst = 200
	compareEvery = 50
)

// Config says what is searched.
type Config struct {
	Plan    *plan.Plan
	Options play.Options
	Over    func(*Result) bool // reports whether to give up; nil never does
	Watch   func() Watcher     // returns one for each run; may be nil

	// For tests.
	shallow bool // the canonical state of a node stands for its memory
	calm    bool // nobody crashes
}

// A Watcher observes one run, and is told when that has reached a new state.
type Watcher interface {
	sim.Observer[model.Msg]
	Reached()
}

// Result is what is known of the orders of a scenario.
type Result struct {
	play.Window
	States, Runs int
	Compared     int  // runs that went on from a known state, and did the same as the first run from there
	All          bool // no order is left
	Switches     int  // every order with so many switches was played, or with fewer; -1 if none was
	Part         int  // and so many percent of the runs with one more

	Order    *play.Order   // that ended the search, if one did; nil is also that of the seed
	Failure  *play.Outcome // of Order, if it violates a property
	Unknown  string        // else why it has no verdict
	Diverged bool          // or it has reached a known state, and gone on in another way
}

// branch is an order: that of its parent, and one more switch. nil is the plain order.
type branch struct {
	parent *branch
	play.Switch
}

func (b *branch) order() *play.Order {
	o := &play.Order{}
	for ; b != nil; b = b.parent {
		o.Switches = append(o.Switches, b.Switch)
	}
	slices.Reverse(o.Switches)
	return o
}

type search struct {
	*Config
	Result
	futures map[uint64]uint64 // of each state: the sum of what happens from there on without a switch; see run.sum
	next    []*branch         // orders with one switch more than those being played
	met     int               // how often a run has reached a known state
	memory  checker.Memory
	reader  reader
}

// Search plays orders until one fails, none is left, or it is over. Those with fewer switches come first.
func Search(c *Config) (*Result, error) {
	if hosts := len(c.Plan.Names().Nodes) - 1; hosts > HostsMax {
		return nil, fmt.Errorf("%s has %d hosts: every order can be played of at most %d", c.Plan.Name, hosts, HostsMax)
	}
	s := &search{Config: c, Result: Result{Switches: -1}, futures: map[uint64]uint64{}, next: []*branch{nil}}
	for ; len(s.next) > 0; s.Switches++ {
		level := s.next
		s.next = nil
		for i, b := range level {
			s.Part = 100 * i / len(level)
			if more, err := s.play(b); !more || err != nil {
				return new(s.Result), err
			}
		}
	}
	err := s.judge(nil) // what fails only if messages take their time shall not seem to be in order
	s.All, s.Part = s.Failure == nil && s.Unknown == "", 0
	return new(s.Result), err
}

func (s *search) over() bool {
	return s.States >= StatesMax || len(s.next) >= waitingMax || s.Over != nil && s.Over(&s.Result)
}

// compares reports whether the run that has just reached a known state is played to its end.
func (s *search) compares() bool {
	s.met++
	return s.met <= compareFirst || s.met%compareEvery == 0
}

// play plays one order, and reports whether the search goes on.
func (s *search) play(b *branch) (bool, error) {
	r := &run{search: s, branch: b}
	o := s.Options
	o.Order, o.Enough, o.Observers = b.order(), r.enough, []sim.Observer[model.Msg]{r}
	o.Order.Visit = r.visit
	o.NoDigest, o.UntilRest, o.Heap, o.Memory = true, true, true, &s.memory
	if s.Watch != nil {
		r.watcher = s.Watch()
		o.Observers = append(o.Observers, r.watcher)
	}
	out, err := play.Run(s.Plan, o)
	if err != nil {
		return false, err
	}
	s.Window = out.Window
	if r.late {
		return false, nil
	}
	s.Runs++
	if len(failed(out)) > 0 || !r.cut && unknown(out) != "" {
		if err := s.judge(b.order()); err != nil || s.Order != nil {
			return false, err
		}
	}
	s.Diverged = !r.end()
	if s.Diverged {
		s.Order = b.order()
	}
	return !s.Diverged, nil
}

// judge plays an order as gyre run does, and ends the search unless all properties hold.
func (s *search) judge(order *play.Order) error {
	o := s.Options
	o.Order, o.Reconfirm = order, true
	out, err := play.Run(s.Plan, o)
	switch {
	case err != nil:
		return err
	case len(failed(out)) > 0:
		s.Order, s.Failure = order, out
	case unknown(out) != "":
		s.Order, s.Unknown = order, unknown(out)
	}
	return nil
}

// failed returns the properties that make a run fail.
func failed(o *play.Outcome) []string {
	return slices.DeleteFunc(o.Violated(), func(property string) bool { return o.Report.Verdict(property).Advisory })
}

// unknown says why a run has no verdict. It is empty if there is one.
func unknown(o *play.Outcome) string {
	if o.Limit != nil {
		return o.Limit.Error()
	}
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Unknown && !v.Advisory {
			return v.Property + ": " + v.Text
		}
	}
	return ""
}
