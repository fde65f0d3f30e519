package operator_test

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/testkit/programtest"
	"gyre/internal/trace"
)

func TestMain(m *testing.M) { os.Exit(programtest.Main(m)) }

// TestClusterRunsWithAFakeControlPlane covers the simulator's side of a cluster. .ci/kubernetes runs the real one.
func TestClusterRunsWithAFakeControlPlane(t *testing.T) {
	programtest.NeedSandbox(t)
	fake := filepath.Join(t.TempDir(), "fakecluster")
	if err := scenario.Go("testdata/fakecluster", "build", "-ldflags=-w", "-o", fake); err != nil {
		t.Fatal(err)
	}
	planOf := func(t *testing.T, timeline string) *scenario.Plan {
		p, err := programtest.ParseCluster(t, "kubernetes 1.37\ncopy a.yaml /gyre-test/a.yaml\noperator op1,op2 runs "+fake+
			" /gyre-test/a.yaml /var/run/secrets/kubernetes.io/serviceaccount/namespace\n"+timeline)
		if err != nil {
			t.Fatal(err)
		}
		p.Groups[0].Command = fake
		return p
	}

	t.Run("hosts get their files, and a writer is killed", func(t *testing.T) {
		p, text := planOf(t, "10s crash-writer pods\n10s apply a.yaml\n"), &strings.Builder{}
		tracer := trace.Trace(text, trace.Options{Names: p.Cast()}, world.HideTraffic(p, world.Words()))
		o, err := program.Run(p, tracer)
		if err != nil || tracer.Flush() != nil || o.Violation != nil || o.Unknown() != "" || len(o.Idle) > 0 {
			t.Fatalf("got %+v and the error %v", o, err)
		}
		got := strings.Join(strings.Fields(text.String()), " ")
		want := []string{"| {apiVersio <nil>", "| apiVersion <nil>", "| op2 creates pods/a-00000", "op2 ! crash"}
		if len(o.Unjudged) == 0 { // otherwise this system lets no host write to /var/run
			want = append(want, "| default <nil>")
		}
		for _, line := range want {
			if !strings.Contains(got, line) {
				t.Errorf("the trace lacks %q:\n%s", line, text)
			}
		}
		if strings.Contains(got, "typed") || o.Virtual >= p.Settle {
			t.Errorf("the trace has commands, or the run of %s has not ended early:\n%s", o.Virtual, text)
		}
	})

	t.Run("the sweep finds a child too many", func(t *testing.T) {
		s := program.Subject{Search: program.Search{Base: planOf(t, "10s apply a.yaml\n"), First: 1, Count: 1, Workers: 1}, Corpus: t.TempDir()}
		c, err := s.NewCampaign()
		if err != nil {
			t.Fatal(err)
		}
		var f *program.Finding
		c.StopsAt = func(finding.Finding) bool { return true }
		c.Found = func(found *campaign.Failure[*program.Case]) { f = cmp.Or(f, found.Case.Finding) }
		_, err = s.Run(t.Context())
		if err != nil || f == nil {
			t.Fatalf("got %v and the error %v", f, err)
		}
		if f.Violation.Property != kube.NoExtraChildren || !slices.Equal(f.Cause().Needs, []string{kube.LateWatch}) {
			t.Errorf("found:\n%s", f.Text())
		}
	})

	t.Run("a duplicate that stays is one violation, unless its end state was saved", func(t *testing.T) {
		p := planOf(t, "9s late-watch pods by=2s for=5s\n10s apply a.yaml\n")
		p.CollectAll = true
		o, err := program.Run(p)
		if err != nil || len(o.Violations) != 1 || o.Violation.Property != kube.NoExtraChildren {
			t.Fatalf("got the violations %v and the error %v", o.Violations, err)
		}
		o, err = program.Run(p.WithTarget(finding.Cause{Kind: kube.SameEndState, Message: "pods differ in number"}))
		if err != nil || o.Violation == nil || o.Violation.Property != kube.SameEndState {
			t.Errorf("got the violations %v and the error %v", o.Violations, err)
		}
	})

	t.Run("a hot loop is excused only while the cache is stale", func(t *testing.T) {
		for fault, wantExcused := range map[string]bool{
			"9s late-watch pods by=2s for=5s": true, "8s late-watch pods by=2s for=1s": true, "7s expire-watch pods for=1s": true,
			"6s late-watch pods by=2s for=1s": false, "5s expire-watch pods for=1s": false,
			"strict stale-cache\n9s late-watch pods by=2s for=5s": false,
		} {
			o, err := program.Run(planOf(t, fault+"\n10s delete a.yaml\n"))
			if err != nil {
				t.Fatal(err)
			}
			isNoted := strings.Contains(strings.Join(o.Warnings.Notes(), "\n"), "hot loop (services is created and deleted)")
			if isNoted != wantExcused || (o.Violation == nil) != wantExcused {
				t.Errorf("%s: got the violation %v and the warnings %v", fault, o.Violation, o.Warnings)
			}
		}
	})

	t.Run("an operator that does nothing has no verdict", func(t *testing.T) {
		if o, err := program.Run(planOf(t, "")); err != nil || !strings.Contains(o.Unknown(), "the operator wrote nothing") {
			t.Errorf("got %+v and the error %v", o, err)
		}
	})

	t.Run("nor has it under a fault, or in a search", func(t *testing.T) {
		o, err := program.Run(planOf(t, "5s crash op1 for=1s\nsettle 10s\n"))
		if err != nil || !strings.Contains(o.Unknown(), "the operator wrote nothing") {
			t.Errorf("got %+v and the error %v", o, err)
		}
		s := program.Subject{Search: program.Search{Base: planOf(t, ""), First: 1, Count: 1, Workers: 1}, Corpus: t.TempDir()}
		if _, err = s.NewCampaign(); err == nil {
			_, err = s.Run(t.Context())
		}
		if outcome, _ := cli.OutcomeOf(err); outcome != cli.Inconclusive {
			t.Errorf("the search ends as %s: %v", outcome, err)
		}
	})

	t.Run("a backoff is waited out, but no more", func(t *testing.T) {
		for path, want := range map[string]string{"slow.yaml": "", "stuck.yaml": kube.DeletionsFinish} {
			p := planOf(t, "10s apply a.yaml\n20s delete a.yaml\n")
			p.Steps[1].Word = path
			if err := os.Link(p.Path("a.yaml"), p.Path(path)); err != nil {
				t.Fatal(err)
			}
			o, err := program.Run(p)
			if err != nil {
				t.Fatal(err)
			}
			if got := cmp.Or(o.Violation, &expect.Violation{}).Property; got != want || o.Unknown() != "" {
				t.Errorf("%s: got the violation %v, and %q", path, o.Violation, o.Unknown())
			}
		}
	})

	t.Run("a refused manifest is an error", func(t *testing.T) {
		_, err := program.Run(planOf(t, "1s apply crd.yaml\n"))
		if want := "crd.yaml:1: the API server refuses A a: no"; err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	})
}
