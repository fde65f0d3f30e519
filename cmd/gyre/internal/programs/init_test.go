package programs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// A userProject is a directory in which a test types commands of gyre.
type userProject struct {
	t   *testing.T
	dir string
}

func (p userProject) write(name, text string) {
	path := filepath.Join(p.dir, name)
	check.Must(p.t, os.MkdirAll(filepath.Dir(path), 0o777))
	check.Must(p.t, os.WriteFile(path, []byte(text), 0o666))
}

// gyre runs a command line, which must exit with a code and print a text. It returns all that was printed.
func (p userProject) gyre(line string, wantCode int, want string) string {
	p.t.Helper()
	cmd := exec.Command(cmdtest.Binary, strings.Fields(line)...)
	cmd.Dir = p.dir
	out, _ := cmd.CombinedOutput()
	unwrapped := strings.Join(strings.Fields(string(out)), " ")
	if code := cmd.ProcessState.ExitCode(); code != wantCode || !strings.Contains(unwrapped, want) {
		p.t.Fatalf("gyre %s: exit code %d, want %d and %q:\n%s", line, code, wantCode, want, out)
	}
	return string(out)
}

// initAndBuild runs gyre init, and the builds that it prints.
func (p userProject) initAndBuild() {
	p.t.Helper()
	for line := range strings.Lines(p.gyre("init", command.ExitOK, "gyre run service.txt")) {
		if flags, isBuild := strings.CutPrefix(line, "  gyre build "); isBuild {
			p.gyre("build -ldflags=-w "+flags, command.ExitOK, "")
		}
	}
}

// This service reads its answer from a file, so that one build shows each verdict.
const serviceOfFile = `package main

import (
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
)

func main() {
	http.HandleFunc("GET /status", func(w http.ResponseWriter, r *http.Request) {
		text, _ := os.ReadFile("etc/status")
		status, _ := strconv.Atoi(strings.Fields(string(text))[0])
		w.WriteHeader(status)
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:9000", nil))
}
`

func TestScenarioOfInitDoesNotPassWithoutWrites(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs programs")
	cmdtest.NeedSandbox(t)
	t.Parallel()
	p := userProject{t, t.TempDir()}
	p.write("go.mod", "module shop\n\ngo 1.22\n")
	p.write(".git/HEAD", "")
	p.write("main.go", serviceOfFile)
	p.write("etc/status", "200")
	p.initAndBuild()
	for _, status := range []string{"200", "404", "500"} {
		p.write("etc/status", status)
		p.gyre("run service.txt", command.ExitInconclusive, "no data was checked. Add requests with")
		p.gyre("run service.txt --json", command.ExitInconclusive, `"GET /status":{"`+status+`":`)
	}
	p.write("etc/status", "")
	p.gyre("run service.txt --no-explain", command.ExitViolated, "runtime error: index out of range")

	p.write("etc/status", "200")
	p.write("service.txt", "host svc every 1m runs bin/gyre/service\nclient c sends requests.hurl to http://svc:1\nsettle 1s")
	p.gyre("run service.txt", command.ExitInconclusive, "the service does not answer even without faults")

	p.write("service.txt", "mine")
	p.gyre("init", command.ExitOK, "service.txt exists, and stays as it is")
	if text, _ := os.ReadFile(filepath.Join(p.dir, "service.txt")); string(text) != "mine" {
		t.Errorf("gyre init has overwritten the scenario with:\n%s", text)
	}
}

func TestScenarioOfInitHasNoVerdictWithoutAClient(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs programs")
	cmdtest.NeedSandbox(t)
	t.Parallel()
	p := userProject{t, t.TempDir()}
	p.write("go.mod", "module shop\n\ngo 1.22\n")
	p.write(".git/HEAD", "")
	p.write("main.go", "package main\n\nimport \"net\"\n\nfunc main() {\n\tl, _ := net.Listen(\"tcp\", \":70\")\n\tl.Accept()\n}\n")
	p.initAndBuild()
	p.gyre("run service.txt", command.ExitInconclusive, "unknown")
}
