package openziti_test

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/gyretest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A step is a line of a scenario's timeline.
type step struct {
	at   sim.Duration
	text string
}

// webOutages are timelines in which ziti-2.1.0 leaves web unreachable for minutes, and the reference does not. In all
// but the first, a step that has nothing to do with that excuses it.
var webOutages = [][]step{
	{{600 * sim.Second, "bind web on rtr1"}, {610 * sim.Second, "allow web on rtr1"}},
	{
		{540 * sim.Second, "skew leader by=1ms for=30s every=1m until=15m"},
		{600 * sim.Second, "bind web on rtr1"}, {610 * sim.Second, "allow web on rtr1"},
	},
	{
		{590 * sim.Second, "transfer every=11s until=14m"},
		{600 * sim.Second, "bind web on rtr1"}, {604 * sim.Second, "allow web on rtr1"},
	},
}

// drawDistraction returns steps that do other harm or none, and the properties that they violate.
func drawDistraction(t *rapid.T) (steps []step, violates []string) {
	at := sim.Minute * sim.Duration(rapid.SampledFrom([]int{2, 11, 20, 60}).Draw(t, "minute"))
	switch rapid.SampledFrom([]string{"bug", "bug with an outage", "own outage", "other outage", "lines"}).Draw(t, "kind") {
	case "bug":
		return []step{{at, "delete mail on rtr2"}}, []string{"no-missing", "agree"}
	case "bug with an outage":
		return []step{{at, "delete db on rtr2"}}, []string{"no-missing", "agree", "reachable"}
	case "own outage":
		return []step{{max(at, 20*sim.Minute), "restart rtr1 down=15m"}}, nil
	case "other outage":
		return []step{{at, "crash rtr3 for=25m"}}, nil
	}
	lines := rapid.SampledFrom([]int{10, 100, longtest.OrAtNight(300, 1000)}).Draw(t, "lines")
	for i := range lines {
		at := 612*sim.Second + 160*sim.Second*sim.Duration(i)/sim.Duration(lines)
		steps = append(steps, step{at / sim.Millisecond * sim.Millisecond, fmt.Sprintf("host app%d on rtr2", i)})
	}
	return steps, nil
}

func TestRapidNothingElseInAScenarioHidesAnOutage(t *testing.T) {
	longtest.BeforeMerge(t, "it asks every command about each scenario")
	planted.FixSeed(t)
	plantest.Few(t, 8)
	t.Setenv("GYRE_BASE", "none")
	t.Chdir(t.TempDir())
	rapid.Check(t, func(rt *rapid.T) {
		steps, violates := slices.Clone(rapid.SampledFrom(webOutages).Draw(rt, "outage")), []string(nil)
		for range rapid.IntRange(1, 3).Draw(rt, "distractions") {
			more, properties := drawDistraction(rt)
			if !slices.ContainsFunc(steps, func(s step) bool { return s.text == more[0].text }) {
				steps, violates = append(steps, more...), append(violates, properties...)
			}
		}
		slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
		text := "cluster controllers=3 routers=3\nservice mail on rtr1,rtr2\nservice db on rtr2\nservice news on rtr3\nseed 1\n"
		for _, s := range steps {
			text += s.at.String() + " " + s.text + "\n"
		}
		text += "settle 45m\n"
		if hasAnotherOutage(t, text) { // A thousand new services meet the changes of the leader, for example (S09).
			violates = append(violates, "reachable")
		}
		askEveryCommand(t, rt, text, violates)
	})
}

// hasAnotherOutage reports whether a scenario violates reachable even without web.
func hasAnotherOutage(t *testing.T, text string) bool {
	p := plantest.Parse(t, regexp.MustCompile(`(?m)^.* web on rtr1\n`).ReplaceAllString(text, ""))
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0"), NoDigest: true, Lean: true, Hush: true}
	o, err := play.Run(p, options)
	check.Must(t, err)
	return o.Breaks("reachable")
}

// askEveryCommand checks that all commands see the outage of web. violates is what the scenario violates without that.
func askEveryCommand(t *testing.T, rt *rapid.T, text string, violates []string) {
	check.Must(t, os.WriteFile("s.txt", []byte(text), 0o666))
	ask := func(want int, pattern, line string) {
		stdout, stderr, code := cmdtest.Run(t, strings.Fields(line+" -a ziti-2.1.0")...)
		if code != want || !regexp.MustCompile(pattern).MatchString(wordsOf(stdout)) {
			rt.Fatalf("gyre %s: exit code %d, want %d and %q:\n%s%s\n%s", line, code, want, pattern, stdout, stderr, text)
		}
	}
	ask(command.ExitViolated, `web was unreachable|could not reach web|too long for web`, "run s.txt -v")
	ask(command.ExitOK, `reachable \((deadline|statistical)\) 1/1`, "matrix s.txt --seeds 1 --long")
	ask(command.ExitOK, `^ziti-2.1.0 [A-Z] 5ms`, "sweep s.txt --x latency=5ms --seeds 1")
	// A search varies the scenario that it is given, so its policy is asked directly.
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0"), NoDigest: true, Lean: true, Hush: true}
	d, err := judge.Policy{Use: judge.Search}.Judge(t.Context(), judge.Case{Plan: plantest.Parse(t, text), Options: options})
	check.Must(t, err)
	namesBug := func(run *judge.Decision) bool { return strings.Contains(fmt.Sprint(run.Lines()), "S33") }
	if !slices.ContainsFunc(d.Runs(), namesBug) {
		rt.Fatalf("a search does not find S33:\n%s", text)
	}
	if !failsInComparison(t, plantest.Parse(t, text), "ziti-2.1.0") {
		rt.Fatalf("gyre compare passes:\n%s", text)
	}
	if slices.Contains(violates, "reachable") { // A property is pinned and shrunk as a whole.
		return
	}
	ask(command.ExitOK, `allow web`, "shrink s.txt -p reachable --budget 20 -o "+t.TempDir()+"/small.txt")
	pinned := runAsProperty(gyretest.Scenario{Text: text, Version: "ziti-2.1.0", Violates: violates})
	if !strings.Contains(pinned.text, "(reachable in") {
		rt.Fatalf("with %q pinned, gyretest says %q:\n%s", violates, pinned.text, text)
	}
}
