package gotest

import (
	"cmp"
	"context"
	"fmt"
	"go/build"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// This file decides which tests run, and in which order, as go test does with -run, -skip, -shuffle and -list.

// An alternative is one of the parts of a -run or -skip pattern that | separates.
type alternative struct {
	test     *regexp.Regexp // matches the name of a top-level test
	subtests string         // the rest of the pattern after its first slash, or empty
}

// parsePattern splits a -run or -skip pattern as package testing does: at each | and / that is neither escaped nor
// inside brackets or parentheses.
func parsePattern(pattern string) (all []alternative, err error) {
	for _, text := range splitOutsideGroups(pattern, '|') {
		levels := splitOutsideGroups(text, '/')
		test, err := regexp.Compile(levels[0])
		if err != nil {
			return nil, err
		}
		all = append(all, alternative{test, strings.Join(levels[1:], "/")})
	}
	return all, nil
}

// splitOutsideGroups splits a regular expression at each separator that is neither escaped nor inside brackets or
// parentheses, as package testing splits the pattern of -run.
func splitOutsideGroups(pattern string, separator byte) (parts []string) {
	start, brackets, parentheses := 0, 0, 0
	for i := 0; i < len(pattern); i++ {
		switch c := pattern[i]; {
		case c == '\\':
			i++
		case c == '[':
			brackets++
		case c == ']':
			brackets = max(brackets-1, 0)
		case brackets > 0: // a character class has no special characters
		case c == '(':
			parentheses++
		case c == ')':
			parentheses--
		case c == separator && parentheses == 0:
			parts, start = append(parts, pattern[start:i]), i+1
		}
	}
	return append(parts, pattern[start:])
}

// matchTest reports whether a -run or -skip pattern, split at its "|" into alternatives, matches the top-level test
// with the given name. If it matches only some subtests, subtests is the text to put after "^name$/" to select the same
// ones. For example, "A/x|A/y" gives "x|^TestA$/y" for TestA.
func matchTest(alternatives []alternative, name string) (matches bool, subtests string) {
	var patterns []string
	for _, a := range alternatives {
		switch {
		case !a.test.MatchString(name): // it is about other tests
		case a.subtests == "": // it matches the whole test
			return true, ""
		default:
			patterns = append(patterns, a.subtests)
		}
	}
	return len(patterns) > 0, strings.Join(patterns, "|^"+name+"$/")
}

// selectTests returns the package's tests that go test would run with c.Run and c.Skip. Skipping subtests is left to
// the test binary. As a side effect, it sets p.testNames, p.selected and p.skipped.
func (p *Package) selectTests(c *Config) (tests []Test, err error) {
	files, _ := parseFiles(p.testFiles) // the compiler reports the error, for this package alone
	run, err := parsePattern(c.Run)
	if err != nil {
		return nil, fmt.Errorf("-run %s: %w", c.Run, err)
	}
	skip, err := parsePattern(c.Skip)
	if err != nil {
		return nil, fmt.Errorf("-skip %s: %w", c.Skip, err)
	}
	// A test that does not use testing/synctest has its whole process simulated.
	usesSynctest := bubbleOpeners(files, p.synctest)
	p.testNames, p.subtests = testNames(files), map[string]string{}
	if c.Shuffle != nil {
		p.testNames = shuffled(p.testNames, *c.Shuffle)
	}
	for _, name := range p.testNames {
		skipped, skippedSubtests := matchTest(skip, name)
		selected, subtests := matchTest(run, name)
		if c.Skip != "" && skipped && skippedSubtests == "" {
			p.skipped = append(p.skipped, name)
		} else if selected {
			p.selected, p.subtests[name] = append(p.selected, name), subtests
			tests = append(tests, Test{Package: p, Name: name, Sub: subtests, WholeProcess: !usesSynctest[name]})
		}
	}
	return tests, nil
}

// hasExcludedTest reports whether a file that build constraints exclude has a test of this name.
func (p *Package) hasExcludedTest(name string) bool {
	files, _ := parseFiles(p.excludedTestFiles)
	return slices.Contains(testNames(files), name)
}

// cgoOnlyTests returns the tests that go test would select, but whose files Gyre has left out because it builds without
// cgo.
func (p *Package) cgoOnlyTests(c *Config) (names []string) {
	if os.Getenv("CGO_ENABLED") != "" || p.detectsRaces() {
		return nil
	}
	with, without := build.Default, build.Default
	for _, flag := range p.Flags {
		if tags, ok := strings.CutPrefix(flag, "-tags="); ok {
			with.BuildTags = strings.FieldsFunc(tags, func(r rune) bool { return r == ',' || r == ' ' })
		}
	}
	with.CgoEnabled, without.CgoEnabled, without.BuildTags = true, false, with.BuildTags
	files, _ := parseFiles(slices.DeleteFunc(slices.Clone(p.excludedTestFiles), func(file string) bool {
		matchesWith, _ := with.MatchFile(filepath.Split(file))
		matchesWithout, _ := without.MatchFile(filepath.Split(file))
		return !matchesWith || matchesWithout
	}))
	if len(files) == 0 {
		return nil
	}
	// Without a C compiler, go test does not use cgo either.
	if enabled, _ := exec.Command("go", "env", "CGO_ENABLED").Output(); strings.TrimSpace(string(enabled)) != "1" {
		return nil
	}
	run, _ := parsePattern(c.Run) // selectTests has checked both
	skip, _ := parsePattern(c.Skip)
	return slices.DeleteFunc(testNames(files), func(name string) bool {
		selected, _ := matchTest(run, name)
		skipped, skippedSubtests := matchTest(skip, name)
		return !selected || c.Skip != "" && skipped && skippedSubtests == "" || slices.Contains(p.testNames, name)
	})
}

// shuffled returns the names in the order in which a test binary runs them with -test.shuffle=seed. It does not
// shuffle fuzz tests and examples, which come last.
func shuffled(names []string, seed int64) []string {
	var tests, others []string
	for _, name := range names {
		if strings.HasPrefix(name, "Test") {
			tests = append(tests, name)
		} else {
			others = append(others, name)
		}
	}
	rand.New(rand.NewSource(seed)).Shuffle(len(tests), func(i, j int) { tests[i], tests[j] = tests[j], tests[i] })
	return slices.Concat(tests, others)
}

// List returns the packages that match c.Patterns, with the tests whose names match a pattern as the selected ones. It
// reads their source, and builds nothing.
func List(ctx context.Context, c *Config, pattern *regexp.Regexp) (results []PackageResult, err error) {
	packages, err := listPackages(ctx, c)
	if err != nil {
		return nil, err
	}
	for _, p := range packages {
		files, err := parseFiles(p.testFiles)
		if err := cmp.Or(p.listErr, err); err != nil {
			return nil, err
		}
		p.selected = slices.DeleteFunc(testNames(files), func(name string) bool { return !pattern.MatchString(name) })
		results = append(results, p.result())
	}
	return results, nil
}

// An UndefinedFlagError says that the tests of a package do not define a flag that was passed on to them.
type UndefinedFlagError struct {
	Package string
	Flag    string // without dashes
}

func (e *UndefinedFlagError) Error() string {
	return fmt.Sprintf("neither gyre test nor the tests of %s have a flag -%s", e.Package, e.Flag)
}

var undefinedFlag = regexp.MustCompile(`(?m)^flag provided but not defined: -(\S+)$`)

// checkArgs starts the test binary of each package without selecting a test, to see whether it accepts s.Args.
// Otherwise a mistyped flag would make every test fail.
func (s *search) checkArgs() error {
	w := <-s.idle
	defer func() { s.idle <- w }()
	for _, p := range s.packages() {
		none := Test{Package: p, WholeProcess: true}
		if m := undefinedFlag.FindStringSubmatch(w.run(none, none.defaultSchedule()).Output); m != nil {
			return &UndefinedFlagError{p.Path, printable(m[1])}
		}
	}
	return nil
}
