package matrix

import (
	"fmt"
	"io"

	"gyre/internal/cli"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// cost counts the messages and log entries that a run needs for hosting. It implements sim.Observer[model.Msg].
type cost struct {
	requests         uint64 // creates and removes sent by routers
	checks           uint64 // validations and audits
	terminatorsNamed uint64 // terminators named in these messages and their answers
	entries          uint64 // creates and deletes of terminators in the log, each batch once
	lastIndex        uint64 // of the last log entry that was counted
}

func (c *cost) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (c *cost) Event(sim.Time, sim.Outside)            {}

// Effect implements sim.Observer. It counts messages as they are sent, and each raft log entry once, when the first
// controller applies it.
func (c *cost) Effect(_ sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	if e.Kind == sim.Send {
		c.countMessage(m)
	}
	isApply := e.Kind == sim.Note && m.Kind == model.NoteApplied
	if isApply && m.Index > c.lastIndex {
		// What the operator writes is the same for every algorithm.
		if entry, ok := m.Body.(*model.Entry); ok && entry.Origin != model.ByOperator {
			c.lastIndex = m.Index
			c.entries++
		}
	}
}

// countMessage counts requests and checks, and the terminators that they and their replies name. It ignores messages
// that are not about terminators.
func (c *cost) countMessage(m *model.Msg) {
	switch m.Kind {
	case model.CreateRequest, model.RemoveRequest:
		c.requests++
	case model.ValidateRequest, model.Audit:
		c.checks++
	case model.CreateReply, model.RemoveReply, model.ValidateReply, model.AuditReply:
		// Of a reply, only the terminators count.
	default:
		return
	}
	c.terminatorsNamed += countTerminators(m)
}

// countTerminators returns the number of terminators that a message refers to.
func countTerminators(m *model.Msg) uint64 {
	switch list := m.Body.(type) {
	case *model.TermList:
		return uint64(len(list.Terms))
	case *model.CheckList:
		return uint64(len(list.Checks))
	case *model.RowList:
		return uint64(len(list.Rows))
	}
	if m.Term != 0 {
		return 1
	}
	return 0
}

// Cost runs the built-in scenarios with ziti-2.1.0 and the reference algorithm, and prints the messages and raft
// log entries that each needs. It skips scenarios that the reference algorithm cannot run.
func Cost(w io.Writer) error {
	const rowFormat = "%-21s  %-10s  %8s  %6s  %6s  %7s  %10s\n"
	fmt.Fprintf(w, rowFormat, "scenario", "algorithm", "requests", "checks", "named", "entries", "rows moved")
	reference, _ := model.LookupAlgorithm("reference")
	for _, file := range scenarios.Builtin() {
		plan, err := plan.Parse(file.Name+".txt", file.Text)
		if err != nil {
			return cli.Exit(cli.InternalError, err)
		}
		if whyNot := plan.Plays(reference); whyNot != nil {
			continue // there is nothing to compare with
		}
		name := file.Name
		for _, algorithm := range []string{"ziti-2.1.0", "reference"} {
			a, _ := model.LookupAlgorithm(algorithm)
			c := &cost{}
			o, err := play.Run(plan, play.Options{Algorithm: a, Observers: []sim.Observer[model.Msg]{c}})
			if err != nil {
				return cli.Exit(cli.InternalError, err)
			}
			if o.Fault != nil {
				return cli.Exit(cli.InternalError, fmt.Errorf("fault in Gyre itself: %s, %s: %s", name, algorithm, o.Fault.Text))
			}
			fmt.Fprintf(w, rowFormat, name, algorithm, fmt.Sprint(c.requests), fmt.Sprint(c.checks),
				fmt.Sprint(c.terminatorsNamed), fmt.Sprint(c.entries), fmt.Sprint(o.Report.Creates+o.Report.Deletes))
			name = "" // Only the first row of a scenario shows its name.
		}
	}
	return nil
}
