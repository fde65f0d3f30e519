package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/finding"
)

// This file describes a failure so that the description survives edits of other code: without line numbers,
// directories, or the values that the test has printed. It also recognizes a failure after its own code was edited.

// maxCallers is the number of calling functions that identify a place.
const maxCallers = 8

// placeAt returns the place for a stack of positions in the module under test, innermost first. Test functions are no
// callers, because an acceptance lists its tests separately. Nor is the function of the place, if it is recursive.
func (p *Package) placeAt(stack []string) finding.Place {
	place, _ := p.placeOfLine(stack[0])
	for _, at := range stack[1:] {
		caller, isTest := p.placeOfLine(at)
		isNew := caller.Function != place.Function && !slices.Contains(place.Callers, caller.Function)
		if isNew && !isTest && len(place.Callers) < maxCallers {
			place.Callers = append(place.Callers, caller.Function)
		}
	}
	return place
}

// placeOfLine names a line of the module under test by its function and its text. The name stays the same when lines
// are added, or when the function moves to another file. isTest reports whether go test itself calls that function.
func (p *Package) placeOfLine(at string) (place finding.Place, isTest bool) {
	file, line := splitPosition(p.absPath(at))
	s, packageName := p.source(file), p.name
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
			isTest = strings.HasSuffix(file, "_test.go") && (f.name == "TestMain" || slices.Contains(p.testNames, f.name))
			return named("."+f.name, s.distinguish(line, f.first, f.last)), isTest
		}
	}
	return named("/"+filepath.Base(file), s.distinguish(line, 1, len(s.lines))), false
}

var (
	// messageToken matches a quoted string, a list or a struct, a path, or a word, which may have a sign, dots and dashes.
	messageToken = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|` + "`[^`]*`" + `|\B'[^']*'\B|` +
		`\[(?:[^\[\]]|\[[^\[\]]*\])*\]|\{(?:[^{}]|\{[^{}]*\})*\}|(?:\B|\b[A-Z]:)[/\\][^\s:]+|` +
		`[-+]?[\pL\pN_]+(?:[.-][\pL\pN_]+)*`)
	// dataRun matches several numbers in a row, as a date, an address or a list of any length leaves them.
	dataRun = regexp.MustCompile(`\bN\b([ ,.:/=+-]+N\b)+`)
	// recovered matches what the runtime appends to the message of a panic that package testing has seen.
	recovered = regexp.MustCompile(` \[recovered.*\]$`)
)

// withoutData returns a message with placeholders for what varies between the failures of one bug: words with a digit,
// quoted strings, paths, and what stands in brackets or braces.
func withoutData(message string) string {
	const maxLength = 160
	message = recovered.ReplaceAllString(strings.TrimPrefix(printable(message), "panic: "), "")
	message = messageToken.ReplaceAllStringFunc(message, func(token string) string {
		switch first, last := token[:1], token[len(token)-1:]; {
		case strings.Contains("\"`'[{", first):
			return first + "..." + last
		case strings.ContainsAny(token, `/\`):
			return "PATH"
		case strings.ContainsFunc(token, unicode.IsDigit):
			return "N"
		}
		return token
	})
	runes := []rune(strings.Join(strings.Fields(dataRun.ReplaceAllString(message, "N")), " "))
	return string(runes[:min(len(runes), maxLength)])
}

// A sourceTree is a package in one version of its module. It answers whether that version has a function or a line.
type sourceTree struct {
	pkg  *Package
	dirs []string // where to look, relative to the module
}

// treeAround returns the code of p in the directories of its tests and of the stacks of a symptom, which was seen in
// the package seenIn. That may be another version of p.
func (p *Package) treeAround(s symptom, seenIn *Package) sourceTree {
	tree := sourceTree{pkg: p}
	add := func(dir string) {
		if rel, err := filepath.Rel(seenIn.ModuleDir, dir); err == nil && !slices.Contains(tree.dirs, rel) {
			tree.dirs = append(tree.dirs, rel)
		}
	}
	add(seenIn.Dir)
	for _, at := range slices.Concat(s.stacks...) {
		file, _ := splitPosition(seenIn.absPath(at))
		add(filepath.Dir(file))
	}
	return tree
}

// has reports whether the tree has the function of a place and, unless the place has no code, its line.
func (t sourceTree) has(place finding.Place) bool {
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

func (t sourceTree) fileHas(file string, place finding.Place) bool {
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

// resembles reports whether two places are in the same function, or have much the same code.
func resembles(a, b finding.Place) bool {
	return a.Function == b.Function || similarity(a.Code, b.Code) >= 0.75
}

func sameLine(a, b finding.Place) bool { return a.Function == b.Function && a.Code == b.Code }

// mayHaveReplaced reports whether the symptom s may be a saved failure whose code has been edited. That is so if both
// are of the same kind, and either the saved line no longer exists or only the callers differ. The file of an earlier
// release does not say enough, so for that any failure of its kind may be it.
func (p *Package) mayHaveReplaced(s symptom, saved finding.Cause) bool {
	switch {
	case !saved.IsKind(s.cause.Kind) || s.cause.Kind == kindRace: // a race has two places
		return false
	case saved.IsLegacy():
		return true
	case len(saved.Places) == 0:
		return false
	}
	tree, old := p.treeAround(s, p), saved.Places[0]
	if !sameLine(old, s.cause.Places[0]) {
		return !tree.has(old)
	}
	isGone := func(caller string) bool { return !tree.has(finding.Place{Function: caller}) }
	return saved.Message == s.cause.Message && slices.ContainsFunc(old.Callers, isGone)
}

// isRenamed reports whether the symptom s is probably a saved failure whose code has been edited. searched says that s
// comes from a search near the saved schedule, and not from that schedule itself, so the places must resemble each
// other too.
func (p *Package) isRenamed(s symptom, saved finding.Cause, searched bool) bool {
	return !saved.IsLegacy() && p.mayHaveReplaced(s, saved) && (!searched || resembles(saved.Places[0], s.cause.Places[0]))
}

// failsAlike reports whether the symptom s of the package p and the symptom other of its version base are the same
// failure. They have the same kind, message and test, except that one version may have wrapped the code in a subtest.
// Their places may differ by an edit, that is, if neither version has the line of the other. Their stacks may differ by
// functions that only one version has.
func failsAlike(p *Package, s symptom, base *Package, other symptom) bool {
	a, b := s.cause, other.cause
	sameTest := strings.HasPrefix(s.test+"/", other.test+"/") || strings.HasPrefix(other.test+"/", s.test+"/")
	if a.Kind != b.Kind || a.Message != b.Message || !sameTest || len(a.Places) != len(b.Places) {
		return false
	}
	inChange, inBase := p.treeAround(other, base), base.treeAround(s, p)
	common := func(callers []string, otherTree sourceTree) []string {
		isMissing := func(function string) bool { return !otherTree.has(finding.Place{Function: function}) }
		return slices.DeleteFunc(slices.Clone(callers), isMissing)
	}
	alike := func(x, y finding.Place) bool {
		// A line that has moved into a new helper leaves its old function among the callers.
		callersX := slices.DeleteFunc(common(x.Callers, inBase), func(f string) bool { return f == y.Function })
		callersY := slices.DeleteFunc(common(y.Callers, inChange), func(f string) bool { return f == x.Function })
		edited := func() bool { return resembles(x, y) && !inBase.has(x) && !inChange.has(y) }
		return slices.Equal(callersX, callersY) && (sameLine(x, y) || edited())
	}
	match := func(i, j int) bool {
		x, y := a.Places[i], b.Places[j]
		return alike(x, y) || alike(p.placeKnownTo(inBase, s, i), y) || alike(x, base.placeKnownTo(inChange, other, j))
	}
	last := len(a.Places) - 1 // The two places of a race are sorted by names that may have changed.
	return match(0, 0) && match(last, last) || match(0, last) && match(last, 0)
}

// placeKnownTo returns the i-th place of a symptom, without the innermost calls if another version lacks their
// functions. Code that has moved into a new helper is then at the call that has replaced it.
func (p *Package) placeKnownTo(version sourceTree, s symptom, i int) finding.Place {
	if i < len(s.stacks) {
		for depth, at := range s.stacks[i] {
			if place, _ := p.placeOfLine(at); version.has(finding.Place{Function: place.Function}) {
				return p.placeAt(s.stacks[i][depth:])
			}
		}
	}
	return s.cause.Places[i]
}
