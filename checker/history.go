package checker

import (
	"cmp"
	"slices"

	"gyre/checker/internal/history"
	"gyre/internal/zitibase/ledger"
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
	// Unanswered repeats the Requests that got no answer, each with the Controller that it was sent to.
	Unanswered []Request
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
	DeletedBy       string   // ByRouter, ByController or ByOperator; empty if nobody has asked for a delete
}

// Wanted is a period in which one terminator should have existed: the policies called for it and, if a program hosts
// it, that program was listening.
type Wanted struct {
	Service, Router, Program string
	From, To                 sim.Time
}

// An Outage is a period in which a service was wanted, and clients could not reach it. The service of a program that
// has crashed still counts as wanted, although its terminators do not.
type Outage struct {
	Service string
	// Controller is empty if no client could reach the service. Otherwise the outage is that of the clients which ask
	// this controller. It is listed only if other clients could reach the service for some of that time.
	Controller string
	From, To   sim.Time
	// Initial means that the service was new, so that these clients had not reached it yet. A service is new again
	// after the policies have withdrawn it or its programs have closed their listeners, but not after a crash.
	Initial bool
}

// A Leadership is a period in which one controller led the cluster.
type Leadership struct {
	Controller string
	From, To   sim.Time
}

// A Request is a router's request to create or delete one terminator. A batch has one for each of its terminators.
//
// With gossip, each entry that a router sends to a controller is a request. Only a confirmation that the entry is
// stored answers it, and deletes get none. In a cluster with more routers than the leader's rate limiter has slots, the
// model skips most creates that would be answered with "busy", so they are not listed.
type Request struct {
	Op                          string // OpCreate or OpDelete
	Terminator, Service, Router string // Service is empty only for an ID that no registry, request or row has had
	Sent                        sim.Time
	Answered                    sim.Time // when the answer reached the router, or sim.Never
	Controller                  string   // that has answered; see also History.Destinations
	Result                      string   // one of the Result constants; empty without an answer
}

// Destinations returns the controller that a request was sent to, whether or not it has answered. There are several if
// equal requests went to several controllers at the same instant, as with gossip.
func (h *History) Destinations(r Request) (controllers []string) {
	if r.Controller != "" {
		return []string{r.Controller}
	}
	i, _ := slices.BinarySearchFunc(h.Unanswered, r, func(a, b Request) int { return cmp.Compare(a.Sent, b.Sent) })
	for ; i < len(h.Unanswered) && h.Unanswered[i].Sent == r.Sent; i++ {
		r.Controller = h.Unanswered[i].Controller
		if r == h.Unanswered[i] {
			controllers = append(controllers, r.Controller)
		}
	}
	return controllers
}

// The values of [Request.Op].
const (
	OpCreate = "create"
	OpDelete = "delete"
)

// The values of [Request.Result]. A request that is answered with ResultBusy or ResultFailed may still take effect.
const (
	ResultOK       = "ok"
	ResultNotFound = "not-found" // old releases say so of the terminator to delete
	ResultBusy     = "busy"      // the router should try again soon
	ResultFailed   = "failed"
	ResultStale    = "stale" // the reference has applied a newer request for a terminator of the batch
)

// The values of [Terminator.DeletedBy].
const (
	ByRouter     = "router"
	ByController = "controller"
	ByOperator   = "operator"
)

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
	for _, l := range log.Lives {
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
		request := Request{OpCreate, term(r.Term), service(r.Service), node(r.Router), r.From, r.To, "", ""}
		if r.IsRemove {
			request.Op = OpDelete
		}
		if r.To != sim.Never {
			request.Controller, request.Result = node(r.Controller), r.Code.String()
		} else {
			sent := request
			sent.Controller = node(r.Controller)
			h.Unanswered = append(h.Unanswered, sent)
		}
		h.Requests = append(h.Requests, request)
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
		return ByRouter
	case model.ByValidation, model.ByAudit:
		return ByController
	case model.ByOperator, model.ByCopy:
		return ByOperator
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
	}, c.view.Log.Rule)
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
