package program

import (
	"slices"

	"gyre/internal/gosim/program/assertion"
)

// Unmet returns the assertions that some run should have satisfied but none did. It considers both the assertions
// that runs reported and those declared in the programs' source code.
func (s *Search) Unmet() []assertion.Assertion {
	all := slices.Clone(s.Asserts)
	if s.Base.Programs.HasSDK && len(s.Base.Programs.DisabledAsserts) == 0 {
		for _, name := range s.Base.ProgramNames() {
			for _, a := range assertion.Declared(s.Base.Executable(name)) {
				all = assertion.Merge(all, a)
			}
		}
	}
	return slices.DeleteFunc(all, func(a assertion.Assertion) bool { return a.Met || !a.MustBeReached() })
}
