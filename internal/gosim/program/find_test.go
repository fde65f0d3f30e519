package program

import (
	"flag"
	"strings"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

var findPlans = flag.Int("gyre.find", 0, "count how many of so many plans find each planted bug")

// planted are scenarios of services with a bug that needs two or three faults in the right order. They are in
// testdata/planted, and what must not be said tells that one has failed.
var planted = []struct{ name, hosts, expect string }{
	{"broker", "host broker runs P broker\nclient p1,p2,p3 runs P producer\nclient c runs P consumer", "never twice"},
	{"commit", "host co runs P coordinator\nhost b1,b2 runs P bank", `agree transaction (\S+) (\S+)`},
	{"elect", "host n1,n2,n3 runs P elect", `agree term (\d+) led by (\S+)`},
	{"ids", "host ids runs P ids\nclient r runs P reader", "never twice"},
	{"journal", "host db runs P journal\nhost witness runs P witness\nclient w runs P adder\nlink db<->witness latency=120ms",
		"never lost"},
	{"lock", "host lock runs P lock\nhost w1,w2,w3 runs P worker\nhost target runs P target", "never stale"},
	{"member", "host m1,m2,m3,m4 runs P member", "never gave up"},
	{"replica", "host l runs P leader\nhost r1,r2 runs P replica", `agree entry (\d+) sum (\S+)`},
	{"views", "client v runs P views\nhost s1,s2,s3 runs P store\nclient w runs P writer", "never lost"},
}

// TestGeneratedPlansFindPlantedBugs sees that plans still find the bug of one service. With -gyre.find 150 it counts
// how many of 150 find each: to compare ways of drawing them.
func TestGeneratedPlansFindPlantedBugs(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of generated plans")
	programtest.NeedSandbox(t)
	bin := t.TempDir()
	for _, service := range planted {
		plans := *findPlans
		if plans == 0 && service.name == "journal" {
			plans = 30
		}
		if plans == 0 {
			continue
		}
		settle := "5s"
		if service.name == "member" { // they give up after 15 seconds
			settle = "25s"
		}
		p, err := scenario.Parse("find.txt", strings.ReplaceAll(service.hosts, " P ", " ./testdata/planted ")+
			"\nsettle "+settle+"\nexpect "+service.expect)
		if err != nil {
			t.Fatal(err)
		}
		p.Bin = bin
		if err := p.Build(); err != nil {
			t.Fatal(err)
		}
		s, found := &Search{Base: p, Span: 30 * sim.Second}, 0
		for seed := range plans {
			o, err := Run(s.generatePlan(sim.Seed(seed)))
			if err != nil {
				t.Fatal(service.name, seed, err)
			}
			if o.Violation != nil {
				found++
			}
		}
		t.Logf("%s: found by %d of %d plans", service.name, found, plans)
		if *findPlans == 0 && found < 3 {
			t.Errorf("only %d of %d plans find the bug of %s", found, plans, service.name)
		}
	}
}

// services are as people write them. B is nothing, or the word with which one has its bug.
var services = []struct{ name, hosts, expect string }{
	{"an election", "host n1,n2,n3 runs P primary B", `agree term (\d+) led by (\S+)`},
	{"a log library", "host app runs P rotate B\nhost seen runs P seen", "never ^lost"},
	{"a cache", "host origin runs P origin\nhost cache runs P cache B\nclient v runs P visitor", "succeeds P same"},
	{"an outbox", "host shop runs P shop B\nhost mail runs P seen\nclient b runs P buyer", "succeeds P mailed"},
	{"a job queue", "host queue runs P queue B\nhost results runs P seen\nclient w1,w2 runs P hand\nclient b runs P boss",
		"succeeds P worked"},
}

// TestServices sees that plans find the bugs of these services, and nothing without them. With -gyre.find 60 it says
// which of 60 plans is the first: of those that Gyre draws, and of plans with faults at any time in a minute.
func TestServices(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of generated plans")
	programtest.NeedSandbox(t)
	bin, most := t.TempDir(), max(*findPlans, 40)
	for _, service := range services {
		t.Run(service.name, func(t *testing.T) {
			search := func(bug string, rehearsed bool) *Search {
				text := service.hosts + "\nsettle 10s\nexpect " + service.expect + "\n"
				p, err := scenario.Parse("find.txt", strings.NewReplacer(" P ", " ./testdata/planted ", " B", bug).Replace(text))
				if err != nil {
					t.Fatal(err)
				}
				p.Bin = bin
				if err := p.Build(); err != nil {
					t.Fatal(err)
				}
				s := &Search{Base: p, First: 1, runPlan: func(p *scenario.Plan) (*expect.Outcome, error) { return Run(p) }}
				if !rehearsed {
					return s
				}
				if o, _ := s.runBaseline(t.Context()); o.err != nil || o.Violation != nil {
					t.Fatalf("without a fault: %v, %+v", o.err, o)
				}
				return s
			}
			if n, o := firstFailingPlan(t, search("", true), most/4); n > 0 {
				t.Errorf("it has no bug, but plan %d says %s", n, o.Violation)
			}
			n, _ := firstFailingPlan(t, search(" bug", true), most)
			if *findPlans > 0 {
				anytime, _ := firstFailingPlan(t, search(" bug", false), most)
				t.Logf("plan %d, and %d with faults at any time (0: none of %d)", n, anytime, most)
			} else if n == 0 {
				t.Errorf("no plan of %d finds the bug", most)
			}
		})
	}
}

// firstFailingPlan returns the number of the first plan that fails, up to a limit, or 0.
func firstFailingPlan(t *testing.T, s *Search, most int) (int, *expect.Outcome) {
	for n := 1; n <= most; n++ {
		o, err := Run(s.generatePlan(sim.Seed(n)))
		if err != nil {
			t.Fatal(n, err)
		}
		if o.Violation != nil {
			return n, o
		}
	}
	return 0, nil
}
