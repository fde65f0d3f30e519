package gotest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
)

// Every is what is known of all orders of a test.
type Every struct {
	dpor.Result
	But   string // why they are not all orders although none is left, in a few words
	Lasts bool   // something lasts from run to run, so each had a process of its own
}

// Mark is a word for it: whether all orders pass, some do, or nothing can be said of all.
func (e *Every) Mark() string {
	switch {
	case e.But != "" || e.Bound < 0:
		return "-"
	case e.Complete:
		return "ok"
	}
	return "ok?"
}

// String says it in a sentence.
func (e *Every) String() string {
	switch {
	case e.But != "":
		return "not all orders: " + e.But
	case e.Complete:
		return fmt.Sprintf("no order fails (%d that differ)", e.Distinct)
	case e.Bound < 0:
		return "no time was left for its orders"
	}
	s := "too many orders; none fails without a switch"
	if e.Bound > 0 {
		s = fmt.Sprintf("too many orders; none fails with up to %s", count(e.Bound, "switch"))
	}
	if e.NextPercent > 0 {
		s += fmt.Sprintf(", nor in %d %% of those with %d", e.NextPercent, e.Bound+1)
	}
	if e.Lasts {
		return s + fmt.Sprintf(" (%d played, in a process each: %v)", e.Runs, errLasts)
	}
	return s + fmt.Sprintf(" (%d played)", e.Runs)
}

// OfAll reports whether the failure was found among all orders, and not by a seed.
func (f *Failure) OfAll() bool { return f.Modes&overlay.Orders != 0 }

func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	if strings.HasSuffix(what, "ch") {
		what += "e"
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// every plays all orders of a test, until it is over. It returns a run that failed, if there is one.
func (p *player) every(t Test, over func() bool) (*Every, *run) {
	e, failed := p.everyIn(t, 0, over)
	if strings.HasPrefix(e.But, "it waits in a loop") {
		var fair *Every
		fair, failed = p.everyIn(t, overlay.Yielding, over)
		if fair.Complete && fair.But == "" {
			e.But += fmt.Sprintf("; none fails if the others run whenever it yields (%d that differ)", fair.Distinct)
		}
	}
	return e, failed
}

// everyIn plays the orders in one process, and if something lasts from run to run, in a process each.
func (p *player) everyIn(t Test, modes overlay.Modes, over func() bool) (*Every, *run) {
	for fresh := false; ; fresh = true {
		r := p.rounds(t, fresh, modes)
		found, err := dpor.Search(r.play, over)
		r.end()
		e := &Every{Result: *found, But: t.Package.doubt(found.Gaps), Lasts: fresh}
		if found.Failing != nil {
			order := r.order
			order.Switches = overlay.Listed(found.Failing)
			switch o := p.again(t, order, p.play(t, order)); {
			case o.Stuck || o.cut:
				err = errEndless
			case o.Failed:
				return e, &run{order, "", o}
			default:
				err = dpor.ErrNondeterministic
			}
		}
		if !fresh && (errors.Is(err, errLasts) || errors.Is(err, dpor.ErrNondeterministic)) {
			continue
		}
		if err != nil && found.DataRace == nil {
			e.But = err.Error()
		}
		return e, nil
	}
}

// doubt says why orders may be missing, or nothing.
func (p *Package) doubt(d dpor.Gaps) string {
	switch {
	case d.Sockets:
		return "it uses sockets"
	case d.Files:
		return "two goroutines use files at a time"
	case d.DataRace != nil:
		return p.naked(*d.DataRace)
	case d.WaitGroupReused:
		return "a WaitGroup is used again while Wait may not have returned"
	case slices.Contains(p.Flags, "-race"):
		return "-race hides atomic operations"
	case slices.ContainsFunc(p.Flags, func(f string) bool { return strings.HasPrefix(f, "-gcflags") }):
		return "-gcflags hides atomic operations and variables"
	case p.Module == "" || p.Path == "command-line-arguments":
		return "variables are watched only in the packages of a module"
	}
	return ""
}

// all plays every order of the tests that have not failed yet.
func (s *search) all(ctx context.Context) *harness.Hunt[*round] {
	longest := 10 * time.Second // for a test
	if s.For > 0 {              // half of the time is left to seeds
		longest = s.For / 2 * time.Duration(min(s.Workers, len(s.tests))) / time.Duration(len(s.tests))
	}
	h := &harness.Hunt[*round]{Count: uint64(len(s.tests))}
	h.Play = func(n uint64) *round {
		t := s.tests[n]
		r := &round{test: t.Test}
		if t.closed.Load() || !strings.HasPrefix(t.Name, "Test") || t.Package.ginkgo {
			r.test.Every = &Every{But: "examples, fuzz tests and suites of Ginkgo are played with seeds only"}
			return r
		}
		if t.Real != "" {
			r.test.Every = &Every{But: "it is played in real time"}
			return r
		}
		p, done := s.player(s.limit())
		defer done()
		end := time.Now().Add(longest)
		r.test.Every, r.first = p.every(t.Test, func() bool { return time.Now().After(end) || p.late() || ctx.Err() != nil })
		if r.first != nil && p.doubts(r.test, r.first) { // seeds find out whether the simulation is to blame
			r.test.Every, r.first = &Every{But: "it fails in one, perhaps for something that is not simulated"}, nil
		}
		return r
	}
	h.Take = func(n uint64, r *round) bool {
		s.tests[n].Test = r.test
		return s.take(ctx, h, s.tests[n], r)
	}
	return h
}
