// Package sequence draws what has happened to one service in a run of the model, as a Mermaid sequence diagram.
package sequence

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/mermaid"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const (
	maxBlocks = 40              // A longer diagram is cut down to the part around the failure.
	maxPeriod = 8               // of the repetitions that become loops, in steps
	longPause = 30 * sim.Second // A pause of this length gets a note.
)

// arrows keeps the links of a scenario readable in a diagram's source, which would have to escape < and >.
var arrows = strings.NewReplacer("<->", " ↔ ", "->", " → ")

// Mermaid replays a run, and draws the steps that concern the subject's service. If they are too many, it draws those
// around failsAt. Terminators are called t1, t2 and so on.
func Mermaid(o *play.Outcome, subject verdict.Subject, failsAt sim.Time) string {
	if len(o.Plan.Twins) > 0 {
		subject.Router = 0 // The terminators of either process belong to the same identity.
	}
	r := &recorder{names: o.Names, subject: subject}
	r.Restart()
	play.Watch(o, func(*model.Config) sim.Observer[model.Msg] { return r }, r.isFull)

	var steps []step
	for i := range o.Plan.Steps {
		line := &o.Plan.Steps[i]
		steps = append(steps, step{at: line.At, text: arrows.Replace(display.Directive(plan.Text(line)))})
	}
	steps = append(steps, r.steps...)
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })

	d := &drawing{recorder: r, end: sim.Time(o.Virtual), termNames: map[model.TermID]string{}}
	if r.isFull() {
		d.end = r.steps[len(r.steps)-1].at
		steps = slices.DeleteFunc(steps, func(s step) bool { return s.at > d.end })
	}
	startup, steps := splitAt(steps, startOf(o.Plan, failsAt))
	d.draw(startup, fold(steps), failsAt)
	return d.Source()
}

// startOf returns the time at which the start of the cluster ends and the scenario begins. That is zero if the failure
// comes first.
func startOf(p *plan.Plan, failsAt sim.Time) sim.Time {
	for _, s := range p.Steps {
		if s.Verb != "elect" && s.At <= failsAt {
			return s.At
		}
	}
	return 0
}

// splitAt splits steps at a time. If no message follows, the failure is that silence, and the split moves back to the
// last create, which shows what the router believes.
func splitAt(steps []step, at sim.Time) (before, after []step) {
	i, _ := slices.BinarySearchFunc(steps, at, func(s step, at sim.Time) int { return cmp.Compare(s.at, at) })
	if isSilent := !slices.ContainsFunc(steps[i:], func(s step) bool { return s.to != 0 }); isSilent {
		for k, s := range slices.Backward(steps[:i]) {
			if s.text == createRequest {
				return steps[:k], steps[k:]
			}
		}
	}
	return steps[:i], steps[i:]
}

// A block is a single step, or steps that repeat.
type block struct {
	steps []step // of the first round
	times int
	until sim.Time // of the last step of the last round
	more  int      // the number of steps that follow a loop, and differ from its steps only in their nodes
	last  sim.Time // of the last of all these steps
}

// fold turns steps that repeat at least three times in a row into one block.
func fold(steps []step) (blocks []block) {
	isSame := func(a, b step) bool { return a.node == b.node && a.to == b.to && a.resembles(b) }
	for len(steps) > 0 {
		period, times := 1, 1
		for p := 1; p <= maxPeriod; p++ {
			n := 1
			for (n+1)*p <= len(steps) && slices.EqualFunc(steps[:p], steps[n*p:(n+1)*p], isSame) {
				n++
			}
			if n >= 3 && n*p > times*period {
				period, times = p, n
			}
		}
		b, n := block{steps: steps[:period], times: times}, period*times
		for times > 1 && n+b.more < len(steps) && slices.ContainsFunc(b.steps, steps[n+b.more].resembles) {
			b.more++
		}
		if b.more <= period { // These are as short as a remark on them.
			b.more = 0
		}
		b.until, b.last = steps[n-1].at, steps[n+b.more-1].at
		blocks, steps = append(blocks, b), steps[n+b.more:]
	}
	return blocks
}

// resembles reports whether two steps differ only in their nodes and times.
func (s step) resembles(other step) bool {
	return s.text == other.text && s.pending == other.pending && slices.Equal(s.terms, other.terms)
}

// A drawing is a diagram that is being written.
type drawing struct {
	mermaid.Sequence
	*recorder
	end         sim.Time // of the recording
	left, right string   // the outer participants
	termNames   map[model.TermID]string
}

func (d *drawing) draw(startup []step, blocks []block, failsAt sim.Time) {
	failure := slices.IndexFunc(blocks, func(b block) bool { return b.last > failsAt })
	if failure < 0 {
		failure = len(blocks)
	}
	to := min(len(blocks), max(maxBlocks, failure+maxBlocks/3))
	from := max(0, to-maxBlocks)
	d.declareParticipants(blocks[from:to])

	if from > 0 {
		d.remark("earlier steps are not shown")
	} else if state := d.describeStartup(startup); state != "" {
		d.remark(state)
	}
	for i := from; i < to; i++ {
		b := blocks[i]
		if pause := b.steps[0].at.Sub(blocks[max(from, i-1)].last); pause >= longPause {
			d.remark(roughly(pause) + " later")
		}
		if b.times == 1 {
			d.drawStep(b.steps[0])
			continue
		}
		d.Loop(fmt.Sprintf("%d times, until %v", b.times, clock(b.until)), func() {
			for _, s := range b.steps {
				d.drawStep(s)
			}
		})
		if b.more > 0 {
			d.remark(fmt.Sprintf("%d more such steps, also with other nodes, until %v", b.more, clock(b.last)))
		}
	}
	switch {
	case to < len(blocks) || d.isFull():
		d.remark("later steps are not shown")
	case to > 0 && d.end.Sub(blocks[to-1].last) >= longPause:
		d.remark("no further step in the remaining " + roughly(d.end.Sub(blocks[to-1].last)))
	}
}

// declareParticipants adds the columns in the order of the nodes' ids: controllers, routers, programs.
func (d *drawing) declareParticipants(blocks []block) {
	nodes := map[sim.NodeID]bool{cmp.Or(d.subject.Router, 1): true}
	for _, b := range blocks {
		for _, s := range b.steps {
			nodes[s.node], nodes[s.to] = true, true
		}
	}
	delete(nodes, 0)
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		d.left, d.right = cmp.Or(d.left, d.node(id)), d.node(id)
		d.Participant(d.right, "")
	}
}

// describeStartup sums up the steps before the scenario: who leads, and which terminators exist.
func (d *drawing) describeStartup(steps []step) string {
	var leader string
	var terms []model.TermID
	for _, s := range steps {
		switch s.text {
		case elected:
			leader = d.node(s.node)
		case created:
			terms = append(terms, s.terms...)
		case deleted, deletedByOperator:
			terms = slices.DeleteFunc(terms, func(id model.TermID) bool { return slices.Contains(s.terms, id) })
		}
	}
	var parts []string
	if leader != "" {
		parts = append(parts, leader+" is the leader")
	}
	if len(terms) > 0 {
		parts = append(parts, d.service(d.services[terms[0]])+" has terminator "+d.nameTerms(terms[:1]))
	}
	return strings.Join(parts, ", ")
}

func (d *drawing) remark(text string) { d.Note(d.left, d.right, text) }

func (d *drawing) drawStep(s step) {
	text := s.text
	if len(s.terms) > 0 {
		names := d.nameTerms(s.terms)
		if s.others > 0 {
			names += " and " + cli.Plural(s.others, "other")
		}
		text = fmt.Sprintf(text, names)
	}
	text = fmt.Sprint(clock(s.at), " ", text)
	switch {
	case s.node == 0:
		d.remark(fmt.Sprint(clock(s.at), " scenario: ", s.text))
	case s.to == 0:
		d.Note(d.node(s.node), d.node(s.node), text)
	case s.pending && d.end.Sub(s.at) >= longPause: // A later message may still have been on its way.
		d.Lost(d.node(s.node), d.node(s.to), text+" (lost)")
	default:
		d.Message(d.node(s.node), d.node(s.to), text)
	}
}

func (d *drawing) nameTerms(terms []model.TermID) string {
	var names []string
	for _, id := range terms {
		if d.termNames[id] == "" {
			d.termNames[id] = fmt.Sprint("t", len(d.termNames)+1)
		}
		names = append(names, d.termNames[id])
	}
	return cli.Few(names)
}

func clock(t sim.Time) time.Duration { return explain.At(t).Truncate(time.Millisecond) }

func roughly(d sim.Duration) string { return explain.At(sim.Time(d)).Round(time.Second).String() }
