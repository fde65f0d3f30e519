package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/kube/protocol"
)

func loadFiles(t *testing.T, path string, files map[string]string) ([]Manifest, error) {
	dir := t.TempDir()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return LoadManifests(dir, path)
}

func named(name string) string { return "apiVersion: v1\nkind: Pod\nmetadata: {name: " + name + "}\n" }

func TestManifestsAreFoundAsPeopleKeepThem(t *testing.T) {
	manifests, err := loadFiles(t, "config", map[string]string{
		"config/a.yaml":                 "\ufeff# two\r\n---\r\n" + strings.ReplaceAll(named("a"), "\n", "\r\n") + "---\n---\n" + named("b"),
		"config/c.json":                 `{"apiVersion": "v1", "kind": "List", "items": [` + "\n" + `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "c"}}]}`,
		"config/README.md":              "not: [yaml",
		"config/.hidden.yaml":           "not: [yaml",
		"config/crd/kustomization.yaml": "resources:\n- bases/d.yml\npatches:\n",
		"config/crd/bases/d.yml":        named("d"),
		"config/crd/patches/e.yaml":     named("e"),
	})
	var got []string
	for _, m := range manifests {
		got = append(got, fmt.Sprintf("%s %s:%d", m.Name, filepath.ToSlash(m.File), m.Line))
	}
	want := "a config/a.yaml:3, b config/a.yaml:8, c config/c.json:2, d config/crd/bases/d.yml:1"
	if err != nil || strings.Join(got, ", ") != want {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}

func TestScalarsHaveTheTypesThatKubectlGivesThem(t *testing.T) {
	text := named("a") + "base: &base {a: yes, b: 'yes', c: 2026-01-01, 80: 0644, d: 1.10}\nspec: {<<: *base, d: '1.10'}\n"
	manifests, err := loadFiles(t, "a.yaml", map[string]string{"a.yaml": text})
	if err != nil {
		t.Fatal(err)
	}
	want := `"spec":{"80":420,"a":true,"b":"yes","c":"2026-01-01","d":"1.10"}`
	if got := string(manifests[0].content); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBadManifestIsReportedWithFileAndLine(t *testing.T) {
	for _, c := range []struct{ file, text, want string }{
		{"a.yaml", named("a") + "spec:\n\tx: 1\n", "a.yaml:5: bad YAML: found character that cannot start any token"},
		{"a.yaml", named("a") + "kind: Job\n", `a.yaml:4: bad YAML: mapping key "kind" already defined at line 2`},
		{"a.yaml", named("a") + "---\nkind: Pod\n", "a.yaml:5: the object has no apiVersion"},
		{"a.yaml", named("null"), "a.yaml:1: the object has no metadata.name"},
		{"a.yaml", "\nhello\n", "a.yaml:2: this is no Kubernetes object"},
		{"a.yaml", "# nothing\n", ". has no Kubernetes objects"},
		{"kustomization.yaml", "resources:\n- gone.yaml\n", "kustomization.yaml:2: gone.yaml: "},
		{"kustomization.yaml", "resources: []\nnamePrefix: x-\n", "kustomization.yaml:2: Gyre does not run kustomize"},
		{"config/default/kustomization.yaml", "namespace: x\n", "(run: kubectl kustomize " + filepath.FromSlash("config/default") +
			" > config-default.yaml, and write config-default.yaml in place of "},
		{"kustomization.yaml", "resources: [.]\n", "nested more than 20 deep"},
	} {
		if _, err := loadFiles(t, ".", map[string]string{c.file: c.text}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %s", c.text, err, c.want)
		}
	}
}

func TestRefusalNamesTheLineOfTheField(t *testing.T) {
	text := named("a") + "---\n" + named("b") + "spec:\n  ports:\n  - port: 1\n  - name: x\n    port: -1\n"
	manifests, err := loadFiles(t, "a.yaml", map[string]string{"a.yaml": text})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		field, message string
		line           int
	}{
		{"spec.ports[1].port", "invalid", 12},
		{"spec.replicas", "required", 8},
		{"", "failed to create typed patch object (default/b; /v1, Kind=Pod): .spec.ports: field not declared in schema", 9},
		{"", "denied", 5},
	} {
		got := Explain(&protocol.Failure{File: "a.yaml", Line: 5, Field: c.field, Message: c.message}, manifests).Error()
		if want := fmt.Sprintf("a.yaml:%d: the API server refuses Pod b: %s", c.line, c.message); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRefusedKustomizationNamesTheOutermostOneToBuild(t *testing.T) {
	_, err := loadFiles(t, ".", map[string]string{
		"a/kustomization.yaml":     "resources: []\n",
		"b/kustomization.yaml":     "resources: [crd]\n",
		"b/crd/kustomization.yaml": "patches: [{path: x.yaml}]\n",
	})
	if want := "cannot apply patches (run: kubectl kustomize b > b.yaml,"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestAddOnsAreSkippedUnlessTheyAreDefined(t *testing.T) {
	manifests, err := loadFiles(t, "a.yaml", map[string]string{"a.yaml": strings.Join([]string{
		"{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: skipped}}",
		"{apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: {name: defined}}",
		"{apiVersion: x/v1, kind: CustomResourceDefinition, metadata: {name: crd}, spec: {group: monitoring.coreos.com}}",
		named("pod"),
	}, "\n---\n")})
	var got []string
	for _, m := range WithoutAddOns(manifests) {
		got = append(got, m.Name)
	}
	if want := "defined crd pod"; err != nil || strings.Join(got, " ") != want {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}
