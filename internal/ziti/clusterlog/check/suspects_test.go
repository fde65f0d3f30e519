package check

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/cli"
)

// errorAt returns a line of the console format with the level of an error, logged so many seconds after the start.
func errorAt(seconds float64, text string) string {
	return fmt.Sprintf("[%8.3f]   ERROR %s\n", seconds, text)
}

// checkFiles writes logs to a.log, b.log and so on in a new working directory, and checks that directory.
func checkFiles(t *testing.T, o Options, logs ...string) (string, cli.Outcome) {
	t.Helper()
	t.Chdir(t.TempDir())
	for i, log := range logs {
		if err := os.WriteFile(fmt.Sprintf("%c.log", 'a'+i), []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	var report strings.Builder
	outcome, _ := cli.OutcomeOf(Run(watched(t), o, []string{"."}, nil, &report, io.Discard))
	return strings.Join(strings.Fields(report.String()), " "), outcome
}

const (
	noLogin      = "channel/v2.Accept: {error=[no api session found for token [t]]} failure accepting channel edge"
	sealed       = "ziti/router/state.GetApiSession: {error=[the vault is sealed]} JWT validation failed"
	suspectsHead = "The cause is not known: errors that are unknown to Gyre could explain what follows."
)

func TestUnknownErrorComesFirstOnlyIfItCouldExplainTheSymptom(t *testing.T) {
	const (
		badSession = "ziti/router.bind: {connId=[7] terminatorId=[t7x]} invalid session"
		leaderless = "ziti/controller/raft.x: {terminatorId=[t7x]} cluster running without leader"
		refused    = "ziti/controller.x: {error=[service web has no terminators]} responded with error"
	)
	var noise, chance, regular string
	for i := range failuresBeyondTheFirst {
		noise += errorAt(float64(i)/10, fmt.Sprintf("ziti/router/metrics.send: report %d was dropped", i))
	}
	for i := range 6 {
		at := 1000 * float64(i+1)
		if i == 3 {
			chance += errorAt(at-1, "ziti/x.y: it broke")
		}
		if i >= 3 {
			regular += errorAt(at-1, "ziti/x.y: it broke")
		}
		chance, regular = chance+errorAt(at, noLogin), regular+errorAt(at, noLogin)
	}
	for _, c := range []struct {
		name  string
		logs  []string
		first string // the quote that the report begins with; empty if it begins with the answer
	}{
		{"a new reason", []string{errorAt(41, sealed) + errorAt(46, noLogin)},
			"JWT validation failed: the vault is sealed a.log:1, from ziti/router/state.GetApiSession"},
		{"about logins, minutes before", []string{errorAt(41, sealed) + errorAt(341, noLogin)}, "JWT"},
		{"about logins, long before", []string{errorAt(41, sealed) + errorAt(342, noLogin)}, ""},
		{"afterwards", []string{errorAt(41, noLogin) + errorAt(41, sealed)}, ""},
		{"anything just before", []string{errorAt(36, "ziti/x.y: it broke") + errorAt(46, noLogin)}, "it broke"},
		{"anything earlier", []string{errorAt(35, "ziti/x.y: it broke") + errorAt(46, noLogin)}, ""},
		{"metrics", []string{errorAt(45, "ziti/router/metrics.send: it broke") + errorAt(46, noLogin)}, ""},
		{"a link", []string{errorAt(45, "ziti/router/link.dial: it broke") + errorAt(46, noLogin)}, ""},
		{"another program", []string{errorAt(45, sealed), errorAt(46, noLogin)}, ""},
		{"a warning of the C SDK", []string{"(1)[ 1.000] WARN ziti-sdk:bind.c:9 new_cb() it broke\n" +
			"(1)[ 1.100] ERROR ziti-sdk:bind.c:12 x() invalid session\n"}, "it broke a.log:1, from ziti-sdk:bind.c:9 new_cb()"},
		{"routine", []string{"[  45.000] INFO ziti/x.y: no ERROR so far\n" + errorAt(46, noLogin)}, ""},
		{"bare lines", []string{"ziti says:\ncould not open the vault\nno api session found for token\n"}, "could not open"},
		{"a sentence", []string{"My ziti router fails with this error:\nno api session found for token\n"}, ""},

		{"the same connection", []string{errorAt(1, "ziti/metrics.x: {connId=[7]} it broke") + errorAt(3000, badSession)},
			"it broke"},
		{"the same connection, later", []string{errorAt(1, badSession) + errorAt(9, "ziti/x.y: {connId=[7]} it broke")},
			"it broke a.log:2"},
		{"another connection", []string{errorAt(1, "ziti/x.y: {connId=[8]} it broke") + errorAt(2, badSession)}, ""},
		{"the same number elsewhere", []string{errorAt(1, "ziti/x.y: {connId=[7]} it broke"), errorAt(2, badSession)}, ""},
		{"the same terminator elsewhere", []string{errorAt(2, badSession), errorAt(1, "ziti/x.y: {terminatorId=[t7x]} broke")},
			"broke b.log:1"},
		{"before a message that gives its cause", []string{errorAt(1, sealed) + errorAt(2, leaderless)}, ""},
		{"about the subject of such a message", []string{errorAt(1, "ziti/x.y: {terminatorId=[t7x]} it broke") +
			errorAt(2, leaderless)}, "it broke"},

		{"about a missing service", []string{errorAt(1, "ziti/x.y: {service=[web]} it broke") + errorAt(900, refused)}, "it broke"},
		{"about another service", []string{errorAt(899, "ziti/x.bind: {service=[mail]} it broke") + errorAt(900, refused)}, ""},

		{"late in a long log", []string{noise + errorAt(100, sealed) + errorAt(105, noLogin)}, "JWT"},
		{"once by chance", []string{chance}, ""},
		{"before half of the occurrences", []string{regular}, "it broke"},
	} {
		report, outcome := checkFiles(t, Options{}, c.logs...)
		guesses := strings.Contains(report, "restart the program") || strings.Contains(report, "likely cause")
		switch {
		case outcome == cli.BadUsage:
			t.Errorf("%s: no answer", c.name)
		case c.first == "" && strings.Contains(report, suspectsHead):
			t.Errorf("%s: the error is taken for a possible cause: %s", c.name, report)
		case c.first != "" && (!strings.HasPrefix(report, suspectsHead+" "+c.first) || guesses):
			t.Errorf("%s: want %q first, and no guess: %s", c.name, c.first, report)
		}
	}
}

// failuresBeyondTheFirst is more than the errors that a file keeps from its beginning.
const failuresBeyondTheFirst = 300

func TestOtherUnknownErrorsFollowTheAnswer(t *testing.T) {
	log := errorAt(40, "ziti/router/metrics.send: it broke") + errorAt(41, sealed) + errorAt(46, noLogin)
	report, _ := checkFiles(t, Options{}, log)
	const want = "Its cause is not known. workaround search OpenZiti's issues for the unknown error. --all lists the known " +
		"causes of this message. These lines are unknown to Gyre, and may or may not matter: it broke a.log:1, from " +
		"ziti/router/metrics.send A program's"
	if !strings.Contains(report, want) {
		t.Errorf("want %q in %s", want, report)
	}
	if report, _ = checkFiles(t, Options{All: true}, log); !strings.HasPrefix(report, suspectsHead) ||
		!strings.Contains(report, "The login of the program has ended") {
		t.Errorf("--all does not give the suspect and the known causes: %s", report)
	}
	for _, asJSON := range []bool{false, true} {
		report, _ = checkFiles(t, Options{Anonymous: true, JSON: asJSON}, log)
		if strings.Contains(report, "vault") || !strings.Contains(report, "Its cause is not known") {
			t.Errorf("anonymous: %s", report)
		}
	}
}

func TestSuspectsInJSON(t *testing.T) {
	report, _ := checkFiles(t, Options{JSON: true}, "\n"+errorAt(41, sealed)+errorAt(46, noLogin))
	var got summaryJSON
	if err := json.Unmarshal([]byte(report), &got); err != nil {
		t.Fatal(err)
	}
	want := []suspectJSON{{"JWT validation failed: the vault is sealed", "a.log", 2, "ziti/router/state.GetApiSession",
		[]string{"no api session found for token"}}}
	if diff := cmp.Diff(want, got.Suspects); diff != "" || got.Clues[0].Why != "Its cause is not known." {
		t.Errorf("%s\n%s", report, diff)
	}
}

func TestLogOfOpenZitiWithErrorsIsNeverBadUsage(t *testing.T) {
	routine := strings.Repeat("[ 1.000] INFO ziti/x: fine\n", 100)
	logs := []string{
		errorAt(1, "channel/v4.(*channelImpl).rxer: it broke"),
		errorAt(1, "ziti/x.y: it broke \xff"),
		routine + "(1)[ 2.000] WARN ziti-sdk:bind.c:9 new_cb() it broke\n",
		"ziti-edge-tunnel: failed, it broke\n",
	}
	for _, format := range logFormats {
		logs = append(logs, format(logEntry{"x.go:1", "github.com/openziti/ziti/x.y", "a", "b", "it broke"})+"\n")
	}
	for _, log := range logs {
		for _, o := range []Options{{}, {JSON: true}, {HTML: filepath.Join(t.TempDir(), "page.html")}} {
			report, outcome := checkFiles(t, o, log)
			if outcome != cli.Inconclusive || !strings.Contains(report, "it broke") ||
				!o.JSON && !strings.Contains(report, "the cause is not known") {
				t.Errorf("%q with %+v: outcome %v: %s", log, o, outcome, report)
			}
		}
	}
	for _, log := range []string{routine, errorAt(1, "postgres/x.y: it broke")} {
		if report, outcome := checkFiles(t, Options{}, log); outcome != cli.BadUsage {
			t.Errorf("%.60q: outcome %v: %s", log, outcome, report)
		}
	}
}

func TestProgramThatCannotLogInOrBindIsExplained(t *testing.T) {
	const (
		router     = "ziti/router/state.(*ManagerImpl).GetApiSession: "
		audience   = router + "provided a token with invalid audience '[native]', expected: openziti"
		unknownKey = router + "{error=[token is unverifiable: public key not found]} JWT validation failed"
		endedLogin = "The login of the program has ended"
	)
	lasting := ""
	for i := range 3 {
		lasting += errorAt(float64(600*i), unknownKey) + errorAt(float64(600*i+5), noLogin)
	}
	for _, c := range []struct{ version, log, want, wantNot string }{
		{"1.1.7", errorAt(1, audience) + errorAt(6, noLogin), "update the router to v1.1.10 or later", endedLogin},
		{"1.0.0", errorAt(1, audience), "ziti#2374, ziti#2584", "It is not"},
		{"1.1.10", errorAt(1, audience), "which v1.1.10 does not have. Its cause is not known", "update the router"},
		{"1.1.7", errorAt(1, strings.Replace(audience, "native", "shop", 1)), "no access token", "ziti#2374"},
		{"1.1.8", errorAt(1, "ziti-sdk:connect.c:1 x() reason=invalind audience, expected an instance of openziti, got [native]"),
			"ziti#2272", "It is not"},
		{"2.0.0", lasting, "restart the controller whose certificate is new", endedLogin},
		{"2.0.0", lasting, "That may be why it also says \"no api session", "has just started"},
		{"2.0.0", errorAt(1, unknownKey), "has just started or joined", ""},
		{"", errorAt(1, router+"{error=[token is expired]} failed to create api session from JWT") + errorAt(6, noLogin),
			"has not renewed its login in time", endedLogin},
		{"", errorAt(1, "ziti-sdk:bind.c:309 get_service_cb() server[1.0](orders) service[orders] is not available"),
			"no service policy grants it", ""},
		{"", errorAt(1, "ziti-sdk:connect.c:463 x() conn[1.2] service[orders] is not available for ztx[pc]"),
			"may not use the service", "cannot host"},
		{"", errorAt(1, "ziti-sdk:ziti.c:1 x() ztx[1] controller reported OIDC_AUTH capability without OIDC API version"),
			"Fixed in 1.18.4", ""},
		{"", errorAt(1, "tunnel-cbs:ziti_hosting.c:1 on_hosted_client_connect() hosted_service[web]: getaddrinfo(app,443) failed"),
			"address of the application by its name", ""},
		{"1.6.8", errorAt(1, "ziti/router.x: unable to connect to any controllers before timeout"), "gyre list bugs B46", "It is not"},
		{"", "[5.100]   ERROR sdk-golang/ziti/edge/network.Close: {error=[timeout waiting for message to be\n" +
			"│written to wire: context deadline exceeded] connId=[1]} unable to\n│unbind\n│session for conn\n",
			"its router has stalled", "unknown to Gyre"},
	} {
		report, outcome := checkFiles(t, Options{Version: c.version}, c.log)
		if outcome != cli.Inconclusive || !strings.Contains(report, c.want) || c.wantNot != "" && strings.Contains(report, c.wantNot) {
			t.Errorf("%s in %q: want %q and not %q: %s", c.log, c.version, c.want, c.wantNot, report)
		}
	}
}
