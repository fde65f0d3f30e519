package campaign

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// A file of waivers looks like this:
//
//	gyre.waivers/1
//	# a comment
//	TestOrders environment: CI has no database
const waiversHeader = "gyre.waivers/1"

// A Waiver says how a problem is waived: by a line in File with its name and its kind. A test that was waived for one
// kind of problem is not waived for another.
type Waiver struct {
	File       string
	Name, Kind string // one word each; without a Kind, the problem cannot be waived
}

// applyWaivers marks the problems that are waived. With Accept, it first writes a waiver for each that can have one.
func (c *Campaign[C]) applyWaivers() error {
	byFile := map[string][]int{}
	for i, p := range c.report.Problems {
		if p.Waiver.File != "" && p.Waiver.Kind != "" {
			byFile[p.Waiver.File] = append(byFile[p.Waiver.File], i)
		}
	}
	var errs []error
	for _, path := range slices.Sorted(maps.Keys(byFile)) {
		text, reasons, err := readWaivers(path)
		if err != nil {
			c.report.Problems = append(c.report.Problems, BadFile(path, err))
			continue
		}
		var added []int
		for _, i := range byFile[path] {
			p := &c.report.Problems[i]
			p.Waived = reasons[p.Waiver]
			if p.Waived == "" && c.Accept != "" {
				added = append(added, i)
			}
		}
		errs = append(errs, c.addWaivers(path, text, added))
	}
	return errors.Join(errs...)
}

// addWaivers waives the problems with the given indexes. text is the present content of their file.
func (c *Campaign[C]) addWaivers(path, text string, problems []int) error {
	if len(problems) == 0 || finding.CheckReason(c.Accept) != nil { // The ledger reports a bad reason.
		return nil
	}
	if text == "" {
		text = waiversHeader + "\n# Gyre cannot check these tests. Each line has a test, the kind of obstacle and a reason.\n"
	}
	newline, reason := "\n", strings.Join(strings.Fields(c.Accept), " ")
	if strings.Contains(text, "\r\n") {
		newline = "\r\n"
	}
	var lines []string
	for _, i := range problems {
		w := c.report.Problems[i].Waiver
		lines = append(lines, w.Name+" "+w.Kind+": "+reason+newline)
	}
	slices.Sort(lines)
	text = strings.TrimRight(text, "\r\n") + newline + strings.Join(slices.Compact(lines), "")
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return fmt.Errorf("cannot write %s: %w", path, safefile.Reason(err))
	}
	if err := safefile.Replace(path, text); err != nil {
		return err
	}
	for _, i := range problems {
		c.report.Problems[i].Waived = reason
	}
	return nil
}

// readWaivers returns the text of a file of waivers, and the reason of each. A missing file has none.
func readWaivers(path string) (text string, reasons map[Waiver]string, err error) {
	text, err = textfile.Read(path, finding.MaxFileSize)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil, nil
	}
	if err != nil {
		return "", nil, fmt.Errorf("cannot read %s: %w", path, safefile.Reason(err))
	}
	reasons = map[Waiver]string{}
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		head, reason, _ := strings.Cut(line, ": ") // The name of a subtest may have a colon, but no space.
		switch words := strings.Fields(head); {
		case line == "" || line[0] == '#' || line == waiversHeader:
		case len(words) == 2 && finding.CheckReason(reason) == nil:
			reasons[Waiver{path, words[0], words[1]}] = strings.TrimSpace(reason)
		default:
			return "", nil, fmt.Errorf("%s:%d: %.60q is not a waiver of the form TEST KIND: REASON", path, i+1, line)
		}
	}
	return text, reasons, nil
}
