package overlay

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

// The race detector's entry points are written in assembly, where an edit cannot insert a call. So they are renamed,
// and _std/runtime/gyre_race.go declares functions with their names. Every line keeps its number.

// A renaming replaces all matches of a pattern, of which there must be one at least.
type renaming struct{ pattern, replacement string }

var raceAssemblyRenamings = []renaming{
	{`sync∕atomic·`, "runtime·gyreRace"},
	{`(TEXT\s+runtime·)race((?:read|write)(?:range)?<ABIInternal>)`, "${1}gyreUnused$2"},
}

var raceRenamings = []struct {
	file      string
	renamings []renaming
}{
	{"runtime/race.go", []renaming{
		{`//go:linkname abigen_sync_atomic_.*`, ""},
		{`func abigen_sync_atomic_`, "func gyreRace"},
		{`func race((?:read|write)(?:range)?\()`, "func gyreUnused$1"},
	}},
	{"runtime/race_amd64.s", raceAssemblyRenamings},
	{"runtime/race_arm64.s", raceAssemblyRenamings},
}

// renameRaceHooks returns the files of goroot with raceRenamings applied.
func renameRaceHooks(goroot string) (files []file, err error) {
	for _, f := range raceRenamings {
		text, readErr := os.ReadFile(filepath.Join(goroot, "src", f.file))
		if readErr != nil {
			return nil, readErr
		}
		for _, r := range f.renamings {
			pattern := regexp.MustCompile(r.pattern)
			if !pattern.Match(text) {
				err = errors.Join(err, fmt.Errorf("%s has no match of %s", f.file, r.pattern))
			}
			text = pattern.ReplaceAll(text, []byte(r.replacement))
		}
		files = append(files, file{f.file, string(text)})
	}
	return files, err
}
