package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
)

// A check is a program that is supposed to notice mutants.
type check struct {
	build []string // arguments of the go command, before the flags
	pkg   string
	dir   string // in which the program runs, relative to the root of the repository
	// args returns the program's arguments. It may write to the empty directory scratch.
	args func(scratch string) []string
	// finding describes the failure that the output of a run with exit code 1 reports. It returns "" if the program has
	// failed for another reason than what it is there to find.
	finding func(output []byte) string
}

var checks = map[string]check{
	"campaign": {build: []string{"build"}, pkg: "./cmd/gyre", args: campaignArgs, finding: campaignFinding},
	"rapid": {
		build: []string{"test", "-c", "-vet=off"}, pkg: "./scenarios", dir: "scenarios", finding: rapidFinding,
		args: func(string) []string {
			return []string{"-test.run=^TestRapidNewestRelease$", "-gyre.long", "-rapid.nofailfile"}
		},
	},
}

// campaignArgs returns the flags of ".ci/campaign seeds 1..2000", and --json.
func campaignArgs(scratch string) []string {
	return []string{
		"fuzz", "--algorithm", "ziti-2.1.0,reference", "--known", "corpus", "--baseline", "corpus/baseline",
		"--corpus", filepath.Join(scratch, "found"),
		"--seeds", "1..2000", "--stop-at-first", "--no-shrink", "--json",
	}
}

// campaignFinding returns the first new finding of gyre fuzz --json.
func campaignFinding(output []byte) string {
	for line := range bytes.Lines(output) {
		var campaign struct {
			Seeds    int
			Findings []struct{ State, Cause string }
		}
		if json.Unmarshal(line, &campaign) != nil {
			continue
		}
		for _, f := range campaign.Findings {
			if f.State == "new" {
				return fmt.Sprintf("after %d seeds: %s", campaign.Seeds, f.Cause)
			}
		}
	}
	return ""
}

var rapidFailure = regexp.MustCompile(`\[rapid\] failed after (\d+) tests: (.*)`)

// rapidFinding returns the first line of the counterexample that rapid has shrunk.
func rapidFinding(output []byte) string {
	match := rapidFailure.FindSubmatch(output)
	if match == nil {
		return ""
	}
	return fmt.Sprintf("after %s examples: %s", match[1], match[2])
}
