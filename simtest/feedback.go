package simtest

import (
	"cmp"
	"maps"
	"slices"

	"gyre/sim"
)

// A loop may run through what is wanted without touching the value: a bot commits the tag of each new image, and each
// commit is built into a new image. The bot goes on editing when all that changes the value is held, as a user does.
// This file tells them apart by experiment: each edit of the bot is the cause of its next one.

// A feedbackProbe is a wait in which some timers or messages are stopped, to see whether a timer still edits.
type feedbackProbe struct {
	editor            timerKey
	stopped           []timerKey
	dropsConsequences bool // the messages that follow from an edit are dropped, except the reply to the editor

	// These are the messages that the other timers have sent or got an answer to, before and after the time middle.
	middle      sim.Time
	early, late map[uint64]bool
}

// skipsDelivery records a message for a probe, and reports whether the probe drops it.
func (n *hostedNode[M]) skipsDelivery(in *sim.Input[M]) bool {
	h := n.bed.hold
	probe, t := h.probe, h.current.timer
	if probe == nil || t == nil {
		return false
	}
	if t.timerKey == probe.editor {
		_, isProcess := n.Node.(*processNode[M])
		isReply := n.id == t.host && (!isProcess || in.Op%2 == 1)
		return probe.dropsConsequences && t.editedIn == h.current.firing && t.editedOn != t.host && !isReply
	}
	if !t.isSpared && (t.host == n.id || t.host == in.From) {
		content, seen := sim.NewDigest(), probe.early
		in.Msg.Canon(content)
		if n.bed.Now() > probe.middle {
			seen = probe.late
		}
		seen[combine(combine(uint64(in.From), uint64(n.id)), content.Sum())] = true
	}
	return false
}

// A feedbackTest has the experiments about one editor.
type feedbackTest struct {
	run   func(probe feedbackProbe, enoughEdits int) (_ *feedbackProbe, edits int)
	edits int // those that show that it goes on
}

// feedsBack reports whether the edits of the timer t keep causing each other. t is from the hold of a probe of p that
// has spared only t, and in which t went on editing. stuck is the outcome of a run that has hung, if one has.
func (s *subject[M]) feedsBack(p *Plan, h *hold, t *watchedTimer) (_ bool, stuck *outcome) {
	const fewestEdits, mostEdits = 6, 24 // A few edits may be under way when a probe begins.
	if t.edits < fewestEdits {
		return false, nil
	}
	usual := min(t.edits, mostEdits)
	length := t.editedAt.Sub(h.startedAt) / sim.Duration(t.edits) * sim.Duration(2*usual)
	test := feedbackTest{edits: usual / 2, run: func(probe feedbackProbe, enough int) (*feedbackProbe, int) {
		probe.editor, probe.middle = t.timerKey, h.startedAt.Add(length/2)
		probe.early, probe.late = map[uint64]bool{}, map[uint64]bool{}
		edits := 0
		if stuck != nil {
			return &probe, 0
		}
		o := s.runOnce(p, runOptions[M]{
			waits: true, ignoresCycles: true, stopAt: never, skims: true,
			spares: func(k timerKey) bool { return k == t.timerKey }, probe: &probe, probeEnd: h.startedAt.Add(length),
			until: func(b *Bed[M]) bool {
				if b.hold != nil && b.hold.timers[t.timerKey] != nil {
					edits = b.hold.timers[t.timerKey].edits
				}
				return edits > enough
			},
		})
		if o.last().is(Stuck) {
			stuck = o
			return &feedbackProbe{}, 0
		}
		return &probe, edits
	}}
	var others []timerKey
	for key, other := range h.timers {
		if !other.isSpared && !other.isHeld {
			others = append(others, key)
		}
	}
	slices.SortFunc(others, func(a, b timerKey) int {
		return cmp.Or(cmp.Compare(a.host, b.host), cmp.Compare(a.root, b.root), cmp.Compare(a.id, b.id),
			cmp.Compare(a.callback, b.callback))
	})
	result := test.feedsBack(others)
	return result, stuck
}

func (f feedbackTest) goesOn(probe feedbackProbe) bool {
	_, edits := f.run(probe, f.edits)
	return edits > f.edits
}

// feedsBack decides by experiments with the other timers that were running.
func (f feedbackTest) feedsBack(others []timerKey) bool {
	if f.goesOn(feedbackProbe{stopped: others}) {
		// The editor needs no other timer, so only messages can lead from one edit to the next. A timer that makes up for
		// them is a user beside the loop, unless it depends on the edits, as one that sends lost messages again does.
		dropping := feedbackProbe{dropsConsequences: true}
		return !f.goesOn(feedbackProbe{stopped: others, dropsConsequences: true}) &&
			(!f.goesOn(dropping) || !f.dependsOnEdits(f.stopNeedless(dropping, others)))
	}
	// Several sets of timers may each keep the editor going, such as a user and a loop.
	const mostSets = 3
	var probe feedbackProbe
	for range mostSets {
		least := f.stopNeedless(probe, others)
		if f.dependsOnEdits(least) {
			return true
		}
		isStopped := func(k timerKey) bool { return slices.Contains(least.stopped, k) }
		probe.stopped = slices.Concat(probe.stopped, slices.DeleteFunc(slices.Clone(others), isStopped))
		others = filter(others, isStopped)
		if !f.goesOn(probe) {
			break
		}
	}
	return false
}

// stopNeedless adds to a probe as many of the timers as can be stopped while the editor goes on.
func (f feedbackTest) stopNeedless(probe feedbackProbe, timers []timerKey) feedbackProbe {
	all := probe
	all.stopped = slices.Concat(probe.stopped, timers)
	switch {
	case len(timers) == 0, f.goesOn(all):
		return all
	case len(timers) == 1:
		return probe
	}
	return f.stopNeedless(f.stopNeedless(probe, timers[:len(timers)/2]), timers[len(timers)/2:])
}

// dependsOnEdits reports whether the timers that a probe leaves running have news only while the editor runs. The timer
// of a user has news of its own, or none at all.
func (f feedbackTest) dependsOnEdits(probe feedbackProbe) bool {
	editing, _ := f.run(probe, maxProbeEdits)
	probe.stopped = append(slices.Clone(probe.stopped), editing.editor)
	idle, _ := f.run(probe, maxProbeEdits)
	isNew := func(message uint64) bool { return !idle.early[message] }
	return len(editing.late) > len(idle.late) && !slices.ContainsFunc(slices.Collect(maps.Keys(idle.late)), isNew)
}

const maxProbeEdits = 1000
