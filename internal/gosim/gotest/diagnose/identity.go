package diagnose

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/source"
)

// This file describes a failure without the values that the test has printed, and recognizes it after its own code was
// edited.

var (
	// messageToken matches a quoted string, a list or a struct, a path, or a word, which may have a sign, dots and dashes.
	messageToken = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|` + "`[^`]*`" + `|\B'[^']*'\B|` +
		`\[(?:[^\[\]]|\[[^\[\]]*\])*\]|\{(?:[^{}]|\{[^{}]*\})*\}|(?:\B|\b[A-Z]:)[/\\][^\s:]+|` +
		`[-+]?[\pL\pN_]+(?:[.-][\pL\pN_]+)*`)
	// dataRun matches several numbers in a row, as a date, an address or a list of any length leaves them.
	dataRun = regexp.MustCompile(`\bN\b([ ,.:/=+-]+N\b)+`)
	// recovered matches what the runtime appends to the message of a panic that package testing has seen.
	recovered = regexp.MustCompile(` \[recovered.*\]$`)
)

// withoutData returns a message with placeholders for what varies between the failures of one bug: words with a digit,
// quoted strings, paths, and what stands in brackets or braces.
func withoutData(message string) string {
	const maxLength = 160
	message = recovered.ReplaceAllString(strings.TrimPrefix(source.Printable(message), "panic: "), "")
	message = messageToken.ReplaceAllStringFunc(message, func(token string) string {
		switch first, last := token[:1], token[len(token)-1:]; {
		case strings.Contains("\"`'[{", first):
			return first + "..." + last
		case strings.ContainsAny(token, `/\`):
			return "PATH"
		case strings.ContainsFunc(token, unicode.IsDigit):
			return "N"
		}
		return token
	})
	runes := []rune(strings.Join(strings.Fields(dataRun.ReplaceAllString(message, "N")), " "))
	return string(runes[:min(len(runes), maxLength)])
}

// treeAround returns the code of p in the directories of its tests and of the stacks of a symptom, which was seen in
// the package seenIn. That may be another version of p.
func treeAround(p *source.Tree, s Symptom, seenIn *source.Tree) source.Vicinity {
	return p.Around(slices.Concat(s.stacks...), seenIn)
}

// MayHaveReplaced reports whether the symptom s may be a saved failure whose code has been edited. That is so if both
// are of the same kind, and either the saved line no longer exists or only the callers differ. The file of an earlier
// release does not say enough, so for that any failure of its kind may be it.
func MayHaveReplaced(p *source.Tree, s Symptom, saved finding.Cause) bool {
	switch {
	case !saved.IsKind(s.Cause.Kind) || s.Cause.Kind == KindRace: // a race has two places
		return false
	case saved.IsLegacy():
		return true
	case len(saved.Places) == 0:
		return false
	}
	tree, old := treeAround(p, s, p), saved.Places[0]
	if !source.SameLine(old, s.Cause.Places[0]) {
		return !tree.Has(old)
	}
	isGone := func(caller string) bool { return !tree.Has(finding.Place{Function: caller}) }
	return saved.Message == s.Cause.Message && slices.ContainsFunc(old.Callers, isGone)
}

// IsRenamed reports whether the symptom s is probably a saved failure whose code has been edited. searched says that s
// comes from a search near the saved schedule, and not from that schedule itself, so the places must resemble each
// other too.
func IsRenamed(p *source.Tree, s Symptom, saved finding.Cause, searched bool) bool {
	return !saved.IsLegacy() && MayHaveReplaced(p, s, saved) &&
		(!searched || source.Resembles(saved.Places[0], s.Cause.Places[0]))
}

// FailsAlike reports whether the symptom s of the package p and the symptom other of its version base are the same
// failure. They have the same kind, message and test, except that one version may have wrapped the code in a subtest.
// Their places may differ by an edit, that is, if neither version has the line of the other. Their stacks may differ by
// functions that only one version has.
func FailsAlike(p *source.Tree, s Symptom, base *source.Tree, other Symptom) bool {
	a, b := s.Cause, other.Cause
	if a.Kind != b.Kind || a.Message != b.Message || !AreNested(s.Test, other.Test) || len(a.Places) != len(b.Places) {
		return false
	}
	inChange, inBase := treeAround(p, other, base), treeAround(base, s, p)
	common := func(callers []string, otherTree source.Vicinity) []string {
		isMissing := func(function string) bool { return !otherTree.Has(finding.Place{Function: function}) }
		return slices.DeleteFunc(slices.Clone(callers), isMissing)
	}
	alike := func(x, y finding.Place) bool {
		// A line that has moved into a new helper leaves its old function among the callers.
		callersX := slices.DeleteFunc(common(x.Callers, inBase), func(f string) bool { return f == y.Function })
		callersY := slices.DeleteFunc(common(y.Callers, inChange), func(f string) bool { return f == x.Function })
		edited := func() bool { return source.Resembles(x, y) && !inBase.Has(x) && !inChange.Has(y) }
		return slices.Equal(callersX, callersY) && (source.SameLine(x, y) || edited())
	}
	match := func(i, j int) bool {
		x, y := a.Places[i], b.Places[j]
		return alike(x, y) || alike(placeKnownTo(p, inBase, s, i), y) || alike(x, placeKnownTo(base, inChange, other, j))
	}
	last := len(a.Places) - 1 // The two places of a race are sorted by names that may have changed.
	return match(0, 0) && match(last, last) || match(0, last) && match(last, 0)
}

// placeKnownTo returns the i-th place of a symptom, without the innermost calls if another version lacks their
// functions. Code that has moved into a new helper is then at the call that has replaced it.
func placeKnownTo(p *source.Tree, version source.Vicinity, s Symptom, i int) finding.Place {
	if i < len(s.stacks) {
		for depth, at := range s.stacks[i] {
			if place, _ := p.PlaceOfLine(at); version.Has(finding.Place{Function: place.Function}) {
				return p.PlaceAt(s.stacks[i][depth:])
			}
		}
	}
	return s.Cause.Places[i]
}
