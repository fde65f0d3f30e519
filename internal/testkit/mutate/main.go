// Mutate measures how many small mistakes "go test ./..." catches. Run it in the root of the repository:
//
//	go run ./internal/testkit/mutate -n 50 -seed 1
//
// It draws mutants uniformly from all places in the committed product code, and tests them in a temporary clone. To
// avoid a compilation for each mutant, it compiles all of them into the code at once, each behind a switch (mutant
// schemata; Untch, Offutt and Harrold, 1993). A run with all switches off must pass, and records which tests reach
// which mutant. Each mutant then runs against those tests only. The patched standard library cannot import the switch,
// so its mutants are compiled one by one.
//
// A mutant that does not change the program's behaviour counts as a survivor, so the score is a lower bound.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
)

func main() {
	n := flag.Int("n", 50, "number of mutants")
	seed := flag.Uint64("seed", 1, "seed of the sample")
	minimum := flag.Int("min", 0, "fail if fewer than this `percent` of the mutants are caught")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := measure(ctx, *n, *seed, *minimum)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutate:", err)
		os.Exit(1)
	}
}

// measure tests a sample of n mutants and prints a line for each, then the share that was caught.
func measure(ctx context.Context, n int, seed uint64, minimum int) error {
	if n < 1 {
		return fmt.Errorf("-n is %d: want at least one mutant", n)
	}
	dir, err := os.MkdirTemp("", "gyre-mutate-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	w, err := newWorkspace(ctx, dir)
	if err != nil {
		return err
	}
	all, err := w.listMutants(ctx)
	if err != nil {
		return err
	}
	mutants := sample(all, n, rand.New(rand.NewPCG(seed, 0)))
	fmt.Printf("%d of %d possible mutants, seed %d\n", len(mutants), len(all), seed)
	if err := w.prepare(ctx, mutants); err != nil {
		return err
	}
	caught := 0
	for id, m := range mutants {
		result, err := w.test(ctx, id, m)
		if err != nil {
			return err
		}
		if result.caughtBy != "" {
			caught++
		}
		fmt.Printf("%s\n    %s\n", m, result)
	}
	fmt.Printf("caught %d of %d (%d%%)\n", caught, len(mutants), 100*caught/len(mutants))
	if 100*caught < minimum*len(mutants) {
		return fmt.Errorf("fewer than %d%% were caught", minimum)
	}
	return nil
}
