package hurl

import (
	"crypto/md5"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A query selects a part of a response, and passes it through its filters.
type query struct {
	kind, argument string
	filters        []call
}

// A call is a filter with its arguments.
type call struct {
	name      string
	arguments []string
}

var (
	bareQueries  = []string{"status", "version", "url", "duration", "body", "bytes", "sha256", "md5"}
	namedQueries = []string{"header", "cookie", "jsonpath", "regex", "variable"}

	token = regexp.MustCompile(`"(\\.|[^"\\])*"|/(\\.|[^/\\])+/|` + "`(\\\\.|[^`\\\\])+`" +
		`|(file|hex|base64),[^;]*;|#.*|\{\{.*?\}\}|\S+`)
	cookieQuery = regexp.MustCompile(
		`^([^\[]*)(?:\[((?i:Value|Expires|Max-Age|Domain|Path|Secure|HttpOnly|SameSite))\])?$`)
)

// tokens splits a line into words, strings and regular expressions, without its comment.
func tokens(line string) []string {
	return slices.DeleteFunc(token.FindAllString(line, -1), func(t string) bool { return t[0] == '#' })
}

// unquote returns the text of a string or of a regular expression between slashes.
func unquote(t string) (text string, ok bool) {
	switch {
	case len(t) < 2 || t[0] != t[len(t)-1] || t == "```":
	case t[0] == '"' || t[0] == '`':
		return unescape(escapeInString, t[1:len(t)-1]), true
	case t[0] == '/':
		return t[1 : len(t)-1], true
	}
	return "", false
}

// takeCall returns the query or the filter with which words begins, and the words after its n arguments.
func takeCall(words []string, n int) (c call, rest []string, err error) {
	c.name = words[0]
	if c.name == "replace" && len(words) > 1 && words[1][0] == '/' { // as it was written before Hurl 7
		c.name = "replaceRegex"
	}
	for _, word := range words[1:min(1+n, len(words))] {
		if text, ok := unquote(word); ok {
			c.arguments = append(c.arguments, text)
		} else if c.name == "nth" {
			c.arguments = append(c.arguments, word)
		}
	}
	if len(c.arguments) < n {
		return c, nil, fmt.Errorf("%s needs an argument in quotes", c.name)
	}
	if n > 0 {
		err = checkArgument(c.name, variable.ReplaceAllString(c.arguments[0], "1"))
	}
	return c, words[1+n:], err
}

func checkArgument(of, sample string) (err error) {
	switch of {
	case "jsonpath":
		_, err = parsePath(sample)
	case "regex", "replaceRegex":
		var r *regexp.Regexp
		if r, err = regexp.Compile(sample); err == nil && r.NumSubexp() == 0 && of == "regex" {
			err = errors.New("regex needs a group in parentheses")
		}
	case "cookie":
		if !cookieQuery.MatchString(sample) {
			err = fmt.Errorf("%s names no attribute of a cookie", sample)
		}
	}
	return err
}

// parseQuery parses the query and the filters with which words begins.
func (p *parser) parseQuery(words []string) (q query, rest []string, err error) {
	if len(words) == 0 {
		return q, nil, errors.New(`no query (write jsonpath "$.id")`)
	}
	q.kind, rest = words[0], words[1:]
	switch {
	case q.kind == "duration" && p.entry.Role != Load:
		err = errors.New("the query duration is not supported in an entry with a role, since faults delay requests")
	case slices.Contains(namedQueries, q.kind):
		var c call
		if c, rest, err = takeCall(words, 1); err == nil {
			q.argument = c.arguments[0]
		}
	case !slices.Contains(bareQueries, q.kind):
		err = fmt.Errorf("the query %q is not supported (have %s)", q.kind,
			strings.Join(slices.Concat(bareQueries, namedQueries), ", "))
	}
	p.entry.IsTimed = p.entry.IsTimed || q.kind == "duration"
	for err == nil && len(rest) > 0 && filters[rest[0]].apply != nil {
		var c call
		c, rest, err = takeCall(rest, filters[rest[0]].arguments)
		q.filters = append(q.filters, c)
	}
	return q, rest, err
}

func (p *parser) parseCapture(text string) (query, error) {
	q, rest, err := p.parseQuery(tokens(text))
	switch {
	case err != nil || len(rest) == 0:
	case rest[0] == "redact":
		err = errors.New("redact is not supported: traces show what a client sends")
	default:
		err = unknownFilter(rest[0])
	}
	return q, err
}

func unknownFilter(name string) error {
	known := strings.Join(slices.Sorted(maps.Keys(filters)), ", ")
	return fmt.Errorf("the filter %q is not supported (have %s)", name, known)
}

// eval returns what the query selects. It reports false if there is no such thing.
func (q query) eval(r *Response, vars Vars) (value any, ok bool) {
	value, ok = r.query(q.kind, vars.expand(q.argument), vars)
	for _, c := range q.filters {
		if !ok {
			break
		}
		arguments := slices.Clone(c.arguments)
		for i := range arguments {
			arguments[i] = vars.expand(arguments[i])
		}
		value, ok = filters[c.name].apply(value, arguments)
	}
	return value, ok
}

func (r *Response) query(kind, argument string, vars Vars) (value any, ok bool) {
	switch kind {
	case "status":
		return integer(r.StatusCode), true
	case "version":
		return strings.TrimPrefix(r.Proto, "HTTP/"), true
	case "url":
		return r.Request.URL.String(), true
	case "duration":
		return integer(int(r.Duration.Milliseconds())), true
	case "variable":
		value, ok = vars[argument]
		return value, ok
	case "header":
		return r.header(argument)
	case "cookie":
		return r.cookie(argument)
	}
	if r.encoding != "" {
		r.unsupported = "another Content-Encoding: " + r.encoding + " is not supported (have gzip, deflate)"
		return nil, false
	}
	switch kind {
	case "body":
		return r.Text, true
	case "bytes":
		return []byte(r.Text), true
	case "sha256":
		sum := sha256.Sum256([]byte(r.Text))
		return sum[:], true
	case "md5":
		sum := md5.Sum([]byte(r.Text))
		return sum[:], true
	case "regex":
		return firstGroup(argument, r.Text)
	}
	if !r.isDecoded {
		r.isDecoded = true
		r.json, r.isJSON = decodeJSON(r.Text)
	}
	if !r.isJSON {
		return nil, false
	}
	return selectPath(argument, r.json)
}

func (r *Response) header(name string) (value any, ok bool) {
	var values repeated
	for _, text := range r.Header.Values(name) {
		values = append(values, text)
	}
	if len(values) == 1 {
		return values[0], true
	}
	return values, len(values) > 0
}

// cookie returns the value or an attribute of the last cookie with a name. The argument has the form of cookieQuery.
func (r *Response) cookie(argument string) (value any, ok bool) {
	m := cookieQuery.FindStringSubmatch(argument)
	for _, c := range slices.Backward(r.Cookies()) {
		switch {
		case m == nil || c.Name != m[1]:
			continue
		case m[2] == "" || strings.EqualFold(m[2], "Value"):
			return c.Value, true
		}
		for _, attribute := range strings.Split(c.Raw, ";")[1:] {
			switch name, text, _ := strings.Cut(strings.TrimSpace(attribute), "="); {
			case !strings.EqualFold(name, m[2]):
			case strings.EqualFold(name, "Max-Age"):
				return decodeJSON(text)
			default:
				return text, true
			}
		}
		break
	}
	return nil, false
}
