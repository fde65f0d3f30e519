package scenarios_test

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var (
	frozenSeeds = flag.Uint64("gyre.frozen", 0, "how many generated plans TestReleasesAreFrozen runs (0: a sample)")
	frozenOut   = flag.String("gyre.frozen.out", "", "write the runs of TestReleasesAreFrozen to this file instead")
)

// frozenFile has a line for each generated scenario and release: the digest of the run, its events, and its violations.
// Whether clients waited too long is left out: that is for the checker to say, and no behaviour of the release.
const frozenFile = "testdata/frozen.txt"

// frozenPlans is the number of scenarios in frozenFile.
const frozenPlans = 24

// The model of a past release must not change by accident. Generated scenarios must be the same byte for byte, and each
// release must do the same with them. To change one on purpose, use -update and explain the change in the commit.
//
// To compare two revisions over many scenarios, write the runs of both to files and compare those:
//
//	go test ./scenarios -run TestReleasesAreFrozen -gyre.frozen 1000 -gyre.frozen.out runs.txt
func TestReleasesAreFrozen(t *testing.T) {
	file, err := os.ReadFile(frozenFile)
	if err != nil && !*update {
		t.Fatal(err)
	}
	golden := strings.Split(strings.TrimSuffix(string(file), "\n"), "\n")
	seeds := *frozenSeeds
	switch {
	case seeds == 0 && *update:
		seeds = frozenPlans
	case seeds == 0:
		seeds = longtest.Or[uint64](1, frozenPlans)
	}
	got := []string{}
	for seed := range sim.Seed(seeds) {
		p := generate.Plan(seed+1, frozenConfig(seed+1))
		got = append(got, fmt.Sprintf("%s plan %x", p.Name, sha256.Sum256([]byte(p.String()))))
		for _, a := range p.Algorithms() {
			got = append(got, frozenRun(t, p, a))
		}
	}
	switch {
	case *frozenOut != "":
		err = os.WriteFile(*frozenOut, []byte(strings.Join(got, "\n")+"\n"), 0o644)
	case *update:
		err = os.WriteFile(frozenFile, []byte(strings.Join(got, "\n")+"\n"), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if *frozenOut != "" || *update {
		return
	}
	lines := 0
	for seed := range sim.Seed(frozenPlans) {
		lines += 1 + len(generate.Plan(seed+1, frozenConfig(seed+1)).Algorithms())
	}
	if len(golden) != lines {
		t.Fatalf("%s has %d lines, want %d: one for each scenario and each run", frozenFile, len(golden), lines)
	}
	for i := range min(len(got), lines) {
		if got[i] != golden[i] {
			t.Errorf("%s:%d:\n\twant %s\n\tgot  %s", frozenFile, i+1, golden[i], got[i])
		}
	}
}

// frozenConfig returns different limits for different seeds, so that there are scenarios of every kind.
func frozenConfig(seed sim.Seed) generate.Config {
	switch seed % 8 {
	case 1:
		return generate.Config{SDKs: true}
	case 2:
		return generate.Config{Depth: 3}
	case 3:
		return generate.Config{FaultFree: true}
	case 4:
		return generate.Config{OneRelease: true}
	}
	return generate.Config{}
}

// frozenRun runs a scenario and returns the result in one line.
func frozenRun(t *testing.T, p *plan.Plan, a model.Algorithm) string {
	t.Helper()
	o, err := play.Run(p, play.Options{Algorithm: a, Events: 3_000_000})
	if err != nil {
		t.Fatal(err)
	}
	line := fmt.Sprintf("%s %s %016x %d", p.Name, a.Name, o.Digest, o.Events)
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		if v.Property != "reachable" && (v.Status == verdict.Violated || v.Status == verdict.Unknown) {
			subject := strings.ReplaceAll(play.Subject(o.Names, v.Subject), " ", "_")
			line += fmt.Sprintf(" %s=%s/%s/%s@%d", v.Property, v.Status, v.Rung, subject, v.At)
		}
	}
	if o.Fault != nil {
		line += fmt.Sprintf(" fault=%q", o.Fault.Text)
	}
	if o.Limit != nil {
		line += " limit"
	}
	return line
}
