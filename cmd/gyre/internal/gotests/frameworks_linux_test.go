package gotests_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// frameworksModule returns a copy of the module that uses the real Ginkgo, testify and rapid.
func frameworksModule(t *testing.T) *testModule {
	longtest.Weekly(t, "it downloads and compiles the frameworks")
	cmdtest.NeedSandbox(t)
	cmdtest.OneGoroutine(t, "package gotest tests the search itself")
	m := &testModule{t: t, dir: t.TempDir()}
	check.Must(t, os.CopyFS(m.dir, os.DirFS("testdata/frameworks")))
	return m
}

func TestPartsOfRealSuitesAreReproducedAlone(t *testing.T) {
	m := frameworksModule(t)
	// One race breaks the three specs of one package.
	out := m.run("gyre test --seeds 1..25 ./specs ./wrapped ./methods", command.ExitViolated, `^Findings: 3 new$`)
	for _, want := range []string{
		`-run '^TestCache$/^TestLoad$' ./methods`,
		`./wrapped -args '-ginkgo.focus=^Wrapped loads once$'`,
		`./specs -args '-ginkgo.focus=^Suite Cache loads 100% \[once\]$'`,
		`./specs -args '-ginkgo.focus=^Suite Cache in order opens$|^Suite Cache in order loads$'`,
		`./specs -args '-ginkgo.focus=^Suite Cache panics$'`,
	} {
		line := regexp.MustCompile(`(?m)Reproduce: (gyre test)(.*` + regexp.QuoteMeta(want) + `)$`).FindStringSubmatch(out)
		if line == nil {
			t.Fatalf("no command ends with %s in\n%s", want, out)
		}
		if strings.Contains(line[2], " --seeds ") { // It shares the file of another spec.
			m.run(line[1]+line[2], command.ExitViolated, `^Findings: 1 new`)
		} else {
			m.run(line[1]+" --seeds 1..1"+line[2], command.ExitViolated, `^Findings: 1 still failing$`)
		}
	}
	m.run("sed -i 's/!done.Load()/!done.Swap(true)/' cache/cache.go", 0)
	m.run("gyre test --seeds 1..3 ./specs ./methods", 0, `^Findings: 4 fixed$`,
		`simulated without "Suite Cache sleeps in\s+the\s+kernel"`, `simulated without "TestKernel"`)
}

func TestRapidShrinksOnlyItsInputAndLeavesNoFiles(t *testing.T) {
	m := frameworksModule(t)
	out := m.run("gyre test --seeds 1..5 ./property", command.ExitViolated, `^Findings: 2 new$`, `draw s: \[\]int\{0, 0, 0\}$`,
		`\[rapid\] failed.*: loaded 2 times$`)
	if _, err := os.Stat(filepath.Join(m.dir, "property/testdata/rapid")); err == nil || strings.Contains(out, "flaky") {
		t.Errorf("rapid has left files (%v), or calls the test flaky:\n%s", err, out)
	}
	m.run("gyre test --seeds 1..1 -run Race ./property", command.ExitViolated, `^Findings: 1 still failing$`)
}

func TestMessageOfASpecIsPrintedIfItsCleanupHangs(t *testing.T) {
	frameworksModule(t).run("gyre test --seeds 1..25 -failfast ./cleanup", command.ExitViolated,
		`^  \[FAILED\] it has loaded twice$`)
}

func TestSpecThatTheSandboxMakesSkipHasNoVerdict(t *testing.T) {
	m := frameworksModule(t)
	m.run("gyre test --seeds 1..2 ./skips", command.ExitInconclusive, `it skips specs without the service`)
	m.run("gyre test --seeds 1..2 ./skips -args -ginkgo.skip=store", command.ExitOK)
}
