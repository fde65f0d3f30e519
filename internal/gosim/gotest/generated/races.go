package generated

import (
	"fmt"
	"go/types"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/generated/locks"
	"gyre/internal/gosim/gotest/generated/values"
)

// All data races on one field are one finding, since one lock fixes them. Earlier releases had one for each pair of
// lines. Where a saved file names such a pair, its race keeps that cause, so that the file still fails or excuses just
// what it did.

// raceOf returns the symptom of a data race in a program.
func (t *Test) raceOf(target diagnose.Test, s diagnose.Symptom, program facts) diagnose.Symptom {
	var accesses [][]string // without their callers, since many methods may lead to them
	for _, stack := range s.Stacks() {
		accesses = append(accesses, stack[:1])
	}
	s.SetCause(target.NewSymptom(diagnose.KindRace, diagnose.KindRace, accesses...).Cause)
	field := t.fieldOf(target, s)
	switch {
	case isOnCallback(s):
		s.Message += " on a function that one call has passed and another calls"
		s.Input = inputOf(program, s.Message)
		return s
	case len(accesses) == 0:
		s.Message += " in the standard library, as when WaitGroup.Add runs during Wait"
		s.Input = inputOf(program, s.Message)
		nameByMethods(&s, program)
		return s
	case field == nil:
		s.Input = inputOf(program, diagnose.KindRace)
		return s
	}
	var methods, unguarded []string
	for _, stack := range stacksOf(target, s) {
		place, _ := target.Package.PlaceOfLine(stack[len(stack)-1])
		methods = append(methods, place.Function[strings.LastIndex(place.Function, ".")+1:])
		if !t.locks.HoldsLock(stack) {
			unguarded = append(unguarded, place.Function)
		}
	}
	slices.Sort(methods)
	methods, unguarded = slices.Compact(methods), slices.Compact(unguarded)
	if len(methods) == 1 {
		methods = []string{"two calls of " + methods[0]}
	}
	s.Message = fmt.Sprintf("data race on %s between %s", field.Name, strings.Join(methods, " and "))
	s.Input = inputOf(program, s.Message)
	switch {
	case field.GuardedAt == "":
		s.Note = "no lock guards " + field.Name + " anywhere"
	case len(unguarded) > 0 && !slices.Contains(slices.Concat(stacksOf(target, s)...), field.GuardedAt):
		s.Note = field.Name + " is guarded at " + target.Package.DisplayPath(field.GuardedAt)
	}
	if t.isSaved(s) {
		return s
	}
	place := finding.Place{Function: field.Package + "." + field.Name}
	s.SetCause(finding.Cause{Notation: finding.OfTest, Kind: diagnose.KindRace, Places: []finding.Place{place}})
	if field.GuardedAt != "" && len(unguarded) == 1 { // It lacks the lock for all the fields that it uses.
		s.Deciding = unguarded
	}
	return s
}

// isOnCallback reports whether a data race is on a function that package calls has made for an argument. Nothing writes
// to such a function after it is made, so the race is never a bug of its own: the instance has passed the function on
// through a variable that has a race too.
func isOnCallback(race diagnose.Symptom) bool {
	return strings.Contains(race.RaceReport(), "  reflect.MakeFunc()\n") &&
		strings.Contains(race.RaceReport(), values.CallsPath+".(*subject).function")
}

// isPassedOnBy reports whether a race is on a callback, and one of the others is on a field that can have passed it on.
// The detector's stacks do not show who calls the callback, so the type of the field is all the evidence.
func (t *Test) isPassedOnBy(target diagnose.Test, race diagnose.Symptom, others []diagnose.Symptom) bool {
	return isOnCallback(race) && !t.isSaved(race) && slices.ContainsFunc(others, func(other diagnose.Symptom) bool {
		field := t.fieldOf(target, other)
		return !isOnCallback(other) && field != nil && field.MayHoldFunction
	})
}

func (t *Test) isSaved(s diagnose.Symptom) bool {
	return slices.ContainsFunc(t.saved, func(saved finding.Cause) bool { return saved.SameSymptom(s.Cause) })
}

// stacksOf returns the stacks of a symptom with absolute positions.
func stacksOf(target diagnose.Test, s diagnose.Symptom) (stacks [][]string) {
	for _, stack := range s.Stacks() {
		stack = slices.Clone(stack)
		for i, at := range stack {
			stack[i] = target.Package.AbsPath(at)
		}
		stacks = append(stacks, stack)
	}
	return stacks
}

// fieldOf returns the field of a data race, or nil.
func (t *Test) fieldOf(target diagnose.Test, race diagnose.Symptom) *locks.Field {
	stacks := stacksOf(target, race)
	if len(stacks) == 0 {
		return nil
	}
	return t.locks.RacedField(stacks[0], stacks[len(stacks)-1])
}

// isOfLateSetup reports whether a data race that needs no concurrent calls is the fault of the program. That is so if a
// call changes what a goroutine of the instance is using already, and no lock suggests that it may.
func (t *Test) isOfLateSetup(target diagnose.Test, race diagnose.Symptom) bool {
	field := t.fieldOf(target, race)
	return field != nil && field.GuardedAt == "" && !field.ChangesInBackground && !t.isSavedByLines(race)
}

// isSavedByLines reports whether a data race has kept the cause that an earlier release gave it.
func (t *Test) isSavedByLines(race diagnose.Symptom) bool { return race.Cause.Places[0].Code != "" }

// followsFrom reports whether a panic or wrong results of a program are part of the finding about a field on which the
// same run has had a data race.
func (t *Test) followsFrom(target diagnose.Test, s diagnose.Symptom, races []diagnose.Symptom, program facts) bool {
	return !t.isSaved(s) && slices.ContainsFunc(races, func(race diagnose.Symptom) bool {
		field := t.fieldOf(target, race)
		switch {
		case race.Stacks() == nil: // Package sync may notice by itself what the detector has reported about a WaitGroup.
			return strings.HasPrefix(s.Cause.Message, "sync: WaitGroup ")
		case field == nil || t.isSavedByLines(race):
			return false
		case s.Cause.Kind == diagnose.KindPanic:
			return slices.ContainsFunc(stacksOf(target, s), func(stack []string) bool { return t.locks.Mentions(stack, field) })
		}
		return s.Cause.Kind == diagnose.KindResults &&
			slices.ContainsFunc(strings.Fields(program.last("methods")), func(name string) bool {
				return slices.ContainsFunc(t.methods[name], func(fn *types.Func) bool { return t.locks.Uses(fn, field) })
			})
	})
}
