// Package source finds the code at the positions that a test binary reports, and names it for people and so that the
// name survives edits.
package source

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"gyre/internal/cli"
	"gyre/internal/redact"
)

// A Tree is the source of a package and of the module around it.
type Tree struct {
	Path, Dir  string // the import path and the directory of the package
	Name       string // in its package clause
	ModuleDir  string // the root directory of its module
	ModulePath string
	WorkDir    string // the directory to which printed paths are relative; empty if they are absolute
	TestFiles  []string
	TestNames  []string // all its tests, in the order in which go test runs them

	sources sync.Map // the *sourceText of each file that has been read, by its absolute path
	sites   sync.Map // the Site of each call that SiteOf has seen
}

// Locate returns the Location of a position that the test binary has reported as file:line.
func (p *Tree) Locate(at string) Location {
	file, line := SplitPosition(p.AbsPath(at))
	return Location{Position: p.DisplayPath(at), Code: Printable(p.source(file).code(line))}
}

// InModule reports whether a position is in the module under test.
func (p *Tree) InModule(at string) bool {
	return strings.HasPrefix(p.AbsPath(at), p.ModuleDir+string(filepath.Separator))
}

// AbsPath undoes -trimpath for a position in the module under test. The result has this system's separators,
// whereas a binary reports slashes everywhere.
func (p *Tree) AbsPath(at string) string {
	if rest, ok := strings.CutPrefix(at, p.Path+"/"); ok && p.Path != "" {
		return filepath.Join(p.Dir, rest)
	}
	if rest, ok := strings.CutPrefix(at, p.ModulePath+"/"); ok && p.ModulePath != "" {
		return filepath.Join(p.ModuleDir, rest)
	}
	return filepath.FromSlash(at)
}

// DisplayPath returns a path or position in a form that a terminal can open: relative to the working directory if it is
// below that directory or in the module under test, and otherwise absolute.
func (p *Tree) DisplayPath(at string) string {
	at = p.AbsPath(at)
	rel, err := filepath.Rel(p.WorkDir, at)
	if err == nil && at != "" && (filepath.IsLocal(rel) || p.InModule(at)) {
		return rel
	}
	return at
}

// bareFile matches the file name with which package testing begins a message.
var bareFile = regexp.MustCompile(`(?m)^([ \t]*)([\w.+-]+\.go):`)

// RewritePaths makes the paths in a test's output relative to the working directory. Package testing prints file names
// without their directory, so these are looked up in the directory of the package.
func (p *Tree) RewritePaths(output string) string {
	output = bareFile.ReplaceAllStringFunc(output, func(match string) string {
		m := bareFile.FindStringSubmatch(match)
		before, file := m[1], filepath.Join(p.Dir, m[2])
		if _, err := os.Stat(file); err != nil {
			return match
		}
		return before + p.DisplayPath(file) + ":"
	})
	if keepsFullPaths := p.WorkDir == ""; keepsFullPaths {
		return output
	}
	// Remove the working directory wherever a word begins with it.
	workDirPrefix := regexp.MustCompile(`(^|\s)` + regexp.QuoteMeta(filepath.ToSlash(p.WorkDir)+"/"))
	return workDirPrefix.ReplaceAllString(output, "$1")
}

// importPathOf returns the import path of the package that has a file of the module under test.
func (p *Tree) importPathOf(file string) string {
	if dir, err := filepath.Rel(p.ModuleDir, filepath.Dir(file)); err == nil && p.ModulePath != "" {
		return path.Join(p.ModulePath, filepath.ToSlash(dir))
	}
	return p.Path
}

// source returns the file with the given absolute path. It reads each file once.
func (p *Tree) source(file string) *sourceText {
	cached, ok := p.sources.Load(file)
	if !ok {
		cached, _ = p.sources.LoadOrStore(file, readSource(file))
	}
	return cached.(*sourceText)
}

// PositionOfTest returns the absolute position at which a test function is declared.
func (p *Tree) PositionOfTest(name string) string {
	for _, file := range p.TestFiles {
		for _, f := range p.source(file).functions {
			if f.name == name {
				return fmt.Sprintf("%s:%d", file, f.first)
			}
		}
	}
	return ""
}

// OwnPositions returns those of the positions that are in the module under test.
func (p *Tree) OwnPositions(positions []string) []string {
	return slices.DeleteFunc(slices.Clone(positions), func(at string) bool { return !p.InModule(at) })
}

// TopLevel returns the name of the test function to which a test or subtest belongs.
func TopLevel(test string) string {
	name, _, _ := strings.Cut(test, "/")
	return name
}

// HasWord reports whether name is prefix followed by anything but a lower-case letter, as go test requires: TestCache
// is a test, and Tester is not.
func HasWord(name, prefix string) bool {
	rest, ok := strings.CutPrefix(name, prefix)
	next, _ := utf8.DecodeRuneInString(rest)
	return ok && !unicode.IsLower(next)
}

// ShortName returns the last element of the package's import path, or the one before it if that is a major version.
func (p *Tree) ShortName() string { return lastElement(p.Path) }

// Printable makes the output of a test safe for terminals and reports. It drops color codes, and writes other control
// characters as escape sequences of Go.
func Printable(text string) string {
	text = strings.ReplaceAll(cli.WithoutColors(text), "\r\n", "\n")
	var b strings.Builder
	for _, r := range text { // invalid UTF-8 becomes U+FFFD
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			fmt.Fprintf(&b, `\x%02x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

var errorLine = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: .*|^(panic|fatal error): .*`)

// FirstError returns the first line of a test's output that reports an error, or else its first line, cut to 150
// characters.
func FirstError(output string) string {
	line := strings.TrimSpace(errorLine.FindString(output))
	if line == "" {
		line, _, _ = strings.Cut(strings.TrimSpace(output), "\n")
	}
	return Printable(fmt.Sprintf("%.150s", redact.Text(line)))
}
