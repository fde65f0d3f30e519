package facts

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/golden"

	"gyre/internal/ziti/clusterlog/message"
)

// A testCommit is a commit of a repository that a test makes.
type testCommit struct {
	parent        int // counted from 1; 0 is none
	day, subject  string
	tags          string
	file, content string
}

// makeClone makes a repository whose HEAD is the last commit. It also returns the abbreviated hashes, from index 1.
func makeClone(t *testing.T, name string, commits []testCommit) (Clone, []string) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("it needs git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	c := Clone{name, t.TempDir()}
	if _, err := c.git("init", "--bare", "--object-format=sha1", "--initial-branch=main"); err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for i, k := range commits {
		at, err := time.Parse(time.DateOnly, k.day)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "commit refs/heads/main\nmark :%d\ncommitter a <a@example.com> %d +0000\ndata %d\n%s\n",
			i+1, at.Unix(), len(k.subject), k.subject)
		if k.parent > 0 {
			fmt.Fprintf(&b, "from :%d\n", k.parent)
		}
		if k.file != "" {
			fmt.Fprintf(&b, "M 644 inline %s\ndata %d\n%s\n", k.file, len(k.content), k.content)
		}
		// Each commit changes the function host, and none the function idle.
		code := fmt.Sprintf("func host() {\n\tstep(%d)\n}\n\nfunc idle() {\n}\n", i)
		fmt.Fprintf(&b, "M 644 inline router/hosted.go\ndata %d\n%s\n", len(code), code)
		for tag := range strings.FieldsSeq(k.tags) {
			fmt.Fprintf(&b, "reset refs/tags/%s\nfrom :%d\n", tag, i+1)
		}
		fmt.Fprintf(&b, "get-mark :%d\n", i+1)
	}
	cmd := exec.Command("git", "-C", c.Dir, "fast-import", "--quiet")
	cmd.Stdin = strings.NewReader(b.String())
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	hashes := []string{""}
	for hash := range strings.FieldsSeq(string(out)) {
		hashes = append(hashes, hash[:9])
	}
	return c, hashes
}

// replaceTable replaces an embedded table for the duration of a test.
func replaceTable(t *testing.T, table *string, text string) {
	old := *table
	*table = text
	t.Cleanup(func() { *table = old })
}

// makeTree returns a directory with the files that Update writes.
func makeTree(t *testing.T, page string) string {
	t.Helper()
	root := t.TempDir()
	for _, name := range append([]string{Table, "internal/ziti/upstream/facts/facts.table"}, Pages...) {
		path := filepath.Join(root, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(page), 0o666))
		if err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// exemptMessages returns lines of names.table that exempt all log messages from the search.
func exemptMessages() string {
	var b strings.Builder
	for _, text := range message.Texts() {
		b.WriteString(strings.TrimSpace(text) + " | (not in this test)\n")
	}
	return b.String()
}

// The repository has a bug that is fixed in v1.10.0 and, by a backport that facts.table lacks, in v1.9.1. A second
// bug comes with a version of edge.
func TestUpdateDerivesTablesAndPagesFromClones(t *testing.T) {
	const fix = "Keep the terminator on reconnect"
	pins := func(edge, sdk string) string {
		return "example.com/openziti/edge " + edge + "\nexample.com/openziti/sdk-golang" + sdk + "\n"
	}
	edge, e := makeClone(t, "edge", []testCommit{
		{0, "2023-01-01", "Begin", "v0.1.0", "", ""},
		{1, "2023-02-01", "Break sessions", "v0.2.0", "", ""},
	})
	ziti, z := makeClone(t, "ziti", []testCommit{
		{0, "2024-01-01", "Begin", "v0.33.0", "", ""},
		{1, "2024-02-01", "Pin", "v0.34.0 nightly", "go.mod", pins("v0.1.0", " v0.20.0")},
		{2, "2025-01-01", "Break terminators", "v1.9.0", "go.mod", pins("v0.2.0", " v0.20.1-0.20220822121212-abc")},
		{3, "2025-07-10", "[backport] " + fix + " (#10)", "v1.9.1", "", ""},
		{3, "2025-07-10", fix + " for ziti#11", "test-build", "", ""},
		{3, "2025-03-01", "Fix it for programs", "v1.10.0-pre1", "cmd.go", "add(list)\n"},
		{6, "2025-07-09", fix + ". Fixes #10", "v1.10.0", "go.mod", pins("v0.2.0", "/v2 v2.0.0")},
		{7, "2025-12-01", "Fix it for programs", "v2.0.0-rc1 v2.0.0-rc2", "go.mod", pins("v0.2.0", " vnext")},
		{8, "2026-01-10", "Fix sessions", "", "", ""},
	})
	if _, err := ziti.git("fetch", "--no-tags", edge.Dir, "main:edge"); err != nil {
		t.Fatal(err)
	}
	replaceTable(t, &factsTable, fmt.Sprintf(`# a comment

B01 | ziti | ziti#10 | %[1]s | %[2]s | programs_only=%[3]s | hosted.go:host | commit | see @B02 and @B99
B02 | edge | none | %[4]s | - | - | hosted.go:host | text |
B03 | ziti | none | - | %[3]s | - | hosted.go:host | said |
B04 | ziti | none | ? | ? | - | - | reported |
always | ziti | none | - | - | - | hosted.go:idle | text |
back | ziti-tunnel | none | - %[5]s | %[1]s | - | hosted.go:host | commit |
feature | model | none | %[2]s | - | - | hosted.go:host | commit |
kept | zrok | none | abc | - | - | a.go:f | commit |
read | ziti | %[6]s | since the pin
read | always | %[1]s | since terminators broke
`, z[3], z[7], z[6], e[2], z[8], z[2]))
	replaceTable(t, &namesTable, exemptMessages()+"ziti list | cmd.go | add(list)\nziti typo | cmd.go | add(lst)\n")
	replaceTable(t, &upstreamTable, "read zrok 2025-01-01\ntags zrok v1.0.0 v1.1.0\nlines zrok v1.1\n"+
		"code zrok abc a.go:f\ncommit zrok abc v1.1.0\nbuilt zrok sdk-golang v1.0.0=v0.9.0\nbuilt ziti-tunnel sdk-golang v0.1.0=v0.0.1\n")
	root := makeTree(t, "Gyre knows OpenZiti <!-- read -->\n**Versions**: <!-- B02, tunneler=back -->\n"+
		"Versions: old<!-- B03, B04 -->\nVersions: <!-- B01, always -->\n")
	var got strings.Builder
	t.Run("in the tree", func(t *testing.T) {
		t.Chdir(root)
		notes, err := Update([]Clone{ziti, edge})
		fmt.Fprintf(&got, "notes: %q\nerror: %v\n", notes, err)
	})
	for _, name := range []string{"internal/ziti/upstream/facts/upstream.table", Pages[0], Table} {
		text, err := os.ReadFile(filepath.Join(root, name))
		fmt.Fprintf(&got, "\n-- %s (%v) --\n%s", name, err, text)
	}
	golden.Check(t, "update", got.String())
}

func TestUpdateRefusesWhatItCannotRead(t *testing.T) {
	untagged, _ := makeClone(t, "ziti", []testCommit{{0, "2024-01-01", "Begin", "nightly", "", ""}})
	tagged, z := makeClone(t, "ziti", []testCommit{
		{0, "2024-01-01", "Begin", "", "", ""}, {1, "2024-01-02", "Fix it", "v0.34.0", "", ""},
	})
	fixedIn := func(code string) string { return "a | ziti | none | - | " + z[2] + " | - | " + code + " | commit |" }
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		clone                       Clone
		rows, names, upstream, want string
	}{
		{tagged, "a | b | c\n", "", "", "facts.table, line 1: 3 columns, want 9"},
		{tagged, "read | ziti | abc\n", "", "", `facts.table: "read | ziti | abc": write read | IDS | COMMIT`},
		{tagged, "read | zitti | " + z[2] + " | all\n", "", "", "facts.table says what was read of zitti, which is neither"},
		{tagged, "", "\na\n", "", "names.table, line 2: 1 column, want 2 or 3"},
		{tagged, "", "", "nonsense\n", "upstream.table, line 1: cannot be read"},
		{Clone{"other", ""}, "", "", "", `unknown repository "other" (have ziti, edge,`},
		{Clone{"ziti", "missing"}, "", "", "", "ziti: git for-each-ref refs/tags: exit status 128 fatal"},
		{untagged, "", "", "", "ziti: " + untagged.Dir + " has no tags of versions"},
		{tagged, "a | ziti | none | abcdef | - | - | a.go:f | commit |", "", "", "ziti: git tag --contains: exit status"},
		{tagged, "a | zrok | none | abcdef | - | - | a.go:f | commit |", "", "", "a: no clone of zrok was read"},
		{tagged, fixedIn("hosted.go:idle"), "", "", "a: " + z[2] + " changes none of hosted.go:idle"},
		{tagged, fixedIn("other.go:host"), "", "", "a: " + z[2] + " changes none of other.go:host"},
		{tagged, fixedIn("hosted.go:host hosted.go:idle"), "", "", "a: none of its commits changes hosted.go:idle"},
		{tagged, "a | ziti | none | - | - | - | hosted.go:gone | text |", "", "", "a: the newest version has no hosted.go:gone"},
		{tagged, "", "", "", "run it from the root of Gyre: "},
	} {
		replaceTable(t, &factsTable, c.rows)
		replaceTable(t, &namesTable, c.names+exemptMessages())
		replaceTable(t, &upstreamTable, c.upstream)
		if _, err := Update([]Clone{c.clone}); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestWriteChangesStaleFilesOnlyIfAsked(t *testing.T) {
	d, err := Derive()
	if err != nil {
		t.Fatal(err)
	}
	root, all := makeTree(t, "Versions: <!-- B08 -->\n"), append(slices.Clone(Pages), Table)
	for i, c := range []struct {
		write bool
		stale []string
	}{{false, all}, {true, all}, {false, nil}} {
		if stale, err := d.Write(root, c.write); err != nil || !slices.Equal(stale, c.stale) {
			t.Errorf("call %d: %q are stale (%v), want %q", i+1, stale, err, c.stale)
		}
	}
	_, err = d.Write(makeTree(t, "Versions: <!-- none -->\n"), false)
	if want := Pages[0] + ": facts.table has no none"; fmt.Sprint(err) != want {
		t.Errorf("got %v, want %s", err, want)
	}
	if _, err := d.Write(t.TempDir(), true); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("in an empty directory: %v", err)
	}
}

func TestUpstreamTableSurvivesParsingAndFormatting(t *testing.T) {
	up, err := Read()
	if err != nil {
		t.Fatal(err)
	}
	want := strings.SplitAfter(upstreamTable, "\n")
	if got := strings.SplitAfter(up.String(), "\n"); !slices.Equal(got, want) {
		t.Errorf("got\n%s", up)
	}
}

func TestMalformedTablesAreRejectedWithTheirLine(t *testing.T) {
	const row, head = "a | ziti | none | - | - | - | a.go:f | commit |\n", "read ziti 2025-01-01\ntags ziti v1.0.0 v1.1.0\n"
	for text, want := range map[string]string{
		row + row:                  "line 2: there is another a",
		row + "not | a | abc":      "line 2: write not | IDS | COMMITS | why",
		row + "not | b | abc | no": "line 2: no row above is called b",
		row + "a | it was right":   "line 2: no row above says which commit introduced a",
		"a | what | none | - | - | - | a.go:f | commit |":   `line 1: unknown program "what"`,
		"a | ziti | none | - | - | - | a.go:f | rumour |":   `line 1: "rumour" is no evidence`,
		"a | ziti | none | - | - | abc | a.go:f | commit |": `line 1: "abc" is not WHERE=COMMIT`,
		"a | ziti | none | - | - | - | - | commit |":        "line 1: name the function that a is about",
		"a | ziti | none | - | - | - | a.go | commit |":     `line 1: "a.go" is not FILE:FUNCTION`,
	} {
		if _, err := parseRows(text); !strings.HasPrefix(fmt.Sprint(err), "facts.table, "+want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
	for line, want := range map[string]string{
		"tags ziti":                    "cannot be read",
		"tags edge v1.0.0":             "cannot be read",
		"other ziti a":                 "cannot be read",
		"commit ziti a v0.1.0":         "v0.1.0 is no range",
		"commit ziti a v1.1.0..v1.0.0": "v1.1.0..v1.0.0 is no range",
	} {
		if _, err := parseUpstream(head + line); !strings.HasPrefix(fmt.Sprint(err), "upstream.table, line 3: "+want) {
			t.Errorf("%q: got %v, want %s", line, err, want)
		}
	}
	for _, columns := range []string{"abc | - | -", "- | abc | -", "- | - | part=abc"} {
		replaceTable(t, &factsTable, "a | ziti | none | "+columns+" | a.go:f | commit |")
		if _, err := Derive(); !strings.HasPrefix(fmt.Sprint(err), "a: abc is in no clone of ziti that was read") {
			t.Errorf("%s: %v", columns, err)
		}
	}
}

func TestPseudoVersionCountsAsItsBaseRelease(t *testing.T) {
	for version, want := range map[string]string{
		"v0.16.98-0.20220822121212-abc": "v0.16.97", "v0.16.0-0.2022-abc": "v0.16.0-0.2022-abc",
		"v1.2.3-pre1": "v1.2.3-pre1", "v1.2.3": "v1.2.3", "main-0.1": "main-0.1",
	} {
		if got := baseRelease(version); got != want {
			t.Errorf("%s: got %s, want %s", version, got, want)
		}
	}
}
