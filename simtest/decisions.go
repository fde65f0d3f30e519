package simtest

import (
	"cmp"
	"maps"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/sim"
)

// Each change of a cycle has causes of its own, and the bug is often in the message that only one of them was decided
// on, such as a stale answer. This file collects the steps that lead to each change.

const (
	// maxCycleSteps is the number of steps beyond which a cycle shows only its changes and what they were decided on.
	maxCycleSteps = 24
	// maxHeard is the number of hosts whose last messages are shown before a decision.
	maxHeard = 3
)

// explainChanges returns the steps that lead to each of the changes, in their order.
func (l *causeLog[M]) explainChanges(changes []transition, summary string) *explain.Explanation {
	shown := map[uint64]explain.Step{}
	for _, change := range changes {
		chain := l.chainTo(change.step, shown)
		if len(chain) == 0 {
			continue
		}
		decider := chain[0].Node
		for _, s := range chain {
			step := l.explainStep(s)
			step.Decides = s.kind == sim.Deliver && s.Node == decider
			step.Note = shown[s.Step].Note
			shown[s.Step] = step
		}
		for _, s := range l.lastHeard(chain) {
			if _, isShown := shown[s.Step]; !isShown {
				step := l.explainStep(s)
				step.Text, step.Decides = step.Text+" (last heard)", true
				shown[s.Step] = step
			}
		}
		last := shown[change.step]
		if last.Note != "" { // One step has made an edit and a change.
			last.Note += ", and "
		}
		last.Decides, last.Note = true, last.Note+"now "+cli.Printable(change.value)
		shown[change.step] = last
	}
	if len(shown) == 0 {
		return nil
	}
	e := &explain.Explanation{Summary: summary}
	for _, number := range slices.Sorted(maps.Keys(shown)) {
		if step := shown[number]; step.Decides || len(shown) <= maxCycleSteps {
			e.Steps = append(e.Steps, step)
		} else {
			e.Omitted++
		}
	}
	slices.SortStableFunc(e.Steps, func(a, b explain.Step) int { return cmp.Compare(a.At, b.At) })
	return e
}

// chainTo returns a step and its causes, the earliest first. They begin after a step that is shown already, or with the
// timer that has started the work. A timer that only delays the reaction to a message is not that one.
func (l *causeLog[M]) chainTo(step uint64, shown map[uint64]explain.Step) (chain []loggedStep) {
	for s, ok := l.steps[step]; ok && len(chain) < maxCauses; s, ok = l.steps[s.Cause] {
		if _, isShown := shown[s.Step]; isShown && len(chain) > 0 {
			break
		}
		isAnswered := slices.ContainsFunc(chain, func(c loggedStep) bool { return c.kind == sim.Deliver && c.Node == s.Node })
		chain = append(chain, s)
		if s.kind == sim.Expire && (isAnswered || l.steps[s.Cause].kind != sim.Deliver) {
			break
		}
	}
	slices.Reverse(chain)
	return chain
}

// lastHeard returns the last message from each other host that the first host of a chain had received when it took its
// last step in that chain. If it got an answer in the chain, only messages since the start of the chain count.
func (l *causeLog[M]) lastHeard(chain []loggedStep) (heard []loggedStep) {
	decision, since := chain[0], uint64(0)
	for _, s := range chain {
		if s.Node == decision.Node {
			decision = s
		}
		if s.Node == decision.Node && s.kind == sim.Deliver {
			since = chain[0].Step
		}
	}
	for s, ok := l.steps[decision.heard]; ok && s.Step > since && len(heard) < maxHeard; s, ok = l.steps[s.heard] {
		if s.from != decision.from && !slices.ContainsFunc(heard, func(h loggedStep) bool { return h.from == s.from }) {
			heard = append(heard, s)
		}
	}
	return heard
}
