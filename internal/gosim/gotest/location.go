package gotest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// A Location is a line of source code, ready to be printed. The zero Location is unknown.
type Location struct {
	Position string // file:line, with a path that can be opened from the working directory
	Code     string // the text of the line, or empty if the file cannot be read
}

// A Side says to which of two compared runs a Row belongs.
type Side int

// The sides of a comparison between a failing and a passing run.
const (
	Both Side = iota // the row belongs to both runs, or nothing is compared
	FailingRun
	PassingRun
)

// A Row is one line of a table that explains a failure.
type Row struct {
	Who  string // a goroutine such as "g8", or "timer"; empty if the row adds to the previous one
	Side Side
	Location
	Note string // what happens there, if the table's heading does not say so
}

// goroutineName returns the short name of the goroutine that has this ID in tracebacks.
func goroutineName(id string) string { return "g" + id }

// locate returns the Location of a position that the test binary has reported as file:line.
func (p *Package) locate(at string) Location {
	file, line := splitPosition(p.absPath(at))
	return Location{Position: p.displayPath(at), Code: printable(p.source(file).code(line))}
}

// inModule reports whether a position is in the module under test.
func (p *Package) inModule(at string) bool {
	return strings.HasPrefix(p.absPath(at), p.ModuleDir+string(filepath.Separator))
}

// absPath undoes -trimpath for a position in the module under test. The result has this system's separators,
// whereas a binary reports slashes everywhere.
func (p *Package) absPath(at string) string {
	if rest, ok := strings.CutPrefix(at, p.Path+"/"); ok && p.Path != "" {
		return filepath.Join(p.Dir, rest)
	}
	if rest, ok := strings.CutPrefix(at, p.modulePath+"/"); ok && p.modulePath != "" {
		return filepath.Join(p.ModuleDir, rest)
	}
	return filepath.FromSlash(at)
}

// displayPath returns a path or position in a form that a terminal can open: relative to the working directory if it is
// below that directory or in the module under test, and otherwise absolute.
func (p *Package) displayPath(at string) string {
	at = p.absPath(at)
	rel, err := filepath.Rel(p.workDir, at)
	if err == nil && at != "" && (filepath.IsLocal(rel) || p.inModule(at)) {
		return rel
	}
	return at
}

// bareFile matches the file name with which package testing begins a message.
var bareFile = regexp.MustCompile(`(?m)^([ \t]*)([\w.+-]+\.go):`)

// rewritePaths makes the paths in a test's output relative to the working directory. Package testing prints file names
// without their directory, so these are looked up in the directory of the package.
func (p *Package) rewritePaths(output string) string {
	output = bareFile.ReplaceAllStringFunc(output, func(match string) string {
		m := bareFile.FindStringSubmatch(match)
		before, file := m[1], filepath.Join(p.Dir, m[2])
		if _, err := os.Stat(file); err != nil {
			return match
		}
		return before + p.displayPath(file) + ":"
	})
	if keepsFullPaths := p.workDir == ""; keepsFullPaths {
		return output
	}
	// Remove the working directory wherever a word begins with it.
	workDirPrefix := regexp.MustCompile(`(^|\s)` + regexp.QuoteMeta(filepath.ToSlash(p.workDir)+"/"))
	return workDirPrefix.ReplaceAllString(output, "$1")
}
