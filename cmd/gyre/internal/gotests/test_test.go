package gotests_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// TestSchedulesPageShowsRealOutput runs the example of docs/schedules.md and compares the output with the page. With
// -update it rewrites the page.
func TestSchedulesPageShowsRealOutput(t *testing.T) {
	longtest.AtNight(t, "it runs the searches of a page")
	const document, block = "../../../../docs/schedules.md", "(?s)(<!-- schedules -->\n```text\n)(.*?)(```)"
	gyre, dir := filepath.Join(t.TempDir(), "gyre"), t.TempDir()
	if out, err := exec.Command("go", "build", "-o", gyre, "gyre/cmd/gyre").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if err := os.CopyFS(dir, os.DirFS("../../../../examples/cache")); err != nil {
		t.Fatal(err)
	}
	c := exec.Command(gyre, "test", "-run", "TestOnce")
	c.Dir = dir
	out, err := c.Output()
	if c.ProcessState.ExitCode() != command.ExitViolated {
		t.Fatalf("%v\n%s%s", err, out, err.(*exec.ExitError).Stderr)
	}
	have := "$ gyre test -run TestOnce\n" + cmdtest.ApplyMasks(string(out), []cmdtest.Mask{
		{`\(\d+ runs, .*\)`, "(...)"}, {`(FAIL\tgyre/examples/cache\t).*`, "${1}0.412s"},
	})
	text, err := os.ReadFile(document)
	if err != nil {
		t.Fatal(err)
	}
	shown := regexp.MustCompile(block).FindStringSubmatch(string(text))
	saved := regexp.MustCompile(`(testdata/gyre/\w+/)[0-9a-f]{16}`) // the hash depends on the date
	switch {
	case len(shown) == 0:
		t.Errorf("%s has no place for the output", document)
	case saved.ReplaceAllString(shown[2], "$1") == saved.ReplaceAllString(have, "$1"):
	case *golden.Update:
		after := strings.Replace(string(text), shown[0], shown[1]+have+shown[3], 1)
		if err := os.WriteFile(document, []byte(after), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s shows\n%s\nand gyre test says\n%s", document, shown[2], have)
	}
}

func TestUnknownBaseIsBadUsage(t *testing.T) {
	need.Programs(t, "git")
	t.Chdir(t.TempDir())
	check.Must(t, exec.Command("git", "init").Run())
	_, stderr, code := cmdtest.PipedRun(t, "", "test", ".", "--base", "no-such-commit")
	if code != command.ExitBadUsage || !strings.Contains(stderr, "--base no-such-commit: git knows no such commit") {
		t.Errorf("exit code %d: %s", code, stderr)
	}
}

// gyre test rejects bad flags with a helpful message, whether they have one dash, as in go test, or two.
func TestTestCommandRejectsBadFlags(t *testing.T) {
	for args, want := range map[string]string{
		"test -seeds 5..":               `--seeds "5..": bad seed "": write a decimal number below 2^64, 0x and hex digits, or a commit hash`,
		"test --for 0s":                 "--for 0s: write a positive duration",
		"test -j 0":                     "--workers 0: write a number from 1",
		"test -timeout=-1s":             "--timeout -1s: write a positive duration",
		"test -run=( -short -v=true":    "--run (: error parsing regexp",
		"test -tag x":                   `unknown flag "--tag"`,
		"test -test.bench=.":            "gyre test has no -bench: computing takes no virtual time",
		"test --seed 1..2":              "did you mean --seeds?",
		"test -update ./a":              "flags of your tests go after the packages",
		"test -shuffle=maybe":           "write off, on or a number",
		"test -coverpkg=./...,all":      "cannot measure its coverage",
		"test -coverprofile=no/such/c":  "-coverprofile: ",
		"test -C no-such":               "-C: chdir ",
		"test -list (":                  "--list (: error parsing regexp",
		"test -color=red":               `unknown --color "red"`,
		"test -run":                     "flag needs an argument",
		"test --accept=":                "--accept: the reason is empty",
		"test --timing=maybe":           "write fail, warn or off",
		"test --shard 3/2":              `--shard "3/2": write i/n`,
		"test --shard 1/3 --seeds 1..2": "cannot be divided among 3 shards",
		"test -p 0":                     "-p 0: write a number from 1",
	} {
		stdout, stderr, code := cmdtest.Run(t, strings.Fields(args)...)
		if code != command.ExitBadUsage || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("gyre %s: exit %d\n%s%s", args, code, stdout, stderr)
		}
	}
}

// The build finds this mistake, in the sandbox, so the command needs a process of its own.
func TestMissingPackageIsBadUsage(t *testing.T) {
	stdout, stderr, code := cmdtest.PipedRun(t, "", "test", "./there-is-no-such")
	if code != command.ExitBadUsage || !strings.Contains(stdout+stderr, "directory not found") {
		t.Errorf("exit %d\n%s%s", code, stdout, stderr)
	}
}
