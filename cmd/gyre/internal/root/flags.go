package root

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/verb"
	"gyre/internal/cli"
)

// translateFlags rewrites a command line in the style of Go's tools for cobra.
func translateFlags(root *cobra.Command, args []string) ([]string, error) {
	if len(args) == 0 || args[0] != "test" {
		return ExpandSingleDashFlags(root, args), nil
	}
	cmd, _, err := root.Find(args[:1])
	if err != nil {
		return nil, err
	}
	rest, err := gotests.TranslateGoTestFlags(cmd, args[1:])
	return append([]string{"test"}, rest...), err
}

// ExpandSingleDashFlags rewrites long flags with one dash, as Go's tools accept them, to two dashes: -seed 3
// becomes --seed 3. It rewrites only names that the command has, because -a1.6.8 means -a 1.6.8.
func ExpandSingleDashFlags(root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find(args)
	if err != nil {
		return args
	}
	out := make([]string, 0, len(args))
	for i, a := range args {
		if a == "--" {
			return append(out, args[i:]...)
		}
		name, _, _ := strings.Cut(strings.TrimPrefix(a, "-"), "=")
		hasOneDash := strings.HasPrefix(a, "-") && !strings.HasPrefix(a, "--")
		if hasOneDash && len(name) > 1 && cmd.Flags().Lookup(name) != nil {
			a = "-" + a
		}
		out = append(out, a)
	}
	return out
}

// offerOtherVerb handles the error of a flag that cmd, which was started with args, does not have. If another verb
// takes the whole command line, it returns an error that offers that, and cmd without the flags that it lacks.
// Otherwise it returns nil.
func offerOtherVerb(cmd *cobra.Command, args []string, err error) error {
	_, isUnknown := errors.AsType[*pflag.NotExistError](err)
	if !isUnknown || !slices.Contains(verb.Names, args[0]) {
		return nil
	}
	for _, name := range []string{"run", "fuzz", "test"} {
		root := Command(io.Discard)
		other := command.FindVerb(root, name)
		other.SetContext(cmd.Context())
		words, err := translateFlags(root, append([]string{name}, args[1:]...))
		if err != nil || other.ParseFlags(words[1:]) != nil || other.Flags().Changed(gotests.OwnFlagOfTests) {
			continue
		}
		names, _ := command.Operands(other)
		if len(names) == 0 || name == "run" && len(names) > 1 {
			continue
		}
		s, isPackage := gotests.Subject, verb.NamesPackages(other, names[0])
		if !isPackage {
			s = cmp.Or(verb.OwnerOf(name, names[0]), openziti.Subject)
		}
		has := func(flag string) bool { return cmd.Flags().Lookup(flag) != nil }
		lacking := command.GivenFlags(other, func(flag string) bool { return !has(flag) })
		if len(lacking) == 0 || name == "test" && !isPackage || !verb.TakesAll(other, name, s) {
			continue
		}
		flag, _, _ := strings.Cut(lacking[0], "=")
		return command.Refuse(fmt.Sprintf("gyre %s has no flag %s, but gyre %s has", args[0], flag, name),
			command.Line([]string{name}, args[1:]), command.Rewritten(other, args[0], has))
	}
	return nil
}

// versionCommand returns the command gyre version.
func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version and the revision of Gyre",
		Args:  command.AtMostArgs(0, "no argument"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			fmt.Fprintf(cmd.OutOrStdout(), "gyre %s\n", cli.Version())
			return nil
		},
	}
}
