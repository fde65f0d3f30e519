package world

import (
	"slices"
	"time"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// This file runs the clients that send a file of requests. The first client of a file runs its setup, and the others
// start once that has succeeded.

// requestsEnv returns the variables that tell the client on h what to do at its boot number life.
func (w *world) requestsEnv(h *host, life uint32) []string {
	r := h.group.Requests
	if r == nil {
		return nil
	}
	config := client.Config{
		Source: r.Source, Service: r.Nodes[0], Name: h.name, Rounds: w.plan.Rounds, DryRun: w.plan.IsDryRun,
		ID:           int(h.number) + int(life-1)*len(w.plan.Cast()),
		Patience:     time.Duration(w.plan.PatienceForWrites()) * time.Microsecond,
		IsFirstModel: w.plan.ClientModel == scenario.FirstModel,
	}
	if w.plan.ClientVersion() >= 3 {
		config.System = client.System{
			Nodes: r.Nodes, TimeLimit: time.Duration(w.plan.Patience()) * time.Microsecond,
			Candidates: w.plan.NodesOf(r.File), Replicas: w.plan.ReplicasOf(r.Nodes...),
			AllowsStaleReads: w.plan.AllowsStaleReads(r.File), FinalDeletes: w.plan.Traits.FinalDeletes,
		}
	}
	if w.plan.ClientVersion() >= 4 {
		config.Rules = client.Rules{
			IsFourthModel: true, ReadsAtHome: w.plan.ReadsAtHome(r.File), ReplicaSets: w.plan.Traits.ReplicaSets(),
			IsHurried: w.plan.IsHurried(), KeepsOldObjects: w.plan.IsReferenceRun && !w.plan.DefersRevisits,
			IsFifthModel: w.plan.ClientVersion() >= 5, DefersRevisits: w.plan.DefersRevisits,
			HasNoFaults: !w.plan.HasFaults() && !w.plan.HasTest() && !w.plan.IsReferenceRun,
		}
		config.Candidates = w.plan.Candidates(r.File)
		config.MustServe, config.MustRespond = w.plan.OwedReads()
	}
	config.Setup, _ = w.judge.Setup(h.judged)
	return config.Env()
}

// awaitsSetup reports whether h cannot start yet, because another client has yet to run the setup of its file.
func (w *world) awaitsSetup(h *host) bool {
	if h.group.Requests == nil {
		return false
	}
	_, isPending := w.judge.Setup(h.judged)
	return isPending && slices.ContainsFunc(w.hosts, func(other *host) bool {
		r := other.group.Requests
		return other != h && r != nil && r.File == h.group.Requests.File && w.Life(other.id) > 0
	})
}

// startAfterSetup starts the clients whose setup has just succeeded.
func (w *world) startAfterSetup() {
	w.heldForSetup = slices.DeleteFunc(w.heldForSetup, func(h *host) bool {
		if w.awaitsSetup(h) {
			return false
		}
		w.timeline.Add(w.Now(), func() { w.Start(h.id) })
		return true
	})
}

// ReadBack implements expect.Finale. It tells the clients that send requests to read their writes back, and waits for
// them as long as the plan's patience lasts.
func (w *world) ReadBack() error {
	told := map[*process]bool{}
	isBusy := func() (busy bool) {
		for _, h := range w.hosts {
			if h.group.Requests == nil || w.judge.HasReadBack(h.judged) {
				continue
			}
			if w.Up(h.id) && !told[h.proc] {
				told[h.proc] = true
				w.writeStdin(h.id, "read back")
			}
			busy = busy || w.Up(h.id) || h.group.At > w.Now()
		}
		return busy
	}
	begin := w.Now()
	for _, g := range w.plan.Groups {
		if g.Requests != nil {
			begin = max(begin, g.At)
		}
	}
	w.readBackBegan, w.isReadingBack = begin, true
	err := w.advanceWhile(begin.Add(w.plan.Patience()), isBusy)
	w.isReadingBack = false
	if err != nil {
		return err
	}
	return w.judge.CompareRefusals(func(p *scenario.Plan) (*expect.Outcome, error) { return runOnce(w.ctx, p, nil, nil) })
}

// crashLoopBackoff returns how long to wait at least before restarting p, which has ended within its period. While
// clients wait to read back, the supervisor backs off from their service if that fails, as Docker and Kubernetes do.
// One that cannot start any more thus costs some 70 starts instead of 600, and one that can is late by at most an
// eighth. Other servers keep their period, since the run does not wait for them, and would find them down at its end.
func (w *world) crashLoopBackoff(p *process) sim.Duration {
	const longest = 30 * sim.Second
	isItsClient := func(g scenario.Group) bool { return g.Requests != nil && g.Requests.GoTo(p.host.name) }
	if !w.isReadingBack || p.exit != expect.ExitError || w.plan.ClientModel == scenario.FirstModel ||
		!slices.ContainsFunc(w.plan.Groups, isItsClient) {
		return 0
	}
	return min(w.Now().Sub(w.readBackBegan)/8, longest)
}

// advanceWhile lets time pass in short steps until a condition is false, at most until limit. A program may run ahead
// to the end of a step, so only then can the caller do something to it.
func (w *world) advanceWhile(limit sim.Time, condition func() bool) error {
	const step = 250 * sim.Millisecond
	for w.Now() < limit && w.judge.Running() && condition() {
		if _, err := w.timeline.Advance(min(limit, w.Now().Add(step)), w.judge.Running); err != nil {
			return err
		}
	}
	return nil
}

// tallyFaults makes the faults among rows tell the judge when they strike. A power loss does that itself, since it may
// come later.
func tallyFaults(rows []harness.Row[*world]) []harness.Row[*world] {
	for i, row := range rows {
		verb := row.Usage.Verb()
		if !scenario.IsFault(verb) || verb == "unplug" || row.On == nil {
			continue
		}
		kind, ok := map[string]requests.FaultKind{"crash": requests.Crash, "stop": requests.Shutdown}[verb]
		if !ok {
			kind = requests.OtherFault
		}
		rows[i].On = func(w *world, d *harness.Directive, t harness.Target) string {
			whyNoEffect := row.On(w, d, t)
			if hitsClient := t.Host != 0 && t.Peer == 0 && w.hosts[t.Host-1].group.Client; whyNoEffect == "" && !hitsClient {
				w.judge.Struck(kind)
			}
			return whyNoEffect
		}
	}
	return rows
}

// tallyPowerLoss tells the judge that h loses its power. That may do no more to its data than a crash.
func (w *world) tallyPowerLoss(h *host) {
	switch {
	case h.group.Client:
	case h.keepsUnsyncedData():
		w.judge.Struck(requests.Crash)
	default:
		w.judge.Struck(requests.PowerLoss)
	}
}
