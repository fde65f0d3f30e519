package hurl

import (
	"compress/gzip"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Request returns the request of the entry, for which vars must lack nothing.
func (e *Entry) Request(vars Vars) (*http.Request, error) {
	x := &expander{vars: vars}
	body, contentType := x.body(e)
	r, err := http.NewRequest(e.Method, x.expand(e.URL, nil), strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if len(e.query) > 0 {
		r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&"+x.encode(e.query), "&")
	}
	for _, h := range e.headers {
		r.Header.Add(x.expand(h.key, nil), x.expand(h.value, nil))
	}
	if host := r.Header.Get("Host"); host != "" {
		r.Host = host
	}
	if contentType != "" && r.Header.Get("Content-Type") == "" {
		r.Header.Set("Content-Type", contentType)
	}
	for _, c := range e.cookies {
		r.AddCookie(&http.Cookie{Name: x.expand(c.key, nil), Value: x.expand(c.value, nil)})
	}
	for _, user := range e.basicAuth {
		r.SetBasicAuth(x.expand(user.key, nil), x.expand(user.value, nil))
	}
	return r, nil
}

func (x *expander) body(e *Entry) (body, contentType string) {
	switch template, isTemplate := e.body.(string); {
	case len(e.parts) > 0:
		return x.multipart(e.parts)
	case len(e.form) > 0:
		return x.encode(e.form), "application/x-www-form-urlencoded"
	case isTemplate && e.contentType == jsonType:
		body = x.expand(template, escapeJSON)
	case isTemplate:
		body = x.expand(template, nil)
	default:
		body, _ = asText(e.body)
	}
	return body, e.contentType
}

// encode formats a query or a form, in the order of the file.
func (x *expander) encode(pairs []pair) string {
	var parts []string
	for _, p := range pairs {
		parts = append(parts, url.QueryEscape(x.expand(p.key, nil))+"="+url.QueryEscape(x.expand(p.value, nil)))
	}
	return strings.Join(parts, "&")
}

// multipart formats a form. None of its calls can fail: the boundary is valid, and the body is in memory.
func (x *expander) multipart(parts []part) (body, contentType string) {
	var b strings.Builder
	form := multipart.NewWriter(&b)
	_ = form.SetBoundary("gyre-3f9a61c07be24d58") // A request that is resent must be the same.
	for _, p := range parts {
		if p.contentType == "" {
			_ = form.WriteField(x.expand(p.key, nil), x.expand(p.value, nil))
			continue
		}
		w, _ := form.CreatePart(textproto.MIMEHeader{
			"Content-Disposition": {multipart.FileContentDisposition(x.expand(p.key, nil), p.value)},
			"Content-Type":        {x.expand(p.contentType, nil)},
		})
		_, _ = w.Write(p.data)
	}
	_ = form.Close()
	return b.String(), form.FormDataContentType()
}

// A Response is a response whose body has been read.
type Response struct {
	*http.Response
	Text     string
	Duration time.Duration // only for an entry that is timed

	encoding    string // of Text, if that could not be undone
	unsupported string // the mismatch if an entry cannot be checked, for want of an encoding or a charset

	json              any
	isDecoded, isJSON bool
}

const maxResponseSize = 64 << 20

// ReadResponse reads the body of a response, and decompresses it.
func ReadResponse(response *http.Response) (r *Response, err error) {
	r = &Response{Response: response}
	for _, encoding := range response.TransferEncoding { // Package http has taken it from the headers.
		response.Header.Add("Transfer-Encoding", encoding)
	}
	var body io.Reader = response.Body
	switch encoding := strings.ToLower(response.Header.Get("Content-Encoding")); encoding {
	case "", "identity":
	case "gzip":
		body, err = gzip.NewReader(body)
	case "deflate":
		body, err = zlib.NewReader(body)
	default:
		r.encoding = encoding
	}
	if err != nil {
		if errors.Is(err, io.EOF) || response.Body == http.NoBody { // as after HEAD
			return r, nil
		}
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(body, maxResponseSize+1))
	if len(data) > maxResponseSize {
		return nil, fmt.Errorf("its body is over the limit of %d MiB", maxResponseSize>>20)
	}
	r.Text = string(data)
	return r, err
}

// noteComparison notes that the result of a query is compared with a text. Gyre decodes no charsets, so beyond ASCII
// that works only if the body is UTF-8.
func (r *Response) noteComparison(q query, text string) {
	isASCII := !strings.ContainsFunc(text, func(c rune) bool { return c > unicode.MaxASCII })
	if isASCII || !slices.Contains([]string{"body", "jsonpath", "regex"}, q.kind) {
		return
	}
	_, parameters, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if charset := strings.ToLower(parameters["charset"]); !slices.Contains([]string{"", "utf-8", "utf8"}, charset) {
		r.unsupported = "another charset: " + charset + " is not supported (have utf-8)"
	}
}

// A Match says how a response fits its entry.
type Match struct {
	HasStatus bool   // the status is one that the entry expects
	Mismatch  string // the first expectation that fails; empty if all hold
	Captured  Vars   // nil if there is a mismatch
}

// Check compares a response with what the entry expects.
func (e *Entry) Check(r *Response, vars Vars) Match {
	m := e.check(r, vars)
	if r.unsupported != "" {
		return Match{Mismatch: r.unsupported}
	}
	return m
}

func (e *Entry) check(r *Response, vars Vars) Match {
	for _, a := range e.asserts {
		if a.isOfStatus() && !a.holds(r, vars) {
			return Match{Mismatch: a.text}
		}
	}
	vars, captured := maps.Clone(vars), Vars{}
	for _, c := range e.Captures {
		value, ok := c.query.eval(r, vars)
		if !ok && !c.isOptional {
			return Match{HasStatus: true, Mismatch: "a value for the capture " + c.Name}
		}
		vars[c.Name], captured[c.Name] = value, value
	}
	for _, a := range e.asserts {
		if !a.holds(r, vars) {
			return Match{HasStatus: true, Mismatch: a.text}
		}
	}
	return Match{HasStatus: true, Captured: captured}
}

// Expects reports whether the entry says which statuses it expects, and this is one of them.
func (e *Entry) Expects(status int) bool {
	r := &Response{Response: &http.Response{StatusCode: status}}
	excludes := func(a assert) bool { return a.isOfStatus() && !a.holds(r, nil) }
	return slices.ContainsFunc(e.asserts, assert.isOfStatus) && !slices.ContainsFunc(e.asserts, excludes)
}
