package expect

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
)

// maxSymptomMessage is how many bytes of a message identify it.
const maxSymptomMessage = 200

// CauseOf returns what the violations of one bug have in common, whatever the seed: the property, the message without
// the numbers, identifiers and host names in it, and the anomaly. One run cannot show which faults it needs.
func CauseOf(p *scenario.Plan, v *Violation) finding.Cause {
	c := finding.Cause{Notation: finding.OfFaults, Kind: v.Property, Class: v.Anomaly, Unshrunk: true}
	c.SetMessage(identifyingMessage(p, v), func(message string) string {
		message = MaskData(p, message)
		message = strings.ToValidUTF8(message[:min(len(message), maxSymptomMessage)], "") // the cut may split a character
		return strings.Join(strings.Fields(strings.TrimSuffix(message, ": ")), " ")
	})
	return c
}

// MaskData replaces the words of a message that may vary between runs by N: those with a digit, and the names of hosts
// that run the same command as another. A series of such words, as in a date or a list, becomes a single N.
func MaskData(p *scenario.Plan, message string) string {
	message = dataWord.ReplaceAllStringFunc(message, func(word string) string {
		if strings.ContainsFunc(word, unicode.IsDigit) || hasSiblings(p, word) {
			return "N"
		}
		return word
	})
	return dataRun.ReplaceAllString(message, "N")
}

var (
	// dataWord matches a word that may be data. It includes inner dashes, so that a UUID is one word.
	dataWord = regexp.MustCompile(`[\pL\d_]+(-[\pL\d_]+)*`)
	// dataRun matches several masked words in a row, as a date, an address or a list of any length leaves them.
	dataRun = regexp.MustCompile(`-?\bN\b([ ,.:/+-]+N\b)*`)
)

// hasSiblings reports whether name is one of several hosts that run the same command.
func hasSiblings(p *scenario.Plan, name string) bool {
	return slices.ContainsFunc(p.Groups, func(g scenario.Group) bool {
		return len(g.Names) > 1 && slices.Contains(g.Names, name)
	})
}

// identifyingMessage returns the part of a violation's text that tells one bug from another. It is empty if the
// property can fail in only one way, so that the text merely quotes the values involved. That is so for all
// expectations except "never" and "succeeds".
func identifyingMessage(p *scenario.Plan, v *Violation) string {
	if v.Class != "" { // the check has classified the violation itself
		return v.Class
	}
	i := slices.IndexFunc(p.Expect, func(e scenario.Expectation) bool { return e.String() == v.Property })
	if i >= 0 && p.Expect[i].Kind != scenario.KindNever && p.Expect[i].Kind != scenario.KindSucceeds {
		return ""
	}
	// A program that ended without a panic may have been stopped because it was stuck. Its innermost function then varies
	// between runs, so name the outermost.
	if exit := v.Exit; exit != nil && exit.Panic == "" && exit.OuterFunc != "" {
		return exit.Status + ", in " + exit.OuterFunc
	}
	return cmp.Or(v.Symptom, v.Text)
}
