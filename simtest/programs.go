package simtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
	"gyre/sim"
)

// A test runs in three kinds of processes, which roleVariable tells apart. The first builds the programs and the test
// binary for simulation, and prints what the second reports. That one, in a sandbox, runs the campaign. The
// third is the test as a host of the simulated cluster, once per plan; only it calls body.
const (
	roleVariable     = "GYRE_TEST"
	roleHost         = "host"      // any value but these two is the directory that the first process has filled
	roleCountingHost = "count"     // like roleHost, in the replay of a saved oscillation
	roleInventory    = "inventory" // a host that only lists the operations and checks of the test
)

// scenarioName names the scenario of a test in errors.
const scenarioName = "hosts"

// bodyTimeout is the virtual time that body may take, in addition to its operations and checks.
const bodyTimeout = 10 * sim.Minute

// testsOfPrograms has the names of the running tests that have called TestPrograms. The other processes could not tell
// a second call from the first.
var testsOfPrograms sync.Map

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
// call to TestPrograms. So a test or subtest can call it only once.
//
// If this machine cannot simulate programs, the test fails, and says what the machine needs. After -gyre.accept has
// waived that, the test is skipped on such machines.
func TestPrograms(t testing.TB, c Config, hosts string, body func(*Cluster)) {
	t.Helper()
	if _, again := testsOfPrograms.LoadOrStore(t.Name(), true); again {
		if os.Getenv(roleVariable) == "" {
			t.Error("TestPrograms can be called only once in a test: give each call a subtest of its own")
		}
		return
	}
	t.Cleanup(func() { testsOfPrograms.Delete(t.Name()) })
	if c.Link != (sim.Link{}) {
		t.Error("Config.Link does not apply to programs: add a line such as link n1<->n2 latency=5ms to the hosts")
		return
	}
	// Real programs are slower to run than the nodes of Test, so these defaults are smaller.
	c.Seeds = cmp.Or(c.Seeds, 10)
	c.Settle = cmp.Or(c.Settle, 30*sim.Second)
	c.Budget = cmp.Or(c.Budget, 50)
	if err := intest.ApplySeeds(&c.First, &c.Seeds); err != nil {
		t.Fatal(err)
	}
	// Leave Faults nil if it is: for programs, that enables more kinds of faults than the default of Test has.
	faults, relapses := c.Faults, c.Relapses
	c = c.withDefaults()
	c.Faults, c.Relapses = faults, relapses

	// The test function runs in several processes, each of which learns its role from the environment.
	switch role := os.Getenv(roleVariable); role {
	case roleCountingHost:
		c.Relapses = cmp.Or(c.Relapses, defaultRelapsesOfPrograms)
		fallthrough
	case roleHost: // a simulated host, which the search starts for each plan
		cluster := &Cluster{}
		body(cluster)
		cluster.run(&c)
	case roleInventory: // a simulated host that only lists the operations and checks of the test
		cluster := &Cluster{}
		body(cluster)
		cluster.listChecks()
	case "": // the process that go test has started
		buildAndSearch(t, &c, hosts)
	default: // the process that searches; role is the directory with the built programs
		searchAndExit(&c, hosts, role)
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
func baseScenario(c *Config, test, hosts, dir, role string) (*scenario.Plan, error) {
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	p, err := scenario.Parse(filepath.Join(here, scenarioName), hostLines(test, hosts, dir, role)+settleLine(c))
	if err == nil {
		p.Name, p.Bin = test, dir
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
	if err := sandbox.Available(); err != nil {
		cannotSimulate(t, options, "sandbox", sandbox.Refused(err))
		return
	}
	// Simulation needs the overlay, a patched Go runtime.
	if _, err := overlay.Cached(); err != nil {
		cannotSimulate(t, options, "toolchain", err)
		return
	}
	if err := p.Build(buildTagFlags()...); err != nil {
		t.Fatal(err)
	}
	compileTest := append([]string{"test", "-c", "-o", filepath.Join(dir, "test")}, buildTagFlags()...)
	if err := scenario.Go(".", compileTest...); err != nil {
		t.Fatal(err)
	}
	intest.Print(t, searchInSandbox(t, options, dir))
}

// cannotSimulate fails a test for which this machine has the given kind of obstacle, or skips it if that is waived.
func cannotSimulate(t testing.TB, options *intest.Options, kind string, why error) {
	t.Helper()
	messages := intest.CannotRun(options, campaign.Problem{
		Outcome: cli.Inconclusive, Name: options.Test, Detail: why.Error(), Waiver: options.Waiver(options.Test, kind),
		Reason: "this machine cannot simulate programs",
		Remedy: "Give the machine what it lacks, or waive the test to skip it on such machines.",
	})
	intest.Print(t, messages)
	if !slices.ContainsFunc(messages, func(m intest.Message) bool { return m.Fails }) {
		t.Skip("cannot simulate programs:", why)
	}
}

// The files in which the first process passes the test's options to the second, and gets its messages.
const optionsFile, reportFile = "options.json", "report.json"

// searchInSandbox runs the current test again in a sandboxed process, where it runs the campaign with the programs in
// dir, and returns the messages that the process leaves there.
func searchInSandbox(t testing.TB, options *intest.Options, dir string) (messages []intest.Message) {
	t.Helper()
	if err := writeJSON(filepath.Join(dir, optionsFile), options); err != nil {
		t.Fatal(err)
	}
	cmd := sandbox.Command("/proc/self/exe", testArgs(t.Name())...)
	cmd.Env = append(cmd.Env, roleVariable+"="+dir)
	// The process is killed when the thread that started it ends, so keep this thread.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	out, err := cmd.CombinedOutput()
	if err := cmp.Or(err, readJSON(filepath.Join(dir, reportFile), &messages)); err != nil {
		t.Fatalf("the simulator process exited without a report: %v\n%s", err, cli.Safe(string(out)))
	}
	return messages
}

// searchAndExit is the main function of the sandboxed process.
func searchAndExit(c *Config, hosts, dir string) {
	messages, err := searchPrograms(c, hosts, dir)
	if err != nil {
		messages = append(messages, intest.Message{Text: err.Error(), Fails: true})
	}
	if err := writeJSON(filepath.Join(dir, reportFile), messages); err != nil {
		fmt.Println(err)
	}
	os.Exit(0) //tidy:ok the rest of the test must not run in this process
}

func writeJSON(path string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o666)
}

func readJSON(path string, value any) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, value)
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
