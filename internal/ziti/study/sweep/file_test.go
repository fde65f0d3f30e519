package sweep

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"os"
	"path/filepath"
	"testing"

	"gyre/checker"
	"gyre/model"
)

func TestCSVHasGossipColumnsOnlyIfGossipWasRun(t *testing.T) {
	for algorithm, properties := range map[string]int{
		"old": len(checker.Properties()), model.GossipAlgorithm().Name: len(checker.AllProperties()),
	} {
		s, path := smallMap(), filepath.Join(t.TempDir(), "map.csv")
		s.Points[0].Algorithm = algorithm
		if err := s.WriteCSV(path); err != nil {
			t.Fatal(err)
		}
		text, _ := os.ReadFile(path)
		rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
		if err != nil || len(rows) != 2 || len(rows[0]) != 5+properties {
			t.Fatalf("%v, want two rows with %d properties:\n%s", err, properties, text)
		}
		want := map[string]string{"algorithm": algorithm, "x": "1", "y": "5", "seeds": "3", "unknown": "1", "no-spin": "2"}
		for i, column := range rows[0] {
			if rows[1][i] != cmp.Or(want[column], "0") {
				t.Errorf("%s is %s", column, rows[1][i])
			}
		}
	}
}

func TestOutputsAreOptionalButMustBeWritable(t *testing.T) {
	s := smallMap()
	for name, write := range map[string]func(string) error{
		"Save": s.Save, "Resume": s.Resume, "WriteCSV": s.WriteCSV,
	} {
		if err := write(""); err != nil {
			t.Errorf("%s without a path: %v", name, err)
		}
		if write(filepath.Join(os.DevNull, "map")) == nil {
			t.Errorf("%s below a file succeeds", name)
		}
	}
}
