package main

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
)

func TestEveryHelpFitsThePage(t *testing.T) {
	var visit func(c *cobra.Command)
	visit = func(c *cobra.Command) {
		if c.Hidden || c.Name() == "completion" { // cobra writes the help of the latter
			return
		}
		stdout, _, _ := gyreRun(t, append([]string{"help"}, strings.Fields(c.CommandPath())[1:]...)...)
		for line := range strings.SplitSeq(stdout, "\n") {
			if len([]rune(line)) > cli.PageWidth {
				t.Errorf("the help of %s is too wide: %s", c.CommandPath(), line)
			}
		}
		for _, sub := range c.Commands() {
			visit(sub)
		}
	}
	visit(rootCommand(io.Discard))
}

// flagsUnder returns the names of the flags that a command's help lists under a heading.
func flagsUnder(t *testing.T, command, heading string) (names []string) {
	stdout, _, _ := gyreRun(t, command, "--help")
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
		{"fuzz", model, "strategy"}, {"run", model, "forks"}, {"run", programs, "disk-states"}, {"run", "Flags:", "twice"},
		{"run", "Flags for OpenZiti's real code:", "junit"}, {"trace", programs, "full"}, {"shrink", model, "holds"},
		{"report", model, "algorithm"}, {"replay", model, "update"}, {"debug", "Flags for the schedule of a test:", "listen"},
	} {
		if have := flagsUnder(t, c.command, c.heading); !slices.Contains(have, c.flag) {
			t.Errorf("gyre %s --help: %s %q, want %s among them", c.command, c.heading, have, c.flag)
		}
	}
}

// Real programs accept exactly those flags that the help does not reserve for another subject.
func TestHelpAgreesWithWhatRealProgramsAccept(t *testing.T) {
	for _, command := range []string{"run", "fuzz", "trace", "shrink", "report"} {
		_, stderr, _ := pipedRun(t, "host n1 runs ./absent\nsettle 1s\n", command, "-", "--bug", "B24")
		_, list, _ := strings.Cut(strings.TrimSpace(stderr), "(have --")
		accepted := append(strings.Split(strings.TrimSuffix(list, ")"), ", --"), "help")
		shown := append(flagsUnder(t, command, "Flags:"), flagsUnder(t, command, "Flags for real programs:")...)
		slices.Sort(accepted)
		slices.Sort(shown)
		if !slices.Equal(accepted, shown) {
			t.Errorf("gyre %s accepts %q, and its help shows %q", command, accepted, shown)
		}
	}
}

func TestWrongNumberOfArgumentsIsExplained(t *testing.T) {
	for args, want := range map[string]string{
		"version now":   "gyre version takes no argument, not 1 argument (",
		"matrix worlds": "gyre matrix worlds needs a checkout of OpenZiti (",
	} {
		if _, stderr, code := gyreRun(t, strings.Fields(args)...); code != exitBadUsage || !strings.Contains(stderr, want) {
			t.Errorf("gyre %s: exit code %d, want %q in %s", args, code, want, stderr)
		}
	}
}
