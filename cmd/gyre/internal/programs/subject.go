// Package programs has the commands gyre build, init and history, and carries out the verbs for real programs.
package programs

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/textfile"
)

// Subject is the real programs that gyre build makes, which includes Kubernetes operators.
var Subject = &subject.Subject{
	Name: "real programs",
	Flags: map[string]string{
		"run":    "disk-states history no-explain export twice",
		"fuzz":   "build no-explain base workers corpus known resume",
		"replay": "known no-explain",
		"shrink": "seed",
		"trace":  "seed causes full from to at near",
		"report": "seed",
		"debug":  "seed host at break listen",
	},
	Kinds: []finding.Kind{finding.ProgramsFile},
	Owns: func(_, path string) bool {
		found, _ := program.FindSaved([]string{path}) // A file that cannot be read is left to the last subject.
		return len(found) > 0
	},
	IsSaved: program.IsSaved,
	Open: func(name string, file subject.ScenarioFile) (subject.Target, error) {
		p, err := scenario.Parse(file.Name, file.Text)
		if err == nil {
			err = cmp.Or(buildRequestClient(p), buildControlPlane(p)) // only if the scenario uses them
		}
		if err != nil {
			return nil, command.ClassifyRunError(err)
		}
		return &programsScenario{name: name, plan: p}, nil
	},
	Replay: func(cmd *cobra.Command, f *subject.ReplayFlags, b subject.Batch) error {
		return replayPrograms(cmd, f, b.Args)
	},
}

// A programsScenario is a scenario of real programs, which may be a saved finding.
type programsScenario struct {
	name string // as the user typed it
	plan *scenario.Plan
}

// applySeed gives the scenario the seed of --seed.
func (s *programsScenario) applySeed(cmd *cobra.Command) error {
	if text := cmd.Flags().Lookup("seed").Value.String(); text != "" {
		seed, _, err := command.SelectSeeds(text, "", "")
		if err != nil {
			return err
		}
		s.plan.Seed = seed
	}
	return nil
}

// ScenariosIn returns the paths of the scenarios of real programs in dir, without the findings. A text counts only if
// it declares a host, since any file may have a line that begins with "host".
func ScenariosIn(dir string) []string {
	paths, _ := finding.Files(filepath.Clean(dir), ".txt") // A directory that cannot be read offers none.
	return slices.DeleteFunc(paths, func(path string) bool {
		text, err := textfile.Read(path, finding.MaxFileSize)
		p, _ := scenario.Parse(path, text)
		return err != nil || p == nil || len(p.Groups) == 0 || p.IsFinding()
	})
}
