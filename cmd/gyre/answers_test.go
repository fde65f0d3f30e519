package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// TestRunAnswersForVersionsAndClients asks about versions and clients as their users do. A scenario is a name, or lines
// with semicolons between.
func TestRunAnswersForVersionsAndClients(t *testing.T) {
	const (
		one  = "cluster controllers=1 routers=1;"
		five = "cluster controllers=1 routers=5;sdk web via routers"
		lost = ";29m cut sdk1<->ctl1 for=2m;1h5m restart rtr1"
	)
	for i, c := range []struct {
		name, scenario, args string
		code                 int
		want                 string
	}{
		{"a race that matters", "two-dials", "run -a 1.6.12", exitInconclusive, "v1.6.12 has a race (B42, ziti#4196)"},
		{"a race is no certainty", "two-dials", "run -a 2.0.3 --json", exitInconclusive, `"status":"unknown","doubts":`},
		{"a race that is mended", "two-dials", "run -a 2.1.0-pre2", exitOK, "converges"},
		{"a race in the scenario's version", one + "service web on rtr1;version all 2.0.3;2m half-open rtr1->ctl1;" +
			"4m host db on rtr1", "run -a 1.0.0", exitInconclusive, "not known: v2.0.3 has a race"},
		{"a race of the SDK", "dead-session", "run -a 2.0.2", exitViolated, "sdk-golang has a race (B52)"},
		{"a login without OIDC", one + "sdk web via rtr1 client=c" + lost, "run -a 1.6.12", exitInconclusive, "has no OIDC"},
		{"older than the model", one + "service web on rtr1;0s retire web on rtr1", "run -a 0.30.4 --json",
			exitInconclusive, "is older"},
		{"a dead channel", one + "service web on rtr1;2m half-open ctl1->rtr1", "run -a 2.0.3", exitViolated,
			"restart rtr1 (simulated: helps)"},
		{"a call", one + "sdk web via rtr1;2m call web at ctl1", "trace -a 2.0.3 --from 2m", exitOK, "op-done ok"},
		{"a call over a dead line", one + "sdk web via rtr1;1m cut sdk1<->rtr1 for=5m;2m call web at ctl1",
			"trace -a 2.0.3 --from 2m5s --to 2m6s", exitOK, "op-done timeout"},
		{"three routers", five + " client=ziti-edge-tunnel", "run -a 2.0.3", exitOK, " 3 creates and no deletes"},
		{"zrok at one", five + " client=zrok", "run -a 2.0.3", exitOK, " 1 create and no deletes"},
		{"old zrok at all", five + " client=zrok-0.4.0", "run -a 2.0.3", exitOK, " 5 creates and no deletes"},
		{"Python has the C SDK", one + "sdk web via rtr1 client=ziti-sdk-py-1.7.0" + lost, "run -a 2.0.3", exitViolated,
			"(ziti-sdk-c#1117)"},
		{"a fault that nothing heals", one + "sdk web via rtr1 client=jvm;40m restart rtr1", "run -a 1.6.12 --json",
			exitViolated, "(ziti-sdk-jvm#805). Without that"},
		{"signed sessions", "ziti-4018", "run -a 1.7.0 --events 20000", exitViolated,
			"keeps repeating requests v1.7.0, with rtr1 at 1.2.2"},
		{"a bug that only the model has", "left-behind", "run -a 1.3.3", exitViolated, "v1.3.3 may do better"},
		{"a program notices a dead channel", one + "sdk web via rtr1;5m half-open rtr1->sdk1", "run -a 2.0.3", exitOK,
			" 2 creates and 1 delete"},
		{"zrok leaves a silent router", five + " client=zrok;5m cut sdk1<->rtr1 for=20m", "trace -a 2.0.3 --from 5m --to 6m",
			exitOK, "create rtr2#s1"},
		{"a failure that nothing explains", one + "service web on rtr1;18h restart ctl1", "run -a 1.6.14", exitInconclusive,
			"(ziti#3769), and the cause is unknown"},
		{"a refused renewal does not hang", one + "sdk web via rtr1 client=ziti-sdk-c-1.18.4;29m crash ctl1 for=2m;" +
			"1h5m restart rtr1", "run -a 2.0.3", exitOK, "converges"},
		{"zrok stays where it went", five + " client=zrok;5m crash rtr1 for=2m", "run -a 2.0.3", exitOK, " 2 creates"},
		{"a restored database", "ziti-3021", "run -a 1.6.12", exitViolated, "wipe rtr1 (simulated: helps)"},
		{"an empty endpoints file", one + "service web on rtr1;version all 1.2.2;1m upgrade ctl1,rtr1 1.3.1;" +
			"5m upgrade ctl1 1.3.2;6m restart rtr1", "run", exitViolated, "no control channel"},
		{"a report without a cause", one + "sdk web via rtr1 client=ziti-edge-tunnel-1.11.1", "run -a 2.0.0", exitInconclusive,
			"/t/5711). The cause is unknown"},
	} {
		if i%3 != 0 && !longtest.On() {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			if strings.Contains(c.scenario, ";") {
				text := "# mine: " + c.name + ".\n\n" + strings.ReplaceAll(c.scenario, ";", "\n") + "\nsettle 45m\n"
				c.scenario = filepath.Join(t.TempDir(), "mine.txt")
				if err := os.WriteFile(c.scenario, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			stdout, stderr, code := gyreRun(t, append(strings.Fields(c.args), c.scenario)...)
			if code != c.code || !strings.Contains(strings.Join(strings.Fields(stdout), " "), c.want) {
				t.Errorf("exit code %d, want %d and %q\n%s%s", code, c.code, c.want, stdout, stderr)
			}
		})
	}
}
