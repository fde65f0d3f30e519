package verb_test

import (
	"cmp"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/root"
	"gyre/cmd/gyre/internal/simtests"
	"gyre/cmd/gyre/internal/subject"
	"gyre/cmd/gyre/internal/verb"
	"gyre/internal/campaign/viatest"
	"gyre/internal/testkit/longtest"
)

// generalFlags are the flags of each verb that every subject must take.
var generalFlags = map[string]string{
	"run":    "seed failfast stop-at-first verbose color json junit sarif summary html",
	"fuzz":   "seed seeds shard for accept failfast stop-at-first verbose color json junit sarif summary html",
	"replay": "accept failfast stop-at-first verbose color json junit sarif summary html",
	"shrink": "budget output",
	"trace":  "all color grep node",
	"report": "output",
	"debug":  "directory",
}

// parsed returns the verb that a command line selects, with its flags set.
func parsed(t *testing.T, words []string) *cobra.Command {
	t.Helper()
	cmd := command.FindVerb(root.Command(io.Discard), words[0])
	if err := cmd.ParseFlags(words[1:]); err != nil {
		t.Fatalf("gyre %s: %v", strings.Join(words, " "), err)
	}
	return cmd
}

// offered returns the words of each command that a refusal offers.
func offered(message string) (commands [][]string) {
	for line := range strings.Lines(message) {
		words := strings.Fields(strings.TrimPrefix(line, "gyre: "))
		if len(words) > 2 && (words[0] == "Use:" || words[0] == "Or:") {
			commands = append(commands, words[2:])
		}
	}
	return commands
}

func TestEachFlagIsTakenOrRefusedWithACommandThatIs(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	t.Parallel()
	values := map[string]string{"bool": "true", "duration": "1s", "order": "12m1"}
	for _, verbName := range verb.Names {
		flags := command.FindVerb(root.Command(io.Discard), verbName).Flags()
		for _, s := range verb.Subjects {
			for name := range strings.FieldsSeq(s.Flags[verbName] + " " + generalFlags[verbName]) {
				if flags.Lookup(name) == nil {
					t.Errorf("gyre %s has no flag --%s for %s", verbName, name, s.Name)
				}
			}
			flags.VisitAll(func(f *pflag.Flag) {
				value := cmp.Or(values[f.Value.Type()], values[f.Name], "1")
				err := verb.CheckFlags(parsed(t, []string{verbName, "FILE", "--" + f.Name + "=" + value}), "FILE", s)
				if err == nil {
					return
				}
				instead := offered(err.Error())
				if slices.Contains(strings.Fields(generalFlags[verbName]), f.Name) || len(instead) == 0 {
					t.Errorf("gyre %s --%s for %s: %v", verbName, f.Name, s.Name, err)
				}
				for _, words := range instead {
					if again := verb.CheckFlags(parsed(t, words), "FILE", s); again != nil {
						t.Errorf("%v\nBut that is refused too: %v", err, again)
					}
				}
			})
		}
	}
}

func TestRefusalsNameTheCommandToUse(t *testing.T) {
	const (
		schedule = "testdata/debug/testdata/gyre/TestLock/7e14ebb470d6524f"
		bank     = "testdata/bank/bank.txt"
	)
	for args, want := range map[string]string{
		"run " + bank + " --seeds 1..3":      "fuzz " + bank + " --seeds 1..3",
		"run " + bank + " --for 1s":          "fuzz " + bank + " --for 1s",
		"run " + bank + " -a 1.0.0":          "run " + bank,
		"run " + bank + " -- -x":             "run " + bank,
		"run testdata/bank":                  "run " + bank,
		"run testdata/debug/shop_test.go":    "run ./testdata/debug",
		"run --race":                         "run ./... --race",
		"replay leader-spin":                 "run leader-spin",
		"replay " + schedule + " --seed 3":   "run " + schedule + " --seed 3",
		"replay " + schedule + " --for 1s":   "fuzz " + schedule + " --for 1s",
		"report " + schedule + " --junit x":  "run " + schedule + " --junit x",
		"trace " + schedule + " --at 1s":     "trace " + schedule,
		"fuzz ./testdata/debug --timing off": "test ./testdata/debug --timing off",
		"test " + schedule:                   "replay " + schedule,
		"test " + bank + " --for 1s":         "fuzz " + bank + " --for 1s",
	} {
		stdout, stderr, code := cmdtest.PipedRun(t, "", strings.Fields(args)...)
		instead := offered(filepath.ToSlash(strings.ReplaceAll(stderr, `"`, "")))
		if code != command.ExitBadUsage || stdout != "" || len(instead) == 0 || strings.Join(instead[0], " ") != want {
			t.Errorf("gyre %s: exit code %d, want the offer gyre %s\n%s%s", args, code, want, stdout, stderr)
		}
	}
}

func TestFindingsOfGyretestGoToTheirTest(t *testing.T) {
	const scenario = "\n# One service.\n\ncluster controllers=1 routers=1\nservice web on rtr1\n\nsettle 1m\n"
	path := filepath.Join(t.TempDir(), "fail-1.txt")
	for record, want := range map[string]*subject.Subject{"cause: no-spin\n": simtests.Subject, "": openziti.Subject} {
		if err := os.WriteFile(path, []byte(viatest.Header("TestX")+record+scenario), 0o666); err != nil {
			t.Fatal(err)
		}
		if s, _, err := verb.Identify("trace", path); s != want || err != nil {
			t.Errorf("with the record %q, the file goes to %s (%v), want %s", record, s.Name, err, want.Name)
		}
	}
}

// A sample is a saved failure of one subject.
type sample struct {
	name, file string
	failure    string // is in everything that shows the failure
	event      string // is in its trace
	schema     string // is in each line of its JSON
	replayCode int
	search     string // the flags that keep gyre fuzz short
}

// newSamples returns a module with a saved failure of each subject, as the subject's own search has written it.
func newSamples(t *testing.T) (shop, []sample) {
	s := newShop(t)
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"replicas", "bank", "model"} {
		if err := os.Mkdir(filepath.Join(s.dir, dir), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	others, _ := filepath.Glob(filepath.Join(s.dir, "testdata/gyre/*"))
	for _, dir := range others {
		if filepath.Base(dir) != "TestAtomic" {
			os.RemoveAll(dir)
		}
	}
	from := func(path string, edits ...string) string {
		return strings.NewReplacer(edits...).Replace(cmdtest.ContentOf(t, filepath.Join(root, path)))
	}
	s.write("replicas/go.mod", "module replicas\n\ngo 1.26.0\n\nrequire gyre v0.0.0\n\nreplace gyre => "+root+"\n")
	s.write("replicas/go.sum", from("go.sum"))
	s.write("replicas/replicas_test.go",
		from("examples/replicas/replicas_test.go", "s.Have = in", "s.Have += in", "m.Have + 1", "1", "m.Have - 1", "-1"))
	s.write("bank/main.go", from("cmd/gyre/internal/verb/testdata/bank/main.go"))
	s.write("bank/bank.txt", "# bank: a deposit is lost.\n\nhost bank runs ./bank serve\n"+
		"client alice at 1s runs ./bank deposit\nsettle 2s\n\nexpect each alice says balance 30\n")
	s.write("model/spin.trace", from("corpus/ziti-1.0.0-no-spin-reconnect.trace"))

	search := s.command("go", "test", "-C", "replicas", "-mod=mod", "-gyre.seed", "84")
	search.Env = append(os.Environ(), "GOPROXY=off")
	var log string
	for _, c := range []*exec.Cmd{
		search, s.command(cmdtest.Binary, "build", "-o", "bank/bank", "./bank"),
		s.command(cmdtest.Binary, "fuzz", "bank/bank.txt", "--seeds", "1..1", "--no-explain"),
	} {
		out, _ := s.run(c)
		log += out
	}
	saved := func(pattern string) string {
		files, _ := filepath.Glob(filepath.Join(s.dir, pattern))
		if len(files) != 1 {
			t.Fatalf("%s matches %q\n%s", pattern, files, log)
		}
		return strings.TrimPrefix(files[0], s.dir+string(filepath.Separator))
	}
	return s, []sample{
		{"test", s.schedule("TestAtomic"), "a visit is lost", "visits.CompareAndSwap", `"Action"`, command.ExitViolated, ""},
		{"simtest", saved("replicas/testdata/simtest/*/*.txt"), "never more than anybody wanted", "> ask", "gyre.simtest/1",
			command.ExitViolated, ""},
		{"programs", saved("bank/bank-found*.txt"), "balance 30", "> dial", "gyre.programs/1", command.ExitViolated, ""},
		{"model", "model/spin.trace", "no-spin", "remove-request", `"schema":"gyre.`, command.ExitOK,
			"-a ziti-1.0.0 --no-shrink --corpus found"},
	}
}

// gyre runs a command line in the module, and checks its exit code and that its output has want.
func (s shop) gyre(line string, wantCode int, want string) (stdout string) {
	s.Helper()
	var out, errs strings.Builder
	c := s.command(cmdtest.Binary, strings.Fields(line)...)
	c.Stdout, c.Stderr = &out, &errs
	if err := c.Run(); c.ProcessState == nil {
		s.Fatal(err)
	}
	if code := c.ProcessState.ExitCode(); code != wantCode || !strings.Contains(out.String()+errs.String(), want) {
		s.Errorf("gyre %s: exit code %d, want %d and %q\n%s%s", line, code, wantCode, want, &out, &errs)
	}
	return out.String()
}

// checkReports runs a command line with all reports, each of which must have all of want.
func (s shop) checkReports(line string, wantCode int, want ...string) (stdout string) {
	s.Helper()
	formats := []string{"junit", "sarif", "summary", "html"}
	for _, format := range formats {
		line += " --" + format + " out." + format
	}
	stdout = s.gyre(line, wantCode, want[0])
	for _, format := range formats {
		path := filepath.Join(s.dir, "out."+format)
		text := cmdtest.PageContent(s.T, cmdtest.ContentOf(s.T, path))
		for _, word := range want {
			if !strings.Contains(text, word) && wantCode != command.ExitOK {
				s.Errorf("gyre %s: the %s lacks %q", line, format, word)
			}
		}
		os.Remove(path)
	}
	return stdout
}

// checkOutput runs a verb that has the general flags with those for text, or with those for JSON.
func (s shop) checkOutput(verb string, x sample, asJSON bool) {
	s.Helper()
	line, code := verb+" "+x.file, command.ExitViolated
	switch verb {
	case "replay":
		code = x.replayCode
	case "fuzz":
		line += " --seeds 1..2 --for 1m " + x.search
		defer os.RemoveAll(filepath.Join(s.dir, "found"))
	}
	if !asJSON {
		if out := s.checkReports(line+" -v --color always --failfast", code, x.failure); !strings.Contains(out, "\x1b[") {
			s.Errorf("gyre %s has no colours:\n%s", line, out)
		}
		return
	}
	for object := range strings.Lines(s.checkReports(line+" --json --stop-at-first", code, x.failure)) {
		if !json.Valid([]byte(object)) || !strings.Contains(object, x.schema) {
			s.Errorf("gyre %s --json prints %s", line, object)
		}
	}
}

// TestEveryVerbTakesEverySavedFile goes through the table of verbs, subjects and general flags.
func TestEveryVerbTakesEverySavedFile(t *testing.T) {
	longtest.AtNight(t, "it builds tests dozens of times")
	t.Parallel()
	module, samples := newSamples(t)
	t.Run("together", func(t *testing.T) {
		s := shop{t, module.dir}
		out := s.checkReports("replay .", command.ExitViolated, samples[0].failure, samples[1].failure, samples[2].failure)
		if _, summary, _ := strings.Cut(out, "Summary:\n"); strings.Count(summary, "violated") != 3 ||
			strings.Count(summary, "holds") != 1 {
			t.Errorf("the summary is wrong:\n%s", out)
		}
		s.write("model/execution.trace", "go 1.26 trace\x00\x00\x00")
		s.gyre("replay ./model/...", command.ExitOK, "1 file: 1 as recorded")
		s.gyre("replay bank model/spin.trace --failfast", command.ExitViolated, "not run")
		s.gyre("run ./replicas --seed 1", command.ExitViolated, "still failing") // That seed alone passes.
	})
	for _, x := range samples {
		t.Run(x.name, func(t *testing.T) {
			s := shop{t, module.dir}
			before := cmdtest.ContentOf(t, filepath.Join(s.dir, x.file))
			s.gyre("trace "+x.file, command.ExitOK, x.event)
			s.gyre("report "+x.file+" -o page.html", command.ExitOK, "page.html")
			if page := cmdtest.PageContent(t, cmdtest.ContentOf(t, filepath.Join(s.dir, "page.html"))); !strings.Contains(page, x.failure) {
				t.Errorf("the page lacks %q", x.failure)
			}
			if x.name == "test" {
				s.gyre("debug --settings shell "+x.file, command.ExitOK, "^TestAtomic$")
				s.gyre("trace "+x.file, command.ExitOK, "(preempted before this)")
				earlier := cmdtest.ContentOf(t, filepath.Join(s.dir, "page.html"))
				s.write("kept.html", earlier)
				s.gyre("report "+x.file+" -o kept.html --skip TestAtomic", command.ExitInconclusive, "no verdict")
				if page := cmdtest.ContentOf(t, filepath.Join(s.dir, "kept.html")); page != earlier {
					t.Error("a report without the failure has replaced an earlier one")
				}
			} else {
				s.gyre("debug "+x.file, command.ExitBadUsage, "Use: gyre trace "+x.file) // The test has no terminal.
			}
			s.gyre("shrink --budget 20 "+x.file, command.ExitOK, strings.TrimSuffix(x.file, ".trace"))
			if x.name == "programs" { // It was as small as can be.
				s.gyre("fuzz bank/bnak.txt", command.ExitBadUsage, "did you mean bank/bank.txt?")
				if after := cmdtest.ContentOf(t, filepath.Join(s.dir, x.file)); after != before {
					t.Errorf("shrinking has changed\n%s\nto\n%s", before, after)
				}
			}
			for _, verb := range []string{"run", "replay", "fuzz"} {
				for _, asJSON := range []bool{false, true} {
					s.checkOutput(verb, x, asJSON)
				}
			}
		})
	}
}
