package runreport

import (
	"fmt"
	"strings"

	"gyre/checker/linear"
	"gyre/internal/cli"
	"gyre/scenarios/play"
)

// printSecondOpinions prints what porcupine has made of the runs. If it contradicts Gyre's own checker, that is a
// fault, and reported as one.
func (r *Report) printSecondOpinions() {
	byRuling := map[linear.Ruling][]int{}
	for run, o := range r.all() {
		if _, isVersion := r.newestVersion(run); o.Fault == nil && (isVersion || r.Versions == nil) {
			byRuling[o.Porcupine] = append(byRuling[o.Porcupine], run)
		}
	}
	var parts []string
	add := func(ruling linear.Ruling, words string) {
		switch runs := byRuling[ruling]; {
		case runs == nil:
		case r.label != "":
			parts = append(parts, "the run "+words+": "+r.label)
		case len(r.all()) == 1:
			parts = append(parts, "this run "+words)
		case ruling == linear.Legal:
			parts = append(parts, cli.Plural(len(runs), "run")+" "+words)
		default:
			parts = append(parts, fmt.Sprintf("%s %s: %s", cli.Plural(len(runs), "run"), words, r.namesOf(runs)))
		}
	}
	add(linear.Legal, "linearizable")
	add(linear.Illegal, "not linearizable")
	add(linear.Undecided, "linearizable in all creates and deletes (too many answers for a second check)")
	if parts != nil {
		r.printRemark("checked", "porcupine finds "+strings.Join(parts, "; "))
	}
	r.printNotes(cli.NotApplicable, r.all(), func(o Run) []string {
		if !o.Breaks(play.Linearizable) || !o.Report.Verdict(play.Linearizable).Advisory {
			return nil
		}
		return []string{"only an answer is not linearizable (-v shows it). That is advisory: controllers may answer " +
			`from stale copies, and every delete has a cause. "expect linearizable" makes it count`}
	})
	r.printNotes(cli.Exempted, r.Runs, func(o Run) []string {
		if !r.checksExpectations() || r.Update || !o.ExpectsOnlyAnswers() {
			return nil
		}
		return []string{play.Linearizable + ` is violated by a life cycle. The expectation "holds" covers only the ` +
			"answers; --update records both"}
	})
}
