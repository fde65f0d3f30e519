package byline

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

// A Saved is a reproducer that was read from a file.
type Saved struct {
	Path string
	Record
	Body string // the text without the record, as Split returns it
}

// Read reads one reproducer. The file may have CRLF line endings or a byte-order mark, or be in UTF-16.
func Read(path string) (Saved, error) {
	text, err := readText(path)
	if err != nil {
		return Saved{}, err
	}
	record, body := Split(text)
	return Saved{Path: path, Record: record, Body: body}, nil
}

func readText(path string) (string, error) {
	text, err := textfile.Read(path, MaxFileSize)
	if err != nil {
		return "", fmt.Errorf("cannot read %s: %w", path, safefile.Reason(err))
	}
	return text, nil
}

// Load reads the reproducers in dir whose names end in extension, sorted by name. It skips directories and the files
// for which IsStray is true. A missing directory has no reproducers. If some files cannot be read, Load returns the
// others together with the error.
func Load(dir, extension string) ([]Saved, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", dir, safefile.Reason(err))
	}
	var all []Saved
	var errs []error
	for _, e := range entries {
		if e.IsDir() || IsStray(e.Name()) || !strings.HasSuffix(e.Name(), extension) {
			continue
		}
		saved, err := Read(filepath.Join(dir, e.Name()))
		if err != nil {
			errs = append(errs, err)
			continue
		}
		all = append(all, saved)
	}
	return all, errors.Join(errs...)
}

// IsStray reports whether a file of this name is one that operating systems, editors, merge tools or people leave
// beside reproducers: .DS_Store, Thumbs.db, a backup, a README.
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

// Accept records in the reproducer at path that the finding with this cause is accepted. The rest of the file stays.
func Accept(path, cause, reason string) error {
	if err := CheckReason(reason); err != nil {
		return err
	}
	text, err := readText(path)
	if err != nil {
		return err
	}
	return safefile.Replace(path, Record{Cause: cause, Accepted: reason}.Insert(text))
}

// ChangeCause records in the reproducer at path that its finding now has another name, as after a function was renamed.
// The acceptance and the rest of the file stay.
func ChangeCause(path, cause string) error {
	text, err := readText(path)
	if err != nil {
		return err
	}
	record, _ := Split(text)
	record.Cause = cause
	return safefile.Replace(path, record.Insert(text))
}

// Refresh replaces the body of a saved reproducer with a better one for the same cause: a smaller one, or one that fits
// the present code. The acceptance and people's notes stay; see KeepNotes for isGenerated.
func Refresh(path, cause, body string, isGenerated func(comment string) bool) error {
	old, err := readText(path)
	if err != nil {
		return err
	}
	record, _ := Split(old)
	if record.Cause != "" && record.Cause != oneLine(cause) {
		return fmt.Errorf("%s is the reproducer of another finding: %s", path, record.Cause)
	}
	record.Cause = cause
	return safefile.Replace(path, record.Insert(KeepNotes(old, body, isGenerated)))
}
