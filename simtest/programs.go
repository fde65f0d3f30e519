package simtest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign/intest"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/failfile"
	"gyre/sim"
)

// A test runs in three kinds of processes, which roleVariable tells apart. The first builds the programs and the test
// binary for simulation, and handles the saved findings. The second, in a sandbox, generates plans and runs them. The
// third is the test as a host of the simulated cluster, once per plan; only it calls body.
const (
	roleVariable  = "GYRE_TEST"
	roleHost      = "host"      // any value but these two is the directory that the first process has filled
	roleInventory = "inventory" // a host that only lists the operations and checks of the test
)

// scenarioName names the scenario of a test in errors and in the files of its campaign.
const scenarioName = "hosts"

// bodyTimeout is the virtual time that body may take, in addition to its operations and checks.
const bodyTimeout = 10 * sim.Minute

// TestPrograms tests a cluster of ordinary Go programs under simulation. hosts declares what they run, in the
// syntax of docs/program-scenarios.md. A program may be the directory of its package: "host n1,n2,n3 runs .
// serve".
//
// body runs as one more host of the cluster. It reaches the others by name, its time is virtual, and it may inject
// faults. If it adds operations and checks, generated plans decide when they happen, as in Test. Either way,
// faults are generated from each seed unless Config.Faults is empty, and findings are shrunk, saved and replayed as in
// Test.
//
// The whole test function is executed again for each plan, in an empty directory, including whatever precedes the
// call to TestPrograms. If this machine cannot simulate programs, the test is skipped with the reason.
func TestPrograms(t testing.TB, c Config, hosts string, body func(*Cluster)) {
	t.Helper()
	// Real programs are slower to run than the nodes of Test, so these defaults are smaller.
	c.Seeds = cmp.Or(c.Seeds, 10)
	c.Settle = cmp.Or(c.Settle, 30*sim.Second)
	c.Budget = cmp.Or(c.Budget, 50)
	if err := intest.ApplySeeds(&c.First, &c.Seeds); err != nil {
		t.Fatal(err)
	}
	// Leave Faults nil if it is: for programs, that enables more kinds of faults than the default of Test has.
	faults := c.Faults
	c = c.withDefaults()
	c.Faults = faults

	// The test function runs in several processes, each of which learns its role from the environment.
	switch role := os.Getenv(roleVariable); role {
	case roleHost: // a simulated host, which the search starts for each plan
		cluster := &Cluster{}
		body(cluster)
		cluster.run(c.Settle)
	case roleInventory: // a simulated host that only lists the operations and checks of the test
		cluster := &Cluster{}
		body(cluster)
		cluster.listChecks()
	case "": // the process that go test has started
		buildAndSearch(t, &c, hosts)
	default: // the process that searches; role is the directory with the built programs
		searchAndExit(t.Name(), &c, hosts, role)
	}
}

// hostLines returns the hosts of a test's scenario: the user's, and one that runs this test's binary in the given role.
// dir holds the executables.
func hostLines(test, hosts, dir, role string) string {
	command := fmt.Sprintf("%s=%s %s -test.v", roleVariable, role, filepath.Join(dir, "test"))
	for _, a := range testArgs(test) {
		command += " '" + strings.ReplaceAll(a, "'", `'"'"'`) + "'"
	}
	return fmt.Sprintf("%s\ntest test runs %s\n", hosts, command)
}

// settleLine ends a test's scenario. It allows for the test host's two settle periods, and for the test's body.
func settleLine(c *Config) string { return fmt.Sprintf("settle %s\n", 2*c.Settle+bodyTimeout) }

// baseScenario returns the fault-free scenario of a test.
func baseScenario(c *Config, test, hosts, dir, role string) (*program.Plan, error) {
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	p, err := program.Parse(filepath.Join(here, scenarioName), hostLines(test, hosts, dir, role)+settleLine(c))
	if err == nil {
		p.Bin = dir
	}
	return p, err
}

// buildAndSearch builds the programs and the test binary for simulation, reruns the test in a sandbox to perform
// the search, and passes that process's report on to t.
func buildAndSearch(t testing.TB, c *Config, hosts string) {
	t.Helper()
	options, err := intest.ReadOptions(t, c.Dir)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	p, err := baseScenario(c, t.Name(), hosts, dir, roleHost)
	if err != nil {
		t.Fatal(err)
	}
	// Simulation needs the overlay, a patched Go runtime.
	if _, err := overlay.Cached(); err != nil {
		t.Skip("cannot simulate programs:", err)
	}
	if err := p.Build(buildTagFlags()...); err != nil {
		t.Fatal(err)
	}
	compileTest := append([]string{"test", "-c", "-o", filepath.Join(dir, "test")}, buildTagFlags()...)
	if err := program.Go(".", compileTest...); err != nil {
		t.Fatal(err)
	}
	// Copy the saved findings into dir, where the search replays them. copies maps each original's path to its copy.
	session := failfile.Open(t, options)
	copies, err := stageFindings(session.ToReplay, hostLines(t.Name(), hosts, dir, roleHost), settleLine(c), dir)
	if err != nil {
		t.Fatal(err)
	}
	report := searchInSandbox(t, dir)
	// Enter the findings into the session, which reports them to t.
	report.record(session, copies)
	t.Log(report.summary(copies))
	if report.Error != "" {
		t.Error(report.Error)
	}
	session.Close()
}

// searchInSandbox runs the current test again in a sandboxed process, where it performs the search with the programs in
// dir, and returns the report that the process leaves there. It skips the test if no sandbox can be started.
func searchInSandbox(t testing.TB, dir string) *searchReport {
	t.Helper()
	cmd := sandbox.Command("/proc/self/exe", testArgs(t.Name())...)
	cmd.Env = append(cmd.Env, roleVariable+"="+dir)
	// The process is killed when the thread that started it ends, so keep this thread.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	out, err := cmd.CombinedOutput()
	if didNotStart := err != nil && !errors.As(err, new(*exec.ExitError)); didNotStart {
		t.Skip("cannot simulate programs:", sandbox.Refused(err))
	}
	report := &searchReport{}
	text, readErr := os.ReadFile(filepath.Join(dir, reportFile))
	if readErr != nil || json.Unmarshal(text, report) != nil {
		t.Fatalf("the simulator process exited without a report: %v\n%s", err, out)
	}
	return report
}

// testArgs returns the arguments for a child process that runs only the named test, with the user's own flags. It
// leaves out the flags about findings, which must not change a run.
func testArgs(test string) []string {
	args := []string{"-test.run=" + intest.RunPattern(test), "-test.timeout=0"}
	for i := 1; i < len(os.Args); i++ {
		name, _, hasValue := strings.Cut(strings.TrimLeft(os.Args[i], "-"), "=")
		aboutFindings := slices.Contains([]string{"gyre.accept", "gyre.replay", "gyre.timing"}, name)
		switch {
		case aboutFindings && !hasValue:
			i++ // the next argument is its value
		case !aboutFindings && !strings.HasPrefix(os.Args[i], "-test."):
			args = append(args, os.Args[i])
		}
	}
	return args
}

// buildTagFlags returns the build tags of this test, as a flag.
func buildTagFlags() []string {
	info, _ := debug.ReadBuildInfo()
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			return []string{"-tags=" + s.Value}
		}
	}
	return nil
}
