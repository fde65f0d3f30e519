package program

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A program's assertions are checked without any line in the scenario. They appear neither in its output nor on
// its disk.
func TestAntithesisAssertionsAreChecked(t *testing.T) {
	longtest.BeforeMerge(t, "it downloads the Antithesis SDK")
	dir := programtest.Toy(t)
	if err := scenario.Go("testdata/asserts", "build", "-o", filepath.Join(dir, "asserts")); err != nil {
		t.Fatal(err)
	}
	check.Equal(t, "which programs have assertions of their own",
		[]bool{assertion.IsInOwnSource(filepath.Join(dir, "asserts")), assertion.IsInOwnSource(filepath.Join(dir, "toy"))},
		[]bool{true, false})
	for _, c := range []struct {
		name, plan, property, text string
		at                         sim.Time
		unmet                      string
	}{
		{"nothing is wrong", "host n1 runs ./asserts\nsettle 5s", "", "", 0,
			"Sometimes: it starts again, Reachable: it starts a fourth time"},
		{"a condition that is true once", "host n1 runs ./asserts\n1s crash n1\n2s start n1\nsettle 5s", "", "", 0,
			"Reachable: it starts a fourth time"},
		{"a condition that is false", "host n1 runs ./asserts\n1500ms read-only-disk n1 for=2s\n" +
			"2s crash n1 for=1s\n4s crash n1 for=1s\n6s crash n1 for=1s\nsettle 5s",
			"Always: it starts twice at most", `assertion failed at asserts/main.go:31: {"starts":3}`, sim.Time(8 * sim.Second), ""},
		{"a place that is reached, in another process", "host n1 runs ./asserts b\nsettle 5s", "Unreachable: a child runs",
			`unreachable code was reached at asserts/main.go:16: {"of":"b"}`, sim.Time(sim.Second), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			o, lines := runScenario(t, dir, c.plan)
			all := strings.Join(lines, "\n")
			v := o.Violation
			if v == nil {
				v = &expect.Violation{}
			}
			if v.Property != c.property || v.Text != c.text || v.At < c.at || v.At > c.at.Add(sim.Millisecond) {
				t.Errorf("have %+v, want %+v\n%s", v, c, all)
			}
			if c.property != "" {
				return
			}
			p, _ := scenario.Parse(filepath.Join(dir, "test.txt"), c.plan)
			if err := p.CheckPrograms(); err != nil {
				t.Fatal(err)
			}
			var unmet []string
			for _, a := range (&Search{Base: p, Asserts: o.Asserts}).Unmet() {
				unmet = append(unmet, a.String())
			}
			if have := strings.Join(unmet, ", "); have != c.unmet {
				t.Errorf("unmet: have %q, want %q", have, c.unmet)
			}
			if o.Ready != 0 {
				t.Error("nobody says that all is set up")
			}
		})
	}
}

func TestAssertionIsUnmetUntilSomeRunMeetsIt(t *testing.T) {
	s := &Search{Base: &scenario.Plan{}}
	s.merge([]assertion.Assertion{{Kind: "Sometimes", Message: "x", Met: true}, {Kind: "Sometimes", Message: "y"}}, []string{"mmap"})
	s.merge([]assertion.Assertion{
		{Kind: "Sometimes", Message: "x"}, {Kind: "Sometimes", Message: "y", Met: true}, {Kind: "Reachable", Message: "x"},
		{Kind: "Sometimes", Message: "z"}, {Kind: "Unreachable", Message: "x"},
	}, []string{"mmap", "ptrace"})
	if got, want := fmt.Sprint(s.Unmet()), "[Reachable: x Sometimes: z]"; got != want {
		t.Errorf("have %s, want %s", got, want)
	}
	programtest.WantList(t, "missing", s.Missing, "mmap; ptrace")
}
