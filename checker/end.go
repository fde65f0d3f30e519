package checker

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/internal/liveness"
	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// endState summarizes the places of connected routers at the end of a run. Several properties share it.
type endState struct {
	*Report
	sortedPlaces []int32 // the places by router, service and index
	placeCounts
}

// placeCounts counts the places of connected routers, except those whose programs hang or are cut off.
type placeCounts struct {
	checkedPlaces  int
	wanted         int // those that should have a row
	withRows       int // those that ever had a row
	wantedAndRight int
}

// finding is a problem of one row.
type finding struct {
	term    model.TermID
	problem liveness.Problem
}

// problemLate is the problem of a subject that became right, but after its deadline.
const problemLate = string(liveness.Late)

// Finish returns the report on the run so far, with one verdict for each property. It may be called again after the run
// has continued.
func (c *Checker) Finish(now sim.Time) Report {
	c.trackConvergence()
	c.now = max(c.now, now)
	c.view.Now = c.now
	c.monitor.Advance(c.now)
	c.lasso.close(now)
	end := c.collectEndState()
	report := end.Report
	report.computeChurn()
	report.Worst, report.WorstOps = c.busiestTerminator(end.sortedPlaces)
	report.Exempt = c.disconnectedRouters()
	report.Dark = c.view.Dark() // the services that some clients cannot reach
	for _, property := range c.properties {
		v := property.verdict(c, end)
		v.Property = property.name()
		report.Verdicts = append(report.Verdicts, v)
	}
	report.Harm = c.harm()
	for i := range c.view.Terms {
		if t := &c.view.Terms[i]; t.Live && t.EntryPlace != noPlace && c.createForbidden(t.EntryPlace) {
			report.Forbidden = append(report.Forbidden, t.ID)
		}
	}
	return *report
}

// computeChurn sets Churn and Waste, the creates and deletes per outside event, in thousandths. Waste omits those that
// policies asked for.
func (r *Report) computeChurn() {
	ops, outsideEvents := r.Creates+r.Deletes, max(1, r.Causes)
	unneeded := ops - min(ops, r.Needed)
	r.Churn, r.Waste = ops*1000/outsideEvents, unneeded*1000/outsideEvents
}

// disconnectedRouters returns the routers that are down or cannot talk to any controller, in ascending order.
func (c *Checker) disconnectedRouters() []sim.NodeID {
	var nodes []sim.NodeID
	for i := range c.view.Routers {
		if router := &c.view.Routers[i]; !router.Connected() {
			nodes = append(nodes, router.Node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// busiestTerminator returns the first of the places with the most creates and deletes, and their number.
func (c *Checker) busiestTerminator(places []int32) (busiest verdict.Subject, ops uint64) {
	for _, i := range places {
		if p := &c.view.Places[i]; p.Creates+p.Deletes > ops {
			busiest, ops = c.subject(i, p.Newest), p.Creates+p.Deletes
		}
	}
	return busiest, ops
}

// collectEndState counts the places at the end of a run, and fills in the counters of the report.
func (c *Checker) collectEndState() *endState {
	e := &endState{sortedPlaces: c.sortedPlaces(), placeCounts: c.countPlaces()}
	// Causes counts outside events, Quiet is the time of the last one, and Settled says that the faults are over. Reaction
	// and Bound are the times that the cluster is allowed for reacting to that event and for converging.
	e.Report = &Report{
		Creates: c.view.History.Creates, Deletes: c.view.History.Deletes, NoOps: c.view.History.NoOps,
		Needed: c.view.Needed, Causes: c.causes,
		Quiet: c.quietSince, convergedAt: c.convergedAt, Settled: c.faultsOver, Dropped: c.lasso.refuted,
		Recovered: c.recoveredAt,
		Reaction:  Reaction(c.cfg, c.quietSince), Bound: Converge(c.cfg, c.quietSince, e.wanted),
	}
	return e
}

func (c *Checker) countPlaces() (n placeCounts) {
	for i := range c.view.Places {
		p := &c.view.Places[i]
		if !c.view.Routers[p.Owner].Connected() || c.view.Stalled(p) {
			continue
		}
		n.checkedPlaces++
		if p.Want == ledger.Wanted {
			n.wanted++
			if !p.Wrong {
				n.wantedAndRight++
			}
		}
		if p.Creates > 0 || len(p.Rows) > 0 {
			n.withRows++
		}
	}
	return n
}

// sortedPlaces returns the indexes of all places, ordered by router, service and index, so that reports are
// deterministic.
func (c *Checker) sortedPlaces() []int32 {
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

// describeProblem describes what is wrong with a place (a router's slot for one terminator), as the rest of a sentence
// that begins with its name.
func describeProblem(p *view.Place) string {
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

// trivialVerdict returns a verdict and true if a liveness property cannot be checked: the run has no terminators,
// no router with terminators is connected, or faults and commands never stopped (see Settle).
func (c *Checker) trivialVerdict(e *endState) (verdict.Verdict, bool) {
	switch {
	case len(c.view.Places) == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no terminator was ever wanted or created"}, true
	case e.checkedPlaces == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Unchecked: true,
			Text: "every router with terminators is down or has no control channel"}, true
	case !c.faultsOver:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}, true
	}
	return verdict.Verdict{}, false
}

// tooShortVerdict returns the verdict unknown for a problem that was seen in a quiet phase shorter than the bound.
func (c *Checker) tooShortVerdict(r *Report, found string) verdict.Verdict {
	v := verdict.Verdict{Status: verdict.Unknown, Text: found}
	v.Remark("settle too short: the run ends %s after the last change or fault, and a repair may take %s: %s",
		formatSpan(c.quietFor()), formatSpan(r.Bound.Length), r.Bound.Text)
	return v
}

// uncheckedVerdict is trivialVerdict for a property that concerns only some places. checked counts them, and emptyText
// is the verdict's text if there are none.
func (c *Checker) uncheckedVerdict(e *endState, checked int, emptyText string) (verdict.Verdict, bool) {
	v, done := c.trivialVerdict(e)
	if checked == 0 && v.Status != verdict.NotJudged {
		return verdict.Verdict{Status: verdict.NotJudged, Text: emptyText}, true
	}
	return v, done
}

func (c *Checker) noneAtEndVerdict() verdict.Verdict {
	return verdict.Verdict{Status: verdict.Holds,
		Text: fmt.Sprintf("none at the end, %s after the last change or fault", formatSpan(c.quietFor()))}
}

// endStateVerdict returns the verdict on a property of gossip that must hold at the end of the run. findings has the
// rows that break it, and problem is a clause with a %s for their list. See also uncheckedVerdict.
func (c *Checker) endStateVerdict(e *endState, checked int, findings []finding,
	problem, emptyText string) verdict.Verdict {
	if v, done := c.uncheckedVerdict(e, checked, emptyText); done {
		return v
	}
	if len(findings) == 0 {
		return c.noneAtEndVerdict()
	}
	var open []liveness.Lapse
	for _, f := range findings {
		l := c.monitor.OfTerm(c.row(f.term), f.problem, 0)
		l.From = c.phaseOf(l.Place).Since
		l.Due = l.From.Add(e.Bound.Length)
		l.Overdue = c.now >= l.Due
		open = append(open, l)
	}
	if miss, ok := c.missedDeadline(e, "", open); ok {
		return c.verdictOn(miss, miss.elapsed()+", "+fmt.Sprintf(problem, c.join(miss.lapses, (*Checker).nameOf)))
	}
	return c.tooShortVerdict(e.Report, fmt.Sprintf(problem, c.join(open, (*Checker).nameOf)))
}
