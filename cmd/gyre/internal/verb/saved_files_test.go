package verb_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// oddNames could pass for something else to a shell, to a CI service, or to whatever goes by the name of a file.
var oddNames = []string{
	"README", "#1", ".hidden", "-x", "a b", "it's", "é", "a.trace", "a.json", "a.md", "a.bak", "a~", "a##[error]b", "$HOME",
	"a-found", "a,b", "::error::a",
}

// oddTexts could pass for a header, a record, a line of a scenario or a command of a CI service.
var oddTexts = []string{
	"gyre corpus 1", "gyre.schedule/7", "TestB replays this scenario before it tries seeds.", "accepted: yes", "cause: a",
	"host a runs b", "cluster routers=1", "=======", "-- end --", "::error::a", "##[error]a", "##vso[task.complete]",
}

// An oddCase is a directory in which a subject has a failure with odd names and texts.
type oddCase struct {
	*cmdtest.Shell
	t    *testing.T
	rng  *rand.Rand
	name string // of a scenario or a subtest
}

const oddSecret = "madeupStaple"

// oddSubjects write the files of a case, and return the command that finds its failure and saves it below found/.
var oddSubjects = map[string]func(c *oddCase) string{
	"model": func(c *oddCase) string {
		// The length of the name decides where the sentence that explains the failure is wrapped.
		service := []string{"ledger", "host", "client", "test"}[c.rng.IntN(4)] + strings.Repeat("x", c.rng.IntN(2)*c.rng.IntN(9))
		c.write(c.name+".txt", "# "+strings.ReplaceAll(c.text(), "\n", "\n# ")+"\ncluster controllers=3 routers=2\n"+
			"twin rtr2 of rtr1\nservice "+service+" on rtr1\nseed 1\n10m restart rtr2\nsettle 45m\n")
		return "gyre fuzz " + cli.QuotePath(c.name+".txt") + " -a ziti-fixed --seeds 1..1 -j 1 --no-shrink --corpus found"
	},
	"programs": func(c *oddCase) string {
		c.writeGo("main.go", "main.go.txt")
		c.write(c.name+".txt", "host n1 runs ./odd\n2s crash n1 for=1s\nsettle 5s\nexpect never already locked\n")
		c.run("gyre build -o odd .", command.ExitOK)
		return "gyre fuzz " + cli.QuotePath(c.name+".txt") + " --seeds 1..1 -j 1 --no-explain --corpus found"
	},
	"tests": func(c *oddCase) string {
		c.writeGo("found/a_test.go", "plain_test.go.txt")
		return "gyre test --seeds 1..30 -j 1 ./found"
	},
	"simtest": func(c *oddCase) string {
		c.writeGo("found/a_test.go", "machine_test.go.txt")
		return "gyre fuzz ./found --json" // Only that form has a command of gyre.
	},
}

var (
	printedCommand = regexp.MustCompile(`(?m)\bgyre (?:replay|run|test) [^"\n]*found[^"\n]*`)
	ciCommand      = regexp.MustCompile(`(?m)^\s*::.*::|##(vso)?\[`)
)

func TestSavedFindingsOpenWhateverTheirNamesAndTexts(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and searches programs and tests")
	cmdtest.NeedSandbox(t)
	night, _ := longtest.NightNumber()
	for subject, prepare := range oddSubjects {
		for i := range longtest.OrAtNight(1, len(oddNames)) {
			seed := uint64(i + longtest.OrAtNight(0, night))
			t.Run(fmt.Sprint(subject, "-", seed), func(t *testing.T) {
				t.Parallel()
				shell := cmdtest.NewShell(t, "ODD_PASS="+oddSecret, "GOFLAGS=-mod=mod", "GOPROXY=off", "NO_COLOR=1")
				c := &oddCase{shell, t, rand.New(rand.NewPCG(seed, 0)), oddNames[seed%uint64(len(oddNames))]}
				c.openInEveryWay(c.run(prepare(c)+" --junit junit.xml", command.ExitViolated))
			})
		}
	}
}

// openInEveryWay checks that the one finding below found/ fails in each way to open it, also after it has been renamed
// and has got other line ends. output is that of the search.
func (c *oddCase) openInEveryWay(output string) {
	var saved []string
	check.Must(c.t, filepath.WalkDir(filepath.Join(c.Dir, "found"), func(path string, _ os.DirEntry, err error) error {
		if finding.ReadHeader(path).Kind != finding.NoKind {
			saved = append(saved, path)
		}
		return err
	}))
	commands := printedCommand.FindAllString(output, -1)
	if len(saved) != 1 || len(commands) == 0 {
		c.t.Fatalf("want one file and its command, got %q and %q\n%s", saved, commands, output)
	}
	c.run("! grep -r "+oddSecret+" found junit.xml", command.ExitOK)
	c.run(commands[len(commands)-1], command.ExitViolated)

	path := saved[0]
	for round := range 2 {
		if round > 0 {
			text := cmdtest.ContentOf(c.t, path)
			check.Must(c.t, os.Remove(path))
			path = filepath.Join(filepath.Dir(path), oddNames[c.rng.IntN(len(oddNames))])
			text = strings.ReplaceAll("# a note\n"+text, "\n", []string{"\r", "\r\n"}[c.rng.IntN(2)])
			check.Must(c.t, os.WriteFile(path, []byte(text), 0o666))
			c.run("gyre replay "+cli.Quote(path), command.ExitViolated)
		}
		if out := c.run("gyre replay found", command.ExitViolated); !strings.Contains(out, "still failing") {
			c.t.Errorf("the replay of the directory has not shown the finding in %s:\n%s", path, out)
		}
		c.checkMerge(path, fmt.Sprint("night", round))
	}
}

// checkMerge makes a shard of the saved file, and checks that a merge into the directory out keeps it and is red.
func (c *oddCase) checkMerge(path, out string) {
	name, err := filepath.Rel(c.Dir, path)
	check.Must(c.t, err)
	c.run("rm -rf shard", command.ExitOK)
	c.write("shard/exit-code", "0")
	if strings.Contains(name, "testdata") { // A merge cannot run tests, so it takes their results from the shard.
		c.run("gyre replay found --"+command.PartFlag+" shard/report.json", command.ExitViolated)
		name = filepath.Join("found", name)
	}
	c.write(filepath.Join("shard", name), cmdtest.ContentOf(c.t, path))
	printed := c.run("gyre corpus merge --out "+out+" shard", command.ExitViolated)
	if finding.ReadHeader(filepath.Join(c.Dir, out, name)).Kind == finding.NoKind {
		c.t.Errorf("the merge has lost %s:\n%s", name, printed)
	}
}

// text returns some lines, each of which begins with an odd text.
func (c *oddCase) text() (text string) {
	for _, i := range c.rng.Perm(len(oddTexts))[:len(oddTexts)/2] {
		text += "\n" + oddTexts[i]
	}
	return text
}

func (c *oddCase) write(name, text string) {
	path := filepath.Join(c.Dir, name)
	check.Must(c.t, os.MkdirAll(filepath.Dir(path), 0o777))
	check.Must(c.t, os.WriteFile(path, []byte(text), 0o666))
}

// writeGo writes a module with one file, which is a template with the name and a text of the case filled in.
func (c *oddCase) writeGo(name, template string) {
	root, err := filepath.Abs("../../../..")
	check.Must(c.t, err)
	c.write("go.mod", "module odd\n\ngo 1.27.0\n\nrequire gyre v0.0.0\n\nreplace gyre => "+root+"\n")
	c.write("go.sum", cmdtest.ContentOf(c.t, filepath.Join(root, "go.sum")))
	fill := strings.NewReplacer("NAME", strconv.Quote(c.name), "MESSAGE", strconv.Quote(c.text()))
	c.write(name, fill.Replace(cmdtest.ContentOf(c.t, filepath.Join("testdata", "odd", template))))
}

// run runs a command line, checks its exit code and that its output is safe, and returns that.
func (c *oddCase) run(line string, want int) string {
	c.t.Helper()
	printed := c.Run(c.t, line)
	out := printed.Stdout + printed.Stderr
	if printed.Code != want || strings.Contains(out, oddSecret) || ciCommand.MatchString(out) {
		c.t.Fatalf("%s: want exit code %d, no secret and no command of a CI service; got %d\n%s", line, want,
			printed.Code, out)
	}
	return out
}
