package client

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/testkit/check"
)

func TestCookiesFollowTheirPaths(t *testing.T) {
	sent := func(j jar, path string) string {
		for _, line := range []string{
			"a=1; Path=/admin", "a=2; Path=/", "b=3; Secure; Domain=example.com", "c=4", "c=; Max-Age=0",
			"d=5", "d=gone; Expires=Thu, 01 Jan 1970 00:00:01 GMT",
		} {
			c, err := http.ParseSetCookie(line)
			check.Must(t, err)
			j.store(c)
		}
		r := httptest.NewRequest(http.MethodGet, path, nil)
		j.addTo(r)
		return r.Header.Get("Cookie")
	}
	check.Equal(t, "below the path", sent(jar{}, "/admin/x"), "a=1; a=2; b=3")
	check.Equal(t, "beside it", sent(jar{}, "/administer"), "a=2; b=3")
	check.Equal(t, "in the first model", sent(jar{ignoresPath: true}, "/admin/x"), "a=2; b=3; d=gone")
}

func TestLongConfigPassesThroughTheEnvironment(t *testing.T) {
	want := Config{Source: hurl.Source{Text: []byte(strings.Repeat("<\xff", maxEnvLength))}, ID: 7}
	for _, variable := range want.Env() {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	got, err := configFromEnv()
	check.Must(t, err)
	check.Equal(t, "config", got, want)
}
