package main

import (
	"github.com/spf13/cobra"

	"gyre/internal/ziti/report/lists"
)

// listCommand returns the command gyre list, with one subcommand for each list in package lists.
func listCommand() *cobra.Command {
	list := &cobra.Command{
		Use:   "list",
		Short: "List scenarios, versions, properties, bugs, clients, reports, faults and settings",
		Example: `  gyre list scenarios
  gyre list settings
  gyre list algorithms --json`,
		Args: cobra.ArbitraryArgs,
		RunE: runCommandGroup,

		DisableFlagsInUseLine: true,
	}
	for _, l := range lists.All() {
		asJSON := false
		c := &cobra.Command{
			Use:     l.Name,
			Short:   "List " + l.Text,
			Example: "  gyre list " + l.Name + "\n  gyre list " + l.Name + " --json",
			Args:    atMostArgs(0, "no argument"),
			RunE: func(cmd *cobra.Command, _ []string) error {
				return lists.Print(cmd.OutOrStdout(), l.Items(), asJSON)
			},
		}
		c.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per line")
		list.AddCommand(c)
	}
	return list
}
