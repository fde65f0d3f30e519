// Package redact masks credentials in the texts that Gyre shows or saves, so that they are safe to upload or commit.
//
// It recognizes a credential by the name in front of it, as in a header, a query or JSON, by its form, as that of a
// JWT, or as the value of a secret variable of the environment. It is applied where text is shown or saved, and
// before that is cut to a length, normalized or hashed.
package redact

import (
	"regexp"
	"slices"
	"strings"
)

// Mask stands in for a credential.
const Mask = "***"

var (
	// secretName matches the end of a name in lower case, with its separators removed.
	secretName = regexp.MustCompile(`(password|passwd|passphrase|secret|credentials?|authorization|cookie|token|jwt|` +
		`(api|access|secret|private|subscription|auth|functions|signing|encryption)key|sessionid|ztsession|signature)$|` +
		`^(x?auth|pwd|sig)$`)
	// Tokens that grant no access, and that often tell why a run has failed.
	plainToken = regexp.MustCompile(`(page|next|continuation|continue|resume|sync|fence|fencing|lock|lease)token$`)
	separators = strings.NewReplacer("-", "", "_", "")
)

// IsSecretName reports whether a header, parameter or field with this name holds a credential.
func IsSecretName(name string) bool {
	name = separators.Replace(strings.ToLower(name))
	return secretName.MatchString(name) && !plainToken.MatchString(name)
}

// stems has a part of every text that has a credential. Most lines have none, and need no regular expression.
var stems = []string{
	"pass", "secret", "credential", "auth", "cookie", "token", "jwt", "key", "session", "sig", "pwd", "@", "://",
	"bearer", "eyj", "identified",
}

// forms match credentials that need no name. The first group is the credential.
var forms = []*regexp.Regexp{
	regexp.MustCompile(`://[^\s/:@"']*:([^\s/"']+)@`),                    // the password of a URL
	regexp.MustCompile(`://[\w.%-]*:([^\s/"'@\d*][^\s/"'@]*)$`),          // the same, cut off
	regexp.MustCompile(`\b[\w.-]+:([^\s/"'@]+)@(?:tcp|unix)\(`),          // that of MySQL's data source names
	regexp.MustCompile(`\b[Bb]earer ([\w.~+/-]*[\d._-][\w.~+/-]{3,}=*)`), // no word of a sentence
	regexp.MustCompile(`\b(eyJ[\w-]{8,}\.[\w-]*\.?[\w-]*)`),              // a JWT, perhaps cut off
	regexp.MustCompile(`-----BEGIN [A-Z ]*PRIVATE KEY-----((?:[\w+/=\s]|\\+[nr])+)`),
	regexp.MustCompile(`(?i)\b(?:password|identified by) +'((?:[^']|'')+)`), // SQL
}

// named matches a name, which is the first group, and what separates it from its value.
var named = regexp.MustCompile(`([A-Za-z][\w-]*)(` + strings.Join([]string{
	`\\*"(?:\r\n\r\n|(?:\\+r\\+n){2})`, // a part of a multipart form
	`\\*["']?(?: ?: ?|=)`,              // a header, JSON, YAML, Go's structs and maps, a query, a variable
	`>`,                                // XML
	` `,                                // a flag
}, "|") + `)`)

// Text returns text with Mask in the place of each credential.
func Text(text string) string { return Patterns(Variables(text)) }

// Patterns is Text for the credentials that are recognized by their name or their form. Its result is the same on every
// machine.
func Patterns(text string) string {
	lower := strings.ToLower(text)
	if !slices.ContainsFunc(stems, func(stem string) bool { return strings.Contains(lower, stem) }) {
		return text
	}
	var b strings.Builder
	done := 0
	for _, m := range named.FindAllStringSubmatchIndex(text, -1) {
		if isEscape := strings.HasSuffix(text[:m[0]], `\`); isEscape { // The first letter is that of \n or \t.
			m[0]++
		}
		name, separator := text[m[0]:m[3]], text[m[4]:m[5]]
		if m[0] < done || !IsSecretName(name) {
			continue
		}
		if start, end := findValue(text[:m[0]], name, separator, text[m[1]:]); start < end {
			b.WriteString(text[done:m[1]+start] + Mask)
			done = m[1] + end
		}
	}
	text = b.String() + text[done:]
	for _, form := range forms {
		for _, m := range slices.Backward(form.FindAllStringSubmatchIndex(text, -1)) {
			if !maskOfVariable.MatchString(text[m[2]:m[3]]) {
				text = text[:m[2]] + Mask + text[m[3]:]
			}
		}
	}
	return text
}

var (
	// opening matches what may precede a value: the bracket of a list, and a quote, which is the first group.
	opening = regexp.MustCompile(`^(?:\[\]string\{|\[)?(\\*"|')?`)
	// These match a value without quotes. A line also ends at an escaped line break, and at the quote around it.
	restOfLine = regexp.MustCompile(`^[^\r\n"\\]*`)
	word       = regexp.MustCompile(`^[^\s"'\\&,;<=\[\]{}()][^\s"'\\&,;<\]})]*`)

	// wholeLine matches the headers whose values have several words.
	wholeLine = regexp.MustCompile(`(?i)(authorization|cookie)$`)
	// fieldName matches the names that count before a colon anywhere. Sentences and errors have the others there too, as
	// in "getToken: connection refused".
	fieldName = regexp.MustCompile(`[-_]|^(Authorization|Cookie|(?i:password|passwd|apikey))$`)
	// inSubtest matches the beginning of the name of a subtest, which commands and reports need as it is.
	inSubtest = regexp.MustCompile(`^[^?]*\b(Test|Fuzz)[^?]*/[^?]*$`)
	// counter matches the value of a fencing token, a token that a simulated host has numbered, such as n1$2, and what
	// stands for no value.
	counter = regexp.MustCompile(`^(\d{1,10}|[a-z]+[\d.]+\$s?\d+|true|false|null|nil)$`)
)

// findValue returns where in rest the value of a secret name is. The range is empty if there is none.
// before is the text in front of the name.
func findValue(before, name, separator, rest string) (start, end int) {
	m := opening.FindStringSubmatch(rest)
	start, quote := len(m[0]), m[1]
	rest = rest[start:]
	isEndOfPartHeader := strings.HasSuffix(separator, "\n") || strings.HasSuffix(separator, `\n`)
	switch {
	case !introducesValue(before, name, separator, rest, quote != ""):
		return 0, 0
	case quote != "":
		return start, start + closingQuote(rest, quote)
	case wholeLine.MatchString(name) && start > 0: // in a list
		return start, start + strings.IndexByte(restOfLine.FindString(rest)+"]", ']')
	case wholeLine.MatchString(name) && separator != "=", isEndOfPartHeader:
		return start, start + len(restOfLine.FindString(rest))
	}
	value := word.FindString(rest)
	isCounter := counter.MatchString(value) && !strings.Contains(strings.ToLower(name), "pass")
	if isNextFlag := separator == " " && strings.HasPrefix(value, "-"); isCounter || isNextFlag {
		return 0, 0
	}
	return start, start + len(value)
}

// introducesValue reports whether a secret name and its separator are syntax, and not a part of a sentence or of code.
func introducesValue(before, name, separator, value string, isQuoted bool) bool {
	const nameMax = 500
	recent := before[max(0, len(before)-nameMax):]
	if inSubtest.MatchString(recent[strings.LastIndexAny(recent, " \t\n")+1:]) {
		return false
	}
	switch separator {
	case " ":
		return strings.HasSuffix(before, "--")
	case ">":
		return strings.HasSuffix(before, "<")
	case " :", " : ":
		return isQuoted
	case ": ":
		if endsPath := strings.HasSuffix(before, "/"); endsPath { // as in "secrets/db-password: not found"
			return false
		}
		before = strings.TrimRight(before, " \t|<>\"\\")
		beginsLine := before == "" || strings.HasSuffix(before, "\n") || strings.HasSuffix(before, `\n`)
		isOneWord := !strings.Contains(strings.TrimSpace(restOfLine.FindString(value)), " ")
		return isQuoted || fieldName.MatchString(name) || beginsLine && (isOneWord || wholeLine.MatchString(name))
	}
	return true
}

// closingQuote returns the index of the quote that ends a string, or else of the end of its line, since the string may
// have been cut off. A quote inside the string has more backslashes than that around it.
func closingQuote(text, quote string) int {
	backslashes := 0
	for i := range len(text) {
		switch c := text[i]; {
		case c == '\n':
			return i
		case c == quote[len(quote)-1] && backslashes%(2*len(quote)) < len(quote):
			return i - min(backslashes, len(quote)-1)
		case c == '\\':
			backslashes++
		default:
			backslashes = 0
		}
	}
	return len(text)
}
