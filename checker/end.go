package checker

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// end is the state of a run at its end, as far as several properties need it.
type end struct {
	*Report
	order  []int32 // the places by router, service and index
	places int     // of connected routers
	wanted int     // of those: places that should have a row
	rows   int     // places that ever had one
	right  int     // wanted places that are right

	wrong   []finding
	orphans []finding
	missing []finding
	doubles []finding
}

// finding is a problem of one place.
type finding struct {
	place   int32
	term    model.TermID // the row concerned, if there is one
	text    string
	problem string
}

// Problems of a verdict's subject, in a word. They are part of corpus files.
const (
	problemLate     = "late"         // it became right, but after the bound
	problemGaveUp   = "gave-up"      // its router has given it up
	problemUnwanted = "unwanted-row" // it has a row that nobody wants
	problemUnhosted = "unhosted-row" // it has a row that its router does not host
	problemNoRow    = "no-row"
	problemSeveral  = "several-rows"
)

// Finish returns the verdicts on the run up to now. It may be called again after the run has continued.
func (c *Checker) Finish(now sim.Time) Report {
	c.noteReached()
	c.at = max(c.at, now)
	c.view.Now = c.at
	c.lasso.close(now)
	e := c.end()
	r := e.Report
	ops := r.Creates + r.Deletes
	r.Churn = ops * 1000 / max(1, r.Causes)
	r.Waste = (max(ops, r.Needed) - r.Needed) * 1000 / max(1, r.Causes)
	for _, i := range e.order {
		if p := &c.view.Places[i]; p.Creates+p.Deletes > r.WorstOps {
			r.WorstOps, r.Worst = p.Creates+p.Deletes, c.subject(i, p.Newest)
		}
	}
	for i := range c.view.Routers {
		if !c.view.Routers[i].Connected() {
			r.Exempt = append(r.Exempt, c.view.Routers[i].Node)
		}
	}
	slices.Sort(r.Exempt)
	r.Dark = c.view.Dark()
	for _, p := range c.list {
		v := p.verdict(c, e)
		v.Property = p.about().Name
		if v.Status == verdict.Violated && v.Rung == verdict.Deadline && v.Property != "replicated" && c.leaderless(now, r) {
			v = verdict.Verdict{Property: v.Property, Status: verdict.Unknown, Text: fmt.Sprintf(
				"nobody has led for the last %s, since %s, "+
					"so nothing could be written", span(now.Sub(c.view.Leader.Lost)), point(c.view.Leader.Lost))}
		}
		r.Verdicts = append(r.Verdicts, v)
	}
	return *r
}

// leaderless reports whether the cluster has lost its leader for good, because a majority of the voters is gone. That
// happens, for example, if the leader of three voters dies after one has left and before the other has heard of it.
// Then nothing can be written, and no algorithm could reach the desired set.
func (c *Checker) leaderless(now sim.Time, r *Report) bool {
	l := &c.view.Leader
	return c.settled && l.Node == 0 && l.Term != 0 && now.Sub(l.Lost) > r.Bound.Length
}

// end collects the state of the places of connected routers.
func (c *Checker) end() *end {
	e := &end{order: c.sorted()}
	unhosted := c.unhosted(e.order)
	for _, i := range e.order {
		p := &c.view.Places[i]
		if !c.view.Routers[p.Owner].Connected() || c.view.Stalled(p) {
			continue
		}
		e.places++
		if p.Want == ledger.Wanted {
			e.wanted++
			if !p.Wrong {
				e.right++
			}
			if p.Hosted == 0 {
				e.missing = append(e.missing, finding{i, 0, c.name(i) + gaveUpText(p), problem(p)})
			}
		}
		if p.Creates > 0 || len(p.Rows) > 0 {
			e.rows++
		}
		if len(p.Rows) > 1 {
			e.doubles = append(e.doubles, finding{i, 0, fmt.Sprintf("%s (%d rows)", c.name(i), len(p.Rows)), problemSeveral})
		}
		if p.Wrong {
			e.wrong = append(e.wrong, finding{i, 0, c.name(i) + " " + wrongWith(p), problem(p)})
		}
		for ; len(unhosted) > 0 && unhosted[0].Place == i; unhosted = unhosted[1:] {
			what := problemUnhosted
			if p.Want == ledger.Unwanted {
				what = problemUnwanted
			}
			id := unhosted[0].ID
			e.orphans = append(e.orphans, finding{i, id, c.name(i) + " " + c.id(id), what})
		}
	}
	e.Report = &Report{
		Creates: c.creates, Deletes: c.deletes, NoOps: c.noops, Needed: c.view.Needed, Causes: c.causes,
		Quiet: c.quiet, reached: c.reached, Settled: c.settled, Dropped: c.lasso.dropped,
		Reaction: Reaction(c.cfg, c.quiet), Bound: Converge(c.cfg, c.quiet, e.wanted),
	}
	return e
}

// sorted returns the places by router, service and index.
func (c *Checker) sorted() []int32 {
	order := make([]int32, len(c.view.Places))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortFunc(order, func(a, b int32) int {
		x, y := &c.view.Places[a], &c.view.Places[b]
		return cmp.Or(cmp.Compare(x.Router, y.Router), cmp.Compare(x.Service, y.Service), cmp.Compare(x.Index, y.Index))
	})
	return order
}

// unhosted returns the rows of connected routers that nobody hosts, in the order of their places and then by id.
func (c *Checker) unhosted(order []int32) []*view.Term {
	rank := make([]int32, len(order))
	for n, i := range order {
		rank[i] = int32(n)
	}
	var list []*view.Term
	for i := range c.view.Terms {
		t := &c.view.Terms[i]
		if t.Row && !c.view.Hosts(t) && c.view.Routers[c.view.Places[t.Place].Owner].Connected() {
			list = append(list, t)
		}
	}
	slices.SortFunc(list, func(a, b *view.Term) int {
		return cmp.Or(cmp.Compare(rank[a.Place], rank[b.Place]), cmp.Compare(a.ID, b.ID))
	})
	return list
}

// problem says in a word what is wrong with a place.
func problem(p *view.Place) string {
	switch {
	case p.GaveUp:
		return problemGaveUp
	case p.Want == ledger.Unwanted:
		return problemUnwanted
	case len(p.Rows) == 0:
		return problemNoRow
	case len(p.Rows) > 1:
		return problemSeveral
	}
	return problemUnhosted
}

// wrongWith says what is wrong with a place, for people.
func wrongWith(p *view.Place) string {
	switch {
	case p.Want == ledger.Unwanted && len(p.Rows) == 1:
		return "has a row that nobody wants"
	case p.Want == ledger.Unwanted:
		return fmt.Sprintf("has %d rows that nobody wants", len(p.Rows))
	case len(p.Rows) == 0:
		return "has no row" + gaveUpText(p)
	case len(p.Rows) > 1:
		return fmt.Sprintf("has %d rows", len(p.Rows))
	default:
		return "has a row that its router does not host" + gaveUpText(p)
	}
}

func gaveUpText(p *view.Place) string {
	if p.GaveUp {
		return " (the router gave up)"
	}
	return ""
}

func texts(list []finding) string {
	all := make([]string, len(list))
	for i := range list {
		all[i] = list[i].text
	}
	return some(all)
}

// nothing returns the verdict if there is nothing to judge: no terminators, or no quiet phase.
func (c *Checker) nothing(e *end) (verdict.Verdict, bool) {
	switch {
	case len(c.view.Places) == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no terminator was ever wanted or created"}, true
	case e.places == 0:
		return verdict.Verdict{Status: verdict.NotJudged,
			Text: "every router with terminators is down or has no control channel"}, true
	case !c.settled:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}, true
	}
	return verdict.Verdict{}, false
}

func (c *Checker) tooShort(r *Report, found string) verdict.Verdict {
	v := verdict.Verdict{Status: verdict.Unknown, Text: found}
	v.Remark("settle too short: %s since the last outside event, bound is %s: %s", span(c.at.Sub(c.quiet)),
		span(r.Bound.Length), r.Bound.Text)
	return v
}

// restVerdict judges a property that must hold at the end of the run. found has the subjects that break it, and none
// is the text if there are no subjects.
func (c *Checker) restVerdict(e *end, subjects int, found []finding, what, none string) verdict.Verdict {
	if v, done := c.nothing(e); done && (v.Status == verdict.NotJudged || subjects > 0) {
		return v
	}
	if subjects == 0 {
		return verdict.Verdict{Status: verdict.NotJudged, Text: none}
	}
	rested := c.at.Sub(c.quiet)
	if len(found) == 0 {
		return verdict.Verdict{Status: verdict.Holds,
			Text: fmt.Sprintf("none at the end, %s after the last outside event", span(rested))}
	}
	if rested < e.Bound.Length {
		return c.tooShort(e.Report, fmt.Sprintf("%d %s so far: %s", len(found), what, texts(found)))
	}
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Deadline, At: c.quiet.Add(e.Bound.Length),
		Text: fmt.Sprintf("%d %s %s after the last outside event: %s", len(found), what, span(rested), texts(found)),
	}
	c.concern(&v, found)
	return v
}

// concern makes the first of several findings the subject of a verdict.
func (c *Checker) concern(v *verdict.Verdict, found []finding) {
	if len(found) > 0 {
		f := &found[0]
		p := &c.view.Places[f.place]
		v.Subject, v.Problem = c.subject(f.place, p.Newest), f.problem
		v.Evidence = verdict.Evidence{Kind: verdict.AtEnd, Step: c.lastActivity, Term: f.term, Want: p.Want}
	}
}
