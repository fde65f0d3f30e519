package realcode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/internal/ziti/campaign/corpus"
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
	Corpus      string // directory for findings; those that it has are only counted
	StopFirst   bool   // the first new finding ends the search

	OnProgress func(Tally)
	OnFinding  func(*campaign.Failure[*Finding]) // receives each new finding, once it is shrunk and saved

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

// generatorConfig keeps generated scenarios small, because every node is a real process.
var generatorConfig = generate.Config{Controllers: 3, Routers: 2, Services: 4, OneRelease: true}

// seedsPerCluster is how many successive seeds share a cluster. Provisioning one takes longer than running a
// scenario.
const seedsPerCluster = 20

// generatePlan generates the scenario of a seed, without the directives and settings that only the model supports.
func (s *Search) generatePlan(seed sim.Seed) *plan.Plan {
	config := generatorConfig
	config.Without = []string{"standalone"}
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

// Run runs generated scenarios on the model and on real code until the seeds or the time run out. The first scenario
// with each new kind of failure is shrunk, saved and reported; later ones are only counted.
func (s *Search) Run(ctx context.Context) (*campaign.Verdict, error) {
	if s.runPlan == nil { // Tests replace it.
		s.runPlan = s.runInTempDir
	}
	s.tally = Tally{}
	subject := &subject{Search: s, seen: map[string]bool{}}
	c := &campaign.Campaign[*Finding]{Subject: subject, Workers: s.Workers, For: s.TimeLimit}
	subject.campaign = c
	c.Found = func(f *failure) {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		s.OnFinding(f)
	}
	if s.StopFirst {
		c.StopsAt = func(finding.Finding) bool { return true }
	}
	for _, path := range SavedFiles(s.Corpus) {
		c.Files = append(c.Files, finding.Source{Path: path, Known: corpus.InCorpus})
	}
	report, err := c.Run(ctx)
	return &report.Verdict, err
}

// SavedFiles returns the files that earlier searches have saved in dir.
func SavedFiles(dir string) []string {
	paths, _ := finding.Files(dir, ".txt") // If dir cannot be read, nothing is excused.
	return slices.DeleteFunc(paths, func(path string) bool { return !strings.HasPrefix(filepath.Base(path), filePrefix) })
}

type (
	failure   = campaign.Failure[*Finding]
	runResult = campaign.Result[*Finding]
)

// A subject is a Search as package campaign sees it.
type subject struct {
	*Search
	campaign *campaign.Campaign[*Finding]
	seen     map[string]bool // the kinds of failure that have occurred
}

// Rounds implements campaign.Searcher.
func (s *subject) Rounds(context.Context) iter.Seq[campaign.Round[*Finding]] {
	return slices.Values([]campaign.Round[*Finding]{{Count: cmp.Or(s.Count, campaign.Unlimited), Run: s.runSeed}})
}

// runSeed generates and runs the scenario of the n-th seed. It skips one that real code cannot run.
func (s *subject) runSeed(n uint64) runResult {
	p := s.generatePlan(s.FirstSeed + sim.Seed(n))
	if CheckSupported(p) != nil {
		return runResult{}
	}
	both, err := s.runPlan(p)
	switch {
	case errors.As(err, new(sim.Limit)):
		return runResult{Problems: []campaign.Problem{{
			Outcome: cli.Inconclusive, Name: "seed " + p.Seed.String(), Detail: err.Error(),
			Reason: "they have reached a limit of the simulator", Remedy: "Leave out these seeds, and report them.",
		}}}
	case err != nil:
		return runResult{Err: fmt.Errorf("seed %s: %w", p.Seed, err)}
	}
	failed := both.Failure()
	return runResult{Merge: func(r *runResult) error {
		known := false
		if failed.Kind != "" {
			o := finding.Occurrence{Cause: finding.Cause{Kind: failed.Kind}}
			r.Failures = []*failure{{Occurrence: o, Case: &Finding{Scenario: p, Failure: failed}}}
			known = s.seen[failed.Kind] || s.campaign.Judge(o).State == finding.Known
			s.seen[failed.Kind] = true
		}
		s.updateTally(func(t *Tally) {
			t.Scenarios++
			t.Virtual += both.Code.Virtual
			if known {
				t.KnownFailures++
			}
		})
		return nil
	}}
}

// Unfinished implements campaign.Subject.
func (s *subject) Unfinished() []campaign.Problem {
	if s.tally.Scenarios > 0 {
		return nil
	}
	return []campaign.Problem{{
		Outcome: cli.Inconclusive, Reason: "no scenario has run to its end", Remedy: "Give the search more seeds.",
	}}
}

// Shrink implements campaign.Searcher.
func (s *subject) Shrink(ctx context.Context, f *failure, _ func()) {
	f.Case = s.shrink(ctx, f.Case.Scenario, f.Case.Failure)
}

// A saved scenario has a name with filePrefix, and records its kind of failure in a comment that begins with
// kindPrefix.
const filePrefix, kindPrefix = "code-", "Kind: "

// Path implements campaign.Searcher.
func (s *subject) Path(f *failure) string {
	return filepath.Join(s.Corpus, filePrefix+f.Case.Scenario.Seed.String()+".txt")
}

// Encode implements campaign.Searcher.
func (*subject) Encode(f *failure, _ campaign.File) (string, error) {
	return f.Case.Scenario.String(), nil
}

// Decode implements campaign.Subject. No file is replayed, since a run takes half a minute.
func (*subject) Decode(file *finding.Saved) (*Finding, error) {
	for line := range strings.Lines(file.Text) {
		if kind, ok := strings.CutPrefix(line, "# "+kindPrefix); ok {
			file.Cause = finding.Cause{Kind: strings.TrimSpace(kind)}
		}
	}
	return nil, campaign.ErrNotSelected
}

func (*subject) Replay(context.Context, *Finding) runResult                       { return runResult{NotRun: true} }
func (*subject) Around(context.Context, *Finding) (none campaign.Round[*Finding]) { return none }
func (*subject) HasCause(context.Context, *failure, finding.Cause) bool           { return false }
func (*subject) Explain(context.Context, *failure)                                {}

// updateTally applies change to the tally and reports the progress.
func (s *Search) updateTally(change func(t *Tally)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	change(&s.tally)
	s.OnProgress(s.tally)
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
	// Replace the scenario's description by the failure and its kind, which Decode reads back.
	found.Scenario.Story = []string{cmp.Or(found.Scenario.Name, "found") + ": " + found.Failure.Text,
		kindPrefix + failure.Kind}
	return found
}
