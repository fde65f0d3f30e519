package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/redact"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// A file of waivers looks like this:
//
//	gyre.waivers/1
//	# a comment
//	TestOrders environment: CI has no database
//	TestOrders fails: failure in orders.TestOrders: t.Fatal(err)
//
// If a test has lines of the kind "fails", its waivers hold only while no other check fails. A name that would be
// misread, such as "#12.txt", is quoted as in Go.
const (
	waiversHeader = "gyre.waivers/1"
	kindFails     = "fails"
)

// A Waiver says how a problem is waived: by a line in File with its name and its kind. A test that was waived for one
// kind of problem is not waived for another.
type Waiver struct {
	File       string
	Name, Kind string // one word each; without a Kind, the problem cannot be waived
}

// IsGranted reports whether the file has the waiver.
func (w Waiver) IsGranted() bool {
	f, err := readWaivers(w.File)
	return err == nil && f.reasonFor(w, "") != ""
}

// quoteName returns a name as a file of waivers has it.
func quoteName(name string) string {
	if name == "" || name[0] == '#' || name[0] == '"' || strings.HasSuffix(name, ":") || cli.Printable(name) != name {
		return strconv.Quote(name)
	}
	return name
}

// unquoteName is the inverse of quoteName. Any word that quoteName cannot return stands for itself.
func unquoteName(word string) string {
	if name, err := strconv.Unquote(word); err == nil && quoteName(name) == word {
		return name
	}
	return word
}

// A waiverFile is the content of a file of waivers.
type waiverFile struct {
	path, text string
	reasons    map[Waiver]string
	fails      map[string][]string // the checks that may fail, by the name of the test
}

// reasonFor returns the reason that the file gives for a waiver, or for one of a former kind. It may have none.
func (f *waiverFile) reasonFor(w Waiver, formerKinds string) string {
	for _, kind := range append([]string{w.Kind}, strings.Fields(formerKinds)...) {
		masked := Waiver{w.File, redact.Test(w.Name), kind}
		if reason := cmp.Or(f.reasons[Waiver{w.File, w.Name, kind}], f.reasons[masked]); reason != "" {
			return reason
		}
	}
	return ""
}

// checksOf returns the checks that may fail for the named test.
func (f *waiverFile) checksOf(name string) []string {
	return slices.Concat(f.fails[name], f.fails[redact.Test(name)])
}

// applyWaivers marks the problems that are waived. With Accept, it first writes a waiver for each that can have one.
func (c *Campaign[C]) applyWaivers() error {
	byFile := map[string][]*Problem{}
	for i, p := range c.report.Problems {
		if p.Waiver.File != "" && p.Waiver.Kind != "" {
			byFile[p.Waiver.File] = append(byFile[p.Waiver.File], &c.report.Problems[i])
		}
	}
	var errs []error
	var damaged []Problem
	for _, path := range slices.Sorted(maps.Keys(byFile)) {
		file, err := readWaivers(path)
		if err != nil {
			damaged = append(damaged, BadFile(path, err))
			continue
		}
		if finding.CheckReason(c.Accept) == nil { // The ledger reports a bad reason.
			errs = append(errs, file.add(byFile[path], c.Accept))
		}
		for _, p := range byFile[path] {
			file.apply(p)
			file.advise(p)
		}
	}
	c.report.Problems = append(c.report.Problems, damaged...)
	return errors.Join(errs...)
}

// advise tells the user how to waive p. The advice is not Accept, which would excuse everything else in its run too.
func (f *waiverFile) advise(p *Problem) {
	if p.Waived != "" || p.NoWaiverAdvice {
		return
	}
	p.WaiverFile, p.WaiverLines = f.path, strings.Join(f.missingLines(p, "REASON"), "\n")
	dir, _ := os.Getwd() // Without it, the path stays as it is.
	if rel, err := filepath.Rel(dir, f.path); err == nil && filepath.IsLocal(rel) {
		p.WaiverFile = rel
	}
}

// missingLines returns the lines that the file lacks to waive p.
func (f *waiverFile) missingLines(p *Problem, reason string) (lines []string) {
	name := quoteName(redact.Test(p.Waiver.Name))
	if f.reasonFor(p.Waiver, p.FormerKinds) == "" {
		lines = append(lines, name+" "+p.Waiver.Kind+": "+strings.Join(strings.Fields(redact.Variables(reason)), " "))
	}
	for _, check := range f.unlisted(p) {
		lines = append(lines, name+" "+kindFails+": "+check)
	}
	return lines
}

// unlisted returns the checks that fail for the problem p, and for which the file has no line.
func (f *waiverFile) unlisted(p *Problem) (checks []string) {
	listed := f.checksOf(p.Waiver.Name)
	for check := range strings.Lines(p.Fails) {
		masked := asListed(check)
		if !slices.Contains(listed, masked) && !slices.Contains(listed, shorten(check)) && !slices.Contains(checks, masked) {
			checks = append(checks, masked)
		}
	}
	return checks
}

// asListed returns a check as a file of waivers has it.
func asListed(check string) string { return shorten(redact.Name(check)) }

// shorten is asListed without the mask, which releases up to 40176e63 did not apply.
func shorten(check string) string {
	return strings.Join(strings.Fields(fmt.Sprintf("%.300s", check)), " ")
}

// apply marks p as waived if the file covers it, or else says why its waiver does not hold.
func (f *waiverFile) apply(p *Problem) {
	reason, unlisted := f.reasonFor(p.Waiver, p.FormerKinds), f.unlisted(p)
	if reason != "" && len(f.checksOf(p.Waiver.Name)) > 0 && len(unlisted) > 0 {
		p.Detail = strings.TrimPrefix(p.Detail+"; its waiver does not cover the "+cli.Few(unlisted), "; ")
		i := slices.IndexFunc(strings.Split(p.Fails, "\n"), func(check string) bool { return asListed(check) == unlisted[0] })
		if messages := strings.Split(p.Messages, "\n"); i < len(messages) && messages[i] != "" {
			p.Detail += fmt.Sprintf(" (%.300s)", messages[i])
		}
		return
	}
	p.Waived = reason
}

// add writes the lines that the file lacks to waive the problems. A waiver that names no checks thereby gets narrower.
func (f *waiverFile) add(problems []*Problem, reason string) error {
	text, newline := f.text, "\n"
	if text == "" {
		text = waiversHeader + "\n# Gyre cannot check these tests. Each line has a test, the kind of obstacle and a reason.\n"
	}
	if strings.Contains(text, "\r\n") {
		newline = "\r\n"
	}
	var lines []string
	for _, p := range problems {
		lines = append(lines, f.missingLines(p, reason)...)
	}
	if len(lines) == 0 {
		return nil
	}
	slices.Sort(lines)
	text = strings.TrimRight(text, "\r\n") + newline + strings.Join(slices.Compact(lines), newline) + newline
	if err := os.MkdirAll(filepath.Dir(f.path), 0o777); err != nil {
		return fmt.Errorf("cannot write %s: %w", f.path, safefile.Reason(err))
	}
	if err := safefile.Replace(f.path, text); err != nil {
		return err
	}
	return f.parse(text)
}

// readWaivers reads a file of waivers. A missing file has none.
func readWaivers(path string) (*waiverFile, error) {
	text, err := textfile.Read(path, finding.MaxFileSize)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read %s: %w", path, safefile.Reason(err))
	}
	f := &waiverFile{path: path}
	return f, f.parse(text)
}

func (f *waiverFile) parse(text string) error {
	f.text, f.reasons, f.fails = text, map[Waiver]string{}, map[string][]string{}
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		head, reason, _ := strings.Cut(line, ": ") // The name of a subtest may have a colon, but no space.
		switch words := strings.Fields(head); {
		case line == "" || line[0] == '#' || line == waiversHeader:
		case len(words) != 2 || finding.CheckReason(reason) != nil:
			return fmt.Errorf("%s:%d: %.60q is not a waiver of the form TEST KIND: REASON", f.path, i+1, line)
		case words[1] == kindFails:
			name := unquoteName(words[0])
			f.fails[name] = append(f.fails[name], strings.TrimSpace(reason))
		default:
			f.reasons[Waiver{f.path, unquoteName(words[0]), words[1]}] = strings.TrimSpace(reason)
		}
	}
	return nil
}
