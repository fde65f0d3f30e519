package operator_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// verdictCases are scenarios for the operators in testdata/cases. want is a pattern for the verdict, followed by what
// the run has exercised and by its notes.
var verdictCases = []struct{ name, operator, timeline, want string }{
	{"an idle operator under a fault", "idle", "10s apply a.yaml; 11s crash op1 for=5s",
		"^unknown: the operator wrote nothing.*writes of the operator: none"},
	{"every write is refused", "invalid", "10s apply a.yaml", "^unknown: the operator stored nothing.*422.*Not_A_Name"},
	{"the second write is refused", "halfway", "10s apply a.yaml; 30s delete a.yaml",
		"^unknown: .*the API server refuses op1: create configmaps/Not_A_Name: 422"},
	{"a wait that a deletion hides", "balancer", "10s apply a.yaml; 30s delete a.yaml", "^unknown: .*no load balancer"},
	{"a wait under a fault", "balancer", "10s reject services; 10s apply a.yaml",
		"^unknown: even without faults, .*services/a has no address"},
	{"exec", "exec", "10s apply a.yaml", "^unknown: .*needs exec of pods/a, but no container runs"},
	{"exec for an order that is ready", "setup", "10s apply a.yaml", "^unknown: .*needs exec of pods/a.*exec PODS succeeds"},
	{"exec that succeeds", "exec", "exec pods/a succeeds; 10s apply a.yaml", "^holds.*became ready: orders/a; ..$"},
	{"exec that prints", "exec", "exec pods/a prints a.yaml for false; exec pods/a prints map.yaml for true; " +
		"exec pods/a succeeds; 10s apply a.yaml; expect each op1 says the stream is .*kind: ConfigMap.*Success", "^holds"},
	{"exec that prints much", "exec",
		"exec pods/a prints many.yaml; 10s apply a.yaml; expect each op1 says o0.*o999.*Success", "^holds"},
	{"exec of another command", "exec", "exec pods/a prints a.yaml for false; 10s apply a.yaml",
		"^unknown: .*needs exec of pods/a"},
	{"exec in another pod", "exec", "exec pods/b* succeeds; 10s apply a.yaml", "^unknown: .*needs exec of pods/a"},
	{"exec under a fault", "setup",
		`exec pods/a succeeds; 10s reject pods; 10s apply a.yaml; expect each kube says op1 executes in pods/a: "true"`, "^holds"},
	{"a finalizer that needs a container", "cleanup", "10s apply a.yaml; 20s delete a.yaml",
		"^unknown: orders/a was deleted .*, but the operator may still be waiting: it needs exec"},
	{"an operand that refuses", "connect", "10s apply a.yaml", "^unknown: .*port 5432 of pods/a refuses connections"},
	{"an uneven spread", "zones", "10s crash-writer configmaps; 10s apply a.yaml",
		`^violated: configmaps/a-\* .data.zone is "z0 \(3 times\) and z1"`},
	{"a failed list is taken for an empty one", "password", "10s fail-read configmaps after=1; 10s apply a.yaml",
		`^violated: op1 created configmaps/a-.* has 2 configmaps`},
	{"the same, with the watch cache", "password", "full; 10s fail-read configmaps after=1; 10s apply a.yaml",
		`^violated: op1 created configmaps/a-.* has 2 configmaps`},

	{"1,000 children", "children", "10s apply large.yaml", "^holds.*configmaps 1000, orders 1001; became ready: orders/a"},
	{"1,000 objects", "children", "10s apply many.yaml", "^holds.*became ready: orders/o0, .* 997 more"},
	{"endless children", "multiply", "10s apply a.yaml", `^violated: configmaps/a-\* multiplies`},
	{"staggered timers", "heartbeat", "10s apply few.yaml", "^holds.*are not taken for a loop"},
	{"the name of the leader", "signed", "5s crash op1 for=20s; 10s apply a.yaml; operator op2 at 12s runs ./op signed",
		"^holds"},
	{"a backoff of 11 minutes", "backoff", "10s apply a.yaml; 20s reject orders; 20s delete a.yaml",
		"^holds.*finished only after the settle time"},

	{"a conflict", "inherit", `10s conflict orders/status; 10s apply a.yaml; expect each op1 says ^409 "Conflict"`, "^holds"},
	{"a rejection", "inherit",
		`10s reject orders/status; 10s apply a.yaml; expect each op1 says ^500 "" after 0s: etcdserver: leader changed$`, "^holds"},
	{"a failed get", "exec", "exec pods/a succeeds; 10s fail-read pods; 10s apply a.yaml; " +
		`expect each kube says op1: get pods/a: 500 \(fail-read\); expect never get pods/a: 404`, "^holds"},
	{"a lost reply", "inherit",
		`10s lose-reply orders/status; 10s apply a.yaml; expect each op1 says ^504 "Timeout" after 34s`, "^holds"},
	{"an expired watch", "watch", "10s expire-watch orders for=5s; 10s apply a.yaml; " + staysExpired, "^holds"},
	{"an expired watch, with the watch cache", "watch",
		"full; 10s expire-watch orders for=5s; 10s apply a.yaml; " + staysExpired, "^holds"},
	{"an idle watch", "watch", "10s apply a.yaml; 20s apply map.yaml; 16m apply few.yaml; expect never expiry", "^holds"},
	{"a watch after a restart", "watch", "10s apply a.yaml; 15s apply map.yaml; 20s crash kube for=5s; " + staysExpired,
		"^holds"},

	{"a slow loop", "recreate", "10s apply a.yaml", "^violated: configmaps/a is replaced by an equal one by op1 every 45s"},
	{"a deleted child that returns", "entries", "10s apply a.yaml; 20s kubectl delete configmaps/a", "^holds"},
	{"a child that does not exist", "password", "10s apply a.yaml; 20s kubectl delete configmaps/a", "^unknown: .* not found"},
	{"an edit that leaves a key", "entries", `10s apply a.yaml; 20s kubectl patch orders/a --type=merge -p '{"spec":{"size":3}}'`,
		"^violated: configmaps/a .data.k3 is set, as op1 wrote it; after a fresh apply it is .none."},
	{"a refused edit", "entries", `10s apply a.yaml; 20s kubectl label orders/a 'b=no label'`, "^holds"},
	{"a fight with a neighbor", "replace", "10s apply a.yaml; 20s neighbor kubectl label configmaps/a b=c",
		"^violated: configmaps/a .metadata.labels.b flips"},
	{"the same label at admission", "replace", "10s apply a.yaml; 20s admission kubectl label configmaps/a b=c; " +
		"expect each kube says updates configmaps/a: .metadata.labels.b .none. -> c; expect never labels.b c -> ", "^holds"},

	{"needless requests", "events", "10s apply a.yaml", `^holds.*1 request in each pass changes nothing: create configmaps at \S*main.go:\d+` +
		`.*1 request in each pass changes nothing: update configmaps at \S*main.go:\d+`},
	{"an edit that the operator refuses", "refuse", resized, `^holds.*configmaps/a .data.size is 4.*an order keeps its size.*strict refused-edit`},
	{"a refusal, overruled", "refuse", "strict refused-edit; " + resized, "^violated: configmaps/a .data.size is 4"},
	{"an edit whose event is dropped", "deaf", resized, "^violated: configmaps/a .data.size is 4"},
	{"an edit that the API server refuses", "frozen", resized, "^violated: the operator has failed .*update configmaps/a: 422"},
	{"the same refusal, under earlier checks", "refuse", "checks 2; " + resized, "^violated: configmaps/a .data.size is 4"},
	{"a child that returns when its owner is touched", "events", "10s apply a.yaml; 20s kubectl delete configmaps/a",
		"^holds.*until Gyre touched the objects, configmaps/a is missing.*strict repaired-on-touch"},
	{"a late repair, overruled", "events", "strict all; 10s apply a.yaml; 20s kubectl delete configmaps/a",
		"^violated: configmaps/a is missing"},
}

const resized = `10s apply a.yaml; 20s kubectl patch orders/a --type=merge -p '{"spec":{"size":3}}'`

const staysExpired = "expect each op1 says expiry 2 has status 200 and code 410 Expired"

// TestVerdicts runs small operators against the real control plane, which must have been built.
func TestVerdicts(t *testing.T) {
	longtest.AtNight(t, ".ci/kubernetes runs a few operators before a merge")
	needControlPlane(t)
	dir := prepareCases(t)
	for _, c := range longtest.Tonight(2, verdictCases) {
		t.Run(c.name, func(t *testing.T) {
			timeline, mode := c.timeline, ""
			if rest, ok := strings.CutPrefix(timeline, "full; "); ok {
				timeline, mode = rest, " full"
			}
			p, err := scenario.Parse(filepath.Join(dir, "case.txt"), fmt.Sprintf(
				"kubernetes 1.37%s with crd.yaml\noperator op1 runs ./op %s\n%s\nperiods up to 30s\nsettle 30s\n", mode, c.operator,
				strings.ReplaceAll(timeline, "; ", "\n")))
			if err != nil {
				t.Fatal(err)
			}
			o, err := program.Run(p)
			if err != nil {
				t.Fatal(err)
			}
			got := "holds"
			if o.Violation != nil {
				got = "violated: " + o.Violation.Text
			} else if why := o.Unknown(); why != "" {
				got = "unknown: " + why
			}
			got = fmt.Sprint(got, "; ", strings.Join(o.Exercised, "; "), "; ",
				append(cli.NoteTexts(o.Unjudged), o.OmissionsOf(expect.Uncompared)...))
			for _, warning := range o.Warnings.Notes() {
				got += "; " + strings.ReplaceAll(warning, "\n", " ")
			}
			if !regexp.MustCompile(c.want).MatchString(got) || len(o.Idle) > 0 && !strings.Contains(timeline, "kubectl") {
				t.Errorf("got  %s\nwant %s\nfaults without effect: %q", got, c.want, o.Idle)
			}
			// Only an unfinished deletion is worth the wait: it is a violation if the operator stops asking for the container.
			if strings.Contains(got, "no container runs") && !p.HasFaults() {
				if waited := o.Virtual >= kube.MaxBackoff; waited != strings.Contains(got, "waits for the finalizer") {
					t.Errorf("the run has ended after %s, and the longest backoff is %s", o.Virtual, kube.MaxBackoff)
				}
			}
			t.Log(o.Virtual, got)
		})
	}
}

func needControlPlane(t *testing.T) {
	t.Helper()
	longtest.BeforeMerge(t, "it needs the control plane of Kubernetes")
	programtest.NeedSandbox(t)
	if path, err := kube.ControlPlane(); err != nil || !kube.IsControlPlane(path) {
		t.Skip("the control plane has not been built: run .ci/kubernetes")
	}
}

func TestGeneratedWorkloadsFindPlantedBugs(t *testing.T) {
	longtest.AtNight(t, "it runs searches with the control plane of Kubernetes")
	needControlPlane(t)
	dir := prepareCases(t)
	for _, c := range longtest.Tonight(2, []struct{ operator, kind, want string }{
		{"once", "children", "services/a .spec.ports[0].port is 81, as user wrote it"},
		{"byname", "deletion", "orders/a was applied again, but the operator has not written its status"},
		{"entries", "spec", "configmaps/a .data.k0 is set"},
		{"deaf", "spec", "configmaps/a .data.size is 4"},
		{"events", "spec,children", ""},
		{"refuse", "spec", ""},
	}) {
		p, err := scenario.Parse(filepath.Join(dir, "case.txt"), fmt.Sprintf("kubernetes 1.37 with crd.yaml\n"+
			"operator op1 runs ./op %s\n10s apply a.yaml\nvary %s\nperiods up to 30s\nsettle 30s\nfaults none\n", c.operator, c.kind))
		if err != nil {
			t.Fatal(err)
		}
		s := program.Subject{Search: program.Search{Base: p, First: 1, Count: 2, Workers: 1, Budget: 1}, Corpus: t.TempDir(), NoExplain: true}
		search, err := s.NewCampaign()
		if err != nil {
			t.Fatal(err)
		}
		var found []*program.Finding
		search.Found = func(f *campaign.Failure[*program.Case]) { found = append(found, f.Case.Finding) }
		if _, err := s.Run(t.Context()); err != nil || len(found) != min(len(c.want), 1) {
			t.Errorf("%s: got the error %v and %d findings", c.operator, err, len(found))
		}
		for _, f := range found {
			saved, err := scenario.Parse(p.File, f.Text())
			if err != nil {
				t.Fatal(err)
			}
			if o, err := program.Run(saved); err != nil || o.Violation == nil || !strings.Contains(o.Violation.Text, c.want) {
				t.Errorf("%s: this finding does not replay with %q (%v):\n%s", c.operator, c.want, err, f.Text())
			}
		}
	}
}

// prepareCases returns a directory with the operator and the manifests of verdictCases.
func prepareCases(t *testing.T) string {
	dir := t.TempDir()
	if err := scenario.Go("testdata/cases", "build", "-ldflags=-w", "-o", filepath.Join(dir, "op")); err != nil {
		t.Fatal(err)
	}
	crd, err := os.ReadFile("testdata/cases/crd.yaml")
	if err != nil {
		t.Fatal(err)
	}
	order := func(name string, size int) string {
		return fmt.Sprintf("---\n{apiVersion: example.com/v1, kind: Order, metadata: {name: %s}, spec: {size: %d}}\n", name, size)
	}
	orders := func(count int) (text string) {
		for i := range count {
			text += order(fmt.Sprint("o", i), 1)
		}
		return text
	}
	for name, text := range map[string]string{
		"crd.yaml": string(crd), "a.yaml": order("a", 4), "large.yaml": order("a", 1000), "few.yaml": orders(10),
		"many.yaml": orders(1000), "map.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: m}}",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
