package overlay

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
)

// An edit cannot insert a call into assembly, nor tell the callers of a function apart. So some functions get another
// name, and a file of _std declares one with theirs. Every line keeps its number.

// A renaming replaces all matches of a pattern, of which there must be one at least.
type renaming struct{ pattern, replacement string }

var (
	raceAssembly = []renaming{
		{`sync∕atomic·`, "runtime·gyreRace"},
		{`(TEXT\s+runtime·)race((?:read|write)(?:range)?<ABIInternal>)`, "${1}gyreUnused$2"},
	}
	nowAssembly = []renaming{{`time·now`, "runtime·time_now"}}
	nowLinkname = []renaming{{`//go:linkname time_now time\.now`, "//go:linkname time_now"}}
)

// ownSymbol gives the functions of the runtime that match a pattern the symbol runtime.own_NAME.
func ownSymbol(pattern string) []renaming {
	return []renaming{{`(?m)^//go:linkname (` + pattern + `)$`, "//go:linkname $1 runtime.own_$1"}}
}

// renamings has the renamings of each file, which is named relative to GOROOT/src.
var renamings = map[string][]renaming{
	// The race detector's entry points; see _std/runtime/gyre_race.go.
	"runtime/race.go": {
		{`//go:linkname abigen_sync_atomic_.*`, ""},
		{`func abigen_sync_atomic_`, "func gyreRace"},
		{`func race((?:read|write)(?:range)?\()`, "func gyreUnused$1"},
	},
	"runtime/race_amd64.s": raceAssembly,
	"runtime/race_arm64.s": raceAssembly,

	// What libraries reach through go:linkname; see _std/runtime/gyre_internals.go.
	"runtime/timeasm.go":               nowLinkname,
	"runtime/timestub.go":              nowLinkname,
	"runtime/time_linux_amd64.s":       nowAssembly,
	"runtime/time_windows_amd64.s":     nowAssembly,
	"runtime/time_nofake.go":           ownSymbol("nanotime"),
	"internal/poll/fd_poll_runtime.go": {{`runtime\.nanotime\b`, "runtime.own_nanotime"}},
	"runtime/badlinkname.go":           ownSymbol("cputicks"),
	"runtime/asm_amd64.s":              {{`runtime·cputicks\b`, "runtime·own_cputicks"}},
	"runtime/rand.go":                  ownSymbol("cheaprand|cheaprand64|cheaprandn"),
}

// changedFiles returns the sorted names of the files that have edits or renamings.
func changedFiles(all []edit) []string {
	names := slices.Collect(maps.Keys(renamings))
	for _, e := range all {
		names = append(names, e.file)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// applyRenamings returns text, the source of the named file, with its renamings applied.
func applyRenamings(name, text string) (_ string, err error) {
	for _, r := range renamings[name] {
		pattern := regexp.MustCompile(r.pattern)
		if !pattern.MatchString(text) {
			err = errors.Join(err, fmt.Errorf("%s has no match of %s", name, r.pattern))
		}
		text = pattern.ReplaceAllString(text, r.replacement)
	}
	return text, err
}
