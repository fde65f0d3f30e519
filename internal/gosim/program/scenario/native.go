package scenario

import (
	"debug/elf"
	"regexp"
	"slices"
)

var (
	syncFunction = regexp.MustCompile(`^(fsync|fdatasync|sync|syncfs|msync|sync_file_range)$`)
	// basicLibrary matches the shared libraries that sync only when they are told to.
	basicLibrary = regexp.MustCompile(`^(lib(c|m|dl|rt|pthread|resolv|gcc_s|stdc\+\+)[.-]|ld-)`)
)

// maySyncInC reports whether an executable has C code that can sync a file, as SQLite does. Gyre does not see the
// system calls of C code.
func maySyncInC(path string) bool {
	f, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	// A table that the file lacks is an error, and has nothing to find.
	libraries, _ := f.ImportedLibraries()
	if slices.ContainsFunc(libraries, func(name string) bool { return !basicLibrary.MatchString(name) }) {
		return true
	}
	symbols, _ := f.DynamicSymbols()
	// Only an external linker writes this section. It may have linked the C library statically.
	if len(libraries) == 0 && f.Section(".eh_frame") != nil {
		symbols, _ = f.Symbols()
		if len(symbols) == 0 { // It has been stripped.
			return true
		}
	}
	return slices.ContainsFunc(symbols, func(s elf.Symbol) bool { return syncFunction.MatchString(s.Name) })
}

// SyncsInC reports whether the program of a group may sync files in a way that the model of its disk cannot follow.
// CheckPrograms must have been called.
func (p *Plan) SyncsInC(g Group) bool {
	commands := []string{g.Command}
	for _, b := range p.Preparations {
		if slices.ContainsFunc(g.Names, func(host string) bool { return slices.Contains(b.Hosts, host) }) {
			commands = append(commands, b.Command)
		}
	}
	return slices.ContainsFunc(commands, func(command string) bool {
		_, words, _ := SplitCommand(command) // validated by Parse
		return slices.Contains(p.Programs.SyncInC, words[0])
	})
}
