package guilty

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"gyre/internal/campaign/blame"
	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gocmd"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/deciding"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/probe"
	"gyre/sim"
)

// A builder builds the probe once for each subset.
type builder struct {
	root     string // of the checkout
	temp     string // empty until the first build
	programs map[*gitbase.Subset]program
}

// A program is the probe with one version of the model.
type program struct {
	path string
	dir  string // in which it runs, and finds the source
	err  error
}

func (b *builder) close() {
	if b.temp != "" {
		_ = os.RemoveAll(b.temp) // leftover temporary files do no harm
	}
}

func (b *builder) programOf(ctx context.Context, s *gitbase.Subset) program {
	p, ok := b.programs[s]
	if !ok {
		p.dir = b.root
		p.path, p.err = b.build(ctx, s)
		b.programs[s] = p
	}
	return p
}

func (b *builder) build(ctx context.Context, s *gitbase.Subset) (path string, err error) {
	if b.temp == "" {
		if b.temp, err = os.MkdirTemp("", "gyre-hunks"); err != nil {
			return "", err
		}
	}
	dir, err := os.MkdirTemp(b.temp, "")
	if err != nil {
		return "", err
	}
	overlay, err := s.Overlay(dir)
	if err != nil {
		return "", err
	}
	path = filepath.Join(dir, "probe.exe") // Windows needs the extension, and others do not mind it.
	// This overlay replaces one in GOFLAGS. Without symbols, linking takes half the time.
	build := gocmd.New(ctx, b.root, "build", "-buildvcs=false", "-overlay", overlay, "-ldflags=-s -w", "-o", path,
		"./internal/ziti/campaign/probe/program")
	if _, err := checkout.Go(build.With("GOTMPDIR=" + dir)); err != nil {
		return "", fmt.Errorf("it does not build: %w", err)
	}
	return path, nil
}

func (p program) ask(ctx context.Context, request probe.Request) (reply probe.Reply, err error) {
	input, err := json.Marshal(request)
	if err = errors.Join(err, p.err); err != nil {
		return reply, err
	}
	var problems bytes.Buffer
	c := exec.CommandContext(ctx, p.path)
	c.Dir, c.Stdin, c.Stderr = p.dir, bytes.NewReader(input), &problems
	output, err := c.Output()
	if err != nil {
		return reply, errors.New(gocmd.FirstProblem(problems.String() + "\n" + err.Error()))
	}
	return reply, json.Unmarshal(output, &reply)
}

// A failure is a failure of the model as package blame sees it.
type failure struct {
	*explanation.Failure
	builder   *builder
	described probe.Failure // zero until the first build
	// compared, unless it is nil, is the run that fails. It is then judged as in a comparison.
	compared *compare.Case
}

// Name implements blame.Case.
func (f *failure) Name() string { return f.File }

// Key implements blame.Case.
func (f *failure) Key() string { return fmt.Sprintln(f.Algorithm, f.Sign, f.Limits, f.Plan) }

// Build implements blame.Case.
func (f *failure) Build(ctx context.Context, s *gitbase.Subset) (_ rerun.Version, err error) {
	if f.described.Algorithm == "" {
		if f.described, err = describe(f.Failure); err != nil {
			return nil, err
		}
	}
	p := f.builder.programOf(ctx, s)
	return &version{failure: f, program: p}, p.err
}

// A version runs a failure with one program.
type version struct {
	*failure
	program program
	runs    int
}

// Work implements rerun.Version.
func (v *version) Work() time.Duration { return time.Duration(v.runs) * 20 * time.Millisecond }

func (v *version) count(ctx context.Context, runs ...probe.Run) (rerun.Tally, error) {
	v.runs += len(runs)
	if v.compared != nil {
		return v.countCompared(ctx, runs)
	}
	reply, err := v.program.ask(ctx, probe.Request{Failure: v.described, Runs: runs})
	return reply.Outcomes, err
}

func (v *version) countCompared(ctx context.Context, runs []probe.Run) (tally rerun.Tally, err error) {
	request := probe.Request{Failure: v.described, Version: v.Version}
	for _, run := range runs {
		c := *v.compared
		c.Seed = run.Seed
		request.Cases = append(request.Cases, c)
	}
	reply, err := v.program.ask(ctx, request)
	for _, o := range reply.Observations {
		tally[probe.OutcomeOf(o.Fails(v.Sign), o.Passes(v.Sign))]++
	}
	return tally, err
}

// Replay implements rerun.Version.
func (v *version) Replay(ctx context.Context) (rerun.Outcome, error) {
	tally, err := v.count(ctx, probe.Run{Seed: v.Plan.Seed})
	return tally.Outcome(), err
}

// Around implements rerun.Version.
func (v *version) Around(ctx context.Context) (rerun.Outcome, error) {
	var runs []probe.Run
	for n := range sim.Seed(judge.SeedsAround) {
		runs = append(runs, probe.Run{Seed: v.Plan.Seed + 1 + n, Single: true})
	}
	tally, err := v.count(ctx, runs...)
	return tally.Outcome(), err
}

// Sample implements rerun.Version. The first seeds also vary the times of the scenario, which gives an old bug its
// chance on the base. The later ones keep them, for a failure that needs its exact times.
func (v *version) Sample(ctx context.Context, from, to int) (rerun.Tally, error) {
	var runs []probe.Run
	for n := from; n < to; n++ {
		seed := blame.FirstFreshSeed + sim.Seed(n)
		runs = append(runs, probe.Run{Seed: seed, Retime: n < blame.DecisiveSeeds, Single: true})
	}
	return v.count(ctx, runs...)
}

// FirstDifference implements blame.Differ.
func (f *failure) FirstDifference(
	ctx context.Context, with, without *gitbase.Subset, hunks []finding.Hunk,
) *finding.Event {
	return f.builder.eventOfEdit(ctx, f.described, f.builder.programOf(ctx, with), without, hunks)
}

// eventOfEdit returns the event in which the run of a failure in a program first differs from that in a subset. It
// returns nil if one of them cannot be run.
func (b *builder) eventOfEdit(
	ctx context.Context, f probe.Failure, with program, without *gitbase.Subset, hunks []finding.Hunk,
) *finding.Event {
	request := probe.Request{Failure: f, Steps: true}
	failing, err := with.ask(ctx, request)
	passing, otherErr := b.programOf(ctx, without).ask(ctx, request)
	if err != nil || otherErr != nil {
		return nil
	}
	return deciding.ForEdit(failing.Steps, passing.Steps, hunks, func(p deciding.Place) deciding.Place {
		if line, text, isChanged := without.Line(filepath.Join(b.root, p.File), p.Line); isChanged {
			p.Line, p.Code = line, strings.TrimSpace(text)
		}
		return p
	})
}
