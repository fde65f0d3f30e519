package checkout

import (
	"bytes"
	"cmp"
	"errors"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gyre"
)

// modelRoots has the directories whose packages decide what a run does, where the search injects faults, and which
// properties a run violates. The model consists of the packages below them, and of all that those import.
var modelRoots = []string{"sim", "model", "checker", "scenarios", "internal/zitibase/survey"}

// A model has the text of each file of the model, by its name.
type model map[string][]byte

// importPrefix begins the import path of each package below the root, whatever address the module has.
var importPrefix = strings.TrimSuffix(reflect.TypeFor[model]().PkgPath(), "internal/ziti/campaign/checkout")

// builtDirs returns the directories of the model that this program was built from.
var builtDirs = sync.OnceValue(func() map[string]bool {
	built, _ := readModel(gyre.ModelSource) // Embedded files can be read.
	dirs := map[string]bool{}
	for name := range built {
		dirs[path.Dir(name)] = true
	}
	return dirs
})

// IsModel reports whether a file is compiled into the model. Its name has slashes, and is relative to the root.
func IsModel(name string) bool {
	return isCompiled(name) && (isBelowRoot(name) || builtDirs()[path.Dir(name)])
}

func isBelowRoot(name string) bool {
	return slices.ContainsFunc(modelRoots, func(root string) bool { return strings.HasPrefix(name, root+"/") })
}

// isCompiled reports whether go build takes a file for a part of its package.
func isCompiled(name string) bool {
	isIgnored := strings.Contains(name, "/.") || strings.Contains(name, "/_") || strings.Contains(name, "/testdata/")
	return path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") && !isIgnored
}

// Differences returns the sorted names of the files in which the models of two trees differ.
func Differences(a, b fs.FS) (names []string, err error) {
	first, firstErr := readModel(a)
	second, secondErr := readModel(b)
	for name, text := range first {
		if other, ok := second[name]; !ok || !isSameText(text, other) {
			names = append(names, name)
		}
		delete(second, name)
	}
	names = slices.AppendSeq(names, maps.Keys(second))
	slices.Sort(names)
	return names, cmp.Or(firstErr, secondErr)
}

// isSameText reports whether two files are equal but for the carriage returns of a checkout on Windows.
func isSameText(a, b []byte) bool {
	cr := []byte("\r")
	return bytes.Equal(a, b) || bytes.Equal(bytes.ReplaceAll(a, cr, nil), bytes.ReplaceAll(b, cr, nil))
}

// readModel reads the packages below modelRoots, and follows their imports within the tree.
func readModel(tree fs.FS) (model, error) {
	m, dirs := model{}, slices.Clone(modelRoots)
	add := func(dir string) {
		if !slices.Contains(dirs, dir) {
			dirs = append(dirs, dir)
		}
	}
	for i := 0; i < len(dirs); i++ {
		entries, err := fs.ReadDir(tree, dirs[i])
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // A missing package shows as a difference.
			return m, err
		}
		for _, entry := range entries {
			switch name := path.Join(dirs[i], entry.Name()); {
			case entry.IsDir() && isBelowRoot(name) && entry.Name() != "testdata":
				add(name)
			case !entry.IsDir() && isCompiled(name):
				if m[name], err = fs.ReadFile(tree, name); err != nil {
					return m, err
				}
				for _, dir := range importedDirs(m[name]) {
					add(dir)
				}
			}
		}
	}
	return m, nil
}

// importedDirs returns the directories of the packages of Gyre that a Go file imports.
func importedDirs(text []byte) (dirs []string) {
	// The build reports a syntax error, and the file differs from any that has been built.
	file, _ := parser.ParseFile(token.NewFileSet(), "", text, parser.ImportsOnly|parser.SkipObjectResolution)
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		if dir, ok := strings.CutPrefix(imported, importPrefix); ok {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
