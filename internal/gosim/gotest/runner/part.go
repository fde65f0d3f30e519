package runner

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
)

// A Part is a piece of a test that can run without the rest: a subtest, or some specs of a Ginkgo suite.
type Part struct {
	Subtest string   // its name without that of the test
	Specs   []string // their full texts; there are several in an ordered container
}

// String names the part for people.
func (p Part) String() string {
	if len(p.Specs) > 0 {
		return p.Specs[len(p.Specs)-1]
	}
	return p.Subtest
}

// SubtestPattern returns the value of Test.Sub that selects exactly the named subtest.
func SubtestPattern(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}

var escaped = regexp.MustCompile(`\\(.)`)

// SubtestOf is the inverse of SubtestPattern. It returns "" for any other pattern.
func SubtestOf(pattern string) string {
	name := strings.TrimSuffix(strings.TrimPrefix(pattern, "^"), "$")
	name = escaped.ReplaceAllString(strings.ReplaceAll(name, "$/^", "/"), "$1")
	if SubtestPattern(name) != pattern {
		return ""
	}
	return name
}

// Only returns the test that runs just the given parts of t.
func (t Test) Only(parts ...Part) Test {
	var patterns []string
	apart := t.Apart
	t.Specs, t.Apart = nil, nil
	for _, p := range parts {
		for _, inner := range apart {
			if p.Subtest != "" && strings.HasPrefix(inner.Subtest, p.Subtest+"/") {
				t.Apart = append(t.Apart, inner)
			}
		}
		if p.Subtest != "" {
			patterns = append(patterns, SubtestPattern(p.Subtest))
		}
		t.Specs = append(t.Specs, p.Specs...)
	}
	if len(patterns) > 0 {
		t.Sub = strings.Join(patterns, "|^"+t.Name+"$/")
	}
	return t
}

// RunsSameParts reports whether t and other select the same subtests and specs.
func (t Test) RunsSameParts(other Test) bool {
	isSame := func(a, b Part) bool { return a.Subtest == b.Subtest && slices.Equal(a.Specs, b.Specs) }
	return t.Sub == other.Sub && slices.Equal(t.Specs, other.Specs) && slices.EqualFunc(t.Apart, other.Apart, isSame)
}

// RealTimeParts returns the test that runs the parts in t.Apart, in real time.
func (t Test) RealTimeParts() Test {
	parts := t.Only(t.Apart...)
	parts.RealTime, parts.Apart = true, nil
	parts.AlwaysLeaks, parts.Leaked = false, nil // Leaks are not checked in real time.
	return parts
}

// Selects reports whether the user, who has given t.Sub and the arguments, wants to run the subtests and specs of
// saved, which is t as a schedule has it.
func (t Test) Selects(saved Test, args []string) bool {
	matchesSpec := func(pattern string) bool {
		re, err := regexp.Compile(pattern)
		return err == nil && len(saved.Specs) > 0 && re.MatchString(saved.Specs[len(saved.Specs)-1])
	}
	focused, _ := cutFlag(args, "ginkgo.focus")
	skipped, _ := cutFlag(args, "ginkgo.skip")
	if len(saved.Specs) > 0 && len(focused) > 0 && !slices.ContainsFunc(focused, matchesSpec) ||
		slices.ContainsFunc(skipped, matchesSpec) {
		return false
	}
	subtest := SubtestOf(saved.Sub)
	if subtest == "" {
		return t.Sub == "" || t.Sub == saved.Sub
	}
	name := t.Name + "/" + subtest
	skips, _ := cutFlag(args, "test.skip")
	isSkipped := len(skips) > 0 && build.SelectsWhole(skips[len(skips)-1], name)
	return !isSkipped && (t.Sub == "" || build.SelectsWhole("^"+t.Name+"$/"+t.Sub, name))
}

// ListSpecs returns the specs that the Ginkgo suite t would run. It returns nil if the suite cannot list them, as one
// of Ginkgo 1 cannot.
func (w *Worker) ListSpecs(t Test) diagnose.Specs {
	file, err := os.CreateTemp("", "gyre-specs")
	if err != nil {
		return nil
	}
	file.Close()
	defer os.Remove(file.Name())
	t.RealTime = false
	w.Run(t, t.DefaultSchedule(), "-ginkgo.dry-run", "-ginkgo.json-report="+file.Name())
	report, _ := os.ReadFile(file.Name()) // An empty report lists nothing.
	return diagnose.ParseSpecs(report)
}

// SpecsOf returns the specs of the suite t that the user has selected, with those of an ordered container as one part.
func (w *Worker) SpecsOf(t Test) (parts []Part) {
	specs := w.ListSpecs(t)
	for i := range specs {
		if upTo, after := specs.Ordered(i); len(after) == 0 {
			parts = append(parts, Part{Specs: upTo})
		}
	}
	return parts
}

// NameSpecs is the argument with which a Ginkgo suite prints each spec before it runs it. That changes the schedule of
// a seed.
const NameSpecs = "-ginkgo.v"
