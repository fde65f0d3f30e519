package program

import (
	"slices"

	"gyre/internal/gosim/program/assertion"
)

// filterSDKRecord reports whether a line of SDK output belongs in the trace. A line that only declares an
// assertion does not; it is recorded in the outcome instead.
func (w *world) filterSDKRecord(line string) bool {
	a := assertion.ParseRecord(line)
	if a != nil && a.Assert != nil && !a.Assert.Hit {
		w.outcome.Asserts = assertion.Merge(w.outcome.Asserts, a.Assertion())
	}
	return a != nil && (a.Assert == nil || a.Assert.Hit)
}

// checkSDKRecord processes one line that the Antithesis assertion SDK printed on host h. It records when setup
// completed and which assertions were met, and reports a violation if an assertion failed. Other lines are ignored.
func (w *world) checkSDKRecord(h *host, line string) {
	record := assertion.ParseRecord(line)
	switch {
	case record == nil:
		return
	// A record without an assertion announces that the program's setup is complete.
	case record.Assert == nil:
		w.outcome.Ready = min(w.outcome.Ready, w.Now())
		return
	}
	a := record.Assertion()
	w.outcome.Asserts = assertion.Merge(w.outcome.Asserts, a)
	if !record.Failed() {
		return
	}
	what := "assertion failed"
	if a.Kind == "Unreachable" {
		what = "unreachable code was reached"
	}
	if a.Place != "" {
		what += " at " + a.Place
	}
	if details := string(record.Assert.Details); details != "" && details != "null" && details != "{}" {
		what += ": " + details
	}
	w.violate(a.String(), h.name, what)
}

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
