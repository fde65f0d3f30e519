package play

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/messageclass"
	"gyre/scenarios/plan"
)

// This file judges Options.Checks.

// validateChecks returns an error if the verdicts on the checks could not be told apart, or saved.
func validateChecks(checks []checker.Check) error {
	const longestName = 64
	isOdd := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '-' && c != '_' }
	for i, c := range checks {
		switch {
		case c.Name == "" || len(c.Name) > longestName || strings.ContainsFunc(c.Name, isOdd):
			return fmt.Errorf("bad name of a check %q: write up to %d letters, digits and dashes, as in lasts-a-second",
				c.Name, longestName)
		case c.Name == verdict.Fault || verdict.About(c.Name).Why != "":
			return fmt.Errorf("the check %s has the name of a built-in property: choose another", c.Name)
		case slices.ContainsFunc(checks[:i], func(other checker.Check) bool { return other.Name == c.Name }):
			return fmt.Errorf("two checks are named %s", c.Name)
		case c.Func == nil:
			return fmt.Errorf("the check %s has no Func", c.Name)
		}
	}
	return nil
}

// judgeChecks returns the verdicts on the checks. Part of a run would show them too short an outage, or a terminator
// that never comes, so they are then unknown.
func (r *runner) judgeChecks() (verdicts []verdict.Verdict) {
	for _, check := range r.options.Checks {
		v := verdict.Verdict{Status: verdict.Unknown, Text: "the run was cut short"}
		if r.reachedEnd && !r.skipWasUnsound() {
			v = r.judgeCheck(check)
		}
		v.Property = check.Name
		verdicts = append(verdicts, v)
	}
	return verdicts
}

const historyIsTooLong = "the history has more than two million entries"

func (r *runner) judgeCheck(check checker.Check) verdict.Verdict {
	h := r.readHistory()
	if h == nil {
		return verdict.Verdict{Status: verdict.Unknown, Text: historyIsTooLong}
	}
	for i := range r.plan.Steps {
		d := &r.plan.Steps[i]
		h.Steps = append(h.Steps, checker.Step{At: d.At, Verb: d.Verb, Text: plan.Text(d)})
	}
	r.activeCheck = check.Name
	v := verdict.Verdict{Status: verdict.Holds}
	if err := check.Func(h); err != nil {
		text := err.Error() // This is the user's code too, and may panic.
		v = verdict.Verdict{
			Status: verdict.Violated, Rung: verdict.Witness, At: r.cluster.Now(), Text: text,
			Problem: verdict.OwnCheck, Class: messageclass.OfCheck(text, r.config.Names.Services),
		}
	}
	r.activeCheck = ""
	return v
}
