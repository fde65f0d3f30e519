package gyretest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/harness"
	"gyre/internal/report/trace"
	"gyre/internal/testkit/seedflag"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/model/router"
	"gyre/scenarios"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

// Hosting configures the test of your own hosting registry: the OpenZiti controllers and routers around it, and
// the generated scenarios. The zero value is a good start.
type Hosting struct {
	Release  string          // release of the controllers and the router, see gyre list algorithms; empty is ziti-2.1.0
	First    sim.Seed        // the first seed; 0 is 1
	Seeds    int             // scenarios to generate; 0 is 20
	Plans    generate.Config // limits for plans
	Tolerate []string        // properties that may be violated
	Budget   int             // maximum number of runs for shrinking; 0 is 300
}

// HostingReport is the result of testing a registry.
type HostingReport struct {
	Scenarios int // built-in scenarios run
	Seeds     int // generated scenarios run
	Events    uint64
	Finding   *HostingFinding // the first one; nil if no property was violated, except tolerated ones
}

// HostingFinding is a plan under which a registry violates a property, or fails an assertion (play.Fault).
type HostingFinding struct {
	Bucket verdict.Bucket
	Text   string     // what the checker says
	Plan   *plan.Plan // shrunk
	From   int        // directives before shrinking
	Trace  []string   // lines of the trace around the violation
	// the command that reproduces it; empty outside of TestHosting, and for built-in scenarios
	Repeat string
	Seed   sim.Seed // from which the plan was generated; 0 for built-in scenarios
}

// TestHosting tests your own hosting registry (the part of an OpenZiti router that creates and deletes terminators).
// Every simulated router gets one from maker. It runs the built-in scenarios, then scenarios generated from seeds. At
// the first one that violates a property, it fails the test and prints the shrunk scenario, its trace and the command
// that reproduces it. The flags -gyre.seed and -gyre.seeds override h, and skip the built-in scenarios.
func TestHosting(t testing.TB, h Hosting, maker router.Maker) {
	t.Helper()
	if err := seedflag.Apply(&h.First, &h.Seeds); err != nil {
		t.Fatal(err)
	}
	r, err := runHosting(h, maker, !seedflag.Given())
	if err != nil {
		t.Fatal(err)
	}
	t.Log(r)
	if f := r.Finding; f != nil {
		// Seed 0 marks a built-in scenario, which no seed reproduces.
		if f.Seed != 0 {
			f.Repeat = seedflag.Command(t.Name(), f.Seed)
		}
		t.Error(f)
	}
}

// RunHosting is like TestHosting, but returns a report instead of failing a test. It returns an error if the
// release does not exist.
func RunHosting(h Hosting, maker router.Maker) (*HostingReport, error) {
	return runHosting(h, maker, true)
}

// runHosting fills in the defaults of h and runs the search. If builtin is set, the search starts with the
// built-in scenarios that do not choose their routers' releases themselves.
func runHosting(h Hosting, maker router.Maker, builtin bool) (*HostingReport, error) {
	if h.Release == "" {
		h.Release = "ziti-2.1.0"
	}
	a, ok := model.LookupAlgorithm(h.Release)
	if !ok {
		return nil, fmt.Errorf("hosting: there is no release %q (gyre list algorithms has them)", h.Release)
	}
	if h.First == 0 {
		h.First = 1
	}
	if h.Seeds == 0 {
		h.Seeds = 20
	}
	if h.Budget == 0 {
		h.Budget = 300
	}
	var fixed []*plan.Plan
	for _, f := range scenarios.Builtin() {
		p, err := plan.Parse(f.Name, f.Text)
		if err != nil {
			return nil, err
		}
		if builtin && len(p.Versions) == 0 { // others set the releases of their routers
			fixed = append(fixed, p)
		}
	}
	return h.search(fixed, play.Options{Algorithm: a, Registry: maker})
}

// search runs the fixed scenarios and then generated ones, until one violates a property that is not tolerated.
// That one is shrunk and becomes the report's finding.
func (h *Hosting) search(fixed []*plan.Plan, o play.Options) (r *HostingReport, err error) {
	r, h.Plans.OneRelease = &HostingReport{}, true
	count := len(fixed) + max(0, h.Seeds)
	if count == 0 {
		return r, nil
	}
	// The hunt calls Play to run scenario n, and then Take with the result, until Take returns false.
	hunt := harness.Hunt[*HostingFinding]{Count: uint64(count)}
	hunt.Play = func(n uint64) (f *HostingFinding) {
		if n < uint64(len(fixed)) {
			r.Scenarios++
			f = &HostingFinding{Plan: fixed[n]}
		} else {
			r.Seeds++
			seed := h.First + sim.Seed(n) - sim.Seed(len(fixed))
			f = &HostingFinding{Plan: generate.Plan(seed, h.Plans), Seed: seed}
		}
		var out *play.Outcome
		out, err = play.Run(f.Plan, o)
		if err == nil {
			r.Events += out.Events
			f.Bucket = h.firstUntolerated(out)
		}
		return f
	}
	hunt.Take = func(_ uint64, f *HostingFinding) (more bool) {
		// A zero Bucket means that nothing was violated.
		if err == nil && f.Bucket != (verdict.Bucket{}) {
			r.Finding, err = f, f.shrinkAndTrace(o, h.Budget)
		}
		return err == nil && r.Finding == nil
	}
	hunt.Run()
	return r, err
}

// firstUntolerated returns the first violation that is not tolerated, or an empty bucket.
func (h *Hosting) firstUntolerated(o *play.Outcome) verdict.Bucket {
	for _, property := range o.Violated() {
		if !slices.Contains(h.Tolerate, property) {
			return o.Explain(property).Buckets[0]
		}
	}
	return verdict.Bucket{}
}

// shrinkAndTrace reduces the failing scenario to a minimal one, using at most budget runs, then reruns it to fill in
// the checker's explanation and the trace.
func (f *HostingFinding) shrinkAndTrace(o play.Options, budget int) error {
	f.From = len(f.Plan.Steps)
	small, _, err := shrink.Plan(f.Plan, shrink.Options{Options: o, Bucket: f.Bucket, Budget: budget})
	if err == nil { // otherwise keep the plan as it is
		f.Plan = small
	}
	out, err := play.Run(f.Plan, o)
	if err != nil {
		return err
	}
	f.Text = out.Explain(f.Bucket.Property).Why(f.Bucket.Property)
	f.Trace, _, err = corpus.Trace(out, f.Bucket.Property, o)
	return err
}

// String renders the report in one line.
func (r *HostingReport) String() string {
	return fmt.Sprintf("%d scenarios, %d seeds, %d events", r.Scenarios, r.Seeds, r.Events)
}

// String renders the finding as TestHosting prints it.
func (f *HostingFinding) String() string {
	var b strings.Builder
	where := "seed " + f.Seed.String()
	// Seed 0 marks a built-in scenario.
	if f.Seed == 0 {
		where = "scenario " + f.Plan.Name
	}
	fmt.Fprintf(&b, "%s, %s: %s\n", where, f.Bucket, f.Text)
	// From is the number of directives before shrinking.
	noun := "directives"
	if f.From == 1 {
		noun = "directive"
	}
	indented := strings.ReplaceAll(strings.TrimSuffix(f.Plan.String(), "\n"), "\n", "\n    ")
	fmt.Fprintf(&b, "%d %s shrunk to %d\n\n    %s\n", f.From, noun, len(f.Plan.Steps), indented)
	fmt.Fprintf(&b, "\n# %s\n%s\n", trace.Legend, strings.Join(f.Trace, "\n"))
	if f.Repeat != "" {
		fmt.Fprintf(&b, "\nreproduce: %s\n", f.Repeat)
	}
	return b.String()
}
