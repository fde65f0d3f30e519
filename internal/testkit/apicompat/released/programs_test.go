//nolint:staticcheck // deprecated names are what is tested
package released_test

import (
	"strings"
	"testing"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios"
	"gyre/sim"
)

// The programs below were written when package scenarios had the player, and package checker the words for verdicts.

// TestIntegration plays a scenario, shrinks what it finds and keeps it as a corpus file, as a service around Gyre does.
func TestIntegration(t *testing.T) {
	file, _ := scenarios.Load("leader-spin")
	p, err := scenarios.Parse(file.Name, file.Text)
	if err != nil {
		t.Fatal(err)
	}
	p.Settle = sim.Minute // the spin goes on for six
	options := scenarios.Options{}
	options.Algorithm, _ = model.LookupAlgorithm("ziti-1.0.0")
	o, err := scenarios.Play(p, options)
	if err != nil {
		t.Fatal(err)
	}
	if v := o.Report.Verdict("no-spin"); !surer(v, checker.Deadline) {
		t.Fatalf("no-spin: %s %s, not violated", v.Status, v.Rung)
	}
	bucket := scenarios.Buckets(o)[0]
	var small *scenarios.Plan
	small, stats, err := scenarios.Shrink(p, scenarios.ShrinkOptions{Options: options, Bucket: bucket, Budget: 5})
	if err != nil || stats.Kept == 0 || len(small.Steps) > len(p.Steps) {
		t.Fatalf("%v, %+v:\n%s", err, stats, small)
	}
	if o, err = scenarios.Play(small, options); err != nil {
		t.Fatal(err)
	}
	entry, err := scenarios.NewEntry(o, bucket, "by an integration")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := scenarios.ParseEntry("found", entry.String()); err != nil || again.Bucket() != bucket {
		t.Errorf("%v:\n%s", err, entry)
	}
}

// surer reports whether a violation has a stronger proof than the given one.
func surer(v checker.Verdict, than checker.Rung) bool {
	return v.Status == checker.Violated && v.Rung > than
}

// TestProperties prints what is judged, as a page of a documentation does.
func TestProperties(t *testing.T) {
	modes := map[checker.Mode]int{}
	each := func(p checker.Property) { modes[p.Mode]++ }
	for _, p := range checker.Properties() {
		each(p)
	}
	if modes[checker.Always] == 0 || modes[checker.Quiet] == 0 || modes[checker.AtRest] == 0 {
		t.Error(modes)
	}
}

// counted is a registry of the user's own: that of a release, with a count of the requests to host.
type counted struct {
	hosting.Registry
	hosts *int
}

func (c counted) Host(key hosting.Key) { *c.hosts++; c.Registry.Host(key) }

// TestRegistry tests a registry that is made from that of a release.
func TestRegistry(t *testing.T) {
	hosts := 0
	maker := func(release model.Release, env hosting.Env) hosting.Registry {
		return counted{hosting.New(release, env), &hosts}
	}
	r, err := gyretest.RunHosting(gyretest.Hosting{
		Release: "ziti-1.0.0", Seeds: 1, Plans: scenarios.GenConfig{Routers: 2}, Budget: 1,
	}, maker)
	if err != nil || r.Finding == nil || hosts == 0 {
		t.Fatalf("%v, %v, %d requests to host", err, r, hosts)
	}
	if found := r.Finding.Bucket; !strings.HasPrefix(found.Algorithm, "ziti-1.0.0") {
		t.Errorf("found %s", found)
	}
}

// TestPlan reads a plan, changes it and prints it, as a tool for plans of gyretest does.
func TestPlan(t *testing.T) {
	const text = "seed 7\njitter 2ms\n1s       crash api for=5s\n3s       slow api->db by=40ms for=1s\n4s       scale 3\n"
	p, err := gyretest.ParsePlan(text)
	if err != nil {
		t.Fatal(err)
	}
	if p.String() != text {
		t.Errorf("read and printed:\n%s", p)
	}
	last := gyretest.Directive{At: sim.Time(9 * sim.Second), Verb: "scale", Count: 1}
	p.Steps = append(p.Steps, last)
	if !strings.HasSuffix(p.String(), "9s       scale 1\n") {
		t.Errorf("printed:\n%s", p)
	}
	if _, err := gyretest.ParsePlan("1s crash api,db..x for=5s"); err == nil || !strings.HasPrefix(err.Error(), "plan:1: ") {
		t.Errorf("a bad range: %v", err)
	}
}
