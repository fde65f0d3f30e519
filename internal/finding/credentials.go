package finding

import (
	"regexp"
	"strings"

	"gyre/internal/redact"
)

// A cause has no credentials, and so neither has its ID. Releases up to a3b2e492 did not mask them, and 35a06d94 did
// not mask the secrets of the environment. This file lets the cause in such a file cover exactly the failures that it
// covered then, and keeps its credentials out of all reports.

// SetMessage sets the message of c to text, without its credentials and then without its data. normalize removes the
// data. It must come second, because it changes the syntax by which a credential is recognized.
func (c *Cause) SetMessage(text string, normalize func(string) string) {
	c.Message, c.Unmasked, c.withVariables = normalize(redact.Text(text)), "", ""
	if unmasked := normalize(text); unmasked != c.Message {
		c.Unmasked, c.withVariables = unmasked, normalize(redact.Patterns(text))
	}
}

// CopyMessage gives c the message of another cause, with its earlier forms.
func (c *Cause) CopyMessage(from Cause) {
	c.Message, c.Unmasked, c.withVariables = from.Message, from.Unmasked, from.withVariables
}

// earlierForms returns the other causes that earlier releases have written for c.
func (c Cause) earlierForms() (forms []Cause) {
	if c.Unmasked == "" {
		return nil
	}
	forms = []Cause{c.unmasked()}
	if c.withVariables != "" && c.withVariables != c.Unmasked && c.withVariables != c.Message {
		c.Unmasked = c.withVariables
		forms = append(forms, c.unmasked())
	}
	return forms
}

// unmasked returns c as an earlier release has written it.
func (c Cause) unmasked() Cause {
	switch {
	case c.Unmasked == "":
	case c.IsLegacy():
		c.legacy = c.Unmasked
	default:
		c.Message = c.Unmasked
	}
	c.Unmasked, c.withVariables, c.isSavedUnmasked = "", "", false
	return c
}

// asSaved returns c as its file has it, or will have it.
func (c Cause) asSaved() Cause {
	if c.isSavedUnmasked {
		return c.unmasked()
	}
	return c
}

// normalizedURL matches the password of a URL whose beginning a Go test's cause has taken for a path.
var normalizedURL = regexp.MustCompile(`:PATH:[^\s@]+@`)

// maskSaved returns the cause in a file, with the credentials masked that can still be recognized in it.
func maskSaved(c Cause) Cause {
	if c.Notation == OfChecks {
		c.Kind = redact.NamedVariables(c.Kind) // It is the name of a check.
	}
	text := &c.Message
	if c.IsLegacy() && (c.Notation == OfFaults || c.Notation == OfChecks) { // The others have no message.
		text = &c.legacy
	}
	masked := normalizedURL.ReplaceAllString(redact.Text(*text), ":PATH:"+redact.Mask+"@")
	if hidesMore(masked, *text) {
		*text, c.Unmasked, c.isSavedUnmasked = masked, *text, true
	}
	return c
}

// placeholderOrSign matches what the subjects put in the place of data, and all but letters.
var placeholderOrSign = regexp.MustCompile(`\b(N|PATH|HOST)\b|\PL`)

// hidesMore reports whether the message masked lacks more of the message unmasked than placeholders for data.
func hidesMore(masked, unmasked string) bool {
	letters := func(text string) string { return placeholderOrSign.ReplaceAllString(text, "") }
	return masked != unmasked && letters(masked) != letters(unmasked)
}

// textFor returns the text that reports show for the finding of a file with the cause c, which covers the cause other.
// That is the text of c, so that the finding keeps its ID, unless the file has a credential.
func (c Cause) textFor(other Cause) string {
	if other.Unmasked != "" && hidesMore(other.Message, other.Unmasked) {
		return other.String()
	}
	return c.String()
}

// MaskComments returns the text of a reproducer without the secrets of the environment in its comments. Its header and
// all other lines stay, since a replay needs them.
func MaskComments(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		if isComment(line) && headerKind(line) == NoKind {
			before, comment, _ := strings.Cut(line, "#")
			line = before + "#" + redact.Variables(comment)
		}
		b.WriteString(line)
	}
	return b.String()
}
