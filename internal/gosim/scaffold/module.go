package scaffold

import (
	"go/ast"
	"go/build"
	"go/parser"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A module is the parsed source of a Go module. It has the types of its own packages only, so that reading it needs
// neither its dependencies nor a build.
type module struct {
	dir      string
	files    fs.FS
	path     string
	packages map[string][]*ast.File // by directory, without tests
	hasTests bool
	names    *resolver
}

// readModule parses the files below dir that a build for Linux would use. A file that does not parse is left to the
// compiler to report. Without the path of the module, its packages cannot import each other.
func readModule(dir, modulePath string) *module {
	files := os.DirFS(dir)
	m := &module{dir: dir, files: files, path: modulePath, packages: map[string][]*ast.File{}}
	m.names = newResolver(m)
	linux := build.Default
	linux.GOOS, linux.JoinPath = "linux", path.Join
	linux.OpenFile = func(name string) (io.ReadCloser, error) { return files.Open(name) }
	m.walk(".", func(name string) {
		dir := path.Dir(name)
		if isBuilt, _ := linux.MatchFile(dir, path.Base(name)); !isBuilt || path.Ext(name) != ".go" {
			return
		}
		if strings.HasSuffix(name, "_test.go") {
			m.hasTests = true
			return
		}
		text, _ := fs.ReadFile(files, name)
		f, err := parser.ParseFile(m.names.positions, name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err == nil {
			m.packages[dir] = append(m.packages[dir], f)
		}
	})
	return m
}

// walk calls visit for each regular file at or below root that belongs to the module and is no test data.
func (m *module) walk(root string, visit func(name string)) {
	_ = fs.WalkDir(m.files, root, func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil: // What cannot be read is not proposed.
		case e.Type().IsRegular():
			visit(name)
		case e.IsDir() && name != root && (isOutsideModule(e.Name()+"/") || m.has(name+"/go.mod")):
			return fs.SkipDir
		}
		return nil
	})
}

var isOutsideModule = regexp.MustCompile(`(^|/)(testdata|vendor|node_modules|[._][^/]*)/`).MatchString

func (m *module) has(name string) bool {
	_, err := fs.Stat(m.files, name)
	return err == nil
}

// A command is a main package, together with the packages of the module that it imports.
type command struct {
	dir     string
	files   []*ast.File
	imports []string // from other modules and the standard library
	*resolver
}

// mainPackages returns the directories of the module's programs, in order, as far as a scenario can name them.
func (m *module) mainPackages() (dirs []string) {
	isMain := func(d ast.Decl) bool {
		function, ok := d.(*ast.FuncDecl)
		return ok && function.Name.Name == "main"
	}
	hasMain := func(f *ast.File) bool { return f.Name.Name == "main" && slices.ContainsFunc(f.Decls, isMain) }
	for _, dir := range slices.Sorted(maps.Keys(m.packages)) {
		if isWord(dir) && slices.ContainsFunc(m.packages[dir], hasMain) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

var auxiliaryDir = regexp.MustCompile(`(^|/)(examples?|docs?|tools|hack|scripts|tests?|e2e|gyreclient)(/|$)`)

// commands returns the module's main packages in the order of their directories, without examples and tools.
func (m *module) commands() (commands []*command) {
	for _, dir := range m.mainPackages() {
		if !auxiliaryDir.MatchString(dir) {
			commands = append(commands, m.command(dir))
		}
	}
	return commands
}

func (m *module) command(dir string) *command {
	c := &command{dir: dir, resolver: m.names}
	m.names.check(dir)
	for dirs, i := []string{dir}, 0; i < len(dirs); i++ {
		for _, f := range m.packages[dirs[i]] {
			c.files = append(c.files, f)
			for _, spec := range f.Imports {
				imported, _ := strconv.Unquote(spec.Path.Value)
				below, isOwn := strings.CutPrefix(imported+"/", m.path+"/")
				below = path.Clean(below)
				if !isOwn {
					c.imports = append(c.imports, imported)
				} else if !slices.Contains(dirs, below) {
					dirs = append(dirs, below)
				}
			}
		}
	}
	return c
}

// nodes iterates over the syntax nodes of one type in a command's source.
func nodes[T ast.Node](c *command) func(yield func(T) bool) {
	return func(yield func(T) bool) {
		for _, f := range c.files {
			for n := range ast.Preorder(f) {
				if t, ok := n.(T); ok && !yield(t) {
					return
				}
			}
		}
	}
}

// literals returns the command's literals that match a pattern.
func (c *command) literals(pattern *regexp.Regexp) (texts []string) {
	for literal := range nodes[*ast.BasicLit](c) {
		if text := c.text(literal); pattern.MatchString(text) {
			texts = append(texts, text)
		}
	}
	return texts
}

func (c *command) importsAny(pattern *regexp.Regexp) bool {
	return slices.ContainsFunc(c.imports, pattern.MatchString)
}

// calls reports whether the command calls a function or a method with one of some names.
func (c *command) calls(names ...string) bool {
	for call := range nodes[*ast.CallExpr](c) {
		if slices.Contains(names, lastName(call.Fun)) {
			return true
		}
	}
	return false
}

// lastName returns the name of an identifier, or the last name of a selector, or else "".
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
