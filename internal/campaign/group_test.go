package campaign

import (
	"testing"

	"gyre/internal/cli"
)

func TestFailuresWithTheSameDecidingOperationsAreOneFinding(t *testing.T) {
	s := newFake(t,
		bug{name: "a", seeds: on(1), test: "TestA", deciding: []string{"get", "set"}},
		bug{name: "b", seeds: on(2), test: "TestA/sub", deciding: []string{"get", "set"}},
		bug{name: "c", seeds: on(3), test: "TestB", deciding: []string{"get", "lock", "set"}},
		bug{name: "d", seeds: on(4), test: "TestA", deciding: []string{"close", "get"}},
		bug{name: "e", seeds: on(5), test: "TestA", deciding: []string{"get"}},
		bug{name: "f", seeds: on(6), test: "TestA"},
	)
	s.expect(cli.Violated, "a: new, d: new, e: new, f: new", workers(1), drafts)
	if paths := s.paths(); len(paths) != 5 {
		t.Errorf("want one file for each finding in each test, got %q", paths)
	}
}

func TestAcceptanceDoesNotCoverTheRestOfItsGroup(t *testing.T) {
	race := []string{"get", "set"}
	s := newFake(t, bug{name: "a", seeds: on(1), test: "TestA", deciding: race})
	s.run(accept)
	s.bugs = append(s.bugs, bug{name: "b", seeds: on(9), test: "TestA", deciding: race})
	explainKnown := func(c *Campaign[trial]) { c.ExplainKnown = true }
	s.expect(cli.Violated, "b: new, a: known", workers(1), explainKnown)
	s.run(accept)
	s.expect(cli.Holds, "a: known, b: known")
}
