package openziti

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/zitibase/facts"
	"gyre/model"
)

// remindingOfHA carries out a command, and ends its output with the line of describeHAChoice.
func remindingOfHA(cmd *cobra.Command, run func() error) error {
	describe := func() string {
		algorithm := cmd.Flags().Lookup("algorithm")
		if algorithm == nil {
			return ""
		}
		var set []string
		if flag := cmd.Flags().Lookup("set"); flag != nil {
			set = flag.Value.(pflag.SliceValue).GetSlice()
		}
		return describeHAChoice(algorithm.Value.String(), set)
	}
	// A campaign replaces the versions in the flag with releases, and a run puts the scenario's own version there.
	before := describe()
	err := run()
	outcome, _ := cli.OutcomeOf(err)
	if reminder := cmp.Or(before, describe()); reminder != "" && outcome != cli.BadUsage {
		fmt.Fprint(cmd.ErrOrStderr(), cli.Hang(reminder, cli.Width(cli.PageWidth), 2))
	}
	return err
}

// describeHAChoice names the versions in a list of algorithms whose routers choose their tunneler by ha.enabled. It
// returns "" if there is none, or if one of the values of --set has made that choice.
func describeHAChoice(algorithms string, set []string) string {
	if choosesTunneler(set) {
		return ""
	}
	chosen, _ := parseAlgorithms(algorithms, set, io.Discard) // An invalid list has no versions.
	var names []string
	for _, a := range chosen {
		hasChoice := func(v model.Versions) bool {
			return v.HA && !facts.Older(a.Version, v.First) && !facts.Older(v.Last, a.Version)
		}
		// The note of describeVersion has the reminder already.
		if a.Version != "" && slices.ContainsFunc(model.AllVersions(), hasChoice) && describeVersion(a.Version, set) == "" {
			names = append(names, runreport.PlainVersions(a.Version))
		}
	}
	if names == nil {
		return ""
	}
	return strings.Join(names, ", ") + ": for ha.enabled, add --set ha=1"
}

// choosesTunneler reports whether the values of --set say if routers have ha.enabled.
func choosesTunneler(set []string) bool {
	return slices.ContainsFunc(set, func(s string) bool { return strings.HasPrefix(s, "ha=") })
}
