package hurl

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A query selects a part of a response, and passes it through its filters.
type query struct {
	kind, argument string
	filters        []pair // the name of each, and its argument
}

var (
	token      = regexp.MustCompile(`"(\\.|[^"\\])*"|/(\\.|[^/\\])+/|#.*|\{\{.*?\}\}|\S+`)
	escape     = regexp.MustCompile(`\\(u\{[0-9a-fA-F]+\}|.)`)
	escapedFor = map[string]string{"n": "\n", "t": "\t", "r": "\r", `"`: `"`, `\`: `\`, "`": "`", "#": "#", "/": "/"}
)

// tokens splits a line into words, strings and regular expressions, without its comment.
func tokens(line string) []string {
	return slices.DeleteFunc(token.FindAllString(line, -1), func(t string) bool { return t[0] == '#' })
}

func unescape(text string) string {
	return escape.ReplaceAllStringFunc(text, func(match string) string {
		if code, ok := strings.CutPrefix(match, `\u{`); ok {
			r, _ := strconv.ParseInt(strings.TrimSuffix(code, "}"), 16, 32)
			return string(rune(r))
		}
		if plain, ok := escapedFor[match[1:]]; ok {
			return plain
		}
		return match
	})
}

// unquote returns the text of a string or of a regular expression between slashes.
func unquote(t string) (text string, ok bool) {
	switch {
	case len(t) < 2 || t[0] != t[len(t)-1]:
	case t[0] == '"':
		return unescape(t[1 : len(t)-1]), true
	case t[0] == '/':
		return t[1 : len(t)-1], true
	}
	return "", false
}

// takeArgument returns the quoted argument of the query or filter words[0], and the words after it.
func takeArgument(words []string) (argument string, rest []string, err error) {
	ok := false
	if len(words) > 1 {
		argument, ok = unquote(words[1])
	}
	if !ok {
		return "", nil, fmt.Errorf("%s needs an argument in quotes", words[0])
	}
	switch sample := variable.ReplaceAllString(argument, "1"); words[0] {
	case "jsonpath":
		_, err = parsePath(sample)
	case "regex":
		var r *regexp.Regexp
		if r, err = regexp.Compile(sample); err == nil && r.NumSubexp() == 0 {
			err = errors.New("regex needs a group in parentheses")
		}
	case "cookie":
		if strings.Contains(argument, "[") {
			err = errors.New("the attributes of cookies are not supported")
		}
	}
	return argument, words[2:], err
}

// parseQuery parses the query and the filters with which words begins.
func parseQuery(words []string) (q query, rest []string, err error) {
	if len(words) == 0 {
		return q, nil, errors.New(`no query (write jsonpath "$.id")`)
	}
	q.kind = words[0]
	switch q.kind {
	case "status", "body":
		rest = words[1:]
	case "header", "cookie", "jsonpath", "regex":
		q.argument, rest, err = takeArgument(words)
	default:
		err = fmt.Errorf("the query %q is not supported (have status, header, cookie, body, jsonpath, regex)", q.kind)
	}
	for err == nil && len(rest) > 0 && (rest[0] == "count" || rest[0] == "regex") {
		filter := pair{key: rest[0]}
		if filter.key == "regex" {
			filter.value, rest, err = takeArgument(rest)
		} else {
			rest = rest[1:]
		}
		q.filters = append(q.filters, filter)
	}
	return q, rest, err
}

func parseCapture(text string) (query, error) {
	q, rest, err := parseQuery(tokens(text))
	if err == nil && len(rest) > 0 {
		err = fmt.Errorf("the filter %q is not supported (have count, regex)", rest[0])
	}
	return q, err
}

// eval returns what the query selects. It reports false if there is no such thing.
func (q query) eval(r *Response, vars Vars) (value any, ok bool) {
	switch argument := vars.expand(q.argument, nil); q.kind {
	case "status":
		value, ok = json.Number(strconv.Itoa(r.StatusCode)), true
	case "body":
		value, ok = r.Text, true
	case "header":
		value, ok = r.Header.Get(argument), len(r.Header.Values(argument)) > 0
	case "cookie":
		for _, c := range r.Cookies() {
			if c.Name == argument {
				value, ok = c.Value, true
			}
		}
	case "regex":
		value, ok = firstGroup(argument, r.Text)
	case "jsonpath":
		value, ok = evalPath(argument, r.Text)
	}
	for _, filter := range q.filters {
		switch list, isList := asList(value); {
		case !ok:
		case filter.key == "count":
			value, ok = json.Number(strconv.Itoa(len(list))), isList
		default:
			value, ok = firstGroup(vars.expand(filter.value, nil), Text(value))
		}
	}
	return value, ok
}

func firstGroup(pattern, text string) (group string, ok bool) {
	if r, err := regexp.Compile(pattern); err == nil {
		if m := r.FindStringSubmatch(text); len(m) > 1 {
			return m[1], true
		}
	}
	return "", false
}

// Text returns a value as it appears in a request.
func Text(value any) string {
	if text, ok := single(value).(string); ok {
		return text
	}
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(single(value)) // It has been decoded from JSON.
	return strings.TrimSuffix(b.String(), "\n")
}

// Elements returns the texts of the elements of a list. It reports false for any other value.
func Elements(value any) (texts []string, isList bool) {
	list, isList := asList(value)
	for _, element := range list {
		texts = append(texts, Text(element))
	}
	return texts, isList
}
