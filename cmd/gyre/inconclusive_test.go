package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestUnknownVersionOrClientIsInconclusive: what holds in a version or client that Gyre does not know is not known to
// hold.
func TestUnknownVersionOrClientIsInconclusive(t *testing.T) {
	scenario := func(client string) string {
		file := filepath.Join(t.TempDir(), "client.txt")
		text := "# client\n\ncluster controllers=1 routers=1\nsdk web via rtr1 client=" + client +
			"\nseed 1\n\n5m restart rtr1 down=20s\nsettle 45m\n"
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return file
	}
	for _, c := range []struct {
		scenario, version string
		code              int
		want              string
	}{
		{"testdata/quiet.txt", "2.0.3", exitOK, "converges  v2.0.3"},
		{"testdata/quiet.txt", "2.0.8", exitInconclusive, "Run as OpenZiti v2.0.3, it converges."},
		{"testdata/quiet.txt", "2.1.0", exitInconclusive, "not known: v2.1.0 is newer"},
		{scenario("sdk-golang-1.9.0"), "2.0.3", exitOK, "converges"},
		{scenario("sdk-golang-9.9.9"), "2.0.3", exitInconclusive, "sdk-golang-9.9.9 is newer"},
		{"sdk-golang-813", "1.6.8", exitViolated, "with sdk-golang-1.2.8 no-storm holds. sdk-golang-1.2.7 goes on binding"},
		{"ziti-2692", "2.0.3", exitViolated, "with all at 1.2.2 and an upgrade to 1.3.1"},
	} {
		stdout, _, code := gyreRun(t, "run", c.scenario, "-a", c.version)
		if code != c.code || !strings.Contains(strings.Join(strings.Fields(stdout), " "), strings.Join(strings.Fields(c.want), " ")) {
			t.Errorf("%s in %s: exit code %d, want %d and %q:\n%s", c.scenario, c.version, code, c.code, c.want, stdout)
		}
	}
}
