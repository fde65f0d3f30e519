package checker

import (
	"fmt"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// How many cycles in a row prove a spin. It takes one more if a timer that may be a ticker took part in one of them.
const (
	cyclesQuiet = 2 // after the last outside event
	cyclesBusy  = 3 // between any two outside events
)

// noSpin finds terminators that are created and deleted over and over, because each create causes the next delete.
//
// It counts cycles. In a cycle a wanted row is created and then deleted. The delete must be caused by the create, or
// come at a time when all reactions to outside events are over. A new cycle begins only after the previous one has
// ended.
type noSpin struct {
	spins     []*spin // by place; nil until the terminator first undoes itself
	top       int32   // the place with most cycles in this quiet phase, or -1
	topCycles uint64
}

func (*noSpin) about() verdict.Property {
	return verdict.Property{Name: "no-spin", Mode: verdict.Always,
		Why: "no terminator is created and deleted over and over because it was created"}
}

// spin follows a terminator that has undone itself.
type spin struct {
	cycles    uint64 // in a row, since outside event number outsides
	viaTicker bool   // the cause of one of them passed a timer that may be a ticker
	outsides  uint64
	ended     uint64       // step in which the newest cycle ended
	decided   uint64       // step with the decision to delete the row
	row       model.TermID // the row it deleted
	cycle     verdict.Undo // the first cycle whose decision is known and that follows another cycle
	now       episode
	best      episode // the worst episode that is over
}

// of returns the spin of a place, or nil.
func (x *noSpin) of(place int32) *spin {
	if int(place) < len(x.spins) {
		return x.spins[place]
	}
	return nil
}

// undid reports whether a terminator has ever undone itself.
func (x *noSpin) undid(place int32) bool { return x.of(place) != nil }

// again reports whether a terminator has undone itself before in this quiet phase.
func (x *noSpin) again(c *Checker, place int32) bool {
	p := x.of(place)
	return p != nil && p.outsides == c.outsides && p.cycles > 0
}

func (x *noSpin) follow(c *Checker, e *event) {
	switch e.what {
	case outsideEvent:
		x.top, x.topCycles = -1, 0
	case rowCreated:
		if p := x.of(e.place); p != nil {
			p.returned(e.stamp.At)
		}
		c.lasso.act(e.stamp.At, e.place, false)
		if c.settled && e.place == x.top && x.topCycles >= 2 {
			c.lasso.ask(e.place)
		}
	case rowDeleted:
		if c.view.Places[e.place].Want == ledger.Wanted {
			x.deleted(c, e.stamp, e.term)
		}
		c.lasso.act(e.stamp.At, e.place, true)
	}
}

// deleted handles the delete of a wanted row, which may end another cycle.
func (x *noSpin) deleted(c *Checker, s sim.Stamp, t *view.Term) {
	late := c.settled && s.At > c.reactionsEnd
	p := x.of(t.Place)
	u := c.past(t)
	if !u.descent.byCreate && !late {
		if p != nil {
			p.over()
		}
		return
	}
	if p == nil {
		for int(t.Place) >= len(x.spins) {
			x.spins = append(x.spins, nil)
		}
		p = &spin{}
		x.spins[t.Place] = p
	}
	e := &p.now
	if e.deletes == 0 {
		e.first, e.last = s.At, s.At
		e.undo = c.undoing(s, t, verdict.RowDeleted)
	}
	e.deletes++
	e.last, e.outsides = s.At, c.outsides
	switch {
	case !u.descent.byCreate:
		e.late++
	case !u.descent.byAnswer:
		e.indirect++
	}
	if u.created <= p.ended {
		return // a second row of the same cycle
	}
	before, row := p.decided, p.row
	p.ended, p.decided, p.row = s.Step, u.decided, t.ID
	if p.outsides != c.outsides {
		p.outsides, p.cycles, p.viaTicker = c.outsides, 0, false
	}
	if u.outsides != c.outsides && !late {
		return
	}
	p.cycles++
	if p.cycle.Decided == 0 && p.cycles >= cyclesQuiet {
		p.cycle = c.undoing(s, t, verdict.RowDeleted)
		p.cycle.Before, p.cycle.Row = before, row
	}
	p.viaTicker = p.viaTicker || u.descent.viaTicker && !late
	if p.proves(cyclesBusy) || c.settled && p.proves(cyclesQuiet) {
		e.proven = true
	}
	if p.cycles > x.topCycles {
		x.top, x.topCycles = t.Place, p.cycles
	}
}

// undoing returns the evidence of how a row is undone.
func (c *Checker) undoing(s sim.Stamp, t *view.Term, how verdict.Departure) verdict.Undo {
	u := c.past(t)
	return verdict.Undo{
		Term: t.ID, Owner: c.view.Places[t.Place].Router, Created: u.created, Index: t.Created, Decided: u.decided, By: u.by,
		Ticker: u.descent.viaTicker, Early: t.Deleting != 0 && t.Deleting < u.created, How: how, Applied: s.Step,
	}
}

// over ends an episode and keeps it if it is the worst of the terminator.
func (p *spin) over() {
	if p.now.worse(&p.best) {
		p.best = p.now
	}
	p.now = episode{}
	p.cycles, p.viaTicker = 0, false
}

// proves reports whether the cycles in a row are enough.
func (p *spin) proves(cycles uint64) bool {
	if p.viaTicker {
		cycles++
	}
	return p.cycles >= cycles
}

// returned handles a create of the terminator's row during an episode.
func (p *spin) returned(at sim.Time) {
	e := &p.now
	if e.deletes == 0 {
		return
	}
	e.creates++
	if e.creates > 1 {
		e.longest = max(e.longest, at.Sub(e.created))
		period := at.Sub(e.created)
		e.periods.add(period)
		if e.newest > 0 {
			e.ratios.add(period * 1000 / e.newest)
		}
		e.newest = period
	}
	e.created, e.last = at, at
}

// worst returns the worst episode of the terminator. settled tells whether the quiet phase has begun.
func (p *spin) worst(settled bool, outsides uint64) *episode {
	if settled && p.outsides == outsides && p.proves(cyclesQuiet) {
		p.now.proven = true
	}
	if p.now.worse(&p.best) {
		return &p.now
	}
	return &p.best
}

func (x *noSpin) verdict(c *Checker, end *end) verdict.Verdict {
	if len(end.order) == 0 {
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no terminator was ever wanted or created"}
	}
	var worst *episode
	at, others := int32(0), -1
	for _, i := range end.order {
		p := x.of(i)
		if p == nil {
			continue
		}
		e := p.worst(c.settled, c.outsides)
		if !e.proven {
			continue
		}
		others++
		mine := c.lasso.loop.Held && c.lasso.claimed == i
		theirs := c.lasso.loop.Held && c.lasso.claimed == at
		if worst == nil || mine || e.deletes > worst.deletes && !theirs {
			worst, at = e, i
		}
	}
	if worst == nil {
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%s and %s, and no terminator kept undoing itself", count(c.creates, "create"), count(c.deletes, "delete"))}
	}
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: worst.first, Period: worst.periods.median(),
		Length: worst.last.Sub(worst.first), Creates: worst.creates, Deletes: worst.deletes,
		Going: worst.going(c.at), Growth: worst.damped(), Subject: c.subject(at, c.view.Places[at].Newest),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: worst.undo, Cycle: x.spins[at].cycle},
	}
	v.Say(verdict.Sentence{Who: c.name(at), What: worst.text(c, c.view.Places[at].Wrong)})
	v.Remark("%s", worst.cause())
	if l := &c.lasso.loop; l.Held && c.lasso.claimed == at {
		v.Rung, v.Period = verdict.Lasso, l.Period
		v.Loop = &verdict.Loop{At: l.From.At, Period: l.Period, Event: l.From.Events, Events: l.Again.Events - l.From.Events,
			State: l.Hash, Confirmed: l.Confirmed}
		v.Remark("the state of the whole world repeats every %s with no random choice in between, "+
			"so it never ends (%s)", span(l.Period), periodsText(l.Confirmed))
	}
	if a := &c.lasso.chance; a.Times > 0 && a.place == at && v.Rung != verdict.Lasso {
		v.Fairness = c.fairness(a)
		v.Remark("%s", v.Fairness)
	}
	if others == 1 {
		v.Remark("one other terminator spun too")
	} else if others > 1 {
		v.Remark("%d other terminators spun too", others)
	}
	return v
}
