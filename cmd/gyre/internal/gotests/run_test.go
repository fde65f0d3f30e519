package gotests_test

import (
	"bufio"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// A testModule is a directory with a copy of testdata/gotest, in which commands run.
type testModule struct {
	t   *testing.T
	dir string
	env []string
}

// newTestModule copies the module, and adds files to it.
func newTestModule(t *testing.T, files map[string]string) *testModule {
	t.Helper()
	cmdtest.NeedSandbox(t)
	cmdtest.OneGoroutine(t, "package gotest tests the search itself")
	m := &testModule{t: t, dir: t.TempDir()}
	err := os.CopyFS(m.dir, os.DirFS("testdata/gotest"))
	for name, text := range files {
		file := filepath.Join(m.dir, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o777))
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// command returns a shell command in which gyre is the program under test.
func (m *testModule) command(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-c", strings.Replace(script, "gyre test", `"$GYRE" test`, 1))
	cmd.Dir, cmd.Env = m.dir, slices.Concat(os.Environ(), m.env, []string{"GYRE=" + cmdtest.Binary})
	return cmd
}

// run runs a shell command, checks its exit code and that its output matches some regular expressions, and returns the
// output.
func (m *testModule) run(script string, wantCode int, patterns ...string) string {
	m.t.Helper()
	cmd := m.command(script)
	out, _ := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != wantCode {
		m.t.Fatalf("%s: exit code %d, want %d\n%s", script, code, wantCode, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).Match(out) {
			m.t.Errorf("%s: nothing matches %s in\n%s", script, pattern, out)
		}
	}
	return string(out)
}

func (m *testModule) read(name string) []byte {
	m.t.Helper()
	text, err := os.ReadFile(filepath.Join(m.dir, name))
	if err != nil {
		m.t.Fatal(err)
	}
	return text
}

func TestCoverageIsThatOfAllSchedules(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, nil)
	const command = "gyre test ./store ./untested -coverprofile c.out --seeds 1..50 -v -greeting=hi"
	m.env = []string{"GOFLAGS=" + os.Getenv("GOFLAGS") + " -short"}
	for _, took := range longtest.Or([]string{`[0-9.]+s`}, []string{`[0-9.]+s`, `\(cached\)`}) {
		m.run(command, 0, `^ok  \tshop/store\t`+took+`\tcoverage: 91.7% of statements$`,
			`^\tshop/untested\t\tcoverage: 0.0% of statements$`, `^    store/store_test.go:21: hi$`, `^--- SKIP: TestLong `)
		m.run("go tool cover -func c.out && rm c.out", 0, `Load\s+100.0%`, `Unused\s+0.0%`, `One\s+0.0%`)
	}
	if longtest.On() { // This seed misses the rare branch, so only the process that reverses races can have taken it.
		m.run("gyre test ./store -run Load -cover --seeds 3..3", 0, "coverage: (75.0|83.3)%")
		m.run("gyre test ./store -run Load -cover --for 1h --seeds 3..3", 0, "coverage: 91.7%")
	}
}

func TestMistypedFlagsAndSubtestsAreErrors(t *testing.T) {
	m := newTestModule(t, nil)
	m.run("gyre test ./... -list 'Lo|Counter'", 0,
		`\ATestCounter\nok  \tshop/race\t.*\nTestLoad\nTestLong\nok  \tshop/store\t.*\n\?   \tshop/untested\t\[no test files\]\n\z`)
	longtest.BeforeMerge(t, "it links two binaries")
	m.run("gyre test ./store -seed=1", command.ExitBadUsage, `tests of shop/store have a flag -seed \(.* --seed before the packages`)
	m.run("gyre test ./store -seedz=1", command.ExitBadUsage, `tests of shop/store have a flag -seedz \(did you mean --seeds\?`)
	m.run("gyre test ./store -run Table/c --seeds 1..1", command.ExitBadUsage, `\[no tests to run\]$`, "matches -run Table/c$")
}

func TestShuffleFindsATestThatDependsOnItsPlace(t *testing.T) {
	longtest.BeforeMerge(t, "it also builds the tests for plain go test")
	m := newTestModule(t, map[string]string{"order/a_test.go": `package a
import "testing"
var spoilt bool
func TestVictim(t *testing.T) { if spoilt { t.Fatal("spoilt") } }
func TestSpoils(t *testing.T) { spoilt = true }
`})
	// With this seed, the two tests change places.
	m.run("gyre test ./order -shuffle 2 --seeds 1..3", command.ExitViolated, `^-test.shuffle 2$`, `^--- FAIL: TestVictim `,
		"together with TestSpoils", `Reproduce: gyre test -shuffle=2 -run`)
}

// The failure cannot be saved, because testdata is a link to nowhere. -C makes the printed paths absolute.
func TestUnsavedScheduleIsPrintedAndReported(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, nil)
	m.run("ln -s nowhere/at/all race/testdata", 0)
	out := m.run("gyre test -C race --seeds 1..50 --sarif ../r.sarif --html ../r.html", command.ExitViolated,
		"The schedule could not be saved", `^ +/\S+/race/race_test.go:21: an update was lost$`,
		`Reproduce: gyre test -C race --seeds \d+`)
	var log struct {
		Runs []struct {
			Results []struct{ Locations json.RawMessage }
		}
	}
	if err := json.Unmarshal(m.read("r.sarif"), &log); err != nil || len(log.Runs[0].Results) != 1 {
		t.Fatal(err, log)
	}
	at := string(log.Runs[0].Results[0].Locations)
	if !strings.Contains(at, `"uri": "race/race_test.go"`) || !strings.Contains(at, `"startLine": 21`) {
		t.Errorf("the alert points to %s", at)
	}
	m.run("cat r.html", 0, "Passing schedule", `^<tr class="failing">.*t.Error`, `n.Store\(old .*>preempted here<`)
	_, keep, _ := strings.Cut(out, "To keep it, run:\n")
	keep, _, _ = strings.Cut(keep, "\nEND\n")
	m.run("rm race/testdata && "+keep+"\nEND\n", 0)
	m.run("gyre test ./race --seeds 1..1", command.ExitViolated, "Replayed from race/testdata/gyre/TestCounter/", "1 still failing")
}

func TestJUnitTellsExhaustiveFromIncomplete(t *testing.T) {
	longtest.BeforeMerge(t, "it compiles the standard library once more")
	m := newTestModule(t, map[string]string{"store/example_test.go": "package store\nfunc Example() {\n// Output:\n}\n"})
	m.run("gyre test ./store -run 'Load|Example' --all --seeds 1..1 --junit r.xml --summary r.md", 3,
		`--all has not covered`, `^  Example incomplete: REASON`)
	m.run("cat r.md", 0, `^\| Example \| shop/store \| examples, `)
	var suites struct {
		Cases []struct {
			Name     string `xml:"name,attr"`
			Property struct {
				Name  string `xml:"name,attr"`
				Value string `xml:"value,attr"`
			} `xml:"properties>property"`
			Error *struct{} `xml:"error"`
		} `xml:"testsuite>testcase"`
	}
	if err := xml.Unmarshal(m.read("r.xml"), &suites); err != nil {
		t.Fatal(err)
	}
	var have []string
	for _, c := range suites.Cases {
		have = append(have, c.Name+" "+c.Property.Name+"="+c.Property.Value)
		if hasError := c.Error != nil; hasError != (c.Name == "Example") {
			t.Errorf("%s has an error: %v", c.Name, hasError)
		}
	}
	if want := []string{"TestLoad exhaustive=complete", "Example exhaustive=incomplete"}; !slices.Equal(have, want) {
		t.Errorf("have %q, want %q", have, want)
	}
}

// Each run leaves the first random number of its seed in a file.
func TestShardsTogetherRunTheSeedsOfTheWhole(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	m := newTestModule(t, map[string]string{"seeds/a_test.go": `package a
import ("fmt"; "math/rand"; "os"; "testing")
func TestA(t *testing.T) {
	if n := rand.Int63(); !testing.Verbose() { // the default schedule runs with -test.v
		os.WriteFile(fmt.Sprint(os.Getenv("OUT"), "/", n), nil, 0o666)
	}
}`})
	seeds := func(flags string) []string {
		return strings.Fields(m.run("export OUT=$(mktemp -d -p $PWD); gyre test ./seeds --seeds 5..13 "+flags+
			" >/dev/null 2>&1 && ls $OUT", 0))
	}
	whole, first, second := seeds(""), seeds("--shard 1/2"), seeds("--shard 2/2")
	together := slices.Sorted(slices.Values(slices.Concat(first, second)))
	if slices.Sort(whole); len(whole) != 9 || len(first) != 5 || !slices.Equal(together, whole) {
		t.Errorf("the whole ran %v,\nthe shards %v and %v", whole, first, second)
	}
}

// The linker is replaced by a program that holds a named pipe open and never ends.
func TestInterruptStopsTheBuild(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, map[string]string{"hang": `#!/bin/sh
case "$1 $2" in */link\ -V=full) ;; */link\ *) exec sleep 3600 >"$(dirname "$0")/linking" ;; esac
exec "$@"
`})
	m.run("mkfifo linking", 0)
	var out strings.Builder
	cmd := m.command("exec gyre test -toolexec $PWD/hang ./race")
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	linkerEnded := make(chan error, 1)
	go func() {
		linking, err := os.Open(filepath.Join(m.dir, "linking")) // it blocks until the linker runs
		if err == nil {
			err = cmd.Process.Signal(os.Interrupt)
			_, readErr := io.ReadAll(linking)
			err = errors.Join(err, readErr, linking.Close())
		}
		linkerEnded <- err
	}()
	_ = cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != command.ExitInterrupted || strings.Contains(out.String(), "FAIL") {
		t.Fatalf("exit code %d\n%s", code, &out)
	}
	if err := <-linkerEnded; err != nil {
		t.Error(err)
	}
}

// The search would go on for an hour, so the events can only have been written during it.
func TestJSONReportsAFailureWhileTheSearchGoesOn(t *testing.T) {
	longtest.BeforeMerge(t, "the tests of package testreport check the order of events")
	m := newTestModule(t, nil)
	cmd := m.command("exec gyre test -json --for 1h --seeds 1..1000000000 ./race")
	out, err := cmd.StdoutPipe()
	if err := errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	var events []string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		var e struct{ Action, Test string }
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			t.Errorf("%s: %v", lines.Bytes(), err)
		}
		if e.Action != "output" {
			events = append(events, e.Action+" "+e.Test)
		}
		if e.Action == "fail" && e.Test == "TestCounter" {
			_ = cmd.Process.Signal(os.Interrupt) // the exit code shows whether it has arrived
		}
	}
	_ = cmd.Wait()
	want := []string{"start ", "run TestCounter", "run TestCounter/two", "fail TestCounter/two", "fail TestCounter", "fail "}
	if code := cmd.ProcessState.ExitCode(); code != command.ExitInterrupted || !slices.Equal(events, want) {
		t.Errorf("exit code %d\nhave %q\nwant %q", code, events, want)
	}
}

func TestGotestsumAndTparseReadTheEvents(t *testing.T) {
	longtest.AtNight(t, "it needs gotestsum and tparse")
	need.Programs(t, "gotestsum", "tparse")
	m := newTestModule(t, map[string]string{"broken/a_test.go": "package a\nimport \"testing\"\nfunc TestA(*testing.T) { no() }\n"})
	m.env = []string{"NO_COLOR=1"}
	m.env = append(m.env, "GOFLAGS="+os.Getenv("GOFLAGS")+" -cpu=2") // the warning must not count as an error
	const flags = "-json -cover --seeds 1..50 ./race ./store ./untested"
	m.run("gotestsum --junitfile r.xml --raw-command -- gyre test "+flags, command.ExitViolated,
		`^✓  store .*coverage: 91.7%`, `^✖  race`, `^=== SKIP: store TestTable/b`, `^=== FAIL: race TestCounter `,
		"The test passes if", `^DONE 7 tests, 1 skipped, 2 failures in`)
	m.run("cat r.xml", 0, `<testsuites tests="7" failures="2" errors="0"`)
	m.run("gyre test "+flags+" | tparse -all -format plain", 1,
		`PASS +\(cached\) +shop/store +91.7% +4 +0 +1`, `FAIL +[0-9.]+s +shop/race +\S+ +0 +2 +0`, "an update was lost")
	m.run("gotestsum --raw-command -- gyre test -json ./broken", command.ExitBadUsage, "undefined: no", `^DONE 0 tests, 1 failure`)
	// gotestsum adds -test.run and the package to the command. The saved schedule makes the test fail again.
	m.run("gotestsum --rerun-fails=1 --raw-command -- gyre test -json --seeds 1..50 ./race", command.ExitViolated,
		`=== FAIL: race TestCounter/two \(re-run 1\)`)
}

// The job's variables put the module cache, and so the downloaded toolchain, inside the project.
func TestGitLabJobWorksWithTheToolchainThatGoModSelects(t *testing.T) {
	job, err := os.ReadFile("../../../../deploy/gyre-test-gitlab.yml")
	if err != nil {
		t.Fatal(err)
	}
	script := regexp.MustCompile(`(?m)^ +- (first=.*)(?s:.*)^ +- search tests (gyre test .*)`).
		FindStringSubmatch(string(job))
	if script == nil { // This comes before the skip, so that a change of the template is noticed at once.
		t.Fatal("the job's commands were not found")
	}
	longtest.Weekly(t, "it downloads a toolchain, and compiles its library")
	selectedGo := strings.TrimPrefix(runtime.Version(), "go")
	m := newTestModule(t, map[string]string{"go.mod": "module shop\n\ngo " + selectedGo + "\n"})
	t.Cleanup(func() { m.run("chmod -R u+w .", 0) })                                              // the module cache is read-only
	variables := map[string]string{"GOTOOLCHAIN": "local", "GOCACHE": "", "CI_PIPELINE_IID": "1"} // as in the image
	for _, v := range regexp.MustCompile(`(?m)^ +([A-Z_]+): (\S+)`).FindAllStringSubmatch(string(job), -1) {
		variables[v[1]] = strings.ReplaceAll(v[2], "$CI_PROJECT_DIR", m.dir)
	}
	imageRoot := strings.TrimSpace(m.run("GOTOOLCHAIN="+longtest.OlderGo+" go env GOROOT 2>/dev/null", 0))
	script[1] = "PATH=" + filepath.Join(imageRoot, "bin") + ":$PATH\n" + script[1]
	variables["GYRE_FOR"], variables["CI_PROJECT_DIR"] = "30s", m.dir
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		m.env = append(m.env, name+"="+variables[name])
	}
	m.run(script[1]+"\n"+script[2], command.ExitViolated, `^ok  \tshop/store\t`, `^FAIL\tshop/race\t`, "The test passes if")
	m.run("ls -d .cache/mod/golang.org/toolchain@*"+selectedGo+"* gyre.xml race/testdata/gyre/*/*", 0)
}

func TestPackagesWithoutTestsPassIfTheyBuild(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, map[string]string{"broken/a.go": "package broken\n\nvar n int = \"\"\n"})
	m.run("gyre test -parallel 2 -cpu 1,4 -timeout 30s ./untested", 0, `^\?   \tshop/untested\t\[no test files\]$`)
	m.run("gyre test -run A ./untested", command.ExitBadUsage, "matches -run A$")
	m.run("gyre test ./broken", command.ExitBadUsage, `\[build failed\]`)
	m.run("gyre test -cpu 1,0 ./untested", command.ExitBadUsage, "write numbers from 1 to 1024")
	m.run("gyre test -parallel 0 ./untested", command.ExitBadUsage, "write a number from 1")
}

func TestCodeWithCgoIsTestedInPlaceOfItsFallback(t *testing.T) {
	longtest.BeforeMerge(t, "it compiles parts of the standard library with cgo")
	need.Programs(t, "gcc")
	m := newTestModule(t, map[string]string{
		"c/c.go":        "package c\n// static int two() { return 3; }\nimport \"C\"\nfunc two() int { return int(C.two()) }",
		"c/fallback.go": "//go:build !cgo\n\npackage c\nfunc two() int { return 2 }",
		"c/c_test.go":   "package c\nimport \"testing\"\nfunc TestTwo(t *testing.T) { if two() != 2 { t.Fatal(\"not two\") } }",
	})
	m.run("CGO_ENABLED=0 gyre test ./c --seeds 1..1", 0)
	m.run("CGO_ENABLED= gyre test ./c ./store -run 'Two|Load' --seeds 1..1", command.ExitViolated, "not two", `^ok\s+shop/store`)
}

func TestCredentialsAreNeitherSavedNorPrinted(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	m := newTestModule(t, map[string]string{"pool/a_test.go": `package a
import ("os"; "sync/atomic"; "testing")
func TestPool(t *testing.T) {
	var ready atomic.Bool
	go ready.Store(true)
	if ready.Load() {
		t.Errorf("no pool for %s with token=%s", os.Getenv("DATABASE_URL"), os.Getenv("API_TOKEN"))
	}
}`})
	m.env = []string{"DATABASE_URL=postgres://app:madeupHorse@db/app", "API_TOKEN=madeupStaple"}
	m.run("gyre test ./pool --seeds 1..30 -v --junit r.xml --sarif r.sarif --summary r.md --html r.html >log 2>&1", command.ExitViolated)
	m.run("gyre test ./pool --seeds 1..30 -json >events 2>&1", command.ExitViolated)
	m.run("! grep -r madeup . && cat pool/testdata/gyre/TestPool/*", 0, `^cause: .*no pool for .*token=\*\*\*`)

	m.run("gyre test ./pool --seeds 1..30 --accept later", 0)
	m.env = []string{"DATABASE_URL=postgres://app:madeupMule@db/app", "API_TOKEN=madeupClip"}
	m.run("gyre test ./pool --seeds 1..30", 0, "Findings: 1 known")
}
