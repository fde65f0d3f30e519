package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"gyre/internal/gocmd"
	"gyre/internal/mutation"
	"gyre/internal/ziti/campaign/corpus"
)

// A trial builds and runs one check with mutants. It writes only below scratch.
type trial struct {
	root, scratch string
	check         check

	schema  mutation.Schema
	shared  string          // the program with the schema
	numbers map[*mutant]int // in the schema, which lacks the mutants that need a build of their own
	limit   time.Duration   // for a run with a mutant, which may loop without end
}

// prepare builds the program that has all of the mutants that can be switched.
func (t *trial) prepare(ctx context.Context, sets []*set) error {
	t.numbers = map[*mutant]int{}
	for _, s := range sets {
		for _, m := range s.mutants {
			edits, err := m.switched(t.root)
			if err != nil {
				return fmt.Errorf("%s: %w", s.path, err)
			}
			if edits != nil {
				t.numbers[m] = len(t.schema)
				t.schema = append(t.schema, edits)
			}
		}
	}
	if err := os.MkdirAll(t.workDir(), 0o777); err != nil {
		return err
	}
	err := copyWithoutTests(filepath.Join(t.root, corpus.Dir), filepath.Join(t.scratch, "root", corpus.Dir))
	if err != nil {
		return err
	}
	for _, dir := range t.check.inputs {
		if err := os.CopyFS(filepath.Join(t.scratch, "root", dir), os.DirFS(filepath.Join(t.root, dir))); err != nil {
			return err
		}
	}
	t.shared = filepath.Join(t.scratch, "shared")
	return t.build(ctx, t.schema.Sources(), t.shared)
}

// workDir returns the directory in which the check runs. It is in a tree that has only the corpus and the inputs.
func (t *trial) workDir() string { return filepath.Join(t.scratch, "root", t.check.dir) }

// copyWithoutTests copies a corpus, except for its regression tests. Some of those were found with mutants, and would
// catch them and their like before the search that is to be measured has begun.
func copyWithoutTests(from, to string) error {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	paths, err := filepath.Glob(filepath.Join(to, "*.trace"))
	if err != nil {
		return err
	}
	for _, path := range paths {
		e, err := corpus.Read(path)
		if err == nil && e.IsTest() {
			err = os.Remove(path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// control checks that the program passes with all mutants off. Otherwise it would seem to catch every one of them.
func (t *trial) control(ctx context.Context) error {
	start := time.Now()
	output, code, err := t.run(ctx, t.shared, nil, t.check.args(t.scratch))
	if err == nil && code != 0 {
		err = fmt.Errorf("the check fails without a mutant (exit code %d):\n%s", code, output)
	}
	// The margin is wide, so that shrinking or a busy machine is not mistaken for an endless loop.
	t.limit = 5*time.Since(start) + 2*time.Minute
	return err
}

// A verdict says whether a check has caught a mutant, and how, or how else it has ended.
type verdict struct {
	caught bool
	detail string
	// wrong says which of the printed commands does not tell the mutant from the unchanged source, or is empty.
	wrong string
	shown []byte // what the first of these commands prints with the mutant, or a check that fails without a finding
}

// try runs the check with one mutant. A mutant that does not compile is an error.
func (t *trial) try(ctx context.Context, m *mutant) (verdict, error) {
	program := t.shared
	if _, isSwitched := t.numbers[m]; !isSwitched {
		program = filepath.Join(t.scratch, "single")
		if err := t.buildAlone(ctx, m, program); err != nil {
			return verdict{}, fmt.Errorf("%s: %w", m.name, err)
		}
	}
	limited, cancel := context.WithTimeout(ctx, t.limit)
	defer cancel()
	// What one mutant has saved must not be known to the run with the next.
	dir, err := os.MkdirTemp(t.scratch, "run")
	if err != nil {
		return verdict{}, err
	}
	defer os.RemoveAll(dir)
	output, code, err := t.run(limited, program, m, t.check.args(dir))
	switch finding := t.check.finding(output); {
	case ctx.Err() != nil:
		return verdict{}, ctx.Err()
	case limited.Err() != nil:
		return verdict{detail: fmt.Sprintf("stopped after %v", t.limit.Round(time.Second))}, nil
	case err != nil || code == 0:
		return verdict{}, err
	case code != 1 || finding == "":
		return verdict{detail: fmt.Sprintf("exit code %d without a finding", code), shown: output}, nil
	default:
		v := verdict{caught: true, detail: finding}
		return v, t.follow(ctx, &v, output, program, m)
	}
}

// follow runs the commands in the output of a check that has caught a mutant, with the mutant and without it.
func (t *trial) follow(ctx context.Context, v *verdict, output []byte, program string, m *mutant) error {
	if t.check.commands == nil {
		return nil
	}
	for _, args := range t.check.commands(output) {
		shown, with, err := t.run(ctx, program, m, args)
		if err != nil {
			return err
		}
		clean, without, err := t.run(ctx, t.shared, nil, args)
		if err != nil {
			return err
		}
		if v.shown == nil {
			v.shown = shown
		}
		if with != 1 || without != 0 {
			v.wrong = fmt.Sprintf("%q exits with %d with the mutant and %d without, want 1 and 0:\n%s",
				args, with, without, clean)
		}
	}
	return nil
}

// buildAlone compiles the check's program with one mutant, which has no switch.
func (t *trial) buildAlone(ctx context.Context, m *mutant, program string) error {
	changes, err := m.changes(t.root)
	if err != nil {
		return err
	}
	sources := map[string]string{}
	for name, c := range changes {
		sources[name] = c.after
	}
	return t.build(ctx, sources, program)
}

// build compiles the check's program with some files replaced or added. The repository stays as it is.
func (t *trial) build(ctx context.Context, sources map[string]string, program string) error {
	files := map[string]string{}
	for name, text := range sources {
		files[filepath.Join(t.root, name)] = text
	}
	overlay, err := gocmd.WriteOverlay(t.scratch, "", files)
	if err != nil {
		return err
	}
	cmd := gocmd.New(ctx, t.root, t.check.build...)
	cmd.Args = append(cmd.Args, "-overlay", overlay, "-buildvcs=false", "-ldflags=-s -w", "-o", program, t.check.pkg)
	if _, err := cmd.Output(); err != nil {
		return fmt.Errorf("the build fails:\n%w", err)
	}
	return nil
}

// run runs a program with the mutant m switched on, or none if it is nil, and returns its output and exit code.
func (t *trial) run(ctx context.Context, program string, m *mutant, args []string) ([]byte, int, error) {
	cmd := mutation.Command(ctx, program, args...)
	cmd.Dir = t.workDir()
	var on []int
	if number, ok := t.numbers[m]; ok {
		on = []int{number}
	}
	cmd.Env = append(os.Environ(), t.schema.Env(on, "")...) // This process may itself run with mutants.
	// The files record what a plain go test catches. A night would give rapid other examples.
	cmd.Env = append(cmd.Env, "GYRE_NIGHT=")
	output, err := cmd.CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return output, exit.ExitCode(), nil
	}
	return output, 0, err
}
