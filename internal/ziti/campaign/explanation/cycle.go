package explanation

import (
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/model"
)

// BriefCycle is like Cycle, but has few lines, in words for people who do not know the code. It begins with the stale
// answer that has started the spin, if there is one. where is added to its summary, as in " in 1.2.2".
func BriefCycle(v *verdict.Verdict, names *model.Names, where string) *explain.Explanation {
	if v.Dispute == nil {
		return nil
	}
	turns := v.Dispute.Turns // Each turn of the cycle is one step of one node.
	omitIDs := countTerminatorsIn(turns) == 1
	e := &explain.Explanation{Summary: "One cycle of the spin" + where}
	if len(turns) > 0 && turns[len(turns)-1].At < v.At {
		e.Summary = "One cycle of an earlier spin" + where
	}
	if cause, ok := StaleAnswer(v, names); ok {
		e.Summary, e.Steps = e.Summary+", after its cause", append(e.Steps, cause)
	}
	for i, step := range Cycle(v, names).Steps {
		if actions := describeActions(&turns[i], omitIDs); len(actions) > 0 && len(e.Steps) < maxCycleLines {
			step.Text, step.Note = strings.Join(actions, ", "), ""
			e.Steps = append(e.Steps, step)
		}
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
