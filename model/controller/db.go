package controller

import (
	"gyre/model"
	"gyre/sim"
)

// row is a terminator in the database. The rows of one router are linked in the order in which they were applied.
type row struct {
	term       model.TermID
	service    model.ServiceID
	n          uint16
	router     sim.NodeID
	source     sim.NodeID // SourceCtrl
	index      uint64     // log index that created it
	createdAt  sim.Time   // when it was applied here
	prev, next int32
}

// matches reports whether a create asks for this row.
func (r *row) matches(m *model.Msg) bool { return r.service == m.Service && r.router == m.Router }

// db is the replicated database of one controller. It depends only on the log, except for createdAt.
type db struct {
	applied uint64
	rows    []row // rows[0] is unused
	free    int32
	at      map[model.TermID]int32
	byRoute []routerRows // in the order of cfg.Routers
	counts  []int32      // rows by service
	touched []stamp      // by service: index of its last edit
	places  []int32
	gone    []row // rows that the last apply deleted
	ideal   bool  // the algorithm ideal: rows are created and deleted only as the policies say
	fences  fences
	drained drained

	// Ids of the rows from the genesis. The records on disk add to them, until a snapshot is restored.
	genesis map[model.TermID]bool
	full    bool

	copied bool // it is an old file that somebody has put in place
}

// stamp is a log index that is saved in two records in turn. side is the record with the current value.
type stamp struct {
	index uint64
	side  uint8
}

// routerRows is what the database has about one router.
type routerRows struct {
	first, last int32
	count       int
	policies    []policy // ascending by service
	identity    stamp    // last edit of the router's identity
}

func (d *db) init(routers []sim.NodeID, places []int32) {
	d.places = places
	d.applied, d.free, d.full = 0, 0, false
	d.rows = append(d.rows[:0], row{})
	d.at = map[model.TermID]int32{}
	d.byRoute = make([]routerRows, len(routers))
	d.counts, d.touched = nil, nil
	d.fences, d.drained = nil, nil
}

// router returns what is stored about a router.
func (d *db) router(id sim.NodeID) *routerRows {
	known := id > 0 && int(id) < len(d.places) && d.places[id] > 0
	sim.Assert(known, "node %d is no router of this plan", id)
	return &d.byRoute[d.places[id]-1]
}

// find returns the row of a terminator, or nil. The pointer is valid until the next apply.
func (d *db) find(term model.TermID) *row {
	if i := d.at[term]; i != 0 {
		return &d.rows[i]
	}
	return nil
}

// insert adds a row, as the last one of its router.
func (d *db) insert(r row) {
	i := d.free
	if i != 0 {
		d.free = d.rows[i].next
	} else {
		i = int32(len(d.rows))
		d.rows = append(d.rows, row{})
	}
	of := d.router(r.router)
	r.prev, r.next = of.last, 0
	d.rows[i] = r
	if of.last != 0 {
		d.rows[of.last].next = i
	} else {
		of.first = i
	}
	of.last = i
	of.count++
	d.at[r.term] = i
	d.service(r.service)
	d.counts[r.service]++
}

// remove deletes a row and adds it to gone. It returns false if there is no such row.
func (d *db) remove(term model.TermID) bool {
	i := d.at[term]
	if i == 0 {
		return false
	}
	r := &d.rows[i]
	d.gone = append(d.gone, *r)
	of := d.router(r.router)
	if r.prev != 0 {
		d.rows[r.prev].next = r.next
	} else {
		of.first = r.next
	}
	if r.next != 0 {
		d.rows[r.next].prev = r.prev
	} else {
		of.last = r.prev
	}
	of.count--
	d.counts[r.service]--
	delete(d.at, term)
	*r = row{next: d.free}
	d.free = i
	return true
}

// service extends the tables by a service, if needed.
func (d *db) service(s model.ServiceID) {
	for int(s) >= len(d.counts) {
		d.counts = append(d.counts, 0)
		d.touched = append(d.touched, stamp{})
	}
}

// apply applies a committed entry. A create fails if the id exists. A batch delete ignores unknown ids. A single
// delete fails if the id is unknown.
func (d *db) apply(now sim.Time, index uint64, e *model.Entry) model.Code {
	if index <= d.applied {
		sim.Fail("entry %d applied after %d", index, d.applied)
	}
	d.applied = index
	d.gone = d.gone[:0]
	if d.ideal && !d.agrees(e) {
		return model.AccessDenied
	}
	switch e.Verb {
	case model.CreateTerm:
		if d.at[e.Term] != 0 && d.ideal {
			return model.OK
		}
		if e.Gen != 0 {
			if done, code := d.upsert(index, e); done {
				return code
			}
		}
		if d.at[e.Term] != 0 {
			return model.Duplicate
		}
		d.insert(row{term: e.Term, service: e.Service, n: e.N, router: e.Router, source: e.Source,
			index: index, createdAt: now})
	case model.DeleteTerms:
		if len(e.Gens) > 0 {
			return d.removeGens(index, e)
		}
		for _, term := range e.Terms {
			d.remove(term)
		}
	case model.DeleteTerm:
		if !d.remove(e.Term) {
			return model.NotFound
		}
	case model.Bind:
		d.bind(e, max(e.N, 1), index)
	case model.Unbind:
		if d.access(e.Router, e.Service).n > 0 {
			d.bind(e, 0, index)
		}
	case model.Allow:
		d.policy(e.Router, e.Service).allow(true, index)
	case model.Deny:
		if d.access(e.Router, e.Service).allowed {
			d.policy(e.Router, e.Service).allow(false, index)
		}
	case model.Touch:
		d.service(e.Service)
		d.touched[e.Service].move(index)
	case model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		d.router(e.Router).identity.move(index)
	case model.Drain:
		d.drained.add(e.Terms)
	case model.Nothing:
	default:
		sim.Assert(false, "entry %d has verb %d", index, e.Verb)
	}
	return model.OK
}

// bind sets how many terminators a router may host. In a copied file the change is older than what routers have.
func (d *db) bind(e *model.Entry, n uint16, index uint64) {
	p := d.policy(e.Router, e.Service)
	p.bind(n, index)
	if e.Origin == model.ByCopy {
		p.bound.index, d.copied = 0, true
	}
}

// move sets a stamp. Its next record overwrites the older of the two.
func (s *stamp) move(index uint64) { s.index, s.side = index, s.side^1 }

// Apply implements raftlog.Host. It applies an entry and saves the result. Then it informs the parts of the controller
// that the entry concerns.
func (c *controller) Apply(index, term uint64, e *model.Entry) {
	if index <= c.db.applied {
		return // applied in an earlier life
	}
	if e == nil {
		c.db.applied = index
		c.saveApplied()
		return
	}
	c.commands = index
	code := c.db.apply(c.now, index, e)
	c.rowsGone()
	*c.result(index) = result{index: index, code: code}
	c.out.Note(model.Msg{Kind: model.NoteApplied, Index: index, Aux: term, Code: code, Body: e})
	c.persist(index, e, code)
	if code != model.OK {
		return
	}
	if c.gossip != nil && (e.Verb >= model.Bind && e.Verb <= model.Deny || e.Verb == model.Drain) {
		c.gossip.Review(e.Service)
	}
	if c.db.ideal {
		c.follow(index, e)
		return
	}
	switch e.Verb {
	case model.CreateTerm:
		if c.release == model.Reference {
			return // in the reference controllers do not validate: a router audits its own rows
		}
		c.tellLoop(event{kind: eventCreated, router: e.Router,
			check: unvalidated{term: e.Term, source: e.Source, createdAt: c.now}})
	case model.Bind, model.Unbind, model.Touch, model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		c.modelChanged(index, e)
	}
}

// Applied implements raftlog.Host: the log continues after this index.
func (c *controller) Applied() uint64 { return c.db.applied }
