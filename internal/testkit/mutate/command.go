package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/mutation"
)

// runCommand builds the command gyre, and runs it with each mutant alone. The exit code 1, a finding, catches the
// mutant. So does a crash, which is printed as one, but not an endless loop.
func (t *trial) runCommand(ctx context.Context, args []string) error {
	program := filepath.Join(t.w.dir, "gyre.bin")
	if _, err := outputLines(ctx, t.w.clone, "go", "build", "-o", program, "./cmd/gyre"); err != nil {
		return err
	}
	start := time.Now()
	if code, err := t.exitCode(ctx, program, args, nil); err != nil || code != 0 {
		return errors.Join(fmt.Errorf("without a mutant, the command exits with %d", code), err)
	}
	limit := 5*time.Since(start) + 10*time.Second
	for _, id := range slices.Clone(t.alive) {
		limited, cancel := context.WithTimeout(ctx, limit)
		code, err := t.exitCode(limited, program, args, []int{id})
		cancel()
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		if how, isCaught := map[int]string{1: "a finding", 2: "a crash"}[code]; isCaught {
			t.alive = slices.DeleteFunc(t.alive, func(other int) bool { return other == id })
			fmt.Fprintf(t.out, "%s\n    caught by %s\n", t.mutants[id], how)
		}
	}
	return nil
}

// exitCode runs the program with some mutants on. It does so in an empty directory, where there is no corpus and no
// earlier model.
func (t *trial) exitCode(ctx context.Context, program string, args []string, on []int) (int, error) {
	dir, err := os.MkdirTemp(t.w.dir, "run")
	if err = errors.Join(err, t.w.reset(context.WithoutCancel(ctx))); err != nil {
		return 0, err
	}
	cmd := mutation.Command(ctx, program, args...)
	cmd.Dir, cmd.Env = dir, t.w.environment(on)
	if err := cmd.Run(); cmd.ProcessState == nil {
		return 0, err
	}
	reached, err := t.w.reachedMutants()
	for _, id := range reached {
		t.reached[id] = true
	}
	return cmd.ProcessState.ExitCode(), err
}
