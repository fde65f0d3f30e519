package corpus_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drift"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
	"gyre/sim"
)

const currentTable = "current.table"

// A currentRow is a row of that table. One of its fields is empty.
type currentRow struct{ seed, reason string }

// TestCorpusInCurrentModel runs the scenario of each file in the current revision of the model, if the file names
// an earlier one. A regression test must pass there too. A recording must show its bug with some seed, unless
// current.table says why that is gone.
func TestCorpusInCurrentModel(t *testing.T) {
	files, err := corpus.ReadAll([]string{"."})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d files: %v", len(files), err)
	}
	head, rows := readCurrentTable(t)
	for name := range rows {
		if !slices.ContainsFunc(files, func(f corpus.File) bool { return f.Path == name && !f.Entry.IsTest() }) {
			t.Errorf("%s has a row for %s, which is no recording", currentTable, name)
		}
	}
	var mu sync.Mutex
	updated := maps.Clone(rows)
	t.Cleanup(func() {
		if *update && !maps.Equal(rows, updated) {
			writeCurrentTable(t, head, updated)
		}
	})
	for _, f := range files {
		if f.Entry.Plan.Revision == 0 { // TestCorpus runs it in the current revision.
			continue
		}
		t.Run(corpus.TestName(f.Path), func(t *testing.T) {
			t.Parallel()
			e := *f.Entry
			e.Plan = e.Plan.Clone()
			e.Plan.Revision = 0
			if e.IsTest() || corpus.HasOwnFixes(&e) {
				checkCurrentTest(t, f.Path, &e)
				return
			}
			row := checkCurrentRecording(t, &e, rows[f.Path])
			mu.Lock()
			defer mu.Unlock()
			if updated[f.Path] = row; row == (currentRow{}) {
				delete(updated, f.Path)
			}
		})
	}
}

// checkCurrentTest replays a copy of a file that passes if its findings do.
func checkCurrentTest(t *testing.T, name string, e *corpusfile.Entry) {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(e.String()), 0o666); err != nil {
		t.Fatal(err)
	}
	checkTest(t, path)
}

// checkCurrentRecording checks a recording against its row, and returns the row that it needs now.
func checkCurrentRecording(t *testing.T, e *corpusfile.Entry, row currentRow) currentRow {
	own := e.Plan.Seed
	shows := func(seed sim.Seed) bool {
		e.Plan.Seed = seed
		r, err := e.Replay(play.Options{Lean: true, NoDigest: true})
		if err != nil {
			t.Fatal(err)
		}
		return drift.HasVerdictOf(e, r)
	}
	if seed, err := sim.ParseSeed(row.seed); err == nil && shows(seed) {
		return row
	}
	seeds := trial.Thorough.Seeds
	if row.reason != "" {
		seeds = trial.Careful.Seeds // The reason was written after the whole search had failed.
	}
	for n := range sim.Seed(seeds) {
		switch {
		case !shows(own + n):
		case row.reason != "":
			t.Errorf("seed %s shows the bug, although %s says that it is gone: delete that row", own+n, currentTable)
			return row
		case n == 0:
			return currentRow{}
		default:
			t.Logf("seed %s shows the bug; -update writes that to %s", own+n, currentTable)
			return currentRow{seed: (own + n).String()}
		}
	}
	if row.reason == "" {
		t.Errorf("none of %d seeds shows its bug (%s) in the current revision of the model.\n"+
			"If a correction of the model has removed the bug, say how in corpus/%s.\n%s",
			seeds, e.Bucket(), currentTable, drift.FixAdvice)
	} else {
		t.Log("its bug is gone: " + row.reason)
	}
	return row
}

// readCurrentTable returns the lines up to the names of the columns, and the rows by file.
func readCurrentTable(t *testing.T) (head string, rows map[string]currentRow) {
	text, err := os.ReadFile(currentTable)
	if err != nil {
		t.Fatal(err)
	}
	table, err := textfile.ReadTable(string(text), "file", "seed", "reason")
	if err != nil {
		t.Fatalf("%s: %v", currentTable, err)
	}
	rows = map[string]currentRow{}
	for _, r := range table.Rows {
		row := currentRow{r.Cells[1], r.Cells[2]}
		if _, err := sim.ParseSeed(row.seed); (err == nil) == (row.reason != "") {
			t.Fatalf("%s:%d: want either a seed or a reason", currentTable, r.Line)
		}
		rows[r.Cells[0]] = row
	}
	comments, _, _ := strings.Cut(string(text), "\nfile |")
	return comments + "\nfile | seed | reason\n", rows
}

func writeCurrentTable(t *testing.T, text string, rows map[string]currentRow) {
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		text += strings.Join(strings.Fields(name+" | "+rows[name].seed+" | "+rows[name].reason), " ") + "\n"
	}
	if err := safefile.Replace(currentTable, text); err != nil {
		t.Error(err)
	}
}
