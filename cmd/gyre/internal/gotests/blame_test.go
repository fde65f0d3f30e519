package gotests_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

const counterSource = `package counter

import "sync"

type Counter struct {
	mu sync.Mutex
	n  int
}

func (c *Counter) Get() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.n
}

func (c *Counter) Add(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n += n
}
`

const counterTest = `package counter

import (
	"sync"
	"testing"
)

func TestAdd(t *testing.T) {
	var c Counter
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { c.Add(1) })
	}
	wg.Wait()
	if c.Get() != 2 || Name() != "counter" {
		t.Error("an update is lost")
	}
}
`

func TestGuiltyHunkOfGoTestsIsInEveryReport(t *testing.T) {
	cmdtest.OneGoroutine(t, "package blame tests the experiment")
	cmdtest.NeedSandbox(t)
	longtest.AtNight(t, "it builds several versions of a module")
	t.Setenv("GYRE_BLAME_TIME", "1h")
	t.Chdir(t.TempDir())
	sh := func(script string) string {
		out, err := exec.Command("sh", "-ec", script).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
		return string(out)
	}
	write := func(name, text string) { check.Must(t, os.WriteFile(name, []byte(text), 0o666)) }
	write("go.mod", "module counter\n\ngo 1.26\n")
	write("counter.go", counterSource)
	sh("git init -q; git add .; git -c user.name=a -c user.email=a@a commit -qm base")
	write("counter_test.go", counterTest)
	write("name.go", "package counter\n\nfunc Name() string { return \"counter\" }\n")
	write("counter.go", strings.NewReplacer("return c.n", "return +c.n",
		"c.n += n", "n += c.n\n\tc.mu.Unlock()\n\tc.mu.Lock()\n\tc.n = n").Replace(counterSource))
	const snapshot = "cksum .git/index *.go"
	before, reports := sh(snapshot), t.TempDir()

	stdout, stderr, code := cmdtest.PipedRun(t, "", "test", "--base", "HEAD", "--sarif", reports+"/sarif", "--summary",
		reports+"/summary", ".")
	const caused = "caused by counter.go:19 in Counter.Add (1 of 3 hunks since "
	text := strings.Join(strings.Fields(stdout), " ")
	if code != command.ExitViolated || !strings.Contains(text, caused) || !strings.Contains(text, "- c.n += n + n += c.n") {
		t.Fatalf("exit code %d:\n%s%s", code, stdout, stderr)
	}
	check.Equal(t, "the index and the files", sh(snapshot), before)
	if summary := sh("cat " + reports + "/summary"); !strings.Contains(summary, "```diff\n@@ counter.go:19 in Counter.Add") {
		t.Errorf("the summary lacks the diff:\n%s", summary)
	}
	const location = `"locations":[{"physicalLocation":{"artifactLocation":{"uri":"counter.go","uriBaseId":"%SRCROOT%"},` +
		`"region":{"startLine":19,"endLine":22}}`
	if sarif := sh("cat " + reports + "/sarif"); !strings.Contains(strings.Join(strings.Fields(sarif), ""), location) {
		t.Errorf("the alert is not at the hunk:\n%s", sarif)
	}

	// The finding is saved now, and its replay gets the same answer.
	stdout, _, _ = cmdtest.PipedRun(t, "", "test", "--base", "HEAD", "--json", ".")
	blamed := ""
	for line := range strings.Lines(stdout) {
		var event struct{ Finding *finding.Finding }
		if json.Unmarshal([]byte(line), &event) == nil && event.Finding != nil {
			blamed += event.Finding.Blame.Key()
		}
	}
	check.Equal(t, "the hunks in JSON", blamed, "counter.go:19 in Counter.Add")
}
