package runreport

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/doubt"
)

// These are said of a run that violates nothing.
const (
	notKnown     = "unknown" // there is a doubt about it
	endsInOutage = "ends in an outage"
)

// version returns the newest version that a run stands for; nothing if it is only a release of the model.
func (r *Report) version(run int) string {
	if v, ok := r.newestVersion(run); ok {
		return v.Last
	}
	return r.all()[run].Algorithm.Version
}

// doubts returns the reasons why the run with this index proves less than it seems to. A report on one run adds the
// races of a failure, which take reruns.
func (r *Report) doubts(run int) []doubt.Doubt {
	e := r.all()[run].failed()
	if _, ok := r.races[run]; !ok && r.Versions == nil && r.label == "" {
		if r.races == nil {
			r.races = map[int][]doubt.Doubt{}
		}
		r.races[run] = e.Races()
	}
	return slices.Concat(e.Doubts(), r.races[run])
}

// outageDoubts returns a doubt if a run that violates nothing ends in an outage.
func (r *Report) outageDoubts(run int) []doubt.Doubt {
	return doubt.OfOutage(r.unjudgedOutage(run))
}

// soleDoubt returns the whole result of a report that has one run, which passes but for one doubt. The last lines say
// this, so the summary need not. For any other report it returns "".
func (r *Report) soleDoubt() string {
	if len(r.all()) != 1 || r.Versions != nil || r.rates != nil || r.Update || !r.Sound() {
		return ""
	}
	if Summarize(r.Runs[0].Outcome, r.mainProperty()).Fails || len(r.doubts(0)) != 1 {
		return ""
	}
	sole := r.doubts(0)[0]
	if _, why := r.conclude(); why != sole.Why || r.unjudgedOutage(0) != nil {
		return ""
	}
	return r.withResult(sole.Why)
}

// withResult adds to the reason for an unknown result what the first run with that doubt has shown.
func (r *Report) withResult(why string) string {
	for run, o := range r.all() {
		for _, d := range o.failed().Doubts() {
			if d.Why != why {
				continue
			}
			name := "it"
			if len(r.all()) > 1 {
				name = r.nameOf(run)
			}
			return fmt.Sprintf("%s. Run %s, %s %s.", why, d.RunAs, name, Summarize(o.Outcome, r.mainProperty()).Words)
		}
	}
	return why
}

// isSaidLast reports whether the last lines of the text give this reason, so that no other line should.
func (r *Report) isSaidLast(why string) bool { return why == cmp.Or(r.whole, r).lastWhy }

// printDoubts prints each distinct doubt (a reason to distrust a run's result) once: what was simulated, its
// result, and why that may not apply. groups are the runs grouped by outcome. When all versions are compared, only
// the newest run of each group is considered. It reports whether it has printed any.
func (r *Report) printDoubts(groups []*runGroup) bool {
	property, printed := r.mainProperty(), map[string]bool{}
	for _, g := range groups {
		runs := g.runs
		if r.Versions != nil {
			runs = []int{g.run}
		}
		for _, run := range runs {
			for _, d := range r.doubts(run) {
				result := Summarize(r.all()[run].Outcome, property).Words
				text := fmt.Sprintf("Run %s, it %s. But %s.", d.RunAs, result, d.Why)
				if !printed[text] && !r.isSaidLast(d.Why) {
					printed[text] = true
					io.WriteString(r.W, cli.Hang(PlainVersions(text), cli.Width(cli.PageWidth), 2))
				}
			}
		}
	}
	return len(printed) > 0
}
