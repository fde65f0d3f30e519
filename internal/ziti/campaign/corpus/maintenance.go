package corpus

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/parallel"
	"gyre/internal/safefile"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// StatsSchema is the version of the format of gyre corpus stats --json.
const StatsSchema = "gyre.corpus/1"

// Stats prints a summary of the saved failures in files, as a table or as JSON lines. Each row is a bucket (a
// group of failures with the same algorithm, property, kind of evidence and class) with its number of files and
// its smallest file.
func Stats(w io.Writer, files []File, asJSON bool) error {
	rows := [][]string{{"files", "size", "algorithm", "violates", "evidence", "class", "smallest file"}}
	groups := Group(files)
	for _, group := range groups {
		b, smallest := group[0].Entry.Bucket(), group[0]
		directives, _ := smallest.Entry.Size()
		if asJSON {
			err := json.NewEncoder(w).Encode(map[string]any{
				"schema": StatsSchema, "algorithm": b.Algorithm, "property": b.Property, "rung": b.Rung, "class": b.Class,
				"files": len(group), "directives": directives, "smallest": smallest.Path,
			})
			if err != nil {
				return err
			}
			continue
		}
		rows = append(rows, []string{strconv.Itoa(len(group)), strconv.Itoa(directives), b.Algorithm, b.Property,
			display.Evidence(b.Rung), b.Class, smallest.Path})
	}
	if asJSON {
		return nil
	}
	_, err := fmt.Fprintf(w, "%s\n%s in %s\n",
		cli.LayOut(rows, cli.Width(cli.Unlimited), nil), cli.Plural(len(files), "file"), cli.Plural(len(groups), "bucket"))
	return err
}

// Minimise deletes redundant corpus files. Of each bucket (group of equal failures) it keeps the smallest file
// that still reproduces and deletes the larger ones. If dryRun is set, it only lists them.
func Minimise(w io.Writer, files []File, dryRun bool) error {
	groups := Group(files)
	deleted, verb := 0, "deleted"
	if dryRun {
		verb = "would delete"
	}
	for surplus := range parallel.Each(len(groups), func(i int) []File { return redundantFiles(groups[i]) }) {
		for _, f := range surplus {
			if !dryRun {
				if err := os.Remove(f.Path); err != nil && !errors.Is(err, os.ErrNotExist) { // another process was faster
					return cli.Usage("cannot delete %s: %w", f.Path, safefile.Reason(err))
				}
			}
			deleted++
			fmt.Fprintf(w, "%s %s (%s)\n", verb, f.Path, display.Bucket(f.Entry.Bucket()))
		}
	}
	fmt.Fprintf(w, "%s, %s %d, %d left\n", cli.Plural(len(files), "file"), verb, deleted, len(files)-deleted)
	return nil
}

// redundantFiles returns the files that can be deleted from a bucket, which is sorted by size: all after the
// smallest one that still reproduces. A file stays if it has notes that the smallest lacks, or shows another bug.
func redundantFiles(group []File) []File {
	for i, f := range group[:len(group)-1] {
		if reproduces(f.Entry) {
			return slices.DeleteFunc(slices.Clone(group[i+1:]), func(g File) bool { return addsTo(g.Entry, f.Entry) })
		}
	}
	return nil
}

func reproduces(e *corpusfile.Entry) bool {
	r, err := e.Replay(play.Options{})
	return err == nil && r.Violated && r.Now == e.Bucket()
}

// addsTo reports whether an entry says something that another one of the same bucket does not.
func addsTo(e, other *corpusfile.Entry) bool {
	// A regression test that passes guards against a bug that the other file does not show.
	if e.Version != other.Version || e.IsTest() && !reproduces(e) {
		return true
	}
	if slices.ContainsFunc(e.Notes, func(note string) bool { return !slices.Contains(other.Notes, note) }) {
		return true
	}
	return isAttributable(e) && !slices.Equal(Attribute(e), Attribute(other))
}

// findingKeys returns the Key of each finding in dir. A missing directory has none, and unreadable files are
// skipped.
func findingKeys(dir string) (map[string]bool, error) {
	keys := map[string]bool{}
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		return keys, nil
	}
	paths, err := Find([]string{dir})
	if err != nil {
		return nil, cli.Usage("%w", err)
	}
	for _, path := range paths {
		if e, err := Read(path); err == nil {
			keys[Key(e)] = true
		}
	}
	return keys, nil
}

// Merge copies the saved failures in files to the directory dir, skipping those that are already there. It prints
// each new path and a summary.
func Merge(w io.Writer, dir string, files []File) error {
	present, err := findingKeys(dir)
	if err != nil {
		return err
	}
	// Remove the temporary files that an interrupted save left behind.
	safefile.Sweep(dir, Extension)
	added, known := 0, 0
	for _, f := range files {
		if present[Key(f.Entry)] {
			known++
			continue
		}
		path, fresh, err := Add(dir, strings.TrimSuffix(filepath.Base(f.Path), Extension), f.Entry)
		if err != nil {
			return cli.Usage("%w", err)
		}
		present[Key(f.Entry)] = true
		if !fresh {
			known++
			continue
		}
		added++
		fmt.Fprintf(w, "%s\n", path)
	}
	_, err = fmt.Fprintf(w, "%s, %d added to %s, %d already present\n", cli.Plural(len(files), "file"), added, dir, known)
	return err
}
