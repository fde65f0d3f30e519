package hurl

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	requestLine  = regexp.MustCompile(`^([A-Z]+)\s+(\S.*)$`)
	responseLine = regexp.MustCompile(`^HTTP(?:/1\.[01])?\s+(\d{3}|\*)$`)
	sectionLine  = regexp.MustCompile(`^\[([A-Z][A-Za-z]*)\]\s*(#.*)?$`)
	pairLine     = regexp.MustCompile(`^([^\s:"<]+)\s*:\s*(.*)$`)
	valueComment = regexp.MustCompile(`(^|[^\\])#.*`)
	variableName = regexp.MustCompile(`^[A-Za-z_][\w-]*$`)
)

type parser struct {
	file  *File
	lines []string
	line  int // the number of the line that is being parsed

	entry      *Entry // the latest
	inResponse bool
	section    string
	hasBody    bool // the request or the response is over

	next     Entry // what the comments have said about the next entry
	roleLine int   // of its annotation, or 0
}

// Parse parses a file of requests. The error names the line of the first mistake or unsupported feature.
func Parse(name, text string) (*File, error) {
	text = strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n")
	p := &parser{file: &File{Name: name}, lines: strings.Split(text, "\n")}
	for p.line < len(p.lines) {
		p.line++
		start := p.line
		if err := p.parseLine(strings.TrimSpace(p.lines[start-1])); err != nil {
			return nil, fmt.Errorf("%s: %w", p.file.Place(start), err)
		}
	}
	switch {
	case p.roleLine > 0:
		return nil, fmt.Errorf("%s: no request follows this role", p.file.Place(p.roleLine))
	case p.entry == nil:
		return nil, fmt.Errorf("%s: no request (write GET {{service}}/)", p.file.Place(1))
	}
	return p.file, p.file.validate()
}

func (p *parser) parseLine(line string) error {
	switch bare, misplaced := stripComment(line), checkTrailingComment(line); {
	case line == "":
		return nil
	case line[0] == '#':
		return p.parseComment(line)
	case misplaced != nil:
		return misplaced
	case requestLine.MatchString(bare) && !strings.HasPrefix(line, "HTTP") && !pairLine.MatchString(bare):
		return p.beginEntry(requestLine.FindStringSubmatch(bare))
	case p.entry == nil || p.roleLine > 0:
		return errors.New("expected a request, such as GET {{service}}/")
	case strings.HasPrefix(line, "HTTP") && !pairLine.MatchString(bare):
		return p.beginResponse(bare)
	case p.hasBody:
		return errors.New("the body must come last: expected a request, or a status such as HTTP 200")
	case sectionLine.MatchString(line):
		return p.beginSection(sectionLine.FindStringSubmatch(line)[1])
	case strings.ContainsAny(line[:1], "{[\"`") && !strings.HasPrefix(line, "{{"):
		return p.parseBody(line)
	case p.section == "Asserts":
		p.noteUses(line)
		a, err := parseAssert(line)
		p.entry.asserts = append(p.entry.asserts, a)
		return err
	case pairLine.MatchString(line):
		parts := pairLine.FindStringSubmatch(line)
		return p.parsePair(parts[1], parts[2])
	}
	return errors.New("expected NAME: VALUE, a section, or a body of JSON or of text in backquotes")
}

func stripComment(text string) string {
	return strings.TrimSpace(strings.ReplaceAll(valueComment.ReplaceAllString(text, "$1"), `\#`, "#"))
}

func (p *parser) beginEntry(parts []string) error {
	e := p.next
	e.Line, e.Method, e.URL = p.line, parts[1], parts[2]
	p.entry, p.next, p.roleLine, p.inResponse, p.section, p.hasBody = &e, Entry{}, 0, false, "", false
	p.file.Entries = append(p.file.Entries, p.entry)
	p.noteUses(e.URL)
	if !strings.HasPrefix(e.URL, "{{") && !strings.HasPrefix(e.URL, "http://") && !strings.HasPrefix(e.URL, "https://") {
		return errors.New("the URL must begin with {{service}} or http://")
	}
	return nil
}

func (p *parser) beginResponse(line string) error {
	m := responseLine.FindStringSubmatch(line)
	if m == nil || p.inResponse {
		return errors.New("write one status for each request, as HTTP 200 or HTTP *")
	}
	p.inResponse, p.section, p.hasBody = true, "", false
	if m[1] != "*" {
		p.entry.asserts = []assert{{text: line, query: query{kind: "status"}, predicate: "==", want: json.Number(m[1])}}
	}
	return nil
}

func (p *parser) beginSection(name string) error {
	p.section = cmp.Or(map[string]string{"QueryStringParams": "Query", "FormParams": "Form"}[name], name)
	ofRequest := slices.Contains([]string{"Query", "Form", "Cookies", "BasicAuth"}, p.section)
	switch ofResponse := name == "Captures" || name == "Asserts"; {
	case !ofRequest && !ofResponse:
		return fmt.Errorf("[%s] is not supported (have Query, Form, Cookies, BasicAuth, Captures, Asserts)", name)
	case ofResponse && !p.inResponse:
		return fmt.Errorf("[%s] must follow a status, such as HTTP 200", name)
	case ofRequest && p.inResponse:
		return fmt.Errorf("[%s] must precede the status", name)
	}
	return nil
}

func (p *parser) parsePair(key, rest string) error {
	e := p.entry
	if p.section == "Captures" {
		p.noteUses(rest)
		if !variableName.MatchString(key) || slices.Contains([]string{Service, Client, Unique, Claimant}, key) {
			return fmt.Errorf("a capture cannot have the name %q", key)
		}
		q, err := parseCapture(rest)
		e.Captures = append(e.Captures, Capture{key, q})
		return err
	}
	value := stripComment(rest)
	p.noteUses(key + value)
	if p.inResponse {
		header := query{kind: "header", argument: key}
		e.asserts = append(e.asserts, assert{text: key + ": " + value, query: header, predicate: "==", want: value})
		return nil
	}
	list := map[string]*[]pair{
		"": &e.headers, "Query": &e.query, "Form": &e.form, "Cookies": &e.cookies, "BasicAuth": &e.basicAuth,
	}[p.section]
	*list = append(*list, pair{key, value})
	return nil
}

// parseBody parses a body that begins with the current line, and may take further ones.
func (p *parser) parseBody(first string) (err error) {
	var body, contentType string
	p.noteUses(first)
	switch {
	case strings.HasPrefix(first, "```"):
		body, contentType, err = p.parseMultiline(first[len("```"):])
	case first[0] != '`':
		contentType = jsonType
		body, err = p.parseJSON(first)
	case len(first) < 2 || !strings.HasSuffix(first, "`"):
		err = errors.New("the text lacks its closing backquote")
	default:
		body = unescape(first[1 : len(first)-1])
	}
	p.hasBody = true
	switch e := p.entry; {
	case p.inResponse:
		e.asserts = append(e.asserts, assert{text: "the body", query: query{kind: "body"}, predicate: "==", want: body})
	case len(e.form) > 0:
		return errors.New("a request cannot have both a form and a body")
	default:
		e.body, e.contentType = body, contentType
	}
	return err
}

const jsonType = "application/json"

func (p *parser) parseMultiline(language string) (body, contentType string, err error) {
	contentType, ok := map[string]string{"": "", "json": jsonType, "xml": "application/xml"}[language]
	if !ok {
		return "", "", fmt.Errorf("a body of the kind %q is not supported (have json, xml and plain text)", language)
	}
	for p.line < len(p.lines) {
		line := p.takeLine()
		if strings.TrimSpace(line) == "```" {
			return body, contentType, nil
		}
		body += line + "\n"
	}
	return "", "", errors.New("the text lacks its closing ```")
}

func (p *parser) parseJSON(body string) (string, error) {
	for {
		// A digit can take the place of a variable both within a string and as a value.
		sample := variable.ReplaceAllStringFunc(body, func(v string) string { return strings.Repeat("1", len(v)) })
		decoder := json.NewDecoder(strings.NewReader(sample))
		err := decoder.Decode(new(json.RawMessage))
		switch end := decoder.InputOffset(); {
		case err == nil && stripComment(body[end:]) != "":
			return "", errors.New("invalid JSON: more text follows its end")
		case err == nil:
			return body[:end], nil
		case errors.As(err, new(*json.SyntaxError)) || p.line == len(p.lines):
			return "", fmt.Errorf("invalid JSON: %w", err)
		}
		body += "\n" + p.takeLine()
	}
}

// takeLine returns the next line of a body.
func (p *parser) takeLine() string {
	p.line++
	p.noteUses(p.lines[p.line-1])
	return p.lines[p.line-1]
}

func (p *parser) noteUses(template string) {
	for _, m := range variable.FindAllStringSubmatch(template, -1) {
		p.entry.uses = append(p.entry.uses, use{m[1], p.line})
	}
}
