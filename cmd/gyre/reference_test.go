package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/root"
	"gyre/cmd/gyre/internal/verb"
	"gyre/internal/testkit/golden"
)

// TestReferenceIsCurrent generates the commands and flags in docs/commands.md. With -update it writes them.
func TestReferenceIsCurrent(t *testing.T) {
	const page = "../../docs/commands.md"
	const mark = "<!-- The rest is generated: go test ./cmd/gyre -run TestReferenceIsCurrent -update -->\n"
	text, err := os.ReadFile(page)
	introduction, _, found := strings.Cut(string(text), mark)
	if err != nil || !found {
		t.Fatalf("%s lacks its mark (%v)", page, err)
	}
	r := reference{firstWith: map[string]string{}}
	top := root.Command(io.Discard)
	first := append(slices.Clone(verb.Names), "test", "build", "init", "history", "version")
	for _, name := range first {
		r.addCommand(command.FindVerb(top, name))
	}
	for _, c := range top.Commands() {
		if !slices.Contains(first, c.Name()) && c.Name() != "help" {
			r.addCommand(c)
		}
	}
	golden.CheckFile(t, page, introduction+mark+r.String())
}

// A reference is the Markdown text of commands and their flags.
type reference struct {
	strings.Builder
	firstWith map[string]string // for each row of a flag, the first command that has it
}

var escapeMarkdown = strings.NewReplacer("|", `\|`, "<", `\<`, "*", `\*`, "\n", "<br>").Replace

func (r *reference) addCommand(c *cobra.Command) {
	if c.Hidden {
		return
	}
	synopsis := c.Parent().CommandPath() + " " + c.Use
	fmt.Fprintf(r, "\n## %s\n\n`%s`: %s.\n", c.CommandPath(), synopsis, escapeMarkdown(c.Short))
	r.addFlags(c.CommandPath(), verb.FlagGroups(c))
	if c.Name() == "list" || c.Name() == "completion" { // Their subcommands differ only in what they print.
		fmt.Fprint(r, "\n| subcommand | effect |\n|---|---|\n")
		for _, sub := range c.Commands() {
			fmt.Fprintf(r, "| `%s` | %s |\n", sub.Use, escapeMarkdown(sub.Short))
		}
		r.addFlags(c.CommandPath(), verb.FlagGroups(c.Commands()[0]))
		return
	}
	for _, sub := range c.Commands() {
		r.addCommand(sub)
	}
}

// addFlags writes a table for each group of flags. The flags that an earlier command has with the same text follow in
// one table, which has only their names.
func (r *reference) addFlags(command string, groups []verb.FlagGroup) {
	var earlier []string
	repeated := map[string][]string{}
	for _, g := range groups {
		var rows []string
		g.Flags.VisitAll(func(f *pflag.Flag) {
			row := flagRow(f)
			other, isRepeated := r.firstWith[row]
			if !isRepeated {
				r.firstWith[row], rows = command, append(rows, row)
				return
			}
			if repeated[other] == nil {
				earlier = append(earlier, other)
			}
			repeated[other] = append(repeated[other], "`--"+f.Name+"`")
		})
		if len(rows) > 0 {
			fmt.Fprintf(r, "\n| %s | meaning |\n|---|---|\n%s", g.Heading(), strings.Join(rows, ""))
		}
	}
	if len(earlier) > 0 {
		fmt.Fprint(r, "\n| Shared flags | as in |\n|---|---|\n")
	}
	for _, other := range earlier {
		anchor := strings.ReplaceAll(other, " ", "-")
		fmt.Fprintf(r, "| %s | [%s](#%s) |\n", strings.Join(repeated[other], ", "), other, anchor)
	}
}

func flagRow(f *pflag.Flag) string {
	value, usage := pflag.UnquoteUsage(f)
	name := strings.TrimSpace("--" + f.Name + " " + value)
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	switch {
	case f.Name == "workers": // Its default depends on the machine.
		usage += " (default: the number of CPUs)"
	case !slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue):
		usage += " (default " + f.DefValue + ")"
	}
	return fmt.Sprintf("| `%s` | %s |\n", escapeMarkdown(name), escapeMarkdown(usage))
}
