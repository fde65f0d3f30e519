package program

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/sim"
)

const clusterHead = "kubernetes 1.37 with crd.yaml\noperator op1,op2 runs ./manager --leader-elect\n"

func parseCluster(t *testing.T, text string) (*Plan, error) {
	dir := t.TempDir()
	for name, content := range map[string]string{
		"crd.yaml": "{apiVersion: v1, kind: A, metadata: {name: a}}", "a.yaml": "{apiVersion: v1, kind: B, metadata: {name: b}}",
		"bad.yaml": "kind: A\n\tname: a\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return Parse(filepath.Join(dir, "operator.txt"), text)
}

func TestClusterScenarioIsPrintedAsItIsParsed(t *testing.T) {
	const text = `kubernetes 1.37 full with crd.yaml,a.yaml
ignore widgets .status.lastSync
ignore events
copy a.yaml /etc/a.yaml
operator op1,op2 runs ./manager --leader-elect
operator other at 20s runs ./other
faults conflict,crash
seed 1

10s     conflict widgets/status after=1 times=5
10s     late-watch all by=2s for=10s
10s     apply a.yaml
12s     crash leader for=5s
30s     delete a.yaml
settle 2m
`
	p, err := parseCluster(t, strings.TrimSuffix(text, "settle 2m\n"))
	if err != nil {
		t.Fatal(err)
	}
	if !Real(clusterHead) || p.String() != text {
		t.Errorf("got:\n%s\nwant:\n%s", p, text)
	}
	if got, want := p.faultKinds(), []string{"conflict", "crash", "late-watch"}; !slices.Equal(got, want) {
		t.Errorf("got the faults %q, want %q", got, want)
	}
}

func TestMistakesInAClusterScenarioAreExplained(t *testing.T) {
	for text, want := range map[string]string{
		"kubernetes 1.20\n":                                  "operator.txt:1: kubernetes: this release of Gyre has version 1.37",
		"kubernetes 1.37 with gone\n":                        "operator.txt:1: gone: ",
		"operator op runs ./manager\n":                       "operator.txt:1: operator: it needs a cluster",
		"host a runs ./a\n1s apply a.yaml\n":                 "operator.txt:2: apply: it needs a cluster",
		clusterHead + "1s apply bad.yaml\n":                  "operator.txt:3: bad.yaml:2: bad YAML: ",
		clusterHead + "1s reject Widget\n":                   `operator.txt:3: reject: "Widget" is no resource`,
		clusterHead + "1s expire-watch pods/status for=1s\n": `"pods/status" is no resource`,
		clusterHead + "ignore widgets status\n":              "operator.txt:3: ignore: write ignore RESOURCE [FIELD]",
		clusterHead + "operator leader runs ./manager\n":     "the name leader is taken",
		clusterHead + "copy gone /gone\n":                    "operator.txt:3: copy gone: ",
		clusterHead + "copy a.yaml a.yaml\n":                 "operator.txt:3: copy: write copy PATH /PATH",
		clusterHead + "kubernetes 1.37\n":                    "there is a host named kube already",
		"host a runs ./a\n1s crash leader\nsettle 1s\n":      "operator.txt:2: crash: ",
		clusterHead + "operator b every 1s runs ./manager\n": "operator: write operator NODES [at TIME] runs",
	} {
		if _, err := parseCluster(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

// clusterSearch returns a search whose runs are not executed, and that has learned its sweep.
func clusterSearch(t *testing.T, rules string) *Search {
	p, err := parseCluster(t, clusterHead+rules+"10s apply a.yaml\n30s delete a.yaml\n")
	if err != nil {
		t.Fatal(err)
	}
	s := &Search{Base: p, First: 1, runPlan: func(*Plan) (*Outcome, error) { return &Outcome{}, nil }}
	if baseline := s.runBaseline(context.Background()); baseline.err != nil {
		t.Fatal(baseline.err)
	}
	return s
}

func TestClusterSearchSweepsFirstAndInjectsGeneralFaultsOnlyOnRequest(t *testing.T) {
	for rules, want := range map[string][]string{"": {"crash"}, "faults pause\n": {"pause"}, "faults none\n": nil} {
		s := clusterSearch(t, rules)
		var kinds []string
		for seed := sim.Seed(1); seed < 100; seed++ {
			p := s.generatePlan(seed)
			faults := len(p.Steps) - len(p.workload())
			if seed <= sim.Seed(len(s.sweep)) && (faults > 1 || p.Seed != 1) {
				t.Errorf("%q: seed %s of the sweep is:\n%s", rules, seed, p.Timeline())
			}
			if _, err := parseIn(p.Dir, "generated.txt", p.String()); err != nil {
				t.Fatal(err)
			}
			kinds = append(kinds, p.faultKinds()...)
		}
		kinds = slices.Compact(slices.Sorted(slices.Values(kinds)))
		if !slices.Equal(kinds, want) {
			t.Errorf("%q: got the faults %q, want %q", rules, kinds, want)
		}
	}
}

func TestShrinkingAndNeighborsKeepTheWorkloadOfACluster(t *testing.T) {
	s := clusterSearch(t, "")
	p := s.Base.clone()
	p.Steps = kube.Trial{Workload: p.Steps, Faults: []harness.Directive{
		{At: sim.Time(10 * sim.Second), Verb: "reject", Word: "pods", Count: 1, Times: 10},
		{At: sim.Time(30 * sim.Second), Verb: "conflict", Word: "pods"},
	}}.Steps()
	failure := &Outcome{Violation: &Violation{Property: kube.SameEndState}}
	s.runPlan = func(p *Plan) (*Outcome, error) {
		if slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Times >= 2 }) {
			return failure, nil
		}
		return &Outcome{}, nil
	}
	f := &Finding{Outcome: failure, Plan: p}
	s.Reduce(context.Background(), f)
	if want := "reject pods times=2\n10s     apply a.yaml\n30s     delete a.yaml\n"; !strings.Contains(f.Plan.String(), want) {
		t.Errorf("shrunk to:\n%s", f.Plan.Timeline())
	}
	for i := range neighbors {
		if near := p.neighbor(i); !p.keepsClusterWorkload(near) || near.Seed == p.Seed {
			t.Errorf("neighbor %d is:\n%s", i, near.Timeline())
		}
	}
}

func TestFilesOfAHostCannotLeaveItsRoot(t *testing.T) {
	root, outside := t.TempDir(), t.TempDir()
	if err := os.Symlink(outside, filepath.Join(root, "link")); err != nil {
		t.Skip("this system has no symbolic links:", err)
	}
	w := &world{plan: &Plan{Date: defaultDate}}
	if err := w.writeFiles(root, map[string][]byte{"/a/b": nil}); err != nil || !exists(filepath.Join(root, "a", "b")) {
		t.Errorf("a plain file was not written: %v", err)
	}
	if err := w.writeFiles(root, map[string][]byte{"/link/b": nil}); err == nil || exists(filepath.Join(outside, "b")) {
		t.Errorf("a file was written through a link; the error is %v", err)
	}
}
