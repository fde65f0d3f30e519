package scenario

import (
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/server"
	"gyre/internal/gosim/stamp"
)

// Build compiles every command that names the directory of a Go package instead of an executable, as in "host n1
// runs . serve". The executables are written to p.Bin. flags are passed to go build.
//
// Build also stats every source file of those programs. go test tracks the files that a test accesses, so editing
// a program then invalidates the cached test result.
func (p *Plan) Build(flags ...string) error {
	for _, name := range p.ProgramNames() {
		dir := filepath.Join(p.Dir, name)
		info, err := os.Stat(dir)
		isPackageDir := !filepath.IsAbs(name) && err == nil && info.IsDir()
		if !isPackageDir || p.ServerKind(name) != nil {
			continue
		}
		args := slices.Concat([]string{"-o", p.Executable(name)}, flags, []string{"."})
		c, err := overlay.ProgramCommand(context.Background(), dir, "build", args)
		if err == nil {
			err = runGo(c)
		}
		if err != nil {
			return err
		}

		// Stat each source file, so that go test knows of it.
		files, err := listSourceFiles(dir, flags)
		if err != nil {
			return err
		}
		for _, file := range files {
			_, _ = os.Stat(file)
		}
	}
	return p.BuildRequestClient()
}

// listSourceFiles returns the paths of the Go files and embedded files of the package in dir and of its
// dependencies outside the standard library. flags are passed to go list.
func listSourceFiles(dir string, flags []string) ([]string, error) {
	const path = `{{$.Dir}}/{{.}}{{"\n"}}`
	const files = `{{if not .Standard}}{{range .GoFiles}}` + path + `{{end}}{{range .CgoFiles}}` + path + `{{end}}` +
		`{{range .EmbedFiles}}` + path + `{{end}}{{end}}`
	out, err := gocmd.New(context.Background(), dir, append([]string{"list", "-deps", "-f", files}, flags...)...).Output()
	if err != nil {
		return nil, fmt.Errorf("go list in %s: %w", dir, err)
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' }), nil
}

// Go runs a go command in dir with Gyre's standard library overlay, so that the result can be simulated. The first
// argument is the subcommand. The programs of build get a stamp, like those of gyre build.
func Go(dir string, args ...string) error {
	c, err := overlay.ProgramCommand(context.Background(), dir, args[0], args[1:])
	switch {
	case err != nil:
		return err
	case args[0] != "build":
		return runGo(c)
	}
	return stamp.Build(c, args[1:], func() error { return runGo(c) })
}

func runGo(c gocmd.Cmd) error {
	if _, err := overlay.Output(c); err != nil {
		return fmt.Errorf("go %s in %s:\n%w", c.Args[1], c.Dir, err)
	}
	return nil
}

// ProgramNames returns the distinct programs that the scenario may start: those of its hosts, those of the commands
// that it runs as final checks ("expect succeeds"), and those to which it upgrades a host.
func (p *Plan) ProgramNames() []string {
	var names []string
	add := func(command string) {
		_, args, _ := SplitCommand(command) // validated by Parse
		if !slices.Contains(names, args[0]) && args[0] != requestClient {
			names = append(names, args[0])
		}
	}
	for _, g := range p.Groups {
		add(g.Command)
	}
	for _, b := range p.Preparations {
		add(b.Command)
	}
	for _, e := range p.Expect {
		if e.Kind == KindSucceeds {
			add(e.Text)
		}
	}
	for _, d := range p.Steps {
		if d.Verb == "upgrade" {
			add(d.Word)
		}
	}
	return names
}

// Programs is what CheckPrograms has learned about the executables of a plan.
type Programs struct {
	Checked         bool     // it has succeeded
	Version         string   // changes when one of them is rebuilt
	HasSDK          bool     // some program links the Antithesis SDK
	DisabledAsserts []string // a warning for each program whose assertions are compiled out
	SyncInC         []string // the programs for which maySyncInC is true
	LostAsserts     []string // those of DisabledAsserts that are about assertions in the user's own source
}

// CheckPrograms verifies that every program of the scenario was built by Gyre, or is an installed Postgres or Redis
// server, which runs unmodified, and that none differs from its source. It also notes whether a program uses the
// Antithesis assertion SDK. Success is cached.
func (p *Plan) CheckPrograms() error {
	if p.Programs.Checked {
		return nil
	}
	errs := []error{p.checkServerArguments()}
	p.Programs.DisabledAsserts, p.Programs.LostAsserts, p.Programs.SyncInC = nil, nil, nil
	for _, name := range p.ProgramNames() {
		if kind := p.ServerKind(name); kind != nil {
			_, err := p.locateServer(name, kind)
			errs = append(errs, err)
			continue
		}
		errs = append(errs, checkProgram(p.Executable(name)))
		if maySyncInC(p.Executable(name)) {
			p.Programs.SyncInC = append(p.Programs.SyncInC, name)
		}
		// remedy is set if the SDK's assertions are disabled in this program, and says how to enable them.
		linked, remedy := assertion.UsesSDK(p.Executable(name))
		p.Programs.HasSDK = p.Programs.HasSDK || linked
		if remedy != "" {
			warning := name + " has its assertions disabled: " + remedy
			p.Programs.DisabledAsserts = append(p.Programs.DisabledAsserts, warning)
			if remedy == assertion.OptIn && assertion.IsInOwnSource(p.Executable(name)) {
				p.Programs.LostAsserts = append(p.Programs.LostAsserts, warning)
			}
		}
	}
	err := errors.Join(errs...)
	if err == nil {
		err = p.checkSources()
	}
	p.Programs.Checked = err == nil
	p.Programs.Version = p.describePrograms() // identifies the executables that were checked
	return err
}

// describePrograms returns a text that changes when one of the plan's programs is rebuilt.
func (p *Plan) describePrograms() string {
	text := p.Dir
	for _, name := range p.ProgramNames() {
		if info, err := os.Stat(p.Executable(name)); err == nil {
			text += fmt.Sprintln("", p.Executable(name), overlay.Inode(info), info.ModTime().UnixNano())
		}
	}
	return text
}

// checkProgram returns an error unless Gyre has built the executable at path.
func checkProgram(path string) error {
	// The check searches the whole file for a marker. Gyre's own Kubernetes control plane is too large for that.
	if kube.IsControlPlane(path) {
		return nil
	}
	err := overlay.CheckBinary(path)
	if err == nil {
		return nil
	}
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w (build it with: gyre build -o %s PACKAGE)", errors.Unwrap(err), cli.Quote(path))
	}
	// err advises building the program with Gyre, which does not help if it is written in another language.
	info, statErr := os.Stat(path)
	_, buildInfoErr := buildinfo.ReadFile(path)
	isFile, isGoProgram := statErr == nil && info.Mode().IsRegular(), buildInfoErr == nil
	if isFile && !isGoProgram {
		return fmt.Errorf("%s is not a Go program, so Gyre cannot simulate it: replace it by one that you build with "+
			"gyre build, such as a fake of this server (only postgres and redis-server can run as they are)", path)
	}
	return err
}

// Executable returns the path of the executable for a program name. A package directory maps to the file that
// Build writes to p.Bin.
func (p *Plan) Executable(name string) string {
	if name == requestClient {
		return requests.Executable()
	}
	if kind := p.ServerKind(name); kind != nil {
		path, _ := p.locateServer(name, kind) // validated by CheckPrograms
		return path
	}
	path := p.Path(name)
	if i, err := os.Stat(path); p.Bin != "" && err == nil && i.IsDir() {
		return filepath.Join(p.Bin, "bin"+strings.ReplaceAll(path, string(filepath.Separator), "_"))
	}
	return path
}

// Fingerprint returns a hash of the files that a run depends on besides its scenario: the executables, the hosts'
// initial files and schemas, and the manifests. It depends on their contents alone, so that it survives a fresh
// checkout and a build that changes nothing.
func (p *Plan) Fingerprint() string {
	sum := sha256.New()
	for _, name := range p.ProgramNames() {
		if path := p.Executable(name); !kube.IsControlPlane(path) { // which is large, and Gyre's own
			hashTree(sum, path)
		}
	}
	if p.Files != "" {
		hashTree(sum, p.Path(p.Files))
	}
	for _, g := range p.Groups {
		if g.Requests != nil {
			fmt.Fprintf(sum, "%q\n", g.Requests.Source.Text)
			for _, name := range slices.Sorted(maps.Keys(g.Requests.Source.Files)) {
				fmt.Fprintf(sum, "%q\n", g.Requests.Source.Files[name])
			}
		}
	}
	for _, path := range p.namedFiles() {
		hashTree(sum, path)
	}
	for _, host := range p.Hosts() {
		for _, path := range p.FilesOf(host) {
			source, _ := p.SplitFile(path)
			hashTree(sum, p.Path(source))
		}
		for _, script := range p.SchemaOf(host) {
			fmt.Fprintf(sum, "%q\n", script.SQL)
		}
	}
	if p.HasCluster() {
		for _, c := range p.Cluster().copies {
			hashTree(sum, p.Path(c.source))
		}
		for _, line := range p.Cluster().execs {
			if line.file != "" {
				fmt.Fprintf(sum, "%q\n", line.Output)
			}
		}
		p.hashManifests(sum)
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// commandPath matches a path in a command that is absolute, or begins with the directory of the scenario.
var commandPath = regexp.MustCompile(`(\{dir\}|\B)/[^\s"',:;]+`)

// namedFiles returns the files that the commands of the hosts name, and the directories that they name below {dir}.
// That directory itself is none of them, since it may have the findings and the journal.
func (p *Plan) namedFiles() (paths []string) {
	for _, g := range p.Groups {
		for _, word := range commandPath.FindAllString(g.Command, -1) {
			for _, host := range g.Names {
				path := filepath.Clean(strings.NewReplacer("{dir}", p.Dir, "{host}", host).Replace(word))
				info, err := os.Stat(path)
				if err != nil || slices.Contains(paths, path) || strings.HasPrefix(path, "/proc/") {
					continue
				}
				if info.Mode().IsRegular() || word[0] == '{' && path != filepath.Clean(p.Dir) {
					paths = append(paths, path)
				}
			}
		}
	}
	return paths
}

// hashTree writes the names and the contents of the files at or below root to sum. It skips what it cannot read, which
// a run reports.
func hashTree(sum io.Writer, root string) {
	if target, err := filepath.EvalSymlinks(root); err == nil {
		root = target
	}
	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			fmt.Fprintf(sum, "%q %d\n", path[len(root):], info.Size())
			if file, err := os.Open(path); err == nil {
				_, _ = io.Copy(sum, file)
				file.Close()
			}
		}
		return nil
	})
}

// ServerKind returns which real server, Postgres or Redis, a program of the scenario is, or nil if it is to be
// simulated. A real server is a file that is not a Go program, or a bare name that stands for the installed one. A Go
// program is simulated whatever its name is, since it may be a fake of that server.
func (p *Plan) ServerKind(program string) *server.Kind {
	kind := server.KindOf(program)
	if kind == nil {
		return nil
	}
	if p.isFile(program) {
		if _, err := buildinfo.ReadFile(p.Path(program)); err == nil { // a Go program
			return nil
		}
		return kind
	}
	if isBareName := program == filepath.Base(program); isBareName {
		return kind
	}
	return nil
}

func (p *Plan) isFile(name string) bool {
	info, err := os.Stat(p.Path(name))
	return err == nil && info.Mode().IsRegular()
}

// locateServer returns the executable of a real server: the file that the scenario names, or else the installed one.
func (p *Plan) locateServer(program string, kind *server.Kind) (string, error) {
	if p.isFile(program) {
		return filepath.Abs(p.Path(program))
	}
	return kind.Locate(program)
}

// GroupServer returns the kind of real server that the hosts of a group run, or nil.
func (p *Plan) GroupServer(g Group) *server.Kind {
	_, args, _ := SplitCommand(g.Command) // validated by Parse
	return p.ServerKind(args[0])
}

// HasRealServers reports whether some host runs the real Postgres or Redis.
func (p *Plan) HasRealServers() bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool { return p.GroupServer(g) != nil })
}

// checkServerArguments returns an error if a real server cannot be started with the arguments that the plan gives it.
func (p *Plan) checkServerArguments() (err error) {
	for _, g := range p.Groups {
		if kind := p.GroupServer(g); kind != nil {
			_, args, _ := SplitCommand(g.Command)
			err = errors.Join(err, kind.CheckArguments(args[1:]))
		}
	}
	return err
}

// ProgramOutside returns a program of the plan whose executable is not below dir, or "". It ignores the servers that
// Gyre or the system provides.
func (p *Plan) ProgramOutside(dir string) string {
	dir, _ = filepath.EvalSymlinks(dir)
	for _, name := range p.ProgramNames() {
		if p.ServerKind(name) != nil || kube.IsControlPlane(p.Executable(name)) {
			continue
		}
		path, _ := filepath.EvalSymlinks(p.Executable(name))
		if relative, err := filepath.Rel(dir, path); err != nil || !filepath.IsLocal(relative) {
			return name
		}
	}
	return ""
}

// BuildControlPlane builds the control plane if the plan has a cluster and the cache lacks it, and shows the progress
// on w. It must be called outside the sandbox. The build is long, so the plan's own programs are checked first.
func (p *Plan) BuildControlPlane(w io.Writer) error {
	if !p.HasCluster() {
		return nil
	}
	if len(p.Operators()) == 0 {
		return fmt.Errorf("%s has no operator (write operator op1,op2 runs ./manager --leader-elect)", p.Name)
	}
	userOnly := p.Clone()
	userOnly.Groups = slices.DeleteFunc(userOnly.Groups, func(g Group) bool { return g.Cluster != nil })
	if err := userOnly.CheckPrograms(); err != nil {
		return err
	}
	if err := p.prepareManifests(w); err != nil {
		return err
	}
	return kube.BuildControlPlane(w)
}
