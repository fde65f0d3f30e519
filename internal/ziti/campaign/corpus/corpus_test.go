package corpus

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"gyre/internal/safefile"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// spin is an entry that is quick to play.
func spin(t testing.TB) *corpusfile.Entry {
	e, err := Read("../../../../corpus/ziti-1.0.0-no-spin-reconnect.trace")
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// TestConcurrentSavesOverwriteNothing: several campaigns save into one directory. Every finding gets its own file, none is lost or
// overwritten, the same finding is saved once, and no other file is left.
func TestConcurrentSavesOverwriteNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "made", "for", "it")
	const campaigns, findings = 8, 25
	var wait sync.WaitGroup
	for c := range campaigns {
		wait.Go(func() {
			for i := range findings {
				e := *spin(t)
				e.Digest = uint64(c*findings + i)
				if i == 0 {
					e.Digest = 1 << 40 // all campaigns have found this one
				}
				if _, _, err := save(dir, &e, "spin"); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wait.Wait()
	files, err := Find([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	digests := map[uint64]bool{}
	for _, f := range files {
		e, err := Read(f)
		if err != nil {
			t.Fatal(err)
		}
		digests[e.Digest] = true
	}
	all, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	if want := campaigns*(findings-1) + 1; len(digests) != want || len(files) != want || len(all) != want {
		t.Errorf("%d findings in %d files, %d with the hidden ones; want %d", len(digests), len(files), len(all), want)
	}
}

// TestAddKeepsFindingsWithOneName: a finding with a name that thousands share costs as little as the first: it reads one or two files. All
// are kept, and are recognized when they are added again.
func TestAddKeepsFindingsWithOneName(t *testing.T) {
	dir, e := t.TempDir(), *spin(t)
	reads := 0
	save := func(digest uint64) (fresh bool) {
		e.Digest = digest
		_, fresh, err := addWithReader(dir, "spin", &e, func(path string) (*corpusfile.Entry, error) { reads++; return Read(path) })
		if err != nil {
			t.Fatal(err)
		}
		return fresh
	}
	const many = 300
	for _, again := range []bool{false, true} {
		reads = 0
		for i := range uint64(many) {
			if fresh := save(i); fresh == again {
				t.Fatalf("number %d: fresh %v", i, fresh)
			}
		}
		if reads > 2*many {
			t.Errorf("%d findings took %d reads, again %v", many, reads, again)
		}
	}
	if files, err := Find([]string{dir}); err != nil || len(files) != many {
		t.Errorf("%d files, %v", len(files), err)
	}
	taken := filepath.Join(dir, fmt.Sprintf("spin-%016x.trace", sim.HashString(Key(&e))))
	if err := os.WriteFile(taken, []byte("a letter"), 0o644); err != nil { // a finding that somebody else has saved meanwhile
		t.Fatal(err)
	}
	if !save(many-1) || save(many-1) {
		t.Error("a name that is taken by what is no finding of ours")
	}
	if text, err := Text(taken); err != nil || text != "a letter" {
		t.Errorf("overwritten: %q, %v", text, err)
	}
	if err := os.Remove(filepath.Join(dir, "spin.trace")); err != nil {
		t.Fatal(err)
	}
	if save(5) {
		t.Error("saved twice, for its first choice of a name is free now")
	}
}

// TestFindListsCorpusFilesInOrder: the files of a large directory come in order, without those that are not corpus files.
func TestFindListsCorpusFilesInOrder(t *testing.T) {
	dir := t.TempDir()
	text := spin(t).String()
	put := func(name string) {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const many = 3000
	for i := range many {
		put(fmt.Sprintf("%02d/%05d.trace", i%30, i))
	}
	put("README.md")
	put(".half.trace.123.tmp")
	put(".hidden.trace") // Its header counts, like that of README.md.
	for name, to := range map[string]string{"z1.trace": "README.md", "z2.trace": "nowhere", "z3.trace": "00"} {
		if err := os.Symlink(to, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	files, err := Find([]string{dir, filepath.Join(dir, "00"), filepath.Join(dir, "README.md")})
	if err != nil || len(files) != many+3 || !strings.HasSuffix(files[1], "00/00000.trace") {
		t.Errorf("%d files, %v", len(files), err)
	}
	if e, err := Read(filepath.Join(dir, "z1.trace")); err != nil {
		t.Error(e, err)
	}
	if _, err := Read(filepath.Join(dir, "z2.trace")); err == nil { // a broken link is an error, not skipped
		t.Error("read")
	}
	if _, err := Find([]string{filepath.Join(dir, "none")}); err == nil ||
		!strings.HasSuffix(err.Error(), "none: no such file or directory (give a corpus file or a directory of them)") {
		t.Error(err)
	}
}

// BenchmarkAdd shows that the cost of a finding does not grow with the number of findings of its name:
//
// go test ./internal/ziti/campaign/corpus -run - -bench Add -benchtime 1000x
func BenchmarkAdd(b *testing.B) {
	for _, there := range []int{1000, 10_000} {
		b.Run(fmt.Sprintf("there=%d", there), func(b *testing.B) {
			dir, e := b.TempDir(), *spin(b)
			save := func(digest int) {
				e.Digest = uint64(digest)
				if _, _, err := Add(dir, "spin", &e); err != nil {
					b.Fatal(err)
				}
			}
			for i := range there {
				save(i)
			}
			b.ResetTimer()
			for i := range b.N {
				save(there + i)
			}
		})
	}
}

// TestFileSystemErrorLeavesNoPartialFile: an error of the file system gives one line that names the path, and leaves no incomplete file.
func TestFileSystemErrorLeavesNoPartialFile(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	e := spin(t)
	if _, _, err := save(filepath.Join(file, "sub"), e, "x"); err == nil ||
		!strings.HasSuffix(err.Error(), "sub: cannot create the directory: not a directory") {
		t.Error(err)
	}
	if err := safefile.Replace("/dev/full", e.String()); err == nil ||
		err.Error() != "cannot write /dev/full: no space left on device (make room, or name another place)" {
		t.Error(err)
	}
	if err := safefile.Replace("/dev/null", e.String()); err != nil {
		t.Error(err)
	}
	if err := safefile.Replace(filepath.Join(dir, "none", "x"), ""); err == nil ||
		!strings.HasSuffix(err.Error(), "none/x: no such file or directory") {
		t.Error(err)
	}
	sealed := filepath.Join(dir, "sealed")
	if err := os.Mkdir(sealed, 0o555); err != nil {
		t.Fatal(err)
	}
	switch _, _, err := save(sealed, e, "x"); {
	case os.Geteuid() == 0: // whom nothing is denied; a system directory that nobody can write to stands in
		if _, _, err := save("/proc/self/x", e, "x"); err == nil || !strings.HasPrefix(err.Error(), "corpus /proc/self/x: ") {
			t.Error(err)
		}
	case err == nil || !strings.HasSuffix(err.Error(), "permission denied (ask for access, or name another place)"):
		t.Error(err)
	}
	if _, err := Read(dir); err == nil || !strings.HasSuffix(err.Error(), "is a directory (give a file in it)") {
		t.Error(err)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, ".*tmp")); len(left) > 0 {
		t.Errorf("left behind: %q", left)
	}
}

// TestTraceSurroundsViolation: the trace has the lines around the violation, and is the same each time.
func TestTraceSurroundsViolation(t *testing.T) {
	for _, name := range []string{"ziti-1.0.0-no-spin-reconnect", "ziti-1.1.8-no-orphan-read-only"} {
		e, err := Read("../../../../corpus/" + name + Extension)
		if err != nil {
			t.Fatal(err)
		}
		r, err := e.Replay(play.Options{})
		if err != nil {
			t.Fatal(err)
		}
		lines, digest, err := Trace(r.Outcome, e.Property, play.Options{})
		if err != nil || digest != r.Digest || len(lines) == 0 || len(lines) > linesBefore+linesAfter {
			t.Fatalf("%d lines, %v", len(lines), err)
		}
		if again, err := Finding(r.Outcome, e.Bucket(), e.Found); err != nil || !slices.Equal(again.Trace, lines) {
			t.Errorf("%s: an entry made of its replay has another trace (%v):\n%s", name, err, again)
		}
	}
}

// TestGroupSortsSmallestFirst: the files of a bucket come smallest first.
func TestGroupSortsSmallestFirst(t *testing.T) {
	var files []File
	for i, settle := range []int{10, 1, 1} {
		e := *spin(t)
		plan := *e.Plan
		plan.Settle *= 1
		e.Plan = &plan
		if settle > 1 {
			plan.Steps = append(plan.Steps[:1:1], plan.Steps[0])
		}
		files = append(files, File{Path: fmt.Sprint(i), Entry: &e})
	}
	other := *spin(t)
	other.Algorithm = "ziti-0"
	groups := Group(append(files, File{Path: "3", Entry: &other}))
	if len(groups) != 2 || groups[0][0].Path != "3" || groups[1][0].Path != "1" || groups[1][2].Path != "0" {
		t.Errorf("%v", groups)
	}
}

// TestSmallerComparesDirectivesThenLength: of two findings of one bucket, the one with fewer directives is the smaller, then the shorter one.
func TestSmallerComparesDirectivesThenLength(t *testing.T) {
	file := func(name string, directives, story int) File {
		e := *spin(t)
		e.Plan = e.Plan.Clone()
		e.Plan.Story = []string{strings.Repeat("long ", story)}
		e.Plan.Steps = slices.Repeat(e.Plan.Steps[:1], directives)
		return File{Path: name, Entry: &e}
	}
	all := []File{file("d", 2, 1), file("c", 1, 99), file("b", 1, 1), file("a", 1, 1)}
	var names []string
	for _, f := range Group(all)[0] {
		names = append(names, f.Path)
	}
	if have := strings.Join(names, " "); have != "a b c d" {
		t.Errorf("in order of size: %s", have)
	}
}

// TestTextRejectsOversizedFile: a file may be as long as a plan. One byte more, and it is refused, not cut.
func TestTextRejectsOversizedFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.trace")
	for size, want := range map[int]string{plan.TextMax: "", plan.TextMax + 1: "is over the limit of 4 MiB"} {
		if err := os.WriteFile(path, bytes.Repeat([]byte("x"), size), 0o666); err != nil {
			t.Fatal(err)
		}
		text, err := Text(path)
		if want == "" && (err != nil || len(text) != size) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%d bytes: %d, %v", size, len(text), err)
		}
	}
}

// save adds an entry under the name that a campaign would give it.
func save(dir string, e *corpusfile.Entry, what string) (path string, fresh bool, err error) {
	return Add(dir, strings.TrimSuffix(e.FileName(what, 1), Extension), e)
}
