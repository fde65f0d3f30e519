package check

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPastesAreExplainedAsFarAsTheEvidenceGoes(t *testing.T) {
	const (
		unreachedRouter = "[  15.800] ERROR sdk-golang/ziti.(*ContextImpl).connectEdgeRouter: dial tcp 192.0.2.7:3022: i/o timeout\n"
		noTerminators   = "[  76.000] ERROR ziti/controller.x: {error=[service web has no terminators]} responded with error\n"
		noneOnline      = "[  76.000] ERROR ziti/controller.x: {error=[service web has no online terminators]} responded with error\n"
		noController    = "[  20.000] ERROR ziti/router/env.x: {error=[connection refused]} unable to connect controller\n"
		shortPanic      = "panic: runtime error: invalid memory address\n\nxgress_edge_tunnel_v2.(*HostedServiceRegistry).Inspect(0x0, ...)\n"
		unknown         = "unknown to Gyre, and may or may not matter: "
	)
	malformed := func(day string) string {
		return `{"file":"ziti/router/x.go","level":"warning","error":"token is malformed","time":"` + day + `T10:00:00Z"}` + "\n"
	}
	routerStart := func(version string) string {
		return "[   0.100] INFO ziti/run.x: {version=[" + version + "]} starting ziti router\n"
	}
	const leaderless = "[   9.000] WARNING ziti/controller/raft.x: cluster running without leader\n"
	controllerStart := func(version string) string {
		return "[   0.100] INFO ziti/run.x: {version=[" + version + "]} starting ziti-controller\n"
	}
	for _, c := range []struct{ name, log, want, wantNot string }{
		{"an unknown error", "error creating server: no default handlers\n", unknown + "error creating server", "not a line"},
		{"an unknown warning", "[ 1.000] WARNING ziti/router/link.x: {key=[a]} link already present\n", unknown + "link already", ""},
		{"errors come first", "[ 1.000] INFO ziti/x: {a=[b]} hello\n[ 2.000] ERROR ziti/x: it broke\n", unknown + "it broke", ""},
		{"an unknown line beside a known one", leaderless + "dropped message 7\n", unknown + "dropped message 7", ""},
		{"a panic of some program", "panic: assignment to nil map\n\nmain.main()\n", unknown + "panic: assignment", "OpenZiti has"},
		{"a bare error", "dial failed: token is malformed\n", "If one of its programs wrote it: Something that", unknown},
		{"an error before the program's name", "invalid session\n[ 2.000] INFO ziti/x: hello\n", `says "invalid session"`, "does not name"},
		{"escape codes", "it failed \x1b]0;title\a\n", "it failed", "\x1b"},

		{"a cause that is certain", leaderless, "A controller knew of no leader", "known cause"},
		{"a cause that is not", "[ 1.000] ERROR ziti/x: tunneling not enabled\n", "One known cause fits, and there may be others", ""},
		{"a refused login", "[ 1.000] ERROR ziti-sdk:oidc.c:1 x() INVALID_AUTH\n", "The identity was enrolled a moment ago", ""},
		{"a log after the bug came", malformed("2026-04-08"), "The controllers were upgraded", "It is not"},
		{"a log before the bug came", malformed("2024-04-08"), "It is not ziti#4145, which came on", "were upgraded"},
		{"a router with the bug", routerStart("v1.6.19") + shortPanic, "router-ert-terminators does (ziti#4114)", "It is not"},
		{"a router without it", routerStart("v1.6.20") + shortPanic, "which v1.6.20 does not have. Its cause is not known", "Somebody"},

		{"a missing terminator and its cause", unreachedRouter + noTerminators,
			"web, likely cause, if this concerns its host: The program did not reach one of its routers", "policy-advisor"},
		{"a message that came too late", noTerminators + strings.Replace(unreachedRouter, "  15", " 390", 1),
			"web, likely cause: No router and no program", ""},
		{"a message about calls", "[ 1.000] ERROR ziti/x: port 9 is not in allowed port ranges\n" + noTerminators,
			"web, likely cause: No router and no program", ""},
		{"an offline router and its cause", unreachedRouter + noController + noneOnline,
			"if this concerns its host: The router could not connect to a controller", ""},
		{"a cause and its consequence", unreachedRouter + "[  20.000] ERROR ziti/x: timed out waiting for 1 listeners to be " +
			"established, only had 0\n", `That may be why it also says "listeners to be established`, "does not say why"},
		{"a panic and its cause", shortPanic, `That may be why it also says "panic: runtime error`, "update it."},

		{"advice for an unknown version", leaderless, "caution ziti agent cluster list crashes a controller", ""},
		{"advice for a version that it harms", controllerStart("v1.1.2") + leaderless, "this log's version, v1.1.2, does that", ""},
		{"advice for a safe version", controllerStart("v1.1.3") + leaderless, "ziti agent cluster list", "caution"},
	} {
		var out strings.Builder
		_ = Run(watched(t), Options{}, []string{"-"}, strings.NewReader(c.log), &out, &out) // cmd/gyre tests the exit codes
		text := strings.Join(strings.Fields(out.String()), " ")
		if !strings.Contains(text, c.want) || c.wantNot != "" && strings.Contains(text, c.wantNot) {
			t.Errorf("%s: want %q and not %q in\n%s", c.name, c.want, c.wantNot, &out)
		}
	}
}

func TestAnonymousOutputQuotesNoLine(t *testing.T) {
	for _, log := range []string{"failed to reach secret\n", "panic: secret\nziti/x.y()\nsecret.go:1\n"} {
		for _, asJSON := range []bool{false, true} {
			var out strings.Builder
			err := Run(watched(t), Options{Anonymous: true, JSON: asJSON}, []string{"-"}, strings.NewReader(log), &out, &out)
			if strings.Contains(out.String(), "secret") {
				t.Errorf("%v\n%s", err, &out)
			}
		}
	}
}

func TestUnknownLinesOfAllFilesAreLimitedUnlessAllAreWanted(t *testing.T) {
	const files = unknownLinesMax + 2
	dir := t.TempDir()
	var paths []string
	for i := range files {
		path := filepath.Join(dir, fmt.Sprint(i, ".log"))
		if err := os.WriteFile(path, fmt.Appendf(nil, "[ 2.000] ERROR ziti/x: widget %d broke\n", i), 0o644); err != nil {
			t.Fatal(err)
		}
		paths = append(paths, path)
	}
	for all, want := range map[bool]int{false: unknownLinesMax, true: files} {
		var out strings.Builder
		_ = Run(watched(t), Options{All: all}, paths, nil, &out, &out) // cmd/gyre tests the exit codes
		if got := strings.Count(out.String(), "widget"); got != want {
			t.Errorf("all %t: got %d quoted lines, want %d, in\n%s", all, got, want, &out)
		}
	}
}
