package command

import (
	"github.com/spf13/cobra"

	"gyre/internal/campaign"
	"gyre/internal/cli"
)

// OutputFlags say how a command prints its results, whatever the subject.
type OutputFlags struct {
	JSON, Verbose bool
	Color         string
}

// Register adds the flags to cmd. verbose says what -v adds.
func (f *OutputFlags) Register(cmd *cobra.Command, verbose string) {
	cmd.Flags().BoolVar(&f.JSON, "json", false, "print lines of JSON instead of text, in the schema of the subject")
	cmd.Flags().BoolVarP(&f.Verbose, "verbose", "v", false, verbose)
	RegisterColor(cmd, &f.Color)
}

// Colorful reports whether text is to have colours.
func (f *OutputFlags) Colorful() (bool, error) { return cli.Colorful(f.Color) }

// StopFlags say which finding ends a command early, whatever the subject.
type StopFlags struct{ FailFast, StopAtFirst bool }

// Register adds the flags to cmd.
func (f *StopFlags) Register(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.FailFast, "failfast", false, "stop at the first finding that fails the run")
	cmd.Flags().BoolVar(&f.StopAtFirst, "stop-at-first", false, "like --failfast, but go on after findings that "+
		"were saved before")
}

// Rule returns the rule that the flags stand for.
func (f *StopFlags) Rule() campaign.StopRule {
	switch {
	case f.FailFast:
		return campaign.StopAtFailure
	case f.StopAtFirst:
		return campaign.StopAtNew
	}
	return campaign.StopNever
}
