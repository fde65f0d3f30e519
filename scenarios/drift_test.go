package scenarios_test

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drift"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// changes sums up how the runs of the model differ from all that is recorded of them.
type changes struct {
	runs, changed int
	moved         int      // changed runs whose verdict only a nearby seed has
	verdicts      []string // a sentence for each run whose verdict no nearby seed has
	lost          []string // the same for recordings, which cannot be accepted
	cured         []string // the scenarios of documented bugs that hold now

	file       string // the recording in which difference is
	difference corpus.Difference
	example    string // a sentence about a changed run, in case no recording has the events that differ
}

// A result is what is recorded of a run.
type result struct {
	text    string // all of it, or a digest
	verdict string // a word for each property that does not hold
}

// add counts a run. nearby returns the verdict with the n-th following seed, and is nil if the run has no verdict.
func (c *changes) add(name string, was, is result, nearby func(n sim.Seed) string) {
	c.runs++
	if was == is {
		return
	}
	c.changed++
	c.example = cmp.Or(c.example, "One of them is "+name+".")
	switch {
	case was.verdict == is.verdict:
	case hasMoved(was.verdict, is.verdict, nearby):
		c.moved++
	default:
		c.verdicts = append(c.verdicts,
			fmt.Sprintf("%s: %s, was %s", name, cmp.Or(is.verdict, "holds"), cmp.Or(was.verdict, "holds")))
	}
}

// hasMoved reports whether each word in which two verdicts differ is as it was with some nearby seed.
func hasMoved(was, is string, nearby func(n sim.Seed) string) bool {
	differing := strings.Fields(was + " " + is)
	has := func(verdict, word string) bool { return slices.Contains(strings.Fields(verdict), word) }
	for n := sim.Seed(1); ; n++ {
		differing = slices.DeleteFunc(differing, func(word string) bool { return has(is, word) == has(was, word) })
		if len(differing) == 0 || nearby == nil || n > drift.NearbySeeds {
			return len(differing) == 0
		}
		is = nearby(n)
	}
}

// hasAnyRecordingChanged compares only the digests of the recordings, which is quick. Package corpus checks their
// verdicts.
func hasAnyRecordingChanged(t *testing.T) bool {
	files, err := corpus.ReadAll([]string{corpusDir})
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(files, func(f corpus.File) bool {
		a, err := plan.Algorithm(f.Entry.Algorithm)
		if err != nil || f.Entry.IsTest() {
			return err != nil
		}
		o, err := play.Run(f.Entry.Plan, play.Options{Algorithm: a, Lean: true, NoChecks: true})
		return err != nil || o.Digest != f.Entry.Digest
	})
}

// compareRecordings compares the recordings of the corpus with their runs. With -update it accepts their drift, unless
// one has lost its verdict.
func (c *changes) compareRecordings(t *testing.T) {
	files, err := corpus.ReadAll([]string{corpusDir})
	if err != nil {
		t.Fatal(err)
	}
	type checked struct {
		corpus.File
		drift *drift.Drift
		err   error
	}
	var drifted []checked
	for r := range parallel.Each(len(files), func(i int) checked {
		r := checked{File: files[i]}
		if !r.Entry.IsTest() {
			r.drift, r.err = drift.Check(r.Entry)
		}
		return r
	}) {
		switch {
		case r.Entry.IsTest():
			continue
		case r.err != nil:
			c.changed, c.lost = c.changed+1, append(c.lost, fromRoot(r.Path))
		case r.drift != nil:
			drifted = append(drifted, r)
		}
		c.runs++
	}
	for _, r := range drifted {
		c.addDrift(t, r.Path, r.drift)
	}
}

func (c *changes) addDrift(t *testing.T, path string, d *drift.Drift) {
	c.changed++
	c.example = cmp.Or(c.example, "One of them is "+fromRoot(path)+", outside the events that the file shows.")
	if d.HasMoved() {
		c.moved++
	}
	// After several equal lines, a difference is likely to be the first of its run, and not a late effect.
	const enoughEqual = 5
	if c.difference.Same < enoughEqual {
		difference, err := d.FirstDifference()
		if err != nil {
			t.Fatal(err)
		}
		if difference.Lines() != nil && (c.file == "" || difference.Same > c.difference.Same) {
			c.file, c.difference = fromRoot(path), difference
		}
	}
	if !*update || c.lost != nil {
		return
	}
	e, err := d.Accepted()
	if err == nil {
		err = safefile.Replace(path, e.String())
	}
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
}

// withSomeSeed reports whether a scenario shows something with its own seed or a later one. A test that expects a race
// needs it, since any edit of the model may change which seeds have that.
func withSomeSeed(p *plan.Plan, shows func(p *plan.Plan) bool) bool {
	const seeds = 600 // The rarest of these races needs about one seed in a hundred.
	for n := range sim.Seed(seeds) {
		nearby := p.Clone()
		nearby.Seed += n
		if shows(nearby) {
			return true
		}
	}
	return false
}

func fromRoot(path string) string { return strings.TrimPrefix(filepath.ToSlash(path), "../") }

// summary returns the lines that say what has changed, with at most so many verdicts.
func (c *changes) summary(maxVerdicts int) []string {
	count := fmt.Sprintf("%d of %d recorded runs have changed", c.changed, c.runs)
	lines := []string{count + ", but no verdict has."}
	if n := len(c.verdicts) + len(c.lost); n > 0 {
		lines[0] = count + ", and so has the verdict of " + fmt.Sprint(n) + "."
	}
	for _, text := range c.verdicts[:min(len(c.verdicts), maxVerdicts)] {
		lines = append(lines, "  "+text)
	}
	if c.moved > 0 {
		lines = append(lines, fmt.Sprintf("For %d of them, it now takes a nearby seed to get the recorded verdict.", c.moved))
	}
	if c.file == "" {
		return append(lines, c.example)
	}
	lines = append(lines, "The first difference in the events of "+c.file+":")
	for _, line := range c.difference.Lines() {
		lines = append(lines, "  "+line)
	}
	return lines
}

// String returns the message of the test.
func (c *changes) String() string {
	const maxVerdicts = 3
	if c.cured != nil {
		return "\n" + cli.Hang("The edit cures a recorded bug: "+cli.Few(c.cured)+". "+drift.FixAdvice+
			" Until the fix is there, other tests of the release may fail too.", 72, 0)
	}
	advice := "To see whether the edit is better or worse: gyre compare\n" +
		"If it corrects the model, accept its runs with: .ci/update"
	if c.lost != nil {
		advice = cli.Plural(len(c.lost), "recording") + " no longer show their bugs. Find out why: " + corpus.TestCommand(c.lost[0]) +
			"\n" + drift.FixAdvice
	}
	return strings.Join(append(c.summary(maxVerdicts), advice), "\n")
}

func TestMessageAboutChangesAdvisesToAcceptOnlyWhatCanBeAccepted(t *testing.T) {
	holds, spins := result{text: "a"}, result{text: "b", verdict: "no-spin"}
	always := func(verdict string) func(sim.Seed) string { return func(sim.Seed) string { return verdict } }
	for name, c := range map[string]struct {
		change        func(c *changes)
		want, notWant string
	}{
		"another run": {func(c *changes) { c.add("web", holds, result{text: "b"}, nil) },
			"1 of 2 recorded runs have changed, but no verdict has.\nOne of them is web.", "nearby"},
		"a nearby seed has the verdict": {func(c *changes) { c.add("web", spins, holds, always("no-spin")) },
			"but no verdict has.\nFor 1 of them, it now takes a nearby seed", "was no-spin"},
		"another verdict": {func(c *changes) { c.add("web", holds, spins, always("no-spin")) },
			"web: no-spin, was holds", "no verdict has"},
		"a documented bug is cured": {func(c *changes) { c.changed, c.cured = 1, []string{"S33"} }, "proposals.go", ".ci/update"},
		"a recording has lost its bug": {func(c *changes) { c.changed, c.lost = 1, []string{"corpus/spin.trace"} },
			"go test ./corpus -run '/spin$'", ".ci/update"},
	} {
		var all changes
		all.add("the same", holds, holds, nil)
		c.change(&all)
		if got := all.String(); !strings.Contains(got, c.want) || strings.Contains(got, c.notWant) {
			t.Errorf("%s: want %q and not %q in:\n%s", name, c.want, c.notWant, got)
		}
	}
}
