package eventlog

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"gyre/internal/textfile"
)

// undoWebEscapes decodes HTML entities or URL escapes in an event that was copied from a page's source or from a
// URL.
func undoWebEscapes(line []byte) []byte {
	for _, quote := range []string{"&quot;", "&#34;", "&#x22;"} {
		if bytes.Contains(line, []byte(quote+"namespace")) {
			return []byte(html.UnescapeString(string(line)))
		}
	}
	if bytes.Contains(line, []byte("%22namespace")) {
		if text, err := url.PathUnescape(string(line)); err == nil {
			return []byte(text)
		}
	}
	return line
}

var escaped = regexp.MustCompile(`\\+"`)

// normalizeLine restores a text log line to what the program wrote. It undoes HTML, JSON and CSV escaping,
// what pasting does to colours and spaces, and jq's spacing.
func normalizeLine(line []byte) []byte {
	if bytes.Contains(line, []byte("&quot;")) || bytes.Contains(line, []byte("&nbsp;")) {
		line = []byte(html.UnescapeString(string(line)))
	}
	if bytes.Contains(line, []byte(`\"`)) { // a text in JSON
		line = escaped.ReplaceAll(line, []byte(`"`))
	}
	if bytes.Contains(line, []byte(`""msg""`)) { // in CSV
		line = bytes.ReplaceAll(line, []byte(`""`), []byte(`"`))
	}
	line = textfile.PlainLine(line)
	if bytes.HasPrefix(bytes.TrimSpace(line), []byte(`"`)) || bytes.Contains(line, []byte(`"msg": `)) { // by jq
		line = bytes.ReplaceAll(line, []byte(`": `), []byte(`":`))
	}
	return line
}

// Clean replaces unprintable characters, which could control a terminal. Names in a log are untrusted.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\u200d' || unicode.IsPrint(r) {
			return r
		}
		return unicode.ReplacementChar
	}, text)
}

// unescape decodes the contents of a CSV or backslash-quoted string. If they are not valid in JSON, it decodes
// only escaped quotes and backslashes.
func unescape(text []byte, quote quoting) []byte {
	// CSV escapes a quote by doubling it.
	if quote == doubled {
		return bytes.ReplaceAll(text, []byte(`""`), []byte(`"`))
	}
	quoted := append(append([]byte{'"'}, text...), '"')
	var s string
	if json.Unmarshal(quoted, &s) == nil {
		return []byte(s)
	}
	return []byte(strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(string(text)))
}

// decodeByteArray decodes text that is written as a list of byte values, as journalctl does. It returns nil for
// any other list, and for one that is too short to be an event.
func decodeByteArray(list []byte) []byte {
	const shortest = 60 // of an event
	if len(list) < shortest {
		return nil
	}
	startsWithDigit := '0' <= list[0] && list[0] <= '9'
	if !startsWithDigit && list[0] != ' ' {
		return nil
	}
	var text []byte
	for number := range bytes.SplitSeq(list, []byte(",")) {
		n, err := strconv.ParseUint(string(bytes.TrimSpace(number)), 10, 8)
		if err != nil {
			return nil
		}
		text = append(text, byte(n))
	}
	return text
}

// base64Event is how an event begins in base64.
var base64Event = []byte(base64.StdEncoding.EncodeToString([]byte(`{"namespace":`))[:17])

// fromBase64 decodes a text as far as it is base64.
func fromBase64(text []byte) []byte {
	decoded := make([]byte, base64.RawStdEncoding.DecodedLen(len(text)))
	n, _ := base64.RawStdEncoding.Decode(decoded, bytes.TrimRight(text, "="))
	return decoded[:n]
}

// stripLinePrefix removes the prefix that a log collector has put before each line of a multi-line JSON event. f.prefix
// is the text that stood before the event's first line. It may include a time, so the comparison is loose: line counts
// as prefixed if its first words share a word, or their total length, with f.prefix. Any other line is returned
// unchanged.
func (f *scanner) stripLinePrefix(line []byte) []byte {
	prefixWords := bytes.Fields(f.prefix)
	endsInSpace := bytes.HasSuffix(f.prefix, []byte(" ")) || bytes.HasSuffix(f.prefix, []byte("\t"))
	if len(prefixWords) == 0 || !endsInSpace {
		return line
	}
	rest, sharesWord := line, false
	for _, word := range prefixWords {
		rest = bytes.TrimLeft(rest, " \t")
		end := bytes.IndexAny(rest, " \t")
		if end < 0 {
			return line
		}
		sharesWord = sharesWord || bytes.Equal(rest[:end], word)
		rest = rest[end:]
	}
	// rest begins with the space that ends the prefix.
	sameLength := len(line)-len(rest)+1 == len(f.prefix)
	if !sharesWord && !sameLength {
		return line
	}
	return rest[1:]
}

// namespaceField matches the name of a namespace in the text of an event.
var namespaceField = regexp.MustCompile(`"namespace"\s*:\s*"([^"]*)"`)

// mayBeRelevant reports whether an undecodable event may concern terminators.
func mayBeRelevant(text []byte) bool {
	name := namespaceField.FindSubmatch(text)
	return name == nil || isRelevantNamespace(string(name[1]))
}

// One of eventMarkers occurs in every line that has an event or part of one, in any encoding.
var eventMarkers = [][]byte{
	namespace, []byte(`,97,109,101,115,112,97,99,101,`), []byte(`, 97, 109, 101, 115, 112, 97, 99, 101,`), base64Event,
	[]byte("blob data]"), []byte(`"MESSAGE"`),
}

// mayHoldEvent is a fast filter for lines that are worth scanning. Most lines of other logs fail it.
func mayHoldEvent(line []byte) bool {
	return slices.ContainsFunc(eventMarkers, func(sign []byte) bool { return bytes.Contains(line, sign) }) ||
		bytes.Count(line, []byte("{")) != bytes.Count(line, []byte("}"))
}

// eventRemnant matches the remains of an event in a form that the scanner cannot read.
var eventRemnant = regexp.MustCompile(
	`namespace[^a-zG-Z]{1,24}(entityChange|(fabric\.)?(terminator|router|cluster)s?|connect|(edge\.)?apiSessions?)\b`)

// journalOmitted matches the lines in which journalctl omits a controller's message.
var journalOmitted = regexp.MustCompile(
	`(?i)ziti.*(\[[0-9.]+[KM]?B? blob data\]|"MESSAGE" ?: ?null)|"MESSAGE" ?: ?null.*ziti`)
