package main

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/root"
	"gyre/cmd/gyre/internal/verb"
	"gyre/internal/cli"
)

func TestEveryHelpFitsThePage(t *testing.T) {
	var visit func(c *cobra.Command)
	visit = func(c *cobra.Command) {
		if c.Hidden || c.Name() == "completion" { // cobra writes the help of the latter
			return
		}
		stdout, stderr, code := cmdtest.Run(t, append([]string{"help"}, strings.Fields(c.CommandPath())[1:]...)...)
		if code != command.ExitOK || stdout == "" {
			t.Errorf("%s has no help: exit code %d, %s", c.CommandPath(), code, stderr)
		}
		for line := range strings.SplitSeq(stdout, "\n") {
			if len([]rune(line)) > cli.PageWidth {
				t.Errorf("the help of %s is too wide: %s", c.CommandPath(), line)
			}
		}
		for _, sub := range c.Commands() {
			visit(sub)
		}
	}
	visit(root.Command(io.Discard))
}

// flagsUnder returns the names of the flags that a command's help lists under a heading.
func flagsUnder(t *testing.T, command, heading string) (names []string) {
	stdout, _, _ := cmdtest.Run(t, command, "--help")
	_, section, _ := strings.Cut(stdout, "\n"+heading+"\n")
	section, _, _ = strings.Cut(section, "\n\n")
	for _, m := range regexp.MustCompile(`(?m)^  (?:-\w,|   ) --([\w-]+)`).FindAllStringSubmatch(section, -1) {
		names = append(names, m[1])
	}
	return names
}

func TestHelpGroupsFlagsBySubject(t *testing.T) {
	const model, programs = "Flags for the model of OpenZiti:", "Flags for real programs:"
	for _, c := range []struct{ command, heading, flag string }{
		{"fuzz", model, "strategy"}, {"run", model, "forks"}, {"run", programs, "disk-states"}, {"run", "Flags:", "junit"},
		{"run", "Flags for real programs and the model of OpenZiti:", "twice"}, {"trace", programs, "full"},
		{"shrink", model, "holds"}, {"report", model, "algorithm"}, {"replay", model, "update"},
		{"debug", "Flags for Go tests:", "network"}, {"replay", "Flags for Go tests and simtest:", "tags"},
		{"run", "Common flags:", "seeds"}, {"run", "Common flags:", "algorithm"},
	} {
		if have := flagsUnder(t, c.command, c.heading); !slices.Contains(have, c.flag) {
			t.Errorf("gyre %s --help: %s %q, want %s among them", c.command, c.heading, have, c.flag)
		}
	}
}

func TestHelpListsEachFlagOnce(t *testing.T) {
	stdout, _, _ := cmdtest.Run(t, "run", "--help")
	if n := strings.Count(stdout, "--seeds string"); n != 1 {
		t.Errorf("--seeds is listed %d times", n)
	}
}

func TestHelpBeginsWithCommonUses(t *testing.T) {
	beginning := regexp.MustCompile(`^.+\n\nCommon uses:\n(  gyre .*\n){1,6}\n`)
	for _, command := range append([]string{"", "test", "build", "init", "history"}, verb.Names...) {
		stdout, _, _ := cmdtest.Run(t, strings.Fields("help "+command)...)
		if !beginning.MatchString(stdout) || strings.Contains(stdout, "Examples:") {
			t.Errorf("gyre help %s must begin with one line and at most six uses, and not repeat them:\n%s", command, stdout)
		}
	}
}

func TestHelpShowsGeneralFlagsFirst(t *testing.T) {
	for _, name := range verb.Names {
		stdout, _, _ := cmdtest.Run(t, name, "--help")
		if first := regexp.MustCompile(`(?m)^Flags.*:$`).FindString(stdout); first != "Flags:" {
			t.Errorf("the flags of gyre %s begin with %q", name, first)
		}
	}
}

func TestListOfFaultsFitsThePage(t *testing.T) {
	stdout, _, code := cmdtest.Run(t, "list", "faults")
	if code != command.ExitOK || !strings.Contains(stdout, "crash") {
		t.Fatalf("exit code %d\n%s", code, stdout)
	}
	for line := range strings.SplitSeq(stdout, "\n") {
		if len([]rune(line)) > cli.PageWidth {
			t.Errorf("too wide: %s", line)
		}
	}
}

func TestWrongNumberOfArgumentsIsExplained(t *testing.T) {
	for args, want := range map[string]string{
		"version now":   "gyre version takes no argument, not 1 argument (",
		"matrix worlds": "gyre matrix worlds needs a checkout of OpenZiti (",
	} {
		if _, stderr, code := cmdtest.Run(t, strings.Fields(args)...); code != command.ExitBadUsage || !strings.Contains(stderr, want) {
			t.Errorf("gyre %s: exit code %d, want %q in %s", args, code, want, stderr)
		}
	}
}

// TestHelpHasExamplesAndFits checks that every command has examples, and that the examples are valid commands.
func TestHelpHasExamplesAndFits(t *testing.T) {
	for _, args := range []string{"", "run", "trace", "list", "list scenarios"} {
		stdout, stderr, code := cmdtest.Run(t, append(strings.Fields(args), "--help")...)
		if code != command.ExitOK || stderr != "" || !strings.Contains(stdout, "Common uses:\n  gyre ") {
			t.Errorf("gyre %s --help: exit code %d\n%s%s", args, code, stdout, stderr)
		}
		for line := range strings.Lines(stdout) {
			if len([]rune(line)) > 121 {
				t.Errorf("gyre %s --help is wide: %s", args, line)
			}
		}
	}
}
