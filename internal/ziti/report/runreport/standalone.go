package runreport

import (
	"gyre/internal/ziti/steering"
	"gyre/internal/ziti/study/doubt"
)

// printNeedOfRaft says so if a standalone controller does not have the failure that describes a run best.
func (r *Report) printNeedOfRaft(run int) {
	summary := r.summarizeWithCaveats(run, r.mainProperty())
	// A fixed schedule fits no other run.
	if !summary.Fails || r.planned == nil || steering.Of(&r.planned[run]).Order != nil {
		return
	}
	if remark := doubt.WithoutRaft(r.all()[run].Outcome, summary.Main.Property); remark != "" {
		r.printRemark("  raft", remark)
	}
}
