package textfile

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// Table is a text with columns, as spreadsheets and databases export it.
type Table struct {
	Head []string // the names of the columns: small letters, without quotes and blanks
	Rows []Row
}

// Row is a line of a table. It has as many cells as the head, without blanks around them.
type Row struct {
	Line  int // of the text
	Cells []string
	Given int // so many cells are in the text; editors cut off empty ones at the end
}

// separators are what stands between columns, the likeliest first.
const separators = "\t;,|"

// headMax is how many lines of titles and notes may stand above the names of the columns.
const headMax = 20

// ReadTable parses a table whose columns are separated by tabs, semicolons, commas or vertical bars. Its header is the
// first line that has all the columns named in need, ignoring case and spaces. Lines above the header, such as a title,
// and empty lines are skipped.
func ReadTable(text string, need ...string) (*Table, error) {
	if strings.TrimSpace(text) == "" {
		return nil, errors.New("it is empty")
	}
	rest, linesAbove := Plain(text), 0
	for ; linesAbove < headMax && rest != ""; linesAbove++ {
		line, below, _ := strings.Cut(rest, "\n")
		for _, separator := range separators {
			head, err := reader(line, separator).Read()
			if err != nil {
				continue
			}
			for i := range head {
				head[i] = strings.ToLower(strings.Join(strings.Fields(strings.Trim(head[i], `"' `)), ""))
			}
			missing := func(column string) bool { return !slices.Contains(head, column) }
			if !slices.ContainsFunc(need, missing) {
				t := &Table{Head: head}
				return t, t.read(below, linesAbove+1, separator)
			}
		}
		rest = below
	}
	return nil, fmt.Errorf("no line names the columns %s, with tabs, commas or semicolons between them",
		strings.Join(need, ", "))
}

func reader(text string, separator rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.LazyQuotes, r.FieldsPerRecord = separator, true, -1
	return r
}

// read parses the rows in text. above is the number of lines that precede text in the file, for Row.Line.
func (t *Table) read(text string, above int, separator rune) error {
	r := reader(text, separator)
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		line, _ := r.FieldPos(0)
		row := Row{Line: above + line, Given: len(cells), Cells: make([]string, max(len(t.Head), len(cells)))}
		for i, cell := range cells {
			row.Cells[i] = strings.TrimSpace(cell)
		}
		// Skip empty lines, and horizontal rules and code fences as Markdown has them.
		if hasContent := strings.Trim(strings.Join(row.Cells, ""), "-:=+` ") != ""; hasContent {
			t.Rows = append(t.Rows, row)
		}
	}
}
