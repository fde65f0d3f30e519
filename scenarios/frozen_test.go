package scenarios_test

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/drift"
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

// frozenFile has a line for each generated scenario and release: the digest of the run, and its violations.
// Whether clients waited too long is left out, and so is whether life cycles are legal: that is for the checker to
// say, and no behaviour of the release.
const frozenFile = "testdata/frozen.txt"

// frozenPlans is the number of scenarios in frozenFile.
const frozenPlans = 24

// No run of the model may change by accident. This is the only test that compares runs exactly, so that an edit which
// changes them, and no verdict, fails once. To change them on purpose, run .ci/update and say why in the commit.
//
// To compare two revisions over many scenarios, write the runs of both to files and compare those:
//
//	go test ./scenarios -run TestReleasesAreFrozen -gyre.frozen 1000 -gyre.frozen.out runs.txt
func TestReleasesAreFrozen(t *testing.T) {
	if *frozenOut != "" {
		writeLines(t, *frozenOut, frozenRuns(t))
		return
	}
	var c changes
	if *update { // Some golden runs are those of recordings, so these are written first.
		c.compareRecordings(t)
	}
	if c.lost == nil {
		c.compareFrozenRuns(t)
		c.compareExpectations(t)
		c.compareRuns(t, longtest.Or(goldenSample, 1))
		c.compareGolden(t, "testdata/generated.txt", longtest.Or(3, 1), goldenScenarios)
		c.compareGolden(t, "testdata/shrunk.txt", longtest.Or(3, 1), goldenShrinking)
		c.compareGolden(t, "testdata/disturbed.txt", 1, goldenDisturbances)
		c.compareGolden(t, "testdata/dropped.txt", 1, goldenDrops)
	}
	if !*update && (c.changed > 0 || hasAnyRecordingChanged(t)) {
		c.compareRecordings(t)
	}
	switch {
	case c.lost != nil || c.changed > 0 && !*update:
		c.cured = drift.Cured(play.Run)
		t.Error(c.String())
	case *update:
		fmt.Println(strings.Join(c.summary(len(c.verdicts)), "\n")) // go test shows it with -v.
	}
}

// compareFrozenRuns compares the runs of generated scenarios in each release with frozenFile.
func (c *changes) compareFrozenRuns(t *testing.T) {
	text, err := os.ReadFile(frozenFile)
	if err != nil {
		t.Fatal(err)
	}
	golden, got := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n"), frozenRuns(t)
	lines := 0
	for seed := range sim.Seed(frozenPlans) {
		lines += 1 + len(generate.Plan(seed+1, frozenConfig(seed+1)).Algorithms())
	}
	if len(golden) != lines && !*update {
		t.Fatalf("%s has %d lines, want %d: one for each scenario and each run", frozenFile, len(golden), lines)
	}
	recorded := map[string]string{} // by scenario and release
	for _, line := range golden {
		if words := strings.Fields(line); len(words) > 2 {
			recorded[words[0]+" "+words[1]] = line
		}
	}
	for i := range got {
		words := strings.Fields(got[i])
		was, ok := recorded[words[0]+" "+words[1]]
		switch {
		case !ok && *update: // It is a run of a new release.
		case words[1] == "plan":
			c.add("the scenario "+words[0], result{text: was}, result{text: got[i]}, nil)
		default:
			c.add(words[0]+" in "+words[1], result{was, frozenVerdict(was)}, result{got[i], frozenVerdict(got[i])},
				frozenNearby(t, words[0], words[1]))
		}
	}
	if *update {
		writeLines(t, frozenFile, got)
	}
}

// frozenVerdict returns what follows the scenario, the release and the digest in a line of frozenFile.
func frozenVerdict(line string) string {
	words := strings.Fields(line)
	return strings.Join(words[min(3, len(words)):], " ")
}

// frozenNearby returns the function that gives the verdict of a line of frozenFile with a later seed.
func frozenNearby(t *testing.T, scenario, algorithm string) func(sim.Seed) string {
	return func(n sim.Seed) string {
		seed := sim.Seed(atoi(t, strings.TrimPrefix(scenario, "fuzz-")))
		p := generate.Plan(seed, frozenConfig(seed))
		p.Seed += n
		return frozenVerdict(frozenRun(t, p, lookUpAlgorithm(t, algorithm)))
	}
}

// frozenRuns returns the lines of frozenFile, or the first of them.
func frozenRuns(t *testing.T) (lines []string) {
	seeds := *frozenSeeds
	switch {
	case seeds == 0 && *update:
		seeds = frozenPlans
	case seeds == 0:
		seeds = longtest.Or[uint64](1, frozenPlans)
	}
	for seed := range sim.Seed(seeds) {
		p := generate.Plan(seed+1, frozenConfig(seed+1))
		lines = append(lines, fmt.Sprintf("%s plan %x", p.Name, sha256.Sum256([]byte(p.String()))))
		for _, a := range p.Algorithms() {
			lines = append(lines, frozenRun(t, p, a))
		}
	}
	return lines
}

func writeLines(t *testing.T, path string, lines []string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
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

// frozenRun runs a scenario and returns the result in one line. The lean raft, which is faster, gives the same.
func frozenRun(t *testing.T, p *plan.Plan, a model.Algorithm) string {
	t.Helper()
	o, err := play.Run(p, play.Options{Algorithm: a, Events: 3_000_000, Lean: *update})
	if err != nil {
		t.Fatal(err)
	}
	line := fmt.Sprintf("%s %s %016x", p.Name, a.Name, o.Digest)
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		if v.Property == play.Linearizable { // Only the answers are pinned.
			v = new(o.Report.Answers)
			v.Property = play.Linearizable
		}
		if v.Property != "reachable" && (v.Status == verdict.Violated || v.Status == verdict.Unknown) {
			line += fmt.Sprintf(" %s=%s", v.Property, v.Status)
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

// The files have the frozen runs of the sixth revision and their scenarios, and are never recorded again.
func TestSixthRevisionKeepsItsRuns(t *testing.T) {
	text, err := os.ReadFile("testdata/frozen-6.txt")
	if err != nil {
		t.Fatal(err)
	}
	stored, err := txtar.ParseFile("testdata/frozen-6-scenarios.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for _, want := range lines[:longtest.Or(len(model.Algorithms()), len(lines))] {
		words := strings.Fields(want)
		file := stored.Files[atoi(t, strings.TrimPrefix(words[0], "fuzz-"))-1]
		p, err := plan.Parse(file.Name, string(file.Data))
		if err != nil {
			t.Fatal(err)
		}
		if got := frozenRun(t, p, lookUpAlgorithm(t, words[1])); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
