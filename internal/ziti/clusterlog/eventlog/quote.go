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
)

// colours matches what colours a text in a terminal.
var colours = regexp.MustCompile(`\x1b\[[0-9;:?]*[ -/]*[@-~]`)

// fromWeb returns a line as a browser shows it, if it was copied from the source of a page or from an address.
func fromWeb(line []byte) []byte {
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

var (
	escaped = regexp.MustCompile(`\\+"`)
	painted = regexp.MustCompile(`\\u001[bB]\[[0-9;]*m`)
)

// asWritten returns a line of an ordinary log as the program wrote it.
func asWritten(line []byte) []byte {
	if bytes.Contains(line, []byte("&quot;")) {
		line = []byte(html.UnescapeString(string(line)))
	}
	if bytes.Contains(line, []byte(`\"`)) { // a text in JSON
		line = escaped.ReplaceAll(painted.ReplaceAll(line, nil), []byte(`"`))
	}
	if bytes.Contains(line, []byte(`""msg""`)) { // in CSV
		line = bytes.ReplaceAll(line, []byte(`""`), []byte(`"`))
	}
	if bytes.IndexByte(line, '\x1b') >= 0 {
		line = colours.ReplaceAll(line, nil)
	}
	if bytes.HasPrefix(bytes.TrimSpace(line), []byte(`"`)) || bytes.Contains(line, []byte(`"msg": `)) { // by jq
		line = bytes.ReplaceAll(line, []byte(`": `), []byte(`":`))
	}
	return line
}

// Clean replaces what could control a terminal. Names in a log are chosen by other people.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\u200d' || unicode.IsPrint(r) {
			return r
		}
		return unicode.ReplacementChar
	}, text)
}

// unescape returns a quoted text as it was before.
func unescape(text []byte, quote quoting) []byte {
	if quote == doubled {
		return bytes.ReplaceAll(text, []byte(`""`), []byte(`"`))
	}
	quoted := append(append([]byte{'"'}, text...), '"')
	var s string
	if json.Unmarshal(quoted, &s) == nil {
		return []byte(s)
	}
	var b []byte // a text with escapes that JSON does not have
	for i := 0; i < len(text); i++ {
		if text[i] == '\\' && i+1 < len(text) && (text[i+1] == '"' || text[i+1] == '\\') {
			i++
		}
		b = append(b, text[i])
	}
	return b
}

// fromNumbers returns a text that is written as a list of its bytes, as journalctl does it. It returns nil if the list
// is another one.
func fromNumbers(list []byte) []byte {
	const shortest = 60 // of an event
	if len(list) < shortest || list[0] < '0' && list[0] != ' ' || list[0] > '9' {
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

// continued returns what a line adds to the one before it, in which an event began. Each line may have the same prefix.
func (f *finder) continued(line []byte) []byte {
	before := bytes.Fields(f.prefix)
	if len(before) == 0 || !bytes.HasSuffix(f.prefix, []byte(" ")) && !bytes.HasSuffix(f.prefix, []byte("\t")) {
		return line
	}
	rest, same := line, false
	for _, word := range before {
		rest = bytes.TrimLeft(rest, " \t")
		end := bytes.IndexAny(rest, " \t")
		if end < 0 {
			return line
		}
		same = same || bytes.Equal(rest[:end], word)
		rest = rest[end:]
	}
	if !same && len(line)-len(rest)+1 != len(f.prefix) {
		return line
	}
	return rest[1:]
}

// named matches the name of a namespace in the text of an event.
var named = regexp.MustCompile(`"namespace"\s*:\s*"([^"]*)"`)

// matter reports whether an event that cannot be read may be about terminators.
func matter(text []byte) bool {
	name := named.FindSubmatch(text)
	return name == nil || matters(string(name[1]))
}

// signs are in each line that has an event or a part of one, however it is written.
var signs = [][]byte{
	namespace, []byte(`,97,109,101,115,112,97,99,101,`), []byte(`, 97, 109, 101, 115, 112, 97, 99, 101,`), base64Event,
	[]byte("blob data]"), []byte(`"MESSAGE"`),
}

// suspicious reports whether a line is worth a closer look. Most lines of other logs are not.
func suspicious(line []byte) bool {
	return slices.ContainsFunc(signs, func(sign []byte) bool { return bytes.Contains(line, sign) }) ||
		bytes.Count(line, []byte("{")) != bytes.Count(line, []byte("}"))
}

// hinted matches what is left of an event in a form that no finder reads.
var hinted = regexp.MustCompile(
	`namespace[^a-zG-Z]{1,24}(entityChange|(fabric\.)?(terminator|router|cluster)s?|connect|(edge\.)?apiSessions?)\b`)

// hushed matches the lines in which journalctl leaves out what a controller wrote.
var hushed = regexp.MustCompile(`(?i)ziti.*(\[[0-9.]+[KM]?B? blob data\]|"MESSAGE" ?: ?null)|"MESSAGE" ?: ?null.*ziti`)
