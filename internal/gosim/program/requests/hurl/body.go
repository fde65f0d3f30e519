package hurl

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"strings"
)

const (
	jsonType = "application/json"
	xmlType  = "application/xml"
)

// bytesLiteral matches the ways to write bytes, and what follows them.
var bytesLiteral = regexp.MustCompile(`^(file|hex|base64),\s*([^;]*?)\s*;\s*(.*)$`)

// base64Prefix begins the only such literal that may take several lines.
const base64Prefix = "base64,"

func beginsBody(line string) bool {
	return line != "" && strings.ContainsAny(line[:1], "{[\"`<") && !strings.HasPrefix(line, "{{") ||
		bytesLiteral.MatchString(line) || strings.HasPrefix(line, base64Prefix)
}

// parseBody parses a body that begins with the current line, and may take further ones.
func (p *parser) parseBody(first string) (err error) {
	var body any // a template, or bytes
	contentType := ""
	if strings.HasPrefix(first, base64Prefix) {
		first = p.takeUpToSemicolon(first)
	}
	switch m := bytesLiteral.FindStringSubmatch(first); {
	case m == nil && strings.HasPrefix(first, base64Prefix):
		return errors.New("the base64 body lacks its closing semicolon")
	case m != nil && stripComment(m[3]) != "":
		err = errors.New("more text follows the end of the body")
	case m != nil:
		body, err = p.parseBytes(m[1], m[2])
	case first[0] == '<':
		contentType = xmlType
		body, err = p.parseXML(first)
	case strings.HasPrefix(first, "```"):
		body, contentType, err = p.parseMultiline(first[len("```"):])
	case first[0] != '`':
		contentType = jsonType
		body, err = p.parseJSON(first)
	default:
		end := strings.LastIndexByte(first, '`')
		if end == 0 || stripComment(first[end+1:]) != "" {
			return errors.New("the text lacks its closing backquote")
		}
		p.noteUses(first[:end])
		body = unescape(escapeInString, first[1:end])
	}
	p.hasBody = true
	switch e := p.entry; {
	case p.inResponse:
		e.asserts = append(e.asserts, assert{text: "the body", query: query{kind: "body"}, predicate: "==", want: body})
	case len(e.form)+len(e.parts) > 0:
		return errors.New("a request cannot have both a form and a body")
	default:
		e.body, e.contentType = body, contentType
	}
	return err
}

// parseBytes returns the bytes of a literal such as hex,0a1b; or file,a.png;.
func (p *parser) parseBytes(kind, text string) (data []byte, err error) {
	switch data, isKnown := p.file.Files[text]; {
	case kind == "hex":
		return hex.DecodeString(text)
	case kind == "base64":
		return base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.Join(strings.Fields(text), ""), "="))
	case isKnown:
		return data, nil
	case variable.MatchString(text):
		return nil, errors.New("a variable in the name of a file is not supported")
	case p.ReadFile == nil:
		return nil, fmt.Errorf("there is no file %s", text)
	}
	if data, err = p.ReadFile(strings.ReplaceAll(text, `\ `, " ")); err != nil {
		return nil, fmt.Errorf("%s: %w", text, err)
	}
	if p.file.Files == nil {
		p.file.Files = map[string][]byte{}
	}
	p.file.Files[text] = data
	return data, nil
}

func (p *parser) parseMultiline(language string) (body, contentType string, err error) {
	contentType, ok := map[string]string{"": "", "json": jsonType, "xml": xmlType}[language]
	if !ok {
		return "", "", fmt.Errorf("a body of the kind %q is not supported (have json, xml and plain text)", language)
	}
	var text strings.Builder
	for p.line < len(p.lines) {
		line := p.takeLine()
		if strings.TrimSpace(line) == "```" {
			return text.String(), contentType, nil
		}
		p.noteUses(line)
		text.WriteString(line + "\n")
	}
	return "", "", errors.New("the text lacks its closing ```")
}

// takeUpToSemicolon joins first and the following lines, up to one that has a semicolon.
func (p *parser) takeUpToSemicolon(first string) string {
	lines := []string{first}
	for !strings.Contains(lines[len(lines)-1], ";") && p.line < len(p.lines) {
		lines = append(lines, p.takeLine())
	}
	return strings.Join(lines, " ")
}

func (p *parser) takeLine() string {
	p.line++
	return p.lines[p.line-1]
}

// A bodyReader gives a decoder the lines of a body as it asks for them, so that it finds the end in one pass.
type bodyReader struct {
	p       *parser
	text    strings.Builder // so far
	pending string
	sample  func(line string) string // makes a line fit for the decoder, and keeps its length
}

func (p *parser) readBody(first string, sample func(string) string) *bodyReader {
	r := &bodyReader{p: p, sample: sample, pending: sample(first)}
	r.text.WriteString(first)
	return r
}

func (r *bodyReader) Read(b []byte) (int, error) {
	if r.pending == "" {
		if r.p.line == len(r.p.lines) {
			return 0, io.EOF
		}
		line := "\n" + r.p.takeLine()
		r.text.WriteString(line)
		r.pending = r.sample(line)
	}
	n := copy(b, r.pending)
	r.pending = r.pending[n:]
	return n, nil
}

// upTo returns the body, given the offset of its end.
func (r *bodyReader) upTo(end int64) (string, error) {
	if stripComment(r.text.String()[end:]) != "" {
		return "", errors.New("more text follows the end of the body")
	}
	return r.text.String()[:end], nil
}

func (p *parser) parseJSON(first string) (string, error) {
	// A digit can take the place of a variable both within a string and as a value. A string is followed by a space, or
	// else the decoder would take the next line to see that it has ended.
	r := p.readBody(first, func(line string) string {
		p.noteUses(line)
		return variable.ReplaceAllStringFunc(line, func(v string) string { return strings.Repeat("1", len(v)) })
	})
	if first[0] == '"' {
		r.pending += " "
	}
	decoder := json.NewDecoder(r)
	if err := decoder.Decode(new(json.RawMessage)); err != nil {
		return "", fmt.Errorf("invalid JSON: %w", err)
	}
	return r.upTo(decoder.InputOffset())
}

// parseXML parses a document, which has no templates.
func (p *parser) parseXML(first string) ([]byte, error) {
	r := p.readBody(first, func(line string) string { return line })
	decoder := xml.NewDecoder(r)
	decoder.CharsetReader = func(_ string, same io.Reader) (io.Reader, error) { return same, nil }
	for depth := 0; ; {
		token, err := decoder.Token()
		switch token.(type) {
		case nil:
			return nil, fmt.Errorf("invalid XML: %w", err)
		case xml.StartElement:
			depth++
		case xml.EndElement:
			depth--
			if depth == 0 {
				text, err := r.upTo(decoder.InputOffset())
				return []byte(text), err
			}
		}
	}
}

// A part is a field of a multipart form.
type part struct {
	pair               // the value of a file is its name
	contentType string // "" unless it is a file
	data        []byte
}

// typeByExtension has the types that Hurl knows.
var typeByExtension = map[string]string{
	".gif": "image/gif", ".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".png": "image/png", ".svg": "image/svg+xml",
	".txt": "text/plain", ".htm": "text/html", ".html": "text/html", ".pdf": "application/pdf", ".xml": xmlType,
}

func (p *parser) addPart(name, value string) (err error) {
	one := part{pair: pair{name, value}}
	if m := bytesLiteral.FindStringSubmatch(value); m != nil && m[1] == "file" {
		one.value = path.Base(m[2])
		one.contentType = cmp.Or(m[3], typeByExtension[path.Ext(m[2])], "application/octet-stream")
		one.data, err = p.parseBytes(m[1], m[2])
	}
	p.entry.parts = append(p.entry.parts, one)
	return err
}
