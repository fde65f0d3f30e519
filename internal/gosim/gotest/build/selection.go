package build

import (
	"fmt"
	"math/rand"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/workload"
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

// SelectsWhole reports whether a -run or -skip pattern matches the subtest with the given full name, and all that is
// in it.
func SelectsWhole(pattern, name string) bool {
	elements := strings.Split(name, "/")
	return pattern != "" && slices.ContainsFunc(splitOutsideGroups(pattern, '|'), func(alternative string) bool {
		levels := splitOutsideGroups(alternative, '/')
		return len(levels) <= len(elements) && slices.EqualFunc(levels, elements[:len(levels)], func(level, s string) bool {
			matches, _ := regexp.MatchString(strings.ReplaceAll(level, " ", "_"), s) // The test binary reports an error.
			return matches
		})
	})
}

// selectTests finds the package's tests that go test would run with c.Run and c.Skip. Skipping subtests is left to
// the test binary. It stores them in p.
func (p *Package) selectTests(c *Config) error {
	files, _ := parseFiles(p.TestFiles) // the compiler reports the error, for this package alone
	run, err := parsePattern(c.Run)
	if err != nil {
		return fmt.Errorf("-run %s: %w", c.Run, err)
	}
	skip, err := parsePattern(c.Skip)
	if err != nil {
		return fmt.Errorf("-skip %s: %w", c.Skip, err)
	}
	p.OpensBubble = bubbleOpeners(files, p.synctest)
	p.TestNames, p.Subtests = testNames(files), map[string]string{}
	p.findFrameworks(files)
	if c.Shuffle != nil {
		p.TestNames = shuffled(p.TestNames, *c.Shuffle)
	}
	generatedNames, err := p.findGenerated(c.Types)
	if err != nil {
		return fmt.Errorf("%s: %w", p.Path, err)
	}
	p.TestNames = append(p.TestNames, generatedNames...)
	p.Omissions = slices.DeleteFunc(p.Omissions, func(o workload.Omission) bool {
		skipped, skippedSubtests := matchTest(skip, o.Test)
		selected, _ := matchTest(run, o.Test)
		return !selected || c.Skip != "" && skipped && skippedSubtests == ""
	})
	for _, name := range p.TestNames {
		skipped, skippedSubtests := matchTest(skip, name)
		selected, subtests := matchTest(run, name)
		selected = selected && (!c.Types || slices.Contains(generatedNames, name))
		if c.Skip != "" && skipped && skippedSubtests == "" {
			p.Skipped = append(p.Skipped, name)
		} else if selected {
			p.Selected, p.Subtests[name] = append(p.Selected, name), subtests
		}
	}
	return nil
}

// HasExcludedTest reports whether a file that build constraints exclude has a test of this name.
func (p *Package) HasExcludedTest(name string) bool {
	files, _ := parseFiles(p.ExcludedTestFiles)
	return slices.Contains(testNames(files), name)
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
