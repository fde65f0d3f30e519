package programreport

import (
	"slices"
	"strings"

	"gyre/internal/gosim/program"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
)

// maxSteps is how many of the marked events the page lists under its verdict. These are the latest ones.
const maxSteps = 30

// Caveats returns what a reader must know about a verdict: the share of the operations that it rests on, and what the
// run could not check.
func Caveats(o *program.Outcome) string {
	notes := o.Unjudged
	if o.Answered.Calls > 0 {
		notes = append([]string{o.Answered.String()}, notes...)
	}
	return strings.Join(notes, "; ")
}

// Mark points the verdict of a page at the events of a run that are involved in a violation: what the hosts printed or
// suffered at the moments that it names. If it names none, as when something failed to happen, that is the last event
// before it.
func Mark(verdict *page.Verdict, v *program.Violation, run *recording.Run) {
	moments := append(slices.Clone(v.Involved), program.Moment{Host: v.Host, At: v.At})
	var last []int
	for i, e := range run.Events {
		isReport := e.Mark == '~' || e.Mark == '!' // output, an exit or a fault; see trace.Legend
		if isReport && slices.Contains(moments, program.Moment{Host: run.Hosts[e.Node], At: e.At}) {
			verdict.Marked = append(verdict.Marked, i)
		}
		if e.At <= v.At {
			last = append(last[:0], i)
		}
	}
	if verdict.Marked == nil {
		verdict.Marked = last
	}
	for _, i := range verdict.Marked[max(0, len(verdict.Marked)-maxSteps):] {
		e := &run.Events[i]
		text := strings.TrimSpace(run.Hosts[e.Node] + " " + strings.TrimPrefix(e.Text, "| "))
		verdict.Steps = append(verdict.Steps, page.Step{At: e.At, Text: text})
	}
}
