package program

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestGeneratedFaultsAreThoseThatTheScenarioAllows(t *testing.T) {
	s := &Search{Base: programtest.MustParse(t, programtest.ThreeServers+"faults network on n1\nfaults crash, full-disk on n2,c from 2m until 130s\n"+
		"down 2 of n1..n3\nsettle 1m")}
	var seen []string
	for seed := range sim.Seed(200) {
		p := s.generatePlan(seed)
		for _, d := range p.Steps {
			seen = append(seen, strings.TrimSpace(d.Verb+" "+harness.Join(d.Nodes)))
			early, late := d.At < sim.Time(2*sim.Minute), d.At.Add(d.For) > sim.Time(130*sim.Second)
			if len(d.Nodes) > 0 && (early || late || d.For == 0) || len(d.Pairs) > 0 && !strings.Contains(d.Pairs[0].String(), "n1") {
				t.Fatalf("%s %s", d.At, scenario.FormatDirective(&d))
			}
		}
		seen = append(seen, strings.Repeat("down", len(p.Without)))
	}
	slices.Sort(seen)
	const want = ",break,crash c,crash n2,cut,down,downdown,full-disk c,full-disk n2,half-open,slow,stall"
	if have := strings.Join(slices.Compact(seen), ","); have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
	s = &Search{Base: programtest.MustParse(t, programtest.ThreeServers+"faults none\nsettle 1m")}
	if p := s.generatePlan(1); len(p.Steps) > 0 {
		t.Errorf("faults none:\n%s", p)
	}
}

func TestShrinkingStaysWithinTheAllowedFaults(t *testing.T) {
	p := newProject(t, restartBug)
	p.write("kv.txt", kvScenario+"faults unplug from 20s\n")
	r := p.fuzz("new: lock file N of N [faults: unplug]")
	if at := r.Reproducers[r.Findings[0].ID].Plan.Steps[0].At; at < sim.Time(20*sim.Second) {
		t.Errorf("the fault was moved to %s", at)
	}
	p.write("kv.txt", kvScenario+"faults network\n")
	p.fuzz("stale: lock file N of N [faults: unplug]")
}

func TestHostThatStaysDownIsAKindOfFault(t *testing.T) {
	p := newProject(t, bug{"BAD quorum", func(p *scenario.Plan) bool { return slices.Contains(p.Without, "n3") }})
	p.fuzz("")
	p.write("kv.txt", kvScenario+"down 2 of n1..n3\n")
	p.fuzz("new: quorum N of N [faults: stay-down]")
	if text := p.read("kv-found.txt"); !strings.Contains(text, "\n\nsettle 1m without=n3\n") {
		t.Errorf("it is not shrunk:\n%s", text)
	}
	p.fuzz("still failing: quorum N of N [faults: stay-down]")
}

func TestWrittenFaultDoesNotNarrowTheSearch(t *testing.T) {
	late := func(p *scenario.Plan) bool {
		return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
			return d.Verb == "crash" && d.At > sim.Time(30*sim.Second)
		})
	}
	p := newProject(t, bug{restartBug.message, late})
	p.write("kv.txt", strings.Replace(kvScenario, "settle", "1s crash n1 for=1s\nsettle", 1))
	p.fuzz("new: " + lockCause)
}

func TestTellSendsJSONAsItIsWritten(t *testing.T) {
	const line = `{"op": "put  a=1 # b", "to": "n1 -> n2", "ttl": [5, "s"]}`
	programtest.MustParse(t, programtest.ThreeServers+"1s tell n1,n2 "+line+"\nsettle 1m")
	_, lines := runScenario(t, toy(t), "host n1 runs ./toy echo\n1s tell n1 "+line+"\n2s tell n1 put 3\nsettle 1s")
	if !slices.Equal(lines, []string{"1 " + line, "1 put 3"}) {
		t.Errorf("the program read %q", lines)
	}
}

func TestProgressIsCheckedDuringFaults(t *testing.T) {
	const expect = "\nexpect progress within 5s while 2 of n1..n3 says committed"
	for _, c := range []struct{ needed, timeline, want string }{
		{"2", "10s crash n3 for=20s\nsettle 10s", ""},
		{"3", "10s crash n3 for=20s\nsettle 10s", "although n1,n2 had no fault for 5s"},
		{"3", "10s crash n3 for=3s\nsettle 10s", ""},
		{"3", "10s cut c->n2 for=20s\nsettle 10s", "although n1,n3 had no fault"},
		{"3", "10s pause n1 for=20s\nsettle 10s", "although n2,n3 had no fault"},
		{"3", "settle 10s without=n2", "although n1,n3 had no fault"},
		{"2", "10s crash n2,n3 for=20s\nsettle 10s", ""},
		{"2", "10s crash n3 for=20s\n10s cut c<->n1 for=20s\nsettle 10s", ""},
		{"2", "10s pause c for=20s\nsettle 10s", ""},
		{"3", "10s crash n1 for=4s\n14s crash n2 for=4s\n18s crash n3 for=4s\nsettle 10s", ""}, // no pair lasts 5s
	} {
		o, _ := runScenario(t, toy(t), "host n1..n3 runs ./toy quorum\nclient c runs ./toy quorum "+c.needed+"\n"+c.timeline+expect)
		if v := o.Violation; (v != nil) != (c.want != "") || v != nil && !strings.Contains(v.Text, c.want) {
			t.Errorf("%s of 3 are needed, %s: have %v, want %q", c.needed, c.timeline, v, c.want)
		}
	}
}

func TestHostStaysDownWhileTheOthersSettle(t *testing.T) {
	for timeline, violated := range map[string]bool{
		"5s crash n3\nsettle 10s": false, "5s crash n3\nsettle 10s without=n3": true, "settle 10s without=n3": true,
	} {
		o, _ := runScenario(t, toy(t), "host n1..n3 runs ./toy quorum\nclient c runs ./toy quorum 3\n"+timeline+
			"\nexpect says committed")
		if (o.Violation != nil) != violated {
			t.Errorf("%s: %v", timeline, o.Violation)
		}
	}
}

func TestLongLinesAreSplit(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	o := output{file: file}
	var sizes []int
	for _, text := range []string{"a\n\nb", strings.Repeat(".", 2*maxLineSize), "c\nd"} {
		_, _ = file.WriteString(text)
		o.readLines(func(line string) { sizes = append(sizes, len(line)) })
	}
	if want := []int{1, 0, maxLineSize, maxLineSize, 2}; !slices.Equal(sizes, want) || string(o.line) != "d" {
		t.Errorf("lines of %v bytes, want %v; %q is left", sizes, want, o.line)
	}
	if !errors.As(outputLimitError{}, new(sim.Limit)) {
		t.Error("too much output is not a limit")
	}
}

func TestTwiceShowsWhereTheRunsPart(t *testing.T) {
	programs, dir := toy(t), machineFiles(t)
	p, err := scenario.Parse(filepath.Join(programs, "test.txt"), "host n1 runs ./toy anywhere 1 'read "+dir+"/a'\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	log := NewRunLog(p)
	first, err := Run(p, log)
	if err != nil {
		t.Fatal(err)
	}
	_ = os.WriteFile(dir+"/a", []byte("new"), 0o666)
	defer os.WriteFile(dir+"/a", []byte("old"), 0o666)
	if where, err := log.Again(p, first); err != nil || !strings.Contains(where, "| a=old\n") || !strings.Contains(where, "| a=new\n") {
		t.Errorf("%s, %v", where, err)
	}
}

func TestSearchKeepsWhatTheScenarioTellsItsPrograms(t *testing.T) {
	p := newProject(t)
	p.write("kv.txt", "host n1,n2 runs ./kv\n2s tell n1 {\"op\": 1}\nsettle 1m\nexpect each n1 says done\n")
	p.fuzz("new: expect each n1 says done [faults: pause]", func(c *testCampaign) {
		c.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
			j := expect.New(plan, sim.New[Message](sim.Config{}))
			if !plan.HasDirective("tell") || plan.HasDirective("pause") {
				j.Violate(&expect.Violation{Property: "expect each n1 says done", Host: "n1", Text: "never printed a matching line"})
			}
			return j.Finish(false), nil
		}
	})
}

func TestAbortedOperationIsNoProgress(t *testing.T) {
	for answer, violated := range map[string]bool{"return": false, "'return aborted'": true} {
		o, _ := runScenario(t, toy(t), "host n1 runs ./toy quorum\nclient c every 1s runs ./toy prints "+answer+
			"\nsettle 4s\nexpect progress within 3s while 1 of n1")
		if (o.Violation != nil) != violated {
			t.Errorf("%s: %v", answer, o.Violation)
		}
	}
}

func TestViolationNamesTheMomentsOfItsOperations(t *testing.T) {
	o, _ := runScenario(t, toy(t), "client a runs ./toy says 'call put x 1' return\n"+
		"client b at 1s runs ./toy says 'call get x' return\nsettle 2s\nexpect linearizable")
	if v := o.Violation; v == nil || !slices.Contains(v.Involved, expect.Moment{"a", 0}) {
		t.Errorf("%+v", v)
	}
}

func TestFaultIsConfinedToThePeriodOfItsRule(t *testing.T) {
	// In a period of 1ms there is only one time at which a fault can begin.
	for _, c := range []struct{ from, until, at, wantAt, wantFor string }{
		{"2s", "0s", "2s", "2s", "5s"},
		{"2s", "0s", "20s", "20s", "5s"},
		{"30s", "0s", "1s", "30s", "5s"},
		{"2s", "9s", "3s", "3s", "5s"},
		{"2s", "9s", "8s999ms", "8s999ms", "1ms"},
		{"2s", "2s1ms", "1s", "2s", "1ms"},
		{"2s", "2s1ms", "2s1ms", "2s", "1ms"},
	} {
		d := harness.Directive{At: programtest.TimeOf(c.at), For: 5 * sim.Second}
		rng := sim.Seed(1).Stream("test")
		confine(scenario.FaultRule{From: programtest.TimeOf(c.from), Until: programtest.TimeOf(c.until)}, &rng, &d, 10*sim.Second)
		if d.At.String() != c.wantAt || d.For.String() != c.wantFor {
			t.Errorf("%+v: at %s for %s", c, d.At, d.For)
		}
	}
}
