package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/program"
	"gyre/internal/report/ci"
	"gyre/internal/report/programreport"
	"gyre/internal/report/reportfile"
)

// A finding among real programs is a case of its own, and its expectation is a rule of code scanning.
func TestProgramsReport(t *testing.T) {
	p, err := program.Parse("kv.txt", "host n1 runs ./kv\nsettle 1m\nexpect never data race\nexpect linearizable\n")
	if err != nil {
		t.Fatal(err)
	}
	r := programreport.CI(reportfile.New("gyre fuzz", time.Now()), p, nil, "kv-found.txt", "9 plans")
	if text := ci.JUnit(r); !strings.Contains(text, `tests="3" failures="0"`) {
		t.Errorf("nothing was found, but:\n%s", text)
	}
	v := &program.Violation{Property: "expect linearizable", Host: "c1", Text: "a stale answer"}
	f := &program.Finding{Outcome: &program.Outcome{Violation: v}, Plan: p, From: 5}
	r = programreport.CI(reportfile.New("gyre fuzz", time.Now()), p, f, "kv-found.txt", "9 plans")
	for _, c := range []struct{ text, want string }{
		{ci.JUnit(r), `tests="1" failures="1"`}, {ci.JUnit(r), `file="kv-found.txt"`}, {ci.Summary(r), "gyre run kv-found.txt"},
		{ci.SARIF(r, append(allRules(), r.Rules...)), `"ruleId": "expect linearizable"`},
	} {
		if !strings.Contains(c.text, c.want) {
			t.Errorf("no %s in:\n%s", c.want, c.text)
		}
	}
}

// In the directory of a service, gyre fuzz does not run OpenZiti without a word.
func TestFuzzPointsToProgramScenarioInDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("kv.txt", []byte("host n1 runs ./kv\nsettle 1m\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	try := func(flags ...string) error {
		cmd := fuzzCommand()
		if err := cmd.ParseFlags(flags); err != nil {
			t.Fatal(err)
		}
		return checkModelIsIntended(cmd)
	}
	if err := try("--for", "1m"); err == nil || !strings.Contains(err.Error(), "gyre fuzz kv.txt") {
		t.Errorf("have %v", err)
	}
	if err := try("--algorithm", "all"); err != nil {
		t.Errorf("the model was asked for: %v", err)
	}
	if err := os.Mkdir("corpus", 0o777); err != nil {
		t.Fatal(err)
	}
	if err := try(); err != nil {
		t.Errorf("there is a corpus of the model: %v", err)
	}
}
