package gyretest

import (
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The router adds the notes that a custom registry leaves out. It must add none to those of a release, or no run would
// be like the control.
func TestReleaseRunsTheSameAsACustomRegistry(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the scenarios in each generation of registries")
	for _, release := range []string{"ziti-1.0.0", "ziti-1.4.0", "ziti-2.1.0", "reference"} {
		s, err := newHostingSearch(Hosting{Release: release, Seeds: 5}, hosting.New)
		if err != nil {
			t.Fatal(err)
		}
		s.builtin, s.options.Events = s.builtin[:10], 20_000
		control := s.options
		control.Registry = nil
		for p := range s.scenarios() {
			custom, err := play.Run(p, s.options)
			if own, _ := play.Run(p, control); err == nil && custom.Digest != own.Digest {
				t.Errorf("%s runs differently in %s", p.Name, release)
			}
		}
	}
}

// A custom registry has no method by which the fix for S03 could tell it of an operator's delete.
func TestOperatorsDeleteIsABugOfTheRelease(t *testing.T) {
	s, err := newHostingSearch(Hosting{}, func(r model.Release, env hosting.Env) hosting.Registry {
		return busy{hosting.New(r, env), env}
	})
	const text = "# One.\n\ncluster controllers=1 routers=1\nservice web on rtr1\n\n1m delete web on rtr1\nsettle 20m"
	p, parseErr := plan.Parse("delete", text)
	if err != nil || parseErr != nil {
		t.Fatal(err, parseErr)
	}
	r, err := s.review(p)
	if err != nil || len(r.own) > 0 || len(r.known) == 0 || r.known[0].Bug != "S03" {
		t.Errorf("the registry is blamed for %v, and the release for %v (%v)", r.own, r.known, err)
	}
}
