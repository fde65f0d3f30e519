package subject

import (
	"fmt"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/finding"
)

// ownFlags holds the values of those flags of a verb that only one subject has. Each subject has a type for them.
type ownFlags struct{ values []any }

// Own returns the flags of type T, which begin with their zero values.
func Own[T any](f *ownFlags) *T {
	for _, v := range f.values {
		if flags, ok := v.(*T); ok {
			return flags
		}
	}
	flags := new(T)
	f.values = append(f.values, flags)
	return flags
}

// RunFlags are the flags of gyre run.
type RunFlags struct {
	command.OutputFlags
	Stop       command.StopFlags
	Twice      bool
	NoExplain  bool
	DiskStates int
	History    string
	CI         command.CIFlags
	Own        ownFlags
}

// TakePage returns the value of --html for a subject that writes the page of its run itself, in place of the list of
// cases that the other reports have.
func (f *RunFlags) TakePage() (path string) {
	path, f.CI.HTML = f.CI.HTML, ""
	return path
}

// FuzzFlags are the flags of gyre fuzz.
type FuzzFlags struct {
	command.SearchFlags
	Build     string
	NoExplain bool
	CI        command.CIFlags
	Own       ownFlags
}

// CheckCampaignValues returns a usage error if --workers, --for or --accept has an invalid value.
// checkCampaignValues returns a usage error for a value that no campaign can have.
func (f *FuzzFlags) CheckCampaignValues(cmd *cobra.Command) error {
	switch {
	case f.Workers < 1 || f.Workers > command.WorkersMax:
		return cli.Usage("--workers %d: write a number from 1 to %d", f.Workers, command.WorkersMax)
	case f.Duration < 0 || cmd.Flags().Changed("for") && f.Duration == 0:
		return cli.Usage("--for %s: write a positive duration, as in 10m", f.Duration)
	case cmd.Flags().Changed("accept") && finding.CheckReason(f.Accept) != nil:
		return cli.Usage("--accept: %w", finding.CheckReason(f.Accept))
	}
	return nil
}

// ReplayFlags are the flags of gyre replay.
type ReplayFlags struct {
	command.OutputFlags
	Stop      command.StopFlags
	Update    bool
	NoExplain bool
	Known     []string
	Accept    string
	CI        command.CIFlags
}

// ShrinkFlags are the flags of gyre shrink.
type ShrinkFlags struct {
	Out    string
	Budget int
	Own    ownFlags
}

// TraceFlags are the flags of gyre trace.
type TraceFlags struct {
	command.TraceFilter
	Full   bool
	Causes bool
	Own    ownFlags
}

// ReportFlags are the flags of gyre report.
type ReportFlags struct {
	Output string
	Own    ownFlags
}

// Announce says where the page is.
func (f *ReportFlags) Announce(cmd *cobra.Command) error {
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "written to %s\n", f.Output)
	return err
}

// DebugFlags are the flags of gyre debug.
type DebugFlags struct {
	Listen string
	Own    ownFlags
}
