package program

import (
	"bytes"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/assertion"
)

// Build compiles every command that names the directory of a Go package instead of an executable, as in "host n1
// runs . serve". The executables are written to p.Bin. flags are passed to go build.
//
// Build also stats every source file of those programs. go test tracks the files that a test accesses, so editing
// a program then invalidates the cached test result.
func (p *Plan) Build(flags ...string) error {
	for _, name := range p.programNames() {
		dir := filepath.Join(p.Dir, name)
		info, err := os.Stat(dir)
		isPackageDir := !filepath.IsAbs(name) && err == nil && info.IsDir()
		if !isPackageDir || p.serverKind(name) != nil {
			continue
		}
		if err := Go(dir, slices.Concat([]string{"build", "-o", p.executable(name)}, flags, []string{"."})...); err != nil {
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
	return nil
}

// listSourceFiles returns the paths of the Go files and embedded files of the package in dir and of its
// dependencies outside the standard library. flags are passed to go list.
func listSourceFiles(dir string, flags []string) ([]string, error) {
	const path = `{{$.Dir}}/{{.}}{{"\n"}}`
	const files = `{{if not .Standard}}{{range .GoFiles}}` + path + `{{end}}{{range .CgoFiles}}` + path + `{{end}}` +
		`{{range .EmbedFiles}}` + path + `{{end}}{{end}}`
	list := exec.Command("go", slices.Concat([]string{"list", "-deps", "-f", files}, flags)...)
	list.Dir = dir
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list in %s: %w", dir, err)
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' }), nil
}

// Go runs a go command in dir with Gyre's standard library overlay, so that the result can be simulated. The first
// argument is the subcommand, such as build.
func Go(dir string, args ...string) error {
	list, err := overlay.Cached()
	if err != nil {
		return err
	}
	c := exec.Command("go", slices.Concat(args[:1], overlay.ProgramFlags(list, args), args[1:])...)
	var out bytes.Buffer
	c.Dir, c.Stdout, c.Stderr = dir, &out, &out
	if err := overlay.Go(c); err != nil {
		return fmt.Errorf("go %s in %s: %w\n%s", args[0], dir, err, strings.TrimSpace(out.String()))
	}
	return nil
}

// programNames returns the distinct programs that the scenario may start: those of its hosts, those of the commands
// that it runs as final checks ("expect succeeds"), and those to which it upgrades a host.
func (p *Plan) programNames() []string {
	var names []string
	add := func(command string) {
		_, args, _ := splitCommand(command) // validated by Parse
		if !slices.Contains(names, args[0]) {
			names = append(names, args[0])
		}
	}
	for _, g := range p.Groups {
		add(g.Command)
	}
	for _, e := range p.Expect {
		if e.Kind == kindSucceeds {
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

// checkPrograms verifies that every program of the scenario was built by Gyre, or is an installed Postgres or Redis
// server, which runs unmodified. It also notes whether a program uses the Antithesis assertion SDK. Success is cached.
func (p *Plan) checkPrograms() error {
	if p.checked {
		return nil
	}
	errs := []error{p.checkServerArguments()}
	p.disabledAsserts = nil
	for _, name := range p.programNames() {
		if kind := p.serverKind(name); kind != nil {
			_, err := p.locateServer(name, kind)
			errs = append(errs, err)
			continue
		}
		errs = append(errs, checkProgram(p.executable(name)))
		// remedy is set if the SDK's assertions are disabled in this program, and says how to enable them.
		linked, remedy := assertion.UsesSDK(p.executable(name))
		p.hasSDK = p.hasSDK || linked
		if remedy != "" {
			p.disabledAsserts = append(p.disabledAsserts, name+" has its assertions disabled: "+remedy)
		}
	}
	err := errors.Join(errs...)
	p.checked = err == nil
	p.programsVersion = p.describePrograms() // identifies the executables that were checked
	return err
}

// describePrograms returns a text that changes when one of the plan's programs is rebuilt.
func (p *Plan) describePrograms() string {
	text := p.Dir
	for _, name := range p.programNames() {
		if info, err := os.Stat(p.executable(name)); err == nil {
			text += fmt.Sprintln("", p.executable(name), overlay.Inode(info), info.ModTime().UnixNano())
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

// executable returns the path of the executable for a program name. A package directory maps to the file that
// Build writes to p.Bin.
func (p *Plan) executable(name string) string {
	if kind := p.serverKind(name); kind != nil {
		path, _ := p.locateServer(name, kind) // validated by checkPrograms
		return path
	}
	path := p.path(name)
	if i, err := os.Stat(path); p.Bin != "" && err == nil && i.IsDir() {
		return filepath.Join(p.Bin, "bin"+strings.ReplaceAll(path, string(filepath.Separator), "_"))
	}
	return path
}
