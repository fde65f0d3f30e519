package simtest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// TestDocumentedExampleWorksInAnotherModule runs examples/replicas in a module of its own. The module depends
// on Gyre as docs/install.md says, and the example must pass. With a planted mistake it must fail, and the printed
// command must show the same finding.
func TestDocumentedExampleWorksInAnotherModule(t *testing.T) {
	longtest.AtNight(t, "it builds a module")
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, "go.mod", "module own\n\ngo 1.26\n")
	write(t, dir, "go.sum", read(t, root, "go.sum")) // Gyre's checksums, so that the go command does not download them
	code := read(t, root, "examples/replicas/replicas_test.go")
	write(t, dir, "own_test.go", code)
	if out, err := run(dir, "mod", "edit", "-require=gyre@v0.0.0", "-replace=gyre="+root, "-tool=gyre/cmd/gyre"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := run(dir, "mod", "tidy", "-e"); err != nil { // -e: tests of libraries may need modules that are not on this machine
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := run(dir, "test", "."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	mistake := strings.NewReplacer("s.Have = in", "s.Have += in", "m.Have + 1", "1", "m.Have - 1", "-1")
	write(t, dir, "own_test.go", mistake.Replace(code))
	out, err := run(dir, "test", ".")
	if err == nil {
		t.Fatalf("it should fail, but:\n%s", out)
	}
	wants := []string{"2 replicas run, at most 1 were wanted", "slow server->controller", "set wanted=0 have=1"}
	for _, want := range wants {
		if !strings.Contains(story(out), want) {
			t.Errorf("the finding lacks %q:\n%s", want, out)
		}
	}
	_, command, _ := strings.Cut(out, "reproduce: go ")
	command, _, _ = strings.Cut(command, "\n")
	again, err := run(dir, strings.Fields(strings.ReplaceAll(command, "'", ""))...)
	if err == nil || story(again) != story(out) {
		t.Errorf("%s: %v\n%s\nwas\n%s", command, err, again, out)
	}
}

func TestReconcilerExampleSpinsWithoutItsFix(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a test")
	fix := regexp.MustCompile(`\t*case seen.Version.*\n`)
	dir := t.TempDir()
	write(t, dir, "reconciler_test.go", fix.ReplaceAllString(read(t, "..", "examples/reconciler/reconciler_test.go"), ""))
	out, err := run(".", "test", filepath.Join(dir, "reconciler_test.go"))
	if err == nil || !strings.Contains(out, "the row: the value keeps changing") {
		t.Errorf("want a spin, got\n%s", out)
	}
}

func read(t *testing.T, root, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// run runs the go command offline.
func run(dir string, args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOPROXY=off", "GOFLAGS=-mod=mod", "GOWORK=off")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// story returns the part of a message from the finding to its trace or its file, on one line.
func story(out string) string {
	_, finding, _ := strings.Cut(out, "never more than anybody wanted (single event)")
	finding, _, _ = strings.Cut(finding, "# <")
	finding, _, _ = strings.Cut(finding, "as a page:")
	return strings.Join(strings.Fields(finding), " ")
}
