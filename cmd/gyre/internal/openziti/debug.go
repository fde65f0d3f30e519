package openziti

import (
	"cmp"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/ziti/report/runpage"
	"gyre/scenarios/play"
)

// Debug runs the scenario in one release of the model and opens the recording in the terminal debugger.
func (s *Scenario) Debug(cmd *cobra.Command, f *Overrides) error {
	f.algorithm = cmp.Or(f.algorithm, s.release)
	runOptions, err := f.runOptions(cmd)
	if err != nil {
		return err
	}
	if len(runOptions) != 1 {
		return cli.Usage("--algorithm %s: the debugger shows one release", f.algorithm)
	}
	stop := showProgress(cmd.ErrOrStderr(), s.plan, runOptions)
	out, err := play.Run(s.plan, runOptions[0])
	stop()
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	return runpage.Record(out).Show()
}
