package gatetest

import (
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// obstacle is the name of a bug that is none: the code needs a service that Gyre does not offer.
const obstacle = "obstacle"

// An excuse lets a unit pass that would not otherwise.
type excuse struct {
	name string
	// grant gives the unit of r, whose project lies in dir, the excuse. It returns the bugs that this is for, and may
	// change r, with which the unit is tested from then on.
	grant func(t *testing.T, p project, dir string, first bug, r *request) []bug
	says  string // in the output of a run that it excuses
}

var (
	byWaiver = excuse{"waiver", func(_ *testing.T, p project, _ string, first bug, r *request) []bug {
		excused := []bug{{first.unit, obstacle}}
		p.plant(excused)
		p.run(request{units: r.units, accept: true}).mustPass()
		return excused
	}, "waived"}

	byBase = excuse{"base", func(t *testing.T, p project, dir string, first bug, r *request) []bug {
		need.Programs(t, "git")
		p.plant([]bug{first})
		p.run(request{units: r.units, cut: true}) // It writes the scenario, if there is one.
		for _, file := range p.saved(first.unit) {
			check(os.Remove(file))
		}
		commitAll(dir)
		r.base = true
		return []bug{first}
	}, "pre-existing"}

	byCache = excuse{"cache", func(_ *testing.T, p project, _ string, _ bug, r *request) []bug {
		p.run(*r).mustPass()
		return nil
	}, "(cached)"}
)

// checkExcuse checks that each other bug in an excused unit fails the run.
func checkExcuse(t *testing.T, s *subject, e excuse) {
	longtest.AtNight(t, "it tests a project once for each of its bugs")
	dir, first := t.TempDir(), s.bugs[0]
	p, r := s.newProject(dir), request{units: []string{first.unit}}
	p.plant(nil)
	excused := e.grant(t, p, dir, first, &r)
	if got := p.run(r); got.code != 0 || !strings.Contains(got.output, e.says) {
		t.Fatalf("%v is not excused:\n%s", excused, got)
	}
	for _, b := range s.bugs {
		if b.unit != first.unit || slices.Contains(excused, b) {
			continue
		}
		p.plant(append(slices.Clip(excused), b))
		if got := p.run(r); got.code != 1 {
			t.Errorf("the excuse of %v covers %v:\n%s", excused, b, got)
		}
		for _, file := range p.saved(first.unit) { // Each bug must be found by itself.
			check(os.Remove(file))
		}
	}
}
