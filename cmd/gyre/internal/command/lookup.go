package command

import (
	"slices"

	"github.com/spf13/cobra"
)

// FindVerb returns a sibling of cmd.
func FindVerb(cmd *cobra.Command, verb string) *cobra.Command {
	i := slices.IndexFunc(cmd.Root().Commands(), func(c *cobra.Command) bool { return c.Name() == verb })
	return cmd.Root().Commands()[i]
}

// IsOn reports whether cmd has a boolean flag of this name that is set.
func IsOn(cmd *cobra.Command, flag string) bool {
	on, err := cmd.Flags().GetBool(flag)
	return err == nil && on
}
