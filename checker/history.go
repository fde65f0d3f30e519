package checker

import (
	"math"

	"github.com/anishathalye/porcupine"

	"gyre/checker/internal/history"
	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// A History is what has happened in a run. It is plain data with the names of the scenario, such as "web" and "rtr1".
// It knows no excuse: an outage is listed even if a fault has made it unavoidable. Each list is in order of time.
type History struct {
	Seed sim.Seed
	End  sim.Time // of the run; a period that is not over by then has this time as its To

	Steps       []Step
	Terminators []Terminator
	Wanted      []Wanted
	Outages     []Outage
	Leaders     []Leadership
	Requests    []Request
}

// A Step is a line of the scenario's timeline.
type Step struct {
	At   sim.Time
	Verb string // as in "restart"
	Text string // as in "restart rtr1 down=5s"
}

// A Terminator is the life of one row in the controllers' database. An ID that is created again has another life.
type Terminator struct {
	ID              string // as in "rtr1#1"
	Service, Router string
	Program         string   // that hosts the service with an SDK; empty if the router hosts it
	Created         sim.Time // when the first controller applied the create
	Deleted         sim.Time // or sim.Never
	DeletedBy       string   // "router", "controller" or "operator"; empty if nobody has asked for a delete
}

// Wanted is a period in which one terminator should have existed: the policies called for it and, if a program hosts
// it, that program was listening.
type Wanted struct {
	Service, Router, Program string
	From, To                 sim.Time
}

// An Outage is a period in which a service was wanted, and clients could not reach it.
type Outage struct {
	Service string
	// Controller is empty if no client could reach the service. Otherwise the outage is that of the clients which ask
	// this controller. It is listed only if other clients could reach the service for some of that time.
	Controller string
	From, To   sim.Time
	Initial    bool // the service was new, so that these clients had not reached it yet
}

// A Leadership is a period in which one controller led the cluster.
type Leadership struct {
	Controller string
	From, To   sim.Time
}

// A Request is a router's request to create or delete one terminator. A batch has one for each of its terminators.
type Request struct {
	Op                          string // "create" or "delete"
	Terminator, Service, Router string
	Sent                        sim.Time
	Answered                    sim.Time // when the answer reached the router, or sim.Never
	Controller                  string   // that has answered
	Result                      string   // "ok", "not-found", "busy", "failed" or another error; empty without an answer
}

// Operations returns the requests as operations for porcupine. Each Input is a [Request], and each Output its Result.
// A request that has neither succeeded nor been answered with "not-found" may take effect at any later time, so its
// operation never returns.
func (h *History) Operations() []porcupine.Operation {
	operations := make([]porcupine.Operation, len(h.Requests))
	clients := map[string]int{}
	for i, r := range h.Requests {
		if _, ok := clients[r.Router]; !ok {
			clients[r.Router] = len(clients)
		}
		// Porcupine takes operations that touch for concurrent, but a router often sends a request at the instant of an
		// answer, so answers come first.
		operations[i] = porcupine.Operation{
			ClientId: clients[r.Router], Input: r, Output: r.Result, Call: 2*int64(r.Sent) + 1, Return: math.MaxInt64,
		}
		if r.Result == model.OK.String() || r.Result == model.NotFound.String() {
			operations[i].Return = max(2*int64(r.Answered), operations[i].Call)
		}
	}
	return operations
}

// historyOf gives the entries of a log their names.
func (c *Checker) historyOf(log *history.Log) *History {
	h := &History{Seed: c.run.Config.Seed, End: c.view.Now}
	node := func(id sim.NodeID) string { return c.nameOrEmpty(sim.Nodes, uint64(id)) }
	service := func(id model.ServiceID) string { return c.nameOrEmpty(model.ClassService, uint64(id)) }
	term := func(id model.TermID) string { return c.nameOrEmpty(model.ClassTerm, uint64(id)) }
	program := func(p ledger.Place) string {
		host, _ := c.view.SDKs.Host(p.Index)
		return node(host)
	}
	serviceOf := map[model.TermID]model.ServiceID{} // A request to delete does not name the service.
	for _, l := range log.Lives {
		serviceOf[l.Term] = l.Service
		h.Terminators = append(h.Terminators, Terminator{
			term(l.Term), service(l.Service), node(l.Router), program(l.Place), l.From, l.To, deleter(l.DeletedBy),
		})
	}
	for _, w := range log.Wanted {
		h.Wanted = append(h.Wanted, Wanted{service(w.Service), node(w.Router), program(w.Place), w.From, w.To})
	}
	for _, o := range log.Outages {
		h.Outages = append(h.Outages, Outage{service(o.Service), node(o.Controller), o.From, o.To, o.Initial})
	}
	for _, l := range log.Leaders {
		h.Leaders = append(h.Leaders, Leadership{node(l.Controller), l.From, l.To})
	}
	for _, r := range log.Requests {
		op, result := "delete", ""
		if !r.IsRemove {
			op, serviceOf[r.Term] = "create", r.Service
		}
		if r.To != sim.Never {
			result = r.Code.String()
		}
		h.Requests = append(h.Requests, Request{
			op, term(r.Term), service(serviceOf[r.Term]), node(r.Router), r.From, r.To, node(r.Controller), result,
		})
	}
	return h
}

func (c *Checker) nameOrEmpty(class sim.Class, id uint64) string {
	if id == 0 {
		return ""
	}
	return c.run.Names.Name(class, id)
}

func deleter(o model.Origin) string {
	switch o {
	case model.ByRouter:
		return "router"
	case model.ByValidation, model.ByAudit:
		return "controller"
	case model.ByOperator, model.ByCopy:
		return "operator"
	}
	return ""
}

// KeepHistory makes the checker keep the whole history of the run. It must be called before the run. After Finish, the
// result returns a new copy of the history, without Steps, or nil if the run has more than two million entries.
func (c *Checker) KeepHistory() (read func() *History) {
	c.view.History.KeepLog(func(term int32) model.TermID {
		if t := &c.view.Terms[term]; t.Row {
			return t.ID
		}
		return 0
	})
	return func() *History {
		log, isWhole := c.view.History.WholeLog()
		if !isWhole {
			return nil
		}
		return c.historyOf(log)
	}
}

// A Check is a rule of your own. Packages gyretest and play judge it beside the built-in properties.
type Check struct {
	// Name identifies the check in messages and saved files. It has letters, digits, dashes and underscores, and is not
	// the name of a built-in property.
	Name string
	// Func returns an error if the history breaks the rule. It must depend on nothing but the history, which is its own
	// copy. It is not called for a run that was cut short.
	Func func(*History) error
}
