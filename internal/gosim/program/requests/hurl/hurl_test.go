package hurl

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func TestMistakesNameTheirLine(t *testing.T) {
	const mistyped = `f:1: this comment looks like a role: write "# gyre: `
	const get, write = "GET {{service}}/a\n", "# gyre: write a\nPOST {{service}}/a\nHTTP 201\n"
	for text, want := range map[string]string{
		"":                                "f:1: no request",
		"Accept: x":                       "f:1: expected a request",
		"GET /a":                          "f:1: the URL must begin",
		get + "[Options]\nretry: 3":       "f:3: the option retry is not supported",
		get + "[Asserts]":                 "f:2: [Asserts] must follow a status",
		get + "file,a.txt;":               "f:2: there is no file a.txt",
		get + "base64,aGk\nHTTP 200":      "f:2: the base64 body lacks",
		get + "a b":                       "f:2: expected NAME: VALUE",
		get + "<a>\n</b>":                 "f:2: invalid XML",
		get + "HTTP/2 200":                "f:2: HTTP/2 is not supported",
		get + "```graphql":                `f:2: a body of the kind "graphql"`,
		strings.Repeat(get, maxEntries+1): "f:1001: a file may have at most",
		write + "[Asserts]\nduration < 5": "f:5: the query duration is not supported in an entry with a role",
		get + "HTTP *\n[Captures]\na: body redact":                        "f:4: redact is not supported",
		get + "HTTP *\n[Asserts]\nbody daysAfterNow > 1":                  `f:4: the filter "daysAfterNow"`,
		get + "{\n\"a\": 1,\n}":                                           "f:2: invalid JSON",
		get + "{\n\"a\": {{b}}\n}":                                        `f:3: no earlier entry captures "b"`,
		get + "```\ntext":                                                 "f:2: the text lacks its closing",
		get + "{}\nAccept: x":                                             "f:3: the body must come last",
		get + "X: {{claimant}}":                                           `f:2: no earlier entry captures "claimant"`,
		get + "HTTP OK":                                                   "f:2: write one status",
		get + "HTTP *\n[Asserts]\nxpath \"a\" exists":                     `f:4: the query "xpath" is not supported`,
		get + "HTTP *\n[Asserts]\nbody isDate":                            `f:4: the predicate "isDate" is not supported`,
		get + "HTTP *\n[Asserts]\nbody matches /(/":                       "f:4: error parsing regexp",
		get + "HTTP *\n[Captures]\na: jsonpath \"$[1:\"":                  "f:4: the JSONPath",
		get + "HTTP *\n[Captures]\na: body htmlEscape":                    `f:4: the filter "htmlEscape"`,
		get + "HTTP *\n[Captures]\nunique: body":                          "f:4: a capture cannot have the name",
		get + "# gyre: login":                                             "f:2: no request follows",
		"# gyre: wirte a\n" + get:                                         `f:1: bad role "wirte"`,
		"#\u00a0gyre:\u00a0claim 1\n" + get:                               "f:1: claim:",
		"# gyre claim 3\n" + get:                                          mistyped + `claim 3"`,
		"## Gyre; wirte a\n" + get:                                        mistyped + `write a"`,
		"# gyer: read a within=1s\n" + get:                                "f:1: this comment looks like a role",
		"# @gyre：login\n" + get:                                           "f:1: this comment looks like a role",
		"# gyre-claim three\n" + get:                                      "f:1: this comment looks like a role",
		"GET {{service}} # gyre: claim 3":                                 "f:1: a role must have a line of its own",
		"# gyre: claim 1\n" + get:                                         "f:1: claim:",
		"# gyre: read a idempotent\n" + get:                               "f:1: read has no option",
		"# gyre: write a\n" + get + "HTTP *":                              "f:2: the write needs the status",
		"# gyre: read a\n" + get + "HTTP 200":                             "f:2: no earlier entry has the role: write a",
		write + "# gyre: update a\n" + get:                                `f:4: bad role "update"`,
		write + "# gyre: update a b\n" + get + "HTTP 200":                 "f:5: an update must write {{value}}",
		write + "# gyre: update a b\nPUT {{service}}/{{value}}\nHTTP 200": "f:5: a read of a must capture",
		write + "# gyre: delete a\n" + get + "HTTP 200":                   "f:5: no entry has the role: read a",
		write + "# gyre: read a absent=500\n" + get:                       "f:4: bad absent=500",
		get + "X: {{value}}":                                              `f:2: no earlier entry captures "value"`,
		write + write:                                                     "f:5: an earlier entry writes a",
		write + "# gyre: list a\n" + get + "HTTP 200":                     "f:5: the list must capture",
		"GET {{service}}/{{a}}\nHTTP *\n[Captures]\na: body":              `f:1: no earlier entry captures "a"`,
	} {
		if _, err := Parse("f", text); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestProseAboutGyreIsNoRole(t *testing.T) {
	for _, comment := range []string{
		"# Gyre reads this file once a second", "# gyre init wrote this", "# Gyre's login", "#   # gyre: write thing",
		"# Gyre lists them.", "# gyre", "# Write a note",
	} {
		f, err := Parse("f", comment+"\nGET {{service}}")
		check.Must(t, err)
		check.Equal(t, comment, f.Entries[0].Role, Load)
	}
}

func TestRequestsFollowTheirEntries(t *testing.T) {
	for text, want := range map[string]string{
		"?a=1 # note\n[Query]\nb: {{unique}}":      `/?a=1&b=x%22y map[] `,
		"\nA: b\\#c # note\n[Cookies]\nid: 7":      `/ map[A:[b#c] Cookie:[id=7]] `,
		"\n[BasicAuth]\n{{client}}: pw":            `/ map[Authorization:[Basic bWU6cHc=]] `,
		"\n[FormParams]\nb: 1 2\na: {{ unique }}":  `/ map[Content-Type:[application/x-www-form-urlencoded]] b=1+2&a=x%22y`,
		"\n[\n\"#{{unique}}\"\n] # note\nHTTP 200": "/ map[Content-Type:[application/json]] [\n\"#x\\\"y\"\n]",
		"\n[Query]\na\\:b: caf\\u{e9}\\n":          `/?a%3Ab=caf%C3%A9%0A map[] `,
		"\n[Options]\nuser: me:pw":                 `/ map[Authorization:[Basic bWU6cHc=]] `,
		"\n<a>\n<b/>{{x}}</a>\nHTTP 200":           "/ map[Content-Type:[application/xml]] <a>\n<b/>{{x}}</a>",
		"\nbase64,aG\n kh\nIQ; # note\nHTTP 200":   "/ map[] hi!!",
		"\nbase64, aGk=;":                          "/ map[] hi",
		"\n\"a\"\nHTTP 200":                        `/ map[Content-Type:[application/json]] "a"`,
		"\n`a\\n{{unique}}`":                       "/ map[] a\nx\"y",
		"\nContent-Type: a/b\n```json\nGET x\n```": "/ map[Content-Type:[a/b]] GET x\n",
	} {
		f, err := Parse("f", "POST {{service}}/"+text)
		check.Must(t, err)
		r, err := f.Entries[0].Request(Vars{Service: "http://svc", Client: "me", Unique: `x"y`})
		check.Must(t, err)
		body, _ := io.ReadAll(r.Body)
		check.Equal(t, text, fmt.Sprintf("%s %v %s", r.URL.RequestURI(), r.Header, body), want)
	}
}

func TestAssertsHoldOrFail(t *testing.T) {
	response := &Response{
		Response: &http.Response{StatusCode: 200, Header: http.Header{
			"Set-Cookie": {"r=0", "s=1; Max-Age=5; Secure"}, "Location": {"/a/7"}, "Date": {"2026-01-01T00:00:00Z"},
		}},
		Text: `{"id": 9007199254740993, "none": [], "items": [{"n": "a", "k": {"v": 1}}, {"n": "b", "k": {"v": 2.0}}]}`,
	}
	// Each pair has an assert that holds, and one that fails.
	for _, pair := range [][2]string{
		{`status < 300`, `status > 200`},
		{`status >= 200`, `status != 200`},
		{`header "location" regex /(\d+)$/ == "7"`, `header "Other" != "7"`},
		{`cookie "s" == "1"`, `cookie "t" exists`},
		{`body contains "\"{{unique}}\""`, `body not contains "items"`},
		{`regex "\"n\": \"(.)\"" == "a"`, `body matches /^\[/`},
		{`jsonpath "$.id" == 9007199254740993`, `jsonpath "$.id" == 9007199254740992`},
		{`jsonpath "$.id" == {{id}}`, `jsonpath "$.id" == "{{id}}"`},
		{`jsonpath "$.items[*].n" contains "b"`, `jsonpath "$.items[*].n" includes "c"`},
		{`jsonpath "$.items[-1]['n']" startsWith "b"`, `jsonpath "$.items[2]" exists`},
		{`jsonpath "$..v" count == 2`, `jsonpath "$.id" count == 0`},
		{`jsonpath "$.none[*].n" isEmpty`, `jsonpath "$.other[*].n" isEmpty`},
		{`jsonpath "$.items[?(@.n == '{{unique}}')].k.v" == 2`, `jsonpath "$.items[?(@.k.v == 3)]" exists`},
		{`header "Set-Cookie" count == 2`, `header "Set-Cookie" not contains "s=1; Max-Age=5; Secure"`},
		{`header "Set-Cookie" regex /s=(.)/ toInt == 1`, `header "Location" split "/" last == 7`},
		{`cookie "s[Max-Age]" == 5`, `cookie "r[Secure]" exists`},
		{`header "Date" isIsoDate`, `header "Location" isUuid`},
		{`jsonpath "$.none" isList`, `jsonpath "$.none" isObject`},
		{`jsonpath "$.items[1].k.v" isFloat`, `jsonpath "$.items[1].k.v" isInteger`},
		{`jsonpath "$.items[?@.k.v == 2]" exists`, `jsonpath "$.items[?@.k.v == '1']" exists`},
		{`jsonpath "$[?count($.*) == 3]" exists`, `jsonpath "$.items[?length(@.n) > 1 || !@.k]" exists`},
		{`jsonpath "$.items[::-1].n" first == "b"`, `jsonpath "$.*" nth 1 isEmpty`},
		{`jsonpath "$.items.0.['n']" == "a"`, `jsonpath "$.no-such" exists`},
		{`jsonpath "$.items[?(@.n == b)].k.v" == 2`, `variable "id" toString startsWith "8"`},
		{`bytes startsWith hex,7b22;`, `md5 == hex,00;`},
		{`header "Other" not contains "a"`, `jsonpath "$.other" count not == 1`},
		{`jsonpath "$.none" not contains 1`, `jsonpath "$.id" not contains 1`},
		{`jsonpath "$.none[*]" not matches /a/`, `jsonpath "$.id" not matches /a/`},
		{`jsonpath "$.items[0].k" not isEmpty`, `jsonpath "$.id" not isEmpty`},
		{`jsonpath "$.id" not < 1`, `jsonpath "$.items" not < 1`},
		{`jsonpath "$..n" first == "a"`, `jsonpath "$..other" first exists`},
		{`jsonpath "$.other" not exists`, `jsonpath "$.id" isString`},
	} {
		for i, line := range pair {
			f, err := Parse("f", "GET {{service}}\nHTTP 200\n[Captures]\nid: jsonpath \"$.id\"\n[Asserts]\n"+line)
			check.Must(t, err)
			check.Equal(t, line, f.Entries[0].Check(response, Vars{Unique: "b"}).Mismatch, [...]string{"", line}[i])
		}
	}
}

func TestVariablesAndFunctionsFillARequest(t *testing.T) {
	f, err := Reader{}.Parse(Source{
		Text:      []byte("POST {{host}}/{{uid}}\n[Multipart]\na: {{newUuid}}\nb: {{newUuid}}\nc: file,d/e.txt;"),
		Variables: map[string]string{"host": "{{service}}", "uid": "x{{unique}}", "n": "7"},
		Files:     map[string][]byte{"d/e.txt": []byte("text")},
	})
	check.Must(t, err)
	check.Equal(t, "route", f.Entries[0].Route(), "POST /{uid}")
	send := func(nonce int) *http.Request {
		vars := Vars{Service: "http://svc", Unique: "1", Nonce: nonce}
		vars.Define(f.Variables)
		check.Equal(t, "7 is a number", is[string](vars["n"]), false)
		r, err := f.Entries[0].Request(vars)
		check.Must(t, err)
		return r
	}
	r := send(1)
	check.Equal(t, "URL", r.URL.String(), "http://svc/x1")
	_, file, err := r.FormFile("c")
	check.Must(t, err)
	check.Equal(t, "file", fmt.Sprintln(file.Filename, file.Header.Get("Content-Type"), file.Size), "e.txt text/plain 4\n")
	a := r.FormValue("a")
	if !uuidV4.MatchString(a) || a == r.FormValue("b") || a == send(2).FormValue("a") || a != send(1).FormValue("a") {
		t.Errorf("%s must be a UUID that recurs only if the request is resent", a)
	}
}

func TestResponsesAreDecompressedAndMayRepeatHeaders(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, "hi")
	check.Must(t, w.Close())
	f, err := Parse("f", "GET {{service}}\nHTTP 200\nVary: b\n`hi`")
	check.Must(t, err)
	for encoding, want := range map[string]string{"gzip": "", "identity": "the body", "br": "another Content-Encoding"} {
		r, err := ReadResponse(&http.Response{
			StatusCode: 200, Header: http.Header{"Content-Encoding": {encoding}, "Vary": {"a", "b"}},
			Body: io.NopCloser(bytes.NewReader(packed.Bytes())),
		})
		check.Must(t, err)
		got, _, _ := strings.Cut(f.Entries[0].Check(r, Vars{}).Mismatch, ":")
		check.Equal(t, encoding, got, want)
	}
}

func TestAssertsDoNotPassOnWhatTheyCannotRead(t *testing.T) {
	const latin1 = "text/plain; charset=ISO-8859-1"
	for _, c := range []struct{ contentType, body, assert, want string }{
		{latin1, "caf\xe9", `body not contains "café"`, "another charset: iso-8859-1 is not supported (have utf-8)"},
		{latin1, "caf\xe9", `body contains "caf"`, ""},
		{"text/plain; charset=UTF-8", "café", `body contains "café"`, ""},
		{"text/html", "<p>", `jsonpath "$.error" not exists`, `jsonpath "$.error" not exists`},
		{"text/html", "<p>", `header "Transfer-Encoding" == "chunked"`, ""},
	} {
		f, err := Parse("f", "GET {{service}}\nHTTP *\n[Asserts]\n"+c.assert)
		check.Must(t, err)
		r, err := ReadResponse(&http.Response{
			Header: http.Header{"Content-Type": {c.contentType}}, TransferEncoding: []string{"chunked"},
			Body: io.NopCloser(strings.NewReader(c.body)),
		})
		check.Must(t, err)
		check.Equal(t, c.assert, f.Entries[0].Check(r, Vars{}).Mismatch, c.want)
	}
}

func TestOnlySyntaxIsMadePlain(t *testing.T) {
	reader := Reader{Plain: func(line string) string { return strings.ReplaceAll(line, "\u00a0", " ") }}
	text := strings.ReplaceAll("PUT_{{service}}\nA_:_b_c\n[\n\"d_e\"]", "_", "\u00a0")
	f, err := reader.Parse(Source{Text: []byte(text)})
	check.Must(t, err)
	check.Equal(t, "text", strings.ReplaceAll(string(f.Text), "\u00a0", "_"), "PUT {{service}}\nA: b_c\n[\n\"d_e\"]")
}
