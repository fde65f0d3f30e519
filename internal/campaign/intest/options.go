package intest

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/campaign/viatest"
	"gyre/internal/finding"
)

// Two of the flags have environment variables as well, because go test ./... rejects a flag in every package that
// does not define it.
var (
	acceptFlag = flag.String("gyre.accept", "", "mark the present findings as known, for this `reason` (or $GYRE_ACCEPT)")
	timingFlag = flag.String("gyre.timing", "", "failures that need a delay: fail, warn or off (or $GYRE_TIMING)")
	replayFlag = flag.String("gyre.replay", "", "run only the scenario saved in this `file`")
)

// Options say where a test saves its findings, and what the user asked for.
type Options struct {
	Test       string // the name of the test
	Package    string // the directory of its package, relative to the root of the module
	Root       string // the directory for the files of all tests of the package
	Dir        string // the directory of this test's files
	Accept     string // the reason for accepting the present findings; empty to leave them as they are
	Timing     finding.TimingPolicy
	ReplayOnly string // a file to replay instead of all files and seeds; may be empty
	OneSeed    bool   // the user asked for a single seed, so no file is replayed

	Request *viatest.Request // what the gyre command asks for, if that has started the test
}

// ReadOptions returns the options of a test, from the flags and the environment. root is the directory for all tests
// of the package; if it is empty, it is viatest.DefaultRoot.
func ReadOptions(t testing.TB, root string) (*Options, error) {
	t.Helper()
	o := &Options{
		Test:       t.Name(),
		Package:    packageDir(),
		Root:       cmp.Or(root, viatest.DefaultRoot),
		Accept:     cmp.Or(*acceptFlag, os.Getenv("GYRE_ACCEPT")),
		ReplayOnly: *replayFlag,
		OneSeed:    oneSeed(),
	}
	o.Dir = testDir(o.Root, nameForDir(o.Root, o.Test))
	// A test may simulate several worlds in turn. The scenarios of one would look fixed in another.
	if n := countCall(t, o.Dir); n > 1 {
		o.Dir += fmt.Sprint("+", n)
	}
	if o.Accept != "" {
		if err := finding.CheckReason(o.Accept); err != nil {
			return nil, fmt.Errorf("-gyre.accept: %w", err)
		}
	}
	if err := o.Timing.Set(cmp.Or(*timingFlag, os.Getenv("GYRE_TIMING"), string(finding.TimingFail))); err != nil {
		return nil, fmt.Errorf("-gyre.timing: %w", err)
	}
	var err error
	o.Request, err = viatest.Received()
	o.OneSeed = o.OneSeed && o.Request == nil // The gyre command replays saved failures before any seed.
	return o, err
}

// calls counts, by directory, the campaigns that the running tests have begun.
var calls = struct {
	sync.Mutex
	byDir map[string]int
}{byDir: map[string]int{}}

// countCall returns how many campaigns t has begun in dir, including this one. When t ends, it fails if it has files
// from one call more than it has made.
func countCall(t testing.TB, dir string) int {
	t.Helper()
	t.Cleanup(func() {
		t.Helper()
		calls.Lock()
		n := calls.byDir[dir]
		delete(calls.byDir, dir)
		calls.Unlock()
		next := fmt.Sprint(dir, "+", n+1)
		if n > 0 && !t.Failed() && !t.Skipped() && !testing.Short() && hasFindings(next) {
			t.Error("\n" + campaign.Summary([]campaign.Problem{{
				Name: next, Reason: "the test has not made the call of Gyre that saved them",
				Remedy: "Move the findings in these directories to that of their call, or remove them. " +
					"Give a call that is not always made a subtest of its own.",
			}}, Width))
		}
	})
	calls.Lock()
	defer calls.Unlock()
	calls.byDir[dir]++
	return calls.byDir[dir]
}

// Waiver returns the waiver of one kind of problem with the named part of the test.
func (o *Options) Waiver(name, kind string) campaign.Waiver {
	return campaign.Waiver{File: o.WaiversFile(), Name: strings.Join(strings.Fields(name), "_"), Kind: kind}
}

// WaiversFile returns the path of the test's waivers. It has a dot, unlike the directory of any subtest.
func (o *Options) WaiversFile() string { return filepath.Join(o.Dir, "gyre.waivers") }

// fileName returns the name of the file for a finding.
func fileName(cause finding.Cause) string {
	check := finding.Cause{Kind: cause.Kind, Places: cause.Places}
	return viatest.FilePrefix + portableName(check.Symptom()) + "-" + cause.ID()[:8] + viatest.Extension
}
