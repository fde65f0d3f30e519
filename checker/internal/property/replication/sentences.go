package replication

import (
	"fmt"
	"slices"

	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
)

var divergenceText = [...]string{ //tidy:ok constant table
	differentResult: "got a different result from a raft entry than another controller",
	differentEntry:  "applied a different raft entry than another controller did at the same index",
	skippedEntry:    "skipped an entry of the raft log",
	reappliedEntry:  "applied an entry of the raft log twice",
	badSnapshot:     "restored a snapshot whose terminators or policies are not those of the log",
}

// describeSnapshots says how many restored snapshots were compared, if there were any.
func (x *replicated) describeSnapshots() string {
	text := ""
	if x.compared > 0 {
		text = fmt.Sprintf(", and %s held what the log says", phrase.Count(x.compared, "restored snapshot"))
	}
	if x.notCompared > 0 {
		text += fmt.Sprintf(", and %s came from too long ago to compare", phrase.Count(x.notCompared, "restored snapshot"))
	}
	return text
}

func (x *replicated) describeDivergence(r *property.Run) verdict.Verdict {
	first := &x.violation
	v := first.Verdict(r, verdict.Witness)
	v.Text = fmt.Sprintf("%s %s, at %s", r.NodeName(first.Node), divergenceText[x.divergence], phrase.Time(first.At))
	if first.Term != 0 {
		v.Text += "; the entry is about " + r.TermName(first.Term)
	}
	if x.divergence == badSnapshot {
		v.Remark("%s", x.difference)
	}
	return v
}

// describeSnapshotDiff finds a row in which a restored database differs from the log as of index, and describes
// the difference. Rows that were deleted after the snapshot are no longer known, so it may only be able to give
// the size of the database.
func describeSnapshotDiff(r *property.Run, index uint64, snapshot *model.Rows) (model.TermID, string) {
	inSnapshot := make(map[model.TermID]bool, len(snapshot.Rows))
	for i := range snapshot.Rows {
		stored := &snapshot.Rows[i]
		inSnapshot[stored.Term] = true
		row, ok := r.View.LogRow(stored.Term)
		inLogAtIndex := ok && row.Created <= index
		if inLogAtIndex && row.Place != (ledger.Place{Router: stored.Router, Service: stored.Service, Index: stored.N}) {
			return stored.Term, "it has another row under the id"
		}
	}
	missing := []model.TermID{}
	for t := range r.View.Terms {
		if t.Row && t.Created <= index && !inSnapshot[t.ID] {
			missing = append(missing, t.ID)
		}
	}
	if len(missing) > 0 {
		return slices.Min(missing), fmt.Sprintf("it lacks %s that the log has", phrase.Count(uint64(len(missing)), "row"))
	}
	return 0, fmt.Sprintf("it has %s and %s", phrase.Count(uint64(len(snapshot.Rows)), "row"),
		phrase.Count(uint64(len(snapshot.Rules)), "rule"))
}
