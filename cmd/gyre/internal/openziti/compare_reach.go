package openziti

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/scanner"
	"go/token"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/gitbase"
	"gyre/internal/gocmd"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/probe"
)

// An edit that changes no run is either a refactoring, or code that no run executes. This file tells them apart.

// runsOfNewSide returns the request that repeats the new side of some pairs.
func (c *comparison) runsOfNewSide(pairs []*compare.Pair) probe.Request {
	r := probe.Request{Failure: probe.Failure{Algorithm: c.algorithm.Name}, Version: c.algorithm.Version}
	for _, p := range pairs {
		r.Cases = append(r.Cases, p.Case)
	}
	return r
}

// judgeRefactoring takes the verdict from a comparison in which no run differs, unless the runs have executed some of
// the edit, or the edit leaves the code as it is.
func (c *comparison) judgeRefactoring(ctx context.Context, progress func(string), runs ...probe.Request) error {
	root, err := checkout.Root()
	if err != nil {
		return err
	}
	change, err := c.revision.Change(ctx)
	if err != nil {
		return err
	}
	change.Files = slices.DeleteFunc(change.Files, func(f *gitbase.File) bool {
		path, _ := filepath.Rel(root, change.Abs(f.Path())) // Both are absolute.
		return !slices.Contains(c.base.Files, filepath.ToSlash(path)) || hasSameCode(f)
	})
	if len(change.Files) == 0 {
		return nil
	}
	temp, err := os.MkdirTemp("", "gyre-reach")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	progress("checking whether the runs execute the edit")
	c.Reach = reach.Measure(ctx, change, &repeatedRuns{root, temp, runs})
	if r := c.Reach; r == nil || r.Err != nil || len(r.Unreached) == r.Changed {
		c.Outcome = cli.Inconclusive
	}
	return nil
}

// hasSameCode reports whether f is a Go file in which only comments and spaces have changed.
func hasSameCode(f *gitbase.File) bool {
	tokens := func(source []byte) (all []string) {
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
		for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
			all = append(all, kind.String()+text)
		}
		return all
	}
	return !f.Opaque && filepath.Ext(f.Path()) == ".go" && slices.Equal(tokens(f.Old), tokens(f.New))
}

// refactoringAdvice says what the runs show about an edit that changes none of them.
func (c *comparison) refactoringAdvice() string {
	var text strings.Builder
	c.Reach.Print(&text)
	if c.Outcome == c.Result.Outcome() {
		return text.String() + "The edit changes no run that was tried.\n"
	}
	return text.String() + "No verdict: the edit changes no run that was tried, and none is known to execute it.\n" +
		"If it is in a fix that is switched off, name that algorithm with -a.\n"
}

// repeatedRuns repeats the runs of a comparison in a probe that reports the changed statements. It implements
// reach.Subject.
type repeatedRuns struct {
	root, temp string
	runs       []probe.Request
}

func (*repeatedRuns) Go(ctx context.Context, verb string, args ...string) ([]byte, error) {
	return checkout.Go(gocmd.New(ctx, "", append([]string{verb}, args...)...))
}

// Select keeps all packages, since the change has only files of the model.
func (*repeatedRuns) Select(_ context.Context, packages []string) ([]string, error) {
	return packages, nil
}

func (x *repeatedRuns) Repeat(ctx context.Context, changed []reach.Statement) iter.Seq2[reach.Coverage, error] {
	return func(yield func(reach.Coverage, error) bool) {
		program, err := x.build(ctx, changed)
		if err != nil {
			yield(reach.Coverage{}, err)
			return
		}
		for _, request := range x.runs {
			for cases := range slices.Chunk(request.Cases, otherSample) { // The first cases often reach everything.
				request.Cases = cases
				if !yield(x.cover(ctx, program, request)) {
					return
				}
			}
		}
	}
}

// build returns the path of a probe that prints a line of a coverage profile for each statement that it executes.
func (x *repeatedRuns) build(ctx context.Context, changed []reach.Statement) (program string, err error) {
	replace := map[string]string{}
	for path, text := range reach.Instrument(changed, func(line string) string { return line }) {
		edited := filepath.Join(x.temp, fmt.Sprint(len(replace), ".go"))
		if err := os.WriteFile(edited, []byte(text), 0o666); err != nil {
			return "", err
		}
		replace[path] = edited
	}
	overlay, program := filepath.Join(x.temp, "overlay.json"), filepath.Join(x.temp, "probe.exe")
	text, _ := json.Marshal(map[string]any{"Replace": replace}) // Strings can always be encoded.
	if err := os.WriteFile(overlay, text, 0o666); err != nil {
		return "", err
	}
	_, err = checkout.Go(gocmd.New(ctx, x.root, "build", "-buildvcs=false", "-overlay", overlay, "-ldflags=-s -w",
		"-o", program, "./internal/ziti/campaign/probe/program"))
	return program, err
}

func (x *repeatedRuns) cover(ctx context.Context, program string, request probe.Request) (reach.Coverage, error) {
	input, err := json.Marshal(request)
	if err != nil {
		return reach.Coverage{}, err
	}
	var profile strings.Builder
	cmd := exec.CommandContext(ctx, program)
	cmd.Dir, cmd.Stdin, cmd.Stderr = x.root, bytes.NewReader(input), &profile
	if err := cmd.Run(); err != nil {
		return reach.Coverage{}, fmt.Errorf("the repeated runs fail: %w", err)
	}
	return reach.Coverage{Profile: profile.String()}, nil
}
