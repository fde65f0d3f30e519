package check

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/upstream/facts"
)

// A logEntry is what a program of OpenZiti hands to its logger.
type logEntry struct{ file, function, field, value, message string }

// logFormats has the formats of logrus, pfxlog and slog as OpenZiti's programs set them up.
var logFormats = map[string]func(e logEntry) string{
	"JSON": func(e logEntry) string {
		line, _ := json.Marshal(map[string]string{"file": e.file, "func": e.function, e.field: e.value, "level": "error",
			"msg": e.message, "time": "2026-09-01T09:00:10.000Z"})
		return string(line)
	},
	"text of logrus": func(e logEntry) string {
		return fmt.Sprintf(`time="2026-09-01T09:00:10Z" level=error msg=%q func=%q file=%q %s=%q`, e.message, e.function,
			e.file, e.field, e.value)
	},
	"text of slog": func(e logEntry) string {
		return fmt.Sprintf(`time=2026-09-01T09:00:10.000Z level=error msg=%q file=%s func=%s %s=%q`, e.message, e.file,
			e.function, e.field, e.value)
	},
	"console": func(e logEntry) string {
		return fmt.Sprintf("\x1b[34m[  12.345]\x1b[39m \x1b[31m  ERROR\x1b[39m \x1b[36m%s\x1b[39m: {%s=[%s]} %s",
			strings.TrimPrefix(e.function, "github.com/openziti/"), e.field, e.value, e.message)
	},
}

// checkLine returns the report on one line, without its line breaks, and the outcome.
func checkLine(t *testing.T, line string) (string, cli.Outcome) {
	var report strings.Builder
	outcome, _ := cli.OutcomeOf(Run(watched(t), Options{}, []string{"-"}, strings.NewReader(line+"\n"), &report, io.Discard))
	return strings.Join(strings.Fields(report.String()), " "), outcome
}

func TestEveryMessageOfARefusalIsExplainedInEveryFormat(t *testing.T) {
	longtest.BeforeMerge(t, "it checks a log for each message and format")
	up, err := facts.Read()
	if err != nil {
		t.Fatal(err)
	}
	required, err := up.Required()
	if err != nil || len(required) < 100 {
		t.Fatalf("%d messages were read from the sources: %v", len(required), err)
	}
	for _, l := range required {
		for name, format := range logFormats {
			line := format(logEntry{"hosted.go:1", "github.com/openziti/ziti/" + l.Function, "terminatorId", "t1", l.Message()})
			if report, outcome := checkLine(t, line); outcome == cli.BadUsage || !strings.Contains(report, " workaround ") {
				t.Errorf("in %s, %s is not explained: %s", name, line, report)
			}
		}
	}
}

func TestReasonOfARefusalDecidesItsExplanation(t *testing.T) {
	const (
		oldSDK     = "github.com/openziti/sdk-golang@v0.20.100/ziti/ziti.go:1200"
		newSDK     = "github.com/openziti/sdk-golang/v2@v2.0.0-pre4/ziti/ziti.go:2400"
		session    = "github.com/openziti/sdk-golang/ziti.(*ContextImpl).createSession"
		controller = "github.com/openziti/ziti/v2/controller/handler_edge_ctrl.(*baseRequestHandler).returnError"
		router     = "github.com/openziti/ziti/v2/router/xgress_edge.(*edgeClientConn)."
		noSession  = "failure creating Bind session to service orders"
		gone       = "unable to find resource. http status code: 404, msg: service with id Qw3rTy9Zx not found"
	)
	for _, c := range []struct {
		entry         logEntry
		want, wantNot string
	}{
		{logEntry{oldSDK, session, "error", gone, noSession}, "keeps the id of the old one", ""},
		{logEntry{oldSDK, session, "error", gone, noSession}, "service orders", ""},
		{logEntry{newSDK, session, "error", "error for request 1: NOT_FOUND: gone", noSession}, "The service was deleted, or", ""},
		{logEntry{newSDK, session, "error", "error for request 1: INVALID_POSTURE: no", noSession}, "posture check", "deleted"},
		{logEntry{newSDK, session, "error", "error for request 1: NO_EDGE_ROUTERS_AVAILABLE: no", noSession}, "No router is allowed", ""},
		{logEntry{newSDK, session, "error", "error for request 1: UNAUTHORIZED: no", noSession}, "login of the program has ended", ""},
		{logEntry{newSDK, session, "error", "dial tcp 10.0.0.1:1280: i/o timeout", noSession}, "did not reach a controller", ""},
		{logEntry{newSDK, session, "error", "api session not found", noSession}, "got no session", "deleted"},
		{logEntry{newSDK, session, "error", gone, "failure creating Dial session to service orders"}, "", "cannot host"},
		{logEntry{"common.go:1", controller, "operation", "tunnel.create.terminator", "service not found"}, "no such service", ""},
		{logEntry{"common.go:1", controller, "operation", "create.circuit", "service not found"}, "", "terminator, because"},
		{logEntry{"common.go:1", controller, "error", "service s1 has no terminators", "responded with error"}, "s1", "does not take"},
		{logEntry{"listener.go:1", router + "processBind", "connId", "1", "no policies provide access"}, "does not let a program host", ""},
		{logEntry{"listener.go:1", router + "processConnect", "error", "no policies provide access", "access denied"}, "", "program host"},
		{logEntry{"listener.go:1", router + "processBind", "connId", "1", "rejecting bind, invalid session type. expected Bind, got Dial"},
			"a session for calling", "session has ended"},
		{logEntry{"servicepoll.go:1", router, "error", "tunneling not enabled", "xgress_edge_tunnel unable to authenticate to controller. exiting"},
			"exited at its start", ""},
		{logEntry{newSDK, session, "a", "b", "panic: could not get identity during run"}, "instance name", ""},
		{logEntry{"factory_wrapper.go:1", router, "a", "b", "controller no longer supports the router data model, restarting"}, "ziti#2694", ""},
	} {
		for name, format := range logFormats {
			report, _ := checkLine(t, format(c.entry))
			if !strings.Contains(report, c.want) || c.wantNot != "" && strings.Contains(report, c.wantNot) {
				t.Errorf("%+v in %s: want %q and not %q: %s", c.entry, name, c.want, c.wantNot, report)
			}
		}
	}

	report, outcome := checkLine(t, logFormats["JSON"](logEntry{newSDK, session, "error", gone, noSession}))
	if outcome != cli.Inconclusive || !strings.Contains(report, "It is not sdk-golang#238, which v2.0.0-pre4 does not have") {
		t.Errorf("the version of the SDK does not rule its old bug out: %v: %s", outcome, report)
	}
}

func TestMessagesOfTheNewestVersionsHaveTheirOwnExplanations(t *testing.T) {
	const function = "github.com/openziti/ziti/v2/router/xgress_edge.(*dialer).Dial"
	for _, c := range []struct{ field, value, message, want string }{
		{"serviceId", "s1", "edge router does not have bind access to service", "no policy that lets the router host"},
		{"serviceId", "s1", "edge router does not have dial access to service", "no service policy of type Dial"},
		{"routerId", "r1", "edge router identity is disabled", "identity of a router is disabled"},
		{"terminatorId", "t1", "identity r1 is disabled", "identity of a router is disabled"},
		{"error", "bad wire format", "error unmarshalling remove terminators v2 response", "request to delete"},
		{"a", "b", "failed to send remove terminators v2 request, channel too busy", "could not delete terminators"},
		{"terminator", "t1", "terminator update failed, re-creating terminator", "in a create with the same id"},
		{"terminator", "t1", "terminator update failed", "by the old ones"},
		{"a", "b", "could not renew the API Session Certificate, retrying in 5s", "could not renew the certificate"},
		{"error", "host for terminator 't1' has closed its connection", "failed to dial", "avoids the terminator"},
		{"error", "tunnel terminator for destination t1 is being removed", "failed to dial", "avoids the terminator"},
		{"error", "tunnel terminator for destination t1 not found", "failed to dial", "deletes it after the call"},
		{"a", "b", "no heartbeat response from controller since reconnecting, closing control channel", "Nothing has passed"},
		{"sessionType", "Bind", "access and service tokens do not match", "belongs to another identity"},
	} {
		for name, format := range logFormats {
			report, _ := checkLine(t, format(logEntry{"dialer.go:1", function, c.field, c.value, c.message}))
			if !strings.Contains(report, c.want) {
				t.Errorf("%+v in %s: %s", c, name, report)
			}
		}
	}
}

// Since 8415a7dbf, lines have the fields of a session in place of its token. Among them are times, which must not be
// taken for that of the line, and ids, which relate an unknown error to a message.
func TestFieldsOfASessionRelateLines(t *testing.T) {
	fields := func(session string) map[string]string {
		return map[string]string{
			"apiSessionExpiresAt": "2027-03-01T00:00:00Z", "apiSessionType": "JWT", "serviceSessionType": "JWT",
			"sessionId": session, "sessionIssuedAt": "2026-01-01T00:00:00Z", "sessionType": "Bind",
		}
	}
	formats := map[string]func(minute int, session, message string) string{
		"JSON": func(minute int, session, message string) string {
			entry := fields(session)
			entry["func"], entry["level"], entry["msg"] = "github.com/openziti/ziti/v2/router.f", "error", message
			entry["time"] = fmt.Sprintf("2026-12-01T09:%02d:00.000Z", minute)
			line, _ := json.Marshal(entry)
			return string(line) + "\n"
		},
		"console": func(minute int, session, message string) string {
			text, entry := "", fields(session)
			for _, name := range slices.Sorted(maps.Keys(entry)) {
				text += " " + name + "=[" + entry[name] + "]"
			}
			return errorAt(float64(60*minute), "ziti/v2/router.f: {"+text[1:]+"} "+message)
		},
	}
	for name, line := range formats {
		for session, want := range map[string]bool{"s-one": true, "s-two": false} {
			log := line(1, session, "the vault is sealed") + line(31, "s-one", "invalid session")
			report, _ := checkFiles(t, Options{}, log)
			if got := strings.HasPrefix(report, suspectsHead+" the vault is sealed a.log:1"); got != want {
				t.Errorf("in %s, after an error in %s: %s", name, session, report)
			}
		}
	}
}
