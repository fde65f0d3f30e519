package stamp

import (
	"debug/buildinfo"
	"encoding/json"
	"errors"
	"go/build"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/overlay"
)

// ErrMissing means that an executable has no stamp.
var ErrMissing = errors.New("it has no record of its source")

// Changed returns the path of a source file that has been edited, added or removed since an executable was built, or
// "" if there is none. A module that is not found counts as unchanged. It needs no go command.
func Changed(executable string) (file string, err error) {
	s, err := read(executable)
	if err != nil {
		return "", err
	}
	info, err := buildinfo.ReadFile(executable)
	if err != nil {
		return "", err
	}
	for i, m := range s.Modules {
		dir := s.locate(m, executable)
		if i == 0 && (dir == "" || !hasGoFiles(filepath.Join(dir, m.Packages[0].Dir))) {
			return "", nil // Nobody could build it again.
		}
		if dir == "" {
			continue
		}
		if name := m.changedIn(dir, s.context(info)); name != "" {
			return filepath.Join(dir, name), nil
		}
	}
	return "", nil
}

// read returns the stamp of an executable.
func read(executable string) (*stamp, error) {
	text, _, err := readText(executable)
	if err != nil {
		return nil, err
	}
	s := &stamp{}
	if json.Unmarshal(text, s) != nil {
		return nil, ErrMissing
	}
	return s, nil
}

// SourceDir returns the directory of the main package with which Changed compares an executable, or "" if there is
// none. Without a stamp, it is that of MainFile.
func SourceDir(executable string) string {
	switch s, err := read(executable); {
	case err != nil && HasSourceNearby(executable):
		return filepath.Dir(MainFile(executable))
	case err == nil && len(s.Modules) > 0:
		if dir := s.locate(s.Modules[0], executable); dir != "" {
			return filepath.Join(dir, s.Modules[0].Packages[0].Dir)
		}
	}
	return ""
}

// HasSourceNearby reports whether the file of a program's function main exists, outside the module cache. It needs no
// stamp.
func HasSourceNearby(executable string) bool {
	file := MainFile(executable)
	_, err := os.Stat(file)
	return err == nil && filepath.IsAbs(file) && !strings.Contains(file, "@v")
}

// MainFile returns the file of a program's function main as the compiler has recorded it, or "".
func MainFile(executable string) string {
	table, err := overlay.Symbols(executable)
	if err != nil || table.LookupFunc("main.main") == nil {
		return ""
	}
	file, _, _ := table.PCToLine(table.LookupFunc("main.main").Entry)
	return file
}

var modulePath = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`)

// locate returns the directory in which m is today, or "". A project may have been copied together with its executable,
// and then the copy counts. An executable that has got another name has been taken out of its project.
func (s *stamp) locate(m *module, executable string) string {
	if dir, err := realDir(executable); err == nil {
		real, _ := filepath.EvalSymlinks(executable)
		dir = filepath.Join(dir, m.Relative)
		if m.isIn(dir) && (m.Dir == "" || m.Path != "" && filepath.Base(real) == s.Name) {
			return dir
		}
	}
	marker := m.Dir
	if m.Path != "" {
		marker = filepath.Join(m.Dir, "go.mod")
	}
	if _, err := os.Stat(marker); err != nil {
		return ""
	}
	return m.Dir
}

// isIn reports whether dir has a module with the path of m or, for files outside any module, all of their names.
func (m *module) isIn(dir string) bool {
	if m.Path != "" {
		text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
		path := modulePath.FindSubmatch(text)
		return path != nil && string(path[1]) == m.Path
	}
	for name := range m.Files {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			return false
		}
	}
	return true
}

// realDir returns the absolute path of the directory that has a file, without symbolic links.
func realDir(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	return filepath.Dir(path), err
}

func hasGoFiles(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return strings.HasSuffix(e.Name(), ".go") && !strings.HasSuffix(e.Name(), "_test.go")
	})
}

// changedIn returns the name of a file in which dir differs from m, or "".
func (m *module) changedIn(dir string, context *build.Context) string {
	for _, name := range slices.Sorted(maps.Keys(m.Files)) {
		if hash, err := hashFile(filepath.Join(dir, name)); hash != m.Files[name] || err != nil {
			return name
		}
	}
	for _, name := range m.scan(dir, context) {
		if m.Files[name] == "" {
			return name
		}
	}
	return ""
}

// context returns the settings with which gyre build would build the executable of info again. It turns cgo on as soon
// as the source has a file that needs that.
func (s *stamp) context(info *buildinfo.BuildInfo) *build.Context {
	context := build.Default
	context.GOOS, context.GOARCH = setting(info, "GOOS"), setting(info, "GOARCH")
	context.CgoEnabled = setting(info, "CGO_ENABLED") == "1" || !s.NoCgo
	context.BuildTags = strings.Split(setting(info, "-tags"), ",")
	return &context
}

// scan returns the files in dir that the packages of m would have in a build.
func (m *module) scan(dir string, context *build.Context) (names []string) {
	for _, p := range m.Packages {
		files := embedded(filepath.Join(dir, p.Dir), p.Embeds)
		if !p.IsFiles {
			found, _ := context.ImportDir(filepath.Join(dir, p.Dir), 0) // It lists a file with errors, too.
			files = slices.Concat(files, found.GoFiles, found.CgoFiles, found.SFiles, found.SysoFiles)
			if len(found.CgoFiles) > 0 {
				files = slices.Concat(files, found.CFiles, found.CXXFiles)
			}
		}
		for _, file := range files {
			names = append(names, filepath.Join(p.Dir, file))
		}
	}
	return names
}

// embedded returns the files below dir that patterns of go:embed match.
func embedded(dir string, patterns []string) (names []string) {
	tree := os.DirFS(dir)
	for _, pattern := range patterns {
		pattern, all := strings.CutPrefix(pattern, "all:")
		matches, _ := fs.Glob(tree, pattern) // The go command has accepted the pattern.
		for _, match := range matches {
			_ = fs.WalkDir(tree, match, func(name string, e fs.DirEntry, err error) error {
				isHidden := err == nil && name != match && !all && strings.ContainsAny(e.Name()[:1], "._")
				switch {
				case err != nil:
				case isHidden && e.IsDir():
					return fs.SkipDir
				case !isHidden && e.Type().IsRegular():
					names = append(names, name)
				}
				return nil
			})
		}
	}
	return names
}

func setting(info *buildinfo.BuildInfo, key string) string {
	for _, s := range info.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}
