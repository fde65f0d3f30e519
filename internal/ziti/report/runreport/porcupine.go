package runreport

import (
	"fmt"
	"slices"

	"gyre/checker/linear"
	"gyre/scenarios/play"
)

// printSecondOpinions prints what porcupine made of the violations of linearizable. A report on all versions has said
// which versions have one, and names the runs only if porcupine could not decide some of them.
func (r *Report) printSecondOpinions() {
	if r.Versions == nil || slices.ContainsFunc(r.Runs, func(o Run) bool { return o.Porcupine == linear.Undecided }) {
		r.printPerRun("checked", r.Runs, r.secondOpinion)
		return
	}
	if i := slices.IndexFunc(r.Runs, func(o Run) bool { return r.secondOpinion(o) != nil }); i >= 0 {
		fmt.Fprintf(r.W, "checked  %s\n", r.secondOpinion(r.Runs[i])[0])
	}
}

// secondOpinion says what porcupine made of a run's violation of linearizable. It is printed whenever the violation
// itself is. A contradiction is a fault, and reported as that.
func (r *Report) secondOpinion(o Run) []string {
	switch {
	case !r.Verbose && o.Report.Verdict(play.Linearizable).Advisory:
	case o.Porcupine == linear.Illegal:
		return []string{"porcupine confirms that the history is not linearizable"}
	case o.Porcupine == linear.Undecided:
		return []string{"porcupine ran out of budget, so only Gyre's own checker says that the history is not linearizable"}
	}
	return nil
}
