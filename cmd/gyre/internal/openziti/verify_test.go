package openziti_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// shorter writes a built-in scenario with a shorter settle phase to a file, and returns its path.
func shorter(t *testing.T, name, settle string) string {
	t.Helper()
	f, _ := scenarios.Load(name)
	path := filepath.Join(t.TempDir(), name+".txt")
	text := regexp.MustCompile(`(?m)^settle .*`).ReplaceAllString(f.Text, "settle "+settle)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestVerifyAcceptsOnlyUntamperedCertificates writes a certificate and verifies it, then verifies copies that were
// tampered with.
func TestVerifyAcceptsOnlyUntamperedCertificates(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin")
	t.Parallel()
	cmdtest.OneGoroutine(t, "it runs one run after the other")
	dir := t.TempDir()
	path := filepath.Join(dir, "spin.cert")
	lasso := shortLasso(t)
	out, errs, code := cmdtest.Run(t, "run", lasso, "-a", "ziti-1.0.0", "--certificate", path)
	if code != command.ExitOK || !strings.Contains(out, "certificate of ziti-1.0.0 written to ") {
		t.Fatalf("exit code %d\n%s%s", code, out, errs)
	}
	out, errs, code = cmdtest.Run(t, "verify", path)
	if code != command.ExitOK || !strings.HasPrefix(out, "spin-lasso: as certified: ") ||
		!strings.Contains(out, "600 creates and 600 deletes") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	old := regexp.MustCompile(`\nstate \w+`).ReplaceAllString(string(text), "\nstate 1")
	if err := os.WriteFile(path, []byte(old), 0o644); err != nil {
		t.Fatal(err)
	}
	expectOutput(t, []string{"verify", path}, command.ExitOK, "the spin is proven again", "600 creates and 600 deletes")
	type spoiling struct {
		old, new, want string
		code           int
	}
	for _, x := range longtest.Every(3, []spoiling{
		{"\nstate ", "\nstate z", "bad number", command.ExitBadUsage},
		{"delete rtr1 web.0", "delete rtr2 web.0", "not as certified: period 1: action 1 is", command.ExitViolated},
		{"algorithm ziti-1.0.0", "algorithm reference", "unknown: the run is not the certified one", command.ExitInconclusive},
		{"gyre certificate", "gyre", "is not a Gyre certificate", command.ExitBadUsage},
	}) {
		spoiled := filepath.Join(dir, "spoiled.cert")
		if err := os.WriteFile(spoiled, []byte(strings.Replace(string(text), x.old, x.new, 1)), 0o644); err != nil {
			t.Fatal(err)
		}
		out, errs, code := cmdtest.Run(t, "verify", spoiled)
		if code != x.code || out != "" || !strings.Contains(errs, x.want) || strings.Count(errs, "\n") != 1 {
			t.Errorf("%q for %q: exit code %d, want %d\n%s%s", x.new, x.old, code, x.code, out, errs)
		}
	}
	for want, args := range map[string][]string{
		"takes one certificate, not 0":          {"verify"},
		"no such file or directory (gyre run -": {"verify", "/nonexistent"},
		"--forks 10001 is over the limit":       {"run", "--forks", "10001"},
	} {
		if _, errs, code := cmdtest.Run(t, args...); code != command.ExitBadUsage || !strings.Contains(errs, want) {
			t.Errorf("%v: exit code %d: %s", args, code, errs)
		}
	}
}

// TestNoCertificate asks for a certificate of a run that has no endless loop.
func TestNoCertificate(t *testing.T) {
	path := filepath.Join(t.TempDir(), "none.cert")
	out, _, _ := cmdtest.Run(t, "run", "quiet-start", "-a", "ziti-2.1.0", "--certificate", path)
	if _, err := os.Stat(path); err == nil || !strings.Contains(out, "no certificate was written") {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestViolationIsExplainedInJSON checks the explanation of a violation. The JSON has all of it; the diagram is printed
// only on request.
func TestViolationIsExplainedInJSON(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin several times")
	cmdtest.OneGoroutine(t, "it runs one run after the other")
	out, _, _ := cmdtest.Run(t, "run", "spin-high-latency", "-a", "ziti-1.0.0", "--forks", "3", "--json")
	var run runreport.RunJSON
	if err := json.Unmarshal([]byte(out), &run); err != nil {
		t.Fatal(err)
	}
	v := run.Verdicts[0]
	if v.Property != "no-spin" || v.Dispute == nil || v.Dispute.Class != "stale revert" || !v.Dispute.Closed ||
		len(v.Dispute.Turns) != 4 || !strings.HasPrefix(v.Dispute.Mermaid, "sequenceDiagram") || len(v.Chain) == 0 ||
		v.Forks != 3 || v.Escaped == nil {
		t.Errorf("%+v", v)
	}
	if len(run.Judged) < 10 {
		t.Errorf("judged %v", run.Judged)
	}
	for _, verbose := range []bool{false, true} {
		args := []string{"run", "spin-high-latency", "-a", "ziti-1.0.0"}
		if verbose {
			args = append(args, "-v")
		}
		out, _, _ := cmdtest.Run(t, args...)
		if !strings.Contains(out, "\n  One cycle:\n") || strings.Contains(out, "writes (stale revert: ") != verbose {
			t.Errorf("verbose %v\n%s", verbose, out)
		}
	}
}

// The certificate is for the first run with a livelock, even if runs without one come before it.
func TestCertificateIsWrittenForALaterRun(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a spin until its state repeats")
	t.Parallel()
	cmdtest.OneGoroutine(t, "it runs one release after the other")
	path := filepath.Join(t.TempDir(), "spin.cert")
	out, errs, _ := cmdtest.Run(t, "run", shortLasso(t), "-a", "ziti-2.1.0,ziti-1.0.0", "--certificate", path)
	if _, err := os.Stat(path); err != nil || !strings.Contains(out, "certificate of ziti-1.0.0 written to ") {
		t.Errorf("%v\n%s%s", err, out, errs)
	}
}

// shortLasso writes spin-lasso to a file, with a seed in which its state repeats within three minutes.
func shortLasso(t *testing.T) string {
	p := plantest.Builtin(t, "spin-lasso")
	p.Settle = 3 * sim.Minute
	p = plantest.FindSeed(t, p, func(p *plan.Plan) bool {
		return plantest.Play(t, p, "ziti-1.0.0", play.Options{}).Report.Verdict("no-spin").Rung == verdict.Lasso
	})
	path := filepath.Join(t.TempDir(), "spin-lasso.txt")
	check.Must(t, os.WriteFile(path, []byte(p.String()), 0o644))
	return path
}
