package campaign

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

func TestOutcomeIsTheGravestThatApplies(t *testing.T) {
	problem := func(p Problem) func(*Verdict) { return func(v *Verdict) { v.Problems = append(v.Problems, p) } }
	v := Verdict{Findings: []finding.Finding{{State: finding.Known}}}
	for _, step := range []struct {
		add  func(*Verdict)
		want cli.Outcome
	}{
		{problem(Problem{Outcome: cli.Inconclusive, Waived: "later"}), cli.Holds},
		{problem(Problem{}), cli.Inconclusive},
		{problem(Problem{Outcome: cli.Inconclusive}), cli.Inconclusive},
		{func(v *Verdict) { v.Interrupted = true }, cli.Interrupted},
		{problem(BadFile("f", os.ErrInvalid)), cli.BadUsage},
		{func(v *Verdict) { v.Findings[0].Fails = true }, cli.Violated},
		{problem(Problem{Outcome: cli.BadUsage, Outranks: true}), cli.BadUsage},
		{problem(Problem{Outcome: cli.Nondeterministic}), cli.Nondeterministic},
		{problem(Problem{Outcome: cli.InternalError}), cli.InternalError},
	} {
		step.add(&v)
		if exit, _ := cli.OutcomeOf(v.Exit()); v.Outcome() != step.want || exit != step.want {
			t.Errorf("%+v: got %s and %s, want %s", v, v.Outcome(), exit, step.want)
		}
	}
}

func TestSummaryGroupsByReasonWithTheRemedyFirst(t *testing.T) {
	const want = `Start it. These have no verdict, because they need a server:
  TestA
  TestC: port 1
Wait. There is no verdict, because time ran out.
Not checked, but waived: TestB.
`
	server := func(name, detail, waived string) Problem {
		return Problem{Name: name, Detail: detail, Waived: waived, Reason: "they need a server", Remedy: "Start it."}
	}
	problems := []Problem{
		server("TestA", "", ""), {Reason: "time ran out", Remedy: "Wait."}, server("TestB", "", "later"),
		server("TestC", "port\n1", ""),
	}
	if got := Summary(problems, 80); got != want {
		t.Errorf("got\n%s", got)
	}
	for i := range maxListed {
		problems = append(problems, server(fmt.Sprint(i), "", ""))
	}
	if got := Summary(problems, 80); !strings.Contains(got, "and 2 more") {
		t.Errorf("got\n%s", got)
	}
}

func (s *fake) waivable(name, kind string) Problem {
	return Problem{Outcome: cli.Inconclusive, Name: name, Waiver: Waiver{filepath.Join(s.dir, "waivers"), name, kind}}
}

func TestWaiverCoversOneTestAndOneKind(t *testing.T) {
	s := newFake(t)
	both := []Problem{s.waivable("TestA", "environment"), s.waivable("TestB/localhost:80", "environment")}
	s.unfinished = both
	s.expect(cli.Inconclusive, "")
	s.expect(cli.Holds, "", accept)
	s.expect(cli.Holds, "")
	for _, p := range []Problem{s.waivable("TestC", "environment"), s.waivable("TestA", "timeout")} {
		s.unfinished = append(both, p)
		s.expect(cli.Inconclusive, "")
	}
	s.unfinished = append(both, s.waivable("TestA", ""))
	s.expect(cli.Inconclusive, "", accept)
	s.unfinished, s.bugs = both, []bug{{name: "a", seeds: on(1), test: "TestA"}}
	s.expect(cli.Violated, "a: new")
}

func TestWaiverCoversOnlyTheChecksThatItLists(t *testing.T) {
	s := newFake(t)
	failing := func(checks ...string) {
		s.unfinished = []Problem{s.waivable("TestA", "environment")}
		s.unfinished[0].Fails = strings.Join(checks, "\n")
	}
	s.write("waivers", "gyre.waivers/1\nTestA environment: as f58e5726 wrote it\n")
	failing("dial", "sum")
	s.expect(cli.Holds, "")
	failing("dial", "query: a  b")
	s.expect(cli.Holds, "", accept)
	failing("query: a  b")
	s.expect(cli.Holds, "")
	failing("dial", "sum")
	s.expect(cli.Inconclusive, "")
	s.expect(cli.Holds, "", accept)
	s.expect(cli.Holds, "")
}

func TestAcceptAddsToTheWaiversAndKeepsTheRest(t *testing.T) {
	s := newFake(t)
	const old = "gyre.waivers/1\r\n# mine\r\nTestA environment: first\r\n"
	path := s.write("waivers", old)
	s.unfinished = []Problem{s.waivable("TestA", "environment"), s.waivable("TestB", "x"), s.waivable("TestB", "x")}
	s.expect(cli.BadUsage, "", func(c *Campaign[trial]) { c.Accept = " " })
	s.expect(cli.Holds, "", func(c *Campaign[trial]) { c.Accept = "no\nTestC x: y" })
	if text, _ := os.ReadFile(path); string(text) != old+"TestB x: no TestC x: y\r\n" {
		t.Errorf("got %q", text)
	}
}

func TestDamagedWaiversWaiveNothing(t *testing.T) {
	for _, line := range []string{"=======", "TestB: later", "TestB environment:", "gyre.waivers/2"} {
		s := newFake(t)
		s.write("waivers", "TestA environment: later\n"+line+"\n")
		s.unfinished = []Problem{s.waivable("TestA", "environment")}
		s.expect(cli.BadUsage, "", accept)
	}
}
