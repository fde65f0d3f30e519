// Mutate measures how many small mistakes "go test ./..." catches. Run it in the root of the repository:
//
//	go run ./internal/testkit/mutate -n 50 -seed 1
//
// With directories as arguments, it mutates only their packages, and runs only their tests. With -gyre, the
// command gyre has to catch the mutants instead, with the given arguments.
//
// It draws mutants uniformly from all places in the committed product code, and tests them in a temporary clone. To
// avoid a compilation for each mutant, it compiles all of them into the code at once, with package mutation. To avoid
// a run of the tests for each mutant, it runs them once, with all mutants on that have not been caught yet. Only a test
// that fails is repeated: first without mutants, then with each mutant that it reaches.
//
// A mutant is caught if a test passes without it and fails with it alone. One that does not change the program's
// behaviour counts as a survivor, and so does one whose effect another mutant hides. The score is therefore a lower
// bound.
//
// The weekly sample fails below 55%. The score of 50 mutants varies by about 7 points from sample to sample, so a
// higher threshold would fail by chance.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/signal"
	"strings"
)

func main() {
	n := flag.Int("n", 50, "number of mutants")
	seed := flag.Uint64("seed", 1, "seed of the sample")
	minimum := flag.Int("min", 0, "fail if fewer than this `percent` of the mutants are caught")
	command := flag.String("gyre", "", "run the command gyre with these `arguments`, in place of the tests")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := measure(ctx, os.Stdout, ".", options{*n, *seed, *minimum, strings.Fields(*command), flag.Args()})
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutate:", err)
		os.Exit(1)
	}
}

// options are the command's flags and arguments.
type options struct {
	n       int
	seed    uint64
	minimum int      // per cent
	command []string // if not empty, the arguments of gyre, which runs in place of the tests
	only    []string // if not empty, the directories of the packages to mutate and to test
}

// measure finds out how well the tests of the repository in the directory repo catch mutants, which are small
// deliberate changes of its code. It tests a sample of them, and prints each one as it is caught, then the survivors
// and the share that was caught. It fails if that share is below the minimum.
func measure(ctx context.Context, out io.Writer, repo string, o options) error {
	n, seed, minimum := o.n, o.seed, o.minimum
	if n < 1 {
		return fmt.Errorf("-n is %d: want at least one mutant", n)
	}
	dir, err := os.MkdirTemp("", "mutate")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	w, err := newWorkspace(ctx, repo, dir)
	if err != nil {
		return err
	}
	w.only = o.only
	all, err := w.listMutants(ctx)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return errors.New("no committed Go code to mutate: run this in the root of the repository")
	}
	mutants := sample(all, n, rand.New(rand.NewPCG(seed, 0)))
	fmt.Fprintf(out, "%d of %d possible mutants, seed %d\n", len(mutants), len(all), seed)
	// All mutants go into the code at once, each behind a condition that turns it on at run time.
	if err := w.insertSwitches(ctx, mutants); err != nil {
		return err
	}
	t := newTrial(w, out, mutants)
	if len(o.command) > 0 {
		err = t.runCommand(ctx, o.command)
	} else {
		err = t.runSuites(ctx)
	}
	if err != nil {
		return err
	}
	t.printSurvivors()
	caught := len(mutants) - len(t.alive)
	fmt.Fprintf(out, "caught %d of %d (%d%%)\n", caught, len(mutants), 100*caught/len(mutants))
	if 100*caught < minimum*len(mutants) {
		return fmt.Errorf("fewer than %d%% were caught", minimum)
	}
	return nil
}
