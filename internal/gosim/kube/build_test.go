package kube

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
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

func TestOnlyLongUnusedControlPlanesAreRemoved(t *testing.T) {
	const day = 24 * time.Hour
	cache, now := t.TempDir(), time.Now()
	for name, unused := range map[string]time.Duration{
		"kubernetes-1.37-old": 31 * day, "kubernetes-1.37-recent": 29 * day, "results": 31 * day,
	} {
		dir := filepath.Join(cache, name)
		err := errors.Join(os.MkdirAll(filepath.Join(dir, "internal"), 0o777), os.Chtimes(dir, now, now.Add(-unused)))
		if err != nil {
			t.Fatal(err)
		}
	}
	removeUnused(cache, now)
	left, _ := fs.Glob(os.DirFS(cache), "*")
	if want := []string{"kubernetes-1.37-recent", "results"}; !slices.Equal(left, want) {
		t.Errorf("the cache has %q, want %q", left, want)
	}
}

func TestControlPlaneCountsOnlyOnceItIsBuilt(t *testing.T) {
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(name, t.TempDir())
	}
	executable, err := ControlPlane()
	if err != nil {
		t.Fatal(err)
	}
	if IsControlPlane(executable) {
		t.Error("a missing file counts")
	}
	other := executable + ".1"
	err = errors.Join(os.MkdirAll(filepath.Dir(executable), 0o777),
		os.WriteFile(executable, []byte("ELF"), 0o666), os.WriteFile(other, []byte("ELF"), 0o666))
	if err != nil {
		t.Fatal(err)
	}
	if !IsControlPlane(executable) || IsControlPlane(other) {
		t.Errorf("the executable counts: %v; another file counts: %v", IsControlPlane(executable), IsControlPlane(other))
	}
}
