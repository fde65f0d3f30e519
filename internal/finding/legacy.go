package finding

import (
	"regexp"
	"strings"
)

// The files of earlier releases have only the text of a cause, which for Go tests lacks the callers and the message,
// and for the other subjects the class of the anomaly. This file is the one place that reads such a text.

var (
	legacyFaults = regexp.MustCompile(`^(.+) \[(?:faults: ([^\[\]]+)|no faults|(not shrunk))\]$`)
	legacyChecks = regexp.MustCompile(`^(.+) \(needs: (?:no fault|([^()]+))\)$`)
	legacyTest   = regexp.MustCompile(
		`^((failure|panic|deadlock|goroutine leak|data race|hang) in .+?)( \(needs a delay\))?$`)
)

// parseLegacy returns the cause of a file that has a line "cause:" with this text, and no line "identity:".
func parseLegacy(text string) Cause {
	list := func(text string) []string {
		if text == "" {
			return nil
		}
		return strings.Split(text, ", ")
	}
	if m := legacyFaults.FindStringSubmatch(text); m != nil {
		return Cause{Notation: OfFaults, legacy: m[1], Needs: list(m[2]), Unshrunk: m[3] != ""}
	}
	if m := legacyChecks.FindStringSubmatch(text); m != nil {
		return Cause{Notation: OfChecks, legacy: m[1], Needs: list(m[2])}
	}
	if m := legacyTest.FindStringSubmatch(text); m != nil {
		c := Cause{Notation: OfTest, Kind: m[2], legacy: m[1]}
		if m[3] != "" {
			c.Needs = []string{NeedsDelay}
		}
		return c
	}
	return Cause{legacy: text}
}

// IsLegacy reports whether c was read from a file that has only its text. Of its fields, only Notation, Needs and
// Unshrunk are then known. Use the methods to ask for more.
func (c Cause) IsLegacy() bool { return c.legacy != "" }

// legacyPlace matches the beginning of a place in the symptom of a Go test, which ends before its code.
var legacyPlace = regexp.MustCompile(`(^[a-z ]+? in | and )(\S*[^\s:])`)

// WithPlacesMoved returns a cause that has the text and the ID of c, and covers the failures in the packages to which
// those of c have moved. Only a cause of an earlier release names import paths. now returns today's name of a function
// or file with its import path, as in example.com/m/cache.(*Cache).Close.
func (c Cause) WithPlacesMoved(now func(place string) string) Cause {
	if !c.IsLegacy() || c.Notation != OfTest {
		return c
	}
	places := 0
	c.moved = legacyPlace.ReplaceAllStringFunc(c.legacy, func(match string) string {
		m := legacyPlace.FindStringSubmatch(match)
		places++
		if places > 1 && c.Kind != "data race" { // It is a part of the code.
			return match
		}
		return m[1] + now(m[2])
	})
	return c
}

// hasLegacySymptom reports whether an earlier release would have described the symptom of c with the given text.
func (c Cause) hasLegacySymptom(text string) bool {
	if c.Notation != OfTest {
		c.Class = ""
		return c.Symptom() == text
	}
	if len(c.Places) == 0 {
		return false
	}
	describe := func(p Place) string { return Place{Function: p.Legacy, Code: oneLine(p.Code)}.String() }
	first, last := describe(c.Places[0]), describe(c.Places[len(c.Places)-1])
	places, ok := strings.CutPrefix(text, c.Kind+" in ")
	// The two places of a data race were sorted by their import paths, and two that read alike were one.
	return ok && (first == last && places == first ||
		len(c.Places) > 1 && (places == first+" and "+last || places == last+" and "+first))
}
