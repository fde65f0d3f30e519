package openziti_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/ziti/clusterlog/eventlog"
)

// secrets returns every name, id and address in a recording.
func secrets(t *testing.T, recording string) map[string]bool {
	t.Helper()
	all := map[string]bool{}
	for e := range eventlog.Open([]string{recordings + recording}, nil).Events() {
		host, _, _ := strings.Cut(e.Address, ":")
		for _, name := range []string{e.Controller, e.ID, e.Name, e.Author.ID, e.Author.Name, host, e.Terminator.Service,
			e.Terminator.Router, e.Terminator.Host} {
			all[name] = true
		}
	}
	delete(all, "")
	if len(all) < 20 {
		t.Fatal(all)
	}
	return all
}

// TestCheckAnonymous: whatever --anonymous prints or writes has no name, id, address or file of the log. The same
// service has the same word everywhere, and the verdict stays.
func TestCheckAnonymous(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	broken, html, scenario := filepath.Join(dir, "acme.log"), filepath.Join(dir, "a.html"), filepath.Join(dir, "a.txt")
	notes := filepath.Join(dir, "logs", "secret.txt")
	if err := os.Mkdir(filepath.Dir(notes), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{broken: `{"namespace":"entityChange",` + "\n", notes: "x\n"} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	names, logs := secrets(t, "twins"), []string{"check", recordings + "twins", broken, filepath.Dir(notes), "--anonymous"}
	names["acme"], names["secret"], names["testdata"] = true, true, true
	stdout, stderr, code := cmdtest.Run(t, append(logs, "--names", recordings+"services.json", "--html", html)...)
	lines, errs, _ := cmdtest.Run(t, append(logs, "--json")...)
	outputs := map[string]string{"text": stdout, "messages": stderr, "JSON": lines, "messages beside JSON": errs}
	if _, stderr, code := cmdtest.Run(t, append(logs, "--reproduce", scenario)...); code != command.ExitViolated {
		t.Fatal(stderr)
	}
	for _, file := range []string{html, scenario} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		outputs[file] = string(text)
	}
	worst := regexp.MustCompile(`service-\d+`).FindString(stdout)
	if code != command.ExitViolated || worst == "" {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	for what, text := range outputs {
		for name := range names {
			if strings.Contains(text, name) && regexp.MustCompile(`\b`+regexp.QuoteMeta(name)+`\b`).MatchString(text) {
				t.Errorf("%s: has %s", what, name)
			}
		}
		if !strings.HasPrefix(what, "messages") && !strings.Contains(text, worst) {
			t.Errorf("%s: lacks %s", what, worst)
		}
	}
}
