package reach

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/gitbase"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// changeOf returns the change of a file that is written as a diff without headers: lines that are added begin with a
// plus, and lines that are deleted with a minus.
func changeOf(root, name, diff string) *gitbase.Change {
	f := &gitbase.File{OldPath: name, NewPath: name}
	var hunk *gitbase.Hunk
	oldLine, newLine := 1, 1
	for line := range strings.Lines(diff) {
		if line[0] != '+' && line[0] != '-' {
			f.Old, f.New, oldLine, newLine, hunk = append(f.Old, line...), append(f.New, line...), oldLine+1, newLine+1, nil
			continue
		}
		if hunk == nil {
			hunk = &gitbase.Hunk{File: f, Old: gitbase.Span{Start: oldLine}, New: gitbase.Span{Start: newLine}}
			f.Hunks = append(f.Hunks, hunk)
		}
		if line[0] == '+' {
			f.New, newLine = append(f.New, line[1:]...), newLine+1
		} else {
			f.Old, oldLine = append(f.Old, line[1:]...), oldLine+1
		}
		hunk.Old.End, hunk.New.End = oldLine, newLine
	}
	return &gitbase.Change{Root: root, Files: []*gitbase.File{f}}
}

func codeOf(statements []Statement) (code []string) {
	for _, s := range statements {
		code = append(code, s.Code)
	}
	return code
}

func TestChangedStatementsAreThoseWithAnEditedLineOrNextToADeletion(t *testing.T) {
	for diff, want := range map[string]string{
		"a()\n+b()\nc()":                            "b()",
		"a()\n+// comment\n+\nb()":                  "",
		"a()\n-// comment\nb()":                     "",
		"a(1,\n+2,\n)":                              "a(1,",
		"a(1,\n-2,\n)":                              "a(1,",
		"a(`\n+// text\n`)":                         "a(`",
		"if x {\n+a()\n}":                           "a()",
		"-if x {\n+if y {\na()\n}":                  "if y {",
		"if x {\n-} else if y {\n+} else if z {\n}": "} else if z {",
		"go func() {\n+a()\n}()":                    "a()",
		"go func() {\na()\n-}(1)\n+}(2)":            "go func() {",
		"a()\n-b()\nc()":                            "c()",
		"a()\n-b()\n+// b()\nc()":                   "c()",
		"if x {\na()\n-b()\n}\nc()":                 "a()",
		"if x {\n-b()\n}":                           "if x {",
		"switch {\ncase x:\n+a()\ncase y:\n}":       "a()",
		"switch {\ncase x:\na()\n+case y:\n}":       "case y:",
		"switch {\ncase x:\na()\n-b()\ncase y:\n}":  "a()",
		"switch {\ncase x:\na()\n-b()\n}":           "a()",
		"}\n+var v = 1\nfunc _() {\n+a()":           "",
	} {
		change := changeOf("/m", "a.go", "package p\nfunc f() {\n"+diff+"\n}\n")
		check.Equal(t, diff, strings.Join(codeOf(statementsOf(change)), "|"), want)
	}
	for _, name := range []string{"a_test.go", "testdata/a.go", "a.txt"} {
		check.Equal(t, name, statementsOf(changeOf("/m", name, "+package p\n+func f() { a() }\n")), nil)
	}
}

// goTest is a subject whose only run is that of go test.
type goTest struct{}

func (goTest) Go(ctx context.Context, verb string, args ...string) ([]byte, error) {
	return exec.CommandContext(ctx, "go", append([]string{verb}, args...)...).Output()
}

func (goTest) Select(_ context.Context, packages []string) ([]string, error) { return packages, nil }

func (s goTest) Repeat(ctx context.Context, changed []Statement) iter.Seq2[Coverage, error] {
	return func(yield func(Coverage, error) bool) {
		_, err := s.Go(ctx, "test", "-vet=off", "-coverprofile=profile", "-coverpkg="+strings.Join(PackagesOf(changed), ","), ".")
		profile, readErr := os.ReadFile("profile")
		yield(Coverage{Profile: string(profile)}, errors.Join(err, readErr))
	}
}

// probedTest is like goTest, but has the probes of Instrument.
type probedTest struct{ goTest }

func (s probedTest) Repeat(ctx context.Context, changed []Statement) iter.Seq2[Coverage, error] {
	return func(yield func(Coverage, error) bool) {
		for path, text := range Instrument(changed, func(line string) string { return line }) {
			os.WriteFile(path, []byte(text), 0o666)
		}
		out, err := s.Go(ctx, "test", "-vet=off", "-v", ".")
		yield(Coverage{Profile: string(out)}, err)
	}
}

// cutShort has blocks that begin but do not end, and statements before which no probe can simply be inserted.
const cutShort = `
func init() {
	started := make(chan bool)
	go func(c chan int) {
		c <- sign(0, started)
		println() // never
	}(nil)
	<-started
	defer func() { recover() }()
	(*new(map[int]int))[0] = 0
	println() // never
}

func sign(n int, done chan bool) int {
	defer close(done)
loop:
	for {
		break loop
	}
	if n < 0 {
		return -1 // never
	} else if m := n; m == 0 {
		return 0
	} else {
		return 1 // never
	}
}
`

func TestUnreachedStatementsAreThoseThatHaveNotRun(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a test")
	const source = `package p

func f(n int, c chan int) {
	if n == 0 {
		n++ // never
	} else if n == 1 {
		n++
	} else if n == 2 { // never
	}
	switch n {
	case 1: // never
	case 2:
	default: // never
		n++ // never
	}
	select {
	case <-c: // never
	default:
	}
	switch {
	case n > 0:
		// The chosen clause has a body.

		n++
	}
	select {
	default:
		n++ /*line :900:1*/
	}
	g := func() {
		n++ // never
	}
	_ = g
	if n == 0 { n++ } // never
	goto end
	n++ // never
end:
	n++
	{
		n++
	}
	for range n {
		return
	}
	n++ // never
}
`
	checkUnreached(t, source, goTest{})
	checkUnreached(t, source+cutShort, probedTest{})
}

func checkUnreached(t *testing.T, source string, s Subject) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	check.Must(t, err)
	t.Chdir(root)
	check.Must(t, errors.Join(os.WriteFile("go.mod", []byte("module m\n\ngo 1.26\n"), 0o666), os.WriteFile("a.go", []byte(source), 0o666),
		os.WriteFile("a_test.go", []byte("package p\nimport \"testing\"\nfunc TestA(*testing.T) { f(1, nil) }\n"), 0o666),
		os.Mkdir("nested", 0o777), os.WriteFile("nested/go.mod", []byte("module other\n"), 0o666), os.WriteFile("nested/a.go", []byte(source), 0o666)))
	added := "+" + strings.ReplaceAll(strings.TrimSpace(source), "\n", "\n+") + "\n"
	change := changeOf(root, "a.go", added)
	change.Files = append(change.Files, changeOf(root, "nested/a.go", added).Files...)
	var want []string
	for line := range strings.Lines(source) {
		if strings.HasSuffix(line, "// never\n") {
			want = append(want, strings.TrimSpace(line))
		}
	}
	r := Measure(t.Context(), change, s)
	check.Must(t, r.Err)
	check.Equal(t, "unreached", codeOf(r.Unreached), want)
}

// statementAt returns a statement in a line of m/a.go, which is in the working directory.
func statementAt(t *testing.T, line int) Statement {
	here, err := os.Getwd()
	check.Must(t, err)
	here, err = filepath.EvalSymlinks(here)
	check.Must(t, err)
	return Statement{File: filepath.Join(here, "a.go"), Package: "m", Line: line, Code: "a(\x1b)", counted: position{line, 2}}
}

func TestAlternativeIsRunOnlyForStatementsThatNothingElseReaches(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	r := &Report{Changed: 3, Unreached: []Statement{statementAt(t, 1), statementAt(t, 10)}, Repeated: 5, Seeds: 9}
	var started []string
	try := func(name string, profiles ...string) {
		check.Must(t, r.Try(name, "fuzz -a "+name, func(yield func(Coverage, error) bool) {
			for _, profile := range profiles {
				started = append(started, name)
				if !yield(Coverage{Profile: profile}, nil) {
					return
				}
			}
		}))
	}
	const first, second = "m/a.go:1.1,1.9 1 20\n", "m/a.go:9.1,11.1 1 1\n"
	try("none", "m/a.go:1.1,1.9 1 0\nm/b.go:1.1,1.9 1 1\nm/a.go:10.3,11.1 1 1\n")
	try("v1", first)
	try("v2", first, second, second)
	try("v3", second)
	check.Equal(t, "runs", started, []string{"none", "v1", "v2", "v2"})
	var text strings.Builder
	r.Print(&text)
	check.Equal(t, "text", strings.ReplaceAll(text.String(), cli.Printable("\x1b"), "ESC"), `No run has reached 2 of 3 changed statements:
  a.go:1   a(ESC)
  a.go:10  a(ESC)
To measure this, Gyre has repeated 5 of the 9 seeds. The others may reach more.
v1 executes 1 of them. To search it:
  fuzz -a v1
v2 executes 1 of them. To search it:
  fuzz -a v2
`)
	check.Equal(t, "escape", strings.Contains(text.String(), "\x1b"), false)
	encoded, err := json.Marshal(r)
	check.Must(t, err)
	check.Equal(t, "JSON", string(encoded), `{"changed":3,"unreached":[{"place":"a.go:1","code":"a(\u001b)","command":"fuzz -a v1"},`+
		`{"place":"a.go:10","code":"a(\u001b)","command":"fuzz -a v2"}],"partial":true}`)
	check.Equal(t, "fact", r.Facts()[0][1], "2 of 3: a.go:1, a.go:10 (measured with 5 of the 9 seeds)")
}

func TestLongListIsCut(t *testing.T) {
	r := &Report{Changed: 50}
	for line := range 25 {
		r.Unreached = append(r.Unreached, slices.Repeat([]Statement{statementAt(t, line+1)}, 2)...)
	}
	var text strings.Builder
	r.Print(&text)
	check.Equal(t, "lines", strings.Count(text.String(), "\n"), 1+maxRows+1)
	check.Equal(t, "end", strings.HasSuffix(text.String(), "  and 5 more lines\n"), true)
}
