package scenarios

import (
	"embed"
	"slices"
	"strings"

	"gyre/sim"
)

//go:embed stories/*.txt bugs/*.txt reports/*.txt reports.table
//go:embed bug-report calibration first gossip map next-release openziti-code suspects symptoms upstream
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
