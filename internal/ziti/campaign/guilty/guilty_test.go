package guilty

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/campaign/blame"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/model"
)

// earlyRemove returns the failure that the bug B24 causes, in an algorithm.
func earlyRemove(t *testing.T, algorithm string) *explanation.Failure {
	e, err := corpus.Read("../../../../corpus/ziti-2.1.0+B24-no-orphan-early-remove.trace")
	check.Must(t, err)
	e.Algorithm = algorithm
	return explanation.OfEntry(e, "", finding.New)
}

func shell(t *testing.T, script string, args ...string) string {
	t.Helper()
	need.Programs(t, "git", "sh")
	const commit = `commit() { git add -A; git -c user.name=a -c user.email=a@a -c maintenance.auto=false commit -qm a; }; `
	out, err := exec.Command("sh", append([]string{"-ec", commit + script, "sh"}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func TestWithoutABaseItSaysWhatIsLacking(t *testing.T) {
	name := model.Newest().Name
	newest, old, withBug := earlyRemove(t, name), earlyRemove(t, "ziti-1.0.0"), earlyRemove(t, name+"+B24")
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv(blame.LimitVariable, "")
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
	for _, step := range [][2]string{
		{":", "is not in a checkout of Gyre"},
		{"echo module gyre >go.mod; mkdir -p cmd/gyre corpus model", "git finds no repository here"},
		{"git init -q; commit; echo >model/a_test.go", "has not changed since"},
		{":", "and no commit has .ci/accepted-model or corpus/baseline"},
	} {
		shell(t, step[0])
		Find(t.Context(), []*explanation.Failure{newest, old, withBug}, Options{})
		if !strings.Contains(newest.Blame.Inconclusive, step[1]) || old.Blame != nil || withBug.Blame != nil {
			t.Errorf("after %s: got %v, %v and %v", step[0], newest.Blame, old.Blame, withBug.Blame)
		}
	}
}

// The failure must occur in this program too. So the working tree is this source, and the base lacks the bug B24.
func TestGuiltyHunkOfTheModelIsFoundAmongHarmlessOnes(t *testing.T) {
	longtest.AtNight(t, "it builds the model several times")
	f := earlyRemove(t, "ziti-2.1.0+B24")
	root, err := checkout.Root()
	check.Must(t, err)
	t.Chdir(t.TempDir())
	t.Setenv(blame.LimitVariable, "1h")
	shell(t, `tar -cC "$1" go.mod go.sum cmd/gyre/main.go sim model checker scenarios internal docs | tar -x
		git init -q; cp -R model new
		sed 's/ || c.has(bugSkipsUnappliedRemove) {/ {/' new/controller/remove.go >model/controller/remove.go
		sed 's/Params().SettleCheck)$/Params().SettleCheck*2)/' new/hosting/loop/run.go >model/hosting/loop/run.go
		echo new >.gitignore; commit; cp -R new/. model`, root)
	const snapshot = "cksum .git/index model/controller/remove.go model/hosting/loop/run.go"
	before := shell(t, snapshot)
	base, err := gitbase.Find(t.Context(), "HEAD")
	check.Must(t, err)
	Find(t.Context(), []*explanation.Failure{f}, Options{Base: base})
	text := strings.Join(append(f.Blame.Details(80), f.Blame.String()), "\n")
	for _, want := range []string{
		"in controller.assumesCreateApplied (1 of 2 hunks", "-  if allConfirmed {", "and sends remove-reply",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
	check.Equal(t, "the index and the files", shell(t, snapshot), before)
}

func TestFindingIsOldOnlyIfTheHistoryShowsIt(t *testing.T) {
	f, dir := earlyRemove(t, model.Newest().Name), t.TempDir()
	t.Chdir(dir)
	t.Setenv(blame.LimitVariable, "")
	shell(t, `mkdir -p full/cmd/gyre full/corpus; cd full; echo module gyre >go.mod; touch cmd/gyre/a corpus/baseline
		git init -q; commit; touch README.md; commit; git clone -q --depth 1 "file://$PWD" ../shallow`)
	for clone, want := range map[string]bool{"full": true, "shallow": false} {
		t.Chdir(filepath.Join(dir, clone))
		Find(t.Context(), []*explanation.Failure{f}, Options{})
		check.Equal(t, clone+": "+f.Blame.String(), f.Blame.Old, want)
	}
}
