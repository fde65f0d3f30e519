package diagnose

import (
	"slices"

	"gyre/internal/finding"
)

// This file serves the generators of package workload, which know more about a failure than its output says.

// An Input is the generated input with which a symptom has occurred.
type Input struct {
	Text        string   // as it is saved, and passed back to its generator
	Smaller     []string // the inputs that are one change simpler
	Description string   // the input and what has become of it, for people
	GoTest      string   // a file with a test that repeats it without Gyre
}

// NewSymptom returns a symptom of t. Each stack has the positions of a place and its callers, innermost first.
func (t Test) NewSymptom(kind, message string, stacks ...[]string) Symptom {
	return t.newSymptom(kind, "", message, stacks...)
}

// SetCause gives s another cause, and with that another name.
func (s *Symptom) SetCause(c finding.Cause) {
	s.Cause, s.Name = c, c.Symptom()+" in "+s.Test+c.Unmasked
}

// RaceReport returns what the race detector has printed about s.
func (s Symptom) RaceReport() string { return s.raceReport }

// Dismiss removes the symptoms of a failed run that do not count. Without any, the run has passed.
func (o *Outcome) Dismiss(doesNotCount func(Symptom) bool) {
	o.Symptoms = slices.DeleteFunc(o.Symptoms, doesNotCount)
	if len(o.Symptoms) == 0 {
		*o = Outcome{Output: o.Output, Verbose: o.Verbose, Record: o.Record, Reports: o.Reports, Unfit: o.Unfit}
	} else if o.Described().Name == "" {
		o.Symptom = o.Symptoms[0].Name
	}
}
