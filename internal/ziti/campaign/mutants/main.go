// Mutants measures whether Gyre notices mistakes in the source of the model of OpenZiti. Run it in the root of the
// repository, with files of mutants:
//
//	go run ./internal/ziti/campaign/mutants internal/ziti/campaign/mutants/testdata/*.txt
//
// It runs a check first on the unchanged source and then with each mutant.
// Only a finding of that check catches a mutant: a crash, an endless loop or any other failure
// does not. The files record which checks catch a mutant, and the command fails if one no longer does, or if it
// catches a harmless one. It also fails unless each command that the campaign prints for a finding fails with the
// mutant and passes without it.
//
// Unlike a bug that gyre fuzz --bug switches on, a mutant is not in the configuration of a run. So a campaign cannot
// switch it off to see whether it causes a violation, just as with a real regression.
//
// The campaign is ".ci/campaign seeds 1..2000". The flag -check seeds runs TestSeeds without flags instead, and -check
// rapid the property test. -check search searches for three seconds, without the fixed scenarios. No check gets the
// regression tests of the corpus. -run selects mutants, and -update records the results.
//
// -check logs compares each mutant with the process logs of real clusters, and -check counts with their terminators.
//
// -check blame commits each mutant in a clone of HEAD, in a history of package histories whose seed is the position of
// the mutant in its file. It counts those that a campaign reports as one finding with the right commit and hunk, and
// fails if it names a wrong one. Every third mutant is kept for docs/measurements.md: do not tune the search on these.
//
// The drills and the other fixed scenarios catch all of the mutants that the campaign catches. It misses two, and so
// does rapid. One is inspect-timeout-means-invalid, which deletes a terminator whose program answers a validation too
// slowly. The other is batch-delete-stops-at-unknown, which only rare generated scenarios show; the corpus has one of
// them as a regression test. Rapid shrinks its failures to a median of two directives, and to eight at most.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
)

const checkNames = "campaign, search, seeds, rapid, logs, counts or blame"

// options are the command's flags.
type options struct {
	check   string
	only    *regexp.Regexp
	update  bool
	verbose bool
}

func main() {
	o := options{only: regexp.MustCompile("")}
	flag.StringVar(&o.check, "check", "campaign", "what has to catch the mutants: "+checkNames)
	flag.TextVar(o.only, "run", o.only, "try only the mutants whose names match this `regexp`")
	flag.BoolVar(&o.update, "update", false, "record the results in the files, and do not fail for survivors")
	flag.BoolVar(&o.verbose, "v", false, "show what the command of each caught mutant prints")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := measure(ctx, os.Stdout, o, flag.Args())
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

// measure tries the mutants of the given files on the repository in the working directory.
func measure(ctx context.Context, out io.Writer, o options, paths []string) error {
	check, ok := checks[o.check]
	if !ok && o.check != "blame" {
		return fmt.Errorf("there is no check %q: want %s", o.check, checkNames)
	}
	sets, err := readSets(paths, o.only)
	if err != nil {
		return err
	}
	t := &trial{check: check}
	if t.root, err = os.Getwd(); err != nil {
		return err
	}
	if t.scratch, err = os.MkdirTemp("", "mutants"); err != nil {
		return err
	}
	defer os.RemoveAll(t.scratch)
	if o.check == "blame" {
		return measureBlame(ctx, out, o, sets, t.scratch)
	}
	if err := t.prepare(ctx, sets); err != nil {
		return err
	}
	if err := t.control(ctx); err != nil {
		return err
	}
	var wrong []string
	for _, s := range sets {
		names, err := measureSet(ctx, out, o, t, s)
		if err != nil {
			return err
		}
		wrong = append(wrong, names...)
	}
	if len(wrong) > 0 {
		return fmt.Errorf("the check %s is wrong about %s", o.check, strings.Join(wrong, ", "))
	}
	return nil
}

// readSets reads files of mutants. It fails if only selects none, since such a run would pass without a trial.
func readSets(paths []string, only *regexp.Regexp) (sets []*set, err error) {
	selected := false
	for _, path := range paths {
		s, err := readSet(path)
		if err != nil {
			return nil, err
		}
		sets = append(sets, s)
		selected = selected || slices.ContainsFunc(s.mutants, func(m *mutant) bool { return only.MatchString(m.name) })
	}
	if !selected {
		return nil, errors.New("no mutant to try: name files of mutants, and check -run")
	}
	return sets, nil
}

// measureSet prints a line for each selected mutant of s, and the score. It returns the names of the survivors that are
// recorded as caught, of the harmless mutants that are caught, and of those whose commands mislead.
func measureSet(ctx context.Context, out io.Writer, o options, t *trial, s *set) (wrong []string, err error) {
	caught, tried := 0, 0
	for _, m := range s.mutants {
		if !o.only.MatchString(m.name) {
			continue
		}
		v, err := t.try(ctx, m)
		if err != nil {
			return nil, err
		}
		tried++
		state := "survived"
		if v.caught {
			state = "caught"
			caught++
		}
		switch {
		case v.caught && m.harmless:
			state, wrong = "ALARM", append(wrong, m.name)
		case v.wrong != "":
			state, wrong, v.detail = "MISLEADS", append(wrong, m.name), v.wrong
		case !v.caught && slices.Contains(m.caughtBy, o.check) && !o.update:
			state, wrong = "LOST", append(wrong, m.name)
		}
		fmt.Fprintln(out, strings.TrimSpace(fmt.Sprintf("%-8s  %s  %s", state, m.name, v.detail)))
		if o.verbose {
			fmt.Fprintf(out, "%s\n", v.shown)
		}
		m.record(o.check, v.caught)
	}
	fmt.Fprintf(out, "%s: %s caught %d of %d\n", s.path, o.check, caught, tried)
	if o.update {
		err = os.WriteFile(s.path, []byte(s.String()), 0o666)
	}
	return wrong, err
}
