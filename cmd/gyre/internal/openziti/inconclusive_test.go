package openziti_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// TestUnknownVersionOrClientIsInconclusive: what holds in a version or client that Gyre does not know is not known to
// hold.
func TestUnknownVersionOrClientIsInconclusive(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the command many times")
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
		{"testdata/quiet.txt", "2.0.3", command.ExitOK, "converges  2.0.3"},
		{"testdata/quiet.txt", "2.0.10", command.ExitInconclusive, "Run as OpenZiti 2.0.9, it converges."},
		{"no-goodbye", "2.0.4", command.ExitOK, "converges  2.0.4"},
		{"testdata/quiet.txt", "2.1.0", command.ExitInconclusive, "unknown: 2.1.0 is newer"},
		{scenario("sdk-golang-1.9.0"), "2.0.3", command.ExitOK, "converges"},
		{scenario("sdk-golang-9.9.9"), "2.0.3", command.ExitInconclusive, "sdk-golang-9.9.9 is newer"},
		{"sdk-golang-813", "1.6.8", command.ExitViolated, "with sdk-golang-1.2.8 no-storm holds. sdk-golang-1.2.7 goes on binding"},
		{"ziti-2692", "2.0.3", command.ExitViolated, "with all at 1.2.2 and an upgrade to 1.3.1"},
	} {
		stdout, _, code := cmdtest.Run(t, "run", c.scenario, "-a", c.version)
		if code != c.code || !strings.Contains(strings.Join(strings.Fields(stdout), " "), strings.Join(strings.Fields(c.want), " ")) {
			t.Errorf("%s in %s: exit code %d, want %d and %q:\n%s", c.scenario, c.version, code, c.code, c.want, stdout)
		}
	}
}

// TestNoCommandPassesARouterThatExits asks each command that gives a verdict about a router that restarts in a loop.
func TestNoCommandPassesARouterThatExits(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the command many times")
	const scenario = "testdata/half-upgraded.txt"
	page := filepath.Join(t.TempDir(), "report.html")
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"run -a 1.3.2", command.ExitInconclusive, "restarts in a loop (ziti#2694)"},
		{"run -a 1.3.3", command.ExitOK, "converges 1.3.3"},
		{"run -a 1.3.2 --json", command.ExitInconclusive, `"status":"unknown"`},
		{"matrix -a 1.3.2,1.3.3 --seeds 1", command.ExitOK, "half-upgraded ? ."},
		{"sweep -a 1.3.2 --x latency=1ms,2ms --seeds 1 --json", command.ExitOK, `"unknown":1`},
		{"report -a 1.3.2 -o " + page, command.ExitOK, "written"},
	} {
		stdout, stderr, code := cmdtest.Run(t, append(strings.Fields(c.args), scenario)...)
		if code != c.code || !strings.Contains(strings.Join(strings.Fields(stdout), " "), c.want) {
			t.Errorf("gyre %s: exit code %d, want %d and %q:\n%s%s", c.args, code, c.code, c.want, stdout, stderr)
		}
	}
	if html, err := os.ReadFile(page); err != nil || !strings.Contains(string(html), "ziti#2694") {
		t.Errorf("the page does not name the report: %v", err)
	}
}
