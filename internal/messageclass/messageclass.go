// Package messageclass turns the message of a failure in the model into a key that the failures of one bug share.
// Saved findings have these keys, so they are a stored format.
package messageclass

import (
	"slices"
	"strings"
	"unicode"
)

// classMax bounds the class of a fault.
const classMax = 80

// OfFault turns the text of a failed assertion into a key for deduplication: its first line, cut to classMax
// bytes, with dashes for spaces and N for each number, since numbers differ from run to run.
func OfFault(text string) string {
	text, _, _ = strings.Cut(text, "\n")
	var b strings.Builder
	inNumber := false
	for _, c := range text {
		if c >= '0' && c <= '9' {
			if !inNumber {
				b.WriteByte('N')
			}
			inNumber = true
			continue
		}
		inNumber = false
		b.WriteRune(c)
		if b.Len() >= classMax {
			break
		}
	}
	return strings.Join(strings.Fields(b.String()), "-")
}

// OfCheck tells apart the ways in which one check fails. It returns the distinct words in the first line of its
// message, without the data: numbers, and the names of services and nodes.
func OfCheck(message string, services []string) string {
	const most = 8
	line, _, _ := strings.Cut(message, "\n")
	const inNames = "-_.:@"
	isSeparator := func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune(inNames, c)
	}
	var words []string
	for word := range strings.FieldsFuncSeq(line, isSeparator) {
		word = strings.TrimRight(word, ".:")
		_, value, _ := strings.Cut(word, ":") // The verb %+v prints a field as Service:web.
		isData := strings.ContainsFunc(word, unicode.IsDigit) || slices.Contains(services, word) ||
			value != "" && slices.Contains(services, value)
		if !isData && !slices.Contains(words, word) && len(words) < most {
			words = append(words, word)
		}
	}
	return strings.Join(words, "-")
}
