package explanation

import (
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/model"
	"gyre/sim"
)

// briefCycle is like Cycle, but has at most the given number of steps, in words for people who do not know the code.
// Each step has the node of the next turn as its peer.
func briefCycle(v *verdict.Verdict, names *model.Names, most int) *explain.Explanation {
	turns := v.Dispute.Turns // Each turn of the cycle is one step of one node.
	omitIDs := countTerminatorsIn(turns) == 1
	e := &explain.Explanation{Summary: "One cycle"}
	if len(turns) > 0 && turns[len(turns)-1].At < v.At {
		e.Summary = "One cycle of an earlier spin"
	}
	for i, step := range Cycle(v, names).Steps {
		actions := describeActions(&turns[i], omitIDs)
		if len(actions) == 0 {
			continue
		}
		step.Text, step.Note = strings.Join(actions, ", "), ""
		if next := turns[(i+1)%len(turns)].Party; next != step.Actor && (i+1 < len(turns) || v.Dispute.Closed) {
			step.Peer = next
		}
		e.Steps = append(e.Steps, step)
	}
	if len(e.Steps) > most {
		e.Steps, e.Omitted = e.Steps[:most], len(e.Steps)-most
	}
	return e
}

// staleAnswer returns the step in which a controller gave the answer that keeps a spin going. It comes once, before the
// cycle. ok is false if the verdict has no such answer.
func staleAnswer(v *verdict.Verdict, names *model.Names) (step explain.Step, ok bool) {
	if v.Dispute == nil || v.Dispute.Stale == nil {
		return step, false
	}
	answer := v.Dispute.Stale
	return explain.Step{
		Kind: explain.Event, At: explain.At(answer.At), Actor: names.Name(sim.Nodes, uint64(answer.From)),
		Text: answer.Words(names),
	}, true
}

// WithCause is like [Explain], but a cycle begins with the stale answer that has started it, if there is one.
func WithCause(v *verdict.Verdict, names *model.Names) *explain.Explanation {
	return withCause(Explain(v, names), v, names)
}

func withCause(e *explain.Explanation, v *verdict.Verdict, names *model.Names) *explain.Explanation {
	if step, ok := staleAnswer(v, names); ok {
		step.Decides, step.Note = true, "this happens once; the router remembers it in every cycle"
		e.Steps = slices.Insert(e.Steps, 0, step)
	}
	return e
}

// maxCycleLines bounds the lines about one cycle of a spin.
const maxCycleLines = 8

// countTerminatorsIn returns how many different terminators the nodes act on in these turns. Secondary actions, which
// are marked Aside, do not count.
func countTerminatorsIn(turns []verdict.Turn) int {
	ids := map[string]bool{}
	for i := range turns {
		for _, action := range turns[i].Did {
			if !action.Aside && action.Term != "" {
				ids[action.Term] = true
			}
		}
	}
	return len(ids)
}

// describeActions returns a phrase for each action of a node in one turn, except the secondary ones (Aside). With
// omitIDs, the phrases say "the terminator" in place of its id.
func describeActions(turn *verdict.Turn, omitIDs bool) []string {
	var phrases []string
	for _, action := range turn.Did {
		if action.Aside {
			continue
		}
		name := action.Term
		if omitIDs {
			name = "the terminator"
		}
		phrases = append(phrases, action.Brief(name))
	}
	return phrases
}
