package hurl

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func TestMistakesNameTheirLine(t *testing.T) {
	const get, write = "GET {{service}}/a\n", "# gyre: write a\nPOST {{service}}/a\nHTTP 201\n"
	for text, want := range map[string]string{
		"":                         "f:1: no request",
		"Accept: x":                "f:1: expected a request",
		"GET /a":                   "f:1: the URL must begin",
		get + "[Options]":          "f:2: [Options] is not supported",
		get + "[Asserts]":          "f:2: [Asserts] must follow a status",
		get + "file,a.txt;":        "f:2: expected NAME: VALUE",
		get + "{\n\"a\": 1,\n}":    "f:2: invalid JSON",
		get + "{\n\"a\": {{b}}\n}": `f:3: no earlier entry captures "b"`,
		get + "```\ntext":          "f:2: the text lacks its closing",
		get + "{}\nAccept: x":      "f:3: the body must come last",
		get + "X: {{claimant}}":    `f:2: no earlier entry captures "claimant"`,
		get + "HTTP OK":            "f:2: write one status",
		get + "HTTP *\n[Asserts]\nxpath \"a\" exists":        `f:4: the query "xpath" is not supported`,
		get + "HTTP *\n[Asserts]\nbody isUuid":               `f:4: "isUuid" is not supported`,
		get + "HTTP *\n[Asserts]\nbody matches /(/":          "f:4: error parsing regexp",
		get + "HTTP *\n[Captures]\na: jsonpath \"$[1:2]\"":   "f:4: the JSONPath",
		get + "HTTP *\n[Captures]\na: body urlDecode":        `f:4: the filter "urlDecode"`,
		get + "HTTP *\n[Captures]\nunique: body":             "f:4: a capture cannot have the name",
		get + "# gyre: login":                                "f:2: no request follows",
		"# gyre: wirte a\n" + get:                            `f:1: bad role "wirte"`,
		"#\u00a0gyre:\u00a0claim 1\n" + get:                  "f:1: claim:",
		"# gyre claim 3\n" + get:                             `f:1: this comment looks like a role: write "# gyre: claim 3"`,
		"## Gyre; wirte a\n" + get:                           `f:1: this comment looks like a role: write "# gyre: write a"`,
		"# gyer: read a within=1s\n" + get:                   "f:1: this comment looks like a role",
		"# @gyre：login\n" + get:                              "f:1: this comment looks like a role",
		"# gyre-claim three\n" + get:                         "f:1: this comment looks like a role",
		"GET {{service}} # gyre: claim 3":                    "f:1: a role must have a line of its own",
		"# gyre: claim 1\n" + get:                            "f:1: claim:",
		"# gyre: read a idempotent\n" + get:                  "f:1: read has no option",
		"# gyre: write a\n" + get + "HTTP *":                 "f:2: a write needs the status",
		"# gyre: read a\n" + get + "HTTP 200":                "f:2: no earlier entry has the role: write a",
		write + write:                                        "f:5: an earlier entry writes a",
		write + "# gyre: list a\n" + get + "HTTP 200":        "f:5: the list must capture",
		"GET {{service}}/{{a}}\nHTTP *\n[Captures]\na: body": `f:1: no earlier entry captures "a"`,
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
		Response: &http.Response{StatusCode: 200, Header: http.Header{"Set-Cookie": {"s=1"}, "Location": {"/a/7"}}},
		Text:     `{"id": 9007199254740993, "none": [], "items": [{"n": "a", "k": {"v": 1}}, {"n": "b", "k": {"v": 2.0}}]}`,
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
		{`jsonpath "$.other" not exists`, `jsonpath "$.id" isString`},
	} {
		for i, line := range pair {
			f, err := Parse("f", "GET {{service}}\nHTTP 200\n[Captures]\nid: jsonpath \"$.id\"\n[Asserts]\n"+line)
			check.Must(t, err)
			check.Equal(t, line, f.Entries[0].Check(response, Vars{Unique: "b"}).Mismatch, [...]string{"", line}[i])
		}
	}
}
