package openziti

import (
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/ziti/report/runpage"
)

// Debug opens the run that gyre run explains in the terminal debugger. Of a saved failure, it opens the recorded run.
func (s *Scenario) Debug(cmd *cobra.Command, f *Overrides) error {
	if f.algorithm == "all" || strings.Contains(f.algorithm, ",") {
		return cli.Usage("--algorithm %s: the debugger shows one release", f.algorithm)
	}
	r, err := s.evaluate(cmd, f)
	if err != nil {
		return err
	}
	return runpage.Record(r.Example().Outcome).Show()
}
