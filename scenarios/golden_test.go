package scenarios_test

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/harness"
	"gyre/internal/zitibase/steering"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var goldenOut = flag.String("gyre.golden.out", "", "write what the golden tests hash to files in this directory")

// goldenSample is the share of testdata/runs.txt that is compared before a merge is near: one line in so many.
const goldenSample = 5

// A goldenFunc computes the result for the words on the left of a line of a golden file. If they name a run, it has
// the n-th seed after its own.
type goldenFunc func(t *testing.T, words []string, n sim.Seed) string

// checkGolden compares a golden file that does not depend on the runs of the model.
func checkGolden(t *testing.T, file string, compute func(t *testing.T, words []string) string) {
	t.Helper()
	eachGolden(t, file, 1, func(line int, input, want string) string {
		got := compute(t, strings.Fields(input))
		if got != want && !*update {
			t.Errorf("%s:%d: %s\n\twant %s\n\tgot  %s", file, line, input, want, got)
		}
		return got
	})
}

// compareGolden compares one in so many lines of a golden file, which has no verdicts, with the present model.
func (c *changes) compareGolden(t *testing.T, file string, every int, compute goldenFunc) {
	eachGolden(t, file, every, func(line int, input, want string) string {
		got := compute(t, strings.Fields(input), 0)
		c.add(fmt.Sprintf("scenarios/%s:%d", file, line), result{text: want}, result{text: got}, nil)
		return got
	})
}

// runsFile has the verdict of each run, for people to review. digestsFile has one line for each of its lines, with a
// digest of all else that the run has shown. Nearly every edit of the model changes those.
const runsFile, digestsFile = "testdata/runs.txt", "testdata/runs.sum"

// compareRuns compares one in so many lines of runsFile with the present model.
func (c *changes) compareRuns(t *testing.T, every int) {
	text, err := os.ReadFile(digestsFile)
	if err != nil && !*update {
		t.Fatal(err)
	}
	recorded, digests := strings.Fields(string(text)), []string(nil)
	eachGolden(t, runsFile, every, func(line int, input, want string) string {
		was := result{verdict: strings.TrimPrefix(want, "holds")}
		if line <= len(recorded) {
			was.text = recorded[line-1]
		}
		words := strings.Fields(input)
		is := goldenRun(t, words, 0)
		digests = append(digests, is.text)
		c.add(fmt.Sprintf("scenarios/%s:%d", runsFile, line), was, is,
			func(n sim.Seed) string { return goldenRun(t, words, n).verdict })
		return cmp.Or(is.verdict, "holds")
	})
	if *update {
		writeLines(t, digestsFile, digests)
	}
}

// eachGolden calls compute for one in so many lines "INPUT => RESULT" of a file, and for fewer under the race detector.
// With -update it calls it for all, and writes the results to the file. The last line counts the others, so that a file
// that has lost some does not pass.
func eachGolden(t *testing.T, file string, every int, compute func(line int, input, want string) (got string)) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	cases := regexp.MustCompile(`\n# \d+ cases\n$`).ReplaceAllString(string(text), "")
	lines := strings.Split(strings.TrimSpace(cases), "\n")
	lastLine := fmt.Sprintf("\n# %d cases\n", len(lines))
	if !strings.HasSuffix(string(text), lastLine) && !*update {
		t.Fatalf("%s does not end with %q: restore what it has lost, or use -update", file, strings.TrimSpace(lastLine))
	}
	if raceEnabled {
		every = 10
	}
	for i, line := range lines {
		if input, want, _ := strings.Cut(line, " => "); *update || i%every == 0 {
			lines[i] = input + " => " + compute(i+1, input, want)
		}
	}
	if *update {
		if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+lastLine), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// goldenResult builds the right side of a line of a golden file.
type goldenResult struct {
	input []string
	parts []string
	err   error
}

func (r *goldenResult) addf(format string, args ...any) {
	r.parts = append(r.parts, fmt.Sprintf(format, args...))
}

// addHash adds a short hash of the values as JSON, and writes the JSON to a file if -gyre.golden.out is set.
func (r *goldenResult) addHash(label string, values ...any) {
	text, err := json.Marshal(values)
	if err == nil && *goldenOut != "" {
		name := strings.ReplaceAll(strings.Join(r.input, "_"), "/", "_") + "." + label + ".json"
		indented, _ := json.MarshalIndent(values, "", " ")
		err = os.WriteFile(filepath.Join(*goldenOut, name), indented, 0o644)
	}
	if err != nil {
		r.err = err
	}
	sum := sha256.Sum256(text)
	r.addf("%s:%x", label, sum[:4])
}

func (r *goldenResult) String() string { return strings.Join(r.parts, " ") }

// text returns the result, or fails the test if a value could not be hashed or written.
func (r *goldenResult) text(t *testing.T) string {
	t.Helper()
	if r.err != nil {
		t.Fatal(r.err)
	}
	return r.String()
}

// goldenConfigs returns the limits of generated scenarios by name. They are small, so that the runs are cheap.
func goldenConfigs() map[string]generate.Config {
	return map[string]generate.Config{
		"small":  {Controllers: 3, Routers: 2, Services: 3},
		"sdks":   {Controllers: 3, Routers: 2, Services: 2, SDKs: true, OneRelease: true},
		"single": {Controllers: 1, Routers: 3, Services: 4, SDKs: true, OneRelease: true},
		"wide":   {Controllers: 5, Routers: 3, Services: 30, Cards: 8, OneRelease: true},
		"pct":    {Controllers: 3, Routers: 2, Services: 2, Depth: 3},
		"calm":   {Controllers: 3, Routers: 2, Services: 3, FaultFree: true, Settle: model.Ziti210},
		"fixed":  {Cluster: 7, Without: []string{"crash", "cut"}, SDKs: true},
		"any":    {},
		"anysdk": {SDKs: true},
	}
}

// goldenPlan returns the scenario that a word names: CONFIG:SEED is generated so that the algorithm can run it, a path
// is a file of the repository, and anything else is built in.
func goldenPlan(word string, a model.Algorithm) (*plan.Plan, error) {
	if config, number, ok := strings.Cut(word, ":"); ok {
		seed, err := strconv.ParseUint(number, 10, 64)
		c, known := goldenConfigs()[config]
		if err != nil || !known {
			return nil, fmt.Errorf("bad generated scenario %q", word)
		}
		if a.Release >= model.Reference {
			c.SDKs, c.OneRelease = false, true
		}
		return generate.Plan(sim.Seed(seed), c), nil
	}
	if f, ok := scenarios.Load(word); ok {
		return plan.Parse(word, f.Text)
	}
	text, err := os.ReadFile(filepath.Join("..", word))
	if err != nil {
		return nil, err
	}
	if filepath.Ext(word) != ".trace" {
		return plan.Parse(word, string(text))
	}
	entry, err := corpusfile.Parse(word, string(text))
	if err != nil {
		return nil, err
	}
	return entry.Plan, nil
}

// goldenOptions returns the scenario and the options for the words SCENARIO ALGORITHM MODE [SETTING...]. The algorithm
// may be a version of OpenZiti. A generated scenario for ziti-gossip gets random answers to the design questions.
func goldenOptions(words []string) (*plan.Plan, play.Options, error) {
	a, ok := model.LookupAlgorithm(words[1])
	if !ok {
		a, _, _ = model.ForVersion(words[1])
	}
	p, err := goldenPlan(words[0], a)
	if err != nil {
		return nil, play.Options{}, err
	}
	if a.Release == model.ZitiGossip && strings.Contains(words[0], ":") {
		p = generate.Choose(p, p.Seed)
	}
	o := play.Options{Algorithm: a, Set: append(model.SettingsOf(a.Version), words[3:]...), Events: 150_000}
	switch words[2] {
	case "full":
		o.Measure, o.Record = true, true
	case "lean":
		o.Lean, o.Hush, o.NoDigest, steering.Of(&o).LateDigest, o.Measure = true, true, true, true, true
	case "fast":
		o.Lean, o.Hush = true, true
	case "confirm":
		o.Lean, o.Reconfirm, o.Forks = true, true, 1
	default:
		err = fmt.Errorf("unknown mode %q", words[2])
	}
	return p, o, err
}

// goldenRun returns the verdict of a small run, and one digest of its events, the fingerprints of its state, the
// evidence, times and causes of its violations, its gauges and its recorded histories. The runs in runsFile were chosen
// so that together they reach as much of the model and the checker as possible in little time.
//
// Each line of that file is "SCENARIO ALGORITHM MODE [SETTING...] => VERDICT". To add a run, write the left side above
// the last line and use -update. To see why a hash differs, use -gyre.golden.out in both revisions and compare the
// directories.
func goldenRun(t *testing.T, words []string, n sim.Seed) result {
	p, options, err := goldenOptions(words)
	if err != nil {
		t.Fatal(err)
	}
	p.Seed += n
	var states []uint64
	scout, sites := survey.NewScout(p), survey.NewSurvey(p)
	var _ harness.SelectiveObserver = scout // Otherwise no heartbeat would be skipped.
	options.Observers = []sim.Observer[model.Msg]{scout}
	if words[2] != "fast" { // heartbeats are not skipped if anybody watches every event
		options.Observers = append(options.Observers, sites)
		next := uint64(0)
		steering.Of(&options).After = func(w steering.World) {
			if n := w.Events(); n >= next {
				states, next = append(states, w.State()), n+8+n/64
			}
		}
	}
	o, err := play.Run(p, options)
	if err != nil {
		t.Fatal(err)
	}
	r := goldenResult{input: words}
	r.addf("%016x %d", o.Digest, o.Events)
	var transitions []int
	scout.Seen.Each(func(transition int) { transitions = append(transitions, transition) })
	r.addHash("states", states, transitions, sites.Sites())
	violated := r.addOutcome(o)
	return result{text: fmt.Sprintf("%.8x", sha256.Sum256([]byte(r.text(t)))), verdict: strings.Join(violated, " ")}
}

// recordedProperties leaves out the properties that are newer than the recorded runs, so that adding one changes no
// run in which it holds.
func recordedProperties(names []string) []string {
	recorded := strings.Fields(`no-spin converges stays-converged no-orphan no-missing no-duplicate no-storm agree
		replicated no-stuck never-gives-up valid-delete own-delete linearizable session-reads reachable same-view
		store-rests no-forbidden keeps-cost`)
	return slices.DeleteFunc(names, func(name string) bool { return !slices.Contains(recorded, name) })
}

// addOutcome adds the numbers of the report and its verdicts, and returns what the run has violated. It leaves out all
// sentences, so that rewording one changes no line.
func (r *goldenResult) addOutcome(o *play.Outcome) (violated []string) {
	p := &o.Report
	took, rested := p.Took()
	r.addHash("counts", []uint64{p.Creates, p.Deletes, p.NoOps, p.Needed, p.Causes, p.Requests, p.Churn, p.Waste},
		p.Worst, p.WorstOps, p.Dropped, p.Dark, p.Exempt, p.Quiet, p.Reaction.Length, p.Bound.Length, took, rested,
		recordedProperties(p.Judged()), o.Reading, o.Virtual, len(o.Skipped), len(o.Idle))
	if o.Recorder != nil {
		blind, undecided := o.Recorder.Check(linear.Blind, 2000)
		ordered, undecidedOrdered := o.Recorder.Check(linear.Ordered, 2000)
		r.addHash("history", o.Recorder.Histories(), o.Recorder.Marks(), blind, undecided, ordered, undecidedOrdered)
	}
	switch {
	case o.Fault != nil:
		r.addf("fault=%q", o.Fault.Text)
		return []string{verdict.Fault}
	case o.Limit != nil:
		return []string{"limit"}
	}
	e := o.Explain()
	var causes []any
	var verdicts []string
	for _, v := range e.Report.Verdicts {
		switch {
		case slices.Contains(e.Violated(), v.Property):
			causes = append(causes, v.Subject, v.Period, v.Creates, v.Deletes, len(v.Chain))
			verdicts = append(verdicts, fmt.Sprintf("%s/%s@%ds", v.Property, v.Rung, v.At/sim.Time(sim.Second)))
		case v.Status == verdict.Unknown:
			verdicts = append(verdicts, v.Property+"?")
		}
	}
	r.addHash("causes", e.Buckets, e.Digest, causes)
	r.parts = append(r.parts, verdicts...)
	return e.Violated()
}
