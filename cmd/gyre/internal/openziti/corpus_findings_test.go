package openziti_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/finding"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/internal/ziti/testkit/plantest"
)

// expectOutput runs gyre, and fails the test unless it has the exit code and prints all the texts. Line breaks do not
// count.
func expectOutput(t *testing.T, args []string, code int, texts ...string) {
	t.Helper()
	stdout, stderr, got := cmdtest.Run(t, args...)
	said := strings.Join(strings.Fields(stdout+stderr), " ")
	for _, text := range texts {
		if !strings.Contains(said, text) {
			t.Errorf("gyre %s does not say %q:\n%s%s", strings.Join(args, " "), text, stdout, stderr)
		}
	}
	if got != code {
		t.Errorf("gyre %s: exit code %d, want %d\n%s%s", strings.Join(args, " "), got, code, stdout, stderr)
	}
}

func expectFileHas(t *testing.T, path string, texts ...string) {
	t.Helper()
	content, err := os.ReadFile(path)
	for _, text := range texts {
		if !strings.Contains(string(content), text) {
			t.Errorf("%s does not have %q (%v):\n%.2000s", path, text, err, content)
		}
	}
}

func TestFuzzNamesDocumentedBugInEveryReport(t *testing.T) {
	t.Parallel()
	found, page := t.TempDir(), filepath.Join(t.TempDir(), "report.html")
	files, reports := newCIFiles(t)
	fuzz := []string{"fuzz", "--scenario", "../../../../scenarios/suspects/S03-deleted-for-ever.txt", "-a", "ziti-2.1.0",
		"--seeds", "1..6", "--corpus", found}
	const title = "ziti-2.1.0 S03: a router never recreates a terminator that an operator has deleted"
	expectOutput(t, append(append(fuzz, reports...), "--html", page), command.ExitOK,
		" of 6 seeds (", "%) excused",
		"a router never recreates a terminator that an operator has deleted (S03)")
	for _, path := range []string{files.junit, files.sarif, files.summary, page} {
		expectFileHas(t, path, "known", title)
	}
	if totals, _, _ := files.read(t); totals.Failed != 0 || totals.Skipped == 0 {
		t.Errorf("%+v", totals)
	}
	stdout, _, _ := cmdtest.Run(t, append(fuzz, "--json")...)
	var last fuzzreport.Campaign
	if err := json.Unmarshal([]byte(stdout), &last); err != nil || len(last.Findings) == 0 ||
		last.Findings[0].Cause != "ziti-2.1.0 S03" || last.Findings[0].State != finding.Known {
		t.Errorf("%v: %s", err, stdout)
	}
	if saved, _ := corpus.Find([]string{found}); len(saved) > 0 {
		t.Errorf("a known bug was saved: %v", saved)
	}
}

func TestFuzzRegressionIsNewUntilAccepted(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	t.Parallel()
	found := t.TempDir()
	fuzz := []string{"fuzz", "--scenario", "early-remove", "--bug", "B24", "--seeds", "1..4", "--no-shrink",
		"-a", "ziti-2.1.0", "--known", corpusDir, "--corpus", found}
	expectOutput(t, fuzz, command.ExitViolated, "Findings: 1 new", "bug B24: the leader drops")
	expectOutput(t, []string{"replay", "--known", corpusDir, found}, command.ExitViolated, "1 file: 1 new")
	expectOutput(t, append(fuzz, "--accept", " "), command.ExitBadUsage, "--accept: the reason is empty")
	expectOutput(t, append(fuzz, "--accept", "see ticket 7", "-v"), command.ExitOK, "accepted: see ticket 7")
	saved, err := corpus.Find([]string{found})
	if err != nil || len(saved) != 1 {
		t.Fatal(saved, err)
	}
	expectFileHas(t, saved[0], "cause: ziti-2.1.0+B24 B24\naccepted: see ticket 7\ngyre corpus 1\n")
	expectOutput(t, []string{"replay", "--known", corpusDir, found}, command.ExitOK, "1 file: 1 known", "accepted: see ticket 7")
}

func TestReplayGivesEachFileItsState(t *testing.T) {
	longtest.BeforeMerge(t, "it searches the nearby seeds of several files")
	t.Parallel()
	dir := t.TempDir()
	digest := "digest     " + strings.Repeat("0", 16) + "\n# was "
	for name, c := range map[string]struct {
		changes []string
		want    finding.State
	}{
		"it reproduces":                {nil, finding.Known},
		"the release has no such bug":  {[]string{"algorithm  ziti-1.0.0", "algorithm  ziti-2.1.0"}, finding.Stale},
		"the same run no longer fails": {[]string{"violates   no-spin", "violates   own-delete"}, finding.Stale},
		"it ends too early to tell":    {[]string{"violates   no-spin", "violates   no-stuck", "digest     ", digest}, finding.Stale},
		"its first step is not valid":  {[]string{"10s      break", "10s      teleport", "settle 15s", "settle 1s"}, finding.Stale},
	} {
		stdout, _, _ := cmdtest.Run(t, "replay", "--json", change(t, dir, "file.trace", c.changes...))
		var r replay.File
		if err := json.Unmarshal([]byte(stdout), &r); err != nil || r.State != c.want {
			t.Errorf("%s: want %s: %v %s", name, c.want, err, stdout)
		}
	}
}

func TestNotesSurviveEveryRewrite(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	notes := []string{"From the night of Monday", "# in the header", "# beside a step", "below the end"}
	path := change(t, dir, "noted.trace", "gyre corpus 1\n", notes[0]+"\n\n```\ngyre corpus 1\n",
		"digest     ", notes[1]+"\ndigest     0123456789abcdef\n# was ", "10s      break", notes[2]+"\n10s      break",
		"-- end --\n", "-- end --\n```\n"+notes[3]+"\n")
	text, _ := os.ReadFile(path)
	for name, content := range map[string]string{
		path: strings.ReplaceAll(string(text), "\n", "\r\n"), filepath.Join(dir, ".DS_Store"): "\x00\x00\x00\x01Bud1",
		filepath.Join(dir, "._noted.trace"): "\x00\x05\x16\x07",
	} {
		if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	expectOutput(t, []string{"replay", dir, "--update", "--accept", "old release"}, command.ExitOK, "1 updated")
	notes = append(notes, "accepted: old release")
	expectFileHas(t, path, notes...)
	merged := t.TempDir()
	expectOutput(t, []string{"corpus", "merge", "--into", merged, dir}, command.ExitOK)
	expectFileHas(t, filepath.Join(merged, "noted.trace"), notes...)
	for _, name := range []string{"small.trace", "small.txt"} {
		expectOutput(t, []string{"shrink", path, "--budget", "2", "-o", filepath.Join(merged, name)}, command.ExitOK)
		expectFileHas(t, filepath.Join(merged, name), notes...)
	}
}

func TestShrinkPrintsWhatItCannotSave(t *testing.T) {
	path := change(t, t.TempDir(), "spin.trace")
	expectOutput(t, []string{"shrink", path, "--budget", "2", "-o", "/dev/full"}, command.ExitBadUsage, "not saved", "cluster controllers=")
}

func TestRunOfCorpusFileShowsRecordedViolation(t *testing.T) {
	t.Parallel()
	advisory := filepath.Join(t.TempDir(), "older.trace")
	const suspect = "../../../../scenarios/suspects/S35-older-policies.txt"
	p := plantest.Violating(t, plantest.Parse(t, cmdtest.ContentOf(t, suspect)), "ziti-2.1.0", "session-reads")
	expectOutput(t, []string{"shrink", suspect, "--seed", p.Seed.String(), "--budget", "1", "-o", advisory}, command.ExitOK)
	expectOutput(t, []string{"run", advisory, "-a", "ziti-2.1.0"}, command.ExitViolated, "(session-reads in ")
	variant := withViolatingSeed(t, "ziti-2.1.0+B24-no-orphan-early-remove.trace")
	expectOutput(t, []string{"run", variant}, command.ExitViolated, "ziti-2.1.0+B24", "(no-orphan in ")
}
