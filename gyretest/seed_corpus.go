package gyretest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"

	"gyre/internal/campaign/intest"
	"gyre/internal/finding"
)

// Under go test -fuzz, the workers run the seed corpus as well as its mutations, and package testing does not say which
// is which. So each worker runs the fuzz test once without -fuzz, in a process that only lists its scenarios.

// listVariable is set in the environment of that process.
const listVariable = "GYRE_LIST_SEED_CORPUS"

func isListingCorpus() bool { return os.Getenv(listVariable) != "" }

func listInput(s Scenario) { fmt.Println(s.fingerprint()) }

// fingerprint identifies what a fuzzer can vary of a scenario.
func (s Scenario) fingerprint() string {
	return "gyre-input-" + finding.ID(fmt.Sprintf("%q %q %q %d %q", s.File, s.Text, s.Version, s.Seeds, s.Violates))
}

// seedCorpus has the output of that process. A worker serves only one fuzz test.
var seedCorpus struct {
	sync.Once
	listing string
	err     error
}

// isMutation reports whether Go's fuzzer has made the scenario of the named test.
func isMutation(test string, s Scenario) (bool, error) {
	if worker := flag.Lookup("test.fuzzworker"); worker == nil || worker.Value.String() != "true" {
		return false, nil
	}
	seedCorpus.Do(func() {
		function, _, _ := strings.Cut(test, "/")
		seedCorpus.listing, seedCorpus.err = listCorpus(function)
	})
	return !strings.Contains(seedCorpus.listing, s.fingerprint()), seedCorpus.err
}

// startDir is the directory in which the test binary has been started, which a test may leave.
var startDir, _ = os.Getwd()

// listCorpus returns text with the fingerprint of each scenario that a fuzz test runs without -fuzz.
func listCorpus(function string) (string, error) {
	args := []string{"-test.run=" + intest.RunPattern(function)}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" {
			args = append(args, "-"+f.Name+"="+f.Value.String())
		}
	})
	cmd := exec.Command(os.Args[0], args...) // The fuzzer starts its workers in the same way.
	cmd.Dir, cmd.Env = startDir, append(os.Environ(), listVariable+"=1")
	out, err := cmd.Output()
	// The user's own assertions may fail there. They fail in the workers too.
	if _, hasRun := errors.AsType[*exec.ExitError](err); err != nil && !hasRun {
		return "", fmt.Errorf("cannot list the seed corpus of %s: %w", function, err)
	}
	return string(out), nil
}
