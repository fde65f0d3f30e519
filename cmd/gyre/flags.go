package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
)

// translateFlags rewrites a command line in the style of Go's tools for cobra.
func translateFlags(root *cobra.Command, args []string) ([]string, error) {
	if len(args) == 0 || args[0] != "test" {
		return expandSingleDashFlags(root, args), nil
	}
	cmd, _, err := root.Find(args[:1])
	if err != nil {
		return nil, err
	}
	rest, err := translateGoTestFlags(cmd, args[1:])
	return append([]string{"test"}, rest...), err
}

// expandSingleDashFlags rewrites long flags with one dash, as Go's tools accept them, to two dashes: -seed 3
// becomes --seed 3. It rewrites only names that the command has, because -a1.6.8 means -a 1.6.8.
func expandSingleDashFlags(root *cobra.Command, args []string) []string {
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
