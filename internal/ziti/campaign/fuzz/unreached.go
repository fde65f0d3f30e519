package fuzz

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign/blame"
	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/gitbase"
	"gyre/internal/gocmd"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/model"
	"gyre/sim"
)

// The limits on the runs that measure coverage.
const (
	// A sample reaches most statements. It is tried before the whole campaign is repeated, and with each other release.
	sampleSeeds = 100
	sampleTime  = 10 * time.Second
	repeatTime  = 30 * time.Second // for the seeds of the whole campaign
)

// A repetition repeats a campaign with a Gyre that is built from the working tree, with counters of coverage. It is the
// reach.Subject of the model.
type repetition struct {
	config *Config
	result *Result
	root   string // of the checkout
	temp   string
}

// MeasureReach sets r.Reach if the campaign, whose configuration is c, has passed. For a changed statement that it has
// not reached, the report names the newest other release that executes it. commandFor returns the user's command with
// such a release.
func (r *Result) MeasureReach(ctx context.Context, c *Config, base *gitbase.Base, commandFor func(string) string) {
	if r.Verdict.Outcome() != cli.Holds {
		return
	}
	root, rootErr := checkout.Root()
	change, changeErr := base.Change(ctx)
	temp, tempErr := os.MkdirTemp("", "gyre-reach")
	defer os.RemoveAll(temp)
	if err := cmp.Or(rootErr, changeErr, tempErr); err != nil {
		r.Reach = &reach.Report{Err: err}
		return
	}
	x := &repetition{config: c, result: r, root: root, temp: temp}
	r.Reach = reach.Measure(ctx, change, x)
	if r.Reach == nil {
		return
	}
	for _, a := range c.otherReleases() {
		other := *c
		other.Algorithms, other.Holds = []model.Algorithm{a}, model.Algorithm{}
		runs := func(yield func(reach.Coverage, error) bool) { yield(x.run(ctx, &other, sampleSeeds, sampleTime)) }
		if err := r.Reach.Try(a.Name, commandFor(a.Name), runs); err != nil && ctx.Err() == nil {
			c.remark(cli.Advice, "it is not known whether %s executes the change: %v", a.Name, err)
		}
	}
}

// otherReleases returns the algorithms that the campaign does not run: the releases, newest first, and then the
// proposals.
func (c *Config) otherReleases() []model.Algorithm {
	all := model.Algorithms()
	slices.Reverse(all)
	return slices.DeleteFunc(append(all, model.NextAlgorithm(), model.GossipAlgorithm()), func(a model.Algorithm) bool {
		_, isRun := c.algorithm(a.Name)
		return isRun
	})
}

// Go implements reach.Subject.
func (x *repetition) Go(ctx context.Context, verb string, args ...string) ([]byte, error) {
	return x.goIn(ctx, "", append([]string{verb}, args...)...)
}

func (x *repetition) goIn(ctx context.Context, dir string, args ...string) ([]byte, error) {
	out, err := checkout.Go(gocmd.New(ctx, dir, args...))
	if err != nil {
		return nil, fmt.Errorf("go %s: %w", args[0], err)
	}
	return out, nil
}

// Select returns the packages that generate, run and check a scenario.
func (x *repetition) Select(ctx context.Context, packages []string) ([]string, error) {
	out, err := x.goIn(ctx, x.root, "list", "-deps", "./scenarios/play", "./scenarios/generate")
	used := strings.Fields(string(out))
	return slices.DeleteFunc(slices.Clone(packages), func(path string) bool { return !slices.Contains(used, path) }), err
}

func (x *repetition) program() string { return filepath.Join(x.temp, "gyre.exe") } // Windows needs the extension.

// Repeat implements reach.Subject. A run is a function of its seed, so the counters do not change it. Those of
// the go command suffice, since the model never waits, nor panics in a campaign that passes.
func (x *repetition) Repeat(ctx context.Context, changed []reach.Statement) iter.Seq2[reach.Coverage, error] {
	return func(yield func(reach.Coverage, error) bool) {
		if err := x.build(ctx, changed); err != nil {
			yield(reach.Coverage{}, err)
			return
		}
		if x.result.Seeds > sampleSeeds && !yield(x.run(ctx, x.config, sampleSeeds, sampleTime)) {
			return
		}
		yield(x.run(ctx, x.config, x.result.Seeds, repeatTime, x.savedRuns()...))
	}
}

// build builds the program, with counters in the packages of the statements.
func (x *repetition) build(ctx context.Context, changed []reach.Statement) error {
	// Only a main package that has counters itself writes any.
	_, err := x.goIn(ctx, x.root, "build", "-buildvcs=false", "-ldflags=-s -w", "-covermode=set",
		"-coverpkg=./cmd/gyre,"+strings.Join(reach.PackagesOf(changed), ","), "-o", x.program(), "./cmd/gyre")
	return err
}

// savedRuns returns the flags with which a campaign also makes the other runs of this one: the regression tests, and
// the fixed scenarios of the baseline.
func (x *repetition) savedRuns() (flags []string) {
	absolute := func(path string) string {
		path, _ = filepath.Abs(path) // Without a working directory, git has failed already.
		return path
	}
	for _, path := range append(slices.Clip(x.config.Known), x.config.Corpus) {
		flags = append(flags, "--known", absolute(path))
	}
	if x.result.Baseline == nil {
		return append(flags, "--baseline", "none")
	}
	return append(flags, "--baseline", absolute(x.result.Baseline.Path))
}

// run has the program with counters run the first seeds of a campaign's shard, within a time limit.
func (x *repetition) run(
	ctx context.Context, c *Config, seeds uint64, limit time.Duration, flags ...string,
) (reach.Coverage, error) {
	dir, err := os.MkdirTemp(x.temp, "")
	if err != nil {
		return reach.Coverage{}, err
	}
	shards := max(c.Shards, 1)
	flags = append(flags, "--for", limit.String(), "--shard", fmt.Sprintf("%d/%d", max(c.Shard, 1), shards),
		"--seeds", fmt.Sprintf("%s..%s", c.First, c.First+sim.Seed(max(seeds, 1)*uint64(shards)-1)))
	out, err := x.runCampaign(ctx, c, dir, flags)
	if err != nil {
		return reach.Coverage{}, fmt.Errorf("with counters, %w", err)
	}
	var totals struct{ Seeds uint64 }
	if json.Unmarshal(out[bytes.LastIndexByte(bytes.TrimSpace(out), '\n')+1:], &totals) != nil {
		return reach.Coverage{}, errors.New("with counters, gyre fuzz --json has printed no result")
	}
	profile := filepath.Join(dir, "profile")
	if _, err := x.goIn(ctx, x.root, "tool", "covdata", "textfmt", "-i", dir, "-o", profile); err != nil {
		return reach.Coverage{}, err
	}
	text, err := os.ReadFile(profile)
	return reach.Coverage{Profile: string(text), Repeated: totals.Seeds, Seeds: x.result.Seeds}, err
}

// runCampaign has the program run a campaign like c in the directory dir, with more flags. It returns the output, which
// is JSON. Any verdict is a result.
func (x *repetition) runCampaign(ctx context.Context, c *Config, dir string, flags []string) ([]byte, error) {
	h, scenario := c.header(), ""
	if c.Scenario != nil {
		scenario = filepath.Join(dir, "scenario.txt")
		if err := os.WriteFile(scenario, []byte(h.Text), 0o666); err != nil {
			return nil, err
		}
	}
	args := []string{"fuzz", "--json", "--no-shrink", "--corpus=found", fmt.Sprint("--workers=", c.Workers),
		"--strategy=" + c.Strategy, fmt.Sprint("--fault-free=", h.FaultFree)}
	for _, flag := range [][2]string{
		{"--algorithm", strings.Join(h.Algorithms, ",")}, {"--holds", h.Holds}, {"--scenario", scenario},
		{"--leave-out", strings.Join(h.Without, ",")}, {"--set", strings.Join(h.Set, ",")},
	} {
		if flag[1] != "" {
			args = append(args, flag[:]...)
		}
	}
	var problems bytes.Buffer
	cmd := exec.CommandContext(ctx, x.program(), append(args, flags...)...)
	cmd.Dir, cmd.Stderr = dir, &problems
	// What it finds is ignored, and so needs no guilty hunks.
	cmd.Env = append(cmd.Environ(), "GOCOVERDIR="+dir, blame.LimitVariable+"=0")
	output, err := cmd.Output()
	const exitBadUsage, exitInternalError = 2, 4
	if code := cmd.ProcessState.ExitCode(); code < 0 || code == exitBadUsage || code > exitInternalError {
		return nil, fmt.Errorf("gyre fuzz fails: %s", gocmd.FirstProblem(problems.String()+"\n"+err.Error()))
	}
	return output, nil
}
