package build

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/redact"
)

// The limits beyond which the inputs of a package count as unknown.
const (
	inputsMax      = 20_000 // files and environment variables
	workingDirsMax = 100    // directories in which its tests may have worked
)

// An InputLog collects the files and environment variables that the test processes of a package read, under any
// schedule. A nil InputLog collects nothing.
type InputLog struct {
	pkg *Package

	mu      sync.Mutex
	seen    map[overlay.Input]bool
	unknown bool // the tests may have read anything
}

var runtimeVariables = []string{"GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "GORACE", "TZ", "ZONEINFO"}

// IsReadByRuntime reports whether every log has an environment variable, whatever the tests do.
func IsReadByRuntime(name string) bool { return slices.Contains(runtimeVariables, name) }

// NewInputLog returns a log that begins with what the standard library reads without package os.
func NewInputLog(p *Package) *InputLog {
	l := &InputLog{pkg: p, seen: map[overlay.Input]bool{{Kind: overlay.InputOpen, Name: "/etc/localtime"}: true}}
	for _, name := range runtimeVariables {
		l.seen[overlay.Input{Kind: overlay.InputGetenv, Name: name}] = true
	}
	return l
}

// Attach makes the simulated process c report to the log. Its standard output and error must be the same writer.
func (l *InputLog) Attach(c *exec.Cmd) {
	if l != nil {
		filter := &overlay.InputFilter{Output: c.Stdout, Found: l.Add}
		c.Stdout, c.Stderr, c.Env = filter, filter, append(c.Env, overlay.ReportInputsEnv)
	}
}

// AddUnknown notes that a process has run that does not report its inputs.
func (l *InputLog) AddUnknown() {
	if l != nil {
		l.Add(overlay.Input{Kind: overlay.InputUnknown})
	}
}

// Add notes an input, unless it is new in every search.
func (l *InputLog) Add(in overlay.Input) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if in.Kind == overlay.InputSymlink {
		if filepath.IsLocal(in.Name) { // The target lies beside the link, and is an input if the link is one.
			return
		}
		in.Kind = l.kindOfTarget(in.Name)
	}
	switch {
	case in.Kind == overlay.InputUnknown || len(l.seen) >= inputsMax:
		l.unknown = true
	case isFileInput(in) && l.isVolatile(in.Name):
	default:
		l.seen[in] = true
	}
}

// kindOfTarget says what a test may read through a symbolic link. The log has neither the directory of the link, to
// which a target may be relative, nor the files that are read below a linked directory.
func (l *InputLog) kindOfTarget(path string) overlay.InputKind {
	info, err := os.Stat(path)
	if l.isVolatile(path) || filepath.IsAbs(path) && err == nil && !info.IsDir() {
		return overlay.InputOpen
	}
	return overlay.InputUnknown
}

func isFileInput(in overlay.Input) bool {
	return in.Kind != overlay.InputGetenv && in.Kind != overlay.InputEnviron
}

// isVolatile reports whether a path is outside the module, and is a temporary file or one that the kernel provides.
func (l *InputLog) isVolatile(path string) bool {
	holdsPath := func(dir string) bool { return IsBelow(path, dir) }
	return filepath.IsAbs(path) && !holdsPath(cmp.Or(l.pkg.ModuleDir, l.pkg.Dir)) &&
		slices.ContainsFunc([]string{os.TempDir(), "/dev", "/proc", "/sys"}, holdsPath)
}

// Resolve returns the inputs, sorted and with absolute paths, or false if they are not known. No process may be
// running. The log does not say in which directory a test used a relative path, so it counts in all that are possible.
func (l *InputLog) Resolve() (inputs []overlay.Input, known bool) {
	dirs := l.workingDirs()
	if l.unknown || len(dirs) > workingDirsMax {
		return nil, false
	}
	resolved := map[overlay.Input]bool{}
	for in := range l.seen {
		for _, dir := range dirs {
			name := in.Name
			if isFileInput(in) {
				name = pathFrom(dir, name)
			}
			resolved[overlay.Input{Kind: in.Kind, Name: name}] = true
		}
	}
	return slices.SortedFunc(maps.Keys(resolved), func(a, b overlay.Input) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	}), len(resolved) < inputsMax
}

// Seen returns the names of the inputs of one kind so far, sorted and as the tests have written them.
func (l *InputLog) Seen(kind overlay.InputKind) (names []string) {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for in := range l.seen {
		if in.Kind == kind {
			names = append(names, in.Name)
		}
	}
	slices.Sort(names)
	return names
}

// workingDirs returns the directories that a test process can have reached from that of its package, with any sequence
// of the logged calls of os.Chdir. It stops when it has more than workingDirsMax.
func (l *InputLog) workingDirs() []string {
	dirs := []string{l.pkg.Dir}
	for i := 0; i < len(dirs) && len(dirs) <= workingDirsMax; i++ {
		for in := range l.seen {
			if in.Kind != overlay.InputChdir {
				continue
			}
			if dir, err := filepath.EvalSymlinks(pathFrom(dirs[i], in.Name)); err == nil && !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// pathFrom returns what a path means in the working directory dir. Unlike filepath.Join it keeps "..", which leads
// elsewhere after a symbolic link.
func pathFrom(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return dir + string(filepath.Separator) + path
}

// An inputState sums up the present state of some inputs.
type inputState struct {
	Digest     string    // a hash of their values
	HasSecret  bool      // a variable has a credential, so Digest must not be stored
	LastChange time.Time // the latest time at which one of the files may have changed
}

// ReadInputState returns a digest of the present values of the environment variables and files that the tests have
// read, and the time at which one of these files last changed. A cached result is valid while the digest is the same.
func ReadInputState(inputs []overlay.Input) (state inputState) {
	h := sha256.New()
	for _, in := range inputs {
		fmt.Fprintf(h, "%s %q\n", in.Kind, in.Name)
		switch {
		case in.Kind == overlay.InputEnviron:
			env := slices.Sorted(slices.Values(slices.DeleteFunc(os.Environ(), isSetByGyre)))
			fmt.Fprintf(h, "%q\n", env)
			state.HasSecret = state.HasSecret || slices.ContainsFunc(env, hasSecret)
		case in.Kind == overlay.InputGetenv && !isSetByGyre(in.Name+"="):
			value, isSet := os.LookupEnv(in.Name)
			fmt.Fprintf(h, "%v %q\n", isSet, value)
			state.HasSecret = state.HasSecret || hasSecret(in.Name+"="+value)
		case isFileInput(in):
			if changed := describeFile(h, in); changed.After(state.LastChange) {
				state.LastChange = changed
			}
		}
	}
	state.Digest = fmt.Sprintf("%x", h.Sum(nil))
	return state
}

// hasSecret reports whether an entry of the environment has a credential. PWD is the working directory.
func hasSecret(entry string) bool {
	return !strings.HasPrefix(entry, "PWD=") && redact.Text(entry) != entry
}

// isSetByGyre reports whether an entry of the environment names a temporary directory that is new for each search.
func isSetByGyre(entry string) bool {
	return strings.HasPrefix(entry, sandbox.TempEnv+"=") || strings.HasPrefix(entry, "GYRE_SCRATCH=")
}

// describeFile writes to w, a hash, everything that a test can have learned from the file that in names: the target of
// a link, any error, the metadata, and the content or listing if the test opened it. It returns when that last changed,
// as far as the file system tells, or the zero time if that is unknown or does not matter.
func describeFile(w io.Writer, in overlay.Input) (changed time.Time) {
	target, _ := os.Readlink(in.Name) // it is empty for any other file
	info, err := os.Stat(in.Name)
	fmt.Fprintf(w, "%q %v\n", target, err)
	if err != nil {
		// If the file was there a moment ago, its removal has changed a directory above it.
		for dir := filepath.Dir(in.Name); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if info, err := os.Stat(dir); err == nil {
				return info.ModTime()
			}
		}
		return time.Time{}
	}
	describeMetadata(w, info)
	switch {
	case info.IsDir() && in.Kind != overlay.InputOpen: // its entries do not matter
		return time.Time{}
	case info.IsDir():
		return describeEntries(w, in.Name, info.ModTime())
	case info.Mode().IsRegular() && in.Kind == overlay.InputOpen:
		readErr := CopyFile(w, in.Name)
		fmt.Fprintln(w, readErr)
	}
	return info.ModTime()
}

// describeEntries writes the listing of a directory that was last changed at the given time. It returns the later of
// that time and those of the files in it.
func describeEntries(w io.Writer, dir string, changed time.Time) time.Time {
	entries, err := os.ReadDir(dir)
	fmt.Fprintln(w, err)
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			describeMetadata(w, info)
			if !info.IsDir() && info.ModTime().After(changed) {
				changed = info.ModTime()
			}
		}
	}
	return changed
}

func describeMetadata(w io.Writer, info fs.FileInfo) {
	fmt.Fprintf(w, "%q %v\n", info.Name(), info.Mode())
	if !info.IsDir() {
		fmt.Fprintln(w, info.Size(), info.ModTime().UnixNano())
	}
}

// CopyFile writes the content of a file to w.
func CopyFile(w io.Writer, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}
