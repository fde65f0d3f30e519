// Package programtest has what the tests of real programs share.
package programtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// TimeOf parses a time, such as 1500ms.
func TimeOf(text string) sim.Time {
	d, err := sim.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return sim.Time(d)
}

// WantList compares a list with its elements joined by semicolons.
func WantList(t *testing.T, what string, list []string, want string) {
	t.Helper()
	if got := strings.Join(list, "; "); got != want {
		t.Errorf("%s:\nhave %s\nwant %s", what, got, want)
	}
}

// TwoServers begins a scenario whose faults end at 5s, and whose run ends at 15s.
const TwoServers = "host a,b runs ./kv\nclient c runs ./kv\n5s heal\nsettle 10s\n"

// ThreeServers has the hosts of a scenario.
const ThreeServers = "host n1,n2,n3 runs ./kv\nclient c runs ./kv\n"

// ClusterHead begins a scenario for ParseCluster.
const ClusterHead = "kubernetes 1.37 with crd.yaml\noperator op1,op2 runs ./manager --leader-elect\n"

// MustParse parses a scenario, and checks that its printed form is read back.
func MustParse(t *testing.T, text string) *scenario.Plan {
	t.Helper()
	p, err := scenario.Parse("kv.txt", text)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := scenario.Parse("kv.txt", p.String()); err != nil || again.String() != p.String() {
		t.Fatalf("%v: this is not read back:\n%s", err, p)
	}
	return p
}

// ParseCluster parses a scenario in a directory with the manifests crd.yaml, a.yaml and bad.yaml.
func ParseCluster(t *testing.T, text string) (*scenario.Plan, error) {
	dir := t.TempDir()
	for name, content := range map[string]string{
		"crd.yaml": "{apiVersion: v1, kind: A, metadata: {name: a}}",
		"a.yaml":   "{apiVersion: v1, kind: B, metadata: {name: b}}",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	p, err := scenario.Parse(filepath.Join(dir, "operator.txt"), text)
	if p.HasCluster() {
		p.Cluster().Read = ReadPlainYAML
	}
	return p, err
}

// PlanWithVerbs returns a plan with a step for each verb, in which n1 stays down.
func PlanWithVerbs(verbs string) *scenario.Plan {
	p := &scenario.Plan{Without: []string{"n1"}}
	for verb := range strings.FieldsSeq(verbs) {
		p.Steps = append(p.Steps, harness.Directive{Verb: verb})
	}
	return p
}

// WantError checks that err contains want or, if that is empty, that there is no error.
func WantError(t *testing.T, what string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: the error is %v, want %q", what, err, want)
	}
}
