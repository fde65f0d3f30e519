package openziti_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/model"
)

func TestCompareFindsAFixAndItsLoss(t *testing.T) {
	t.Parallel()
	summary := filepath.Join(t.TempDir(), "summary.md")
	args := []string{"compare", "S33-allowed-too-late", "--seeds", "2"}
	expectOutput(t, append(args, "--without", "S33", "--summary", summary), command.ExitOK,
		"cured reachable 2 0 2 0 2", "saves time without terminator", "S33 failed 2 runs, now 0",
		"reachable failed 2 of 2 runs, and now fails none.")
	expectFileHas(t, summary, "| cured | reachable | 2 | 0 |")
	expectFileHas(t, summary, "reachable failed 2 of 2 runs")

	stdout, _, code := cmdtest.Run(t, append(args, "-a", "ziti-2.1.0-S33,ziti-2.1.0", "--json")...)
	var result struct {
		Rows []struct{ Verdict, Command string }
	}
	check.Must(t, json.Unmarshal([]byte(stdout), &result))
	first := result.Rows[0]
	check.Equal(t, "exit code", code, command.ExitViolated)
	check.Equal(t, "first verdict", first.Verdict, "broken")
	expectOutput(t, strings.Fields(first.Command)[1:], command.ExitViolated, "reachable passes fails",
		"In the old run, it does so at 1m12", "model/controller/fixes.go:")
}

func TestCompareRunsALargerFormByItsName(t *testing.T) {
	t.Parallel()
	expectOutput(t, strings.Fields("compare leader-spin+9 --seed 1 --without S33"), command.ExitOK,
		"terminators=10", "saved its scenario in FILE: gyre trace FILE")
}

func TestComparePassesWhatIsWaivedForThatAlgorithmAndCheck(t *testing.T) {
	t.Chdir(t.TempDir())
	args := strings.Fields("compare S33-allowed-too-late --seeds 2 -a ziti-2.1.0-S33,ziti-2.1.0")
	const line = "ziti-2.1.0 reachable: "
	waive := func(text string) { check.Must(t, os.WriteFile("gyre.waivers", []byte(text), 0o666)) }
	waive("ziti-2.1.0 asks-once: it resyncs\nziti-2.1.0-S33 reachable: it is another algorithm\n")
	expectOutput(t, args, command.ExitViolated, "broken reachable 0 2", "gyre list properties reachable",
		"add its line to gyre.waivers: "+line+"REASON")
	waive(line + "it waits for the next scan\n")
	expectOutput(t, args, command.ExitOK, "waived reachable 0 2", "0 broken, 1 waived",
		"gyre.waivers waives reachable for ziti-2.1.0.")
	expectOutput(t, append(args[:2:2], "--seed", "1", "-a", args[5]), command.ExitOK, "reachable passes fails")
}

func TestCompareTriesASettingOnTheNewSide(t *testing.T) {
	longtest.BeforeMerge(t, "it compares many pairs of slow runs")
	t.Parallel()
	args := []string{"compare", "leader-spin", "--seeds", "2", "--set", "latency=2s"}
	expectOutput(t, args, command.ExitViolated, "new: "+model.Newest().Name+" with latency=2s",
		"broken converges 0 2 0 2 2",
		"1 scenario got worse: leader-spin, worse with 16 of 16 seeds: converges,", "--set latency=2s")
}

func TestCompareRefusesWhatIsNoComparison(t *testing.T) {
	t.Chdir(t.TempDir())
	for args, want := range map[string]string{
		"edits":                           "not in a checkout",
		"edits -a all":                    "name two different algorithms",
		"edits -a reference,reference":    "name two different algorithms",
		"edits --without S33 --base main": "name only one",
		"ziti-1.8.0 ziti-2.1.0":           "gyre compare -a ziti-1.8.0,ziti-2.1.0",
		"--seed 1":                        "name one scenario",
		"--set request-timeout=soon":      "--set request-timeout=soon",
		"--set latency=1s --base main":    "omit --set",
		"--seeds 0":                       "from 1 to",
		"--fixes --without S33":           "cannot be combined",
	} {
		expectOutput(t, strings.Fields("compare "+args), command.ExitBadUsage, want)
	}
}

func TestVariantDoesNotLoseTheBaselineSilently(t *testing.T) {
	t.Parallel()
	for _, algorithm := range []string{"ziti-2.1.0-S33", "reference"} {
		args := []string{"fuzz", "-a", algorithm, "--seeds", "2..2", "--corpus", t.TempDir(), "--baseline", "../../../../corpus/baseline"}
		expectOutput(t, args, command.ExitOK, "not compared", "gyre compare -a "+model.Newest().Name+","+algorithm)
		expectOutput(t, append(args, "--json"), command.ExitOK, `"not_in_baseline":["`+algorithm)
	}
}

// enterCopy changes to a copy of this source, in a repository of its own. edits is a shell script in which
// "inHEAD FILE FILTER..." gives HEAD another version of a file.
func enterCopy(t *testing.T, edits string) {
	t.Helper()
	need.Programs(t, "git", "sh", "tar")
	root, err := checkout.Root()
	check.Must(t, err)
	t.Chdir(t.TempDir())
	t.Setenv("GOFLAGS", "-trimpath") // Go's cache then serves every copy.
	const script = `tar -C "$0" --exclude=./.git -cf - . | tar -xf -; rm .ci/accepted-model; git init -q; git add -A
		inHEAD() { f=$1; shift; git update-index --cacheinfo "100644,$("$@" <$f | git hash-object -w --stdin),$f"; }
		eval "$1"
		git -c user.name=a -c user.email=a@a -c maintenance.auto=false commit -qm base`
	if out, err := exec.Command("sh", "-ec", script, root, edits).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// HEAD repeats refused creates, so S33 is a new bug.
func TestEditIsComparedWithHEAD(t *testing.T) {
	longtest.AtNight(t, "it builds the model of another revision")
	enterCopy(t, `inHEAD model/controller/fixes.go sed 's/!c.applies(fix)/fix == 0/'`)
	t.Setenv("GYRE_BASE", "")
	t.Setenv("GYRE_BLAME_TIME", "")
	const scenario = "S33-allowed-too-late"
	expectOutput(t, []string{"compare", scenario}, command.ExitViolated, "broken reachable 0 64",
		"1 scenario got worse", "the fix of S33 removes that", "It is caused by model/controller/fixes.go:",
		"Without the edit, it does so at")
	for name, replayed := range map[string]int{scenario: command.ExitViolated, "S03-deleted-for-ever": command.ExitOK} {
		file := filepath.Join(t.TempDir(), "case.trace")
		expectOutput(t, []string{"shrink", name, "-a", "ziti-2.1.0", "-o", file}, command.ExitOK)
		expectOutput(t, []string{"replay", file}, replayed)
	}
	for _, flags := range [][]string{nil, {"--base", "HEAD"}} {
		found := t.TempDir()
		expectOutput(t, append([]string{"fuzz", scenario, "-a", "ziti-2.1.0", "--seeds", "1..4", "--corpus", found}, flags...),
			command.ExitViolated, "the earlier model passes")
		expectOutput(t, []string{"replay", found}, command.ExitViolated)
	}
}

// In HEAD the reference sends each audit twice. No release executes that code.
func TestEditOfTheReferenceIsComparedThere(t *testing.T) {
	longtest.AtNight(t, "it builds the model of another revision")
	enterCopy(t, `inHEAD model/hosting/reference/audit.go sed 's/; code == model.OK {/&\n r.env.Send(ctrl, m)/'`)
	expectOutput(t, []string{"compare", "leader-spin", "--seeds", "4"}, command.ExitOK, "new: reference in the working tree",
		"audits")
}

func TestEditThatChangesNoRunPassesUnlessItIsNeverReached(t *testing.T) {
	longtest.AtNight(t, "it builds the model of another revision")
	const renames = `inHEAD model/hosting/loop/run.go sed 's/limiterFull/noSlot/g'`
	for name, c := range map[string]struct {
		edit, flags, want string
		code              int
	}{
		"a comment":  {`inHEAD model/hosting/loop/run.go sed '$a // A comment.'`, "", "changes no run", command.ExitOK},
		"a new name": {renames, "", "changed statement", command.ExitOK},
		"unreached":  {renames, "-a reference", "No verdict", command.ExitInconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			enterCopy(t, c.edit)
			expectOutput(t, strings.Fields("compare leader-spin --seeds 1 "+c.flags), c.code, c.want)
		})
	}
}
