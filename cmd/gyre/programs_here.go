package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/gosim/program"
)

// ownPrograms looks whether gyre fuzz was meant for programs in this folder: without a scenario it would play the model
// of OpenZiti, and fill the folder. A flag that only the model has, or a corpus that is there, says that this is meant.
func ownPrograms(cmd *cobra.Command) error {
	meant := false
	cmd.Flags().Visit(func(f *pflag.Flag) {
		shared := []string{"for", "seeds", "seed", "workers", "junit", "sarif", "summary"}
		meant = meant || !slices.Contains(shared, f.Name)
	})
	if _, err := os.Stat("corpus"); meant || err == nil {
		return nil
	}
	const model = "the model of OpenZiti: gyre fuzz --algorithm all"
	files, _ := filepath.Glob("*.txt")
	for _, file := range files {
		if text, err := os.ReadFile(file); err == nil && hasHosts(file, string(text)) {
			return cli.Usage("%s is a scenario of real programs. To search for faults that make it fail: gyre fuzz %s\nFor %s",
				file, cli.Quote(file), model)
		}
	}
	text, err := os.ReadFile("go.mod")
	if err == nil && !strings.Contains(string(text), "openziti") && !strings.HasPrefix(string(text), "module gyre") {
		fmt.Fprintf(cmd.ErrOrStderr(), "note: this runs the model of OpenZiti, not the programs in this directory. "+
			"These need a\nscenario: gyre fuzz SCENARIO\n")
	}
	return nil
}

// hasHosts reports whether a text says what a host runs. Other texts may have a line that begins with the same word.
func hasHosts(file, text string) bool {
	p, _ := program.Parse(file, text)
	return p != nil && len(p.Groups) > 0
}
