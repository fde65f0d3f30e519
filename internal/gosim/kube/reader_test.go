package kube

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/testkit/longtest"
)

func writeFiles(t *testing.T, files map[string]string) (dir string) {
	dir = t.TempDir()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func readFiles(t *testing.T, path string, files map[string]string) ([]Manifest, error) {
	longtest.BeforeMerge(t, "the reader of manifests takes a minute to build")
	if err := BuildReader(io.Discard); err != nil {
		t.Fatal(err)
	}
	return ReadManifests(writeFiles(t, files), path)
}

func named(name string) string { return "apiVersion: v1\nkind: Pod\nmetadata: {name: " + name + "}\n" }

func namedInJSON(name string) string {
	return `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "` + name + `"}}`
}

// places returns the name and the place of each manifest.
func places(manifests []Manifest) string {
	var list []string
	for _, m := range manifests {
		list = append(list, m.Name+" "+filepath.ToSlash(m.Place("")))
	}
	return strings.Join(list, ", ")
}

func TestReaderFindsManifestsAsPeopleKeepThem(t *testing.T) {
	manifests, err := readFiles(t, "config", map[string]string{
		"config/a.yaml":                 "\ufeff# two\r\n---\r\n" + strings.ReplaceAll(named("a"), "\n", "\r\n") + "---\n---\n" + named("b"),
		"config/c.json":                 `{"apiVersion": "v1", "kind": "List", "items": [` + "\n" + namedInJSON("c") + "]}",
		"config/README.md":              "not: [yaml",
		"config/.hidden.yaml":           "not: [yaml",
		"config/crd/kustomization.yaml": "resources:\n- bases/d.yml\npatches:\n",
		"config/crd/bases/d.yml":        named("d"),
		"config/crd/patches/e.yaml":     named("e"),
		"config/stream.json":            namedInJSON("f") + "\n\n" + namedInJSON("g"),
		"config/typed.yaml":             "apiVersion: v1\nkind: PodList\nitems:\n- metadata: {name: h}\n- metadata: {name: i}\n",
	})
	want := "a config/a.yaml:3, b config/a.yaml:8, c config/c.json:2, d config/crd/bases/d.yml:1, " +
		"f config/stream.json:1, g config/stream.json:3, h config/typed.yaml:4, i config/typed.yaml:5"
	if got := places(manifests); err != nil || got != want {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}

// The expected values are the output of kubectl annotate --local -f FILE x- -o json.
func TestReaderGivesTheValuesThatKubectlGives(t *testing.T) {
	for text, want := range map[string]string{
		named("a") + "spec: {a: yes, b: 'yes', c: 2026-01-01, 80: 0644, d: 1.10}\n": `{"80":420,"a":true,"b":"yes","c":"2026-01-01","d":1.1}`,
		named("a") + "spec: {a: 1, a: 2}\n":                                         `"spec":{"a":2}`,
		named("a") + "spec:\n  script: |\n    echo done":                            `"spec":{"script":"echo done\n"}`,
		named("a") + "base: &base {a: 1}\nspec: {a: 2, <<: *base}\n":                `"spec":{"a":1}`,
		named("a") + "spec: {on: push}\n":                                           `"spec":{"true":"push"}`,
		named("a") + "spec: {count: 9007199254740993}\n":                            `"spec":{"count":9007199254740993}`,
		"apiVersion: v1\nkind: Pod\nbase: &base {name: a}\nmetadata: {<<: *base}\n": `"metadata":{"name":"a"}`,
		namedInJSON(`a\/b`): `"name":"a\/b"`,
	} {
		manifests, err := readFiles(t, "a.yaml", map[string]string{"a.yaml": text})
		if err != nil {
			t.Errorf("%q: %v", text, err)
		} else if got := string(manifests[0].Content); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestReaderRendersAKustomization(t *testing.T) {
	manifests, err := readFiles(t, "config/default", map[string]string{
		"config/default/kustomization.yaml": "namespace: shop\nnamePrefix: x-\nresources: [../pods]\npatches: [{path: patch.yaml}]\n" +
			"configMapGenerator: [{name: settings, literals: [a=b], options: {disableNameSuffixHash: true}}]\n",
		"config/default/patch.yaml":      named("ab") + "spec: {hostname: patched}\n",
		"config/pods/kustomization.yaml": "resources: [pods.yaml]\n",
		"config/pods/pods.yaml":          named("a") + "---\n" + named("ab") + "spec:\n  priority: 1\n",
	})
	want := "x-a config/pods/pods.yaml:1, x-ab config/pods/pods.yaml:5, x-settings config/default/kustomization.yaml"
	if got := places(manifests); err != nil || got != want {
		t.Fatalf("got %q and the error %v, want %q", got, err, want)
	}
	want = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"x-ab","namespace":"shop"},` +
		`"spec":{"hostname":"patched","priority":1}}`
	if got := string(manifests[1].Content); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	failure := &protocol.Failure{Manifest: Encode(manifests, "")[1].ID, Field: "spec.priority", Message: "no"}
	want = filepath.FromSlash("config/pods/pods.yaml") + ":9: the API server refuses Pod x-ab: no"
	if got := Explain(failure, manifests).Error(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReaderReportsAMistakeWithFileAndLine(t *testing.T) {
	type files = map[string]string
	const helm = "helm template shop ./chart --namespace shop --include-crds > shop.yaml"
	chart := files{"chart/Chart.yaml": "name: shop\n", "chart/templates/a.yaml": "{{- if .Values.a }}\n" + named("a")}
	for _, c := range []struct {
		path  string
		files files
		want  string
	}{
		{".", files{"a.yaml": named("a") + "---\n" + named("b") + "spec:\n\tx: 1\n"}, "a.yaml:9: bad YAML: found character that cannot"},
		{".", files{"a.yaml": named("a") + "---\n# b\nkind: Pod\n"}, "a.yaml:6: the object has no apiVersion"},
		{".", files{"a.yaml": named("null")}, "a.yaml:1: the object has no metadata.name"},
		{".", files{"a.yaml": "\nhello\n"}, "a.yaml:2: this is no Kubernetes object"},
		{".", files{"a.yaml": "# nothing\n"}, ". has no Kubernetes objects"},
		{".", files{"a.json": "{\n\"a\": 1,\n]"}, "a.json:3: bad JSON: "},
		{".", files{"a.yaml": strings.Repeat(named("a")+"---\n", 1001)}, "a.yaml:4001: more than 1000 objects"},
		{".", files{"kustomization.yaml": "resources:\n- gone.yaml\n"}, "kustomization.yaml:2: gone.yaml: "},
		{".", files{"kustomization.yaml": "resource: []\n"}, `kustomization.yaml: invalid Kustomization: json: unknown field "resource"`},
		{".", files{"kustomization.yaml": "resources: [.]\n"}, "cycle detected"},
		{".", files{"kustomization.yaml": "resources: [a.yaml]\n", "a.yaml": named("a") + "spec:\n\tx: 1\n"}, "a.yaml:5: bad YAML: "},
		{"a", files{"a/kustomization.yaml": "resources: [../b]\n", "b/kustomization.yaml": "resources:\n- http://127.0.0.1:1/a.yaml\n"},
			"kustomization.yaml:2: Gyre downloads no manifests. Render a, and name a.yaml in its place:\nkubectl kustomize ./a > a.yaml"},
		{"a", files{"a/kustomization.yaml": "patches: [{path: 'http://127.0.0.1:1/a.yaml'}]\n"}, "Gyre downloads no manifests"},
		{"a", files{"a/kustomization.yaml": "helmCharts: [{name: x}]\n"}, "kubectl kustomize --enable-helm ./a > a.yaml"},
		{"chart", chart, helm},
		{"chart/templates", chart, helm},
		{"it's.tgz", files{"it's.tgz": ""}, `helm template it-s './it'\''s.tgz' `},
	} {
		if _, err := readFiles(t, c.path, c.files); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.200s: got %v, want %s", fmt.Sprint(c.files), err, c.want)
		}
	}
}
