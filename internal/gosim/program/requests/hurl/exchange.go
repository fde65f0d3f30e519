package hurl

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Request returns the request of the entry, for which vars must lack nothing.
func (e *Entry) Request(vars Vars) (*http.Request, error) {
	body, contentType := vars.expand(e.body, nil), e.contentType
	if contentType == jsonType {
		body = vars.expand(e.body, escapeJSON)
	}
	if len(e.form) > 0 {
		body, contentType = vars.encode(e.form), "application/x-www-form-urlencoded"
	}
	r, err := http.NewRequest(e.Method, vars.expand(e.URL, nil), strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if len(e.query) > 0 {
		r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&"+vars.encode(e.query), "&")
	}
	for _, h := range e.headers {
		r.Header.Add(vars.expand(h.key, nil), vars.expand(h.value, nil))
	}
	if host := r.Header.Get("Host"); host != "" {
		r.Host = host
	}
	if contentType != "" && r.Header.Get("Content-Type") == "" {
		r.Header.Set("Content-Type", contentType)
	}
	for _, c := range e.cookies {
		r.AddCookie(&http.Cookie{Name: vars.expand(c.key, nil), Value: vars.expand(c.value, nil)})
	}
	for _, user := range e.basicAuth {
		r.SetBasicAuth(vars.expand(user.key, nil), vars.expand(user.value, nil))
	}
	return r, nil
}

func escapeJSON(text string) string {
	quoted, _ := json.Marshal(text)
	return string(quoted[1 : len(quoted)-1])
}

// encode formats a query or a form, in the order of the file.
func (vars Vars) encode(pairs []pair) string {
	var parts []string
	for _, p := range pairs {
		parts = append(parts, url.QueryEscape(vars.expand(p.key, nil))+"="+url.QueryEscape(vars.expand(p.value, nil)))
	}
	return strings.Join(parts, "&")
}

// A Response is a response whose body has been read.
type Response struct {
	*http.Response
	Text string
}

// A Match says how a response fits its entry.
type Match struct {
	HasStatus bool   // the status is one that the entry expects
	Mismatch  string // the first expectation that fails; empty if all hold
	Captured  Vars   // nil if there is a mismatch
}

// Check compares a response with what the entry expects.
func (e *Entry) Check(r *Response, vars Vars) Match {
	for _, a := range e.asserts {
		if a.isOfStatus() && !a.holds(r, vars) {
			return Match{Mismatch: a.text}
		}
	}
	vars, captured := maps.Clone(vars), Vars{}
	for _, c := range e.Captures {
		value, ok := c.query.eval(r, vars)
		if !ok {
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
