package runreport

import (
	"gyre/checker/linear"
	"gyre/scenarios/play"
)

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
