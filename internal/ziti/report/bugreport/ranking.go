package bugreport

import (
	_ "embed" // for ranking.json
	"encoding/json"
	"fmt"
	"sync"

	"gyre/internal/ziti/study/ranking"
)

// rankingJSON is the output of gyre compare --fixes --json, which takes too long to be run for each report.
//
//go:embed ranking.json
var rankingJSON []byte

var storedRanking = sync.OnceValue(func() *ranking.Ranking {
	var output struct{ Ranking ranking.Ranking }
	if err := json.Unmarshal(rankingJSON, &output); err != nil {
		panic("ranking.json: " + err.Error()) // The file is part of the program.
	}
	return &output.Ranking
})

// outages adds what the ranking has measured of the fix, if it has.
func (r *report) outages() {
	all := storedRanking()
	e, ok := all.Of(r.bug.FixName())
	if !ok || r.bug.IsFixed() {
		return
	}
	cost := ""
	if e.Worse != nil {
		cost = " Its cost, with the amounts of the median run that costs more: " + e.Price() + "."
	}
	r.paragraph("### Generated scenarios")
	r.paragraph(fmt.Sprintf("Of the scenarios that the seeds 1 to %d generate, %d have an outage. `gyre compare --fixes` "+
		"has run these, and a tenth of the others, with the fix. The fix removes %d of the outages, and adds %d.%s This "+
		"says nothing about how often production meets the bug.", all.Size, e.Outages, e.Removed, e.Added, cost))
	r.paragraph("All fixes together are searched with `gyre fuzz -a ziti-fixed`. Gyre's `docs/measurements.md` has the " +
		"seeds and the result.")
}
