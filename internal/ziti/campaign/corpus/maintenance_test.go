package corpus

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// copies saves the spin n times with different digests, and returns the directory and the files.
func copies(t *testing.T, n int) (string, []File) {
	t.Helper()
	dir := t.TempDir()
	var files []File
	for i := range n {
		e := spin(t)
		e.Digest += uint64(i)
		path, _, err := save(dir, e, "spin")
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, File{Path: path, Entry: e})
	}
	return dir, files
}

func TestMinimiseKeepsOneFileOfABucket(t *testing.T) {
	dir, files := copies(t, 2)
	surplus := Group(files)[0][1]
	for _, c := range []struct {
		verb string
		left int
	}{{"would delete", 2}, {"deleted", 1}, {"deleted", 1}} { // the last finds the file gone
		var out strings.Builder
		err := Minimise(&out, files, c.left == 2)
		want := fmt.Sprintf("%[1]s %[2]s (%[3]s)\n2 files, %[1]s 1, 1 left\n", c.verb, surplus.Path,
			"ziti-1.0.0 no-spin (relapse) learned>dropped>deleted")
		if left, _ := os.ReadDir(dir); err != nil || out.String() != want || len(left) != c.left {
			t.Errorf("got %q (%v) and %d files, want %q and %d", &out, err, len(left), want, c.left)
		}
	}
}

func TestMergeAddsEachFindingOnce(t *testing.T) {
	_, files := copies(t, 1)
	into := filepath.Join(t.TempDir(), "new")
	for _, want := range []string{
		filepath.Join(into, filepath.Base(files[0].Path)) + "\n2 files, 1 added to " + into + ", 1 already present\n",
		"2 files, 0 added to " + into + ", 2 already present\n",
	} {
		var out strings.Builder
		if err := Merge(&out, into, []File{files[0], files[0]}); err != nil || out.String() != want {
			t.Errorf("got %q (%v), want %q", &out, err, want)
		}
	}
}

func TestStatsPrintsEitherJSONOrATable(t *testing.T) {
	_, files := copies(t, 2)
	best := Group(files)[0][0]
	var out strings.Builder
	var row struct {
		Schema, Smallest string
		Files            int
	}
	if err := Stats(&out, files, true); err != nil {
		t.Fatal(err)
	}
	err := json.Unmarshal([]byte(out.String()), &row)
	if err != nil || row.Schema != StatsSchema || row.Smallest != best.Path || row.Files != 2 {
		t.Errorf("got %s (%v)", &out, err)
	}
	out.Reset()
	err = Stats(&out, files, false)
	lines := strings.Split(out.String(), "\n")
	if err != nil || len(lines) != 5 || !strings.HasPrefix(lines[1], "2 ") || lines[3] != "2 files in 1 bucket" {
		t.Errorf("got %s (%v)", &out, err)
	}
}
