// Package gauge collects the metrics of a run: how many requests there were, how many of them changed nothing, and
// how long clients could not reach a service. It checks no properties; see package checker for that.
package gauge

import (
	"slices"

	"gyre/checker/internal/history"

	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Reading is the result of measuring a run.
type Reading struct {
	Creates uint64 // create requests that routers sent
	Removes uint64 // terminators that routers asked to remove
	Busy    uint64 // replies that said busy
	Refused uint64 // replies with any other error
	Peak    uint64 // most requests of one router within one second
	Checked uint64 // terminators that controllers asked routers about
	Log     uint64 // log entries about terminators
	Idle    uint64 // those of them that changed nothing

	Missing Span // longest time for which a wanted terminator had no row
	Dark    Span // longest time for which no client could reach a service on a router, after one could
	Orphan  Span // longest time for which a row was not hosted by its router

	Gossip *Gossip // nil unless the run has ziti-gossip
	Audits uint64  `json:"-"` // that routers of the reference sent in place of retries
}

// Span is a stretch of time, with the router and service concerned. Its length is 0 if there was none.
type Span struct {
	Length  sim.Duration
	From    sim.Time
	Router  sim.NodeID
	Service model.ServiceID
}

// Gauge watches one run. It is a sim.Observer. Its figures are those of the history that the checker reads, too.
type Gauge struct {
	view          *view.View
	entries, idle uint64 // see Reading.Log and Reading.Idle
	gossip        Gossip
}

// New returns a gauge for one run of cfg. Entries of cfg.Genesis count as applied before the run.
func New(cfg *model.Config) *Gauge {
	g := &Gauge{view: view.New(cfg)}
	for i := range cfg.Genesis {
		g.view.Begin(&cfg.Genesis[i])
	}
	return g
}

// Input implements sim.Observer.
func (g *Gauge) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	g.view.Input(s, in)
	if in.Kind == sim.Overflow && hasEntries(&in.Msg) {
		g.gossip.Dropped++
	}
}

// Effect implements sim.Observer.
func (g *Gauge) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	indexBefore := g.view.Log.Index()
	g.view.Effect(s, e)
	g.gossip.count(e)
	if isFirstApply := g.view.Log.Index() != indexBefore; isFirstApply {
		g.countEntry(e.Msg.Body.(*model.Entry))
	}
}

// Event implements sim.Observer.
func (g *Gauge) Event(at sim.Time, e sim.Outside) { g.view.Event(at, e) }

// countEntry counts a newly applied log entry about terminators, and whether it changed nothing.
func (g *Gauge) countEntry(e *model.Entry) {
	// The verbs that create and delete terminators come first, up to DeleteTerm.
	if e.Verb > model.DeleteTerm && e.Verb != model.UpdateTerm {
		return
	}
	g.entries++
	if !slices.ContainsFunc(g.view.Log.Facts(), ledger.Fact.Changes) {
		g.idle++
	}
}

// Read returns the metrics of the run up to now. A problem that is still going on, such as a missing terminator, counts
// as if it ended now. That does not affect later readings, so the run can continue.
func (g *Gauge) Read(now sim.Time) Reading {
	g.view.Now = now
	h := g.view.History
	longest := h.Longest()
	span := func(s history.PlaceSpan) Span { return Span{s.Length(), s.From, s.Router, s.Service} }
	return Reading{
		Creates: h.CreateRequests, Removes: h.Removes, Busy: h.Busy, Refused: h.Refused, Peak: h.Peak,
		Checked: h.Validations, Audits: h.Audits, Log: g.entries, Idle: g.idle, Gossip: g.readGossip(now),
		Missing: span(longest.NoRow), Dark: span(longest.Unreachable), Orphan: span(longest.Unhosted),
	}
}
