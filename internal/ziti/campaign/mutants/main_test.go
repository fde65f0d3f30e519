package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// oneRelease matches a line of a mutant that singles out one release of OpenZiti.
var oneRelease = regexp.MustCompile(`(?m)^\+.*[=!<]= model\.Ziti.*`)

// TestCommittedMutantsApply fails when an edit of the model has moved the code of a mutant. Only .ci/weekly compiles
// and runs them.
func TestCommittedMutantsApply(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.txt")
	sets, err := readSets(paths, regexp.MustCompile(""))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range sets {
		if text, _ := os.ReadFile(s.path); string(text) != s.String() {
			t.Errorf("%s: -update would change more than its results", s.path)
		}
		for _, m := range s.mutants {
			if _, err := m.switched("../../../.."); err != nil {
				t.Errorf("%s: %v", s.path, err)
			}
			for _, e := range m.edits {
				if test := oneRelease.FindString(strings.Join(e.lines, "\n")); test != "" {
					t.Errorf("%s: %s would not act in the next release: %s", s.path, m.name, test)
				}
			}
		}
	}
}

func TestChecksGetTheCorpusWithoutItsRegressionTests(t *testing.T) {
	const original = "../../../../corpus"
	copied := t.TempDir()
	if err := copyWithoutTests(original, copied); err != nil {
		t.Fatal(err)
	}
	for name, isKept := range map[string]bool{
		"baseline": true, "ziti-1.0.0-no-spin-restart.trace": true, "ziti-2.1.0-converges-failed-delete.trace": false,
	} {
		if _, err := os.Stat(filepath.Join(original, name)); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Join(copied, name)); (err == nil) != isKept {
			t.Errorf("%s: kept is %v, want %v", name, err == nil, isKept)
		}
	}
}

// toyProgram stands in for gyre fuzz. It reports a new finding if a sum is wrong.
const toyProgram = `package main

import "os"

const want = 6

func sum(_ bool, total int, terms ...int) (n int) {
terms:
	for _, term := range terms {
		total += term
		continue terms
	}
	n, ok := total, true
	_ = ok
	return
}

func main() {
	if sum(true, 1, 2, 3) != want || os.Getenv("GYRE_NIGHT") != "" {
		println("{\"seeds\": 7, \"findings\": [{\"state\": \"new\", \"cause\": \"wrong sum\"}]}")
		os.Exit(1)
	}
}
`

// measureToy measures the mutants in text on a repository with the given program. It returns the output, and the text
// of the set afterwards.
func measureToy(t *testing.T, program, text string, update bool) (out, after string, err error) {
	if runtime.GOOS != "linux" || testing.Short() {
		t.Skip("it builds programs, and limits their memory with ulimit")
	}
	t.Chdir(t.TempDir())
	t.Setenv("GYRE_MUTANTS", "1") // as when these tests are themselves measured with mutants
	t.Setenv("GYRE_NIGHT", "7")   // which must not reach the check
	if err := errors.Join(os.MkdirAll("cmd/gyre", 0o777), os.Mkdir("corpus", 0o777)); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.mod": "module gyre\n\ngo 1.26\n", "cmd/gyre/main.go": program, "set.txt": "# Toys.\n\n" + text,
	} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	var b strings.Builder
	err = measure(t.Context(), &b, options{check: "campaign", only: regexp.MustCompile(""), update: update}, []string{"set.txt"})
	data, _ := os.ReadFile("set.txt")
	return b.String(), string(data), err
}

func toyMutant(name, from, to string) string {
	return "mutant " + name + "\n# A mistake.\ncaught-by campaign\nfile cmd/gyre/main.go\n-" + from + "\n+" + to + "\n"
}

func TestOnlyANewFindingCatchesAMutant(t *testing.T) {
	longtest.BeforeMerge(t, "it builds programs")
	const add = "\t\ttotal += term"
	out, _, err := measureToy(t, toyProgram, strings.Join([]string{
		toyMutant("body", add, "total -= term"),
		toyMutant("equivalent", add, "total = term + total"),
		toyMutant("constant", "const want = 6", "const want = 7"),
		strings.Replace(toyMutant("said-harmless", add, "total += 2 * term"), "caught-by campaign", "harmless", 1),
		toyMutant("crash", add, "panic(term)"),
		toyMutant("other-failure", add, "os.Exit(min(term, 1))"),
	}, "\n"), false)
	const want = `caught    body  after 7 seeds: wrong sum
LOST      equivalent
caught    constant  after 7 seeds: wrong sum
ALARM     said-harmless  after 7 seeds: wrong sum
LOST      crash  exit code 2 without a finding
LOST      other-failure  exit code 1 without a finding
set.txt: campaign caught 3 of 6
`
	if out != want || err == nil || !strings.HasSuffix(err.Error(), " equivalent, said-harmless, crash, other-failure") {
		t.Errorf("have %v and\n%s\nwant\n%s", err, out, want)
	}
}

func TestUpdateRecordsASurvivor(t *testing.T) {
	text := toyMutant("equivalent", "\t_ = ok", "_ = !ok")
	_, after, err := measureToy(t, toyProgram, text, true)
	if want := "# Toys.\n\n" + strings.Replace(text, "caught-by campaign\n", "", 1); err != nil || after != want {
		t.Errorf("have %v and\n%s\nwant\n%s", err, after, want)
	}
}

func TestTrialThatProvesNothingIsAnError(t *testing.T) {
	longtest.BeforeMerge(t, "it builds programs")
	valid := toyMutant("m", "\t_ = ok", "_ = !ok")
	for want, c := range map[string]struct{ program, text string }{
		"fails without a mutant": {strings.Replace(toyProgram, "want = 6", "want = 5", 1), valid},
		"the build fails":        {toyProgram, toyMutant("m", "\t_ = ok", "_ = undefined")},
		"its lines 0 times":      {toyProgram, toyMutant("m", "_ = ok", "_ = !ok")},
		"its lines 2 times":      {toyProgram, toyMutant("m", "\t}", "}")},
		"changes nothing":        {toyProgram, toyMutant("m", "\t_ = ok", "\t_ = ok")},
		"two mutants are called": {toyProgram, valid + "\n" + valid},
		`no check "another"`:     {toyProgram, strings.Replace(valid, "campaign", "another", 1)},
		"file of the repository": {toyProgram, strings.Replace(valid, "file ", "file ../", 1)},
	} {
		t.Run(want, func(t *testing.T) {
			if _, _, err := measureToy(t, c.program, c.text, false); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("the error is %v", err)
			}
		})
	}
}
