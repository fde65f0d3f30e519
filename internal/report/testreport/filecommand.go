package testreport

import (
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

// This file formats the commands that take a saved schedule.

// AcceptCommand returns the command line that accepts the failure in an accepted file again, and no other.
func (c *Command) AcceptCommand(file *finding.Saved, buildFlags []string) string {
	words := append([]string{"gyre", "replay"}, c.fileFlags(buildFlags)...)
	if c.Leaks {
		words = append(words, "--leaks")
	}
	if c.Network {
		words = append(words, "--network")
	}
	path := file.Path
	if !filepath.IsAbs(path) { // gyre replay has no flag -C.
		path = filepath.Join(c.Dir, path)
	}
	return finishFileCommand(append(words, "--accept", file.Accepted, path), c.Args)
}

// fileFlags returns the flags with which such a command builds and runs a test as this one has.
func (c *Command) fileFlags(buildFlags []string) (words []string) {
	for _, flag := range buildFlags {
		name, _, _ := strings.Cut(strings.TrimPrefix(flag, "-"), "=")
		if name == "race" || slices.Contains(DebugBuildFlags, name) {
			words = append(words, flag)
		}
	}
	if c.Short {
		words = append(words, "-short")
	}
	// Only a pattern that skips subtests matters, since the schedule belongs to a single test.
	if strings.Contains(c.Skip, "/") {
		words = append(words, "-skip", c.Skip)
	}
	return words
}

// finishFileCommand adds the arguments of the test to the words of a command line, and quotes them.
func finishFileCommand(words, args []string) string {
	if len(args) > 0 {
		words = append(append(words, "--"), args...)
	}
	for i, word := range words {
		words[i] = cli.Quote(word)
	}
	return strings.Join(words, " ")
}
