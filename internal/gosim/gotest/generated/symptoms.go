package generated

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
)

const unfitInOrder = "its calls now fail in a sequential order too"

// raceNotice matches the line with which package testing fails a test that has had a data race.
var raceNotice = regexp.MustCompile(`(?m)^ *testing\.go:\d+: race detected during execution of test\n`)

// Revise implements workload.Generator.
func (t *Test) Revise(target diagnose.Test, o *diagnose.Outcome) {
	said := facts(o.Reports.Facts)
	o.Unfit = said.last("unfit")
	var races, others []diagnose.Symptom
	for _, s := range o.Symptoms {
		if s.Cause.Kind != diagnose.KindRace {
			others = append(others, s)
		} else if program := said.programAt(strings.Index(o.Verbose, s.RaceReport())); !program.isMisuse() {
			races = append(races, t.raceOf(target, s, program))
		}
	}
	all := slices.Clone(races)
	races = slices.DeleteFunc(races, func(race diagnose.Symptom) bool { return t.isPassedOnBy(target, race, all) })
	// The rest of the detector's stacks is Gyre's own code.
	o.Output = raceNotice.ReplaceAllString(diagnose.Symptom{}.WithoutOtherRaces(o.Output), "")
	last := said.programAt(len(o.Verbose))
	if o.Failed && last.isMisuse() {
		others, o.Unfit = nil, unfitInOrder
	} else if verdict := last.last("verdict"); verdict != "" {
		// Package calls has ended the process or failed the test to say so.
		isVerdict := func(s diagnose.Symptom) bool { return s.At == "" || s.Cause.Kind != diagnose.KindFailure }
		others = slices.Insert(slices.DeleteFunc(others, isVerdict), 0, t.verdictOf(target, last))
		o.Output = strings.Replace(o.Output, "fatal error: deadlock: "+verdict+"\n", "", 1)
		o.Output = withoutGoroutinesFrom(o.Output, last.last("later goroutine"))
	}
	others = slices.DeleteFunc(others, func(s diagnose.Symptom) bool { return t.followsFrom(target, s, races, last) })
	for i := range others {
		others[i].Input = inputOf(last, last.last("verdict"))
	}
	o.Symptoms = nil
	for _, s := range slices.Concat(others, races) {
		if !o.Shows(s.Name) {
			o.Symptoms = append(o.Symptoms, s)
		}
	}
}

var traceback = regexp.MustCompile(`(?m)^goroutine (\d+) .*\n(.+\n)*`)

// withoutGoroutinesFrom removes the tracebacks of the goroutine with the given ID and of later ones.
func withoutGoroutinesFrom(output, id string) string {
	first, err := strconv.Atoi(id)
	if err != nil {
		return output
	}
	return traceback.ReplaceAllStringFunc(output, func(text string) string {
		if n, _ := strconv.Atoi(strings.Fields(text)[1]); n >= first {
			return ""
		}
		return text
	})
}

// inputOf returns a program, described under a heading if there is one.
func inputOf(program facts, heading string) diagnose.Input {
	description := source.Printable(cmp.Or(program.last("table"), program.last("program")))
	if heading != "" && description != "" {
		description = heading + ":\n" + description
	}
	return diagnose.Input{
		Text: program.last("program"), Smaller: program.all("smaller"), Description: description,
		GoTest: program.last("test"),
	}
}

// verdictOf returns the symptom of calls that do what no sequential order does.
func (t *Test) verdictOf(target diagnose.Test, program facts) diagnose.Symptom {
	s := target.NewSymptom(program.last("kind"), program.last("verdict"))
	s.Cause.Class = program.last("class")
	s.SetCause(s.Cause)
	nameByMethods(&s, program)
	switch {
	case s.Cause.Class == "waiter not woken":
		s.OnlyWarns, s.Note = true, "it only warns, since a type may turn new callers away and still serve those that wait"
	case s.Cause.Kind == diagnose.KindResults && t.guessed:
		s.Rank, s.OnlyWarns = finding.Violation, true
		s.Note = "it only warns; to make it fail, add a function " + t.Name + " to a test file"
	case s.Cause.Kind == diagnose.KindResults:
		s.Rank, s.Note = finding.Violation, "if that is intended, put //gyre:weak METHOD above "+t.Name
	}
	return s
}

// nameByMethods identifies a symptom that has no place by the concurrent methods of its program. Only shrinking tells
// which of them it needs.
func nameByMethods(s *diagnose.Symptom, program facts) {
	s.Cause.Notation, s.Cause.Needs = finding.OfCalls, strings.Fields(program.last("methods"))
	if program.last("next") == "given" && len(s.Cause.Needs) > 0 {
		s.Message = strings.Join(s.Cause.Needs, ", ") + ": " + s.Message
	}
}
