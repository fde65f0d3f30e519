package scenarios_test

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"iter"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/decision"
	"gyre/internal/ziti/plantest"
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

// frozenRuns has the decisions of the same runs. They only serve to say where a run has changed.
const frozenRuns = "testdata/frozen.runs.gz"

// frozenPlans is the number of scenarios in frozenFile.
const frozenPlans = 24

// The model of a past release must not change by accident. Generated scenarios must be the same byte for byte, and each
// release must do the same with them. To change one on purpose, run .ci/update and explain the change in the commit.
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
	if *frozenOut != "" {
		writeLines(t, *frozenOut, got)
		return
	}
	changes := describeFrozenChanges(t, golden, got)
	if *update {
		fmt.Print(changes) // go test shows it with -v.
		writeLines(t, frozenFile, got)
		recordFrozenRuns(t, sim.Seed(seeds))
		return
	}
	lines := 0
	for seed := range sim.Seed(frozenPlans) {
		lines += 1 + len(generate.Plan(seed+1, frozenConfig(seed+1)).Algorithms())
	}
	if len(golden) != lines {
		t.Fatalf("%s has %d lines, want %d: one for each scenario and each run", frozenFile, len(golden), lines)
	}
	if changes != "" {
		t.Errorf("the model of a release has changed.\n%sIf that is intended, run .ci/update.", changes)
	}
}

func writeLines(t *testing.T, path string, lines []string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}

// describeFrozenChanges says which runs have other verdicts or another cost than they had, and where one of them first
// differs. It returns "" if nothing has changed.
func describeFrozenChanges(t *testing.T, golden, got []string) string {
	var b strings.Builder
	var changed []string
	for i := range min(len(got), len(golden)) {
		// A line has the scenario, the release, the digest, the number of events, and the verdicts.
		was, is := strings.Fields(golden[i]), strings.Fields(got[i])
		switch {
		case golden[i] == got[i]:
			continue
		case len(was) < 4 || len(is) < 4 || !slices.Equal(was[:2], is[:2]):
			fmt.Fprintf(&b, "line %d is %s, was %s\n", i+1, got[i], golden[i])
			continue
		case !slices.Equal(was[4:], is[4:]):
			fmt.Fprintf(&b, "%s in %s: the verdicts now have %v in place of %v\n", is[0], is[1],
				without(is[4:], was[4:]), without(was[4:], is[4:]))
		case was[3] != is[3]:
			fmt.Fprintf(&b, "%s in %s: %s events, was %s, with the same verdicts\n", is[0], is[1], is[3], was[3])
		default:
			fmt.Fprintf(&b, "%s in %s: another run, with the same verdicts and as many events\n", is[0], is[1])
		}
		changed = append(changed, is[0]+" in "+is[1])
	}
	if changed == nil {
		return b.String()
	}
	recorded, err := decision.Read(frozenRuns)
	if err != nil {
		return b.String() + err.Error() + "\n"
	}
	for name, run := range frozenDecisions(t, frozenPlans, changed) {
		if d := recorded.Compare(name, run); d != nil {
			return b.String() + "\n" + strings.Join(d.Lines(name), "\n") + "\n\n"
		}
	}
	return b.String()
}

// without returns the words of a list that are not among the others.
func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(word string) bool { return slices.Contains(others, word) })
}

// frozenDecisions yields the decisions of the named runs of the first scenarios, or of all their runs if only is nil.
func frozenDecisions(t *testing.T, seeds sim.Seed, only []string) iter.Seq2[string, []decision.Step] {
	return func(yield func(string, []decision.Step) bool) {
		for seed := range seeds {
			p := generate.Plan(seed+1, frozenConfig(seed+1))
			for _, a := range p.Algorithms() {
				name, log := p.Name+" in "+a.Name, &decision.Log{}
				if only != nil && !slices.Contains(only, name) {
					continue
				}
				plantest.Play(t, p, a.Name, play.Options{
					Observers: []sim.Observer[model.Msg]{log}, Enough: log.IsFull, NoChecks: true, NoDigest: true, Lean: true,
				})
				if !yield(name, log.Steps()) {
					return
				}
			}
		}
	}
}

func recordFrozenRuns(t *testing.T, seeds sim.Seed) {
	var all decision.Archive
	for name, run := range frozenDecisions(t, seeds, nil) {
		all.Put(name, run)
	}
	if err := all.Write(frozenRuns); err != nil {
		t.Fatal(err)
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
