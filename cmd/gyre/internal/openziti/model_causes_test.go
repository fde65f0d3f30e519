package openziti_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// runOnText runs a command on a file with this text, which takes the place of FILE. It returns the output as one line.
func runOnText(t *testing.T, text string, args ...string) (output string, code int) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "input.txt")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, code := cmdtest.Run(t, strings.Split(strings.ReplaceAll(strings.Join(args, "\n"), "FILE", path), "\n")...)
	return strings.ReplaceAll(strings.Join(strings.Fields(stdout+stderr), " "), path, "FILE"), code
}

func wantPhrases(t *testing.T, output string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(output, phrase) {
			t.Errorf("no %q in: %.2000s", phrase, output)
		}
	}
}

const oneService = "# a service\ncluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n"

func TestSpinShowsTheStaleAnswer(t *testing.T) {
	longtest.BeforeMerge(t, "it explains a spin twice")
	const answer = "did not know rtr1's session (ctl1 did), said it had ended"
	page := filepath.Join(t.TempDir(), "page.html")
	text, _, _ := cmdtest.Run(t, "run", "leader-spin", "-a", "1.2.2", "--html", page)
	wantPhrases(t, text, "1m10.112s  ctl3  "+answer, "rtr1  still believed ctl3")
	html, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	wantPhrases(t, string(html), "session (ctl1 did), said it had ended")
	asJSON, _, _ := cmdtest.Run(t, "run", "leader-spin", "-a", "1.2.2", "--json")
	wantPhrases(t, asJSON, `"stale_answer":{"at_ms":70112,"from":"ctl3","to":"rtr1","issuer":"ctl1"}`)
}

func TestRestartIsNotBlamedForTheStart(t *testing.T) {
	const scenario = oneService + "1m restart ctl3\nsettle 10m\nexpect converges\n"
	text, code := runOnText(t, scenario, "run", "FILE", "-a", "1.6.8")
	if code != command.ExitViolated {
		t.Errorf("exit code %d", code)
	}
	wantPhrases(t, text, "began before the first step (which is at 1m)", "from the start of the cluster", "B39 (ziti#4160)")
	asJSON, _ := runOnText(t, scenario, "run", "FILE", "-a", "1.6.8", "--json")
	wantPhrases(t, asJSON, `"before_first_step":{"from_ms":0,"bug":"B39"`)
}

func TestStalePoliciesAreExplained(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a scenario in three versions")
	for version, want := range map[string]int{"1.5.17": command.ExitViolated, "1.6.20": command.ExitViolated, "2.0.3": command.ExitOK} {
		stdout, _, code := cmdtest.Run(t, "run", "restart-behind", "-a", version)
		if named := strings.Contains(stdout, "ziti#4439"); code != want || named != (want == command.ExitViolated) {
			t.Errorf("%s: exit code %d, want %d\n%s", version, code, want, stdout)
		}
	}
	const line = `[  12.5]   ERROR ziti/common.(*RouterDataModel).ApplyChangeSet: {index=[545] error=[out of ` +
		`order event detected, currentIndex: 545, receivedIndex: 545, type :*common.LoggingEventCache]} ` +
		`could not apply change set`
	text, _ := runOnText(t, line+"\n", "check", "FILE")
	wantPhrases(t, text, "ziti#4439", "restart-behind")
}

func TestVersionKeepsTheExpectationsFromBeforeB57(t *testing.T) {
	for version, name := range map[string]string{"1.6.20": "ziti-1.8.0", "1.6.12": "ziti-1.8.0+B29"} {
		text, code := runOnText(t, oneService+"settle 10m\nexpect no-spin\n----\n"+name+" violated\n", "run", "FILE",
			"-a", version)
		if code != command.ExitViolated || !strings.Contains(text, "not as expected") {
			t.Errorf("%s: exit code %d: %s", version, code, text)
		}
	}
}

func TestStepsThatWereNotCarriedOutStandBesideTheVerdict(t *testing.T) {
	const scenario = oneService + "5m crash ctl1,ctl2\n6m host db on rtr1\n9m elect ctl1\nsettle 10m\n"
	page := filepath.Join(t.TempDir(), "page.html")
	text, _ := runOnText(t, scenario, "run", "FILE", "-a", "2.0.3", "--html", page)
	_, afterVerdict, _ := strings.Cut(text, " 2.0.3 ")
	if !strings.HasPrefix(afterVerdict, "skipped 2.0.3: ") {
		t.Errorf("the verdict is not followed by the skipped step: %s", text)
	}
	wantPhrases(t, text, "given up after 1m", "elect ctl1: ctl1 is down")
	html, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	wantPhrases(t, string(html), "given up after 1m", "elect ctl1: ctl1 is down")
}

// pastings are what happens to a text on its way through terminals, web pages and editors.
var pastings = map[string]*strings.Replacer{
	"no-break spaces":  strings.NewReplacer(" ", "\u00a0"),
	"narrow spaces":    strings.NewReplacer(" ", "\u202f"),
	"invisible spaces": strings.NewReplacer(" ", " \u200b"),
	"old Macs":         strings.NewReplacer("\n", "\r"),
	"a terminal":       strings.NewReplacer("\n", "\x1b[0m\r\r\n", " ", " \x1b[1;31m"),
}

func TestPastedTextGivesTheSameAnswer(t *testing.T) {
	const log = `[  70.100]   ERROR ziti/controller/handler_edge_ctrl.(*baseRequestHandler).returnError [ch{r1}]: ` +
		`{routerId=[r1] operation=[create.circuit] error=[service svcA has no terminators]} responded with error
[  85.200] WARNING ziti/controller/raft.(*Controller).ObserveLeaderChanges.func2: {timeSinceLeader=[1m0.5s]} ` +
		"cluster running without leader for longer than configured threshold\n"
	for _, c := range []struct {
		text, phrase string
		args         []string
	}{
		{log, "B39", []string{"check", "FILE"}},
		{oneService + "5m restart ctl3\nsettle 10m\n", "converges", []string{"run", "FILE", "-a", "2.0.3"}},
	} {
		want, wantCode := runOnText(t, c.text, c.args...)
		wantPhrases(t, want, c.phrase)
		for name, paste := range pastings {
			if have, code := runOnText(t, paste.Replace(c.text), c.args...); have != want || code != wantCode {
				t.Errorf("gyre %s, %s: exit code %d: %s\nwant %d: %s", c.args[0], name, code, have, wantCode, want)
			}
		}
	}
}

func TestPanicNamesTheFirstFunctionOfOpenZiti(t *testing.T) {
	const (
		head = "panic: runtime error: index out of range\n[signal SIGSEGV: segmentation violation]\n\n" +
			"goroutine 212 [running]:\nsync/atomic.(*Bool).Load(...)\n\t/usr/local/go/src/sync/atomic/type.go:17\n"
		caller = "github.com/openziti/channel/v4.(*channelImpl).rxer(0xc0)\n\tgithub.com/openziti/channel/v4/impl.go:4 +0x1\n"
	)
	for _, c := range []struct{ name, prefix, frames, want string }{
		{"a method", "", "github.com/openziti/ziti/controller/network.(*Network).CreateCircuit(0xc0, {0x3c})\n" + caller,
			"ziti/controller/network.(*Network).CreateCircuit"},
		{"a closure in the journal", "Apr 08 10:00:00 host ziti[7]: ",
			"github.com/openziti/ziti/router.(*Router).Start.func1()\n" + caller, "ziti/router.(*Router).Start.func1"},
		{"a generic function", "", "github.com/openziti/storage/boltz.Load[...]({0x1})\n" + caller,
			"storage/boltz.Load[...]"},
		{"only another goroutine", "", "\ngoroutine 7 [select]:\n" + caller, ""},
	} {
		var log strings.Builder
		for line := range strings.Lines(head + c.frames) {
			log.WriteString(c.prefix + line)
		}
		asJSON, _ := runOnText(t, log.String(), "check", "FILE", "--json")
		var sums struct {
			Clues []struct {
				Function string
				Times    int
			}
			Unknown []string
		}
		if err := json.NewDecoder(strings.NewReader(asJSON)).Decode(&sums); err != nil {
			t.Fatalf("%s: %v: %s", c.name, err, asJSON)
		}
		if len(sums.Clues) != 1 || sums.Clues[0].Function != c.want || sums.Clues[0].Times != 1 || sums.Unknown != nil {
			t.Errorf("%s: %+v, want one panic in %q", c.name, sums, c.want)
		}
		text, _ := runOnText(t, log.String(), "check", "FILE")
		wantPhrases(t, text, c.want)
	}
}

func TestVersionWithoutReleaseSaysHowToRunItsPrerelease(t *testing.T) {
	for version, want := range map[string]int{"2.1.0": command.ExitInconclusive, "1.8.0": command.ExitBadUsage} {
		text, code := runOnText(t, oneService+"settle 10m\n", "run", "FILE", "-a", version)
		if code != want {
			t.Errorf("%s: exit code %d, want %d", version, code, want)
		}
		wantPhrases(t, text, "for the model of its prerelease, write ", "ziti-"+version+")")
	}
}

func TestFaultsAreListedOnOneLineEachOrBySubject(t *testing.T) {
	all, _, _ := cmdtest.Run(t, "list", "faults")
	asJSON, _, _ := cmdtest.Run(t, "list", "faults", "--json")
	if lines, directives := strings.Count(all, "\n  "), strings.Count(asJSON, "\n"); lines != directives {
		t.Errorf("%d lines for %d directives", lines, directives)
	}
	for subject, c := range map[string]struct{ has, lacks string }{
		"openziti": {"TIME touch SERVICE", "Real programs."},
		"programs": {"test NODE runs COMMAND", "OpenZiti."},
	} {
		text, _, _ := cmdtest.Run(t, "list", "faults", subject)
		wantPhrases(t, text, c.has, "TIME cut ")
		if strings.Contains(text, c.lacks) {
			t.Errorf("the directives of %s have %q", subject, c.lacks)
		}
	}
}
