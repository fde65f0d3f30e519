// Package overlay makes ordinary Go programs deterministic. It patches the runtime and parts of the standard
// library of the user's own toolchain at build time, with go build -overlay. In the patched runtime a seed decides
// the interleaving of goroutines and all random numbers, and time and the network are simulated. The Go
// installation is not modified, and Gyre contains no copy of its files.
//
// The patch consists of the insertions in edits.go and points.go, and the new files under _std. The rest is the
// driver's side of the patched runtime: the shared memory that configures a run and records its schedule, and the
// Wire to a simulator. See docs/design/runtime.md.
package overlay

import (
	"bytes"
	"cmp"
	"context"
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
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/install"
)

//go:embed all:_std
var stdFiles embed.FS

// Cached writes the overlay to the user's cache, as Write does.
func Cached() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return Write(filepath.Join(cache, "gyre"))
}

// cgo is the environment variable that allows the go command to use a C compiler.
const cgo = "CGO_ENABLED"

// Command returns a go command in dir, with the environment for a build with the overlay.
func Command(ctx context.Context, dir string, args ...string) gocmd.Cmd {
	return gocmd.New(ctx, dir, args...).With(cgoSetting(args))
}

// Go runs a Command and returns its standard output. An error has its standard error, and perhaps a CgoHint.
func Go(ctx context.Context, dir string, args ...string) ([]byte, error) {
	return Output(Command(ctx, dir, args...))
}

// Output is like Go for any go command.
func Output(c gocmd.Cmd) ([]byte, error) {
	// Less garbage collection saves the go command and its tools a sixth of their time.
	out, err := c.WithDefaults("GOGC=300").Output()
	if err == nil {
		return out, nil
	}
	return nil, fmt.Errorf("%w%s", err, HintFor(c, err.Error()))
}

// HintFor is CgoHint for the output of c. It does not advise turning cgo on if c has it on.
func HintFor(c gocmd.Cmd, problems string) string {
	if !slices.Contains(c.Environ(), cgo+"=0") {
		return strings.TrimSuffix(CgoHint(problems), enableCgo)
	}
	return CgoHint(problems)
}

// cgoSetting returns the variable CGO_ENABLED for a go command with the given flags. It turns cgo off, because the
// overlay cannot make C code deterministic, unless the user has set it or the race detector needs it.
func cgoSetting(flags []string) string {
	if slices.ContainsFunc(flags, func(f string) bool { return strings.TrimLeft(f, "-") == "race" }) {
		return cgo + "=1"
	}
	return cgo + "=" + cmp.Or(os.Getenv(cgo), "0")
}

// OverridesCgo reports whether a Command with these flags turns cgo off although the user has not asked for that.
func OverridesCgo(flags []string) bool { return os.Getenv(cgo) == "" && cgoSetting(flags) == cgo+"=0" }

// HasRaceDetector reports whether the go command can build with -race, which takes a C compiler.
func HasRaceDetector() bool {
	env, _ := gocmd.Env("", cgo, "CC") // If go does not work, the build reports that.
	_, err := exec.LookPath(append(gocmd.Split(env["CC"]), "")[0])
	return env[cgo] == "1" && err == nil
}

var lacksCCompiler = regexp.MustCompile(`C compiler ".*" not found|running \S*(cc|clang) failed: exec: |` +
	`fatal error: '?(stdlib|stdio|errno|stddef|pthread)\.h`)

// CgoHint returns advice for the user if the compiler's output suggests that a build failed for lack of cgo, of
// a C compiler or of a build tag, and "" otherwise.
func CgoHint(problems string) string {
	if lacksCCompiler.MatchString(problems) {
		return "\n-race and cgo need a C compiler and the C library's headers. To install them:" + install.CCompiler.Advice()
	}
	if os.Getenv(cgo) != "" || !strings.Contains(problems, "undefined: ") &&
		!strings.Contains(problems, "build constraints exclude all Go files") {
		return ""
	}
	return "\nIf files are behind a build tag, name it with -tags." + enableCgo
}

const enableCgo = "\nGyre builds without cgo. If this code needs it, set " + cgo + "=1"

// supportedVersions are the Go releases with which the overlay has been tested, oldest first.
var supportedVersions = []string{"go1.27"}

// supportedPlatforms are those for which the overlay builds. For windows/arm64 the compiler cannot instrument memory
// accesses.
var supportedPlatforms = []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64"}

// anyVersionEnv is the environment variable that allows newer releases too.
const anyVersionEnv = "GYRE_ANY_GO"

// checkGoVersion returns an error unless goVersion is supported, or is newer and the user has opted in with
// GYRE_ANY_GO.
func checkGoVersion(goVersion string) error {
	name, _, _ := strings.Cut(goVersion, " ") // experiments follow
	isOlder := version.IsValid(name) && version.Compare(version.Lang(name), supportedVersions[0]) < 0
	if slices.Contains(supportedVersions, version.Lang(name)) || !isOlder && os.Getenv(anyVersionEnv) != "" {
		return nil
	}
	text := fmt.Sprintf("Gyre supports %s, but your Go is %s.\n"+
		"Set GOTOOLCHAIN=%s.0, and the go command downloads that version.\n"+
		"Or install one from https://go.dev/dl; in a container, use golang:%s.",
		strings.Join(supportedVersions, " or "), name, supportedVersions[0], strings.TrimPrefix(supportedVersions[0], "go"))
	if !isOlder {
		text += "\nTo try your version, set " + anyVersionEnv + "=1."
	}
	return errors.New(text)
}

// Write patches the standard library of the go command in the PATH and returns the file to pass to its -overlay
// flag. The patched files go into a directory below dir that is named by a hash of their sources, so an existing one is
// reused. It fails if the Go version or platform is unsupported, or if an edit does not apply.
func Write(dir string) (string, error) {
	env, err := gocmd.Env("", "GOROOT", "GOVERSION", "GOOS", "GOARCH", "GOMODCACHE")
	if err != nil {
		return "", err
	}
	goroot, version, goos := env["GOROOT"], env["GOVERSION"], env["GOOS"]
	if err := checkGoVersion(version); err != nil {
		return "", err
	}
	if platform := goos + "/" + env["GOARCH"]; !slices.Contains(supportedPlatforms, platform) {
		return "", fmt.Errorf("Gyre supports %s, but not %s", strings.Join(supportedPlatforms, ", "), platform)
	}
	// The go command refuses to overlay files in the module cache, where downloaded toolchains are.
	if strings.HasPrefix(goroot, env["GOMODCACHE"]+string(filepath.Separator)) {
		if goroot, err = linkToolchain(dir, goroot); err != nil {
			return "", err
		}
	}
	// If the overlay file exists, its directory is complete.
	dir = filepath.Join(dir, fmt.Sprintf("%s-%x", version, fingerprint(goroot, goos)))
	list := filepath.Join(dir, "overlay.json")
	if _, err := os.Stat(list); err == nil {
		return list, nil
	}
	files, err := patchedFiles(goroot, goos)
	if err != nil {
		return "", fmt.Errorf("the standard library of %s is not as expected: %w", version, err)
	}
	bindToGOROOT(files, goroot)
	return list, writeOverlay(dir, goroot, files)
}

// fingerprint returns a hash of all that the overlay is made from, which takes a tenth of the time of making it. It
// leaves errors to patchedFiles.
func fingerprint(goroot, goos string) []byte {
	const format = 1 // It must grow whenever the same tables and files give another overlay.
	sum, all := sha256.New(), editsFor(goos)
	fmt.Fprintf(sum, "%d %q %q %q %q\n", format, goroot, atomicFiles, all, renamings)
	add := func(files fs.FS, name string) {
		text, _ := fs.ReadFile(files, name)
		fmt.Fprintln(sum, name, len(text))
		sum.Write(text)
	}
	for _, name := range changedFiles(all) {
		add(os.DirFS(filepath.Join(goroot, "src")), name)
	}
	_ = fs.WalkDir(stdFiles, "_std", func(name string, _ fs.DirEntry, _ error) error {
		add(stdFiles, name)
		return nil
	})
	return sum.Sum(nil)[:8]
}

// bindToGOROOT ends each file with a comment that names goroot, so that Go's build cache keeps the patched packages of
// two installations apart. The cache assumes that a compiled package of the standard library does not contain its
// directory, but the positions in an overlaid file do. Stacks with frames from two directories could not be told apart
// from the user's code.
func bindToGOROOT(files []file, goroot string) {
	for i := range files {
		files[i].text += fmt.Sprintf("\n// GOROOT: %q\n", goroot)
	}
}

// linkToolchain creates a symbolic link in dir to a toolchain in the module cache and returns it, because -overlay
// refuses to replace files in that cache. It changes this process's environment so that all later go commands use
// the link.
func linkToolchain(dir, goroot string) (string, error) {
	// The name depends on the target, so that a link is never left pointing to a module cache that has moved.
	target := sha256.Sum256([]byte(goroot))
	link := filepath.Join(dir, fmt.Sprintf("%s-%x", filepath.Base(goroot), target[:4]))
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	if err := os.Symlink(goroot, link); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("Gyre needs a symbolic link to a downloaded Go (or install that version): %w", err)
	}
	path := filepath.Join(link, "bin") + string(filepath.ListSeparator) + os.Getenv("PATH")
	return link, errors.Join(os.Setenv("GOROOT", link), os.Setenv("GOTOOLCHAIN", "local"), os.Setenv("PATH", path))
}

// A file is a changed or new file of the standard library. Its name is relative to GOROOT/src.
type file struct{ name, text string }

// patchedFiles returns the files of goroot with the edits for goos applied, followed by the new files from _std with
// the revision filled in. The error lists every edit that does not apply.
//
// The directory _std is embedded in this package. The revision is a hash by which CheckBinary recognises programs
// built with it.
func patchedFiles(goroot, goos string) ([]file, error) {
	var files []file
	var errs []error
	all := editsFor(goos)
	for _, name := range changedFiles(all) {
		text, err := os.ReadFile(filepath.Join(goroot, "src", name))
		if err != nil {
			return nil, err
		}
		patched, renameErr := applyRenamings(name, string(text))
		if path.Ext(name) == ".go" {
			patched, err = applyEdits(all, name, patched)
		}
		files, errs = append(files, file{name, patched}), append(errs, renameErr, err)
	}
	err := fs.WalkDir(stdFiles, "_std", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := stdFiles.ReadFile(name)
		patched := strings.Replace(string(text), "GYRE-VERSION", Revision(), 1)
		files = append(files, file{strings.TrimPrefix(name, "_std/"), patched})
		return err
	})
	return files, errors.Join(append(errs, err)...)
}

// CheckBinary returns an error unless program was built with this revision of the overlay. It searches the binary
// for an error message of the patched runtime that contains the revision.
func CheckBinary(program string) error {
	const mark = "gyre: cannot map the wire of version "
	ours, err := fileContains(program, mark+Revision())
	if ours {
		return nil
	}
	other, _ := fileContains(program, mark)
	switch {
	case err != nil:
		return fmt.Errorf("%w (build it with: gyre build)", err)
	case other:
		return fmt.Errorf("%s was built by another version of Gyre (build it again with: gyre build)", program)
	default:
		return fmt.Errorf("%s would run for real (build it with: gyre build)", program)
	}
}

// fileContains reports whether needle occurs in a file. It reads overlapping chunks, because binaries are large
// and are checked before each run.
func fileContains(file, needle string) (bool, error) {
	f, err := os.Open(file)
	if err != nil {
		return false, err
	}
	defer f.Close()
	chunk := make([]byte, 1<<18)
	for kept := 0; ; {
		read, err := f.Read(chunk[kept:])
		text := chunk[:kept+read]
		switch {
		case bytes.Contains(text, []byte(needle)):
			return true, nil
		case err == io.EOF:
			return false, nil
		case err != nil:
			return false, err
		}
		// Keep the end of this chunk, in case needle straddles two chunks.
		kept = copy(chunk, text[max(0, len(text)-len(needle)):])
	}
}

// applyEdits returns text, the source of the named standard library file, with its edits inserted. Edits at the
// same position keep the order of the table. An edit that does not match exactly once is an error.
func applyEdits(all []edit, name, text string) (string, error) {
	fileSet := token.NewFileSet()
	tree, err := parser.ParseFile(fileSet, path.Base(name), text, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	insertions := map[int]string{} // insertions by offset
	var errs []error
	for _, e := range all {
		if e.file != name {
			continue
		}
		if offsets := e.findOffsets(fileSet, tree, text); len(offsets) == 1 {
			insertions[offsets[0]] += e.insert + " "
		} else {
			errs = append(errs, fmt.Errorf("%s: %s has %d places that begin with %q, not one",
				name, e.within, len(offsets), e.before))
		}
	}
	var b strings.Builder
	for i := 0; i <= len(text); i++ {
		b.WriteString(insertions[i])
		if i < len(text) {
			b.WriteByte(text[i])
		}
	}
	return b.String(), errors.Join(errs...)
}

// findOffsets returns the byte offsets in text, a Go file that was parsed into tree, at which the edit e could insert
// its code. It searches the function or type named e.within for statements and fields whose first line begins with the
// words of e.before. An empty e.before stands for the start of the body.
func (e edit) findOffsets(set *token.FileSet, tree *ast.File, text string) []int {
	var found []int
	for _, d := range tree.Decls {
		body := declaredBody(d, e.within)
		if body == nil {
			continue
		}
		if e.before == "" {
			found = append(found, set.Position(body.Pos()).Offset+1) // after the opening brace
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
			words := strings.Join(strings.Fields(line), " ")
			if words == e.before || strings.HasPrefix(words, e.before+" ") {
				found = append(found, begin)
				return false // a statement nested in this one may begin at the same place
			}
			return true
		})
	}
	return found
}

// declaredBody returns the body of the function, method ("Type.Method") or type with the given name if d declares
// it, and nil otherwise.
func declaredBody(d ast.Decl, name string) ast.Node {
	switch d := d.(type) {
	case *ast.FuncDecl:
		declaredName := d.Name.Name
		if d.Recv != nil { // a method: put the name of the receiver's type in front
			t := d.Recv.List[0].Type
			if p, ok := t.(*ast.StarExpr); ok {
				t = p.X
			}
			if id, ok := t.(*ast.Ident); ok {
				declaredName = id.Name + "." + declaredName
			}
		}
		if declaredName == name && d.Body != nil {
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
