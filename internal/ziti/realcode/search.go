package realcode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/checker/verdict"
	"gyre/harness"
	"gyre/internal/gosim/program"
	"gyre/internal/parallel"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Search is a differential test of the model against real code. It generates scenarios from seeds and looks for
// those in which only the real code fails, or only one side ends up with a terminator.
type Search struct {
	Ziti        Program
	Model       play.Options
	FirstSeed   sim.Seed
	Count       uint64        // of seeds; 0 is no limit
	TimeLimit   time.Duration // time limit of the search; 0 is no limit
	ShrinkLimit time.Duration // time limit for shrinking one finding
	Workers     int
	KnownKinds  []string // kinds of failures that are only counted

	OnProgress func(Tally)
	OnFinding  func(*Finding) (more bool, err error) // may end the search

	runPlan func(p *plan.Plan) (*Pair, error) // replaced in tests

	mutex sync.Mutex // guards the tally and the callbacks
	tally Tally
}

// Tally counts the progress of a search.
type Tally struct {
	Scenarios     int
	Virtual       sim.Duration
	KnownFailures int // scenarios that fail in a known way
	ShrinkRuns    int // runs spent on shrinking
}

// A Finding is a scenario in which the model and the real code differ.
type Finding struct {
	Scenario      *plan.Plan // shrunk
	Failure       Failure
	OriginalSteps int // directives before shrinking
	ShrinkRuns    int // for shrinking
}

// Failure says what went wrong.
type Failure struct {
	Kind     string // is the same for failures that probably have the same cause
	Property string
	Text     string
}

var (
	numbers     = regexp.MustCompile(`0x[0-9a-f]+|[0-9]+`)
	jsonLogLine = regexp.MustCompile(`\{.*"msg":"([^"]*)".*`)
)

// kindOf describes a violation without the details that vary between runs with the same cause: numbers, the fields
// of a log line, and where in a loop a program was stuck.
func kindOf(v *program.Violation) string {
	text := v.Text
	if v.Exit != nil {
		reason := *v.Exit
		// Without a panic, the innermost function is only where the program happened to be. Use the outer one.
		if reason.Panic == "" {
			reason.InnerFunc = reason.OuterFunc
		}
		text = reason.String()
	}
	return v.Property + ": " + numbers.ReplaceAllString(jsonLogLine.ReplaceAllString(text, "$1"), "N")
}

// Failure compares a run of the real code with the model's run of the same scenario. It returns the first of these
// that applies: a real process failed, the real code violates a property that the model does not, or a terminator
// exists on only one side at the end. The result's Kind is empty if none applies.
func (p *Pair) Failure() Failure {
	if v := p.Code.Violation; v != nil {
		return Failure{Kind: kindOf(v), Property: v.Property, Text: v.String()}
	}
	modelViolates := func(property string) bool {
		return slices.ContainsFunc(p.Model.Findings, func(f oscillation.Finding) bool {
			return f.Verdict.Property == property && f.Verdict.Status == verdict.Violated
		})
	}
	for _, s := range p.Code.Problems() {
		if s.Status == verdict.Violated && !modelViolates(s.Property) {
			return Failure{Kind: s.Property, Property: s.Property, Text: s.String()}
		}
	}
	if s := p.finalMismatch(); s != nil {
		return Failure{Kind: s.Property, Property: "same-terminators", Text: s.String()}
	}
	return Failure{}
}

// stableFor is how long a terminator must have been unchanged before the two sides are compared.
const stableFor = sim.Minute

// finalMismatch returns the first terminator that exists on only one side when the real code's run ends, or nil.
// It ignores terminators that changed recently on either side.
func (p *Pair) finalMismatch() *Remark {
	end := startTime.Add(time.Duration(p.Code.Virtual) * time.Microsecond)
	for _, remark := range Differences(p.Model, p.Code.World) {
		inModel, modelStable := countAt(p.Model.changes[remark.Place], end)
		inCode, codeStable := countAt(p.Code.changes[remark.Place], end)
		onOneSideOnly := (inModel > 0) != (inCode > 0)
		if modelStable && codeStable && onOneSideOnly {
			remark.Property = "only the model has the terminator"
			if inCode > 0 {
				remark.Property = "only the code has the terminator"
			}
			return &remark
		}
	}
	return nil
}

// countAt replays the creates and deletes in changes, and returns how many terminators exist at end. stable is false,
// and the count incomplete, if one was created or deleted within stableFor before end.
func countAt(changes []change, end time.Time) (n int, stable bool) {
	for _, c := range changes {
		switch {
		case c.at.After(end): // the real code did not run this long
			return n, true
		case end.Sub(c.at) < time.Duration(stableFor)*time.Microsecond:
			return n, false
		case c.kind == eventlog.Created:
			n++
		default:
			n--
		}
	}
	return n, true
}

// generatorConfig keeps generated scenarios small, because every node is a real process.
var generatorConfig = generate.Config{Controllers: 3, Routers: 2, Services: 4, OneRelease: true}

// seedsPerCluster is how many successive seeds share a cluster. Provisioning one takes longer than running a
// scenario.
const seedsPerCluster = 20

// generatePlan generates the scenario of a seed, without the directives and settings that only the model supports.
func (s *Search) generatePlan(seed sim.Seed) *plan.Plan {
	config := generatorConfig
	for verb, handler := range directiveHandlers() {
		if handler.unsupported != "" {
			config.Without = append(config.Without, verb)
		}
	}
	slices.Sort(config.Without)
	// Consecutive seeds share one cluster layout, so that the provisioned cluster can be reused. Cluster is the seed of
	// that layout, and 0 would leave it unset.
	config.Cluster = max(1, seed-seed%seedsPerCluster)
	p := generate.Plan(seed, config)
	p.Settings = slices.DeleteFunc(p.Settings, func(s plan.Setting) bool { return !appliesToRealCode(s) })
	return p
}

// Run runs generated scenarios on the model and on real code until the seeds or the time run out, or OnFinding ends the
// search. The first scenario with each new kind of failure is shrunk and reported; later ones are only counted.
func (s *Search) Run(ctx context.Context) error {
	if s.runPlan == nil { // Tests replace it.
		s.runPlan = s.runInTempDir
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	s.tally = Tally{}
	s.searchSeeds(ctx, stop)
	// A plain cancellation is no error. Any other cause for which ctx has ended is returned.
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// searchSeeds runs the scenarios of successive seeds in parallel, and shrinks and reports the first one that shows each
// new kind of failure. It reports an error by passing it to stop, which cancels ctx.
func (s *Search) searchSeeds(ctx context.Context, stop context.CancelCauseFunc) {
	// The time limit ends the search for new failures, but not the shrinking of one that was found.
	searchCtx, cancel := ctx, context.CancelFunc(func() {})
	if s.TimeLimit > 0 {
		searchCtx, cancel = context.WithTimeout(ctx, s.TimeLimit)
	}
	defer cancel()

	knownKinds := slices.Clone(s.KnownKinds)
	// A Hunt is a parallel search loop. It calls Play for each seed on the workers, and Take with each result in seed
	// order.
	hunt := harness.Hunt[seedResult]{Count: s.Count, Play: s.runSeed}
	stopIfCanceled := func() { // The report of a finding cancels ctx if OnFinding wants no more.
		if ctx.Err() != nil {
			hunt.Stop()
		}
	}
	hunt.Take = func(_ uint64, r seedResult) (more bool) {
		switch {
		case r.hasNoVerdict():
			return true
		case r.err != nil:
			stop(fmt.Errorf("seed %s: %w", r.scenario.Seed, r.err))
			return false
		}
		failure := r.Failure()
		seenBefore := slices.Contains(knownKinds, failure.Kind)
		s.countScenario(r, seenBefore)
		if failed := failure.Kind != ""; failed && !seenBefore {
			knownKinds = append(knownKinds, failure.Kind)
			// Shrinking is slow, so it runs as a job of its own.
			hunt.After(func() { s.shrinkAndReport(ctx, stop, r.scenario, failure) }, stopIfCanceled)
		}
		return true
	}
	parallel.Run(searchCtx, &hunt, s.Workers)
}

// hasNoVerdict reports whether the seed must be skipped, because real code cannot run its scenario or a run has hit a
// limit of the simulator.
func (r seedResult) hasNoVerdict() bool {
	unsupported := r.Pair == nil && r.err == nil
	var limit sim.Limit
	return unsupported || errors.As(r.err, &limit)
}

// countScenario adds a scenario that has run to the tally.
func (s *Search) countScenario(r seedResult, isKnownFailure bool) {
	s.updateTally(func(t *Tally) {
		t.Scenarios++
		t.Virtual += r.Code.Virtual
		if isKnownFailure {
			t.KnownFailures++
		}
	})
}

// A seedResult is the result of one seed. Pair is nil if real code cannot run its scenario.
type seedResult struct {
	*Pair
	scenario *plan.Plan
	err      error
}

// runSeed generates and runs the scenario of the n-th seed.
func (s *Search) runSeed(n uint64) seedResult {
	p := s.generatePlan(s.FirstSeed + sim.Seed(n))
	if CheckSupported(p) != nil {
		return seedResult{scenario: p}
	}
	both, err := s.runPlan(p)
	return seedResult{both, p, err}
}

// updateTally applies change to the tally and reports the progress.
func (s *Search) updateTally(change func(t *Tally)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	change(&s.tally)
	s.OnProgress(s.tally)
}

// shrinkAndReport shrinks a scenario that fails in a new way and passes it to OnFinding, which may end the search.
func (s *Search) shrinkAndReport(ctx context.Context, end context.CancelCauseFunc, p *plan.Plan, fails Failure) {
	f := s.shrink(ctx, p, fails)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if more, err := s.OnFinding(f); err != nil || !more {
		end(err)
	}
}

func (s *Search) runInTempDir(p *plan.Plan) (*Pair, error) {
	dir, err := os.MkdirTemp("", "gyre-code")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	return RunBoth(p, s.Model, s.Ziti, dir)
}

// shrink minimizes a scenario while it keeps failing with the same Kind, for at most s.ShrinkLimit. It drops
// directives, links and services, then rounds numbers.
func (s *Search) shrink(ctx context.Context, p *plan.Plan, failure Failure) *Finding {
	found := &Finding{Failure: failure, OriginalSteps: len(p.Steps)}
	deadline := time.Now().Add(s.ShrinkLimit)
	// The shrinker tries changes on copies of its Best scenario, and keeps those for which Fails returns true.
	shrinker := harness.Search[*plan.Plan]{
		Best: p, Clone: (*plan.Plan).Clone, Steps: func(p *plan.Plan) *[]harness.Directive { return &p.Steps },
		Over: func() bool { return time.Now().After(deadline) || ctx.Err() != nil },
		Fails: func(p *plan.Plan) (*plan.Plan, bool) {
			s.updateTally(func(t *Tally) { t.ShrinkRuns++ })
			found.ShrinkRuns++
			both, err := s.runPlan(p)
			if err != nil || both.Failure().Kind != failure.Kind {
				return nil, false
			}
			found.Failure = both.Failure()
			return p, true
		},
	}
	countLinks := func(p *plan.Plan) int { return len(p.Links) }
	dropLinks := func(p *plan.Plan, from, to int) { p.Links = slices.Delete(p.Links, from, to) }
	countServices := func(p *plan.Plan) int { return len(p.Services) - 1 } // The last one always stays.
	dropServices := func(p *plan.Plan, from, to int) { p.Services = slices.Delete(p.Services, from, to) }

	shrinker.DropSteps()
	shrinker.Drop(countLinks, dropLinks)
	shrinker.Drop(countServices, dropServices)
	shrinker.Numbers(harness.Roundings)
	found.Scenario = shrinker.Best
	// Replace the scenario's description by the failure and its kind, which SavedKinds reads back.
	found.Scenario.Story = []string{cmp.Or(found.Scenario.Name, "found") + ": " + found.Failure.Text,
		kindPrefix + failure.Kind}
	return found
}

// kindPrefix begins the comment line in which a saved scenario records its kind of failure.
const kindPrefix = "Kind: "

// Save writes the finding's scenario to dir and returns the path.
func (f *Finding) Save(dir string) (string, error) {
	path := filepath.Join(dir, "code-"+f.Scenario.Seed.String()+".txt")
	return path, errors.Join(os.MkdirAll(dir, 0o777), safefile.Replace(path, f.Scenario.String()))
}

// SavedKinds returns the kinds of failure that earlier searches saved in dir, so that a new search does not report them
// again. Each saved scenario names its kind in a comment line.
func SavedKinds(dir string) (kinds []string, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "code-*.txt"))
	for _, file := range files {
		text, readErr := os.ReadFile(file)
		err = errors.Join(err, readErr)
		for line := range strings.Lines(string(text)) {
			if kind, ok := strings.CutPrefix(line, "# "+kindPrefix); ok {
				kinds = append(kinds, strings.TrimSpace(kind))
			}
		}
	}
	return kinds, err
}
