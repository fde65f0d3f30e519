package verb

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/wrap"
)

// A FlagGroup is the flags of a command that the same subjects take.
type FlagGroup struct {
	owners []*subject.Subject // none for the general flags
	Flags  *pflag.FlagSet
}

// Heading returns the title of the group in help.
func (g FlagGroup) Heading() string {
	if len(g.owners) == 0 {
		return "Flags"
	}
	return "Flags for " + namesOf(g.owners)
}

// FlagGroups returns the visible flags of a command: first the general ones, then those that several subjects share,
// and then those of each subject.
func FlagGroups(cmd *cobra.Command) (groups []FlagGroup) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		all := owners(strings.TrimPrefix(cmd.CommandPath(), "gyre "), f.Name)
		i := slices.IndexFunc(groups, func(g FlagGroup) bool { return slices.Equal(g.owners, all) })
		if i < 0 {
			i, groups = len(groups), append(groups, FlagGroup{all, pflag.NewFlagSet("", pflag.ContinueOnError)})
		}
		groups[i].Flags.AddFlag(f)
	})
	rank := func(g FlagGroup) []int {
		order := []int{len(Subjects) - cmp.Or(len(g.owners), len(Subjects))}
		for _, s := range g.owners {
			order = append(order, slices.Index(Subjects, s))
		}
		return order
	}
	slices.SortFunc(groups, func(a, b FlagGroup) int { return slices.Compare(rank(a), rank(b)) })
	return groups
}

// groupedFlagUsages formats the flags of a command under their headings, wrapped to width. If there are several groups,
// the flags of its common uses come first instead, each with the subjects that take it.
func groupedFlagUsages(cmd *cobra.Command, width int) string {
	groups := FlagGroups(cmd)
	common := pflag.NewFlagSet("", pflag.ContinueOnError)
	var sections []string
	for _, g := range groups {
		others := pflag.NewFlagSet("", pflag.ContinueOnError)
		g.Flags.VisitAll(func(f *pflag.Flag) {
			if len(groups) == 1 || !isInExamples(cmd, f) {
				others.AddFlag(f)
				return
			}
			shown := *f
			if len(g.owners) > 0 {
				shown.Usage = "for " + namesOf(g.owners) + ": " + f.Usage
			}
			common.AddFlag(&shown)
		})
		if others.HasFlags() {
			sections = append(sections, g.Heading()+":\n"+flagUsages(others, width))
		}
	}
	if common.HasFlags() {
		sections = slices.Insert(sections, 0, "Common flags:\n"+flagUsages(common, width))
	}
	return strings.Join(sections, "\n")
}

// flagUsages formats flags, wrapped to width. It leaves out the [=true|false] that pflag adds to a boolean flag, which
// would take a sixth of each line.
func flagUsages(flags *pflag.FlagSet, width int) string {
	plain := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(f *pflag.Flag) {
		shown := *f
		if f.Value.Type() == "bool" {
			shown.Value = struct{ pflag.Value }{f.Value} // This hides the method IsBoolFlag.
		}
		plain.AddFlag(&shown)
	})
	return plain.FlagUsagesWrapped(width)
}

func isInExamples(cmd *cobra.Command, f *pflag.Flag) bool {
	words := strings.Fields(cmd.Example)
	return slices.Contains(words, "--"+f.Name) || f.Shorthand != "" && slices.Contains(words, "-"+f.Shorthand)
}

// commandSummary formats a subcommand's entry in the help of its parent, wrapped to width.
func commandSummary(cmd *cobra.Command, width int) string {
	name := fmt.Sprintf("  %-*s ", cmd.NamePadding(), cmd.Name())
	return name + strings.TrimSuffix(cli.Hang(cmd.Short, width, len(name)), "\n")
}

// addTemplateFuncs makes the functions of this file available to cobra's templates, which share one table of functions.
var addTemplateFuncs = sync.OnceFunc(func() {
	cobra.AddTemplateFunc("groupedFlagUsages", groupedFlagUsages)
	cobra.AddTemplateFunc("flagUsages", flagUsages)
	cobra.AddTemplateFunc("commandSummary", commandSummary)
	cobra.AddTemplateFunc("description", description)
	cobra.AddTemplateFunc("wrapSummary", func(text string, width int) string {
		return strings.Join(wrap.Words(text+".", width), "\n")
	})
})

// helpTemplate begins the help of a command with its purpose and its common uses, so that the first screen is enough
// for most readers. The description and the flags follow. Its parameter is the width of the page.
const helpTemplate = `{{if .HasExample}}{{wrapSummary .Short %d}}

Common uses:
{{.Example}}

{{end}}{{with description .}}{{.}}

{{end}}{{if or .Runnable .HasSubCommands}}{{.UsageString}}{{end}}`

// description returns the long help text of a command, or "" if the summary above its common uses has said the same.
func description(cmd *cobra.Command) string {
	if cmd.HasExample() && slices.Equal(strings.Fields(cmd.Long), strings.Fields(cmd.Short)) {
		return ""
	}
	return strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short))
}

// LayOutHelp makes the help of root and of all its subcommands fit width, and groups their flags by subject.
func LayOutHelp(root *cobra.Command, width int) {
	addTemplateFuncs()
	wrapHelp(root, width)
	root.SetHelpTemplate(fmt.Sprintf(helpTemplate, width))
	root.SetUsageTemplate(strings.NewReplacer(
		"{{if .HasExample}}\n\nExamples:\n{{.Example}}{{end}}", "",
		"Flags:\n{{.LocalFlags.FlagUsages ", fmt.Sprintf("{{groupedFlagUsages . %d ", width),
		".InheritedFlags.FlagUsages ", fmt.Sprintf("flagUsages .InheritedFlags %d ", width),
		"  {{rpad .Name .NamePadding }} {{.Short}}", fmt.Sprintf("{{commandSummary . %d}}", width),
	).Replace(root.UsageTemplate()))
}

// wrapHelp wraps the long help text of cmd and of all its subcommands to width. It leaves tables alone.
func wrapHelp(cmd *cobra.Command, width int) {
	paragraphs := strings.Split(cmp.Or(cmd.Long, cmd.Short), "\n\n")
	for i, p := range paragraphs {
		if !strings.Contains("\n"+p, "\n ") { // A paragraph with indented lines is a table.
			paragraphs[i] = strings.Join(wrap.Words(p, width), "\n")
		}
	}
	cmd.Long = strings.Join(paragraphs, "\n\n")
	for _, c := range cmd.Commands() {
		wrapHelp(c, width)
	}
}
