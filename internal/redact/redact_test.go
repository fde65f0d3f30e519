package redact

import (
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// masked has texts in which § stands for a credential.
var masked = []string{
	"GET / HTTP/1.1\r\nAuthorization: §\r\nAccept: */*\r\n", "X-Api-Key: §\r\n", "x-auth-token: §", "PRIVATE-TOKEN: §",
	"Set-Cookie: §\r\n", "X-Amz-Security-Token: §", "zt-session: §", "sent Authorization: §",
	"map[Accept:[*/*] X-Api-Key:[§]]", "map[Authorization:[§] Accept:[*/*]]", `http.Header{"X-Auth-Token":[]string{"§"}}`,
	"GET /orders?page=2&api_key=§&x=1", "/cb?access_token=§", "https://b/o?X-Amz-Signature=§", "/blob?sig=§",
	"/TestData/a?token=§", "authorization: §\n",
	"postgres://app:§@db/shop", "redis://:§@cache", "IDENTIFIED BY '§'", "app:§@tcp(db)/shop", "host=db password=§ user=app",
	"grant_type=password&client_secret=§", "env DB_PASSWORD=§ ./shop", "./shop --password § -v", "./shop --token=§",
	`{"user":"ann","password":"§"}`, `{"refreshToken": "§", "n": 1}`, `{"apiKey" : "§"}`, `{"password":"§`,
	"{User:ann Password:§}", "db:\n  secret: §\n", "<login><Password>§</Password></login>",
	"form-data; name=\"password\"\r\n\r\n§\r\n--b", "CREATE USER app PASSWORD '§'", "rejected Bearer § at once",
}

func TestCredentialsAreMaskedAlsoInQuotedText(t *testing.T) {
	quote := func(text string) string { return strings.ReplaceAll(strconv.Quote(text), `\u00a7`, "§") }
	for _, plain := range masked {
		for _, form := range []string{plain, quote(plain), quote(quote(plain))} {
			got, want := Text(strings.ReplaceAll(form, "§", "s3cr3t-Value")), strings.ReplaceAll(form, "§", Mask)
			// The quotes around a string that was cut off pass for its end, and may be masked with it.
			if cutOff := strings.HasSuffix(plain, `"§`); got != want && (!cutOff || strings.Contains(got, "s3cr3t")) {
				t.Errorf("got  %s\nwant %s", got, want)
			}
			if again := Text(got); again != got {
				t.Errorf("%s is masked again to %s", got, again)
			}
		}
	}
}

func TestWholeCredentialIsMasked(t *testing.T) {
	for text, want := range map[string]string{
		"Authorization: Basic YTpi\nHost: a":     "Authorization: ***\nHost: a",
		"Cookie: a=1; b=2":                       "Cookie: ***",
		`{"password":"a \"b\" c\\","n":1}`:       `{"password":"***","n":1}`,
		`"{\"password\":\"a \\\"b\\\"\",\"n\"}"`: `"{\"password\":\"***\",\"n\"}"`,
		"amqp://app:cut-of":                      "amqp://app:***",
		"password=1234":                          "password=***",
		"postgres://app:p@ss@db/shop":            "postgres://app:***@db/shop",
		"no session for [eyJhbGciOiJ9.e30.c2ln]": "no session for [***]",
		"-----BEGIN EC PRIVATE KEY-----\nMHc+\n-----END EC PRIVATE KEY-----": "-----BEGIN EC PRIVATE KEY-----***" +
			"-----END EC PRIVATE KEY-----",
	} {
		if got := Text(text); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestOtherTextStays(t *testing.T) {
	for _, text := range []string{
		"invalid token: expired", "the password is wrong", "write with token=34 after token=35", `{"fencing_token":"a7"}`,
		"/list?page_token=abc&key=k1", "PUT /keys/a", "GET http://n1:80", "http://n1:80/a@b", "the bearer of bad news", "token := next()",
		"if token == last {", "map[token]string", "operator creates secrets/db", "secretName: db",
		"get secrets/db-password: 404", "failed authorization: denied",
		"./shop --token --verbose", `{"token":null}`, "token>limit", "Idempotency-Key: 7a",
		"token=ctl1.2$34", "getToken: connection refused", "--- FAIL: TestLogin/password=empty", "-run '^TestLogin$/^token=abc$'",
	} {
		if got := Text(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestNoTextPanics(t *testing.T) {
	parts := []string{"token", "Cookie", "password", "--", "=", ": ", " ", `"`, `\`, "'", "[", "<", ">", "\n", "é", "://", "@", "a"}
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOf(rapid.SampledFrom(parts)).Draw(t, "parts"), "")
		if got := Text(text); got != text && !strings.Contains(got, Mask) {
			t.Errorf("%q became %q", text, got)
		}
	})
}

func TestValueCopiesWhatItMasks(t *testing.T) {
	type step struct{ Text string }
	type report struct {
		First, Same, Clean *step
		Facts              [][2]string
		ByName             map[string]any
		Nothing            any
		hidden             string
	}
	build := func(text string) *report {
		s := &step{text}
		return &report{s, s, &step{"a"}, [][2]string{{"a", text}}, map[string]any{"a": text, "b": nil}, nil, "token=a"}
	}
	original := build("token=abc")
	got := Value(original)
	exported := cmp.AllowUnexported(report{})
	if diff := cmp.Diff(build("token=***"), got, exported) + cmp.Diff(build("token=abc"), original, exported); diff != "" {
		t.Error(diff)
	}
	if got.First != got.Same || got.Clean != original.Clean {
		t.Error("pointers have lost their identity")
	}
}
