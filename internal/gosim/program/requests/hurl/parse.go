package hurl

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

var (
	requestLine  = regexp.MustCompile(`^([A-Z]+)\s+(\S.*)$`)
	responseLine = regexp.MustCompile(`^HTTP(?:/([\d.]+|\*))?\s+(\d{3}|\*)$`)
	sectionLine  = regexp.MustCompile(`^\[([A-Z][A-Za-z]*)\]\s*(#.*)?$`)
	pairLine     = regexp.MustCompile(`^((?:\\.|[^\s:"<\\])+)\s*:\s*(.*)$`)
	variableName = regexp.MustCompile(`^[A-Za-z_][\w-]*$`)
)

// maxEntries limits the requests of a file. Each client sends all of them every second.
const maxEntries = 1000

// A Source is a file of requests, with what it refers to.
type Source struct {
	Name      string
	Text      []byte
	Variables map[string]string // that are set outside the file, as templates
	Files     map[string][]byte // that it sends or expects, by their names in it
}

// A Reader helps to parse a Source that comes straight from a user. The zero Reader does nothing.
type Reader struct {
	// Plain removes from a line of syntax what has crept in when it was copied, such as no-break spaces.
	Plain func(line string) string
	// ReadFile returns a file that the Source lacks.
	ReadFile func(name string) ([]byte, error)
}

type parser struct {
	Reader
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

// Parse parses a file of requests that refers to nothing else.
func Parse(name, text string) (*File, error) {
	return Reader{}.Parse(Source{Name: name, Text: []byte(text)})
}

// Parse parses a file of requests. The error names the line of the first mistake or unsupported feature. The Source of
// the result needs no Reader.
func (r Reader) Parse(source Source) (*File, error) {
	text := strings.ReplaceAll(string(source.Text), "\r\n", "\n")
	p := &parser{Reader: r, file: &File{Source: source}, lines: strings.Split(text, "\n")}
	for p.line < len(p.lines) {
		p.line++
		start := p.line
		if err := p.parseLine(p.cleanLine()); err != nil {
			return nil, fmt.Errorf("%s: %w", p.file.Place(start), err)
		}
	}
	p.file.Text = []byte(strings.Join(p.lines, "\n"))
	p.file.Entries = slices.DeleteFunc(p.file.Entries, func(e *Entry) bool { return e.isSkipped })
	switch {
	case p.roleLine > 0:
		return nil, fmt.Errorf("%s: no request follows this role", p.file.Place(p.roleLine))
	case len(p.file.Entries) == 0:
		return nil, fmt.Errorf("%s: no request (write GET {{service}}/)", p.file.Place(1))
	}
	return p.file, p.file.validate()
}

// cleanLine returns the current line, after it has made its syntax plain. Bodies and values stay as they are.
func (p *parser) cleanLine() string {
	line := strings.TrimFunc(p.lines[p.line-1], func(r rune) bool { return unicode.IsSpace(r) || r == '\u200b' })
	if p.Plain == nil {
		return line
	}
	switch plain := strings.TrimSpace(strings.ReplaceAll(p.Plain(line), "\n", " ")); {
	case plain == line || beginsBody(line) && !sectionLine.MatchString(plain):
	case pairLine.MatchString(plain) && plain[0] != '#' && p.section != "Asserts" && p.section != "Captures":
		_, value, _ := strings.Cut(line, ":")
		line = pairLine.FindStringSubmatch(plain)[1] + ": " + strings.TrimSpace(value)
	default:
		line = plain
	}
	if line != strings.TrimSpace(p.lines[p.line-1]) {
		p.lines[p.line-1] = line
	}
	return line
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
	case beginsBody(line):
		return p.parseBody(line)
	case p.section == "Asserts":
		a, err := p.parseAssert(line)
		p.noteUses(a.text)
		p.entry.asserts = append(p.entry.asserts, a)
		return err
	case pairLine.MatchString(line):
		parts := pairLine.FindStringSubmatch(line)
		return p.parsePair(unescape(escapeInValue, parts[1]), parts[2])
	}
	return errors.New("expected NAME: VALUE, a section, or a body")
}

func (p *parser) beginEntry(parts []string) error {
	e := p.next
	e.Line, e.Method, e.URL = p.line, parts[1], unescape(escapeInValue, parts[2])
	p.entry, p.next, p.roleLine, p.inResponse, p.section, p.hasBody = &e, Entry{}, 0, false, "", false
	p.file.Entries = append(p.file.Entries, p.entry)
	p.noteUses(e.URL)
	switch {
	case !strings.HasPrefix(e.URL, "{{") && !strings.HasPrefix(e.URL, "http://") && !strings.HasPrefix(e.URL, "https://"):
		return errors.New("the URL must begin with {{service}} or http://")
	case len(p.file.Entries) > maxEntries:
		return fmt.Errorf("a file may have at most %d requests", maxEntries)
	}
	return nil
}

func (p *parser) beginResponse(line string) error {
	m := responseLine.FindStringSubmatch(line)
	if m == nil || p.inResponse {
		return errors.New("write one status for each request, as HTTP 200 or HTTP *")
	}
	p.inResponse, p.section, p.hasBody = true, "", false
	if m[2] != "*" {
		p.entry.asserts = []assert{{text: line, query: query{kind: "status"}, predicate: "==", want: json.Number(m[2])}}
	}
	switch version := m[1]; version {
	case "", "*":
	case "1.0", "1.1":
		p.entry.asserts = append(p.entry.asserts,
			assert{text: line, query: query{kind: "version"}, predicate: "==", want: version})
	default:
		return fmt.Errorf("HTTP/%s is not supported: the client speaks HTTP/1.1", version)
	}
	return nil
}

var (
	requestSections = []string{"Query", "Form", "Multipart", "Cookies", "BasicAuth", "Options"}
	olderSections   = map[string]string{
		"QueryStringParams": "Query", "FormParams": "Form", "MultipartFormData": "Multipart",
	}
)

func (p *parser) beginSection(name string) error {
	p.section = cmp.Or(olderSections[name], name)
	switch ofRequest, ofResponse := slices.Contains(requestSections, p.section), name == "Captures" || name == "Asserts"; {
	case !ofRequest && !ofResponse:
		return fmt.Errorf("[%s] is not supported (have %s, Captures, Asserts)", name, strings.Join(requestSections, ", "))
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
		p.noteUses(strings.Join(tokens(rest), " "))
		if !variableName.MatchString(key) || isOfGyre(key) {
			return fmt.Errorf("a capture cannot have the name %q", key)
		}
		q, err := p.parseCapture(rest)
		e.Captures = append(e.Captures, Capture{Name: key, query: q})
		return err
	}
	value := unescape(escapeInValue, stripComment(rest))
	p.noteUses(key + value)
	switch {
	case p.inResponse:
		header := query{kind: "header", argument: key}
		e.asserts = append(e.asserts, assert{text: key + ": " + value, query: header, predicate: hasHeader, want: value})
	case p.section == "Options":
		return e.setOption(key, value)
	case p.section == "Multipart":
		return p.addPart(key, value)
	default:
		list := map[string]*[]pair{
			"": &e.headers, "Query": &e.query, "Form": &e.form, "Cookies": &e.cookies, "BasicAuth": &e.basicAuth,
		}[p.section]
		*list = append(*list, pair{key, value})
	}
	return nil
}

func (e *Entry) setOption(name, value string) (err error) {
	switch name {
	case "verbose", "very-verbose", "insecure": // The trace has everything, and no certificate is checked.
	case "skip":
		e.isSkipped, err = parseSwitch(name, value)
	case "location":
		e.FollowsRedirects, err = parseSwitch(name, value)
	case "location-trusted":
		e.TrustsRedirects, err = parseSwitch(name, value)
	case "user":
		user, password, _ := strings.Cut(value, ":")
		e.basicAuth = []pair{{user, password}}
	case "delay":
		if strings.Trim(value, "0123456789") == "" {
			value += "ms"
		}
		if e.Delay, err = time.ParseDuration(value); err != nil {
			return errors.New("the option delay must be a duration, such as 500ms")
		}
	default:
		return fmt.Errorf("the option %s is not supported (have delay, location, location-trusted, skip, user)", name)
	}
	return err
}

func parseSwitch(option, value string) (bool, error) {
	if value != "true" && value != "false" {
		return false, fmt.Errorf("the option %s must be true or false", option)
	}
	return value == "true", nil
}

func (p *parser) noteUses(template string) {
	for _, m := range variable.FindAllStringSubmatch(template, -1) {
		p.entry.uses = append(p.entry.uses, use{m[1], p.line, p.inResponse})
	}
}
