package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
)

const modelTranscripts = "testdata/transcripts/model"

// TestModelCommandsMatchTranscripts checks the exit codes and the wording of commands that run the model of OpenZiti.
// Its transcripts have the form that checkTranscripts describes. They must not depend on a particular run, so figures
// are masked, and -update keeps only the lines that a command prints with each of many seeds. The word SEED, in a
// command or a scenario, stands for that seed.
func TestModelCommandsMatchTranscripts(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the transcripts have the paths and error messages of Unix")
	}
	cmdtest.OneGoroutine(t, "other tests run these commands, and this one is about what they print")
	files, err := filepath.Glob(filepath.Join(modelTranscripts, "*.session"))
	if err != nil || len(files) == 0 {
		t.Fatal("no transcripts in", modelTranscripts, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".session"), func(t *testing.T) {
			t.Parallel()
			steps := cmdtest.ParseTranscript(cmdtest.ContentOf(t, file))
			outputs := runWithSeed(t, steps, 1)
			if *golden.Update {
				keepCommonLines(t, steps, outputs)
				golden.CheckFile(t, file, strings.TrimSuffix(steps.String(), "\n"))
			}
			for i, step := range steps {
				if _, missing := partitionLines(step.Output, outputs[i]); missing != "" {
					t.Errorf("%s: %s does not print:\n%sIt prints:\n%.4000s", file, step.Command, missing, outputs[i])
				}
			}
		})
	}
}

// keepCommonLines gives each step those lines of its output that it also prints with other seeds.
func keepCommonLines(t *testing.T, steps cmdtest.Transcript, outputs []string) {
	const seeds, maxLines, maxLength = 12, 60, 200
	for i := range steps {
		steps[i].Output = regexp.MustCompile(fmt.Sprintf(`(?m)^(.{%d}).+`, maxLength)).ReplaceAllString(outputs[i], "$1")
	}
	for seed := 2; seed <= seeds; seed++ {
		for i, output := range runWithSeed(t, steps, seed) {
			steps[i].Output, _ = partitionLines(steps[i].Output, output)
		}
	}
	for i := range steps {
		lines := slices.Collect(strings.Lines(steps[i].Output))
		if len(lines) > maxLines {
			lines = slices.Delete(lines, maxLines*2/3, len(lines)-maxLines/3)
		}
		steps[i].Output = strings.Join(lines, "") + "\n"
	}
}

// partitionLines returns the distinct lines of want that output has, wherever it is wrapped, and those that it lacks.
func partitionLines(want, output string) (found, missing string) {
	unwrap := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	output = unwrap(output)
	seen := map[string]bool{"": true}
	for line := range strings.Lines(want) {
		switch words := unwrap(line); {
		case seen[words]:
		case strings.Contains(output, words):
			found += line
		default:
			missing += line
		}
		seen[unwrap(line)] = true
	}
	return found, missing
}

var (
	// figure matches a word with a digit, such as a time, a count, a hash or the name of a node.
	figure = regexp.MustCompile(`\x1b\[[\d;]*m|[\wµ]*\d(?:\.?[\wµ])*`)
	// constant matches the figures that no run changes: colours, versions, bugs, routers and the tags of headings.
	constant = regexp.MustCompile(`^(?:\x1b.*|v?\d+\.\d+\.\d+|[BS]\d\d|pre\d|rtr\d+|h\d)$`)
)

// runWithSeed returns the masked output of each step, which ends with its exit code.
func runWithSeed(t *testing.T, steps cmdtest.Transcript, seed int) (outputs []string) {
	shell := cmdtest.NewShell(t)
	withSeed := strings.NewReplacer("SEED", strconv.Itoa(seed)).Replace
	scenarios, err := filepath.Glob(filepath.Join(modelTranscripts, "*.txt"))
	check.Must(t, err)
	for _, file := range scenarios {
		text := withSeed(cmdtest.ContentOf(t, file))
		check.Must(t, os.WriteFile(filepath.Join(shell.Dir, filepath.Base(file)), []byte(text), 0o666))
	}
	for _, step := range steps {
		output := strings.ReplaceAll(runTranscriptCommand(t, shell, withSeed(step.Command)), shell.Dir, "DIR")
		output, code, hasFailed := strings.Cut(cmdtest.ApplyMasks(output, clockMasks), "[exit ")
		if !hasFailed {
			code = "0]\n"
		}
		if code != "2]\n" { // An error of usage depends on no run.
			output = figure.ReplaceAllStringFunc(output, func(word string) string {
				if constant.MatchString(word) {
					return word
				}
				return "N"
			})
		}
		outputs = append(outputs, output+"[exit "+code)
	}
	return outputs
}
