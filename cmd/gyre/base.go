package main

import (
	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gitbase"
)

const baseUsage = "do not fail for a new finding that the merge base of HEAD and `REF` has too, about as often"

// findBase returns the base that --base names, or nil if the flag is not given. The caller must close it.
func findBase(cmd *cobra.Command, ref string) (*gitbase.Base, error) {
	if !cmd.Flags().Changed("base") {
		return nil, nil
	}
	base, err := gitbase.Find(cmd.Context(), ref)
	if err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	return base, nil
}
