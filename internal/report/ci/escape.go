package ci

import (
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"
)

// This file has a function for each place in a report that users' text can reach. Each takes any string, and returns
// what a reader of the format shows as that string.

// truncate shortens text to at most maxBytes bytes, including an ellipsis. It does not split a UTF-8 sequence.
func truncate(text string, maxBytes int) string {
	if len(text) <= maxBytes {
		return text
	}
	const dots = "…"
	cut := max(0, maxBytes-len(dots))
	for cut > 0 && !utf8.RuneStart(text[cut]) {
		cut--
	}
	return text[:cut] + dots
}

// sanitize replaces invalid UTF-8, and the control characters that XML forbids, with U+FFFD. CRLF becomes LF.
func sanitize(text string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' && r != '\n' && r != '\t' || r == 0xfffe || r == 0xffff {
			return '\uFFFD'
		}
		return r
	}, strings.ToValidUTF8(strings.ReplaceAll(text, "\r\n", "\n"), "\uFFFD"))
}

// oneLine sanitizes text and joins its lines.
func oneLine(text string) string { return strings.Join(strings.Fields(sanitize(text)), " ") }

var (
	// In all messages of SARIF 2.1.0, {0} is a placeholder (section 3.11.5).
	sarifBraces = strings.NewReplacer("{", "{{", "}", "}}")
	// Even in plain text, [a](0) is a link (section 3.11.6).
	sarifBrackets = strings.NewReplacer("[", `\[`, "]", `\]`, `\`, `\\`)
)

// sarifPlain returns a SARIF message of plain text, which is never empty. It has at most maxBytes bytes.
func sarifPlain(text string, maxBytes int) sarifText {
	text = sanitize(text)
	if text == "" {
		text = "(no text)"
	}
	// The text is cut before it is escaped, so that no escape is cut in half.
	for limit := maxBytes; ; {
		escaped := sarifBraces.Replace(sarifBrackets.Replace(truncate(text, limit)))
		if len(escaped) <= maxBytes {
			return sarifText{Text: escaped}
		}
		limit = min(limit, len(text)) * maxBytes / len(escaped)
	}
}

// sarifMarkdown escapes text for a formatted SARIF message, which must not contain HTML (section 3.11.4).
func sarifMarkdown(text string) string {
	return sarifBraces.Replace(strings.ReplaceAll(escapeGFM(text), "$", `\$`))
}

// fileURI returns the URI reference of a file for SARIF. A relative path stays relative, so that it means the same on
// every machine. An absolute path, or one that leaves the working directory, becomes a file: URI.
func fileURI(file string) string {
	path := filepath.ToSlash(filepath.Clean(file))
	if filepath.IsAbs(file) || path == ".." || strings.HasPrefix(path, "../") {
		if abs, err := filepath.Abs(file); err == nil {
			path = filepath.ToSlash(abs)
			if !strings.HasPrefix(path, "/") { // Windows: it begins with a drive
				path = "/" + path
			}
			return (&url.URL{Scheme: "file", Path: path}).String()
		}
	}
	return strings.ReplaceAll((&url.URL{Path: path}).EscapedPath(), ":", "%3A") // A colon would end a scheme.
}

var (
	htmlMarkup   = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")
	inlineMarkup = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "|", `\|`, "`", "\\`", "*", `\*`, "_", `\_`,
		"[", `\[`, "]", `\]`, "~", `\~`, "#", `\#`, `\`, `\\`)
	autolinks = strings.NewReplacer("://", `\://`, "www.", `www\.`)
	// blockMarker matches the beginning of a list or a rule, up to the character that must be escaped.
	blockMarker = regexp.MustCompile(`^[-+]|^\d+[.)]( |$)`)
)

// escapeGFM escapes text by the specification of GitHub Flavored Markdown, and joins its lines. The result may begin a
// block. A URL stays a link, unless it needs escapes, which a link would show.
func escapeGFM(text string) string {
	words := strings.Fields(sanitize(text))
	for i, word := range words {
		if escaped := inlineMarkup.Replace(word); escaped != word {
			words[i] = autolinks.Replace(escaped)
		}
	}
	text = strings.Join(words, " ")
	if marker := strings.TrimSpace(blockMarker.FindString(text)); marker != "" {
		at := len(marker) - 1
		text = text[:at] + `\` + text[at:]
	}
	return text
}

// emojiName matches the name of an emoji, after it has been escaped.
const emojiName = `(100|1234|[+-]1|\d*[a-z](?:[\w+-]|\\_)*)`

var (
	// emoji matches a name between colons, as in main.go:100:.
	emoji = regexp.MustCompile(`:` + emojiName + `:`)
	// emojiInURL matches one whose second colon escapeGFM has escaped. No element may come between the two characters.
	emojiInURL = regexp.MustCompile(`:` + emojiName + `\\://`)
)

// isolateSigns puts the signs of formulas, mentions and emoji into elements of their own. GitHub looks for these in the
// HTML that it has rendered, where a backslash no longer protects them.
func isolateSigns(escaped string) string {
	escaped = emoji.ReplaceAllString(escaped, "<span>:</span>$1<span>:</span>")
	escaped = emojiInURL.ReplaceAllString(escaped, `<span>:</span>$1\://`)
	return strings.NewReplacer("$", "<span>$</span>", "@", "<span>@</span>").Replace(escaped)
}

// escapeMarkdown escapes text for a paragraph, a list item or a table cell of a summary.
func escapeMarkdown(text string) string { return isolateSigns(escapeGFM(truncate(text, textMax))) }

// escapeHTML escapes text for a block of HTML in a summary. Markdown is not interpreted there, until an empty line.
func escapeHTML(text string) string {
	return isolateSigns(htmlMarkup.Replace(oneLine(truncate(text, textMax))))
}

// codeBlock returns a fenced code block. The fence has more backticks than any run of them in code.
func codeBlock(language, code string) string {
	const fenceMax = 80 // GitHub's parser takes a very long fence for a shorter one
	code = strings.TrimRight(sanitize(code), "\n")
	for fence := "```"; len(fence) <= fenceMax; fence += "`" {
		if !strings.Contains(code, fence) {
			return fmt.Sprintf("%s%s\n%s\n%s\n\n", fence, language, code, fence)
		}
	}
	return "<pre>" + htmlMarkup.Replace(code) + "</pre>\n\n"
}
