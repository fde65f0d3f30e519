package root

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// otherFlags are the flags with a text that names no file to write. Some name a directory, in which their command
// checks each file itself.
const otherFlags = `accept algorithm at base break bug build code color corpus covermode coverpkg cpu directory earlier
expect faults-end fetch from gcflags grep holds host initial into keep ldflags leave-out list listen mod near node out
outputdir partial-report property run sarif-at scenarios seed seeds set settings shard shuffle skip state story strategy
tags to without x y`

func TestEveryFlagThatNamesAnOutputIsChecked(t *testing.T) {
	t.Chdir(t.TempDir())
	var walk func(*cobra.Command)
	walk = func(cmd *cobra.Command) {
		if cmd.HasParent() && (cmd.PersistentPreRunE != nil || cmd.PersistentPreRun != nil) {
			t.Errorf("%s has a hook that replaces checkOutputs", cmd.CommandPath())
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			_, isOutput := outputKind(cmd, f)
			isKnown := isOutput || f.Name == "export" ||
				slices.Contains(append(strings.Fields(otherFlags), inputFlags...), f.Name)
			isOfGo := f.Hidden && cmd.Name() == "test"
			if strings.HasPrefix(f.Value.Type(), "string") && !isKnown && !isOfGo {
				t.Errorf("%s --%s: add it to outputFlags, inputFlags or otherFlags", cmd.CommandPath(), f.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(Command(io.Discard))
}

// run runs a command line in this process, and returns its output and its exit code.
func run(line string) (output string, code int) {
	var out bytes.Buffer
	code = Run(strings.Fields(line), &out, &out)
	return out.String(), code
}

func inEmptyDir(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GYRE_BASE", "none")
	t.Setenv("GYRE_BLAME_TIME", "0")
}

// filesBelow returns the paths of the files in the working directory and below.
func filesBelow(t *testing.T) (paths []string) {
	check.Must(t, filepath.WalkDir(".", func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			paths = append(paths, path)
		}
		return err
	}))
	return paths
}

func read(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	check.Must(t, err)
	return string(text)
}

const spin = "run leader-spin -a 1.0.0 --seed 0 "

func TestOutputReplacesOnlyItsOwnKind(t *testing.T) {
	longtest.BeforeMerge(t, "it writes every kind of output twice")
	inEmptyDir(t)
	lines := []string{
		spin + "--junit junit --sarif sarif --summary summary --html page --svg svg --certificate certificate " +
			"--linear-html linear --export perfetto=perfetto --export otlp=otlp --export ndjson=ndjson " +
			"--export shiviz=shiviz --export itf=itf --export mermaid=mermaid --export sequence=sequence --export events=logs",
		"run leader-spin -a 1.0.0,1.6.8 --seed 0 --export ndjson=each.json --export events=logs2",
		"check logs --reproduce scenario --html page",
		"sweep leader-spin -a 1.6.8 --x latency=1ms,2ms --seeds 1 --csv csv --html page -o map",
		"report S10 -o bug",
		"report leader-spin -a 1.6.8 -o page",
		"report map -o page",
	}
	for range 2 {
		for _, line := range lines {
			if out, code := run(line); code == command.ExitBadUsage {
				t.Fatalf("gyre %s: exit code %d\n%s", line, code, out)
			}
		}
	}

	// Each command refuses each file but its own.
	writers := map[string]string{
		"junit": "replay x --junit ", "sarif": "fuzz --sarif ", "summary": "compare --summary ", "page": "check x --html ",
		"svg": spin + "--svg ", "certificate": spin + "--certificate ", "linear": spin + "--linear-html ",
		"scenario": "check x --reproduce ", "csv": "sweep x --csv ", "bug": "report S10 -o ",
		"history": "run x --history ",
	}
	for _, name := range strings.Fields("perfetto otlp ndjson shiviz itf mermaid sequence") {
		writers[name] = spin + "--export " + name + "="
	}
	foreign := map[string]string{
		"notes.md": "## Notes on gyre\n", "index.html": "<!doctype html>\n<html lang=\"en\">\n<head>\n",
		"other.xml": "<?xml version=\"1.0\"?>\n<testsuites name=\"other\">", "blank": "\n", "logo.svg": "<svg ></svg>",
	}
	for name, text := range foreign {
		check.Must(t, os.WriteFile(name, []byte(text), 0o666))
	}
	for _, path := range filesBelow(t) {
		for own, line := range writers {
			if path == own || own == "ndjson" && strings.HasPrefix(path, "each") {
				continue
			}
			if out, code := run(line + path); code != command.ExitBadUsage || !strings.Contains(out, "would replace "+path) {
				t.Errorf("gyre %s%s: exit code %d\n%.300s", line, path, code, out)
			}
		}
	}
}

func TestOutputThatWouldLoseSomethingIsRefused(t *testing.T) {
	inEmptyDir(t)
	const realLog = `{"namespace":"cluster","event_src_id":"ctl1","timestamp":"2026-03-01T00:00:00Z"}` + "\n"
	files := map[string]string{
		"report.html": "mine", "empty": "", "logs/events-ctl1.log": realLog, "each-ziti-1.0.0.json": "mine",
		"sub/only-here": "mine", "night/summary.md": "mine", "other/issue.md": "mine",
	}
	for path, text := range files {
		check.Must(t, os.MkdirAll(filepath.Dir(path), 0o777))
		check.Must(t, os.WriteFile(path, []byte(text), 0o666))
	}
	check.Must(t, os.Link("empty", "link"))
	for line, want := range map[string]string{
		"report leader-spin":          "would replace report.html",
		spin + "--export events=logs": "would replace " + filepath.Join("logs", "events-ctl1.log"),
		"run leader-spin -a ziti-1.0.0,ziti-1.6.8 --export itf=each.json": "would replace each-ziti-1.0.0.json",
		"test -C sub --junit only-here":                                   "would replace " + filepath.Join("sub", "only-here"),
		"corpus merge logs --out night":                                   "summary.md, which is not a summary",
		"corpus merge logs --out other":                                   "issue.md, which is not a summary",
		"check empty --html link":                                         "link is an input",
		"check logs --names empty --reproduce empty":                      "empty is an input",
		spin + "--junit empty --svg link":                                 "--junit and --svg: both name link",
		spin + "--junit new --export itf=sub/../new":                      "--export itf and --junit: both name new",
		"test --junit new -coverprofile new":                              "-coverprofile and --junit: both name new",
		"sweep leader-spin -o new --csv new":                              "--csv and --output: both name new",
		spin + "--summary sub":                                            "it is a directory",
	} {
		if out, code := run(line); code != command.ExitBadUsage || !strings.Contains(out, want) {
			t.Errorf("gyre %s: exit code %d, want %q in\n%.300s", line, code, want, out)
		}
	}
	check.Equal(t, "files", len(filesBelow(t)), len(files)+1)
	for path, text := range files {
		check.Equal(t, path, read(t, path), text)
	}
}

func TestEmptyFilesDevicesAndTheSummaryOfAJobAreWritten(t *testing.T) {
	inEmptyDir(t)
	t.Setenv("GITHUB_STEP_SUMMARY", "job")
	check.Must(t, os.WriteFile("job", []byte("an earlier command\n"), 0o666))
	check.Must(t, os.WriteFile("empty", nil, 0o666))
	out, code := run(spin + "--summary ./job --junit empty --sarif " + os.DevNull + " --svg " + os.DevNull)
	check.Equal(t, "exit code after "+out, code, command.ExitViolated)
	if !strings.HasPrefix(read(t, "job"), "an earlier command\n## ") || !strings.Contains(read(t, "empty"), "<testsuites") {
		t.Errorf("got the summary\n%s\nand the report\n%s", read(t, "job"), read(t, "empty"))
	}
}
