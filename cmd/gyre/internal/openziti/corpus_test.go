package openziti_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/display"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

const (
	corpusDir = "../../../../corpus"
	spinFile  = "ziti-1.0.0-no-spin-reconnect.trace"
)

// TestCorpusCoversScenarios: every violation that a built-in scenario expects has a file in the corpus. Outages
// have none, because they have no causal class: the recording of one would make all others of its release known.
func TestCorpusCoversScenarios(t *testing.T) {
	have := map[string]bool{}
	for _, e := range entries(t) {
		have[e.Algorithm+" "+e.Property] = true
	}
	for _, f := range scenarios.Builtin() {
		plan, err := plan.Parse(f.Name, f.Text)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range plan.Expect {
			for _, l := range e.Lines {
				if strings.HasPrefix(l.Text, "violated") && e.Property != "reachable" && !have[l.Algorithm+" "+e.Property] {
					t.Errorf("%s: %s violates %s, and no corpus file does (gyre shrink %s -a %s -p %s -o corpus/...)", f.Name,
						l.Algorithm, e.Property, f.Name, l.Algorithm, e.Property)
				}
			}
		}
	}
}

// entries returns the recordings of the corpus by file name.
func entries(t *testing.T) map[string]*corpusfile.Entry {
	files, err := corpus.Find([]string{corpusDir})
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]*corpusfile.Entry{}
	for _, f := range files {
		e, err := corpus.Read(f)
		if err != nil {
			t.Fatal(err)
		}
		if !e.IsTest() {
			all[filepath.Base(f)] = e
		}
	}
	return all
}

// TestTrackRecord: the track record has a row for each recording of the corpus, which agrees with the header of the file.
func TestTrackRecord(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(corpusDir, "recordings.table"))
	if err != nil {
		t.Fatal(err)
	}
	all := entries(t)
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		cells := strings.Split(line, "|")
		if len(cells) != 7 {
			t.Errorf("%d cells, want 7: %s", len(cells), line)
			continue
		}
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		e, ok := all[cells[6]]
		if !ok {
			t.Errorf("no such file, or two rows for it: %s", cells[6])
			continue
		}
		delete(all, cells[6])
		if want := []string{e.Algorithm, e.Property, display.Evidence(e.Rung)}; !slices.Equal(cells[2:5], want) {
			t.Errorf("%s: the row says %q, the file %q", cells[6], cells[2:5], want)
		}
		if !strings.Contains(e.Found, "the scenario "+cells[5]+",") && !strings.Contains(e.Found, cells[5]) {
			t.Errorf("%s: found by %s, the file says: %s", cells[6], cells[5], e.Found)
		}
		if cells[0] == "" || !regexp.MustCompile(`^(none|[BS]\d\d.*)$`).MatchString(cells[1]) {
			t.Errorf("%s: what %q, source %q", cells[6], cells[0], cells[1])
		}
	}
	for name := range all {
		t.Errorf("%s has no row in the track record", name)
	}
}

// withViolatingSeed writes a copy of a recording whose seed has the recorded violation, and returns its path.
func withViolatingSeed(t *testing.T, name string) string {
	e, path := entries(t)[name], filepath.Join(t.TempDir(), name)
	e.Plan = plantest.Violating(t, e.Plan, e.Algorithm, e.Property)
	e.Seed = e.Plan.Seed.String()
	check.Must(t, os.WriteFile(path, []byte(e.String()), 0o666))
	return path
}

// change writes a changed copy of a corpus file.
func change(t *testing.T, dir, name string, pairs ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(corpusDir, spinFile))
	if err != nil {
		t.Fatal(err)
	}
	changed := string(text)
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(changed, pairs[i]) {
			t.Fatalf("%s has no %q", spinFile, pairs[i])
		}
		changed = strings.Replace(changed, pairs[i], pairs[i+1], 1)
	}
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(changed), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// lostSpin are the changes with which the file holds: the run ends before the router asks about its sessions.
var lostSpin = []string{"10s      break", "1s       break", "settle 15s", "settle 5s"}

// TestSavedFailureWorksAsScenario: what a campaign has saved is a scenario, too, and a trace shows the version in which
// it fails.
func TestSavedFailureWorksAsScenario(t *testing.T) {
	path := withViolatingSeed(t, "ziti-1.8.0-converges-dropped-delete.trace")
	saved, err := corpus.Read(path)
	check.Must(t, err)
	stdout, stderr, code := cmdtest.Run(t, "run", path, "-a", "ziti-1.8.0,ziti-2.1.0")
	if code != command.ExitViolated || stderr != "" || !strings.Contains(stdout, "never converges  ziti-1.8.0\nconverges        ziti-2.1.0\n") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	stdout, stderr, code = cmdtest.Run(t, "trace", path, "--to", "1s")
	if code != command.ExitOK || stderr != "" || !strings.Contains(stdout, "  ziti-1.8.0  seed "+saved.Seed+"\n") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
}

// TestReplayReportsEachResult checks the text and exit code of each result of a replay.
func TestReplayReportsEachResult(t *testing.T) {
	longtest.BeforeMerge(t, "it searches the nearby seeds of several files")
	dir := t.TempDir()
	e := entries(t)[spinFile]
	digest := fmt.Sprintf("%016x", e.Digest)
	for _, c := range []struct {
		name string
		path string
		want []string
		code int
	}{
		{"fine", change(t, dir, "fine.trace"), []string{"as recorded", "1 file: 1 as recorded"}, command.ExitOK},
		{"digest", change(t, dir, "digest.trace", digest, "0123456789abcdef"), []string{"1 as recorded"}, command.ExitOK},
		{"trace", change(t, dir, "trace.trace", "closure", "lasso", "-- trace --\n", "-- trace --\n    0.001s  other\n"),
			[]string{"the first difference among the recorded events:", "  recorded: 0.001s other"}, command.ExitInconclusive},
		{"rung", change(t, dir, "rung.trace", "closure", "lasso"), []string{"drifted", "rung was lasso, is closure",
			"gyre replay --update"}, command.ExitInconclusive},
		{"lost", change(t, dir, "lost.trace", lostSpin...), []string{"1 unknown", "Findings: 1 stale",
			"no-spin was violated (relapse learned>dropped>deleted), now: ", "To update such a file"}, command.ExitInconclusive},
		{"another property", change(t, dir, "blind.trace", "violates   no-spin", "violates   own-delete"),
			[]string{"1 unknown", "Findings: 1 stale"}, command.ExitInconclusive},
		{"stale", change(t, dir, "stale.trace", "settle", "31s      teleport rtr1\nsettle"), []string{"stale",
			"stale.trace:21: teleport: unknown directive", "1 of 2 directives still apply, those before it",
			"they violate no-spin anyway (relapse): web on rtr1"}, command.ExitViolated},
		{"newer", change(t, dir, "newer.trace", "corpus 1", "corpus 3"), []string{"not readable",
			"newer.trace:1: it has format 3, which is newer than this gyre, which reads up to 2: use a newer gyre"}, command.ExitBadUsage},
		{"half", change(t, dir, "half.trace", "-- end --\n", ""), []string{"not readable", "it is cut short"}, command.ExitBadUsage},
	} {
		t.Run(c.name, func(t *testing.T) {
			stdout, stderr, code := cmdtest.Run(t, "replay", c.path)
			for _, w := range c.want {
				if !strings.Contains(stdout, w) {
					t.Errorf("it does not say %q:\n%s", w, stdout)
				}
			}
			if code != c.code || stderr != "" {
				t.Errorf("exit code %d, want %d; %s", code, c.code, stderr)
			}
		})
	}
	stdout, _, code := cmdtest.Run(t, "replay", "--json", dir)
	if code != command.ExitBadUsage || strings.Count(stdout, "\n") != 9 {
		t.Errorf("all together: exit code %d\n%s", code, stdout)
	}
	for line := range strings.Lines(stdout) {
		var r replay.File
		if err := json.Unmarshal([]byte(line), &r); err != nil || r.Schema != replay.Schema || r.Status == "" {
			t.Errorf("%v: %s", err, line)
		}
	}
}

// TestReplayUpdate: --update accepts a new digest. It does not accept a violation that is gone, nor a weaker proof.
func TestReplayUpdate(t *testing.T) {
	dir := t.TempDir()
	digest := fmt.Sprintf("%016x", entries(t)[spinFile].Digest)
	drifted := change(t, dir, "drifted.trace", digest, "0123456789abcdef", "-- trace --\n", "-- trace --\nold\n")
	if stdout, _, code := cmdtest.Run(t, "replay", "--update", drifted); code != command.ExitOK || !strings.Contains(stdout, "updated") {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
	if have := cmdtest.ContentOf(t, drifted); strings.Contains(have, "0123456789abcdef") || strings.Contains(have, "\nold\n") {
		t.Errorf("the digest or the trace is still the old one:\n%s", have)
	}
	expectOutput(t, []string{"replay", drifted}, command.ExitOK, "1 as recorded")
	for _, path := range []string{
		change(t, dir, "lost.trace", lostSpin...), change(t, dir, "weaker.trace", "closure", "lasso"),
	} {
		before, _ := os.ReadFile(path)
		stdout, _, code := cmdtest.Run(t, "replay", "--update", path)
		if after, _ := os.ReadFile(path); code != command.ExitInconclusive || string(after) != string(before) {
			t.Errorf("exit code %d\n%s", code, stdout)
		}
	}
}

// TestCorpusBadInput passes bad input to the corpus commands. Each gives one line and exit code 2.
func TestCorpusBadInput(t *testing.T) {
	cmdtest.OneGoroutine(t, "what is refused is refused before anything runs at a time")
	dir := t.TempDir()
	empty := filepath.Join(dir, "empty")
	if err := os.Mkdir(empty, 0o755); err != nil {
		t.Fatal(err)
	}
	fine, half := change(t, dir, "fine.trace"), change(t, dir, "half.trace", "-- end --\n", "")
	taken := filepath.Join(dir, "taken.txt")
	if err := os.WriteFile(taken, []byte("a letter\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, want string }{
		{"replay corpus", "corpus corpus: no such file or directory (give a corpus file or a directory of them)"},
		{"replay " + empty, "there is no saved failure in " + empty + " (gyre test and gyre fuzz save what they find)"},
		{"replay --colour", `unknown flag "--colour" for gyre replay (did you mean --color? all: gyre replay --help)`},
		{"corpus stat", `unknown command "stat" for gyre corpus (did you mean stats? have: baseline, merge, minimise, stats)`},
		{"corpus stats none", "corpus none: no such file or directory (give a corpus file or a directory of them)"},
		{"corpus merge", "gyre corpus merge needs directories or files to merge (see gyre corpus merge --help)"},
		{"corpus merge --known none " + fine, "corpus none: no such file or directory (give a corpus file or a directory of them)"},
		{"corpus merge --into " + taken + " " + fine, "corpus " + taken + ": cannot create the directory: not a directory"},
		{"shrink", "gyre shrink needs a saved failure or a scenario: a file, - for standard input, or a name from: " +
			"gyre list scenarios"},
		{"shrink " + half, half + ":62: it is cut short: the last line must be -- end -- (delete it, or restore it from where " +
			"it came)"},
		{"shrink spin-high-latency -a ziti-2.1.0", "spin-high-latency does not violate anything in ziti-2.1.0: there is nothing to shrink"},
		{"shrink policy-by-policy -p no-orphan", "policy-by-policy does not violate no-orphan in any release: there is nothing to shrink"},
		{"shrink spin-high-latency -o " + filepath.Join(dir, "none", "x.txt"), "--output: cannot write " + filepath.Join(dir, "none", "x.txt") +
			": no such file or directory"},
		{"shrink spin-high-latency -o " + empty, "--output: cannot write " + empty + ": it is a directory (name a file in it)"},
		{"shrink spin-high-latency -o " + taken, taken + " exists and is not a scenario to resume from " +
			"(remove it, or save elsewhere with -o)"},
		{"shrink " + fine + " -o /dev/full", "cannot write /dev/full: no space left on device (make room, or name another place)"},
	} {
		t.Run(c.args, func(t *testing.T) {
			_, stderr, code := cmdtest.Run(t, strings.Fields(c.args)...)
			if stderr != "gyre: "+c.want+"\n" || code != command.ExitBadUsage {
				t.Errorf("gyre %s: exit code %d, want %d\nhave %swant gyre: %s", c.args, code, command.ExitBadUsage, stderr, c.want)
			}
		})
	}
	if text, _ := os.ReadFile(taken); string(text) != "a letter\n" {
		t.Errorf("overwritten: %s", text)
	}
}

// TestShrinkCommand: gyre shrink saves beside the file, in the same format, and continues from there.
func TestShrinkCommand(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin")
	t.Parallel()
	cmdtest.OneGoroutine(t, "it runs one scenario after the other, as TestShrinkInterrupt does")
	dir := t.TempDir()
	text, _ := scenarios.Load("spin-high-latency")
	file := filepath.Join(dir, "mine.txt")
	padded := strings.Replace(text.Text, "settle 45m", "61s      touch web\n62s      lookup web at ctl1\nsettle 45m", 1)
	if err := os.WriteFile(file, []byte(padded), 0o644); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, code := cmdtest.Run(t, "shrink", file, "--budget", "12")
	if code != command.ExitOK || stderr != "" || !strings.Contains(stdout, "the budget is used up: the same command resumes") {
		t.Fatalf("exit code %d: %s\n%s", code, stderr, stdout)
	}
	stdout, _, code = cmdtest.Run(t, "shrink", file)
	if code != command.ExitOK || !strings.Contains(stdout, "resuming from ") || !strings.Contains(stdout, "nothing is left to try") {
		t.Fatalf("exit code %d\n%s", code, stdout)
	}
	shrunk, err := os.ReadFile(filepath.Join(dir, "mine.shrunk.txt"))
	if err != nil {
		t.Fatal(err)
	}
	small, err := plan.Parse("mine.shrunk.txt", string(shrunk))
	if err != nil || len(small.Steps) > 1 {
		t.Fatalf("%v\n%s", err, stdout)
	}
	for _, args := range [][]string{{"shrink", file, "-a", "1.1.9"}, {"shrink", file, "--set", "latency=90ms"}} {
		_, stderr, code = cmdtest.Run(t, args...)
		if code != command.ExitBadUsage || !strings.Contains(stderr, "before the scenario changed") {
			t.Errorf("%v: exit code %d: %s", args, code, stderr)
		}
	}
	trace := filepath.Join(dir, "mine.trace")
	stdout, _, code = cmdtest.Run(t, "shrink", file, "-p", "stays-converged", "-o", trace)
	if code != command.ExitOK {
		t.Fatalf("exit code %d\n%s", code, stdout)
	}
	stdout, _, code = cmdtest.Run(t, "replay", trace)
	if code != command.ExitOK {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
	e, err := corpus.Read(trace)
	if err != nil || e.Property != "stays-converged" || e.Found != "the scenario mine, shrunk from 3 directives to 0" {
		t.Errorf("%v: %s", err, e)
	}
}

// TestMergeAndMinimise: merge joins directories, skips findings that are there, renames a file if its name is taken,
// and overwrites nothing, even when two merges run at once. Minimise keeps the smallest file of each bucket.
func TestMergeAndMinimise(t *testing.T) {
	dir := t.TempDir()
	folder := func(name string) string {
		path := filepath.Join(dir, name)
		if err := os.Mkdir(path, 0o755); err != nil {
			t.Fatal(err)
		}
		return path
	}
	a, b, into := folder("a"), folder("b"), filepath.Join(dir, "into")
	digest := fmt.Sprintf("%016x", entries(t)[spinFile].Digest)
	change(t, a, "spin.trace")
	change(t, b, "spin.trace", digest, "0123456789abcdef", "10s      break", "9s       touch web\n10s      break")
	change(t, b, "same.trace")
	change(t, b, "half.trace", "-- end --\n", "")
	var both sync.WaitGroup
	for range 2 {
		both.Go(func() {
			cmd := exec.Command(cmdtest.Binary, "corpus", "merge", "--into", into, a, b)
			if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != command.ExitBadUsage || // because of the half-written file
				!strings.Contains(string(out), "half.trace:62: it is cut short") {
				t.Errorf("exit code %d\n%s", cmd.ProcessState.ExitCode(), out)
			}
		})
	}
	both.Wait()
	files, err := corpus.Find([]string{into})
	if err != nil || len(files) < 2 || len(files) > 3 { // same.trace may have come before the other saw spin.trace
		t.Fatalf("%q, %v", files, err)
	}
	stdout, _, code := cmdtest.Run(t, "corpus", "stats", into)
	if code != command.ExitOK || !strings.Contains(stdout, "files in 1 bucket") {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
	stdout, _, code = cmdtest.Run(t, "corpus", "minimise", "-n", into)
	if code != command.ExitOK || !strings.Contains(stdout, "1 left") {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
	if left, _ := corpus.Find([]string{into}); len(left) != len(files) {
		t.Errorf("a dry run deleted: %q", left)
	}
	cmdtest.Run(t, "corpus", "minimise", into)
	left, _ := corpus.Find([]string{into})
	if len(left) != 1 {
		t.Fatalf("left: %q", left)
	}
	if r := replay.Run(left[0], replay.Options{}); r.Status != replay.AsRecorded {
		t.Errorf("the wrong one stayed: %+v", r)
	}
}

// TestMinimiseOnce: a file that is named twice, by different paths, counts once. Otherwise minimise would delete it as
// its own duplicate.
func TestMinimiseOnce(t *testing.T) {
	dir := t.TempDir()
	there := filepath.Join(dir, "there")
	if err := os.Mkdir(there, 0o755); err != nil {
		t.Fatal(err)
	}
	file := change(t, there, "b.trace")
	for from, to := range map[string]string{"here": there, filepath.Join("there", "a.trace"): file} {
		if err := os.Symlink(to, filepath.Join(dir, from)); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	stdout, stderr, code := cmdtest.Run(t, "corpus", "minimise", "there", there, "here", "./there/../there/b.trace")
	if code != command.ExitOK || stdout != "1 file, deleted 0, 1 left\n" {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	if _, err := corpus.Read(file); err != nil {
		t.Error(err)
	}
}

// TestStaleTemporaryFilesAreDeleted: merge and shrink delete the temporary files of killed ones.
func TestStaleTemporaryFilesAreDeleted(t *testing.T) {
	cmdtest.OneGoroutine(t, "it is one command after the other")
	dir := t.TempDir()
	file := change(t, t.TempDir(), "a.trace")
	for _, name := range []string{".a.trace.1.tmp", ".small.txt.1.tmp"} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte("half"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{
		{"corpus", "merge", "--into", dir, file}, {"shrink", file, "-o", filepath.Join(dir, "small.txt"), "--budget", "1"},
	} {
		if stdout, stderr, code := cmdtest.Run(t, args...); code != command.ExitOK {
			t.Errorf("gyre %v: exit code %d\n%s%s", args, code, stdout, stderr)
		}
	}
	if all := contents(t, dir); len(all) != 2 || all["a.trace"] == "" || all["small.txt"] == "" {
		t.Errorf("%d files", len(all))
	}
}

// TestReplayMany replays many files. The results are in order, and only changed files are listed.
func TestReplayMany(t *testing.T) {
	t.Parallel()
	longtest.BeforeMerge(t, "it runs many files")
	dir := t.TempDir()
	text := entries(t)[spinFile].String()
	many := longtest.OrAtNight(80, 1000)
	for i := range many {
		now := text
		if i == 70 {
			now = strings.Replace(text, "corpus 1", "corpus 9", 1)
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%04d.trace", i)), []byte(now), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	stdout, _, code := cmdtest.Run(t, "replay", dir)
	totals := fmt.Sprintf("%d files: %d as recorded, 1 not readable\n\nFindings: 1 known\n", many, many-1)
	list, problems, _ := strings.Cut(stdout, "\nRestore these saved files")
	if code != command.ExitBadUsage || !strings.Contains(list, "0070.trace") || strings.Contains(stdout, "0071.trace") ||
		!strings.Contains(list, totals) || !strings.HasSuffix(list, fmt.Sprintf("0000.trace and %d more\n", many-2)) ||
		!strings.Contains(problems, "0070.trace") {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
}
