package byline

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

func saved(path, cause, reason string) Saved {
	return Saved{Path: path, Record: Record{Cause: cause, Accepted: reason}}
}

// states describes each finding as "cause: state", with an exclamation mark if it fails the run.
func states(l *Ledger) string {
	var all []string
	for _, f := range l.Findings() {
		text := fmt.Sprintf("%s: %s", f.Cause, f.State)
		if f.Fails {
			text += "!"
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func TestStateFollowsFromTheEvidence(t *testing.T) {
	a, b := Occurrence{Cause: "a"}, Occurrence{Cause: "b"}
	plain, accepted, old := saved("1", "a", ""), saved("2", "a", "later"), saved("3", "", "")
	for _, c := range []struct {
		name string
		run  func(*Ledger)
		want string
	}{
		{"found", func(l *Ledger) { l.Observe(a) }, "a: new!"},
		{"found and saved now", func(l *Ledger) { l.Observe(Occurrence{Cause: "a", File: "1"}); l.Observe(a) }, "a: new!"},
		{"saved, but not replayed", func(l *Ledger) { l.Register(plain) }, ""},
		{"reproduced", func(l *Ledger) { l.Reproduced(plain, a) }, "a: still failing!"},
		{"reproduced from an old file", func(l *Ledger) { l.Reproduced(old, a) }, "a: still failing!"},
		{"accepted", func(l *Ledger) { l.Reproduced(accepted, a) }, "a: known"},
		{"accepted in another test", func(l *Ledger) { l.Register(accepted); l.Observe(a) }, "a: known"},
		{"beside a known one", func(l *Ledger) { l.Reproduced(accepted, a); l.Observe(b) }, "b: new!, a: known"},
		{"an accepted file fails otherwise", func(l *Ledger) { l.Reproduced(accepted, b) }, "b: new!, a: stale"},
		{"passes", func(l *Ledger) { l.NotReproduced(accepted, "", Passed) }, "a: fixed"},
		{"an old file passes", func(l *Ledger) { l.NotReproduced(old, "", Passed) }, "the failure saved in 3: fixed"},
		{"not followed", func(l *Ledger) { l.NotReproduced(plain, "", Diverged) }, "a: stale"},
		{"one of two not followed", func(l *Ledger) {
			l.NotReproduced(plain, "", Diverged)
			l.NotReproduced(accepted, "", Passed)
		}, "a: stale"},
		{"passes, but found again", func(l *Ledger) {
			l.NotReproduced(plain, "", Passed)
			l.Observe(a)
		}, "a: still failing!"},
		{"white space differs", func(l *Ledger) {
			l.Register(saved("1", "x y", "later"))
			l.Observe(Occurrence{Cause: "x\n\ty "})
		}, "x y: known"},
	} {
		var l Ledger
		c.run(&l)
		if got := states(&l); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		if got, want := AnyFails(l.Findings()), strings.Contains(c.want, "!"); got != want {
			t.Errorf("%s: AnyFails is %v", c.name, got)
		}
	}
}

func TestTimingPolicyAffectsOnlyFindingsThatNeedADelay(t *testing.T) {
	for value, want := range map[string]string{
		"fail": "both: new!, slow: new!", "warn": "both: new!, slow: new", "off": "both: new!",
	} {
		var l Ledger
		if err := l.Timing.Set(value); err != nil {
			t.Fatal(err)
		}
		l.Observe(Occurrence{Cause: "slow", Rank: Timing, Delay: time.Millisecond})
		l.Observe(Occurrence{Cause: "both", Rank: Timing, Delay: time.Millisecond})
		l.Observe(Occurrence{Cause: "both"})
		if got := states(&l); got != want {
			t.Errorf("--timing=%s: got %q, want %q", value, got, want)
		}
	}
	if err := new(TimingPolicy).Set("maybe"); err == nil {
		t.Error("--timing=maybe is accepted")
	}
}

func TestListIsRankedWhateverTheOrderOfDiscovery(t *testing.T) {
	const want = `Findings: 3 new, 1 still failing, 1 known, 1 stale, 1 fixed
  still failing  deadlock
                 in TestA
                 a
  new            wrong sum�[2J
                 in TestB, TestC
                 b and 1 more
  new            tight
                 a timing assumption: a delay of 2ms
                 suffices (only a warning)
  new            generous
                 a timing assumption: a delay of 1s suffices
                 (only a warning)
  known          panic
                 accepted: see the tracker
                 k
  stale          moved
                 its reproducer no longer fits the code, and
                 a search around it found nothing; whether
                 it is fixed is not known
                 s
  fixed          gone
                 its reproducer passes, and so does a search
                 around it
                 it is still accepted, so the run would not
                 fail if it came back
                 f
`
	random := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		l := Ledger{Timing: TimingWarn}
		calls := []func(){
			func() { l.Observe(Occurrence{Cause: "generous", Rank: Timing, Delay: time.Second}) },
			func() { l.Observe(Occurrence{Cause: "tight", Rank: Timing, Delay: 3 * time.Second}) },
			func() { l.Observe(Occurrence{Cause: "tight", Rank: Timing, Delay: 2 * time.Millisecond}) },
			func() { l.Observe(Occurrence{Cause: "sum", Subject: "TestC", Summary: "other", File: "c"}) },
			func() { l.Observe(Occurrence{Cause: "sum", Subject: "TestB", Summary: "wrong\nsum\x1b[2J", File: "b"}) },
			func() { l.Reproduced(saved("a", "", ""), Occurrence{Cause: "deadlock", Subject: "TestA", Rank: Crash}) },
			func() { l.Reproduced(saved("k", "panic", "see the tracker"), Occurrence{Cause: "panic", Rank: Crash}) },
			func() { l.NotReproduced(saved("s", "moved", ""), "", Diverged) },
			func() { l.NotReproduced(saved("f", "gone", "later"), "", Passed) },
		}
		for _, i := range random.Perm(len(calls)) {
			calls[i]()
		}
		if got := List(l.Findings(), 60); got != want {
			t.Fatalf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestFindingsSurviveJSON(t *testing.T) {
	var l Ledger
	for _, rank := range []Rank{Crash, Violation, Timing} {
		l.Observe(Occurrence{Cause: rank.String(), Rank: rank, File: "f", Command: "gyre test"})
	}
	data, err := json.Marshal(l.Findings())
	if err != nil {
		t.Fatal(err)
	}
	var back []Finding
	if err := json.Unmarshal(data, &back); err != nil || !reflect.DeepEqual(back, l.Findings()) {
		t.Errorf("%s decodes to %v, %v", data, back, err)
	}
	if !strings.Contains(string(data), `"state":"new","fails":true,"cause":"crash","rank":"crash"`) {
		t.Errorf("got %s", data)
	}
}

func mustSave(t *testing.T, path, text string) string {
	t.Helper()
	path, err := Save(path, text)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func checkFile(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s: got %q, %v; want %q", path, got, err, want)
	}
}

func TestSaveNeverOverwrites(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "kv-found.txt")
	paths := make([]string, 8)
	var wg sync.WaitGroup
	for i := range paths {
		wg.Go(func() { paths[i], _ = Save(path, fmt.Sprintln("seed", i)) })
	}
	wg.Wait()
	for i, p := range paths {
		checkFile(t, p, fmt.Sprintln("seed", i))
		if again := mustSave(t, path, fmt.Sprintln("seed", i)); again != p {
			t.Errorf("the text of %s was saved again as %s", p, again)
		}
	}
	if second := strings.TrimSuffix(path, ".txt") + "-2.txt"; !slices.Contains(paths, second) {
		t.Errorf("%s is not among %v", second, paths)
	}
	if _, err := Save(filepath.Join(path, "below-a-file"), "x"); err == nil {
		t.Error("no error for a path below a file")
	}
}

func TestAcceptChangesOnlyTheRecord(t *testing.T) {
	dir := t.TempDir()
	old := mustSave(t, filepath.Join(dir, "old"), "# note\r\nseed 1\r\n")
	recent := mustSave(t, filepath.Join(dir, "recent"), "header\ncause: b\nseed 2\n")
	known := mustSave(t, filepath.Join(dir, "known"), "cause: c\naccepted: first\n")
	var l Ledger
	l.Reproduced(saved(old, "", ""), Occurrence{Cause: "a"})
	l.Observe(Occurrence{Cause: "b", File: recent})
	l.Reproduced(saved(known, "c", "first"), Occurrence{Cause: "c"})
	l.Observe(Occurrence{Cause: "unsaved"})
	l.Observe(Occurrence{Cause: "unwritable", File: filepath.Join(dir, "missing")})
	for _, bad := range []string{" \n", strings.Repeat("x", MaxReason+1)} {
		if err := l.Accept(bad); err == nil || strings.Contains(states(&l), "a: known") {
			t.Errorf("the reason %.10q is accepted", bad)
		}
	}
	if err := l.Accept("see\nseed 9"); err == nil || !strings.Contains(err.Error(), "not saved: unsaved") {
		t.Errorf("got error %v", err)
	}
	if got, want := states(&l), "unsaved: new!, unwritable: new!, a: known, b: known, c: known"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	checkFile(t, old, "# note\r\ncause: a\r\naccepted: see seed 9\r\nseed 1\r\n")
	checkFile(t, recent, "header\ncause: b\naccepted: see seed 9\nseed 2\n")
	checkFile(t, known, "cause: c\naccepted: first\n")
}

func TestRefreshKeepsNotesAndAcceptance(t *testing.T) {
	path := mustSave(t, filepath.Join(t.TempDir(), "f"), "# made 1\n# mine\ncause: a\naccepted: later\nseed 1\n# same\n")
	isGenerated := func(comment string) bool { return strings.HasPrefix(comment, "# made") }
	if err := Refresh(path, "a", "# made 2\nseed 2\n# same\n", isGenerated); err != nil {
		t.Fatal(err)
	}
	const want = "# mine\n# made 2\ncause: a\naccepted: later\nseed 2\n# same\n"
	checkFile(t, path, want)
	if err := Refresh(path, "b", "seed 3\n", nil); err == nil {
		t.Error("the reproducer of another finding was replaced")
	}
	checkFile(t, path, want)
}

func TestLoadReadsFilesAsPeopleSaveThem(t *testing.T) {
	dir := t.TempDir()
	const text = "# accepted: only a comment\ncause: a\nseed 1\n"
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	utf16 := "\xff\xfe" + strings.Join(strings.Split(crlf, ""), "\x00") + "\x00"
	for i, variant := range []string{text, crlf, "\uFEFF" + text, utf16} {
		mustSave(t, filepath.Join(dir, fmt.Sprint(i)), variant)
	}
	for _, stray := range []string{".DS_Store", "._0", "Thumbs.db", "0~", "0.orig", "README", "notes.md", "sub/0"} {
		mustSave(t, filepath.Join(dir, stray), "\x00\x01")
	}
	all, err := Load(dir, "")
	if err != nil || len(all) != 4 {
		t.Fatalf("got %v, %v; want four files", all, err)
	}
	for _, s := range all {
		if s.Record != (Record{Cause: "a"}) || s.Body != "# accepted: only a comment\n\nseed 1\n" {
			t.Errorf("%s: got %+v and %q", s.Path, s.Record, s.Body)
		}
	}
	if all, err := Load(filepath.Join(dir, "missing"), ""); all != nil || err != nil {
		t.Errorf("a missing directory gives %v, %v", all, err)
	}
	if all, _ := Load(dir, "3"); len(all) != 1 {
		t.Errorf("the extension selects %v", all)
	}
}
