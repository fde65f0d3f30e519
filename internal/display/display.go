// Package display words times, evidence and scenarios for people.
//
// The String methods of these values write the notation of stored files, JSON and the IDs of findings, which never
// changes. Text that only people read uses this package instead. Gyre's parsers accept the times of both notations.
package display

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// Time formats a point or a span of virtual time. One with a fraction of a second is written as Go writes a
// time.Duration, such as 5.264984s. Whole seconds omit the units that are zero, such as 10m.
func Time[T sim.Time | sim.Duration](t T) string {
	if sim.Time(t) == sim.Never || sim.Duration(t)%sim.Second == 0 {
		return sim.Time(t).String()
	}
	return (time.Duration(t) * time.Microsecond).String()
}

// Word returns word as [Time] formats it if it is a duration in the stored notation, and otherwise unchanged.
func Word(word string) string {
	if d, err := sim.ParseDuration(word); err == nil && d.String() == word {
		return Time(d)
	}
	return word
}

// timeOption matches the options of directives, and of lines of a trace, whose value is a duration.
var timeOption = regexp.MustCompile(`\b(for|by|down|every|until|latency|jitter)=\w+`)

// Directive rewrites the times in the text of a directive: the one with which it may begin, and those of its options.
// It leaves the argument of tell alone, since a program receives that as it is.
func Directive(text string) string {
	first, rest, hasRest := strings.Cut(text, " ")
	if !hasRest {
		return text
	}
	at := Word(first)
	if isColumn := strings.HasPrefix(rest, " "); isColumn {
		column := len(text) - len(strings.TrimLeft(rest, " "))
		text = fmt.Sprintf("%-*s %s", column-1, at, text[column:])
	} else {
		text = at + " " + rest
	}
	if first == "tell" || strings.HasPrefix(strings.TrimLeft(rest, " "), "tell ") {
		return text
	}
	return timeOption.ReplaceAllStringFunc(text, func(option string) string {
		key, value, _ := strings.Cut(option, "=")
		return key + "=" + Word(value)
	})
}

// Directives applies [Directive] to each of texts.
func Directives(texts []string) []string {
	shown := make([]string, len(texts))
	for i, text := range texts {
		shown[i] = Directive(text)
	}
	return shown
}

// timedLine matches the lines of a scenario that begin with a time, and those that set a latency or the settle phase.
var timedLine = regexp.MustCompile(`(?m)^(\d\w* +\S|link ).*|^(settle|jitter) \w+`)

// Scenario rewrites the times in the timeline and the links of a scenario, which keeps its meaning.
func Scenario(text string) string {
	return timedLine.ReplaceAllStringFunc(text, func(line string) string {
		if keyword, span, _ := strings.Cut(line, " "); keyword == "settle" || keyword == "jitter" {
			return keyword + " " + Word(span)
		}
		return Directive(line)
	})
}

// evidenceNames has the kinds of evidence whose keyword does not say what they are.
var evidenceNames = map[string]string{
	evidence.Witness.String():          "single event",
	evidence.Closure.String():          "relapse",
	evidence.Lasso.String():            "livelock",
	evidence.AdversarialLasso.String(): "recurring state",
}

// Evidence returns the name of a kind of evidence, given the keyword that it has in JSON and in stored files.
func Evidence(keyword string) string {
	if name, ok := evidenceNames[keyword]; ok {
		return name
	}
	return keyword
}

// Bucket formats a bucket in one line, such as "ziti-1.0.0 no-spin (relapse) learned>dropped>deleted".
func Bucket(b evidence.Bucket) string { return nameEvidence(b.String()) }

// Cause formats the stored cause of a finding. If it begins with a bucket of the model of OpenZiti, its kind of
// evidence gets its name. Any other cause has the words of a user, and stays as it is.
func Cause(text string) string {
	if strings.HasPrefix(text, "ziti-") || strings.HasPrefix(text, "reference ") {
		return nameEvidence(text)
	}
	return text
}

// nameEvidence replaces the keyword of the evidence in a text that begins with a bucket.
func nameEvidence(text string) string {
	words := strings.SplitN(text, " ", 4)
	if len(words) >= 3 && evidenceNames[words[2]] != "" {
		words[2] = "(" + evidenceNames[words[2]] + ")"
	}
	return strings.Join(words, " ")
}
