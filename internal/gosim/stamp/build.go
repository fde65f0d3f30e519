package stamp

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/overlay"
)

// Build calls build, which must run c, and stamps the executables that it has written. c is a go build with args and
// Gyre's own flags. The source is read first, so that an edit during the build counts as a change.
func Build(c gocmd.Cmd, args []string, build func() error) error {
	stamps, listErr := listStamps(c, args)
	if err := build(); err != nil { // It has the better message about whatever is wrong with the source.
		return err
	}
	for executable, s := range stamps {
		if err := s.complete(executable); err != nil {
			return fmt.Errorf("cannot record the source of %s: %w", executable, err)
		}
	}
	return listErr
}

// listStamps returns the stamps for the executables that go build would write, by their absolute paths.
func listStamps(build gocmd.Cmd, args []string) (map[string]*stamp, error) {
	args, chdir, output := gocmd.ListFlags(args)
	if slices.Contains(args, "-n") || output == os.DevNull {
		return nil, nil
	}
	dir, err := filepath.Abs(resolve(build.Dir, chdir))
	if err != nil {
		return nil, err
	}
	const fields = "-json=ImportPath,Name,Dir,Standard,Module,DepOnly,Deps,GoFiles,CgoFiles,SFiles,CFiles,CXXFiles," +
		"HFiles,SysoFiles,EmbedFiles,EmbedPatterns"
	list := gocmd.New(context.Background(), dir, append([]string{"list", "-deps", fields}, args...)...)
	list.Env = build.Env
	text, err := overlay.Output(list.With("PWD=" + dir))
	packages, parseErr := gocmd.ParsePackages(text)
	env, envErr := gocmd.Env(dir, "GOWORK", "CGO_ENABLED")
	if err := cmp.Or(err, parseErr, envErr); err != nil {
		return nil, fmt.Errorf("cannot list the source: %w", err)
	}
	named := slices.DeleteFunc(slices.Clone(packages), func(p gocmd.Package) bool { return p.DepOnly })
	info, err := os.Stat(resolve(dir, output))
	isDir := err == nil && info.IsDir() || strings.HasSuffix(output, "/")
	stamps := map[string]*stamp{}
	for _, main := range named {
		if main.Name != "main" || output == "" && len(named) > 1 { // The go command discards several results.
			continue
		}
		executable := resolve(dir, output)
		if isDir {
			executable = filepath.Join(executable, executableName(&main))
		}
		stamps[executable] = newStamp(&main, packages, env["GOWORK"])
		stamps[executable].NoCgo = env["CGO_ENABLED"] != "1"
	}
	return stamps, nil
}

func resolve(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// namedFiles is the import path of a package whose files are named on the command line.
const namedFiles = "command-line-arguments"

var majorVersion = regexp.MustCompile(`/v([2-9]|[1-9]\d+)$`)

// executableName returns the name that go build gives to an executable by default.
func executableName(main *gocmd.Package) string {
	if main.ImportPath == namedFiles {
		return strings.TrimSuffix(slices.Concat(main.GoFiles, main.CgoFiles)[0], ".go")
	}
	return path.Base(majorVersion.ReplaceAllString(main.ImportPath, ""))
}

// newStamp hashes the local source of a main package and of its dependencies, which are among packages. workspace is
// the value of GOWORK.
func newStamp(main *gocmd.Package, packages []gocmd.Package, workspace string) *stamp {
	s := &stamp{}
	if main.IsImmutable() && main.Module.Dir != "" && !main.Module.Main {
		return s
	}
	s.add(main)
	for i := range packages {
		if p := &packages[i]; !p.IsImmutable() && slices.Contains(main.Deps, p.ImportPath) {
			s.add(p)
		}
	}
	if filepath.IsAbs(workspace) {
		s.Modules[0].addFile(workspace)
	}
	return s
}

// add adds a package with its files.
func (s *stamp) add(p *gocmd.Package) {
	dir := p.Module.Dir
	switch {
	case dir != "":
	case len(s.Modules) > 0: // It is vendored.
		dir = s.Modules[0].Dir
	default:
		dir = p.Dir
	}
	i := slices.IndexFunc(s.Modules, func(m *module) bool { return m.Dir == dir })
	if i < 0 {
		i, s.Modules = len(s.Modules), append(s.Modules, &module{Path: p.Module.Path, Dir: dir, Files: map[string]string{}})
	}
	m := s.Modules[i]
	m.Packages = append(m.Packages, pkg{relative(dir, p.Dir), p.EmbedPatterns, p.ImportPath == namedFiles})
	files := p.Paths(p.GoFiles, p.CgoFiles, p.SFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SysoFiles, p.EmbedFiles)
	for _, file := range files {
		m.addFile(file)
	}
	if p.Module.Dir != "" && p.Module.GoMod != "" {
		m.addFile(resolve(dir, p.Module.GoMod))
	}
}

// addFile hashes a file, unless m has it. The build reports one that cannot be read.
func (m *module) addFile(path string) {
	if name := relative(m.Dir, path); m.Files[name] == "" {
		m.Files[name], _ = hashFile(path)
	}
}

// relative returns the way from one absolute path to another.
func relative(from, to string) string {
	rel, _ := filepath.Rel(from, to) // Only different volumes have none, and programs run only on Linux.
	return rel
}

// complete adds what depends on the executable, which has now been built, and writes the stamp to it.
func (s *stamp) complete(executable string) error {
	if info, err := os.Stat(executable); err != nil || !info.Mode().IsRegular() {
		return err
	}
	info, err := buildinfo.ReadFile(executable)
	if err != nil || setting(info, "GOOS") != "linux" {
		return nil //nolint:nilerr // No scenario can run an archive, or the program of another system.
	}
	dir, err := realDir(executable)
	s.Name = filepath.Base(executable)
	for _, m := range s.Modules {
		// Changed must find no new file now, even if it sees more files than the go command does.
		for _, name := range m.scan(m.Dir, s.context(info)) {
			m.addFile(filepath.Join(m.Dir, name))
		}
		real, _ := filepath.EvalSymlinks(m.Dir) // It has just been read.
		m.Relative = relative(dir, real)
		if setting(info, "-trimpath") == "true" {
			m.Dir = ""
		}
	}
	return cmp.Or(err, s.write(executable))
}
