package openziti_test

import (
	"encoding/json"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/report/runreport"
	"gyre/scenarios"
)

// sometimesSpins spins in 1.1.15 with the seeds 2 and 3, and passes with 0 and 1.
const sometimesSpins = "cluster controllers=2 routers=1\nservice web on rtr1\nset latency=200ms\n" +
	"link ctl1<->rtr1 latency=5ms\n10m crash leader for=30s\nsettle 45m\n"

// leaderDies has several results in 1.1.15, depending on the seed.
const leaderDies = "cluster controllers=5 routers=1\nservice web on rtr1\nset latency=200ms\n10m crash leader for=30s\nsettle 45m\n"

func saveScenario(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "own.txt")
	check.Must(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

func runAsJSON(t *testing.T, args ...string) (run runreport.RunJSON, code int) {
	t.Helper()
	stdout, stderr, code := cmdtest.Run(t, append(args, "--json")...)
	if err := json.Unmarshal([]byte(stdout), &run); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, stderr)
	}
	return run, code
}

func TestEverySeedOfARangeDecidesTheExitCode(t *testing.T) {
	file := saveScenario(t, sometimesSpins)
	runWith := func(first, last int) string {
		run, code := runAsJSON(t, "run", file, "-a", "1.1.15", "--seeds", fmt.Sprint(first, "..", last))
		return fmt.Sprint(code, " ", run.Status, " ", run.Seed)
	}
	for seed := 1; seed < 50; seed++ {
		if next := fmt.Sprint("1 violated ", seed+1); runWith(seed, seed)[0] == '0' && runWith(seed+1, seed+1) == next {
			check.Equal(t, "exit code, status and seed", runWith(seed, seed+1), next)
			return
		}
	}
	t.Error("no failing seed follows a passing one")
}

func TestRatesAreThoseOfSingleRuns(t *testing.T) {
	longtest.BeforeMerge(t, "it makes fifty runs")
	file, spins := saveScenario(t, sometimesSpins), 0
	for seed := range 10 {
		stdout, _, _ := cmdtest.Run(t, "run", file, "-a", "1.1.15", "--seed", strconv.Itoa(seed))
		spins += strings.Count(stdout, "spins  1.1.15")
		if seed == 2 || seed == 3 { // A total alone would not show that the seeds are shifted.
			stdout, _, _ = cmdtest.Run(t, "run", file, "-a", "1.1.15", "--seeds", fmt.Sprintf("0..%d", seed))
			wantPhrases(t, wordsOf(stdout), fmt.Sprintf("version spins converges 1.1.15 %d %d ", spins, seed+1-spins))
		}
	}
	stdout, _, code := cmdtest.Run(t, "run", file, "-a", "1.1.15,1.5.4")
	check.Equal(t, "exit code", code, command.ExitViolated)
	wantPhrases(t, wordsOf(stdout), fmt.Sprintf("version spins first step converges 1.1.15 %d ", spins), " 1.5.4 0 0 10 ")
	wantPhrases(t, stdout, "B01", "Every seed counts")

	sampled, _ := runAsJSON(t, "run", file, "-a", "1.1.15")
	single, _ := runAsJSON(t, "run", file, "-a", "1.1.15", "--seed", sampled.Seed)
	check.Equal(t, "seeds in JSON", sampled.Rates.Count, 10)
	sampled.Rates = nil
	check.Equal(t, "the other fields", sampled, single)
}

func TestBadSeedsAreRefused(t *testing.T) {
	for flags, want := range map[string]string{
		"--seeds 1..2 --seed 1": "--seed is about one seed", "--seeds 1..2 --update": "--update is about one seed",
		"--seeds 1..100001": "over the limit", "--seeds 2..1": "--seeds", "--seeds 1..2 --all": "--all",
	} {
		_, stderr, code := cmdtest.Run(t, strings.Fields("run leader-spin "+flags)...)
		check.Equal(t, flags, code, command.ExitBadUsage)
		wantPhrases(t, stderr, want)
	}
}

// The fix of S01 removes this outage for the first three seeds, but not for all.
func TestRunNamesTheBugWhoseFixWorks(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many fixes")
	scenario := strings.Replace(leaderDies, "10m crash leader for=30s", "seed 0\n10m host db on rtr1\n10m3s crash leader for=1m", 1)
	text, _ := runOnText(t, scenario, "run", "FILE", "-a", "ziti-2.1.0")
	wantPhrases(t, text, "bug S34: a create that gets no answer", "fix a create that gets no answer is repeated", "--without S34")
	_, code := runOnText(t, scenario, "run", "FILE", "-a", "ziti-2.1.0", "--without", "S34", "--seeds", "0..9")
	check.Equal(t, "exit code with the fix", code, command.ExitOK)
}

func TestRatesCountALastingOutageBeforeASpinAtTheStart(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many versions")
	text, _ := runOnText(t, "cluster controllers=3 routers=2\nservice web on routers\nversion all 1.1.15\n"+
		"10m upgrade ctl1 1.3.0\n12m upgrade ctl2,ctl3 1.3.0\nsettle 45m\n", "run", "FILE")
	wantPhrases(t, text, "leaves clients without version service all at 1.1.15 and an upgrade to 1.3.0 10 ",
		"no-spin (at the start)", "bug ziti#2692")
}

func TestOneControllerWithoutFaultsPassesOrNamesItsBug(t *testing.T) {
	longtest.BeforeMerge(t, "it runs every version twice")
	for _, mode := range []string{"", "standalone\n"} {
		text, _ := runOnText(t, "cluster controllers=1 routers=2\n"+mode+"service web on routers\nsdk db via rtr1\n"+
			"settle 45m\n", "run", "FILE", "-v")
		wantPhrases(t, text, "bug B03")
		check.Equal(t, mode+"a bug is not named", strings.Contains(text, "not named"), false)
		check.Equal(t, mode+"a failure needs raft", strings.Contains(text, "Without raft, the run passes"), mode == "")
	}
}

func TestModelSaysHowItDiffersFromItsNamesake(t *testing.T) {
	stdout, _, _ := cmdtest.Run(t, "run", "testdata/quiet.txt", "-a", "ziti-1.0.0")
	wantPhrases(t, stdout, "-a 1.0.0, which runs ziti-1.0.0+B03")
}

var printedCommand = regexp.MustCompile(`(?m)^(replay|page|trace|debug) +gyre (.*)$`)

// TestPrintedCommandsLeadToTheRunThatWasShown pastes the commands that gyre run prints.
func TestPrintedCommandsLeadToTheRunThatWasShown(t *testing.T) {
	longtest.BeforeMerge(t, "it runs scenarios in every version")
	cases := []string{"testdata/quiet.txt -a 0.30.0", saveScenario(t, sometimesSpins) + " -a 1.1.15", "late-policy"}
	if longtest.IsNight() {
		cases = append(cases, saveScenario(t, leaderDies))
		for _, f := range longtest.Tonight(14, slices.Concat(scenarios.Builtin(), scenarios.BugStories())) {
			cases = append(cases, f.Name)
		}
	}
	for _, c := range cases {
		t.Run(filepath.Base(c), func(t *testing.T) { followCommands(t, strings.Fields(c)) })
	}
}

func followCommands(t *testing.T, operands []string) {
	stdout, stderr, code := cmdtest.Run(t, append([]string{"run", "-v"}, operands...)...)
	commands := map[string][]string{}
	for _, match := range printedCommand.FindAllStringSubmatch(stdout, -1) {
		commands[match[1]] = strings.Fields(match[2])
	}
	if m := regexp.MustCompile(`(?m)^  reproduce  gyre (.*)`).FindStringSubmatch(stdout); m != nil {
		commands["replay"], code = strings.Fields(m[1]), command.ExitViolated // Even if the failure is expected.
	}
	if commands["replay"] == nil || commands["page"] == nil {
		t.Fatalf("commands are missing:\n%s%s", stdout, stderr)
	}
	flags := commands["page"][1:]
	shown, _ := runAsJSON(t, append([]string{"run"}, flags...)...)
	if !slices.Equal(commands["replay"][1:], operands) {
		_, _, again := cmdtest.Run(t, commands["replay"]...)
		check.Equal(t, "exit code of the replay", again, code)
	}

	// The page of the command as it was typed has the very run that the text explains. The printed one makes it anew.
	heading := regexp.MustCompile(`(?s)<article class="([a-z-]+)">.*?(<h1>.*?</h1>)`)
	pageOf := func(operands []string) (top []string, page string) {
		path := filepath.Join(t.TempDir(), "page.html")
		cmdtest.Run(t, slices.Concat([]string{"report", "-o", path}, operands)...)
		page = cmdtest.ContentOf(t, path)
		return heading.FindStringSubmatch(page)[1:], html.UnescapeString(page)
	}
	typed, page := pageOf(operands)
	printed, _ := pageOf(flags)
	check.Equal(t, "the top of the page", printed, typed)
	check.Equal(t, "the page has the command", strings.Contains(page, ">"+shown.Replay+"<"), true)
	if commands["trace"] == nil { // Nothing has failed.
		return
	}
	check.Equal(t, "status of the page", typed[0], shown.Status)
	check.Equal(t, "status of the run is holds", shown.Status == "holds", false)
	check.Equal(t, "flags of debug", commands["debug"][1:], flags)
	whole := commands["trace"]
	if i := slices.Index(whole, "--at"); i >= 0 {
		_, _, code = cmdtest.Run(t, whole...)
		check.Equal(t, "exit code of the trace", code, command.ExitOK)
		whole = whole[:i]
	}
	trace, _, _ := cmdtest.Run(t, append(whole, "--from", "2000h")...)
	wantPhrases(t, trace, "run hash "+shown.Digest)
}

func TestEveryReportHasTheSameRatesAndDecidingSeed(t *testing.T) {
	longtest.BeforeMerge(t, "it runs ten seeds twice")
	dir, args := t.TempDir(), []string{"run", saveScenario(t, sometimesSpins), "-a", "1.1.15,1.5.4"}
	asJSON, _, _ := cmdtest.Run(t, append(args, "--json")...)
	var run runreport.RunJSON
	check.Must(t, json.NewDecoder(strings.NewReader(asJSON)).Decode(&run))
	if len(run.Rates.Summary) < 2 {
		t.Fatalf("rates: %+v", run.Rates)
	}
	want := []string{"Seed " + run.Rates.Deciding + " decides it"}
	for _, rate := range run.Rates.Summary {
		want = append(want, rate.Text)
	}
	formats := []string{"summary", "junit", "sarif", "html"}
	for _, format := range formats {
		args = append(args, "--"+format, filepath.Join(dir, format))
	}
	stdout, _, code := cmdtest.Run(t, args...)
	check.Equal(t, "exit code", code, command.ExitViolated)
	// The terminal and the page have a table in place of the sentences.
	spins := regexp.MustCompile(`spins with (\d) of 10 seeds: 1\.1\.15`).FindStringSubmatch(strings.Join(want, "\n"))
	if spins == nil {
		t.Fatalf("1.1.15 does not spin with some seeds: %q", want)
	}
	table := []string{want[0], " 1.1.15 " + spins[1] + " ", " 1.5.4 0 0 ", " 10 "}
	wantPhrases(t, strings.Join(want, "\n"), "converges with 10 of 10 seeds: 1.5.4")
	wantPhrases(t, wordsOf(stdout), table...)
	for _, format := range formats {
		text := cmdtest.ContentOf(t, filepath.Join(dir, format))
		if format == "html" {
			wantPhrases(t, wordsOf(regexp.MustCompile(`<[^<>]*>`).ReplaceAllString(text, " ")), table...)
		} else {
			wantPhrases(t, text, want...)
		}
		check.Equal(t, format+" says that nothing is violated", strings.Contains(text, "nothing is violated"), false)
	}
}

// wordsOf puts one space between the words of a text, so that a row of a table can be searched for.
func wordsOf(text string) string { return strings.Join(strings.Fields(text), " ") }
