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

// A pathRule says how the import paths in a legacy cause are compared.
type pathRule int

const (
	anyImportPath pathRule = iota // the package may have moved, together with the file
	sameImportPath
)

// hasLegacySymptom reports whether an earlier release would have described the symptom of c with the given text.
func (c Cause) hasLegacySymptom(text string, paths pathRule) bool {
	if c.Notation != OfTest {
		c.Class = ""
		return c.Symptom() == text
	}
	if !strings.HasPrefix(text, c.Kind+" in ") || len(c.Places) == 0 {
		return false
	}
	patterns := make([]string, len(c.Places))
	for i, p := range c.Places {
		patterns[i] = regexp.QuoteMeta(p.Legacy)
		if paths == anyImportPath {
			// The name of the package ends at the first dot, or at the slash in front of the name of a file.
			patterns[i] = `[^\s(]+` + regexp.QuoteMeta(p.Function[max(0, strings.IndexAny(p.Function, "./")):])
		}
		if p.Code != "" {
			patterns[i] += regexp.QuoteMeta(": " + oneLine(p.Code))
		}
	}
	// The two places of a data race were sorted by their import paths.
	first, last := patterns[0], patterns[len(patterns)-1]
	places := first
	if first != last {
		places = first + " and " + last + "|" + last + " and " + first
	} else if len(patterns) > 1 {
		places = first + "(?: and " + last + ")?"
	}
	matched, _ := regexp.MatchString("^"+regexp.QuoteMeta(c.Kind)+" in (?:"+places+")$", text) // all of it is quoted
	return matched
}
