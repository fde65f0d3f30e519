package verb

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/programs"
	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
)

// checkModelIsIntended guards against a forgotten argument: without one, gyre fuzz runs the model of OpenZiti and
// writes a corpus to the current directory. It returns an error if that directory has a scenario of real programs,
// or is an unrelated Go module. A flag that only the model has, or an existing corpus, shows
// that the model is intended.
func checkModelIsIntended(cmd *cobra.Command) error {
	if _, err := os.Stat("corpus"); hasModelOnlyFlag(cmd) || err == nil {
		return nil
	}
	const model = "the model of OpenZiti: gyre fuzz --algorithm all"
	if files := programs.ScenariosIn("."); len(files) > 0 {
		return cli.Usage("%s is a scenario of real programs. To search for faults that make it fail: gyre fuzz %s\nFor %s",
			files[0], cli.Quote(files[0]), model)
	}
	text, err := os.ReadFile("go.mod")
	isGyre := strings.HasPrefix(string(text), "module gyre")
	isZitiOrGyre := isGyre || strings.Contains(string(text), "openziti")
	if err == nil && !isZitiOrGyre {
		return cli.Usage("say what to search. For the tests of this module: gyre fuzz ./...\n"+
			"For its programs: gyre fuzz SCENARIO\nFor %s", model)
	}
	return nil
}

// hasModelOnlyFlag reports whether the user gave a flag that does not apply to real programs.
func hasModelOnlyFlag(cmd *cobra.Command) (found bool) {
	alsoForPrograms := reportfile.WithFlags("for", "seeds", "seed", "workers", "accept", "base",
		"failfast", "stop-at-first")
	cmd.Flags().Visit(func(f *pflag.Flag) {
		found = found || !slices.Contains(alsoForPrograms, f.Name)
	})
	return found
}
