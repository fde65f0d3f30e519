package replayenv

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// The go command must get each word as it is, whatever a shell could make of it.
func TestShellPassesWordsUnchanged(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("it needs a POSIX shell")
	}
	dir := t.TempDir()
	const script = "#!/bin/sh\nprintf '%s\\n' \"$ODD\" \"$@\"\n"
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o777); err != nil {
		t.Fatal(err)
	}
	const odd = `a b's "$HOME" \ ; * #`
	b := Build{
		Overlay: odd, Flags: []string{"-gcflags=m/...=-N -l"}, Env: []string{"ODD=" + odd}, Test: "TestA",
		Dir: odd, Package: []string{"./" + odd},
	}
	c := exec.Command("/bin/sh", "-c", b.Shell())
	c.Env = []string{"PATH=" + dir}
	out, err := c.CombinedOutput()
	want := []string{
		odd, "test", "-C", odd, "-vet=off", "-overlay=" + odd, "-gcflags=m/...=-N -l", "-run", "^TestA$", "./" + odd, "",
	}
	if have := strings.Split(string(out), "\n"); err != nil || !slices.Equal(have, want) {
		t.Errorf("have %q, %v; want %q", have, err, want)
	}
}

// The real go command must find the overlay and the tool in GOFLAGS, although their paths have spaces.
func TestGoCommandParsesEditorEnv(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("it needs a POSIX shell")
	}
	dir := filepath.Join(t.TempDir(), "my cache")
	gyre, overlay := filepath.Join(dir, "gyre"), filepath.Join(dir, "overlay.json")
	if err := os.CopyFS(dir, fstest.MapFS{
		"gyre":         {Data: []byte("#!/bin/sh\necho \"called with $1: $2\" >&2\nexit 1\n"), Mode: 0o777},
		"overlay.json": {Data: []byte("{}")},
	}); err != nil {
		t.Fatal(err)
	}
	b := Build{Overlay: overlay, Flags: []string{"-gcflags=all=-a", "-tags=a,b", "-ldflags=-X a=b", "-gcflags=std="}}
	env, err := b.EditorEnv(gyre, "-buildvcs=false")
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command("go", "build", "unicode/utf8")
	c.Env = append(c.Environ(), env...)
	rules := filepath.Join(dir, "gcflags")
	if out, _ := c.CombinedOutput(); !strings.Contains(string(out), "called with toolexec: "+rules+"\n") {
		t.Errorf("with %q the go command says:\n%s", env, out)
	}
	if text, err := os.ReadFile(rules); string(text) != "all=-a\nstd=" {
		t.Errorf("the rules are %q, %v", text, err)
	}
	if _, err := b.EditorEnv("/Jo's tools/gyre", ""); err == nil {
		t.Error("a path that GOFLAGS cannot hold is accepted")
	}
}

func TestEditorsGetTheirOwnSyntax(t *testing.T) {
	env := []string{"A=1", `B='x y';"z"&`}
	if have, want := GoLand(env), `A=1;B='x y'\;"z"&`+"\n"; have != want {
		t.Errorf("GoLand: have %q, want %q", have, want)
	}
	have := strings.Join(strings.Fields(VSCode(env)), " ")
	if want := `{ "go.testEnvVars": { "A": "1", "B": "'x y';\"z\"&" } }`; have != want {
		t.Errorf("VS Code: have %s, want %s", have, want)
	}
}

func TestCompilerGetsFlagsOfLastMatchingRule(t *testing.T) {
	const rules = "all=-a\nstd=\nsync/atomic=-b\nexample.com/m/...=-c -N -l"
	for _, c := range []struct{ description, args, want string }{
		{"runtime", "-std -N -l x.go", "-std x.go"},
		{"sync/atomic", "-std x.go", "-b -std x.go"},
		{"example.com/mm", "-N -l x.go", "-a x.go"},
		{"example.com/m", "x.go", "-c -N -l x.go"},
		{"example.com/m/sub [example.com/m.test]", "-N -l x.go", "-c -N -l x.go"},
		{"example.com/m_test [example.com/m.test]", "x.go", "-c -N -l x.go"},
		{"example.com/m.test", "x.go", "-c -N -l x.go"},
	} {
		if have := strings.Join(compilerArgs(rules, c.description, strings.Fields(c.args)), " "); have != c.want {
			t.Errorf("%s %s: have %q, want %q", c.description, c.args, have, c.want)
		}
	}
}

// Otherwise the build cache would hand instrumented packages to ordinary builds.
func TestCompilerVersionDependsOnRules(t *testing.T) {
	tools, err := exec.Command("go", "env", "GOTOOLDIR").Output()
	if err != nil {
		t.Fatal(err)
	}
	compile, file := filepath.Join(strings.TrimSpace(string(tools)), "compile"), filepath.Join(t.TempDir(), "gcflags")
	plain, err := exec.Command(compile, "-V=full").Output()
	if err != nil {
		t.Fatal(err)
	}
	versions := []string{string(plain)}
	for _, rules := range []string{"all=-a", "all=-b"} {
		var version strings.Builder
		err := errors.Join(os.WriteFile(file, []byte(rules), 0o666),
			Toolexec(file, compile, []string{"-V=full"}, &version, os.Stderr))
		if err != nil || slices.Contains(versions, version.String()) || !strings.HasPrefix(version.String(), "compile ") {
			t.Errorf("%s: have %q, %v after %q", rules, &version, err, versions)
		}
		versions = append(versions, version.String())
	}
}
