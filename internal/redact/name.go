package redact

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// This file masks the names by which saved files refer to subtests, specs and checks. A replay finds its subtest by
// masking the names of today, so a file holds neither a secret nor a hash of one, and outlives a change of the secret.

var maskOfVariable = regexp.MustCompile(`^\*\*\*\(\w+\)$`)

// NamedVariables is like Variables, but each mask names its variable, as in ***(API_TOKEN). Two names that have
// the secrets of different variables thus stay different.
func NamedVariables(text string) string {
	return replaceSecrets(text, func(variable string) string { return Mask + "(" + variable + ")" })
}

// Name is like Text, with the masks of NamedVariables.
func Name(name string) string { return Patterns(NamedVariables(name)) }

// Subtest is Name for the name of a subtest, without that of its test.
func Subtest(name string) string {
	const test = "Test/" // See inSubtest.
	return strings.TrimPrefix(Patterns(test+NamedVariables(name)), test)
}

// Test is Name for the full name of a test. The name of its function stays, since that is source code.
func Test(name string) string {
	if function, subtest, ok := strings.Cut(name, "/"); ok {
		return function + "/" + Subtest(subtest)
	}
	return name
}

// IsTest reports whether a file that has the name saved means the given test. Releases up to 40176e63 masked no name.
func IsTest(saved, test string) bool {
	return saved == test || strings.Contains(saved, Mask) && saved == Test(test)
}

// AsSubtest returns the name that package testing makes of an argument of T.Run.
func AsSubtest(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case unicode.IsSpace(r):
			b.WriteByte('_')
		case !strconv.IsPrint(r):
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}
