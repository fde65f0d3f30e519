// Package overlay makes ordinary Go programs repeatable. It changes some files of the user's own standard library while
// a program is built (go build -overlay): goroutines take turns that a seed decides, and random numbers and timers
// come from that seed, too. Nothing of Go's installation is written to, and nothing of it is stored with Gyre.
//
// The changes are the table edits and the new files under _std. What they do at run time is told by a Board.
package overlay

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/version"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
)

//go:embed all:_std
var added embed.FS

// Cached writes the overlay to the user's cache, as Write does.
func Cached() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return Write(filepath.Join(cache, "gyre"))
}

// cgo is the variable that says whether the go command may use a C compiler.
const cgo = "CGO_ENABLED"

// Go runs a go command that builds something to be played. It ends when this process does, even if that is killed.
func Go(c *exec.Cmd) error {
	runtime.LockOSThread() // whose end is that of the command
	defer runtime.UnlockOSThread()
	c.Env, c.SysProcAttr = environ(c.Args), mortal()
	return c.Run()
}

// environ returns the environment of such a command. It has no cgo, whose functions the overlay does not change, unless
// the user asks for it, or the flags for the race detector, which needs it.
func environ(flags []string) []string {
	race := slices.ContainsFunc(flags, func(f string) bool { return strings.TrimLeft(f, "-") == "race" })
	switch {
	case race:
		return append(os.Environ(), cgo+"=1")
	case os.Getenv(cgo) == "":
		return append(os.Environ(), cgo+"=0")
	}
	return os.Environ()
}

// Cgo returns a hint for the user if a build may have failed because it had no cgo.
func Cgo(problems string) string {
	if os.Getenv(cgo) != "" || !strings.Contains(problems, "undefined: ") &&
		!strings.Contains(problems, "build constraints exclude all Go files") {
		return ""
	}
	return "\nIf files are behind a build tag, name it with -tags." +
		"\nGyre builds without cgo. If this code needs it, set " + cgo + "=1"
}

// tried are the versions of Go with which programs are known to be played well.
var tried = []string{"go1.26", "go1.27"}

// untried is the environment variable with which newer ones can be tried.
const untried = "GYRE_ANY_GO"

// known returns an error if a version of Go is not among those that were tried.
func known(goVersion string) error {
	name, _, _ := strings.Cut(goVersion, " ") // experiments follow
	if version.IsValid(name) && version.Compare(version.Lang(name), tried[0]) < 0 {
		return fmt.Errorf("Gyre supports %s, but your Go is %s: set GOTOOLCHAIN=%s.0", strings.Join(tried, " or "), name,
			tried[0])
	}
	if slices.Contains(tried, version.Lang(name)) || os.Getenv(untried) != "" {
		return nil
	}
	return fmt.Errorf("Gyre supports %s, but your Go is %s: set GOTOOLCHAIN=%s.0 to use a supported version, or %s=1 to "+
		"try yours", strings.Join(tried, " or "), name, tried[0], untried)
}

// Write puts the changed files into a new folder below dir, unless they are there, and returns the file for the flag
// -overlay of go build and go test.
func Write(dir string) (string, error) {
	out, err := exec.Command("go", "env", "GOROOT", "GOVERSION", "GOOS", "GOARCH", "GOMODCACHE").Output()
	if err != nil {
		return "", fmt.Errorf("go env: %w (is go in the PATH?)", err)
	}
	env := strings.Split(strings.TrimSpace(string(out)), "\n")
	goroot, version := env[0], env[1]
	if err := known(version); err != nil {
		return "", err
	}
	if env[2] != "linux" || env[3] != "amd64" && env[3] != "arm64" {
		return "", fmt.Errorf("real programs can be played on linux/amd64 and linux/arm64, not on %s/%s", env[2], env[3])
	}
	if strings.HasPrefix(goroot, env[4]+string(filepath.Separator)) {
		if goroot, err = besides(dir, goroot); err != nil {
			return "", err
		}
	}
	files, err := changed(goroot)
	if err != nil {
		return "", fmt.Errorf("the standard library of %s is not as expected: %w", version, err)
	}
	sum := sha256.New()
	fmt.Fprintln(sum, goroot, atomics) // the lists name their files
	for _, f := range files {
		fmt.Fprintf(sum, "%s %d %s", f.name, len(f.text), f.text)
	}
	dir = filepath.Join(dir, fmt.Sprintf("%s-%x", version, sum.Sum(nil)[:8]))
	list := filepath.Join(dir, "overlay.json")
	if _, err := os.Stat(list); err == nil {
		return list, nil
	}
	return list, write(dir, goroot, files)
}

// besides makes a link to a Go installation that the go command has downloaded, and returns it: -overlay cannot replace
// files in the module cache, where these are. All later go commands of this process use the link.
func besides(dir, goroot string) (string, error) {
	link := filepath.Join(dir, filepath.Base(goroot))
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	if err := os.Symlink(goroot, link); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	path := filepath.Join(link, "bin") + string(filepath.ListSeparator) + os.Getenv("PATH")
	return link, errors.Join(os.Setenv("GOROOT", link), os.Setenv("GOTOOLCHAIN", "local"), os.Setenv("PATH", path))
}

// A file is a changed or new file of the standard library. Its name is relative to GOROOT/src.
type file struct{ name, text string }

// changed applies the edits and adds the new files.
func changed(goroot string) ([]file, error) {
	var files []file
	var wrong []error
	for _, name := range edited() {
		text, err := os.ReadFile(filepath.Join(goroot, "src", name))
		if err != nil {
			return nil, err
		}
		with, err := apply(name, string(text))
		wrong = append(wrong, err)
		files = append(files, file{name, with})
	}
	err := fs.WalkDir(added, "_std", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := added.ReadFile(name)
		with := strings.Replace(string(text), "GYRE-VERSION", revision(), 1)
		files = append(files, file{strings.TrimPrefix(name, "_std/"), with})
		return err
	})
	return files, errors.Join(append(wrong, err)...)
}

// revision is a hash of all new files. Programs contain it, since they understand only a Gyre with the same files.
var revision = sync.OnceValue(func() string {
	sum := sha256.New()
	_ = fs.WalkDir(added, "_std", func(name string, d fs.DirEntry, err error) error {
		text, _ := added.ReadFile(name)
		sum.Write(text)
		return err
	})
	return fmt.Sprintf("%x", sum.Sum(nil)[:8])
})

// Built checks that a program was built by this version of Gyre.
func Built(program string) error {
	const mark = "gyre: cannot map the wire of version "
	ours, err := contains(program, mark+revision())
	if ours {
		return nil
	}
	other, _ := contains(program, mark)
	switch {
	case err != nil:
		return fmt.Errorf("%w (build it with: gyre build)", err)
	case other:
		return fmt.Errorf("%s was built by another version of Gyre (build it again with: gyre build)", program)
	default:
		return fmt.Errorf("%s would run for real (build it with: gyre build)", program)
	}
}

// contains reports whether some words are in a file. It reads a part at a time: programs are large, and each run looks
// at them.
func contains(file, words string) (bool, error) {
	f, err := os.Open(file)
	if err != nil {
		return false, err
	}
	defer f.Close()
	part := make([]byte, 1<<18)
	for kept := 0; ; {
		read, err := f.Read(part[kept:])
		text := part[:kept+read]
		switch {
		case bytes.Contains(text, []byte(words)):
			return true, nil
		case err == io.EOF:
			return false, nil
		case err != nil:
			return false, err
		}
		kept = copy(part, text[max(0, len(text)-len(words)):])
	}
}

// edited lists the files of the table, each once.
func edited() []string {
	var names []string
	seen := map[string]bool{}
	for _, e := range slices.Concat(edits, touches) {
		if !seen[e.file] {
			seen[e.file] = true
			names = append(names, e.file)
		}
	}
	return names
}

// apply makes all edits of one file.
func apply(name, text string) (string, error) {
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, path.Base(name), text, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	at := map[int]string{} // insertions by offset
	var wrong []error
	for _, e := range slices.Concat(edits, touches) {
		if e.file != name {
			continue
		}
		if offsets := e.places(set, tree, text); len(offsets) == 1 {
			at[offsets[0]] += e.insert + " "
		} else {
			wrong = append(wrong, fmt.Errorf("%s: %s has %d places that begin with %q, not one",
				name, e.within, len(offsets), e.before))
		}
	}
	var b strings.Builder
	for i := 0; i <= len(text); i++ {
		b.WriteString(at[i])
		if i < len(text) {
			b.WriteByte(text[i])
		}
	}
	return b.String(), errors.Join(wrong...)
}

// places returns the offsets at which the edit's statement or field begins.
func (e edit) places(set *token.FileSet, tree *ast.File, text string) []int {
	var found []int
	for _, d := range tree.Decls {
		body := declared(d, e.within)
		if body == nil {
			continue
		}
		if e.before == "" {
			found = append(found, set.Position(body.Pos()).Offset+1)
			continue
		}
		ast.Inspect(body, func(n ast.Node) bool {
			_, statement := n.(ast.Stmt)
			_, field := n.(*ast.Field)
			if !statement && !field {
				return true
			}
			begin := set.Position(n.Pos()).Offset
			line, _, _ := strings.Cut(text[begin:], "\n")
			if words := strings.Join(strings.Fields(line), " ") + " "; strings.HasPrefix(words, e.before+" ") {
				found = append(found, begin)
				return false
			}
			return true
		})
	}
	return found
}

// declared returns the body of a function, method or type, if d declares the one that is named.
func declared(d ast.Decl, name string) ast.Node {
	switch d := d.(type) {
	case *ast.FuncDecl:
		own := d.Name.Name
		if d.Recv != nil {
			t := d.Recv.List[0].Type
			if p, ok := t.(*ast.StarExpr); ok {
				t = p.X
			}
			if id, ok := t.(*ast.Ident); ok {
				own = id.Name + "." + own
			}
		}
		if own == name && d.Body != nil {
			return d.Body
		}
	case *ast.GenDecl:
		for _, s := range d.Specs {
			if t, ok := s.(*ast.TypeSpec); ok && t.Name.Name == name {
				return t.Type
			}
		}
	}
	return nil
}
