package sweep

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"
	"strings"

	"gyre/checker"
	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/model"
)

// IsMap reports whether the file at path begins like the output of a sweep.
func IsMap(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	head := make([]byte, len(`{"schema":"`+Schema))
	_, err = io.ReadFull(f, head)
	return err == nil && string(head) == `{"schema":"`+Schema
}

// readMap reads a sweep file: a header line, then a JSON line per point. It ignores an incomplete last line, and
// returns nil if the file is missing or empty.
func readMap(path string) (*Map, error) {
	text, err := os.ReadFile(path)
	missing, empty := path == "" || errors.Is(err, fs.ErrNotExist), err == nil && len(text) == 0
	if missing || empty {
		return nil, nil
	}
	var s Map
	for line := range strings.Lines(string(text)) {
		complete := strings.HasSuffix(line, "\n") // the last one is not, if the sweep was killed while it wrote
		switch {
		case s.Schema == "": // the first line
			if json.Unmarshal([]byte(line), &s.Head) != nil || s.Schema != Schema {
				return nil, cli.Usage("%s is not a sweep file that this gyre can read", path)
			}
		case complete:
			var p PointResult
			if err := json.Unmarshal([]byte(line), &p); err != nil {
				lineNumber := len(s.Points) + 2 // after the header and the points so far
				return nil, cli.Usage("%s, line %d: %w", path, lineNumber, err)
			}
			s.Points = append(s.Points, p)
		}
	}
	return &s, err
}

// Resume loads the points that an earlier sweep with the same header saved to path, if any, and opens the file to
// append further points. An empty path disables saving.
func (s *Map) Resume(path string) error {
	if safefile.IsStream(path) { // It has nothing to resume from, and gets the map once, at the end.
		return nil
	}
	old, err := readMap(path)
	if err != nil {
		return fmt.Errorf("--output: %w (name another file)", err)
	}
	if old != nil {
		old.Labels = s.Labels // Earlier releases wrote none.
		have, _ := json.Marshal(old.Head)
		want, _ := json.Marshal(s.Head)
		if string(have) != string(want) {
			return cli.Usage("--output %s: it has the map of another sweep: %s, %s by %s, with %s from %s, by gyre %s "+
				"(name another file)", path, old.Scenario, old.X.Name, old.Y.Name, cli.Plural(old.Seeds, "seed"), old.First,
				old.Gyre)
		}
		s.Points = old.Points
	}
	if path == "" {
		return nil
	}
	// Rewrite the file first, because it may be new or end in an incomplete line.
	if err := s.Save(path); err != nil {
		return err
	}
	s.file, err = os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	return err
}

// jsonLine renders the head or a point as the file has it.
func (s *Map) jsonLine(part any) string {
	text, _ := json.Marshal(part)
	return string(text) + "\n"
}

// JSONLines renders the map as the file has it: a line for the head and one for each point.
func (s *Map) JSONLines() string {
	var b strings.Builder
	b.WriteString(s.jsonLine(s.Head))
	for i := range s.Points {
		b.WriteString(s.jsonLine(&s.Points[i]))
	}
	return b.String()
}

// Save writes the map into a file, if one is given.
func (s *Map) Save(path string) error {
	if path == "" {
		return nil
	}
	if err := safefile.Replace(path, s.JSONLines()); err != nil {
		return cli.Usage("--output: %w", err)
	}
	return nil
}

// WriteCSV writes the points to path as CSV, with a column per property that counts the violating seeds. It does
// nothing if path is empty.
func (s *Map) WriteCSV(path string) error {
	if path == "" {
		return nil
	}
	head := []string{"algorithm", s.X.Name, s.Y.Name, "seeds", "unknown"}
	// The gossip algorithm has further properties, which get columns only if it was run.
	properties := checker.Properties()
	for _, p := range s.Points {
		if p.Algorithm == model.GossipAlgorithm().Name {
			properties = checker.AllProperties()
		}
	}
	for _, p := range properties {
		head = append(head, p.Name)
	}
	var b strings.Builder
	w := csv.NewWriter(&b)
	rows := [][]string{head}
	for _, p := range s.Points {
		row := []string{p.Algorithm, p.X, p.Y, strconv.Itoa(s.Seeds), strconv.Itoa(p.Unknown)}
		for _, property := range properties {
			row = append(row, strconv.Itoa(p.Violated[property.Name]))
		}
		rows = append(rows, row)
	}
	formatErr := w.WriteAll(rows)
	if err := errors.Join(formatErr, safefile.Replace(path, b.String())); err != nil {
		return cli.Usage("--csv: %w", err)
	}
	return nil
}

// Read returns the map that gyre sweep saved to path, and the letter of each point, without running anything.
func Read(path string) (*Map, map[Point]byte, error) {
	s, err := readMap(path)
	if err != nil {
		return nil, nil, err
	}
	canceled, stop := context.WithCancel(context.Background())
	stop() // With a canceled context, Run uses only the saved points.
	marks, err := s.Run(canceled, cli.NewLive(nil, false))
	return s, marks, err
}
