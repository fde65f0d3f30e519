// Package corpus finds, reads and writes the files in which failures are saved. Several campaigns may write to one
// directory at the same time, and a killed process leaves no incomplete corpus file.
//
// Package corpusfile defines the format. Gyre ends their names in .trace.
package corpus

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Extension ends the name of a corpus file.
const Extension = ".trace"

// Dir is the default corpus directory of all commands.
const Dir = "corpus"

// Find returns the corpus files in paths. A path is a file, or a directory that is searched recursively. A file that
// several paths lead to is returned once.
func Find(paths []string) ([]string, error) {
	return FindFunc(paths, func(path string) bool { return IsSaved(finding.Inspect(path)) })
}

// IsSaved reports whether a file in a directory is a corpus file, even a damaged one.
func IsSaved(f finding.Listed) bool {
	return f.Is(finding.CorpusFile, strings.HasSuffix(f.Path, Extension))
}

// Is reports whether a file that the user has named is a corpus file, even a damaged one.
func Is(path string) bool {
	kind := finding.ReadHeader(path).Kind
	return kind == finding.CorpusFile || kind == finding.NoKind && strings.HasSuffix(path, Extension)
}

// FindFunc is like Find, but takes from directories the files that keep accepts.
func FindFunc(paths []string, keep func(path string) bool) ([]string, error) {
	var found []string
	for _, path := range paths {
		if path == textfile.StandardInput {
			found = append(found, path)
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			return nil, fmt.Errorf("corpus %s: %w (give a corpus file or a directory of them)", path, safefile.Bare(err))
		}
		if !info.IsDir() {
			found = append(found, path)
			continue
		}
		err = filepath.WalkDir(path, func(name string, d fs.DirEntry, err error) error {
			if err != nil {
				return fmt.Errorf("corpus %s: %w", name, safefile.Reason(err))
			}
			if isFile(name, d) && keep(name) {
				found = append(found, name)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}

	var unique []string
	seen := map[string]bool{}
	resolvedDirs := map[string]string{}
	for _, f := range found {
		if resolved := realPath(f, resolvedDirs); !seen[resolved] {
			seen[resolved] = true
			unique = append(unique, f)
		}
	}
	return unique, nil
}

// realPath returns the absolute path of a file with symbolic links resolved, so that two paths to one file compare
// equal. Otherwise a command that deletes duplicates would delete the only copy. dirs caches resolved directories.
func realPath(path string, dirs map[string]string) string {
	dir := filepath.Dir(path)
	if _, ok := dirs[dir]; !ok {
		real, err := filepath.EvalSymlinks(dir)
		if err == nil {
			real, err = filepath.Abs(real)
		}
		if err != nil {
			real = dir
		}
		dirs[dir] = real
	}
	path = filepath.Join(dirs[dir], filepath.Base(path))
	if info, err := os.Lstat(path); err == nil && info.Mode()&fs.ModeSymlink != 0 {
		if real, err := filepath.EvalSymlinks(path); err == nil {
			return real
		}
	}
	return path
}

// isFile reports whether a directory entry is a regular file or a link to one. A broken link counts as a file, so
// that reading it reports the error.
func isFile(name string, d fs.DirEntry) bool {
	if d.Type()&fs.ModeSymlink == 0 {
		return d.Type().IsRegular()
	}
	info, err := os.Stat(name)
	return err != nil || info.Mode().IsRegular()
}

// Read reads a corpus file.
func Read(path string) (*corpusfile.Entry, error) {
	text, err := Text(path)
	if err != nil {
		return nil, err
	}
	return Parse(path, text)
}

// Parse parses the text of the corpus file at path. Unlike corpusfile.Parse, it rejects a merge conflict or a damaged
// record, which could pass for notes.
func Parse(path, text string) (*corpusfile.Entry, error) {
	if path == textfile.StandardInput {
		path = "stdin"
	}
	text = textfile.PlainOutsideQuotes(text)
	if _, _, err := finding.Split(text); err != nil {
		return nil, fmt.Errorf("%s:%w", path, err)
	}
	return corpusfile.Parse(path, text)
}

// ReadAll reads the corpus files in paths, as Find lists them. The error names every file that cannot be read.
func ReadAll(paths []string) (files []File, err error) {
	found, err := Find(paths)
	for _, path := range found {
		e, readErr := Read(path)
		if readErr == nil {
			files = append(files, File{Path: path, Entry: e, Origin: parseOrigin(e.Found)})
		}
		err = errors.Join(err, readErr)
	}
	return files, err
}

// Text returns the contents of a file. It rejects a file that exceeds the size limit of a scenario.
func Text(path string) (string, error) {
	text, err := textfile.Read(path, plan.TextMax)
	switch {
	case errors.Is(err, textfile.ErrFolder):
		return "", fmt.Errorf("%s: %w (give a file in it)", path, err)
	case errors.Is(err, textfile.LongError{Most: plan.TextMax}):
		return "", fmt.Errorf("%s: it %w: Gyre writes no file that long (move it away)", path, err)
	case err != nil:
		return "", fmt.Errorf("%s: %w", path, safefile.Reason(err))
	}
	return text, nil
}

// Add writes an entry to dir, which it creates if needed. If a file with that name already holds the same finding, Add
// writes nothing and fresh is false. If another finding has the name, Add appends a hash of this one, so it tries only
// a few names however large the corpus is. Several processes may add to one directory.
func Add(dir, name string, e *corpusfile.Entry) (path string, fresh bool, err error) {
	return addWithReader(dir, name, e, Read)
}

// addWithReader saves entry e in dir without overwriting anything, and returns the path and whether the file is
// new. It tries name, then name-HASH, then name-HASH-2 and so on, until it either creates a file or finds the same
// finding already saved. read loads an existing file; tests replace it to count calls.
func addWithReader(
	dir, name string, e *corpusfile.Entry, read func(string) (*corpusfile.Entry, error),
) (string, bool, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", false, fmt.Errorf("corpus %s: cannot create the directory: %w", dir, safefile.Reason(err))
	}
	text := e.String()
	hashedName := HashedName(name, e)
	holdsEntry := func(name string) bool {
		there, err := read(filepath.Join(dir, name+Extension))
		return err == nil && Key(there) == Key(e)
	}
	if holdsEntry(hashedName) { // an earlier save may have found the plain name taken, and it may be free by now
		return filepath.Join(dir, hashedName+Extension), false, nil
	}
	for attempt := 0; ; attempt++ {
		candidate := candidateName(name, hashedName, attempt)
		path := filepath.Join(dir, candidate+Extension)
		err := safefile.Create(path, text)
		switch {
		case err == nil:
			return path, true, nil
		case !errors.Is(err, fs.ErrExist):
			return "", false, fmt.Errorf("corpus %s: cannot write %s: %w", dir, filepath.Base(path), safefile.Reason(err))
		case holdsEntry(candidate):
			return path, false, nil
		}
	}
}

// HashedName returns the name for the file of e if another finding has the plain name. Neither has an extension.
func HashedName(plain string, e *corpusfile.Entry) string {
	return fmt.Sprintf("%s-%016x", plain, sim.HashString(Key(e)))
}

// candidateName returns the file name for an attempt to save an entry, counting from 0: plain, then hashed, and then
// hashed-2 and so on. Those last are needed only if a file was changed by hand, or if two hashes are equal.
func candidateName(plain, hashed string, attempt int) string {
	switch attempt {
	case 0:
		return plain
	case 1:
		return hashed
	default:
		return fmt.Sprintf("%s-%d", hashed, attempt)
	}
}

// Key identifies a finding: two entries with the same scenario, violation and digest have the same key.
func Key(e *corpusfile.Entry) string {
	key := fmt.Sprintf("%s %016x\n%s", e.Bucket(), e.Digest, e.Plan)
	if e.IsTest() {
		return "test " + e.Limits + "\n" + key
	}
	return key
}

// File is a corpus file that was read.
type File struct {
	Path   string
	Entry  *corpusfile.Entry
	Origin *Origin // nil unless the search of a campaign has saved it
}

// Smaller orders the files of one bucket: first by the number of directives, then by the length of the plan, then by
// name.
func Smaller(f, g File) int {
	directives, bytes := f.Entry.Size()
	d, b := g.Entry.Size()
	return cmp.Or(cmp.Compare(directives, d), cmp.Compare(bytes, b), strings.Compare(f.Path, g.Path))
}

// Group groups saved failures by bucket (kind of failure). The groups are ordered by the bucket's text, and each
// has its smallest file first.
func Group(files []File) [][]File {
	byBucket := map[verdict.Bucket][]File{}
	for _, f := range files {
		byBucket[f.Entry.Bucket()] = append(byBucket[f.Entry.Bucket()], f)
	}
	groups := slices.Collect(maps.Values(byBucket))
	for _, g := range groups {
		slices.SortFunc(g, Smaller)
	}
	slices.SortFunc(groups, func(a, b []File) int {
		return strings.Compare(a[0].Entry.Bucket().String(), b[0].Entry.Bucket().String())
	})
	return groups
}

// TestName returns the name of the subtest of TestCorpus that replays the file at path.
func TestName(path string) string { return strings.TrimSuffix(filepath.Base(path), Extension) }

// TestCommand returns the command that replays a file of the repository's corpus under go test.
func TestCommand(path string) string {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(TestName(path)), `\.`, ".") // A dot matches itself, too.
	return "go test ./" + Dir + " -run " + cli.Quote("/"+pattern+"$")
}
