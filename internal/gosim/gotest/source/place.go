package source

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// This file describes a line so that the description survives edits of other code: without line numbers or
// directories.

// maxCallers is the number of calling functions that identify a place.
const maxCallers = 8

// PlaceAt returns the place for a stack of positions in the module under test, innermost first. Test functions are no
// callers, because an acceptance lists its tests separately. Nor is the function of the place, if it is recursive.
func (p *Tree) PlaceAt(stack []string) finding.Place {
	place, _ := p.PlaceOfLine(stack[0])
	for _, at := range stack[1:] {
		caller, isTest := p.PlaceOfLine(at)
		isNew := caller.Function != place.Function && !slices.Contains(place.Callers, caller.Function)
		if isNew && !isTest && len(place.Callers) < maxCallers {
			place.Callers = append(place.Callers, caller.Function)
		}
	}
	return place
}

// PlaceOfLine names a line of the module under test by its function and its text. The name stays the same when lines
// are added, or when the function moves to another file. isTest reports whether go test itself calls that function.
func (p *Tree) PlaceOfLine(at string) (place finding.Place, isTest bool) {
	file, line := SplitPosition(p.AbsPath(at))
	s, packageName := p.source(file), p.Name
	if s.syntax != nil {
		packageName = s.syntax.Name.Name
	}
	named := func(rest, code string) finding.Place {
		return finding.Place{Function: packageName + rest, Legacy: p.importPathOf(file) + rest, Code: code}
	}
	if s.code(line) == "" { // the code was generated, and a //line comment names a file that is not there
		return named(fmt.Sprintf("/%s:%d", filepath.Base(file), line), ""), false
	}
	for _, f := range s.functions {
		if f.first <= line && line <= f.last {
			isTest = strings.HasSuffix(file, "_test.go") && (f.name == "TestMain" || slices.Contains(p.TestNames, f.name))
			return named("."+f.name, s.distinguish(line, f.first, f.last)), isTest
		}
	}
	return named("/"+filepath.Base(file), s.distinguish(line, 1, len(s.lines))), false
}

// A Vicinity is some directories in one version of a module. It answers whether that version has a function or a line.
type Vicinity struct {
	pkg  *Tree
	dirs []string // where to look, relative to the module
}

// Around returns the code of p in the directories of its tests and of some positions in the package seenIn, which may
// be another version of p.
func (p *Tree) Around(positions []string, seenIn *Tree) Vicinity {
	tree := Vicinity{pkg: p}
	add := func(dir string) {
		if rel, err := filepath.Rel(seenIn.ModuleDir, dir); err == nil && !slices.Contains(tree.dirs, rel) {
			tree.dirs = append(tree.dirs, rel)
		}
	}
	add(seenIn.Dir)
	for _, at := range positions {
		file, _ := SplitPosition(seenIn.AbsPath(at))
		add(filepath.Dir(file))
	}
	return tree
}

// Has reports whether the tree has the function of a place and, unless the place has no code, its line.
func (t Vicinity) Has(place finding.Place) bool {
	for _, dir := range t.dirs {
		dir = filepath.Join(t.pkg.ModuleDir, dir)
		entries, _ := os.ReadDir(dir) // a directory that is gone has no places
		for _, e := range entries {
			if file := filepath.Join(dir, e.Name()); filepath.Ext(file) == ".go" && t.fileHas(file, place) {
				return true
			}
		}
	}
	return false
}

func (t Vicinity) fileHas(file string, place finding.Place) bool {
	s := t.pkg.source(file)
	for _, f := range s.functions {
		if s.syntax.Name.Name+"."+f.name != place.Function {
			continue
		}
		for line := f.first; line <= f.last; line++ {
			if place.Code == "" || strings.HasPrefix(place.Code, s.code(line)) &&
				s.distinguish(line, f.first, f.last) == place.Code {
				return true
			}
		}
	}
	return false
}

// Resembles reports whether two places are in the same function, or have much the same code.
func Resembles(a, b finding.Place) bool {
	return a.Function == b.Function || similarity(a.Code, b.Code) >= 0.75
}

// SameLine reports whether two places are the same line, whoever has called it.
func SameLine(a, b finding.Place) bool { return a.Function == b.Function && a.Code == b.Code }

// LinesAround returns the nearest line with the text opens at or before a position, and the nearest with the text
// closes at or after it. Each is 0 if the function around the position has none.
func (p *Tree) LinesAround(at, opens, closes string) (first, last int) {
	file, line := SplitPosition(p.AbsPath(at))
	s := p.source(file)
	for _, f := range s.functions {
		for n := f.first; n <= f.last && f.first <= line && line <= f.last; n++ {
			code := p.Locate(fmt.Sprint(file, ":", n)).Code
			if n <= line && code == opens {
				first = n
			}
			if n >= line && code == closes && last == 0 {
				last = n
			}
		}
	}
	return first, last
}
