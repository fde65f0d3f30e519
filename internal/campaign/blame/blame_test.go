package blame

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

type outcome int

const (
	failsOtherwise outcome = iota - 1
	passes
	failsNearby
	fails
)

// A fake is a subject whose build is Go's type checker, and whose runs look at the source.
type fake struct {
	replay func(code string) outcome
	rate   func(code string) int  // in percent of the seeds; if it is nil, all fail where the replay does
	panics func(code string) bool // in every run
	other  func(code string) int  // like rate, for another failure in the other seeds
	before func(ctx context.Context)
	built  map[*gitbase.Subset]bool // whether each build has succeeded
	around int                      // the calls of Around

	key     string        // if it is empty, no other case has the same
	runWork time.Duration // of a replay or a seed
	runs    int
}

type fakeVersion struct {
	*fake
	code string
}

// Import returns a package whose only name is the constant N.
func (*fake) Import(path string) (*types.Package, error) {
	fset := token.NewFileSet()
	f, _ := parser.ParseFile(fset, "", "package "+path+"; const N = 1", 0)
	return new(types.Config).Check(path, fset, []*ast.File{f}, nil)
}

func (c *fake) Build(ctx context.Context, s *gitbase.Subset) (rerun.Version, error) {
	c.built[s] = false
	if c.before != nil {
		c.before(ctx)
	}
	paths, err := filepath.Glob("*.go")
	texts := map[string][]byte{}
	for _, path := range paths {
		texts[path], _ = os.ReadFile(path) // The parser misses the text.
	}
	for _, f := range s.Change.Files {
		delete(texts, f.NewPath)
	}
	for _, f := range s.Change.Files {
		if path, text := s.File(f); strings.HasSuffix(path, ".go") {
			texts[path] = text
		}
	}
	fset, code := token.NewFileSet(), ""
	var files []*ast.File
	for path, text := range texts {
		parsed, parseErr := parser.ParseFile(fset, path, text, 0)
		files, code, err = append(files, parsed), code+string(text), errors.Join(err, parseErr)
	}
	if err == nil {
		_, err = (&types.Config{Importer: c}).Check("p", fset, files, nil)
	}
	c.built[s] = err == nil
	return fakeVersion{c, code}, err
}

func (*fake) Name() string { return "TestFake" }

func (c *fake) Key() string {
	if c.key == "" {
		return fmt.Sprintf("%p", c)
	}
	return c.key
}

func (v fakeVersion) Work() time.Duration { return time.Duration(v.runs) * v.runWork }

func (v fakeVersion) outcome(fails bool) (rerun.Outcome, error) {
	v.runs++
	switch {
	case v.panics != nil && v.panics(v.code):
		return rerun.Unresolved, nil
	case fails:
		return rerun.Fail, nil
	}
	return rerun.Pass, nil
}

func (v fakeVersion) Replay(context.Context) (rerun.Outcome, error) {
	if v.replay(v.code) == failsOtherwise {
		return rerun.Unresolved, nil
	}
	return v.outcome(v.replay(v.code) == fails)
}

func (v fakeVersion) Around(context.Context) (rerun.Outcome, error) {
	v.around++
	return v.outcome(v.replay(v.code) == failsNearby)
}

func (v fakeVersion) Sample(ctx context.Context, from, to int) (rerun.Tally, error) {
	percent := 100 * int(v.replay(v.code)/fails)
	if v.rate != nil {
		percent = v.rate(v.code)
	}
	return rerun.Each(ctx, from, to, func(n int) (rerun.Outcome, error) {
		if v.other != nil && n*37%100 >= 100-v.other(v.code) {
			return rerun.Unresolved, nil
		}
		return v.outcome(n*37%100 < percent)
	})
}

// has returns whether some code has all the words, except those after an exclamation mark, which it must lack.
func has(words string) func(code string) bool {
	return func(code string) bool {
		return !slices.ContainsFunc(strings.Fields(words), func(word string) bool {
			word, lacks := strings.CutPrefix(word, "!")
			return strings.Contains(code, word) == lacks
		})
	}
}

// failsWith returns a replay that fails if the code has all the words of one of the alternatives.
func failsWith(alternatives ...string) func(string) outcome {
	return func(code string) outcome {
		for _, words := range alternatives {
			if has(words)(code) {
				return fails
			}
		}
		return passes
	}
}

// rates returns a rate that is one percentage if the code has a word, and otherwise another.
func rates(word string, with, without int) func(string) int {
	return func(code string) int {
		if strings.Contains(code, word) {
			return with
		}
		return without
	}
}

func git(t *testing.T, args ...string) {
	t.Helper()
	args = append([]string{"-c", "user.name=a", "-c", "user.email=a@b", "-c", "maintenance.auto=false"}, args...)
	if out, err := exec.Command("git", args...).CombinedOutput(); err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
}

// files has the texts of files by their names. An empty one is deleted.
type files map[string]string

func (all files) write(t *testing.T) {
	t.Helper()
	for name, text := range all {
		err := errors.Join(os.RemoveAll(name), os.MkdirAll(filepath.Dir(name), 0o777))
		if text != "" {
			err = errors.Join(err, os.WriteFile(name, []byte(text), 0o666))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// program has the functions f0 to f9, of which fN begins in line 5*N+4 and has two statements. edits are pairs of an
// old and a new text.
func program(edits ...string) string {
	text := "package p\n// imports\n\n"
	for i := range 10 {
		text += fmt.Sprintf("func f%d() {\n\tprint(\"a%[1]d\")\n\tprint()\n\tprint(\"b%[1]d\")\n}\n", i)
	}
	return strings.NewReplacer(edits...).Replace(text)
}

const oldTest = "package p\n\nfunc TestOld() {}\n"

func enterRepository(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("there is no git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	t.Setenv(LimitVariable, "")
	useEmptyCache(t)
	t.Chdir(t.TempDir())
	files{"p.go": program(), "p_test.go": oldTest}.write(t)
	git(t, "init", "--template=")
	git(t, "add", ".")
	git(t, "commit", "--message", "base")
}

func useEmptyCache(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(name, dir)
	}
}

// experiment returns an experiment against the given revisions, whose findings have the given cases in turn.
func experiment(revisions []string, cases ...*fake) *Experiment {
	e := &Experiment{Role: func(_ *gitbase.Change, f *gitbase.File) Role {
		if strings.HasSuffix(f.Path(), "_test.go") {
			return Test
		}
		return Suspect
	}}
	e.CasesOf = func(*finding.Finding) (c []Case) {
		cases[0].built = map[*gitbase.Subset]bool{}
		c, cases = []Case{cases[0]}, cases[1:]
		return c
	}
	for i, ref := range revisions {
		*[]*FindBase{&e.Base, &e.Since}[i] = func(ctx context.Context) (*gitbase.Base, error) { return gitbase.Find(ctx, ref) }
	}
	return e
}

func blameOf(ctx context.Context, c *fake, revisions ...string) *finding.Blame {
	findings := []finding.Finding{{Fails: true}}
	experiment(append([]string{"HEAD"}, revisions...), c).Run(ctx, findings)
	return findings[0].Blame
}

// harmless has edits that change nothing.
var harmless = []string{`"a0"`, `"x0"`, `"b1"`, `"x1"`, `"a8"`, `"x8"`, `"b9"`, `"x9"`}

func edited(edits ...string) files { return files{"p.go": program(append(edits, harmless...)...)} }

// halves has the two hunks ONE and TWO of a refactoring, and a third one.
func halves(third string) files { return edited(`"a2"`, `"ONE"`, `"a3"`, `"TWO"`, `"b6"`, third) }

func (all files) and(name, text string) files {
	all[name] = text
	return all
}

func TestGuiltyHunks(t *testing.T) {
	enterRepository(t)
	const bug, helper = `"BUG"`, "package p\n\nfunc helper() string { return \"\" }\n"
	otherwiseWithoutOne := func(code string) outcome {
		return map[bool]outcome{true: fails, false: failsOtherwise}[has("ONE")(code)]
	}
	for _, c := range []struct {
		name   string
		change files
		fake   fake
		want   string // the hunks, or a part of the reason for which there are none
	}{
		{"one among harmless ones", edited(`"a3"`, bug), fake{replay: failsWith("BUG")}, "p.go:20 in f3"},
		{"two that are both needed", edited(`"a3"`, `"ONE"`, `"b6"`, `"TWO"`), fake{replay: failsWith("ONE TWO")},
			"p.go:20 in f3\np.go:37 in f6"},
		{"two of which each suffices", edited(`"a3"`, `"ONE"`, `"b6"`, `"TWO"`), fake{replay: failsWith("ONE", "TWO")},
			"p.go:20 in f3\np.go:37 in f6"},
		{"an import that harmless hunks share",
			edited("// imports", `import "time"`, `"a3"`, bug+", time.N", `print("a5")`, "v := time.N", `"b5"`, "v",
				`print("a6")`, "w := time.N", `"b6"`, "w", `"a7"`, "time.N"),
			fake{replay: failsWith("BUG")}, "p.go:20 in f3\np.go:2"},
		{"an untracked helper that a harmless hunk needs too",
			edited(`"a3"`, bug+", helper()", `"a5"`, "helper()").and("new.go", helper),
			fake{replay: failsWith("BUG")}, "p.go:20 in f3\nnew.go:1"},
		{"a block that two hunks make", edited(`print("a3")`, "if true { // BUG", `print("b3")`, "}"),
			fake{replay: failsWith("BUG")}, "p.go:20 in f3\np.go:22 in f3"},
		{"a label, which has no link", edited(`"a3"`, bug, `print("a4")`, "L: print()", `print("b4")`, "goto L"),
			fake{replay: failsWith("BUG")}, "p.go:20 in f3"},
		{"in a renamed file with other line endings",
			files{"p.go": "", "dir/q.go": strings.ReplaceAll(edited(`"a3"`, bug)["p.go"], "\n", "\r\n")},
			fake{replay: failsWith("BUG")}, "dir/q.go:20 in f3"},
		{"a deleted file", files{"p.go": "", "new.go": helper}, fake{replay: func(code string) outcome {
			return fails - failsWith("f3")(code)
		}}, "p.go:1"},
		{"a new test", edited(`"a3"`, bug).and("new_test.go", "package p // TEST\n"),
			fake{replay: failsWith("BUG TEST")}, "p.go:20 in f3"},
		{"a new test that needs a harmless hunk",
			edited(`"a3"`, bug).and("new.go", helper).and("new_test.go", "package p\nvar _ = helper() // TEST\n"),
			fake{replay: failsWith("BUG TEST")}, "p.go:20 in f3"},
		{"a hunk that a new test needs and that breaks an old one",
			edited("func f3()", "func f3(BUG int)").and("new_test.go", "package p\nfunc init() { f3(1) }\n"),
			fake{replay: failsWith("BUG")}, "p.go:19 in f3"},
		{"a rare failure", edited(`"a3"`, bug), fake{replay: failsWith("BUG"), rate: rates("BUG", 1, 0)}, "p.go:20 in f3"},
		{"a harmless hunk on whose timing the saved case depends", edited(`"a3"`, bug),
			fake{replay: failsWith("BUG x8"), rate: rates("BUG", 30, 0)}, "p.go:20 in f3"},
		{"a failure that only occurs nearby", edited(`"a3"`, bug), fake{rate: rates("BUG", 30, 0),
			replay: func(code string) outcome { return min(failsNearby, failsWith("BUG")(code)) }}, "p.go:20 in f3"},
		{"a base that rarely fails nearby", edited(`"a3"`, bug), fake{rate: rates("BUG", 80, 2),
			replay: func(code string) outcome { return max(failsNearby, failsWith("BUG")(code)) }}, "p.go:20 in f3"},
		{"beside a refactoring of which one half fails alike", halves(bug), fake{replay: failsWith("ONE !TWO", "BUG")},
			"p.go:37 in f6"},
		{"and the other half panics", halves(bug), fake{replay: failsWith("ONE !TWO", "BUG"), panics: has("TWO !ONE")},
			"p.go:37 in f6"},
		{"a refactoring whose second half fails to make up for the first", halves(`"b6"`),
			fake{replay: failsWith("ONE"), panics: has("TWO !ONE")}, "p.go:15 in f2\np.go:20 in f3"},
		{"a new test that panics without a harmless hunk", halves(bug).and("new_test.go", "package p // TEST\n"),
			fake{replay: failsWith("BUG TEST"), panics: has("TEST !ONE")}, "p.go:37 in f6"},
		{"beside an old bug that the saved case meets on the base", halves(bug),
			fake{replay: otherwiseWithoutOne, rate: rates("ONE", 20, 0), other: rates("", 10, 10)}, "p.go:15 in f2"},
		{"a changed test that fails on the base", halves(bug).and("new_test.go", "package p // TEST\n"),
			fake{replay: failsWith("BUG", "TEST !ONE")}, "p.go:37 in f6"},

		{"a base that always fails otherwise", halves(bug), fake{replay: failsWith("ONE"), panics: has("!ONE")},
			"least of the change that works"},
		{"an old bug with a new message", halves(bug), fake{replay: otherwiseWithoutOne, rate: rates("ONE", 20, 0),
			other: rates("ONE", 10, 30)}, "cannot be checked: it fails in another way"},
		{"a second cause that the saved case misses", halves(bug), fake{replay: failsWith("BUG"),
			rate: func(code string) int { return 20 * int(failsWith("BUG", "ONE")(code)) }}, "with the whole change"},
		{"an old bug beside a new test", edited().and("new_test.go", "package p\n"), fake{replay: failsWith("f3")}, "fails too"},
		{"a shift onto an old bug", edited(), fake{replay: failsWith("x8"), rate: rates("x8", 6, 4)}, "onto an older bug"},
		{"a shift onto a very rare bug", edited(), fake{replay: failsWith("x8"), rate: rates("", 0, 0)}, "(0 of 1600)"},
		{"an old bug", edited(), fake{replay: failsWith("f3")}, "fails too"},
		{"a new test of an old bug", edited().and("new_test.go", "package p // TEST\n"), fake{replay: failsWith("TEST")},
			"lies in these tests"},
		{"a binary from other source", edited(), fake{replay: failsWith()}, "built from other source"},
		{"a working tree that does not build", edited(`"a3"`, "a3"), fake{replay: failsWith("")}, "undefined: a3"},
		{"no change", files{}, fake{replay: failsWith("")}, "has not changed"},
		{"too many causes", edited(), fake{replay: failsWith("x0", "x1", "x8", "x9")}, "still fails without 3 sets"},
	} {
		files{"p.go": program(), "dir": "", "new.go": "", "new_test.go": ""}.write(t)
		c.change.write(t)
		b := blameOf(t.Context(), &c.fake)
		if isBlamed := strings.Contains(c.want, ".go:"); isBlamed && b.Key() != c.want ||
			!isBlamed && (b.IsKnown() || !strings.Contains(b.Inconclusive, c.want)) {
			t.Errorf("%s: got %v, want %q", c.name, b, c.want)
		}
		if want := c.want == "fails too" || c.name == "no change"; b.Old != want {
			t.Errorf("%s: Old is %t", c.name, b.Old)
		}
	}
}

func TestBlameShowsTheDiffWithoutLinesOfOtherHunks(t *testing.T) {
	enterRepository(t)
	edited("\tprint(\"a1\")\n", "").write(t)
	b := blameOf(t.Context(), &fake{replay: func(code string) outcome { return fails - failsWith("a1")(code) }})
	want := []string{
		"@@ p.go:10 in f1", " }", " func f1() {", `-  print("a1")`, "   print()",
		"The base fails with this hunk alone, and the change passes without it. Of fresh",
		"seeds, 10 of 10 fail with it, and 0 of 10 on the base.",
	}
	if diff := cmp.Diff(want, b.Details(80)); diff != "" || !strings.Contains(b.String(), "(1 of 5 hunks since ") {
		t.Errorf("%v\n%s", b, diff)
	}
}

func TestNextBaseIsTriedIfTheFirstFailsToo(t *testing.T) {
	enterRepository(t)
	files{"p.go": program(`"a3"`, `"BUG"`)}.write(t)
	git(t, "commit", "--all", "--message", "mistake")
	edited(`"a3"`, `"BUG"`).write(t)
	if b := blameOf(t.Context(), &fake{replay: failsWith("BUG")}, "HEAD~"); b.Key() != "p.go:20 in f3" {
		t.Errorf("got %v", b)
	}
	b := blameOf(t.Context(), &fake{replay: failsWith("BUG")}, "missing")
	if b.Old || !strings.Contains(b.Inconclusive, "fails too, and --base missing: git knows no such commit") {
		t.Errorf("got %v", b)
	}
}

func TestBuildsGrowWithTheLogarithmOfTheChangeAndAreSharedByFindings(t *testing.T) {
	enterRepository(t)
	change := edited(`"a3"`, `"BUG"`)
	for i := range 123 {
		change[fmt.Sprintf("notes/%d.md", i)] = fmt.Sprintln(i)
	}
	change.write(t)
	first, second := &fake{replay: failsWith("BUG")}, &fake{replay: failsWith("BUG")}
	findings := []finding.Finding{{Fails: true, Files: []string{"notes/0.md"}}, {}, {Fails: true}}
	experiment([]string{"HEAD"}, first, second).Run(t.Context(), findings)
	if b := findings[2].Blame; b.Key() != "p.go:20 in f3" || b.Of != 127 || findings[1].Blame != nil {
		t.Errorf("got %v and %v", findings[1].Blame, b)
	}
	if len(first.built) > 3+2*7 || len(second.built) != 2 || first.around != 2 {
		t.Errorf("got %d and %d builds, and %d searches", len(first.built), len(second.built), first.around)
	}
}

func TestExperimentThatIsCutShortBlamesNothing(t *testing.T) {
	enterRepository(t)
	edited(`"a3"`, `"BUG"`).write(t)
	whole := &fake{replay: failsWith("BUG")}
	want := blameOf(t.Context(), whole)
	for builds := range len(whole.built) {
		ctx, cancel := context.WithCancel(t.Context())
		c := &fake{replay: failsWith("BUG"), key: "same"}
		c.before = func(context.Context) {
			if len(c.built) > builds {
				cancel()
			}
		}
		useEmptyCache(t)
		b := blameOf(ctx, c)
		text, canGoOn := strings.CutSuffix(b.Inconclusive, "; to go on from there, run the same command again")
		reason, progress, _ := strings.Cut(text, "; ")
		// The next experiment repeats no run, and finds the same.
		next := &fake{replay: c.replay, key: c.key}
		if rest := blameOf(t.Context(), next); !reflect.DeepEqual(rest, want) || canGoOn != (builds > 0) ||
			c.runs+next.runs > whole.runs+1 {
			t.Errorf("interrupted in build %d: %v after %d runs, then %v after %d", builds+1, b, c.runs, rest, next.runs)
		}
		if reason != "the experiment was interrupted" || b.IsKnown() || len(c.built) != builds+1 {
			t.Errorf("interrupted in build %d: got %v after %d builds", builds+1, b, len(c.built))
		}
		isLast := builds == len(whole.built)-1
		if builds < 2 && progress != "" || isLast && !strings.HasSuffix(progress, "yet to confirm: p.go:20 in f3") {
			t.Errorf("interrupted in build %d, its progress is %q", builds+1, progress)
		}
		cancel()
	}
	for limit, want := range map[string]string{"1ms": "its limit of 1ms", "soon": "not a duration"} {
		t.Setenv(LimitVariable, limit)
		b := blameOf(t.Context(), &fake{replay: failsWith("BUG"), before: func(ctx context.Context) { <-ctx.Done() }})
		if !strings.Contains(b.Inconclusive, want) {
			t.Errorf("with the limit %s, got %v", limit, b)
		}
	}
	t.Setenv(LimitVariable, "0")
	if b := blameOf(t.Context(), whole); b != nil {
		t.Errorf("without time, got %v", b)
	}
}

func TestBudgetCountsWorkAndEachCommandGetsFurther(t *testing.T) {
	enterRepository(t)
	edited(`"a3"`, `"BUG"`).write(t)
	costly := func() *fake { return &fake{replay: failsWith("BUG"), key: "same", runWork: defaultWork / 8} }
	first := blameOf(t.Context(), costly())
	if !strings.HasPrefix(first.Inconclusive, "the experiment has used up its budget") {
		t.Fatalf("got %v", first)
	}
	b := first
	for i := 0; i < 10 && !b.IsKnown(); i++ {
		b = blameOf(t.Context(), costly())
	}
	if b.Key() != "p.go:20 in f3" {
		t.Errorf("in the end, got %v", b)
	}
	if again := blameOf(t.Context(), costly()); !reflect.DeepEqual(again, first) {
		t.Errorf("a finished experiment has left answers behind: got %v, want %v", again, first)
	}

	// What is known about one version of a hunk says nothing about the next.
	edited(`"a3"`, `"x3"`, `"a8"`, `"BUG"`).write(t)
	t.Setenv(LimitVariable, "1h") // This replaces the budget.
	if b := blameOf(t.Context(), costly()); b.Key() != "p.go:45 in f8" {
		t.Errorf("after an edit, got %v", b)
	}
}

// A locatedFake is decided at a line of p.go.
type locatedFake struct {
	*fake
	change *gitbase.Change
	line   int
}

func (c locatedFake) ChangedLines() []finding.Hunk {
	i := slices.IndexFunc(c.change.Files, func(f *gitbase.File) bool { return f.Path() == "p.go" })
	if line, ok := ChangedLine(c.change.Files[i], "p.go", c.line); ok {
		return []finding.Hunk{line}
	}
	return nil
}

func TestFailureAtAChangedLineNeedsNoExperiment(t *testing.T) {
	enterRepository(t)
	edited(`"a3"`, `"BUG"`).write(t)
	for _, c := range []struct {
		line        int
		limit, want string
	}{{20, "", "decided"}, {19, "", "caused"}, {21, "", "caused"}, {20, "1h", "caused"}} {
		t.Setenv(LimitVariable, c.limit)
		subject := &fake{replay: failsWith("BUG"), built: map[*gitbase.Subset]bool{}}
		e, findings := experiment([]string{"HEAD"}), []finding.Finding{{Fails: true}}
		e.CasesOf = func(*finding.Finding) []Case {
			return []Case{locatedFake{subject, e.change().Change, c.line}}
		}
		e.Run(t.Context(), findings)
		b := findings[0].Blame
		if !strings.HasPrefix(b.String(), c.want) || b.Key() != "p.go:20 in f3" || b.Deciding != (len(subject.built) == 0) {
			t.Errorf("%+v: got %v after %d builds", c, b, len(subject.built))
		}
	}
}

func TestBlameOfNearlyAllHunksIsOneSentence(t *testing.T) {
	for _, c := range []struct {
		hunks, of int
		isBrief   bool
	}{{16, 16, true}, {4, 5, true}, {4, 6, false}, {3, 3, false}} {
		b := &finding.Blame{Hunks: slices.Repeat([]finding.Hunk{{File: "p.go", Diff: "+x\n"}}, c.hunks), Of: c.of}
		if (b.Details(80) == nil) != c.isBrief || strings.Contains(b.String(), "p.go") == c.isBrief {
			t.Errorf("%+v: got %v and %q", c, b, b.Details(80))
		}
	}
}

func TestEachFailureOfAFindingHasItsOwnExperiment(t *testing.T) {
	enterRepository(t)
	halves(`"b6"`).write(t)
	e, findings := experiment([]string{"HEAD"}), []finding.Finding{{Fails: true}}
	e.CasesOf = func(*finding.Finding) (cases []Case) {
		for _, word := range []string{"f0", "ONE", "TWO", "ONE"} {
			cases = append(cases, &fake{replay: failsWith(word), built: map[*gitbase.Subset]bool{}})
		}
		return cases
	}
	e.Run(t.Context(), findings)
	if b := findings[0].Blame; b.Key() != "p.go:15 in f2\np.go:20 in f3" || b.Old || strings.Count(b.Evidence, "For ") != 2 ||
		!strings.HasSuffix(b.String(), "; for TestFake, the cause is not known") {
		t.Errorf("got %v: %s", b, b.Evidence)
	}
}

func TestFailureOfAnUnchangedCheckoutIsOldIfTheOldCodeHasIt(t *testing.T) {
	enterRepository(t)
	edited().and("p_test.go", oldTest+"const check = 1\n").and("fixture.go", "package p\nvar _ = check\n").write(t)
	git(t, "add", ".")
	git(t, "commit", "--message", "a fixture that needs the new tests")
	c, findings := &fake{replay: failsWith("f3")}, []finding.Finding{{Fails: true}}
	e := experiment([]string{"HEAD", "HEAD~"}, c)
	e.Role = func(_ *gitbase.Change, f *gitbase.File) Role {
		return map[string]Role{"p_test.go": Test, "fixture.go": Fixture}[f.Path()]
	}
	var steps []string
	c.before = func(context.Context) { steps = append(steps, *e.step.Load()) }
	e.Run(t.Context(), findings)
	if b := findings[0].Blame; !b.Old || !strings.HasPrefix(steps[len(steps)-1], "finding 1: commit ") {
		t.Errorf("got %v after %q", b, steps)
	}
}
