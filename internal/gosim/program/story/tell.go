package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/nearest"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A rank says how much an act matters. A story takes the acts in this order, as long as it has room.
type rank int

const (
	essential  rank = iota // the deciding fault, the violation, and where the passing run differs
	named                  // what the violation names, and what a fault has delayed of that
	direct                 // the requests behind these, what was logged about them, and the other faults
	indirect               // what those have caused in turn
	background             // what else the hosts of the story have done after the fault
)

// A pick is an act that a story may show.
type pick struct {
	*act
	rank    rank
	order   int // among the picks of its rank
	decides bool
	client  string // for whose operation a server has sent it, if the story must tell operations apart
}

// A teller collects the picks of a failing run.
type teller struct {
	*Run
	found    nearest.Result
	involved map[string]bool // the hosts that are no bystanders
	since    sim.Time        // when the deciding fault, or else the first, begins; 0 without faults
	faults   int             // how many the story shows
	picks    map[*act]*pick

	operations []operation // those that the violation names
	race       string      // the sentence about a race between them, if the story is about one
}

// Tell returns the story of a failing run. found is what the search for a passing run has seen. passing and difference
// may be nil.
func Tell(r *Run, found nearest.Result, passing *explain.Passing, difference *Difference) *explain.Explanation {
	t := &teller{Run: r, found: found, involved: involvedHosts(r.Violation), picks: map[*act]*pick{}}
	t.pickFaults()
	t.pickViolation()
	t.pickRace()
	if difference != nil {
		x := r.index(r.Violation.At)
		for _, k := range difference.marks {
			if a := x.byKey[k]; a != nil && !r.isOfBystander(a, t.involved) {
				t.pick(a, essential).decides = true
			}
		}
	}
	t.pickBackground()
	if r.Violation.IsRefusal {
		t.noteHangUps()
	}
	e := &explain.Explanation{Summary: t.summary(), Passing: passing}
	t.fill(e)
	addSources(e.Steps)
	if passing != nil {
		addSources(passing.Steps)
	}
	return e
}

// pick offers an act to the story. An act that is offered twice keeps the better rank.
func (t *teller) pick(a *act, rank rank) *pick {
	p := t.picks[a]
	if p == nil || rank < p.rank {
		p = &pick{act: a, rank: rank, order: len(t.picks), decides: p != nil && p.decides}
		t.picks[a] = p
	}
	return p
}

// ofDirective is the index of the step for a directive, which precedes what happens at the same instant.
const ofDirective = -1

// pickNew offers a step for which the run has no event of its own.
func (t *teller) pickNew(kind explain.Kind, at sim.Time, host, text string, rank rank) *pick {
	e := &flow.Event{At: at, Host: host, Index: len(t.events)}
	if kind == explain.Fault {
		e.Index = ofDirective
	}
	return t.pick(&act{Event: e, kind: kind, text: text}, rank)
}

func (t *teller) summary() string {
	steps := cmp.Or(t.race, "These steps lead to the violation")
	switch {
	case t.found.Fault >= 0:
		return fmt.Sprintf("The deciding fault is %q",
			display.Directive(scenario.FormatDirective(&t.Plan.Steps[t.found.Fault])))
	case t.Violation.Probe != "":
		return "Gyre's probe " + t.Violation.Probe + ". " + steps
	case t.faults == 0 && !t.Plan.HasFaults():
		return "There is no fault. " + steps
	case t.found.NeedsNoFault && !t.Plan.HasTest():
		return "It also fails without faults. " + steps
	}
	return steps
}

// fill gives an explanation as many of the picks as fit on a terminal. Of acts that repeat, it takes the one that was
// offered first.
func (t *teller) fill(e *explain.Explanation) {
	const (
		width    = cli.PageWidth - 2    // It is indented.
		room     = explain.MaxLines - 1 // The last line is for the command that opens a debugger.
		maxTried = 200
	)
	var all, shown []*pick
	for _, p := range t.picks {
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b *pick) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.order, b.order), cmp.Compare(a.Index, b.Index))
	})
	seen, tried := map[string]bool{}, 0
	full := background // the first rank for which there is no room; a short step of a later one would only mislead
	for _, p := range all {
		isRepetition := seen[p.shape()] && p.rank > named && p.Index != ofDirective
		if isRepetition || tried == maxTried || p.rank > full {
			continue
		}
		seen[p.shape()], tried = true, tried+1
		e.Steps = t.steps(append(shown, p))
		if p.rank == essential || len(e.AllLines(width)) <= room {
			shown = append(shown, p)
		} else {
			full = p.rank
		}
	}
	e.Steps = t.steps(shown)
}

// steps returns picks as steps, in order of time. It says of the first few that were delayed for how long that was.
func (t *teller) steps(picks []*pick) (steps []explain.Step) {
	const maxDelays = 2
	var delayed []*pick
	for _, p := range picks {
		if len(delayed) < maxDelays && t.isHeld(p.act) && (p.Kind != flow.Dial || p.reply != nil) {
			delayed = append(delayed, p)
		}
	}
	inOrder := func(a, b *pick) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Index, b.Index)) }
	for _, p := range slices.SortedStableFunc(slices.Values(picks), inOrder) {
		s := p.step()
		s.Decides = p.decides
		if p.client != "" {
			s.Note = strings.TrimPrefix(s.Note+"; for "+p.client, "; ")
		}
		if slices.Contains(delayed, p) {
			s.Note = strings.TrimPrefix(s.Note+"; "+t.delayNote(p.act), "; ")
		}
		steps = append(steps, s)
	}
	return steps
}
