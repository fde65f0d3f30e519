package program

import (
	"fmt"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/sim"
)

// A program's assertions are checked without any line in the scenario. They appear neither in its output nor on
// its disk.
func TestAntithesisAssertionsAreChecked(t *testing.T) {
	longtest.Only(t, "it downloads the Antithesis SDK")
	dir := toy(t)
	if err := Go("testdata/asserts", "build", "-o", filepath.Join(dir, "asserts")); err != nil {
		t.Fatal(err)
	}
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
				v = &Violation{}
			}
			if v.Property != c.property || v.Text != c.text || v.At < c.at || v.At > c.at.Add(sim.Millisecond) {
				t.Errorf("have %+v, want %+v\n%s", v, c, all)
			}
			if c.property != "" {
				return
			}
			p, _ := Parse(filepath.Join(dir, "test.txt"), c.plan)
			if err := p.checkPrograms(); err != nil {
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

// AssertRaw lets a framework choose any display type, which must not change the meaning.
func TestAssertionsAreJudgedByTheirType(t *testing.T) {
	for _, c := range []struct {
		assertType, label  string
		mustHit, condition bool
		kind               string
		failed, met        bool
	}{
		{"always", "Invariant", true, false, "Always", true, false},
		{"always", "Sometimes", false, true, "AlwaysOrUnreachable", false, true},
		{"sometimes", "Always", true, false, "Sometimes", false, false},
		{"reachability", "Never", false, true, "Unreachable", true, true},
		{"reachability", "Unreachable", true, false, "Reachable", false, true},
	} {
		const format = `{"antithesis_assert":{"hit":true,"assert_type":%q,"display_type":%q,"must_hit":%t,"condition":%t}}`
		record := parseSDKRecord(fmt.Sprintf(format, c.assertType, c.label, c.mustHit, c.condition))
		if a := record.assertion(); a.Kind != c.kind || a.Met != c.met || record.failed() != c.failed {
			t.Errorf("%+v: got %+v, failed: %t", c, a, record.failed())
		}
	}
}

func TestAssertionsThatAreCompiledOutAreNoticed(t *testing.T) {
	for _, c := range []struct{ version, tags, remedy string }{
		{"v0.9.0", "", ""},
		{"v0.9.0", "a,no_antithesis_sdk", "without the tag"},
		{"v0.9.0", "enable_antithesis_sdk,no_antithesis_sdk", "without the tag"},
		{"v0.9.0-default-no-op", "not_enable_antithesis_sdk", "-tags enable_antithesis_sdk"},
		{"v0.9.0-default-no-op", "enable_antithesis_sdk,no_antithesis_sdk", ""},
	} {
		linked, remedy := sdkOfBuild(&debug.BuildInfo{
			Deps:     []*debug.Module{{Path: sdkModule, Version: c.version}},
			Settings: []debug.BuildSetting{{Key: "-tags", Value: c.tags}},
		})
		if !linked || (remedy == "") != (c.remedy == "") || !strings.Contains(remedy, c.remedy) {
			t.Errorf("%+v: got %t, %q", c, linked, remedy)
		}
	}
}

func TestFailedAssertionNamesItsPlaceAndDetails(t *testing.T) {
	const always = `"hit":true,"must_hit":true,"assert_type":"always"`
	const place = `,"location":{"file":"/src/kv/log.go","begin_line":7}`
	for fields, want := range map[string]string{
		always:                                    "Always: m: 1s a: assertion failed",
		always + `,"details":null`:                "Always: m: 1s a: assertion failed",
		always + `,"details":{}`:                  "Always: m: 1s a: assertion failed",
		always + place + `,"details":{"n":1}`:     `Always: m: 1s a: assertion failed at kv/log.go:7: {"n":1}`,
		always + `,"condition":true`:              "",
		`"hit":true,"assert_type":"reachability"`: "Unreachable: m: 1s a: unreachable code was reached",
		`"assert_type":"reachability"`:            "",
		`"assert_type":"always"`:                  "",
	} {
		w := newStubWorld(t, twoServers)
		got := w.play(`1s a | {"antithesis_assert":{"message":"m",` + fields + "}}")
		if got != want || len(w.outcome.Asserts) != 1 {
			t.Errorf("%s: assertions %v\nhave %s\nwant %s", fields, w.outcome.Asserts, got, want)
		}
	}
}

func TestFirstSetupMessageMakesTheRunReady(t *testing.T) {
	w := newStubWorld(t, twoServers)
	if w.play(`2s a | {"antithesis_setup":{}}; 3s b | {"antithesis_setup":{}}`); w.outcome.Ready != timeOf("2s") {
		t.Errorf("ready at %s, want 2s", w.outcome.Ready)
	}
}

func TestDeclarationOfAnAssertionIsRecordedButNotTraced(t *testing.T) {
	for line, want := range map[string]struct {
		traced   bool
		recorded int
	}{
		`{"antithesis_setup":{}}`:            {true, 0},
		`{"antithesis_assert":{"hit":true}}`: {true, 0},
		`{"antithesis_assert":{}}`:           {false, 1},
		`{"antithesis_sdk":{}}`:              {false, 0},
		`{"antithesis_setup":{}`:             {false, 0},
		`{"a":1,"antithesis_setup":{}}`:      {false, 0},

		`{"antithesis_assert":{"hit":true,"message":"` + sdkOwnAssertion + `"}}`: {false, 0},
	} {
		w := &world{}
		if traced := w.filterSDKRecord(line); traced != want.traced || len(w.outcome.Asserts) != want.recorded {
			t.Errorf("%s: traced: %t, recorded: %v", line, traced, w.outcome.Asserts)
		}
	}
}

func TestAssertionIsUnmetUntilSomeRunMeetsIt(t *testing.T) {
	s := &Search{Base: &Plan{}}
	s.merge([]Assertion{{Kind: "Sometimes", Message: "x", Met: true}, {Kind: "Sometimes", Message: "y"}}, []string{"mmap"})
	s.merge([]Assertion{
		{Kind: "Sometimes", Message: "x"}, {Kind: "Sometimes", Message: "y", Met: true}, {Kind: "Reachable", Message: "x"},
		{Kind: "Sometimes", Message: "z"}, {Kind: "Unreachable", Message: "x"},
	}, []string{"mmap", "ptrace"})
	if got, want := fmt.Sprint(s.Unmet()), "[Reachable: x Sometimes: z]"; got != want {
		t.Errorf("have %s, want %s", got, want)
	}
	wantList(t, "missing", s.Missing, "mmap; ptrace")
}
