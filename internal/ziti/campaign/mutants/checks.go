package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"gyre/model"
)

// A check is a program that is supposed to notice mutants.
type check struct {
	build []string // arguments of the go command, before the flags
	pkg   string
	dir   string // in which the program runs, relative to the root of the repository
	// inputs are the directories of the repository that the program reads, besides the corpus.
	inputs []string
	// args returns the program's arguments. It may write to the empty directory scratch.
	args func(scratch string) []string
	// finding describes the failure that the output of a run with exit code 1 reports. It returns "" if the program has
	// failed for another reason than what it is there to find.
	finding func(output []byte) string
	// commands, unless it is nil, returns the arguments of the commands that such an output prints for its findings. Each
	// must fail with the mutant and pass without it.
	commands func(output []byte) [][]string
}

var checks = map[string]check{
	"campaign": {
		build: []string{"build"}, pkg: "./cmd/gyre", args: campaignArgs, finding: campaignFinding, commands: campaignCommands,
	},
	"search": {build: []string{"build"}, pkg: "./cmd/gyre", args: searchArgs, finding: campaignFinding},
	"logs":   recordingsCheck("processlog", "^TestModelExplainsRecordings$/ziti-2.1.0"),
	"counts": recordingsCheck("calibrate", "^TestCountsAgreeWithRecordings$"),
	"seeds": {
		build: []string{"test", "-c", "-vet=off"}, pkg: "./scenarios", dir: "scenarios", finding: seedsFinding,
		args: func(scratch string) []string { return []string{"-test.run=^TestSeeds$", "-gyre.corpus=" + scratch} },
	},
	"rapid": {
		build: []string{"test", "-c", "-vet=off"}, pkg: "./scenarios", dir: "scenarios", finding: rapidFinding,
		args: func(scratch string) []string {
			return []string{"-test.run=^TestRapidNewestRelease$", "-gyre.long", "-gyre.corpus=" + scratch}
		},
	},
}

// recordingsCheck returns the check in which a test of a package compares the model with recordings of real clusters.
func recordingsCheck(pkg, test string) check {
	dir := "internal/ziti/upstream/" + pkg
	return check{
		build: []string{"test", "-c", "-vet=off"}, pkg: "./" + dir, dir: dir, finding: recordingsFinding,
		inputs: []string{"examples/logs", "scenarios/calibration"},
		args:   func(string) []string { return []string{"-test.run=" + test, "-test.failfast", "-gyre.long"} },
	}
}

var unexplained = regexp.MustCompile(`unexplained in .*`)

// recordingsFinding returns the first thing in a recording that the model cannot do.
func recordingsFinding(output []byte) string { return string(unexplained.Find(output)) }

// campaignArgs returns the flags of ".ci/campaign seeds 1..2000", with --json and with shrinking.
func campaignArgs(scratch string) []string {
	return []string{
		"fuzz", "--algorithm", model.Newest().Name + ",reference", "--known", "corpus", "--baseline", "corpus/baseline",
		"--corpus", filepath.Join(scratch, "found"),
		"--seeds", "1..2000", "--stop-at-first", "--json",
	}
}

// searchArgs returns the flags of a short search without the corpus and its fixed scenarios. It is limited by time, so
// its result depends on the machine, and the files do not record it.
func searchArgs(scratch string) []string {
	return []string{
		"fuzz", "--algorithm", model.Newest().Name + ",reference", "--corpus", filepath.Join(scratch, "found"), "-j", "1",
		"--seed", "910000001", "--for", "3s", "--stop-at-first", "--no-shrink", "--json", "--baseline", "none",
	}
}

// campaignTotals is what matters of the last line of gyre fuzz --json.
type campaignTotals struct {
	Seeds    int
	Findings []struct{ State, Cause, Command string }
}

func parseTotals(output []byte) (totals campaignTotals) {
	for line := range bytes.Lines(output) {
		var read campaignTotals
		if json.Unmarshal(line, &read) == nil && read.Findings != nil {
			totals = read
		}
	}
	return totals
}

// campaignFinding returns the first new finding of gyre fuzz --json.
func campaignFinding(output []byte) string {
	totals := parseTotals(output)
	for _, f := range totals.Findings {
		if f.State == "new" {
			return fmt.Sprintf("after %d seeds: %s", totals.Seeds, f.Cause)
		}
	}
	return ""
}

// campaignCommands returns the command of each new finding, without the name of the program.
func campaignCommands(output []byte) (all [][]string) {
	for _, f := range parseTotals(output).Findings {
		if f.State == "new" {
			all = append(all, strings.Fields(strings.TrimPrefix(f.Command, "gyre ")))
		}
	}
	return all
}

var seedsFailure = regexp.MustCompile(`(?m)^ +(new: .*)`)

// seedsFinding returns the title of the first new failure of TestSeeds.
func seedsFinding(output []byte) string {
	match := seedsFailure.FindSubmatch(output)
	if match == nil {
		return ""
	}
	return string(match[1])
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
