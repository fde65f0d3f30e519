package kube

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestModuleHasAllSourcesAndTheVersionThatGyreClaims(t *testing.T) {
	files := planeModule()
	shared, _ := filepath.Glob("pro*/*.go")
	if len(shared) == 0 {
		t.Fatal("the shared sources have moved")
	}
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

func TestCacheKeepsTheLatestControlPlanesAndThoseThatMayBeRunning(t *testing.T) {
	// The number in each name is for how many days the directory has not been used.
	for have, want := range map[string]string{
		"kubernetes-1.37-29 kubernetes-1.37-31 kubernetes-reader-31 results-31": "kubernetes-1.37-29 results-31",
		"kubernetes-1.37-5 kubernetes-1.37-6 kubernetes-1.36-7 kubernetes-reader-3 kubernetes-reader-9": "" +
			"kubernetes-1.37-5 kubernetes-1.37-6 kubernetes-reader-3 kubernetes-reader-9",
		"kubernetes-a-1 kubernetes-b-1 kubernetes-c-1 kubernetes-d-3": "kubernetes-a-1 kubernetes-b-1 kubernetes-c-1",
	} {
		cache, now := t.TempDir(), time.Now()
		for name := range strings.FieldsSeq(have) {
			days, _ := strconv.Atoi(name[strings.LastIndexByte(name, '-')+1:])
			dir := filepath.Join(cache, name)
			err := errors.Join(os.MkdirAll(filepath.Join(dir, "internal"), 0o777), os.Chtimes(dir, now, now.AddDate(0, 0, -days)))
			if err != nil {
				t.Fatal(err)
			}
		}
		removeUnused(cache, now)
		if left, _ := fs.Glob(os.DirFS(cache), "*"); strings.Join(left, " ") != want {
			t.Errorf("the cache has %q, want %s", left, want)
		}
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
