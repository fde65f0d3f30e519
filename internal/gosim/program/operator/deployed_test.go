package operator_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// Lines of the scenarios in deployedCases.
const (
	manager  = "operator m1 as x-manager runs ./op; "
	hooks    = "operator h1,h2 as x-hooks runs ./op; "
	certs    = "operator c1 as x-certs runs ./op; "
	anOrder  = "10s apply order.yaml; "
	isServed = "expect some h1,h2 says served /validate; expect some h1,h2 says served /convert; "
)

// deployedCases are scenarios for the manifests in testdata/deployed. want is a pattern for the verdict or the error.
var deployedCases = []struct{ name, install, lines, want string }{
	// At 3s the manager may still have to wait for its pod, since the time of etcd's first election depends on the seed.
	{"three programs with three accounts", "default", "operator m1 at 6s as x-manager runs ./op; " +
		hooks + certs + anOrder + isServed +
		"20s apply settings.yaml; expect each m1 says own pod: 200 true; expect each m1 says config at 0m6s: hello; " +
		"expect each m1 says config at 0m21s: bye", "^holds"},
	{"after crashes", "default", manager + hooks + certs + "8s crash h1 for=20s; 8s crash m1 for=5s; " + anOrder +
		"15s crash kube for=5s; expect each h2 says served /validate", "^holds"},
	{"a certificate of cert-manager", "certmanager", manager + hooks + anOrder + isServed +
		`expect each h1 says serving on node-1 10\.`, "^holds"},
	{"a certificate of its own, without a Deployment", "default,admin.yaml",
		"operator h1 runs ./op undeployed; " + anOrder + strings.ReplaceAll(isServed, ",h2", ""), "^holds"},
	{"the scenario overrides the Deployment", "certmanager", hooks + anOrder +
		"operator m1 as x-manager runs UID=1 ./op -config=/absent; expect each m1 says own pod: 200 false; " +
		"expect each m1 says open /absent; ", "^holds"},

	{"an aggregated role lacks a verb", "lacking", manager + hooks + certs + anOrder, "^violated: m1 may not patch orders/status"},
	{"the account of another program", "certmanager", hooks + anOrder + "operator c1 as x-certs runs ./op manager -- {args}",
		"^violated: c1 may not "},
	{"a Secret that nobody creates", "default", manager + hooks + anOrder,
		"^unknown: h1 does not start as x-hooks: it waits for secrets/shop/tls$"},
	{"a webhook without its program", "certmanager", manager + anOrder,
		"^error: order.yaml:1: .*no program of the scenario is behind the Service shop/x-hooks"},
	{"a Deployment that does not exist", "default", "operator m1 as manager runs ./op",
		`^error: case: operator m1: .* no Deployment manager \(it has x-manager, x-hooks, x-certs\)`},

	{"an unknown flag", "certmanager", "operator m1 as x-manager runs ./op -leader-elect; " + hooks + anOrder,
		"^violated: exit status 2: flag provided but not defined: -leader-elect$"},
	{"an operator that would have defined the kind", "admin.yaml", "operator m1 runs ./op manager -leader-elect; " + anOrder,
		"^violated: exit status 2: flag provided but not defined: -leader-elect$"},
	{"an operator that is up between its failures", "default", "operator m1 runs ./op stumbles; " + anOrder,
		"^violated: exit status 1: .* the caches have not synced$"},
}

// TestOperatorRunsAsItsDeploymentSays needs the real control plane, which must have been built.
func TestOperatorRunsAsItsDeploymentSays(t *testing.T) {
	longtest.AtNight(t, ".ci/kubernetes runs one deployed operator before a merge")
	programtest.NeedSandbox(t)
	if path, err := kube.ControlPlane(); err != nil || !kube.IsControlPlane(path) {
		t.Skip("the control plane has not been built: run .ci/kubernetes")
	}
	dir := t.TempDir()
	for _, err := range []error{
		kube.BuildReader(io.Discard), os.CopyFS(dir, os.DirFS("testdata/deployed")),
		scenario.Go("testdata/cases", "build", "-ldflags=-w", "-o", filepath.Join(dir, "op")),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range deployedCases {
		t.Run(c.name, func(t *testing.T) {
			p, err := scenario.Parse(filepath.Join(dir, "case.txt"), fmt.Sprintf(
				"kubernetes 1.37 with %s\n%s\nperiods up to 10s\nsettle 30s\n", c.install, strings.ReplaceAll(c.lines, "; ", "\n")))
			if err != nil {
				t.Fatal(err)
			}
			got := "holds"
			switch o, err := program.Run(p); {
			case err != nil:
				got = "error: " + err.Error()
			case o.Violation != nil:
				got = "violated: " + o.Violation.Text
			case o.Unknown() != "":
				got = "unknown: " + o.Unknown()
			}
			if !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
