package campaign

import (
	"path/filepath"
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

func TestAdviceToWaiveWarnsOfTheFindingsThatItWouldAccept(t *testing.T) {
	for _, bugs := range [][]bug{nil, {{name: "a", seeds: on(1)}}} {
		s := newFake(t, bugs...)
		s.unfinished = []Problem{{Waiver: Waiver{filepath.Join(s.dir, "waivers"), "TestA", "environment"}}}
		if remedy := s.run().Problems[0].Remedy; strings.Contains(remedy, "accepted too") != (bugs != nil) {
			t.Errorf("with the bugs %v, the remedy is %q", bugs, remedy)
		}
	}
}
