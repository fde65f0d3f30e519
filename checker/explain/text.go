package explain

import (
	"fmt"
	"strings"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/model/controller"
	"gyre/model/router"
	"gyre/sim"
)

func (r *Recording) name(class sim.Class, id uint64) string { return r.names.Name(class, id) }

func (r *Recording) node(id sim.NodeID) string { return r.name(sim.Nodes, uint64(id)) }

func (r *Recording) term(id model.TermID) string { return r.name(model.ClassTerm, uint64(id)) }

// event returns an outside event by its number, or nil.
func (r *Recording) event(root uint32) *outside {
	if int(root) >= len(r.events) || r.events[root].name == "" {
		return nil
	}
	return &r.events[root]
}

// eventText formats an outside event with the nodes that it affects: "restart rtr1", "cut ctl1 and rtr1",
// "op-connect rtr1".
func (r *Recording) eventText(e *outside) string {
	text := e.name
	if e.kind != 0 {
		text = e.kind.String()
	}
	if e.node != 0 {
		text += " " + r.node(e.node)
	}
	if e.peer != 0 {
		text += " and " + r.node(e.peer)
	}
	return text
}

// actText says who did what to which terminator, such as "rtr1 forgot rtr1#1". A refusal includes its
// code.
func (r *Recording) actText(a *act) string {
	text := r.node(a.node) + " " + actWords[a.action]
	if a.action == actWanted || a.action == actUnwanted {
		text = "a policy " + actWords[a.action]
	}
	if a.term != 0 {
		text += " " + r.term(a.term)
	}
	if a.code != 0 && a.action == actRefused {
		text += " (" + a.code.String() + ")"
	}
	return text
}

// links converts a chain into the links of a verdict, in which each link names the next older one as its cause.
func (r *Recording) links(c chain) []verdict.Link {
	list := make([]verdict.Link, len(c))
	for i := range c {
		l := &c[i]
		list[i] = verdict.Link{Step: l.stepNumber, At: l.at, Node: l.node, What: r.linkText(l), Action: actClasses[l.action]}
		if i > 0 {
			list[i-1].Cause = l.stepNumber
		}
	}
	return list
}

// linkText formats one link of a causal chain as "trigger: action", or as the trigger alone if the step did
// nothing to the terminator.
func (r *Recording) linkText(l *link) string {
	trigger := r.inputText(l)
	if isNodeStep := l.stepNumber != 0; !isNodeStep {
		trigger = "before the run"
		if e := r.event(l.root); e != nil {
			trigger = "from outside: " + r.eventText(e)
		}
	}
	if actWords[l.action] == "" {
		return trigger
	}
	text := trigger + ": " + actWords[l.action]
	if l.action == actWanted || l.action == actUnwanted {
		text = trigger + ": a policy " + actWords[l.action]
	}
	if l.term != 0 {
		text += " " + r.term(l.term)
	}
	if l.code != model.None && l.action == actRefused {
		text += " (" + l.code.String() + ")"
	}
	return text
}

// inputText describes the input that triggered a step, such as a message, a timer or a command, with the
// terminator that it concerns.
func (r *Recording) inputText(l *link) string {
	var text string
	switch l.input {
	case sim.Boot:
		text = "started"
	case sim.Deliver:
		text = "got " + l.kind.String()
	case sim.Expire:
		text = r.timerText(l.node, l.timer)
		if l.isTicker {
			text += ", a ticker"
		}
	case sim.Command:
		text = "command " + l.kind.String()
		if l.verb != 0 {
			text += " " + l.verb.String()
		}
	case sim.Up:
		text = "connection up"
	case sim.Down:
		text = "connection down"
	case sim.DialFailed:
		text = "dial failed"
	case sim.Work:
		text = "did " + l.kind.String()
	case sim.Overflow:
		text = "no room for " + l.kind.String()
	}
	if l.step.term != 0 {
		text += " " + r.term(l.step.term)
	}
	return text
}

// timerText says what a timer is for.
func (r *Recording) timerText(node sim.NodeID, timer sim.TimerID) string {
	word := controller.TimerWord(timer)
	if r.isRouter(node) {
		word = router.TimerWord(timer, len(r.cfg.Controllers)+len(r.cfg.Spares))
	}
	if word == "" {
		return fmt.Sprintf("timer %d", timer)
	}
	return "timer (" + strings.TrimSpace(word) + ")"
}
