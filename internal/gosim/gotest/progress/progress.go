// Package progress tells the user what gyre test is doing, one report at a time.
package progress

import (
	"fmt"
	"sync"
	"time"

	"gyre/internal/cli"
)

// Status says how far a search has come.
type Status struct {
	Activity string   // what Gyre is doing while no test runs, such as compiling; the other fields are then zero
	Tests    int      // the number of tests
	Finished int      // how many of them have had their seeds
	Running  []string // the names of those that run now
	Runs     uint64   // the number of runs, including those for shrinking
	Findings int      // the number of findings that have occurred
}

// A Reporter serializes the calls of Config.Show. Its mutex is also held while a failure is printed.
type Reporter struct {
	sync.Mutex
	Show func(Status)
	last Status
}

// Report shows p. A nil reporter shows nothing.
//
// No count goes down, although a test that has had its seeds can become busy again, and one report can overtake
// another.
func (r *Reporter) Report(p Status) {
	if r != nil && r.Show != nil {
		r.Lock()
		defer r.Unlock()
		if p.Activity == "" {
			p.Finished, p.Runs = max(p.Finished, r.last.Finished), max(p.Runs, r.last.Runs)
			p.Findings = max(p.Findings, r.last.Findings)
			r.last = p
		}
		r.Show(p)
	}
}

// StartActivity reports an activity and its elapsed time once a second, until the returned function is called.
func (r *Reporter) StartActivity(activity string) (done func()) {
	start := time.Now()
	return cli.Every(time.Second, func() {
		r.Report(Status{Activity: fmt.Sprintf("%s  %s", activity, time.Since(start).Round(time.Second))})
	})
}
