package fuzz

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gyre/internal/campaign/rerun"
	"gyre/internal/gocmd"
	"gyre/internal/parallel"
	"gyre/internal/shard"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/sim"
)

// A Base is Gyre as it is at the base of a change. The model is part of Gyre, so the base is another executable. It is
// used only through commands and formats that released revisions have.
type Base struct {
	// Build returns the path of the executable, which it may put into the empty directory dir. It is called at most once,
	// and only if there is a new finding. An error is a clause that says why there is no such executable.
	Build func(ctx context.Context, dir string) (string, error)
}

// BuildIn returns a Base that is built from the sources of Gyre. copyOf returns where a directory of the working tree
// is in a copy of the base.
func BuildIn(copyOf func(ctx context.Context, path string) (string, error)) *Base {
	return &Base{Build: func(ctx context.Context, dir string) (string, error) {
		root, err := checkout.Root()
		if err != nil {
			return "", err
		}
		sources, err := copyOf(ctx, root)
		if err != nil {
			return "", err
		}
		if !checkout.IsRoot(sources) {
			return "", errors.New("it has no cmd/gyre")
		}
		program := filepath.Join(dir, "gyre.exe") // Windows needs the extension, and others do not mind it.
		build := gocmd.New(ctx, sources, "build", "-buildvcs=false", "-o", program, "./cmd/gyre")
		if _, err := checkout.Go(build); err != nil {
			return "", fmt.Errorf("it does not build: %w", err)
		}
		return program, nil
	}}
}

// A comparer is the campaign.Base of one campaign. Its findings share the executable and the sampled seeds.
type comparer struct {
	config *Config

	mu      sync.Mutex // held while the base is built or a batch of seeds runs, so that neither is done twice
	dir     string     // for temporary files; empty until the base is needed
	program string
	env     []string    // additions to its environment
	err     error       // why the base cannot be used
	samples [][2]causes // by seed, from the first of the campaign: those of the change and those of the base

	rises map[int][]baseline.Rise // of the base above the baseline, by the number of seeds that it has searched
}

// causes are those of the violations of one seed.
type causes []string

func causesOf(violations []attribution.Violation) (all causes) {
	for _, v := range violations {
		all = append(all, v.Cause())
	}
	return all
}

func (c *comparer) close() {
	if c.dir != "" {
		_ = os.RemoveAll(c.dir) // leftover temporary files do no harm
	}
}

// Open implements campaign.Base.
func (c *comparer) Open(ctx context.Context, f *failure) (change, base rerun.Version, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.build(ctx); err != nil {
		return nil, nil, err
	}
	e, err := c.config.entryOf(f.Case)
	cause := f.Case.Cause()
	if test := f.Case.test; test != nil {
		e, cause = test.Entry, f.Cause.Kind
		if e.Limits != "" {
			err = errors.New("its test is about a limit, and not a property")
		}
	}
	return &version{c, 0, e, cause}, &version{c, 1, e, cause}, err
}

// build builds the base, unless that has been tried. The caller holds c.mu.
func (c *comparer) build(ctx context.Context) error {
	if c.dir == "" && c.err == nil {
		c.dir, c.err = os.MkdirTemp("", "gyre-fuzz-base")
		if c.err == nil {
			c.program, c.err = c.config.Base.Build(ctx, c.dir)
		}
	}
	return c.err
}

// run runs a command of the base and returns its output. Any verdict is a result, since the output says what it is.
func (c *comparer) run(ctx context.Context, args ...string) ([]byte, error) {
	const exitBadUsage, exitInternalError = 2, 4
	var problems bytes.Buffer
	cmd := exec.CommandContext(ctx, c.program, args...)
	cmd.Dir, cmd.Stderr = c.dir, &problems
	cmd.Env = append(cmd.Environ(), c.env...)
	output, err := cmd.Output()
	if code := cmd.ProcessState.ExitCode(); code < 0 || code == exitBadUsage || code > exitInternalError {
		return nil, fmt.Errorf("its gyre %s fails: %s", args[0], gocmd.FirstProblem(problems.String()+"\n"+err.Error()))
	}
	return output, nil
}

// batchSizes are the sizes of the batches in which seeds are sampled. They end where the campaign compares the rates,
// and the last is repeated. None is so large that its seeds would mutate the scenarios of earlier ones.
var batchSizes = []int{25, 75, 100}

// sample returns the causes of the n-th seed on the change and on the base.
func (c *comparer) sample(ctx context.Context, n int) ([2]causes, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for done := len(c.samples); done <= n && c.err == nil; done = len(c.samples) {
		size, end := 0, 0
		for _, size = range batchSizes {
			end += size
			if done < end {
				break
			}
		}
		c.err = c.sampleBatch(ctx, c.config.First+sim.Seed(done), size)
	}
	if c.err != nil {
		return [2]causes{}, c.err
	}
	return c.samples[n], nil
}

// sampleBatch runs count seeds on the base and on the change, and appends their causes to c.samples.
func (c *comparer) sampleBatch(ctx context.Context, first sim.Seed, count int) error {
	base, err := c.fuzzBase(ctx, first, count)
	if err != nil {
		return err
	}
	type sampled struct {
		record seedRecord
		err    error
	}
	i := 0
	for change := range parallel.Each(count, func(i int) sampled {
		runs, err := c.config.runSeed(first+sim.Seed(i), nil)
		return sampled{runs.record(), err}
	}) {
		if err := errors.Join(change.err, ctx.Err()); err != nil {
			return err
		}
		c.samples = append(c.samples, [2]causes{causesOf(change.record.Violations), causesOf(base[i].Violations)})
		i++
	}
	return nil
}

// fuzzBase has the base run a campaign like this one, but of other seeds, and returns the records of its journal.
func (c *comparer) fuzzBase(ctx context.Context, first sim.Seed, count int) ([]seedRecord, error) {
	// All batches share a corpus, so that the base saves each of its findings only once.
	dir := filepath.Join(c.dir, "found")
	if _, err := c.runCampaign(ctx, dir, first, count); err != nil {
		return nil, err
	}
	j, err := FindJournal(dir, shard.Shard{})
	if err != nil || j.Seeds != count || j.header.First != first {
		return nil, errors.New("its gyre fuzz has not finished the seeds that it was given")
	}
	return j.seeds, nil
}

// runCampaign has the base run seeds with the flags of this campaign and the given ones, and with the corpus dir. It
// returns the output, which is JSON.
func (c *comparer) runCampaign(
	ctx context.Context, dir string, first sim.Seed, count int, flags ...string,
) ([]byte, error) {
	config, h := c.config, c.config.header()
	args := []string{"fuzz", "--json", "--no-shrink", "--corpus", dir, "--workers", strconv.Itoa(config.Workers),
		"--seeds", fmt.Sprintf("%s..%s", first, first+sim.Seed(count-1)), "--strategy", config.Strategy,
		"--fault-free=" + strconv.FormatBool(h.FaultFree)}
	scenario := ""
	if config.Scenario != nil {
		scenario = filepath.Join(c.dir, "scenario.txt")
		if err := os.WriteFile(scenario, []byte(h.Text), 0o666); err != nil {
			return nil, err
		}
	}
	for _, flag := range [][2]string{
		{"--algorithm", strings.Join(h.Algorithms, ",")}, {"--holds", h.Holds}, {"--scenario", scenario},
		{"--leave-out", strings.Join(h.Without, ",")}, {"--set", strings.Join(h.Set, ",")},
	} {
		if flag[1] != "" {
			args = append(args, flag[:]...)
		}
	}
	return c.run(ctx, append(args, flags...)...)
}

// A version runs one finding on the base, or samples it on the change.
type version struct {
	*comparer
	side  int // the index into a sample
	entry *corpusfile.Entry
	cause string
}

// Sample implements rerun.Version.
func (c *version) Sample(ctx context.Context, from, to int) (rerun.Tally, error) {
	return rerun.Each(ctx, from, to, func(n int) (rerun.Outcome, error) {
		s, err := c.sample(ctx, n)
		return c.outcomeOf(s[c.side]), err
	})
}

func (c *version) outcomeOf(seen causes) rerun.Outcome {
	switch {
	case slices.Contains(seen, c.cause):
		return rerun.Fail
	case len(seen) == 0:
		return rerun.Pass
	}
	return rerun.Unresolved
}

// Replay implements rerun.Version.
func (c *version) Replay(ctx context.Context) (rerun.Outcome, error) {
	return c.replayOnBase(ctx, c.entry.Plan.Seed)
}

// Around implements rerun.Version.
func (c *version) Around(ctx context.Context) (rerun.Outcome, error) {
	return rerun.UntilFailure(corpus.SeedsAround, func(n int) (rerun.Outcome, error) {
		return c.replayOnBase(ctx, c.entry.Plan.Seed+1+sim.Seed(n))
	})
}

// replayOnBase runs the scenario of the finding on the base, with the given seed. The replay of a recording does not
// say whether the run has other violations, so it never counts as a pass.
func (c *version) replayOnBase(ctx context.Context, seed sim.Seed) (rerun.Outcome, error) {
	dir, err := os.MkdirTemp(c.dir, "replay")
	if err != nil {
		return rerun.Unresolved, err
	}
	e := *c.entry
	e.Plan, e.Seed, e.Notes = reseed(e.Plan, seed), seed.String(), nil
	e.Version = corpusfile.Version // Every base reads recordings.
	path, nothingKnown := filepath.Join(dir, "finding"+corpus.Extension), filepath.Join(dir, "known")
	if err := errors.Join(os.WriteFile(path, []byte(e.String()), 0o666), os.Mkdir(nothingKnown, 0o777)); err != nil {
		return rerun.Unresolved, err
	}
	// A replay takes the evidence and the class of a cause from the file, so the base must first write its own there.
	r, err := c.replay(ctx, "--update", path)
	if err != nil || r.Status != "as recorded" && r.Status != "updated" {
		return rerun.Unresolved, err
	}
	r, err = c.replay(ctx, "--known", nothingKnown, path) // This has it attribute the violation.
	return c.outcomeOf(causes{r.Cause}), err
}

// replayed is what a comparison needs of a line of gyre replay --json.
type replayed struct{ Status, Cause string }

func (c *version) replay(ctx context.Context, args ...string) (r replayed, err error) {
	output, err := c.run(ctx, append([]string{"replay", "--json"}, args...)...)
	if err == nil && json.Unmarshal(output, &r) != nil {
		err = errors.New("its gyre replay --json has printed no result")
	}
	return r, err
}
