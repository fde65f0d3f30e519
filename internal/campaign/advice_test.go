package campaign

import (
	"strings"
	"testing"

	"gyre/internal/cli"
)

func TestAcceptingAFileLeavesTheOtherBugsOfItsRunRed(t *testing.T) {
	onlyReplayed := func(c *Campaign[trial]) { c.AcceptsOnlyReplayed = true }
	for _, c := range []struct {
		second bug
		want   string
	}{
		{bug{name: "b", seeds: on(1), test: "TestA/1"}, "b: new, a: known"},
		{bug{name: "b", seeds: on(1), test: "TestB"}, "b: new, a: known"},
		{bug{name: "a", seeds: on(1), test: "TestA/2"}, "a: new"},
	} {
		for _, mode := range []option{replayOnly, drafts} {
			s := newFake(t, bug{name: "a", seeds: on(1), test: "TestA/1"})
			s.expect(cli.Violated, "a: new")
			s.bugs = append(s.bugs, c.second)
			s.expect(cli.Violated, c.want, accept, onlyReplayed, mode)
			s.bugs = s.bugs[:1]
			if r := s.run(); r.Outcome() != cli.Holds {
				t.Errorf("without %+v: %s", c.second, states(r))
			}
		}
	}
}

func TestAdvisedWaiverCoversOnlyItsProblem(t *testing.T) {
	s := newFake(t)
	t.Chdir(s.dir)
	first := s.waivable("TestA", "environment")
	first.Fails = "failure in orders.TestA: t.Fatal(err)\nquery: a  b"
	s.unfinished = []Problem{first}
	_, lines, _ := strings.Cut(Summary(s.run().Problems, 30), "To waive, add to waivers:\n")
	s.write("waivers", lines)
	s.expect(cli.Holds, "")

	otherCheck := first
	otherCheck.Fails += "\nsum"
	for want, second := range map[string]Problem{
		"TestA fails: sum":          otherCheck,
		"TestA unfinished: REASON":  s.waivable("TestA", "unfinished"),
		"TestB environment: REASON": s.waivable("TestB", "environment"),
	} {
		s.unfinished = []Problem{second}
		if r := s.run(); r.Outcome() != cli.Inconclusive || !strings.Contains(r.Problems[0].String(), "`"+want+"` to") {
			t.Errorf("got %s with %+v, want the advice %q", r.Outcome(), r.Problems, want)
		}
	}
	s.unfinished, s.bugs = []Problem{first}, []bug{{name: "a", seeds: on(1), test: "TestA"}}
	s.expect(cli.Violated, "a: new")
}
