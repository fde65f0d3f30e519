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

// endState summarizes the places of connected routers at the end of a run. Several properties share it.
type endState struct {
	*Report
	sortedPlaces   []int32 // the places by router, service and index
	checkedPlaces  int     // checkedPlaces counts the places of connected routers.
	wanted         int     // wanted counts the checked places that should have a row.
	withRows       int     // withRows counts the checked places that ever had a row.
	wantedAndRight int     // wanted places that are right

	wrong      []finding
	orphans    []finding
	missing    []finding
	duplicates []finding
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

// Finish returns the report on the run so far, with one verdict for each property. A missed deadline is reported
// as unknown if the cluster has lost its quorum, since nothing can be written then. Finish may be called again
// after the run has continued.
func (c *Checker) Finish(now sim.Time) Report {
	c.trackConvergence()
	c.now = max(c.now, now)
	c.view.Now = c.now
	c.lasso.close(now)
	end := c.collectEndState()
	report := end.Report
	report.computeChurn()
	report.Worst, report.WorstOps = c.busiestTerminator(end.sortedPlaces)
	report.Exempt = c.disconnectedRouters() // nothing is expected of them
	report.Dark = c.view.Dark()             // the services that some clients cannot reach
	for _, property := range c.properties {
		v := property.verdict(c, end)
		v.Property = property.name()
		missedDeadline := v.Status == verdict.Violated && v.Rung == verdict.Deadline
		// This also excuses a controller that lags, because only a leader can tell it what has been committed.
		if missedDeadline && c.lostQuorum(now, report) {
			v = verdict.Verdict{Property: v.Property, Status: verdict.Unknown, NoQuorum: true, Text: fmt.Sprintf(
				"nobody has led for the last %s, since %s, "+
					"so nothing could be written", formatSpan(now.Sub(c.view.Leader.Lost)), formatTime(c.view.Leader.Lost))}
		}
		report.Verdicts = append(report.Verdicts, v)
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

// lostQuorum reports whether the cluster has lost its leader for good, because a majority of the voters is gone. That
// happens, for example, if the leader of three voters dies after one has left and before the other has heard of it.
// Then nothing can be written, and no algorithm could reach the desired set.
func (c *Checker) lostQuorum(now sim.Time, r *Report) bool {
	l := &c.view.Leader
	return c.faultsOver && l.Node == 0 && l.Term != 0 && now.Sub(l.Lost) > r.Bound.Length
}

// collectEndState compares each place (a router's slot for one terminator) with the desired state at the end of a
// run. It lists the places that are wrong, lack a hosted database row, have several rows, or have a row that the
// router does not host. It also fills in the counters of the report. Nothing is expected of disconnected routers
// and paused programs, so their places are skipped.
func (c *Checker) collectEndState() *endState {
	e := &endState{sortedPlaces: c.sortedPlaces()}
	unhosted := c.unhostedRows(e.sortedPlaces)
	for _, i := range e.sortedPlaces {
		place := &c.view.Places[i]
		if !c.view.Routers[place.Owner].Connected() || c.view.Stalled(place) {
			continue
		}
		e.addPlace(i, place, c.placeName)
		// unhosted is sorted like e.sortedPlaces, so the rows of this place are at its front.
		for ; len(unhosted) > 0 && unhosted[0].Place == i; unhosted = unhosted[1:] {
			problem := problemUnhosted
			if place.Want == ledger.Unwanted {
				problem = problemUnwanted
			}
			id := unhosted[0].ID
			e.orphans = append(e.orphans, finding{i, id, c.withID(c.placeName(i), id), problem})
		}
	}
	// Causes counts outside events, Quiet is the time of the last one, and Settled says that the faults are over. Reaction
	// and Bound are the times that the cluster is allowed for reacting to that event and for converging.
	e.Report = &Report{
		Creates: c.creates, Deletes: c.deletes, NoOps: c.noops, Needed: c.view.Needed, Causes: c.causes,
		Quiet: c.quietSince, convergedAt: c.convergedAt, Settled: c.faultsOver, Dropped: c.lasso.refuted,
		Recovered: c.recoveredAt,
		Reaction:  Reaction(c.cfg, c.quietSince), Bound: Converge(c.cfg, c.quietSince, e.wanted),
	}
	return e
}

// addPlace counts place i (a router's slot for one terminator of a service) at the end of a run. It lists the place as
// missing if it lacks a wanted terminator, as a duplicate if it has several rows, and as wrong if it differs from the
// desired state in any way.
func (e *endState) addPlace(i int32, place *view.Place, placeName func(int32) string) {
	e.checkedPlaces++
	if place.Want == ledger.Wanted {
		e.wanted++
		if !place.Wrong {
			e.wantedAndRight++
		}
		if place.Hosted == 0 {
			e.missing = append(e.missing, finding{i, noTerm, placeName(i) + gaveUpText(place), problemCode(place)})
		}
	}
	if place.Creates > 0 || len(place.Rows) > 0 {
		e.withRows++
	}
	if len(place.Rows) > 1 {
		text := fmt.Sprintf("%d rows for %s", len(place.Rows), placeName(i))
		e.duplicates = append(e.duplicates, finding{i, noTerm, text, problemSeveral})
	}
	if place.Wrong {
		e.wrong = append(e.wrong, finding{i, noTerm, placeName(i) + " " + describeProblem(place), problemCode(place)})
	}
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

// unhostedRows returns the database rows of terminators that their connected router does not host. sortedPlaces
// lists the indexes of all places (a router's slots for terminators); the result follows that order, and then the
// order of ids.
func (c *Checker) unhostedRows(sortedPlaces []int32) []*view.Term {
	rank := make([]int32, len(sortedPlaces))
	for position, index := range sortedPlaces {
		rank[index] = int32(position)
	}
	var list []*view.Term
	for index := range c.view.Terms {
		term := &c.view.Terms[index]
		if term.Row && !c.view.Hosts(term) && c.routerConnected(term.Place) {
			list = append(list, term)
		}
	}
	slices.SortFunc(list, func(a, b *view.Term) int {
		return cmp.Or(cmp.Compare(rank[a.Place], rank[b.Place]), cmp.Compare(a.ID, b.ID))
	})
	return list
}

// problemCode returns the short code for what is wrong with a place (a router's slot for one terminator), as stored in
// corpus files.
func problemCode(p *view.Place) string {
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

func joinFindings(list []finding) string {
	all := make([]string, len(list))
	for i := range list {
		all[i] = list[i].text
	}
	return joinFirstFew(all)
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

// endStateVerdict returns the verdict for a property that must hold at the end of the run. numChecked counts the
// terminators that were checked, and findings lists those that break the property. problem is a clause with a %s for
// their list. They are a violation only if the system has had enough time (e.Bound) since the last outside event
// that reached them. emptyText is the verdict's text if there was nothing to check.
func (c *Checker) endStateVerdict(e *endState, numChecked int, findings []finding,
	problem, emptyText string) verdict.Verdict {
	// Of the reasons why nothing can be said, give the most basic one.
	reason, uncheckable := c.trivialVerdict(e)
	switch {
	case uncheckable && reason.Status == verdict.NotJudged: // The run has no terminator on a connected router.
		return reason
	case numChecked == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: emptyText}
	case uncheckable: // The faults never stopped.
		return reason
	}
	quietFor := c.quietFor()
	if len(findings) == 0 {
		return verdict.Verdict{Status: verdict.Holds,
			Text: fmt.Sprintf("none at the end, %s after the last change or fault", formatSpan(quietFor))}
	}
	var overdue []finding
	var since sim.Time
	for _, f := range findings {
		if from, ok := c.overdue(e, c.scopeOf(f.place), 0); ok {
			overdue, since = append(overdue, f), max(since, from)
		}
	}
	if len(overdue) == 0 {
		return c.tooShortVerdict(e.Report, fmt.Sprintf(problem, joinFindings(findings)))
	}
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Deadline, At: since.Add(e.Bound.Length),
		Text: formatSpan(c.now.Sub(since)) + " after the last change or fault, " +
			fmt.Sprintf(problem, joinFindings(overdue)),
	}
	c.setSubject(&v, overdue)
	return v
}

// setSubject makes the first finding, if there is one, the subject and evidence of a verdict.
func (c *Checker) setSubject(v *verdict.Verdict, found []finding) {
	if len(found) > 0 {
		f := &found[0]
		p := &c.view.Places[f.place]
		v.Subject, v.Problem = c.subject(f.place, p.Newest), f.problem
		v.Evidence = verdict.Evidence{Kind: verdict.AtEnd, Step: c.lastActivity, Term: f.term, Want: p.Want}
	}
}
