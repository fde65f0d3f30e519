// Package scenarios embeds the scenarios that come with Gyre. Those in stories/ state the expected verdicts of
// every release. Each of those in bugs/ shows one or a few bugs of model.Catalogue. Those in reports/ reproduce
// users' reports: see Reports.
//
// The subdirectories have the code for scenarios, whose parsed form is a plan.Plan. Package plan is the language,
// play runs a scenario, generate generates scenarios from seeds, shrink reduces a failing one to a minimal case,
// cluster is the simulated OpenZiti cluster, and corpusfile is the file format for a saved failure.
package scenarios

import (
	"embed"
	"slices"
	"strings"

	"gyre/sim"
)

//go:embed stories/*.txt bugs/*.txt reports/*.txt reports.table
var files embed.FS //tidy:ok embedded files

// File is a scenario that comes with Gyre.
type File struct {
	Name string // without .txt
	Text string
}

// Builtin returns the scenarios of stories/, by name.
func Builtin() []File { return readDir("stories") }

// BugStories returns the scenarios of bugs/, by name. They have no expectations: model.Catalogue says what they
// violate.
func BugStories() []File { return readDir("bugs") }

// readDir returns the embedded scenarios of one directory, sorted by name.
func readDir(dir string) []File {
	entries, err := files.ReadDir(dir)
	sim.Assert(err == nil, "embedded scenarios: %v", err)
	list := make([]File, len(entries))
	for i, e := range entries {
		text, err := files.ReadFile(dir + "/" + e.Name())
		sim.Assert(err == nil, "embedded scenario %s: %v", e.Name(), err)
		list[i] = File{Name: strings.TrimSuffix(e.Name(), ".txt"), Text: string(text)}
	}
	return list
}

// Load returns the scenario of that name.
func Load(name string) (File, bool) {
	for _, f := range slices.Concat(Builtin(), BugStories(), readDir("reports")) {
		if f.Name == name {
			return f, true
		}
	}
	return File{}, false
}
