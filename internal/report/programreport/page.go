package programreport

import (
	"slices"
	"strings"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
)

// maxSteps is how many of the marked events the page lists under its verdict. These are the latest ones.
const maxSteps = 30

// Caveats returns what a reader must know about a verdict: the share of the operations that it rests on, and what the
// run could not check.
func Caveats(o *expect.Outcome) string {
	notes := o.Unjudged
	if o.Answered.Calls > 0 {
		notes = append([]string{o.Answered.String()}, notes...)
	}
	return strings.Join(notes, "; ")
}

// Mark highlights in the HTML report the events that are involved in violation v, and lists the last maxSteps of them
// as the steps of the verdict. These are the output, exits and faults of the hosts at the moments that v names. If
// there are none, as when something failed to happen, Mark highlights the last event up to the violation.
func Mark(verdict *page.Verdict, v *expect.Violation, run *recording.Run) {
	moments := append(slices.Clone(v.Involved), expect.Moment{Host: v.Host, At: v.At})
	var fallback []int // at most one element: the last event up to the violation
	for i, e := range run.Events {
		isReport := e.Mark == '~' || e.Mark == '!' // output, an exit or a fault; see trace.Legend
		if isReport && slices.Contains(moments, expect.Moment{Host: run.Hosts[e.Node], At: e.At}) {
			verdict.Marked = append(verdict.Marked, i)
		}
		if e.At <= v.At {
			fallback = append(fallback[:0], i)
		}
	}
	if verdict.Marked == nil {
		verdict.Marked = fallback
	}
	for _, i := range verdict.Marked[max(0, len(verdict.Marked)-maxSteps):] {
		e := &run.Events[i]
		text := strings.TrimSpace(run.Hosts[e.Node] + " " + strings.TrimPrefix(e.Text, "| "))
		verdict.Steps = append(verdict.Steps, page.Step{At: e.At, Text: text})
	}
}
