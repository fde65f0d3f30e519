package finding

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// MaxFileSize is the size of the largest reproducer that is read, in bytes.
const MaxFileSize = 16 << 20

// A Source is a file with a reproducer, and what its location says about it.
type Source struct {
	Path    string
	Package string // see Occurrence.Package
	// Known, unless it is empty, is why the finding counts as known without an acceptance, as in a directory of --known.
	Known    string
	ReadOnly bool // Gyre must not change the file
	// Unreported makes the finding count as new although it has this file, as when a resumed campaign saved it itself.
	Unreported bool
	// Untracked means that git does not have the file. It is no regression test yet, so the base can excuse its finding.
	Untracked bool
}

// A Saved is a reproducer that was read from a file.
type Saved struct {
	Source
	Record
	Text string // all of the file
	Body string // the text without the record, as Split returns it
}

// Read reads one reproducer. The file may have CRLF line endings or a byte-order mark, or be in UTF-16. It is an error
// if the record is damaged, or if nothing but comments comes with it.
func Read(path string) (Saved, error) {
	s := Saved{Source: Source{Path: path}}
	var err error
	if s.Text, err = readText(path); err != nil {
		return s, err
	}
	if s.Record, s.Body, err = Split(s.Text); err != nil {
		return s, fmt.Errorf("%s:%w", path, err)
	}
	hasContent := func(line string) bool { return strings.TrimSpace(line) != "" && !isComment(line) }
	if !slices.ContainsFunc(splitLines(s.Body), hasContent) {
		return s, fmt.Errorf("%s has nothing to replay: restore the file, or remove it", path)
	}
	return s, nil
}

func readText(path string) (string, error) {
	text, err := textfile.Read(path, MaxFileSize)
	if err != nil {
		return "", fmt.Errorf("cannot read %s: %w", path, safefile.Reason(err))
	}
	return text, nil
}

// Files returns the sorted paths of the saved files in dir, whatever their kind, and of the other files whose names end
// in extension, unless IsStray is true for them. A missing directory has no files.
func Files(dir, extension string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", dir, safefile.Reason(err))
	}
	for _, e := range entries {
		f := Inspect(filepath.Join(dir, e.Name()))
		if !e.IsDir() && f.Is(f.Kind, strings.HasSuffix(e.Name(), extension)) {
			paths = append(paths, f.Path)
		}
	}
	return paths, nil
}

// IsStray reports whether a file of this name is one that operating systems, editors, merge tools or people leave
// beside reproducers: .DS_Store, Thumbs.db, a backup, a README. Ask only about a file that has no header.
func IsStray(name string) bool {
	name = strings.ToLower(name)
	hidden := strings.HasPrefix(name, ".")
	backup := strings.HasSuffix(name, "~") || strings.HasPrefix(name, "#") ||
		slices.Contains([]string{".bak", ".orig", ".rej", ".swp"}, filepath.Ext(name))
	documentation := strings.HasPrefix(name, "readme") || filepath.Ext(name) == ".md"
	windowsMetadata := name == "thumbs.db" || name == "desktop.ini" || strings.HasSuffix(name, ":zone.identifier")
	return hidden || backup || documentation || windowsMetadata
}

// Save writes a new reproducer, creating its directory if necessary, and returns its path. It never overwrites a file:
// if name.txt exists with another text, it tries name-2.txt, name-3.txt and so on. If one of these has the same text
// already, that file is the result. After an error the caller must print the text, so that the finding is not lost.
func Save(path, text string) (string, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return "", fmt.Errorf("cannot write %s: %w", path, safefile.Reason(err))
	}
	extension := filepath.Ext(path)
	candidate := path
	for n := 2; ; n++ {
		err := safefile.Create(candidate, text)
		if err == nil {
			return candidate, nil
		}
		if !errors.Is(err, fs.ErrExist) {
			return "", fmt.Errorf("cannot write %s: %w", candidate, safefile.Reason(err))
		}
		if hasText(candidate, text) {
			return candidate, nil
		}
		candidate = fmt.Sprintf("%s-%d%s", strings.TrimSuffix(path, extension), n, extension)
	}
}

// hasText reports whether path is a regular file with exactly the given text.
func hasText(path, text string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() != int64(len(text)) {
		return false
	}
	data, err := os.ReadFile(path)
	return err == nil && string(data) == text
}

// updateRecord lets change edit the record of the reproducer at path, and returns the result. The rest of the file
// stays.
func updateRecord(path string, change func(*Record)) (Record, error) {
	s, err := Read(path)
	if err != nil {
		return Record{}, err
	}
	change(&s.Record)
	return s.Record, safefile.Replace(path, s.Insert(s.Text))
}

// SameFile reports whether two paths name one file, which must exist.
func SameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}
