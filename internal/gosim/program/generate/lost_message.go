package generate

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// A messageClass has the faults that each lose a message of one class, such as the replies to a POST. Each element has
// those for one variety of it, such as one path.
type messageClass [][]harness.Directive

// classifyMessages collects the faults that lose the messages of the baseline run, as far as they are allowed. Replies
// come first, since losing one leaves its receiver in doubt. What the other side sends is one class for each link: it
// is mostly requests, but may be the acknowledgements of a consumer.
func (g *Generator) classifyMessages(traffic *scenario.Traffic) {
	var classes []messageClass
	index := map[scenario.MessageKind]int{}
	for _, replies := range []bool{true, false} {
		for _, kind := range traffic.Kinds {
			if kind.IsReply != replies {
				continue
			}
			faults := g.faultsThatLoseMessages(traffic.Sent[kind])
			if len(faults) == 0 {
				continue
			}
			kind.Detail = ""
			if !kind.IsReply {
				kind.Request = ""
			}
			if _, ok := index[kind]; !ok {
				index[kind], classes = len(classes), append(classes, nil)
			}
			classes[index[kind]] = append(classes[index[kind]], faults)
		}
	}
	g.messages = classes
}

// faultsThatLoseMessages returns a fault for each of the messages that may be lost.
func (g *Generator) faultsThatLoseMessages(messages []scenario.Sent) (faults []harness.Directive) {
	// The fault waits, so that it still strikes after a change in the programs has shifted their timing.
	waits := []sim.Duration{10 * sim.Second, sim.Second, sim.Millisecond}
	for _, m := range messages {
		d := harness.Directive{At: m.After, Verb: scenario.LoseMessage, Pairs: []harness.Pair{{From: m.From, To: m.To}}}
		if m.N > 1 {
			d.Count = m.N
		}
		for _, d.For = range waits {
			if m.N <= harness.CountMax && g.allows(d) {
				faults = append(faults, d)
				break
			}
		}
	}
	return faults
}

// lostMessagePlan returns the plan with which the n-th seed of a search loses messages, or nil. The plans go through
// the classes of messages in turn, and through their varieties in later rounds.
func (g *Generator) lostMessagePlan(n uint64, seed sim.Seed) *scenario.Plan {
	const (
		latePeriod    = 16 // Losing a variety of message for the first time finds the most.
		maxEarlyTurns = 16
		turnsPerRound = 8
		maxFaults     = 4
	)
	classes, varieties := uint64(len(g.messages)), uint64(0)
	if classes == 0 {
		return nil
	}
	for _, class := range g.messages {
		varieties = max(varieties, uint64(len(class)))
	}
	count := min((classes+turnsPerRound-1)/turnsPerRound, maxFaults) // of faults in a plan
	earlyTurns := min(max((classes*varieties+count-1)/count, turnsPerRound/2), maxEarlyTurns)
	turn, offset := turnOf(n, earlyTurns, latePeriod)
	if offset != 1 {
		return nil
	}
	rng := seed.Stream("message")
	var faults []harness.Directive
	for i := turn * count; i < (turn+1)*count; i++ {
		class := g.messages[i%classes]
		faults = append(faults, g.pickFault(&rng, class[i/classes%uint64(len(class))]))
	}
	return g.planWith(faults...)
}

// faultsThatLoseAcknowledgements returns, for each change that has any, the faults that lose its acknowledgements.
func (g *Generator) faultsThatLoseAcknowledgements(changes []scenario.Change) (all [][]harness.Directive) {
	for _, c := range changes {
		if faults := g.faultsThatLoseMessages(c.Acknowledgements); len(faults) > 0 {
			all = append(all, faults)
		}
	}
	return all
}

// lostAcknowledgementPlan returns the plan with which the n-th seed of a search loses the acknowledgement of a change
// in a file of requests, or nil. The changes take turns, however many nodes there are. The plan has no other fault,
// which would shift the run so that this one misses its message.
func (g *Generator) lostAcknowledgementPlan(n uint64, seed sim.Seed) *scenario.Plan {
	const earlyTurns, latePeriod = 2, 16
	changes := uint64(len(g.lostAcknowledgements))
	turn, offset := turnOf(n, earlyTurns*changes, latePeriod)
	if changes == 0 || offset != 0 {
		return nil
	}
	rng := seed.Stream("message")
	return g.planWith(g.pickFault(&rng, g.lostAcknowledgements[turn%changes]))
}

// topology returns the directions of links that are known to carry messages, and the hosts that send replies.
func topology(traffic *scenario.Traffic) (links []harness.Pair, serves map[string]bool) {
	serves = map[string]bool{}
	for _, kind := range traffic.Kinds {
		for _, m := range traffic.Sent[kind] {
			links = append(links, harness.Pair{From: m.From, To: m.To})
			serves[m.From] = serves[m.From] || kind.IsReply
		}
	}
	slices.SortFunc(links, func(a, b harness.Pair) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	return slices.Compact(links), serves
}
