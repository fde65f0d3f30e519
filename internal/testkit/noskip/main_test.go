package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"gyre/internal/testkit/longtest"
)

// skipRecorder stands for a test, and keeps the message with which it is skipped.
type skipRecorder struct {
	testing.TB
	message string
}

func (r *skipRecorder) Skip(args ...any) { r.message = "    a_test.go:1: " + args[0].(string) + "\n" }

func TestOnlyATestWhoseStageHasNotComeMayBeSkipped(t *testing.T) {
	t.Setenv(longtest.Variable, "")
	merge, night, week := &skipRecorder{TB: t}, &skipRecorder{TB: t}, &skipRecorder{TB: t}
	longtest.BeforeMerge(merge, "it is slow")
	longtest.AtNight(night, "it is very slow")
	longtest.Weekly(week, "it needs another system")

	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"go.mod":              {Data: []byte("module m\n")},
		"a/a_test.go":         {Data: []byte("package a\nfunc TestMain() {}\nfunc TestA() {}\nfunc Testify() {}\n")},
		"a/b_windows_test.go": {Data: []byte("package a\nfunc TestB() {}\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, stage    string
		action, output string // of TestB, which is not started if there is no action
		ok             bool
		want           string
	}{
		{"passed", "", "pass", "", true, "2 passed, 0 failed, 0 skipped"},
		{"postponed to the merge", "", "skip", merge.message, true, "1 passed, 0 failed, 1 skipped"},
		{"postponed to the night", "merge", "skip", night.message, true, "1 passed, 0 failed, 1 skipped"},
		{"postponed to the week", "night", "skip", week.message, true, "1 passed, 0 failed, 1 skipped"},
		{"skipped in the week", "week", "skip", week.message, false, "m/a: TestB was skipped"},
		{"skipped at the merge", "merge", "skip", merge.message, false, "m/a: TestB was skipped"},
		{"skipped at night", "night", "skip", night.message, false, "m/a: TestB was skipped"},
		{"lacks a program", "", "skip", "there is no browser\n", false, "there is no browser"},
		{"failed", "", "fail", "the sum is wrong\n", false, "the sum is wrong"},
		{"not built", "", "", "", false, "m/a: TestB has not been started"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(longtest.Variable, c.stage)
			events := []event{{Action: "run", Test: "TestA"}, {Action: "pass", Test: "TestA"}}
			if c.action != "" {
				events = append(events, event{Action: "run", Test: "TestB"},
					event{Action: "output", Test: "TestB", Output: c.output}, event{Action: c.action, Test: "TestB"})
			}
			var in, out strings.Builder
			for _, e := range append(events, event{Action: "pass"}) {
				e.Package = "m/a"
				if err := json.NewEncoder(&in).Encode(e); err != nil {
					t.Fatal(err)
				}
			}
			ok, err := check(strings.NewReader(in.String()), &out, root, false)
			if err != nil || ok != c.ok || !strings.Contains(out.String(), c.want) {
				t.Errorf("got %t, %v; want %t and %q in:\n%s", ok, err, c.ok, c.want, &out)
			}
		})
	}
}

func TestRunWithoutAVerdictFails(t *testing.T) {
	const passes = `{"Action":"pass","Package":"none","Test":"TestA"}` + "\n"
	for name, events := range map[string]string{
		"no events":        "",
		"no JSON":          passes + "ok  \tgyre/sim\n",
		"a failed package": passes + `{"Action":"fail","Package":"none"}`,
	} {
		if ok, _ := check(strings.NewReader(events), &strings.Builder{}, "../../..", false); ok {
			t.Errorf("%s: the run counts as good", name)
		}
	}
}
