package openziti

import (
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/ziti/report/lists"
)

// listCommand returns the command gyre list, with one subcommand for each list in package lists.
func listCommand() *cobra.Command {
	list := &cobra.Command{
		Use:   "list",
		Short: "List scenarios, versions, properties, bugs, suspects, clients, reports, faults and settings",
		Example: `  gyre list scenarios
  gyre list faults openziti
  gyre list bugs S24 B01
  gyre list versions 1.6.8
  gyre list algorithms --json`,
		Args: cobra.ArbitraryArgs,
		RunE: runList,

		DisableFlagsInUseLine: true,
	}
	for _, l := range lists.All() {
		asJSON := false
		c := &cobra.Command{
			Use:     l.Name + " [NAME...]",
			Short:   "List " + l.Text,
			Long:    "List " + l.Text + ". With names, list only those.",
			Example: "  gyre list " + l.Name + "\n  gyre list " + l.Name + " --json",
			Args:    cobra.ArbitraryArgs,
			RunE: func(cmd *cobra.Command, names []string) error {
				if len(names) == 0 && !asJSON {
					return l.PrintAll(cmd.OutOrStdout())
				}
				items, err := l.Select(names)
				if err != nil {
					return err
				}
				return lists.Print(cmd.OutOrStdout(), items, asJSON)
			},
		}
		c.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per line")
		list.AddCommand(c)
	}
	return list
}

// runList is the action of gyre list without the name of a list. It shows the named items of whichever list has the
// first one, as in gyre list B24.
func runList(cmd *cobra.Command, names []string) error {
	if len(names) == 0 {
		return cmd.Help()
	}
	l, ok := lists.Containing(names[0])
	if !ok {
		return command.RunGroup(cmd, names)
	}
	items, err := l.Select(names)
	if err != nil {
		return err
	}
	const asJSON = false
	return lists.Print(cmd.OutOrStdout(), items, asJSON)
}
