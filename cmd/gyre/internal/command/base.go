package command

import (
	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gitbase"
)

// BaseUsage describes the flag --base.
const BaseUsage = "do not fail for a new finding that the merge base of HEAD and `REF` has too, about as often"

// FindBase returns the base that --base names, or nil if the flag is not given. The caller must close it.
func FindBase(cmd *cobra.Command, ref string) (*gitbase.Base, error) {
	if !cmd.Flags().Changed("base") {
		return nil, nil
	}
	base, err := gitbase.Find(cmd.Context(), ref)
	if err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	return base, nil
}
