package explain

import (
	"cmp"
	"fmt"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// cycle has the steps of one cycle of a spin, from one decision to undo a row back to the decision before it.
type cycle struct {
	*verdict.Undo
	steps           []cycleStep // newest first
	reachesPrevious bool        // the causes lead back to the decision before
}

type cycleStep struct {
	*step
	stepNumber uint64
	acts       []*act
}

// cycleOf reconstructs one cycle of a spin (a terminator that is created and deleted over and over). It follows
// causes backwards from the decision to delete a database row to the previous cycle's decision, and then to the
// message that prompted the earlier decision. From the apply of a log entry it jumps to the request for that
// entry. Steps that only relay something are omitted.
func (r *Recording) cycleOf(undo *verdict.Undo) *cycle {
	c := &cycle{Undo: undo}
	// undo.Decided and undo.Before are the steps with this cycle's decision and the previous one; undo.Term and undo.Row
	// are the terminators that they undid. followed is the terminator that the walk is following.
	followed := undo.Term
	for stepNumber := undo.Decided; ; {
		s := r.step(stepNumber)
		if s == nil {
			return c
		}
		// Steps before the previous decision belong to the cycle only if the walk has passed through that decision, and only
		// while they are on the node that made it.
		pastPrevious := stepNumber < undo.Before
		onOtherNode := len(c.steps) > 0 && s.node != c.steps[len(c.steps)-1].node
		mayGoPast := c.reachesPrevious && !onOtherNode
		if pastPrevious && !mayGoPast {
			return c
		}
		c.reachesPrevious = c.reachesPrevious || stepNumber == undo.Before
		if s.input == sim.Deliver && s.term != 0 {
			followed = s.term
		}

		visited, next := r.visitStep(s, stepNumber, undo, followed)

		// Keep the two decisions, and every step that does more than pass something on.
		isEndpoint := stepNumber == undo.Before || len(c.steps) == 0
		isRelay := r.onlyRelays(s, undo.Term) && r.onlyRelays(s, undo.Row)
		if isEndpoint || len(visited.acts) > 0 || !isRelay {
			c.steps = append(c.steps, visited)
		}
		// This is the message that prompted the previous decision, so the cycle is complete.
		if c.reachesPrevious && pastPrevious && s.input == sim.Deliver {
			return c
		}
		stepNumber = next
	}
}

// visitStep collects what a node did in step s of the cycle that undo describes, omitting acts on unrelated
// terminators. It also returns the step to visit next. That is the cause of s or, if s applies a log entry about the
// terminator followed, the arrival of the request for that entry.
func (r *Recording) visitStep(s *step, stepNumber uint64, undo *verdict.Undo,
	followed model.TermID) (visited cycleStep, next uint64) {
	visited, next = cycleStep{step: s, stepNumber: stepNumber}, uint64(s.cause)
	for a := range r.actsOf(stepNumber) {
		if isPolicyChange := a.kind == 0; a.received || isPolicyChange {
			continue
		}
		if a.term == undo.Term || a.term == undo.Row || a.term == 0 {
			visited.acts = append(visited.acts, a)
		}
		if a.kind == model.NoteApplied && a.term == followed {
			requestedAt := r.requestArrival(followed, a.entry.Verb, stepNumber, anyController)
			skipsPreviousDecision := requestedAt < undo.Before
			if requestedAt != 0 && !skipsPreviousDecision {
				next = requestedAt
			}
		}
	}
	return visited, next
}

// buildDispute explains one cycle of a terminator that is created and deleted over and over. The result (a Dispute) is
// a sequence of turns, each of which says what one node received and then did, and the kind of feedback loop that they
// form. It returns nil if the cycle is no longer in the recording.
func (r *Recording) buildDispute(undo *verdict.Undo) *verdict.Dispute {
	spinCycle := r.cycleOf(undo)
	if len(spinCycle.steps) == 0 {
		return nil
	}
	dispute := &verdict.Dispute{Closed: spinCycle.reachesPrevious}
	// The steps are newest first, and the turns oldest first.
	for i := len(spinCycle.steps) - 1; i >= 0; i-- {
		r.appendTurn(dispute, spinCycle, &spinCycle.steps[i])
	}
	last := len(dispute.Turns) - 1
	endsWhereItBegan := last > 0 && dispute.Turns[last].Node == dispute.Turns[0].Node
	if dispute.Closed && endsWhereItBegan {
		// The last turn repeats the first, one cycle later. Keep only its input, which the first turn may lack.
		first, repeated := &dispute.Turns[0], &dispute.Turns[last]
		first.Read, first.From = cmp.Or(repeated.Read, first.Read), repeated.From
		dispute.Turns = dispute.Turns[:last]
	}
	dispute.Class, dispute.Why = r.classify(spinCycle)
	return dispute
}

// appendTurn adds a step to d, the explanation of why a terminator is created and deleted over and over.
// Consecutive steps of one node are merged into one turn, which says what the node read and then did. A turn shows
// the first input that the node read, but prefers a refusal, because the explanation may refer to it.
func (r *Recording) appendTurn(d *verdict.Dispute, spinCycle *cycle, s *cycleStep) {
	read, actions := r.describeRead(s), r.deeds(spinCycle, s)
	last := len(d.Turns) - 1
	if last >= 0 && d.Turns[last].Node == s.node {
		turn := &d.Turns[last]
		turn.At = s.at
		throttled, failed := s.refusal()
		readsRefusal, isFirstInput := read != "" && (throttled || failed), turn.Read == ""
		if readsRefusal || isFirstInput {
			turn.Read = read
		}
		turn.Add(actions)
		return
	}
	if read == "" && len(actions) == 0 && last >= 0 {
		return // the node only passed something on
	}

	// Another node acts, so a new turn begins.
	turn := verdict.Turn{At: s.at, Node: s.node, Party: r.node(s.node), Read: read,
		Version: r.appliedIndex(s.stepNumber, s.node),
		Wrote:   []string{}}
	turn.Add(actions)
	// The input came from the previous turn or, for the first one, from the node that caused the step.
	if last >= 0 {
		turn.From = d.Turns[last].Node
	} else if from := r.step(uint64(s.cause)); from != nil && from.node != s.node {
		turn.From = from.node
	}
	d.Turns = append(d.Turns, turn)
}

// describeRead describes the input of a step, such as "create-reply rtr1#1 ok", for the explanation of a
// create-and-delete cycle. It returns an empty string for timers, raft traffic and tasks within a process, which
// tell the node nothing new.
func (r *Recording) describeRead(s *cycleStep) string {
	switch s.input {
	case sim.Deliver:
		switch s.kind {
		case model.RaftPacket, model.Forward, model.ForwardReply:
			return ""
		}
		text := s.kind.String()
		if s.term != 0 {
			text += " " + r.term(s.term)
		}
		if s.code != model.None {
			text += " " + s.code.String()
		}
		return text
	case sim.Boot, sim.Command, sim.Up, sim.Down, sim.DialFailed, sim.Overflow:
		return r.inputText(&link{step: s.step})
	}
	return ""
}

// deeds returns what the node did in a step, as far as it matters to the dispute.
func (r *Recording) deeds(t *cycle, s *cycleStep) (list []verdict.Deed) {
	for _, a := range s.acts {
		if d := r.describeAct(t, a); d.What != "" {
			list = append(list, d)
		}
	}
	return list
}

// describeAct puts into words something that a node did to a terminator during a create-and-delete cycle. A Deed reads
// as What, the terminator's name (Term), and Rest, as in "asked whether", NAME, " is hosted". Aside marks a minor
// action that another one implies. The result is the zero Deed for actions that the explanation omits.
func (r *Recording) describeAct(spinCycle *cycle, a *act) verdict.Deed {
	id := r.term(cmp.Or(a.term, spinCycle.Term))
	switch a.kind {
	case model.CreateRequest:
		return verdict.Deed{What: "asked to create", Term: id}
	case model.RemoveRequest:
		return verdict.Deed{What: "asked to remove", Term: id}
	case model.CreateReply, model.RemoveReply:
		return verdict.Deed{What: "answered " + a.code.String(), Aside: true}
	case model.ValidateRequest:
		return verdict.Deed{What: "asked whether", Term: id, Rest: " is hosted"}
	case model.ValidateReply:
		return verdict.Deed{What: "answered the validation", Aside: true}
	case model.SessionRemoved:
		return verdict.Deed{What: "told that sessions are gone"}
	case model.NoteSession:
		return verdict.Deed{What: "took its session for removed", Plain: "believed that its session had ended"}
	case model.NoteValidation:
		return verdict.Deed{What: "found", Term: id, Rest: " not hosted and queued its delete"}
	case model.NoteState:
		state := fmt.Sprintf(" %s (%s)", a.state, a.code)
		// Row is the terminator of the previous cycle. If it has the same id, there is no need to name it.
		if spinCycle.Row == spinCycle.Term {
			return verdict.Deed{What: "made it" + state, Aside: true}
		}
		return verdict.Deed{What: "made", Term: id, Rest: state}
	case model.NoteApplied:
		d := verdict.Deed{What: "applied the delete of", Term: id, Index: uint64(a.index)}
		if a.entry.Verb == model.CreateTerm {
			d.What = "applied the create of"
		}
		if a.code != model.OK {
			d.Rest = ", which changed nothing: " + a.code.String()
		}
		return d
	}
	return verdict.Deed{}
}
