package runreport

import (
	"fmt"
	"io"
	"slices"

	"gyre/internal/cli"
)

// notKnown is said of a run that holds if there is a doubt about it.
const notKnown = "not known"

// version returns the newest version that a run stands for; nothing if it is only a release of the model.
func (r *Report) version(run int) string {
	for _, v := range slices.Backward(r.Versions) {
		if v.Off == run || v.On == run {
			return v.Last
		}
	}
	return r.all()[run].Algorithm.Version
}

// doubts returns what is doubtful in a run. Among all versions, one that fails anyway is not played again.
func (r *Report) doubts(run int) []Doubt {
	list, ok := r.doubted[run]
	if ok {
		return list
	}
	o, version, about := r.all()[run].Outcome, r.version(run), r.about()
	fails := Of(o, about).Fails
	list = unread(r.Plan, version)
	if !fails {
		list = append(list, unexplained(r.Plan, version)...)
	}
	if r.Versions == nil || !fails {
		list = append(list, supposed(r.Plan, o, version)...)
	}
	if r.doubted == nil {
		r.doubted = map[int][]Doubt{}
	}
	r.doubted[run] = list
	return list
}

// doubtful reports whether something is doubtful in any run.
func (r *Report) doubtful() bool {
	for run := range r.all() {
		if r.doubts(run) != nil {
			return true
		}
	}
	return false
}

// printDoubts says what was played instead, what that did, and why it is not the answer. Among all versions, it says so
// of the newest in each group.
func (r *Report) printDoubts(groups []*sameRuns) {
	about, said := r.about(), map[string]bool{}
	for _, g := range groups {
		runs := g.runs
		if r.Versions != nil {
			runs = []int{g.run}
		}
		for _, run := range runs {
			for _, d := range r.doubts(run) {
				text := fmt.Sprintf("Played %s, it %s. But %s.", d.Played, Of(r.all()[run].Outcome, about).Words, d.Why)
				if !said[text] {
					said[text] = true
					io.WriteString(r.W, cli.Hang(text, cli.Width(cli.PageWidth), 2))
				}
			}
		}
	}
	if len(said) > 0 {
		io.WriteString(r.W, "\n")
	}
}
