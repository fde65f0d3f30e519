package hurl

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Vars has the values of variables. A value is a string, bytes, or decoded JSON.
type Vars map[string]any

// Nonce is the key in Vars of the value from which newUuid derives its results. A request that is resent with the same
// variables is therefore the same request. No file can name it.
const Nonce = "{nonce}"

// The functions that a template can call.
const (
	newUUID = "newUuid"
	newDate = "newDate"
)

var variable = regexp.MustCompile(`\{\{\s*([^{}]*?)\s*\}\}`)

// An expander fills in the templates of one request.
type expander struct {
	vars  Vars
	uuids int
}

// expand replaces the variables and the functions in a template. escape, unless it is nil, is applied to their values.
func (x *expander) expand(template string, escape func(string) string) string {
	return variable.ReplaceAllStringFunc(template, func(match string) string {
		name := variable.FindStringSubmatch(match)[1]
		value, isSet := x.vars[name]
		switch {
		case !isSet && name == newUUID:
			value = x.uuid()
		case !isSet && name == newDate:
			value = time.Now().UTC().Format("2006-01-02T15:04:05.000000Z")
		}
		if escape != nil {
			return escape(Text(value))
		}
		return Text(value)
	})
}

// uuid returns one of version 4.
func (x *expander) uuid() string {
	x.uuids++
	b := sha256.Sum256(fmt.Appendln(nil, x.vars[Nonce], x.vars[Claimant], x.vars[Value], x.uuids))
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
}

func (vars Vars) expand(template string) string { return (&expander{vars: vars}).expand(template, nil) }

// Define adds the variables that are set outside the file, unless a capture has the same name. As with Hurl's option
// --variable, a value is a number, true, false or null if it looks like one.
func (vars Vars) Define(templates map[string]string) {
	for name, template := range templates {
		if _, isCaptured := vars[name]; isCaptured {
			continue
		}
		text := vars.expand(template)
		vars[name] = text
		if value, ok := decodeJSON(text); ok && json.Valid([]byte(text)) && !strings.ContainsAny(text[:1], "[{") {
			vars[name] = value
		}
	}
}

var (
	// The escapes of an unquoted value, and of a string. Any other backslash stays, as in "\d".
	escapeInValue  = regexp.MustCompile(`\\(u\{[0-9a-fA-F]+\}|[#\\:bfnrt])`)
	escapeInString = regexp.MustCompile(`\\(u\{[0-9a-fA-F]+\}|[#\\"/bfnrt` + "`])")
	escapedFor     = strings.NewReplacer("b", "\b", "f", "\f", "n", "\n", "r", "\r", "t", "\t")
)

func unescape(escape *regexp.Regexp, text string) string {
	return escape.ReplaceAllStringFunc(text, func(match string) string {
		if code, ok := strings.CutPrefix(match, `\u{`); ok {
			r, _ := strconv.ParseInt(strings.TrimSuffix(code, "}"), 16, 32)
			return string(rune(r))
		}
		return escapedFor.Replace(match[1:])
	})
}

var beforeComment = regexp.MustCompile(`^(\\.?|[^\\#])*`)

func stripComment(text string) string { return strings.TrimSpace(beforeComment.FindString(text)) }

func escapeJSON(text string) string {
	quoted, _ := json.Marshal(text)
	return string(quoted[1 : len(quoted)-1])
}
