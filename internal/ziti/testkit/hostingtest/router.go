// Package hostingtest has a scripted edge router for tests of hosting registries (model/hosting).
//
// A test makes a Router, says with At what happens when, lets virtual time pass with Run, and then looks at the
// requests and at the log. The router has three controllers, the control limiter and the worker pool. Controllers
// answer nothing by themselves: see Replies and Answer.
package hostingtest

import (
	"container/heap"
	"fmt"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Router is the scripted router. It implements core.Env.
type Router struct {
	Reg     core.Registry // under test
	Leader  sim.NodeID
	Bugs    model.Switches
	Off     model.Switches // of the reference, switched off
	Ctrls   map[sim.NodeID]*Controller
	Limit   Limiter
	Workers Pool
	Armed   map[uint32]uint64 // timers that are armed

	Replies bool            // every request succeeds after 50 ms
	Answer  func(w Request) // is called with each request that is sent

	Creates, Removes []Request // that were sent
	Log              []Line
	Errors           []string // mistakes in the test's script

	now    sim.Time
	seq    uint64
	events events
	params model.Params
	draw   sim.Stream
	req    uint64
	names  map[model.TermID]string
}

// Controller is the router's view of a controller.
type Controller struct {
	Registered, Connected bool
	Latency               sim.Duration

	epoch int // counts connections: an answer to a request of an earlier connection is lost
	queue []model.Msg
}

// Request is a request that was sent.
type Request struct {
	At    sim.Time
	Ctrl  sim.NodeID
	Msg   model.Msg
	epoch int
}

// New returns a fake router for testing a terminator registry on its own, without the simulator. The router has
// three controllers, a rate limiter and a worker pool. New creates the registry with newRegistry and boots it.
func New(newRegistry func(core.Env) core.Registry, seed sim.Seed, params model.Params) *Router {
	r := &Router{
		params: params, draw: seed.Stream("hosting"), Armed: map[uint32]uint64{},
		Ctrls: map[sim.NodeID]*Controller{1: {}, 2: {}, 3: {}}, names: map[model.TermID]string{},
	}
	r.Limit = Limiter{r: r, Window: 250} // The window is the number of slots for requests in flight.
	r.Workers = Pool{r: r, Running: map[uint64]bool{}}
	r.Reg = newRegistry(r)
	// A new router has no saved terminator ids.
	r.Reg.Boot(nil)
	r.When(sim.Time(30*sim.Second), r.Limit.sweep) // Each sweep for expired slots schedules the next.
	return r
}

type event struct {
	at  sim.Time
	seq uint64
	do  func()
}

type events []event

func (h events) Len() int { return len(h) }
func (h events) Less(i, j int) bool {
	return h[i].at < h[j].at || h[i].at == h[j].at && h[i].seq < h[j].seq
}
func (h events) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *events) Push(x any)   { *h = append(*h, x.(event)) }
func (h *events) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	*h = (*h)[:last]
	return e
}

// At schedules do at a time in milliseconds.
func (r *Router) At(ms float64, do func()) { r.When(sim.Time(ms*1000), do) }

// When schedules do at a time, or now if the time is past.
func (r *Router) When(at sim.Time, do func()) {
	r.seq++
	heap.Push(&r.events, event{max(at, r.now), r.seq, do})
}

// Run lets time pass until the given time, inclusive.
func (r *Router) Run(until sim.Time) {
	for len(r.events) > 0 && r.events[0].at <= until {
		e := heap.Pop(&r.events).(event)
		r.now = e.at
		e.do()
		r.flushSendQueues()
	}
	r.now = until
}

// The methods from Now to Note implement core.Env.
func (r *Router) Now() sim.Time             { return r.now }
func (r *Router) Self() sim.NodeID          { return 9 }
func (r *Router) Life() uint32              { return 1 }
func (r *Router) Params() *model.Params     { return &r.params }
func (r *Router) Bug(b model.Bug) bool      { return r.Bugs.Has(b) }
func (r *Router) Without() model.Switches   { return r.Off }
func (r *Router) Cured(model.Suspect) bool  { return false }
func (r *Router) Draw() *sim.Stream         { return &r.draw }
func (r *Router) NextReq() uint64           { r.req++; return r.req }
func (r *Router) Limiter() core.Limiter     { return &r.Limit }
func (r *Router) Desired() (uint64, bool)   { return 1, true }
func (r *Router) AnyController() sim.NodeID { return r.bestController() }
func (r *Router) LeaderConnected() bool     { return r.Leader != 0 && r.Ctrls[r.Leader].Connected }
func (r *Router) Queue(job model.Msg) bool  { return r.Workers.submit(job) }
func (r *Router) Done(job model.Msg) bool   { return r.Workers.finish(job) }
func (r *Router) Go(task model.Msg)         { r.When(r.now, func() { r.Reg.Task(task) }) }
func (r *Router) Disarm(timer uint32)       { delete(r.Armed, timer) }

// Arm implements core.Env. An earlier setting of the same timer no longer fires.
func (r *Router) Arm(timer uint32, after sim.Duration) {
	r.seq++
	mark := r.seq
	r.Armed[timer] = mark
	r.When(r.now.Add(after), func() {
		if r.Armed[timer] == mark {
			delete(r.Armed, timer)
			r.Reg.Expire(timer)
		}
	})
}

func (r *Router) ModelController() sim.NodeID {
	if r.Leader != 0 && r.Ctrls[r.Leader].Registered {
		return r.Leader
	}
	if r.bestController() == 0 {
		r.Say("create-not-sent", "no controller")
	}
	return r.bestController()
}

// Send implements core.Env. It puts m into the controller's send queue, which is flushed after the current event
// if the controller is connected, and logs the attempt if m is a create.
func (r *Router) Send(ctrl sim.NodeID, m model.Msg) model.Code {
	c := r.Ctrls[ctrl]
	if !c.Registered {
		return model.NoChannel
	}
	if int64(len(c.queue)) >= r.params.SendQueue {
		if m.Kind == model.CreateRequest {
			r.Say("create-not-sent", "too busy")
		}
		return model.TooBusy
	}
	if m.Kind == model.CreateRequest {
		r.Say("create-attempt", "%s c%d", r.name(m.Term), ctrl)
	}
	c.queue = append(c.queue, m)
	return model.OK
}

// Note implements core.Env. It writes the registry's notes to the test's log: a terminator changed state or was
// given up, a session ended, or terminators are being established again.
func (r *Router) Note(m model.Msg) {
	name := r.name(m.Term)
	switch m.Kind {
	case model.NoteState:
		r.Say("state", "%s %s->%s %s", name, m.From, m.State, m.Code)
	case model.NoteGaveUp:
		r.Say("give-up", "%s", name)
	case model.NoteSession:
		r.Say("session", "%d", m.Token)
	case model.NoteReestablish:
		r.Say("reestablish", "%d", m.N)
	}
}

// bestController returns the registered controller with the lowest latency, preferring connected ones, or 0.
func (r *Router) bestController() sim.NodeID {
	var found sim.NodeID
	for id := sim.NodeID(1); id <= 3; id++ {
		c := r.Ctrls[id]
		if !c.Registered {
			continue
		}
		if found == 0 {
			found = id
		}
		best := r.Ctrls[found]
		betterConnected := c.Connected && !best.Connected
		faster := c.Connected == best.Connected && c.Latency < best.Latency
		if betterConnected || faster {
			found = id
		}
	}
	return found
}

// flushSendQueues sends the queued messages of the connected controllers, without delay.
func (r *Router) flushSendQueues() {
	for id := sim.NodeID(1); id <= 3; id++ {
		if c := r.Ctrls[id]; c.Connected {
			queue := c.queue
			c.queue = nil
			for _, m := range queue {
				r.recordRequest(Request{r.now, id, m, c.epoch})
			}
		}
	}
}

// recordRequest logs a request that has left the send queue. If r.Replies is set, a create or remove gets a
// successful reply 50 ms later. The test's hook r.Answer, if any, sees every request.
func (r *Router) recordRequest(request Request) {
	replyAt := r.now.Add(50 * sim.Millisecond)
	switch request.Msg.Kind {
	case model.CreateRequest:
		r.Creates = append(r.Creates, request)
		number := len(r.Creates)
		r.Say("create-sent", "%s #%d c%d", r.name(request.Msg.Term), number, request.Ctrl)
		if r.Replies {
			r.When(replyAt, func() { r.CreateReply(number, model.OK) })
		}
	case model.RemoveRequest:
		r.Removes = append(r.Removes, request)
		number := len(r.Removes)
		r.Say("remove-sent", "#%d c%d %s", number, request.Ctrl, r.removeNames(request.Msg))
		if r.Replies {
			r.When(replyAt, func() { r.RemoveReply(number, model.OK) })
		}
	default:
		r.Say("sent", "%s c%d", request.Msg.Kind, request.Ctrl)
	}
	if r.Answer != nil {
		r.Answer(request)
	}
}

// CreateReply answers the k-th create, from 1. The answer is lost if the connection has ended since.
func (r *Router) CreateReply(k int, code model.Code) {
	if w, ok := r.findRequest("create", r.Creates, k); ok {
		r.Reg.CreateReply(w.Ctrl, &model.Msg{Kind: model.CreateReply, Req: w.Msg.Req, Term: w.Msg.Term, Code: code})
	}
}

// RemoveReply answers the k-th remove, from 1. The answer is lost if the connection has ended since.
func (r *Router) RemoveReply(k int, code model.Code) {
	if w, ok := r.findRequest("remove", r.Removes, k); ok {
		r.Reg.RemoveReply(w.Ctrl, &model.Msg{Kind: model.RemoveReply, Req: w.Msg.Req, Code: code, Body: w.Msg.Body})
	}
}

// findRequest returns the k-th request, and whether an answer to it would arrive.
func (r *Router) findRequest(what string, list []Request, k int) (w Request, ok bool) {
	if k > len(list) {
		r.Errors = append(r.Errors, fmt.Sprintf("%s: reply to %s #%d, which was not sent", r.now, what, k))
		return w, false
	}
	return list[k-1], r.Arrives(list[k-1])
}

// Arrives reports whether an answer to a request would arrive. It does if the connection is still the same.
func (r *Router) Arrives(w Request) bool {
	c := r.Ctrls[w.Ctrl]
	return c.Connected && c.epoch == w.epoch
}

// Establish connects a controller without telling the registry. Join tells it as well.
func (r *Router) Establish(id sim.NodeID) {
	c := r.Ctrls[id]
	c.Registered, c.Connected = true, true
	c.epoch++
}

// Join connects a controller and tells the registry.
func (r *Router) Join(id sim.NodeID) {
	r.Establish(id)
	r.Reg.CtrlEvent(core.Added, id)
}

// Lose ends the connection of a controller that stays registered. Regain connects it again.
func (r *Router) Lose(id sim.NodeID) {
	r.Ctrls[id].Connected = false
	r.Ctrls[id].epoch++
}

// Regain connects a lost controller again. Then its queued messages are sent.
func (r *Router) Regain(id sim.NodeID) {
	r.Ctrls[id].Connected = true
	r.flushSendQueues()
}

// Shut ends the connection and the registration of a controller.
func (r *Router) Shut(id sim.NodeID) {
	r.Lose(id)
	r.Ctrls[id].Registered = false
	r.Ctrls[id].queue = nil
}
