package scenarios_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

var updateSeeds = flag.Uint64("gyre.updates", 0, "how many seeds TestValuesConvergeUnderFaults runs (0: a sample)")

// planWithUpdates returns a scenario in which hosts change their values in about three of five steps, and the others
// are faults and edits. Only the releases can run one with a program.
func planWithUpdates(t *testing.T, seed sim.Seed, steps int, hasProgram bool) *plan.Plan {
	rng := seed.Stream("updates")
	pick := func(choices ...string) string { return choices[rng.Below(uint64(len(choices)))] }
	var text strings.Builder
	fmt.Fprintf(&text, "# updates: under faults.\n\ncluster controllers=3 routers=2\nservice web on routers\nseed %s\n", seed)
	hosts := []string{"web on rtr1", "web on routers"}
	others := []string{"touch web", "delete web on rtr1", "transfer", "snapshot controllers"}
	if hasProgram {
		text.WriteString("sdk api via rtr1,rtr2\n")
		hosts = append(hosts, "api on sdk1", "api on sdk1")
		others = append(others, "rekey sdk1", "rekey sdk1", "rebind sdk1", "restart sdk1", "break sdk1->rtr1")
	}
	at := sim.Time(70 * sim.Second) // Routers have saved their ids by then.
	for range steps {
		at = at.Add(rng.Between(0, 3) * rng.Between(0, 2000) * sim.Millisecond)
		ctl, span := pick("leader", "ctl1", "ctl2", "ctl3"), pick("1s", "8s", "40s")
		fault := pick("restart rtr1 down="+span, "restart "+ctl+" down="+span, "crash "+ctl+" after=2 for="+span,
			"cut rtr1<->"+ctl+" for="+span, "cut "+ctl+" | controllers for="+span, "stall rtr1->"+ctl+" for="+span,
			"stall "+ctl+"->rtr1 for="+span, "pause "+ctl+" for="+span, "break rtr1->"+ctl, "read-only on for="+span)
		cost := "cost " + pick(hosts...) + " to " + pick("0", "1", "2")
		precedence := "precedence " + pick(hosts...) + " to " + pick("default", "required", "failed")
		fmt.Fprintf(&text, "%s %s\n", at, pick(cost, precedence, pick(cost, precedence), fault, pick(others...)))
	}
	return plantest.Parse(t, text.String()+"settle 45m\n")
}

func runUpdates(t *testing.T, p *plan.Plan, algorithm string) *play.Outcome {
	return plantest.Play(t, p, algorithm, play.Options{NoDigest: true, Lean: true, Hush: true})
}

// Gyre's algorithms and the release with all fixes end with the hosts' values. The release without them does not, which
// shows that the scenarios can tell.
func TestValuesConvergeUnderFaults(t *testing.T) {
	seeds, lost := sim.Seed(max(*updateSeeds, longtest.Or[uint64](8, 300))), 0
	for seed := sim.Seed(1); seed <= seeds; seed++ {
		for _, algorithm := range []string{"ideal", "reference", "ziti-fixed"} {
			p := planWithUpdates(t, seed, 20, algorithm == "ziti-fixed")
			if found := alarms(runUpdates(t, p, algorithm)); found != nil {
				t.Errorf("%s: %s\n%s", algorithm, strings.Join(found, "\n"), p)
			}
		}
		if lost == 0 {
			o := runUpdates(t, planWithUpdates(t, seed, 20, true), "ziti-2.1.0")
			if o.Report.Verdict("same-values").Status == verdict.Violated {
				lost++
			}
		}
	}
	if lost == 0 {
		t.Errorf("ziti-2.1.0 has lost no update in %d seeds", seeds)
	}
}

// However many updates hosts ask for, the writes that carry them out are no oscillation.
func TestManyUpdatesAreNoOscillation(t *testing.T) {
	for _, updates := range []int{30, 300} {
		for algorithm, host := range map[string]string{
			"ideal": "web on rtr1", "reference": "web on rtr1", "ziti-fixed": "api on sdk1", "ziti-2.1.0-pre4": "web on rtr1",
		} {
			var text strings.Builder
			text.WriteString("# many: updates.\n\ncluster controllers=3 routers=1\nservice web on rtr1\n")
			if strings.HasPrefix(host, "api") {
				text.WriteString("sdk api via rtr1\n")
			}
			for i := range updates {
				fmt.Fprintf(&text, "%s cost %s to %d\n", 30*sim.Second+sim.Duration(i)*100*sim.Millisecond, host, i+1)
			}
			o := runUpdates(t, plantest.Parse(t, text.String()+"settle 45m\n"), algorithm)
			if v := o.Report.Verdict("same-values"); alarms(o) != nil || v.Status != verdict.Holds {
				t.Errorf("%s, %d updates: %v; same-values: %s", algorithm, updates, alarms(o), v.Text)
			}
		}
	}
}

// If every answer takes longer than the timeout, a health check of OpenZiti repeats its update for ever. Each of those
// is written, unless the leader skips it. Gyre's fix and the reference wait longer, and come to rest.
func TestEndlessUpdatesAreAnOscillation(t *testing.T) {
	p := plantest.Parse(t, "# slow: answers.\n\ncluster controllers=1 routers=1\nservice web on rtr1\n"+
		"link rtr1<->ctl1 latency=3s\n\n5m cost web on rtr1 to 3\nsettle 45m\n")
	for algorithm, want := range map[string]verdict.Status{
		"ziti-2.1.0": verdict.Violated, "ziti-2.1.0-S78": verdict.Holds, "reference": verdict.Holds,
	} {
		o := runUpdates(t, p, algorithm)
		if v := o.Report.Verdict("no-spin"); v.Status != want || o.Report.Deletes != 0 {
			t.Errorf("%s: no-spin is %s after %d deletes, want %s: %s", algorithm, v.Status, o.Report.Deletes, want, v.Text)
		}
		if got := play.Summary(o, "no-spin"); want == verdict.Violated && !strings.HasSuffix(got, " updates") {
			t.Errorf("%s: the summary is %q", algorithm, got)
		}
	}
}

// Each bug in the updates of a terminator shows in its scenario, and its fix removes it.
func TestScenariosOfUpdatesMeetExpectations(t *testing.T) {
	files, err := filepath.Glob("suspects/S7[3-9]-*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scenarios: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		p := plantest.Parse(t, string(text))
		if len(p.Expect) == 0 {
			t.Errorf("%s expects nothing", file)
		}
		for _, block := range p.Expect {
			for _, want := range block.Lines {
				got := statusIn(play.Summary(runUpdates(t, p, want.Algorithm), block.Property))
				if got != statusIn(want.Text) {
					t.Errorf("%s: %s is %s in %s, want %s", file, block.Property, got, want.Algorithm, want.Text)
				}
			}
		}
		if found := alarms(runUpdates(t, p, "ziti-fixed")); found != nil {
			t.Errorf("%s: ziti-fixed: %v", file, found)
		}
	}
}
