package program

import (
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestClientsAreStoppedBeforeACheckCommand(t *testing.T) {
	const check, client = "expect succeeds ./check\n", "client c runs ./kv\n"
	for _, c := range []struct{ name, lines, script, told, trace, end string }{
		{"obedient", client + check, "3s c exit status 0", "1s c signal 15", "", "4s"},
		{"stubborn", client + check, "", "1s c signal 15", "11s c crash", "12s"},
		{"finished", client + check, "1s c exit status 0", "", "", "1s"},
		{"between two starts", "client c every 1m runs ./kv\n" + check, "1s c exit status 0; 2s a | done", "", "", "3s"},
		{"periodic server", "host b every 1m runs ./kv\n" + check, "", "", "", "1s"},
		{"no check", client + "expect never x\n", "", "", "", "1s"},
		{"running test", client + "test t runs ./t\n" + check, "", "", "", "1s"},
		{"earlier release", client + "clock stands\n" + check, "", "", "", "1s"},
	} {
		w := newStubWorld(t, "host a runs ./kv\n"+c.lines+"settle 1s")
		w.script(c.script)
		w.advance("1s")
		if err := w.StopClients(); err != nil || w.Now() != programtest.TimeOf(c.end) {
			t.Errorf("%s: the check begins at %s, want %s; error %v", c.name, w.Now(), c.end, err)
		}
		programtest.WantList(t, c.name, w.received, c.told)
		programtest.WantList(t, c.name, w.trace, c.trace)
	}
}

func TestStoppedClientDoesNotStartAgain(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers+"expect succeeds ./check")
	server, client := w.host("a").proc, w.host("c").proc
	client.restartPeriod = 1
	if client.mustStayDown() {
		t.Error("the client must stay down before the final checks")
	}
	if err := w.StopClients(); err != nil {
		t.Fatal(err)
	}
	if client.restartPeriod != 0 || !client.mustStayDown() || server.mustStayDown() {
		t.Errorf("the client restarts every %s; staying down: client %t, server %t", client.restartPeriod,
			client.mustStayDown(), server.mustStayDown())
	}
}

func TestPureClientServesNothing(t *testing.T) {
	const udp = 1 << 17
	for _, c := range []struct {
		name   string
		change func(h *host)
		want   bool
	}{
		{"client", func(*host) {}, true},
		{"server", func(h *host) { h.group.Client = false }, false},
		{"test", func(h *host) { h.group.Test = true }, false},
		{"check command", func(h *host) { h.check = &scenario.Expectation{} }, false},
		{"child process", func(h *host) { h.machine = &host{} }, false},
		{"closed listener", func(h *host) { h.proc.ports[80] = false }, true},
		{"ephemeral TCP listener", func(h *host) { h.proc.ports[firstEphemeralPort] = true }, false},
		{"ephemeral UDP port", func(h *host) { h.proc.ports[udp|firstEphemeralPort] = true }, true},
		{"fixed UDP port", func(h *host) { h.proc.ports[udp|(firstEphemeralPort-1)] = true }, false},
	} {
		h := newStubWorld(t, programtest.TwoServers).host("c")
		if c.change(h); h.isPureClient() != c.want {
			t.Errorf("%s: isPureClient is %t", c.name, !c.want)
		}
	}
}
