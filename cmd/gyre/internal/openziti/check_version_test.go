package openziti_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/longtest"
)

// routerLine returns a line of a router's log, written at a time of day.
func routerLine(clock, text string) string {
	return `{"file":"ziti/router/x.go","level":"warning","msg":"` + text + `","time":"2026-08-20T` + clock + `Z"}` + "\n"
}

// A checkCase is a log with the arguments of gyre check, and text that its output must and must not contain.
type checkCase struct{ name, args, log, want, wantNot string }

func runCheckCases(t *testing.T, cases []checkCase) {
	t.Helper()
	for _, c := range cases {
		stdout, stderr, _ := cmdtest.PipedRun(t, c.log, strings.Fields("check "+c.args)...)
		text := strings.Join(strings.Fields(stdout+stderr), " ")
		if !strings.Contains(text, c.want) || c.wantNot != "" && strings.Contains(text, c.wantNot) {
			t.Errorf("%s: want %q and not %q in\n%s%s", c.name, c.want, c.wantNot, stdout, stderr)
		}
	}
}

// spinWithoutVersion returns the event log of a real spin, without the version that the controller has logged.
func spinWithoutVersion(t *testing.T) string {
	packed, err := os.ReadFile("../../../../examples/logs/spin/events-ctrl1.log.gz")
	if err != nil {
		t.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), `"version":"v1.0.0"`, `"version":""`)
}

func TestCheckNarrowsBugsToTheGivenVersion(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the command many times")
	const (
		crash      = "panic: runtime error: invalid memory address\n\nxgress_edge_tunnel_v2.(*HostedServiceRegistry).Inspect(0x0, ...)\n"
		oldRouter  = "[   0.100] INFO ziti/run.x: {version=[v1.6.19]} starting ziti router\n"
		controller = "[   0.100] INFO ziti/run.x: {version=[v1.1.2]} starting ziti-controller\n"
		leaderless = "[   9.000] WARNING ziti/controller/raft.x: cluster running without leader\n"
	)
	spin := spinWithoutVersion(t)
	runCheckCases(t, []checkCase{
		{"a version with the bug", "- -a 1.6.19", crash, "router-ert-terminators does (ziti#4114)", "It is not"},
		{"a version without it", "- -a v1.6.20", crash, "It is not ziti#4114, which v1.6.20 does not have", ""},
		{"in JSON", "- --algorithm ziti-1.6.20 --json", crash, `"ruled_out":["ziti#4114`, ""},
		{"the log's own version comes first", "- -a 1.6.20", oldRouter + crash, "does (ziti#4114)", "It is not"},
		{"and the difference is reported", "- -a 1.6.20", controller + leaderless, "the log shows v1.1.2, not v1.6.20", ""},
		{"advice that is safe in the version", "- -a 1.6.20", leaderless, "ziti agent cluster list", "caution"},
		{"an oscillation", "- -a 1.0.0", spin, "looks like B01", ""},
		{"an oscillation of a fixed bug", "- -a 1.6.20", spin, "looks like no known bug of v1.6.20", "B01"},
		{"no version", "- -a reference", crash, "--algorithm reference: write one version of OpenZiti", ""},
		{"a version that does not exist", "- -a 1.1.99", crash, "there is no OpenZiti 1.1.99 (the nearest are", ""},
		{"a version that is too new", "- -a 99.0.0", crash, "v99.0.0 is newer than what Gyre knows", ""},
	})
}

func TestCheckNamesTheBugsBehindAMessage(t *testing.T) {
	rejected := routerLine("10:00:00", "controller rejected create terminator, will retry on the next scan (in 2-3 minutes)")
	runCheckCases(t, []checkCase{
		{"a refused create", "-", rejected, "bug S09 (gyre list bugs S09)", ""},
		{"its versions", "-", rejected, "versions since v1.4.0. Not fixed", ""},
		{"its other bugs", "-", rejected, "versions not known, except", ""},
		{"in JSON", "- --json", rejected, `"bugs":["S09"]`, ""},
		{"no leader", "-", routerLine("10:00:00", "Cluster has no leader"), "B39 (ziti#4160: v1.4.0 to", ""},
		{"a missing policy", "-", routerLine("10:00:00", "invalid edge router for session"), "B40 (ziti#4193: v1.4.0 to", ""},
	})
}

func TestCheckTotalsCoverUnknownLines(t *testing.T) {
	first, last := routerLine("09:00:00", "something else"), routerLine("11:00:00", "another thing")
	known, many := routerLine("10:00:00", "Cluster has no leader"), strings.Repeat(routerLine("10:30:00", "idle"), 200)
	const whole = "from 2026-08-20 09:00:00 to 2026-08-20 11:00:00 UTC"
	runCheckCases(t, []checkCase{
		{"before and after", "-", first + known + last, whole, ""},
		{"a long log that ends with a stack", "-", first + known + many + last + "\tmain.go:12 +0x1d\n", whole, ""},
		{"newest first", "-", last + known + first, whole, ""},
		{"in JSON", "- --json", first + known + last, `"from":"2026-08-20T09:00:00Z","to":"2026-08-20T11:00:00Z"`, ""},
	})
}

func TestCheckDoesNotTakeALaterMessageForTheCause(t *testing.T) {
	const cause, effect = "unable to connect controller", "timed out waiting for 1 listeners to be established, only had 0"
	const dial, linked = "service web has no online terminators", "That may be why"
	runCheckCases(t, []checkCase{
		{"cause first", "-", routerLine("10:00:00", cause) + routerLine("10:00:01", effect), linked, ""},
		{"cause last", "-", routerLine("10:00:00", effect) + routerLine("10:00:01", cause), "does not say why", linked},
		{"a cause that outlasts its effect", "-", routerLine("10:00:00", cause) + routerLine("10:01:00", effect) +
			routerLine("10:02:00", cause), "2 times from 10:00:00 to 10:02:00. " + linked, ""},
		{"after a terminator went missing", "-", routerLine("10:00:00", dial) + routerLine("10:02:00", cause),
			"possible cause, although it was logged only later", "likely cause"},
	})
}
