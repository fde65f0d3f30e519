package gotest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

var kernels = flag.String("gyre.kernels", "", "directory of GoKer, which contains blocking and nonblocking")

// TestKernels counts the bugs of the GoKer benchmark that are found by Gyre with at most 1,000 seeds, by go test
// -race, and by synctest. The latter two get as much CPU time for each kernel as Gyre took on average.
func TestKernels(t *testing.T) {
	if *kernels == "" {
		t.Skip("it needs -gyre.kernels")
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(*kernels)); err != nil {
		t.Fatal(err)
	}
	// The language version keeps one variable for all rounds of a loop, which is the bug in some of them.
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module goker\n\ngo 1.21\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	found, before := map[string]bool{}, childCPUTime()
	r, err := Run(context.Background(), &Config{
		Patterns: []string{"./..."}, Build: []string{"-race"}, First: 1, Count: 1000, Workers: 2, Timeout: time.Minute,
		Leaks: true, Found: func(f *Failure) { found[f.Package.Dir] = true },
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range r.Skipped {
		found[a.Package.Dir] = found[a.Package.Dir] || a.Reason == FailsUnderGoTest
	}
	tests, err := filepath.Glob("*blocking/*/*/*_test.go")
	if err != nil || len(tests) == 0 {
		t.Fatal("no kernels: ", err)
	}
	each := (childCPUTime() - before) / time.Duration(len(tests))
	count := map[string]int{}
	for _, file := range tests {
		class, _, _ := strings.Cut(file, "/")
		count[class]++
		if found[filepath.Join(dir, filepath.Dir(file))] {
			count[class+" gyre"]++
		} else {
			t.Log("Gyre does not find ", file)
		}
		for _, wrapped := range []bool{false, true} {
			if foundByGoTest(t, file, wrapped, each) {
				count[fmt.Sprint(class, " synctest ", wrapped)]++
			}
		}
	}
	for _, class := range []string{"blocking", "nonblocking"} {
		t.Logf("%s: %d kernels, Gyre %d, go test -race %d, synctest %d, %s of CPU time each", class, count[class],
			count[class+" gyre"], count[class+" synctest false"], count[class+" synctest true"], each.Round(time.Second/10))
	}
}

// childCPUTime returns the CPU time of the child processes that have exited.
func childCPUTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_CHILDREN, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

var function = regexp.MustCompile(`func (Test\w+)\(`)

// foundByGoTest reports whether go test -race finds the bug of a GoKer kernel within a limit of CPU time. If
// wrapped is set, the kernel runs in a synctest bubble.
func foundByGoTest(t *testing.T, file string, wrapped bool, limit time.Duration) bool {
	const runs, longest = 1_000_000, 20 * time.Second
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	name := string(function.FindSubmatch(text)[1])
	if wrapped {
		clause, _, _ := strings.Cut(string(text[strings.Index("\n"+string(text), "\npackage "):]), "\n")
		text := clause + "\n\nimport (\"testing\"; \"testing/synctest\")\n\n" +
			"func TestWrapped(t *testing.T) { synctest.Test(t, " + name + ") }\n"
		if err := os.WriteFile(filepath.Join(filepath.Dir(file), "wrapped_test.go"), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		name = "TestWrapped"
	}
	binary := filepath.Join(t.TempDir(), "kernel")
	if out, err := exec.Command("go", "test", "-race", "-vet=off", "-c", "-o", binary, "./"+filepath.Dir(file)).
		CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	c := exec.Command("sh", "-c", fmt.Sprintf("ulimit -t %d; exec %s -test.run '^%s$' -test.failfast -test.count %d "+
		"-test.timeout %s", max(1, int(limit.Seconds()+.5)), binary, name, runs, longest))
	c.Env = append(os.Environ(), "GODEBUG=asynctimerchan=0") // synctest needs the timers of today
	out, err := c.CombinedOutput()
	if over := regexp.MustCompile(`SIGXCPU|signal: killed`); err == nil || over.MatchString(string(out)+err.Error()) {
		return false
	}
	// At its end, a test that has just begun is not stuck.
	return !strings.Contains(string(out), "panic: test timed out") || regexp.MustCompile(`\(\d\d+s\)`).Match(out)
}
