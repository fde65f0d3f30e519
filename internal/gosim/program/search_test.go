package program

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// fakeSearch returns a search that starts no programs. Its runs violate Failed if the plan has a crash of n1 and a
// partition, and another property if it pauses n2 and has no crash.
func fakeSearch(t *testing.T) *Search {
	p, err := scenario.Parse("kv.txt", "host n1,n2,n3 runs ./kv\nsettle 1m")
	if err != nil {
		t.Fatal(err)
	}
	p.Programs.Checked = true // there is no such program
	return &Search{
		Base: p, First: 1, Count: 200,
		runPlan: func(p *scenario.Plan) (*expect.Outcome, error) {
			o := &expect.Outcome{Virtual: sim.Second, Digest: uint64(len(p.Steps))}
			has := func(verb, node string) bool {
				return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
					return d.Verb == verb && (node == "" || d.Nodes[0] == node)
				})
			}
			if has("crash", "n1") && has("cut", "") {
				o.Violation = &expect.Violation{Property: scenario.Failed, Host: "n1"}
			} else if has("pause", "n2") && !has("crash", "") {
				o.Violation = &expect.Violation{Property: "another", Host: "n2"}
			}
			if v := o.Violation; v != nil {
				v.Cause, o.Violations = expect.CauseOf(p, v), []*expect.Violation{v}
			}
			return o, nil
		},
	}
}

// runSearch runs a campaign without saved findings that stops at the first finding, and returns that or nil.
func runSearch(t *testing.T, s *Search) (first *Finding, r *Result, err error) {
	c := testCampaign{Subject: Subject{Search: *s, Corpus: t.TempDir(), Waivers: filepath.Join(t.TempDir(), "none")}}
	c.adjust = func(c *campaign.Campaign[*Case]) {
		c.StopsAt = func(finding.Finding) bool { return true }
		c.Found = func(f *failure) { first = cmp.Or(first, f.Case.Finding) }
	}
	r, err = c.Run(t.Context())
	return first, r, err
}

func firstFinding(t *testing.T, s *Search) (*Finding, error) {
	f, _, err := runSearch(t, s)
	return f, err
}

// The finding is that of the first seed that fails, however many play at a time. It keeps only what it needs to fail in
// the same way.
func TestSearchShrinksFirstFailingSeed(t *testing.T) {
	s := fakeSearch(t)
	want := s.First
	for ; ; want++ {
		if o, _ := s.runPlan(s.generatePlan(want)); o.Violation != nil && o.Violation.Property == scenario.Failed {
			break
		}
	}
	s.First = want - 2
	for seed := s.First; seed < want; seed++ {
		if o, _ := s.runPlan(s.generatePlan(seed)); o.Violation != nil {
			t.Fatalf("the test needs other seeds: %d fails", seed)
		}
	}
	for _, workers := range []int{1, 8} {
		s.Workers = workers
		f, err := firstFinding(t, s)
		if err != nil || f == nil || f.Plan.Seed != want {
			t.Fatalf("%d workers: found %+v, %v, want seed %d", workers, f, err, want)
		}
		verbs := []string{}
		for _, d := range f.Plan.Steps {
			verbs = append(verbs, d.Verb)
		}
		slices.Sort(verbs)
		if !slices.Equal(verbs, []string{"crash", "cut"}) || f.From != len(s.generatePlan(want).Steps) || f.Digest != 2 {
			t.Errorf("%d workers: %d directives became %v, of a run with %d", workers, f.From, verbs, f.Digest)
		}
		if !strings.HasPrefix(f.Text(), "# kv.txt: ") && !strings.HasPrefix(f.Text(), "# kv: ") {
			t.Errorf("the scenario has no story:\n%s", f.Text())
		}
	}
	s.Budget = 3
	if f, err := firstFinding(t, s); err != nil || f.Runs != 3 {
		t.Errorf("%d runs to shrink, want 3: %v", f.Runs, err)
	}
}

// A run without a verdict counts as a plan, any other error ends the search.
func TestSearchWithoutFinding(t *testing.T) {
	s := fakeSearch(t)
	s.Workers, s.Count = 3, 30
	s.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
		if p.Seed%2 == 0 {
			return nil, sim.Limit{}
		}
		return &expect.Outcome{Virtual: sim.Minute, Missing: []string{"n1: not simulated: raw sockets"}}, nil
	}
	f, r, err := runSearch(t, s)
	if f != nil || err != nil || r.Seeds != 30 || r.Virtual != 15*sim.Minute {
		t.Errorf("found %v, %v after %d plans, %s", f, err, r.Seeds, r.Virtual)
	}
	if want := "problem: unsupported-raw-sockets; problem: limit"; describe(r) != want || len(r.Notes) != 1 {
		t.Errorf("15 runs lacked one thing, and 15 reached a limit; have %s and %q", describe(r), r.Notes)
	}
	wrong := errors.New("no such program")
	s.runPlan = func(*scenario.Plan) (*expect.Outcome, error) { return nil, wrong }
	if f, err := firstFinding(t, s); f != nil || !errors.Is(err, wrong) {
		t.Errorf("found %v, %v", f, err)
	}
}

// Plans have the faults that were asked for, on the hosts that may have them.
func TestGeneratedPlansRespectFaultsAndImmune(t *testing.T) {
	drawn := func(change func(s *Search)) (verbs, victims []string, most int) {
		s := fakeSearch(t)
		change(s)
		for seed := range sim.Seed(300) {
			p := s.generatePlan(seed)
			most = max(most, len(p.Steps))
			for _, d := range p.Steps {
				verbs, victims = append(verbs, d.Verb), append(victims, d.Nodes...)
			}
		}
		slices.Sort(verbs)
		slices.Sort(victims)
		return slices.Compact(verbs), slices.Compact(victims), most
	}
	verbs, victims, most := drawn(func(*Search) {})
	if slices.Contains(verbs, "wipe") || slices.Contains(verbs, "full-disk") || len(verbs) < 8 || len(victims) != 3 || most != 32 {
		t.Errorf("%q on %q, at most %d", verbs, victims, most)
	}
	verbs, _, _ = drawn(func(s *Search) {
		s.Base = s.Base.Clone()
		s.Base.Steps = append(s.Base.Steps, harness.Directive{Verb: "full-disk", Nodes: []string{"n1"}})
	})
	if !slices.Contains(verbs, "full-disk") || slices.Contains(verbs, "wipe") {
		t.Errorf("a scenario with a full disk: %q", verbs)
	}
	verbs, victims, most = drawn(func(s *Search) {
		s.Faults, s.Immune, s.Directives = []string{"wipe", "pause"}, []string{"n2"}, 3
	})
	if !slices.Equal(verbs, []string{"pause", "wipe"}) || !slices.Equal(victims, []string{"n1", "n3"}) || most != 3 {
		t.Errorf("%q on %q, at most %d", verbs, victims, most)
	}
}

// What fails in another way is no smaller plan.
func TestShrinkingKeepsTheViolatedProperty(t *testing.T) {
	s := fakeSearch(t)
	p, err := scenario.Parse("kv.txt", "host n1,n2 runs ./kv\n1s pause n2 for=1s\n2s crash n1 for=1s\n3s cut n1->n2 for=1s\nsettle 1m")
	if err != nil {
		t.Fatal(err)
	}
	o, _ := s.runPlan(p)
	f := &Finding{Outcome: o, Plan: p}
	s.Reduce(t.Context(), f)
	if len(f.Plan.Steps) != 2 || f.Plan.Steps[1].Verb != "cut" || f.Violation.Property != scenario.Failed {
		t.Errorf("%s\n%s", f.Violation, f.Plan)
	}
}

// One fault is enough if it comes at the right time: those that only delay something until then are omitted. Nothing
// but the plan decides where shrinking ends.
func TestShrinkingRetimesASingleFault(t *testing.T) {
	s := fakeSearch(t)
	s.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
		o, due := &expect.Outcome{}, 10*sim.Second // each pause delays what a crash spoils
		for _, d := range p.Steps {
			if d.Verb == "pause" {
				due += d.For
			}
		}
		for _, d := range p.Steps {
			if since := d.At.Sub(0) - due; d.Verb == "crash" && since >= 0 && since < 2*sim.Second {
				o.Violation = &expect.Violation{Property: scenario.Failed, At: sim.Time(due + 2*sim.Second)}
			}
		}
		return o, nil
	}
	p, err := scenario.Parse("kv.txt", "host n1,n2 runs ./kv\n1s pause n2 for=3s\n5s pause n2 for=4s\n17s crash n1 for=1s\nsettle 1m")
	if err != nil {
		t.Fatal(err)
	}
	o, _ := s.runPlan(p)
	f := &Finding{Outcome: o, Plan: p}
	s.Reduce(t.Context(), f)
	if len(f.Plan.Steps) != 1 || f.Plan.Steps[0].Verb != "crash" || f.Stopped {
		t.Errorf("after %d runs, stopped %t:\n%s", f.Runs, f.Stopped, f.Plan)
	}
	s.Budget, f = 2, &Finding{Outcome: o, Plan: p}
	s.Reduce(t.Context(), f)
	if !f.Stopped {
		t.Error("it had no time to finish, and does not say so")
	}
}

// What only this seed needs is omitted, if the plan may have another one.
func TestShrinkingMayChangeTheSeed(t *testing.T) {
	for _, reseed := range []bool{false, true} {
		s := fakeSearch(t)
		s.Reseed = reseed
		s.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
			o := &expect.Outcome{}
			has := func(verb string) bool {
				return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Verb == verb })
			}
			if has("pause") && (has("crash") || p.Seed == 3) {
				o.Violation = &expect.Violation{Property: scenario.Failed}
			}
			return o, nil
		}
		p, err := scenario.Parse("kv.txt", "host n1,n2 runs ./kv\nseed 1\n1s crash n2 for=1s\n2s pause n1 for=1s\nsettle 1m")
		if err != nil {
			t.Fatal(err)
		}
		f := &Finding{Plan: p, Outcome: &expect.Outcome{Violation: &expect.Violation{Property: scenario.Failed}}}
		s.Reduce(t.Context(), f)
		if left := len(f.Plan.Steps); reseed != (left == 1) || reseed != (f.Plan.Seed != 1) {
			t.Errorf("reseed %t: %d directives are left, seed %s", reseed, left, f.Plan.Seed)
		}
	}
}

// A search does not say "holds" of a scenario that fails as it is written. A client that it pauses gets faults, too.
func TestSearchRunsTheScenarioAsWritten(t *testing.T) {
	s := fakeSearch(t)
	p, err := scenario.Parse("kv.txt", "host n1 runs ./kv\nclient n2,n3 runs ./kv\n6s pause n2 for=10s\nsettle 1m")
	if err != nil {
		t.Fatal(err)
	}
	p.Programs.Checked = true
	s.Base, s.Faults, s.Workers = p, []string{"cut"}, 1
	if f, err := firstFinding(t, s); err != nil || f == nil || f.Violation.Host != "n2" {
		t.Errorf("%+v, %v", f, err)
	}
	s.Faults = []string{"pause"}
	var hit []string
	for seed := range sim.Seed(20) {
		for _, d := range s.generatePlan(seed).Steps {
			hit = append(hit, d.Nodes...)
		}
	}
	if have := slices.Compact(slices.Sorted(slices.Values(hit))); !slices.Equal(have, []string{"n1", "n2"}) {
		t.Errorf("faults hit %v", have)
	}
}

// clusterSearch returns a search whose runs are not executed, and that has learned its sweep.
func clusterSearch(t *testing.T, rules string) *Search {
	p, err := programtest.ParseCluster(t, programtest.ClusterHead+rules+"10s apply a.yaml\n30s delete a.yaml\n")
	if err != nil {
		t.Fatal(err)
	}
	s := &Search{Base: p, First: 1, runPlan: func(*scenario.Plan) (*expect.Outcome, error) { return &expect.Outcome{}, nil }}
	if _, err := s.runBaseline(context.Background()); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestShrinkingAndNeighborsKeepTheWorkloadOfACluster(t *testing.T) {
	s := clusterSearch(t, "")
	p := s.Base.Clone()
	p.Steps = kube.Trial{Workload: p.Steps, Faults: []harness.Directive{
		{At: sim.Time(10 * sim.Second), Verb: "reject", Word: "pods", Count: 1, Times: 10},
		{At: sim.Time(30 * sim.Second), Verb: "conflict", Word: "pods"},
	}}.Steps()
	failure := &expect.Outcome{Violation: &expect.Violation{Property: kube.SameEndState}}
	s.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
		if slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Times >= 2 }) {
			return failure, nil
		}
		return &expect.Outcome{}, nil
	}
	f := &Finding{Outcome: failure, Plan: p}
	s.Reduce(context.Background(), f)
	if want := "reject pods times=2\n10s     apply a.yaml\n30s     delete a.yaml\n"; !strings.Contains(f.Plan.String(), want) {
		t.Errorf("shrunk to:\n%s", f.Plan.Timeline())
	}
	for i := range neighbors {
		if near := s.kind().Neighbor(p, i); !reflect.DeepEqual(near.Workload(), p.Workload()) || near.Seed == p.Seed {
			t.Errorf("neighbor %d is:\n%s", i, near.Timeline())
		}
	}
}
