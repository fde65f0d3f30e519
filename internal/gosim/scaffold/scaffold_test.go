package scaffold

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

const (
	mainFile   = "package main\n\nfunc main() {}\n"
	definition = "{kind: CustomResourceDefinition, spec: {group: example.com, names: {kind: Order}}}\n"
	order      = "{apiVersion: example.com/v1, kind: Order}\n"
)

func deployment(name, container string) string {
	return "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: " + name + "}, " +
		"spec: {template: {spec: {containers: [{" + container + "}]}}}}\n"
}

// propose returns the proposal for a project as one text. The kustomization.yaml of a directory has its output.
func propose(t *testing.T, files map[string]string) string {
	dir, project := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		project[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, project); err != nil {
		t.Fatal(err)
	}
	read := func(path string) ([]kube.Manifest, error) {
		if filepath.Ext(path) == "" {
			path += "/kustomization.yaml"
		}
		return programtest.ReadPlainYAML(dir, path)
	}
	p, err := (&operatorProject{dir: dir, files: project, read: read}).propose()
	if err != nil {
		return err.Error()
	}
	if _, err := scenario.Parse(filepath.Join(dir, p.Files[0].Path), p.Files[0].Text); err != nil {
		t.Error(err)
	}
	_, lines, _ := strings.Cut(p.Files[0].Text, "\n")
	return lines + strings.Join(append(p.Notes, p.Commands...), "\n")
}

func TestScenarioFollowsTheProject(t *testing.T) {
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"as kubebuilder makes it": {map[string]string{
			"cmd/main.go": mainFile, "tools.go": "//go:build ignore\n\n" + mainFile,
			"gen.go": "//go:build generate\n\n" + mainFile, "doc.go": "package main\n/*\nfunc main()\n*/",
			"config/default/kustomization.yaml": definition + deployment("shop-controller-manager", "command: [/manager], args: [--leader-elect]"),
			"config/samples/kustomization.yaml": order,
		}, `kubernetes 1.37 with config/default
operator op1,op2 as shop-controller-manager runs bin/gyre/manager
10s apply config/samples
40s delete config/samples
vary all
gyre build -o bin/gyre/manager ./cmd
gyre fuzz operator.txt --for 10m`},

		"with several programs": {map[string]string{
			"cmd/operator/main.go": mainFile, "cmd/webhooks/main.go": mainFile, "cmd/cli/main.go": mainFile,
			"config/crd/kustomization.yaml": definition,
			"config/default/kustomization.yaml": deployment("shop-admission", "command: [/bin/webhooks]") + deployment("redis", "") +
				deployment("shop-controller-manager", "args: [--leader-elect=false]"),
			"config/samples/a.yaml": order, "config/samples/example_v1_order.yaml": order, "config/samples/_.yaml": "{kind: Pod}",
			"Dockerfile": "FROM golang\nCOPY cmd cmd\nFROM scratch\nWORKDIR /app\nCOPY --from=0 /manager .\nCOPY templates/ t/\nCOPY a.txt /etc/\n",
			"a.txt":      "", "templates/b.txt": "",
		}, `kubernetes 1.37 with config/crd,config/default
operator op1 as shop-controller-manager runs bin/gyre/operator
operator op2 as shop-admission runs bin/gyre/webhooks
copy templates /app/t
copy a.txt /etc/a.txt
10s apply config/samples/example_v1_order.yaml
40s delete config/samples/example_v1_order.yaml
vary all
No program runs as the Deployment redis. If it is one of yours, add an operator line.
gyre build -o bin/gyre/operator ./cmd/operator
gyre build -o bin/gyre/webhooks ./cmd/webhooks
gyre fuzz operator.txt --for 10m`},

		"without samples": {map[string]string{"main.go": mainFile, "config/manager/kustomization.yaml": deployment("op", "")},
			`kubernetes 1.37 with config/manager
operator op1 as op runs bin/gyre/manager
# 10s apply sample.yaml
# 40s delete sample.yaml
vary all
Neither config/samples nor examples has an object of the project's kinds. Name one in the lines apply and delete.
gyre build -o bin/gyre/manager .
gyre fuzz operator.txt --for 10m`},

		"with a sample for another operator": {map[string]string{
			"main.go": mainFile, "config/default/kustomization.yaml": definition + deployment("op", ""),
			"config/samples/kustomization.yaml": order + "---\n{apiVersion: example.net/v1, kind: Invoice}\n",
			"config/samples/a.yaml":             order + "---\n{apiVersion: networking.k8s.io/v1, kind: Ingress}\n",
		}, `kubernetes 1.37 with config/default
operator op1 as op runs bin/gyre/manager
10s apply config/samples/a.yaml
40s delete config/samples/a.yaml
vary all
config/samples is left out, since the project does not install its kind Invoice.
gyre build -o bin/gyre/manager .
gyre fuzz operator.txt --for 10m`},

		"with examples for samples": {map[string]string{
			"main.go": mainFile, "config/default/kustomization.yaml": definition + deployment("op", ""),
			"examples/with-tls.yaml": order, "examples/plain.yml": order, "config/samples/pod.yaml": "{kind: Pod}",
		}, `kubernetes 1.37 with config/default
operator op1 as op runs bin/gyre/manager
10s apply examples/plain.yml
40s delete examples/plain.yml
vary all
gyre build -o bin/gyre/manager .
gyre fuzz operator.txt --for 10m`},

		"in another language": {map[string]string{"config/default/kustomization.yaml": deployment("op", "")},
			"found no main package here, in cmd or below it; Gyre runs only operators that are written in Go"},
		"with a name that would be a line": {
			map[string]string{"main.go": mainFile, "config/default/kustomization.yaml": deployment(`"a\nhost b runs c"`, "")},
			"config/default has no Deployment"},
	} {
		if got := propose(t, c.files); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func TestOperatorGetsItsSubcommand(t *testing.T) {
	for _, c := range []struct{ container, entrypoint, want string }{
		{"command: [/operator, manager]", `["/operator", "manager"]`, "bin/gyre/operator"},
		{"command: [/sbin/tini, manager]", `["/manager"]`, "bin/gyre/manager"},
		{"args: [--debug]", `["/operator", "start", "--port=1"]`, "bin/gyre/manager start --port=1 {args}"},
		{"args: [--debug]", `["/tini", "--", "/manager"]`, "bin/gyre/manager"},
		{"args: [--debug]", `/manager $FLAGS`, "bin/gyre/manager"},
		{"args: [--debug]", `["/manager", "a\nhost b runs c"]`, "bin/gyre/manager"},
	} {
		got := propose(t, map[string]string{
			"main.go": mainFile, "config/manager/kustomization.yaml": deployment("op", c.container),
			"Dockerfile": "FROM scratch\nENTRYPOINT " + c.entrypoint,
		})
		if !strings.Contains(got, "operator op1 as op runs "+c.want+"\n") {
			t.Errorf("%+v: got\n%s", c, got)
		}
	}
}

func TestOtherProjectsAreRefused(t *testing.T) {
	_, err := Propose(t.TempDir(), io.Discard)
	programtest.WantError(t, "an empty directory", err, "has no go.mod")
}

func TestFileIsNeverOverwritten(t *testing.T) {
	dir := t.TempDir()
	for _, text := range []string{"first", "second"} {
		if created, err := (File{Path: "a/b.txt", Text: text}).Create(dir); err != nil || created != (text == "first") {
			t.Errorf("%s: got %v and the error %v", text, created, err)
		}
	}
	if text, err := os.ReadFile(filepath.Join(dir, "a", "b.txt")); string(text) != "first" {
		t.Errorf("got %q and the error %v", text, err)
	}
}
