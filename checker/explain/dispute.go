package explain

import (
	"cmp"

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

// cycleOf reconstructs one cycle of a spin (a terminator that is created and deleted over and over). It follows causes
// backwards from the decision to delete a database row to the previous cycle's decision, and then to the message that
// prompted that earlier decision. The cycle is incomplete if the causes lead elsewhere or out of the recording.
func (r *Recording) cycleOf(undo *verdict.Undo) *cycle {
	decision, previousDecision := undo.Decided, undo.Before // step numbers
	c := &cycle{Undo: undo}
	walk := cycleWalk{recording: r, cycle: c, stepNumber: decision, followed: undo.Term}
	for walk.current() != nil && walk.stepNumber >= previousDecision {
		walk.stepBack()
	}
	if !c.reachesPrevious {
		return c
	}

	// Look for the message only on the node that made the previous decision.
	decider := r.step(previousDecision).node
	for s := walk.current(); s != nil && s.node == decider; s = walk.current() {
		walk.stepBack()
		if receivesMessage := s.input == sim.Deliver; receivesMessage {
			break
		}
	}
	return c
}

// A cycleWalk collects the steps of a cycle, from effect to cause.
type cycleWalk struct {
	recording  *Recording
	cycle      *cycle
	stepNumber uint64       // of the current step
	followed   model.TermID // the terminator being traced: the last one that a message on the way was about
}

// current returns the step at which the walk stands, or nil if that is not in the recording.
func (w *cycleWalk) current() *step { return w.recording.step(w.stepNumber) }

// stepBack adds the current step to the cycle and moves to the step that led to it. A step that only relays something
// is omitted, unless it is one of the two decisions between which the cycle lies.
func (w *cycleWalk) stepBack() {
	r, c, s := w.recording, w.cycle, w.current()
	if s.input == sim.Deliver && s.term != 0 {
		w.followed = s.term
	}
	isDecision, isPreviousDecision := len(c.steps) == 0, w.stepNumber == c.Before
	if isPreviousDecision {
		c.reachesPrevious = true
	}

	visited, next := r.visitStep(s, w.stepNumber, c.Undo, w.followed)
	deleted, previouslyDeleted := c.Term, c.Row // the terminators of the two decisions
	isRelay := len(visited.acts) == 0 && r.onlyRelays(s, deleted) && r.onlyRelays(s, previouslyDeleted)
	if isDecision || isPreviousDecision || !isRelay {
		c.steps = append(c.steps, visited)
	}
	w.stepNumber = next
}

// visitStep is one move of the backward walk through a create-and-delete cycle, which undo describes. It returns step s
// with what the node did in it, except to terminators outside the cycle, and the number of the step to visit next.
//
// The next step is normally the cause of s. But if s applies a log entry about followed, the terminator that the walk
// is tracing, it is the step in which the request for that entry arrived.
func (r *Recording) visitStep(s *step, stepNumber uint64, undo *verdict.Undo,
	followed model.TermID) (visited cycleStep, next uint64) {
	deleted, previouslyDeleted, cycleStart := undo.Term, undo.Row, undo.Before
	visited, next = cycleStep{step: s, stepNumber: stepNumber}, uint64(s.cause)
	for a := range r.actsOf(stepNumber) {
		hasNoMessage := a.kind == 0 // a change of policy, a command, or the end of a router's process
		if isOwnDoing := !a.received && !hasNoMessage; !isOwnDoing {
			continue
		}
		if namesNoTerminator := a.term == 0; namesNoTerminator || a.term == deleted || a.term == previouslyDeleted {
			visited.acts = append(visited.acts, a)
		}
		if a.kind == model.NoteApplied && a.term == followed {
			requestedAt := r.requestArrival(followed, a.entry.Verb, stepNumber, anyController)
			if requestedInCycle := requestedAt != 0 && requestedAt >= cycleStart; requestedInCycle {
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
	dispute := &verdict.Dispute{Closed: spinCycle.reachesPrevious, Stale: r.staleAnswerOf(spinCycle)}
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

// appendTurn adds step s to d, the explanation of why a terminator is created and deleted over and over. That is a list
// of turns, each of which says what one node received and then did. Consecutive steps of a node share a turn.
func (r *Recording) appendTurn(d *verdict.Dispute, spinCycle *cycle, s *cycleStep) {
	read, actions := r.describeRead(s), r.deeds(spinCycle, s)
	last := len(d.Turns) - 1
	if last >= 0 && d.Turns[last].Node == s.node {
		extendTurn(&d.Turns[last], s, read, actions)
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

// extendTurn adds a further step of the same node to its turn. read describes the input of the step, and actions what
// it did. A turn shows only one input: the first, unless a refusal follows, to which the explanation may refer.
func extendTurn(turn *verdict.Turn, s *cycleStep, read string, actions []verdict.Deed) {
	turn.At = s.at
	throttled, failed := s.refusal()
	isFirstInput, isRefusal := turn.Read == "", read != "" && (throttled || failed)
	if isFirstInput || isRefusal {
		turn.Read = read
	}
	turn.Add(actions)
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
// action that another one implies, and Plain is a wording of What for readers who do not know OpenZiti's code. The
// result is the zero Deed for actions that the explanation omits.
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
		return verdict.Deed{What: "announced that sessions had ended"}
	case model.NoteSession:
		believed := verdict.Deed{What: "believed that its session had ended"}
		if answer := r.staleAnswerOf(spinCycle); answer != nil {
			believed.Plain = "still believed " + r.node(answer.From)
		}
		return believed
	case model.NoteValidation:
		return verdict.Deed{What: "found", Term: id, Rest: " not hosted and queued its delete"}
	case model.NoteState:
		// If each cycle has the same terminator, there is no need to name it.
		if previous := spinCycle.Row; previous == spinCycle.Term {
			return verdict.Deed{What: actWords[stateActs[a.state]] + " it", Aside: true}
		}
		return verdict.Deed{What: actWords[stateActs[a.state]], Term: id}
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
