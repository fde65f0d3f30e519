package simtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/trace"
	"gyre/internal/testkit/seedflag"
	"gyre/sim"
)

// The test runs in three kinds of processes. The first builds the programs, and the test itself, so that they can be
// played. The second, in a sandbox, draws plans and plays them. In each of them the test is a host of the cluster: that
// is the third kind, and the only one that calls body. roleVariable tells them apart.
const (
	roleVariable = "GYRE_TEST"
	roleHost     = "host" // any other value is the folder that the first process has filled
)

// bodyMax is how long body may take, besides its operations and checks.
const bodyMax = 10 * sim.Minute

// TestPrograms tests a cluster of ordinary Go programs. hosts says what they run, as in docs/programs.md. A program may
// be the folder of its package: "host n1,n2,n3 runs . serve".
//
// body is one more host of the cluster. It reaches the others by their names, its time is virtual, and it may cause
// faults. If it adds operations and checks, plans say when they happen, as in Test. In any case faults are drawn from
// each seed, unless Config.Faults is empty, and what fails is shrunk.
//
// The test function runs anew for each plan, in an empty folder. What it does before it calls TestPrograms happens each
// time. A test that cannot be played here is skipped, and says what is missing.
func TestPrograms(t testing.TB, c Config, hosts string, body func(*Cluster)) {
	t.Helper()
	faults := c.Faults // nil means more to programs
	c.Seeds, c.Settle, c.Budget = cmp.Or(c.Seeds, 10), cmp.Or(c.Settle, 30*sim.Second), cmp.Or(c.Budget, 50)
	if err := seedflag.Apply(&c.First, &c.Seeds); err != nil {
		t.Fatal(err)
	}
	c = c.withDefaults()
	c.Faults = faults
	switch role := os.Getenv(roleVariable); role {
	case roleHost:
		k := &Cluster{}
		body(k)
		k.run(c.Settle)
	case "":
		prepare(t, &c, hosts)
	default:
		playPrograms(t.Name(), &c, hosts, role)
	}
}

// scenario returns the scenario without faults. dir has its programs.
func scenario(c *Config, test, hosts, dir string) (*program.Plan, error) {
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	command := fmt.Sprintf("%s=%s %s -test.v", roleVariable, roleHost, filepath.Join(dir, "test"))
	for _, a := range arguments(test) {
		command += " '" + a + "'"
	}
	p, err := program.Parse(filepath.Join(here, "hosts"), fmt.Sprintf("%s\ntest test runs %s\nsettle %s", hosts, command,
		2*c.Settle+bodyMax))
	if err == nil {
		p.Bin = dir
	}
	return p, err
}

// prepare builds what is played, and starts the process that plays it.
func prepare(t testing.TB, c *Config, hosts string) {
	t.Helper()
	dir := t.TempDir()
	p, err := scenario(c, t.Name(), hosts, dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := overlay.Cached(); err != nil {
		t.Skip("not played:", err)
	}
	if err := p.Build(tags()...); err != nil {
		t.Fatal(err)
	}
	if err := program.Go(".", append([]string{"test", "-c", "-o", filepath.Join(dir, "test")}, tags()...)...); err != nil {
		t.Fatal(err)
	}
	cmd := sandbox.Command("/proc/self/exe", arguments(t.Name())...)
	cmd.Env = append(cmd.Env, roleVariable+"="+dir)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	out, err := cmd.CombinedOutput()
	report, unread := os.ReadFile(filepath.Join(dir, reportFile))
	switch exit := (*exec.ExitError)(nil); {
	case err != nil && !errors.As(err, &exit): // it did not start
		t.Skip("not played:", sandbox.Refused(err))
	case unread != nil:
		t.Fatalf("the process that plays the programs has ended: %v\n%s", err, out)
	case err != nil:
		t.Error(string(report))
	default:
		t.Log(string(report))
	}
}

// arguments returns those of a process that runs one test, with the user's own flags.
func arguments(test string) []string {
	args := []string{"-test.run=" + seedflag.RunPattern(test), "-test.timeout=0"}
	for _, a := range os.Args[1:] {
		if !strings.HasPrefix(a, "-test.") {
			args = append(args, a)
		}
	}
	return args
}

// reportFile is where the process that plays leaves what it found.
const reportFile = "report"

// tags returns the build tags of this test, as a flag.
func tags() []string {
	info, _ := debug.ReadBuildInfo()
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			return []string{"-tags=" + s.Value}
		}
	}
	return nil
}

// playPrograms plays plans, writes a report, and ends the process.
func playPrograms(test string, c *Config, hosts, dir string) {
	report, code := "", 0
	if err := sandbox.Enter(); err != nil {
		report, code = "not played: "+err.Error(), 1
	} else if report, err = search(test, c, hosts, dir); err != nil {
		report, code = report+err.Error(), 1
	}
	if err := os.WriteFile(filepath.Join(dir, reportFile), []byte(report), 0o666); err != nil {
		fmt.Println(err)
	}
	os.Exit(code)
}

// search plays plans until one fails. The error is the finding, or why there is no verdict.
func search(test string, c *Config, hosts, dir string) (report string, err error) {
	p, err := scenario(c, test, hosts, dir)
	if err != nil {
		return "", err
	}
	s := program.Search{
		Base: p, First: c.First, Count: uint64(c.Seeds), Workers: runtime.NumCPU(), Shrink: time.Hour, Budget: c.Budget,
		Faults: c.Faults, Immune: append(c.Immune, "test"), Directives: c.Directives, Span: c.Span, Longest: c.Longest,
		Played: func(plans int, virtual sim.Duration) {
			report = fmt.Sprintf("%s in %s of virtual time\n", count(plans, "plan"), virtual)
		},
	}
	found, err := s.Run(context.Background())
	if err != nil || found == nil {
		return report, err
	}
	f := &Finding{
		Property: found.Violation.Property, Rung: found.Violation.Rung, Text: found.Violation.Text, Seed: found.Plan.Seed,
		At: found.Violation.At, Event: found.Events, Digest: found.Digest, From: found.From, Plays: found.Plays,
		Repeat: seedflag.Command(test, found.Plan.Seed),
	}
	lines := &tail{most: c.Tail}
	names := found.Plan.Cast()
	trace := trace.Trace(lines, trace.Options{Names: names, Hosts: len(names)}, program.Words())
	if _, err := program.Run(found.Plan, trace); err != nil {
		return report, err
	}
	_ = trace.Flush() // writing to a tail never fails
	f.Trace = lines.last()
	return report, errors.New(f.text(found.Plan.Timeline(), len(found.Plan.Steps)))
}
