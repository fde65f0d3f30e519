package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"gyre/internal/gocmd"
	"gyre/internal/mutantrun"
	"gyre/internal/ziti/campaign/corpus"
)

// A trial builds and runs one check with mutants. It writes only below scratch.
type trial struct {
	root, scratch string
	check         check

	shared  string          // the program with the schema
	numbers map[*mutant]int // in the schema; 0 for a mutant that needs a build of its own
	limit   time.Duration   // for a run with a mutant, which may loop without end
}

// prepare builds the program that has all of the mutants that can be switched.
func (t *trial) prepare(ctx context.Context, sets []*set) error {
	var all schema
	t.numbers = map[*mutant]int{}
	for _, s := range sets {
		for _, m := range s.mutants {
			changes, err := m.changes(t.root)
			if err == nil {
				t.numbers[m], err = all.add(changes)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", s.path, err)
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
	t.shared = filepath.Join(t.scratch, "shared")
	return t.build(ctx, all.sources(), t.shared)
}

// workDir returns the directory in which the check runs. It is in a tree that has nothing but a copy of the corpus.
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
	output, code, err := t.run(ctx, t.shared, 0, t.check.args(t.scratch))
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
	shown []byte // what the first of these commands prints with the mutant
}

// try runs the check with one mutant. A mutant that does not compile is an error.
func (t *trial) try(ctx context.Context, m *mutant) (verdict, error) {
	program := t.shared
	if t.numbers[m] == 0 {
		changes, err := m.changes(t.root)
		if err != nil {
			return verdict{}, err
		}
		sources := map[string]string{}
		for name, c := range changes {
			sources[name] = c.after
		}
		program = filepath.Join(t.scratch, "single")
		if err := t.build(ctx, sources, program); err != nil {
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
	output, code, err := t.run(limited, program, t.numbers[m], t.check.args(dir))
	switch finding := t.check.finding(output); {
	case ctx.Err() != nil:
		return verdict{}, ctx.Err()
	case limited.Err() != nil:
		return verdict{detail: fmt.Sprintf("stopped after %v", t.limit.Round(time.Second))}, nil
	case err != nil || code == 0:
		return verdict{}, err
	case code != 1 || finding == "":
		return verdict{detail: fmt.Sprintf("exit code %d without a finding", code)}, nil
	default:
		v := verdict{caught: true, detail: finding}
		return v, t.follow(ctx, &v, output, program, t.numbers[m])
	}
}

// follow runs the commands in the output of a check that has caught a mutant, with the mutant and without it.
func (t *trial) follow(ctx context.Context, v *verdict, output []byte, program string, number int) error {
	if t.check.commands == nil {
		return nil
	}
	for _, args := range t.check.commands(output) {
		shown, with, err := t.run(ctx, program, number, args)
		if err != nil {
			return err
		}
		clean, without, err := t.run(ctx, t.shared, 0, args)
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

// build compiles the check's program with some files replaced or added. The repository stays as it is.
func (t *trial) build(ctx context.Context, sources map[string]string, program string) error {
	replace := map[string]string{}
	for name, text := range sources {
		file := filepath.Join(t.scratch, strconv.Itoa(len(replace))+".go")
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			return err
		}
		replace[filepath.Join(t.root, name)] = file
	}
	overlay := filepath.Join(t.scratch, "overlay.json")
	data, _ := json.Marshal(map[string]any{"Replace": replace}) // Maps of strings cannot fail.
	if err := os.WriteFile(overlay, data, 0o666); err != nil {
		return err
	}
	cmd := gocmd.New(ctx, t.root, t.check.build...)
	cmd.Args = append(cmd.Args, "-overlay", overlay, "-buildvcs=false", "-ldflags=-s -w", "-o", program, t.check.pkg)
	if _, err := cmd.Output(); err != nil {
		return fmt.Errorf("the build fails:\n%w", err)
	}
	return nil
}

// run runs a program with the mutant of the given number switched on, and returns its output and exit code.
func (t *trial) run(ctx context.Context, program string, number int, args []string) ([]byte, int, error) {
	cmd := mutantrun.Command(ctx, program, args...)
	cmd.Dir = t.workDir()
	cmd.Env = append(os.Environ(), switchVariable+"="+strconv.Itoa(number))
	output, err := cmd.CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return output, exit.ExitCode(), nil
	}
	return output, 0, err
}
