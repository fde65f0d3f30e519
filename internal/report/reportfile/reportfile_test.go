package reportfile

import (
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/report/ci"
)

func TestEachFileIsWrittenInItsFormat(t *testing.T) {
	if (&Files{Cause: "a.go:1"}).Asked() {
		t.Error("a cause alone asks for a file")
	}
	for marker, files := range map[string]Files{
		"<testsuites": {JUnit: "out"}, `"runs"`: {SARIF: "out"}, "gyre fuzz": {Summary: "out"}, "<html": {HTML: "out"},
	} {
		t.Chdir(t.TempDir())
		if err := files.Check(); err != nil || !files.Asked() {
			t.Errorf("%+v: asked %v, %v", files, files.Asked(), err)
		}
		err := files.Finish(&ci.Report{Tool: "gyre fuzz"}, nil, 0)
		if text, _ := os.ReadFile("out"); err != nil || !strings.Contains(string(text), marker) {
			t.Errorf("%+v: %v, want %s in\n%s", files, err, marker, text)
		}
	}
}

func TestCheckNamesTheFlagThatIsWrong(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		files Files
		want  string
	}{
		{Files{Cause: "a.go"}, `--sarif-at is "a.go"`},
		{Files{Cause: "12"}, "--sarif-at"},
		{Files{Cause: ":12"}, "--sarif-at"},
		{Files{Cause: "a.go:"}, "--sarif-at"},
		{Files{Cause: "a.go:0"}, "--sarif-at"},
		{Files{Cause: "a.go:99999999999999999999"}, "--sarif-at"},
	} {
		outcome, err := cli.OutcomeOf(c.files.Check())
		if outcome != cli.BadUsage || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%+v: %s, %v, want %s", c.files, outcome, err, c.want)
		}
	}
}

func TestFinishKeepsAFileThatHasAppearedSinceTheCheck(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("out", []byte("a finding"), 0o666); err != nil {
		t.Fatal(err)
	}
	outcome, err := cli.OutcomeOf((&Files{JUnit: "out"}).Finish(&ci.Report{Tool: "gyre fuzz"}, nil, 0))
	if text, _ := os.ReadFile("out"); outcome != cli.BadUsage || string(text) != "a finding" {
		t.Errorf("got %s, %v, and the file\n%s", outcome, err, text)
	}
}

func TestFinishRecordsHowTheCommandEnded(t *testing.T) {
	r, cmdErr := &ci.Report{}, cli.Exit(cli.Inconclusive, errors.New("out of time"))
	if err := (&Files{Cause: "C:/a.go:1"}).Finish(r, cmdErr, 3); !errors.Is(err, cmdErr) {
		t.Errorf("got %v, want the error of the command", err)
	}
	want := &ci.Report{
		Exit: 3, Cause: &ci.Place{File: "C:/a.go", Line: 1}, Notices: []ci.Notice{{Error: true, Text: "out of time"}},
	}
	if !reflect.DeepEqual(r, want) {
		t.Errorf("got %+v, want %+v", r, want)
	}
}

func TestUnwritableFileIsAUsageErrorUnlessWorseHappened(t *testing.T) {
	for ended, want := range map[cli.Outcome]cli.Outcome{
		cli.Violated: cli.Violated, cli.InternalError: cli.InternalError, cli.Nondeterministic: cli.Nondeterministic,
		cli.Interrupted: cli.Interrupted, cli.Inconclusive: cli.BadUsage,
	} {
		t.Chdir(t.TempDir())
		files, cause := Files{JUnit: ".", Summary: "summary"}, errors.New("cause")
		got, err := cli.OutcomeOf(files.Finish(&ci.Report{}, cli.Exit(ended, cause), 1))
		if got != want || !errors.Is(err, cause) || !strings.Contains(err.Error(), "--junit: ") {
			t.Errorf("%s: got %s, %v, want %s", ended, got, err, want)
		}
		if _, err := os.Stat("summary"); err != nil {
			t.Errorf("the other file is not written: %v", err)
		}
	}
}

func TestNewReportHasTheCommandLine(t *testing.T) {
	defer func(args []string) { os.Args = args }(os.Args)
	os.Args = []string{"/bin/other-name", "test", "a b"}
	start := time.Now().Add(-time.Hour)
	r := New("gyre test", start)
	if r.Tool != "gyre test" || r.Command != "gyre test "+cli.Quote("a b") || r.Version != cli.Version() ||
		!r.Start.Equal(start) || r.Wall < time.Hour {
		t.Errorf("got %+v", r)
	}
}
