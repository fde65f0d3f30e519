package kube

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestModuleHasAllSourcesAndTheVersionThatGyreClaims(t *testing.T) {
	files := moduleFiles()
	shared, _ := filepath.Glob("pro*/*.go")
	for _, name := range shared {
		if !strings.HasSuffix(name, "_test.go") && files["internal/gosim/kube/"+filepath.ToSlash(name)] == "" {
			t.Errorf("%s is not embedded", name)
		}
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		if want := "k8s.io/kubernetes v" + patchVersion; !strings.Contains(files[name], want) {
			t.Errorf("%s lacks %s", name, want)
		}
	}
}
