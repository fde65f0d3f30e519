package kube

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gofrs/flock"

	"gyre/internal/cli"
	"gyre/internal/gosim/embedded"
	"gyre/internal/gosim/overlay"
)

// The version of Kubernetes that _plane/go.mod.txt requires.
const (
	Version      = "1.37"
	patchVersion = Version + ".4"
)

const packageDir = "internal/gosim/kube"

//go:embed _plane/*.go _plane/*.txt protocol/*.go proxy/*.go
var planeSources embed.FS

var planeModule = sync.OnceValue(func() embedded.Module { return embedded.Read(planeSources, packageDir) })

// ControlPlane returns the path of the control plane's executable in the user's cache, whether or not it has been
// built.
func ControlPlane() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("there is no place for the control plane of Kubernetes: %w", err)
	}
	return filepath.Join(planeModule().Dir(cache, "kubernetes-"+Version, overlay.Revision()), "control-plane"), nil
}

// BuildControlPlane builds the control plane unless the cache has it, and shows its progress on w. It may download
// modules, so it must be called outside the sandbox. An interrupted build loses nothing, since Go's build cache keeps
// the compiled packages.
func BuildControlPlane(w io.Writer) error {
	executable, err := ControlPlane()
	if err != nil {
		return err
	}
	if !embedded.IsBuilt(executable) {
		defer awaitOtherBuilds(w, filepath.Dir(executable))()
	}
	err = planeModule().Build(executable, func(dir, output string) error {
		removeUnused(filepath.Dir(dir), time.Now())
		return compile(w, dir, output)
	})
	if err != nil {
		return fmt.Errorf("building the control plane of Kubernetes: %w", err)
	}
	return nil
}

// awaitOtherBuilds locks dir, the directory of a control plane, so that commands which start together do not all
// compile it. The lock only saves time, so a build goes on without it if the file system has none.
func awaitOtherBuilds(w io.Writer, dir string) (unlock func()) {
	_ = os.MkdirAll(dir, 0o777) // The build reports why this fails.
	lock := flock.New(dir, flock.SetFlag(os.O_RDONLY))
	if locked, err := lock.TryLock(); !locked && err == nil {
		fmt.Fprintln(w, "Waiting for another command that builds the control plane of Kubernetes.")
		_ = lock.Lock()
	}
	return func() { _ = lock.Close() }
}

// IsControlPlane reports whether path is the control plane's executable, and has been built.
func IsControlPlane(path string) bool {
	executable, err := ControlPlane()
	return err == nil && path == executable && embedded.IsBuilt(path)
}

// The cache keeps what a command has used within keepUnused. Of the control planes, which have 150 MB each, it keeps
// only the latest few, and those that a campaign may still be running.
const (
	keepUnused    = 30 * 24 * time.Hour
	maxOldPlanes  = 2
	maxRunningAge = 2 * 24 * time.Hour
)

// removeUnused removes old control planes and readers from Gyre's cache directory.
func removeUnused(cache string, now time.Time) {
	names, _ := fs.Glob(os.DirFS(cache), "kubernetes-*") // the pattern is valid
	unused := map[string]time.Duration{}
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(cache, name)); err == nil {
			unused[name] = now.Sub(info.ModTime())
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(unused[a], unused[b]) })
	planes := 0
	for _, name := range names {
		isPlane := !strings.HasPrefix(name, "kubernetes-reader-")
		if isPlane {
			planes++
		}
		if unused[name] > keepUnused || isPlane && planes > maxOldPlanes && unused[name] > maxRunningAge {
			_ = os.RemoveAll(filepath.Join(cache, name)) // the next build tries again
		}
	}
}

// compile compiles the sources of the control plane in dir with Gyre's standard library overlay. It shows the progress
// on w.
func compile(w io.Writer, dir, output string) error {
	overlayFile, err := overlay.Cached()
	if err != nil {
		return err
	}

	fmt.Fprintf(w, "Building the control plane of Kubernetes %s. From an empty Go cache, this\n"+
		"takes 10 to 15 CPU minutes. After Ctrl-C, the next command continues it.\n", patchVersion)
	statusLine := cli.NewLive(w, true)
	defer statusLine.Clear()
	goCommand := func(verb string, onLine func(string), args ...string) (string, error) {
		c := overlay.Command(context.Background(), dir, slices.Concat([]string{verb, "-mod=readonly", "-buildvcs=false"},
			overlay.ProgramFlags(overlayFile, nil), compilerFlags(), args, []string{"."})...)
		stdout, stderr := &bytes.Buffer{}, &lineWriter{onLine: onLine}
		c.Stdout, c.Stderr = stdout, stderr
		// Less garbage collection saves a fifth of the time.
		if err := c.WithDefaults("GOGC=800", "GOMEMLIMIT=1500MiB").Run(); err != nil {
			return "", fmt.Errorf("go %s in %s: %w\n%s", verb, dir, err, strings.Join(stderr.problems, "\n"))
		}
		return stdout.String(), nil
	}

	// Listing the stale packages downloads the modules, and gives the total for the progress bar.
	showDownload := func(line string) { statusLine.Show(func() string { return line }) }
	stale, err := goCommand("list", showDownload, "-deps", "-f", "{{if .Stale}}{{.ImportPath}}{{end}}")
	if err != nil {
		return err
	}
	showPackage := packageProgress(statusLine, len(strings.Fields(stale)))
	_, err = goCommand("build", showPackage, "-v", "-ldflags", linkerFlags(), "-o", output)
	return err
}

// packageProgress returns a function that advances a progress bar on statusLine. It is to be called for each of total
// packages as it is compiled.
func packageProgress(statusLine *cli.Live, total int) func(importPath string) {
	done, began := 0, time.Now()
	return func(string) {
		done++
		share := min(1, float64(done)/float64(max(1, total)))
		statusLine.Show(func() string {
			return fmt.Sprintf("%s  %d of %d packages  %s", cli.Bar(share), done, total, cli.Wall(time.Since(began)))
		})
	}
}

// compilerFlags halve the time to compile a third of the control plane, by omitting the debugging information and
// inlining. They are for modules that operators do not import, so that the others are compiled once for both, and in
// which a run spends about one percent of its time.
func compilerFlags() (flags []string) {
	for _, module := range []string{"k8s.io/kubernetes", "k8s.io/kube-aggregator", "k8s.io/cloud-provider"} {
		flags = append(flags, overlay.FlagsBelow(module, "-dwarf=false -l"))
	}
	return flags
}

// linkerFlags omit the debugging information and the symbols, which stack traces do not need, and set the version that
// the server reports.
func linkerFlags() string {
	const set = " -X k8s.io/component-base/version."
	major, minor, _ := strings.Cut(Version, ".")
	return "-s" + set + "gitVersion=v" + patchVersion + set + "gitMajor=" + major + set + "gitMinor=" + minor
}

// A lineWriter receives the standard error of the go command. It passes on the lines that show progress, which are
// downloads and the names of packages, and keeps the others.
type lineWriter struct {
	onLine   func(string)
	problems []string
	partial  []byte
}

// Write implements io.Writer. It passes each complete line that shows progress to onLine, and keeps the others in
// problems.
func (w *lineWriter) Write(data []byte) (int, error) {
	w.partial = append(w.partial, data...)
	for {
		line, rest, complete := bytes.Cut(w.partial, []byte("\n"))
		if !complete {
			return len(data), nil
		}
		w.partial = rest
		if download, ok := strings.CutPrefix(string(line), "go: downloading "); ok {
			w.onLine("downloading " + download)
		} else if !bytes.ContainsAny(line, " \t") { // the import path of a package
			w.onLine(string(line))
		} else {
			w.problems = append(w.problems, string(line))
		}
	}
}
