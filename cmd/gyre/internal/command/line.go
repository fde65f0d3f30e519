package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
)

// Operands returns the arguments of a command that name what to run, and those after --, which are for test binaries.
func Operands(cmd *cobra.Command) (names, testArgs []string) {
	args := cmd.Flags().Args()
	if dash := cmd.ArgsLenAtDash(); dash > 0 {
		return args[:dash:dash], args[dash:]
	}
	return args, nil
}

// GivenFlags returns the flags that the user has given and that keep accepts, as words of a command line.
func GivenFlags(cmd *cobra.Command, keep func(name string) bool) (words []string) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		switch list, isList := f.Value.(pflag.SliceValue); {
		case !keep(f.Name):
		case isList:
			for _, value := range list.GetSlice() {
				words = append(words, "--"+f.Name, value)
			}
		case f.NoOptDefVal == "":
			words = append(words, "--"+f.Name, f.Value.String())
		case f.Value.String() == f.NoOptDefVal:
			words = append(words, "--"+f.Name)
		default:
			words = append(words, "--"+f.Name+"="+f.Value.String())
		}
	})
	return words
}

// AnyFlag makes GivenFlags and Rewritten keep every flag.
func AnyFlag(string) bool { return true }

// Line returns the shell command that runs gyre with these words.
func Line(words ...[]string) string {
	line := []string{"gyre"}
	for _, word := range slices.Concat(words...) {
		line = append(line, cli.Quote(word))
	}
	return strings.Join(line, " ")
}

// Rewritten returns the user's command with another verb, and with only the flags that keep accepts.
func Rewritten(cmd *cobra.Command, verb string, keep func(name string) bool) string {
	names, testArgs := Operands(cmd)
	if len(testArgs) > 0 {
		testArgs = append([]string{"--"}, testArgs...)
	}
	return Line(strings.Fields(verb), names, GivenFlags(cmd, keep), testArgs)
}

// Refuse returns the usage error for a command that makes no sense, with the commands to use instead.
func Refuse(why string, instead ...string) error {
	return cli.Usage("%s\nUse: %s", why, strings.Join(instead, "\nOr:  "))
}
