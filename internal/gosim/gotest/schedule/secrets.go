package schedule

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/redact"
)

// A file has the names of subtests and specs without their secrets. A replay asks the test for its names, and takes
// those that look the same once they are masked.

// masked returns the schedule of t as its file has it.
func (s Saved) masked(t runner.Test) Saved {
	s = s.renamed(t, redact.Subtest, redact.Name)
	// What is left is in a pattern of the user's, which need not match a whole name.
	if masked := redact.Variables(s.Sub); masked != s.Sub && runner.SubtestOf(s.Sub) == "" {
		s.Sub = strings.ReplaceAll(masked, redact.Mask, ".*")
	}
	return s
}

// unmasked returns the schedules of t that the one from a file may stand for. There are several if some names differ
// only in a credential. A name that t no longer has stays masked, and so selects nothing.
func (s Saved) unmasked(w *runner.Worker, t runner.Test) (all []Saved) {
	subtests := sync.OnceValue(func() (names []string) {
		t.Input = s.Input
		for _, name := range slices.Sorted(maps.Keys(w.Run(t, t.DefaultSchedule(), "-test.v").Reports.Results)) {
			names = append(names, strings.TrimPrefix(name, t.Name+"/"))
		}
		return names
	})
	specs := sync.OnceValue(func() (names []string) {
		for _, spec := range w.ListSpecs(t) {
			names = append(names, spec.Name)
		}
		return names
	})
	for i, count := 0, 1; i < count; i++ {
		among := func(names func() []string, mask func(string) string) func(string) string {
			return func(saved string) string {
				if !strings.Contains(saved, redact.Mask) {
					return saved
				}
				alike := slices.DeleteFunc(slices.Clone(names()), func(name string) bool { return mask(name) != saved })
				if len(alike) == 0 {
					return saved
				}
				count = max(count, len(alike))
				return alike[i%len(alike)]
			}
		}
		all = append(all, s.renamed(t, among(subtests, redact.Subtest), among(specs, redact.Name)))
	}
	return all
}

// renamed returns s with other names for the subtests and specs of t that it selects or leaves out.
func (s Saved) renamed(t runner.Test, subtest, spec func(string) string) Saved {
	specs := func(names []string) (renamed []string) {
		for _, name := range names {
			renamed = append(renamed, spec(name))
		}
		return renamed
	}
	separator := "|^" + t.Name + "$/" // See runner.Test.Only.
	patterns := strings.Split(s.Sub, separator)
	for i, pattern := range patterns {
		if name := runner.SubtestOf(pattern); name != "" {
			patterns[i] = runner.SubtestPattern(subtest(name))
		}
	}
	s.Sub, s.Specs, s.apart = strings.Join(patterns, separator), specs(s.Specs), slices.Clone(s.apart)
	for i, part := range s.apart {
		s.apart[i] = runner.Part{Subtest: subtest(part.Subtest), Specs: specs(part.Specs)}
	}
	return s
}
