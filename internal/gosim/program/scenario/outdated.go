package scenario

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/stamp"
)

// checkSources returns an error without a verdict if a program differs from its source, since a verdict would be about
// code that the user no longer has. It also looks at the files that commands name, which programs may start.
func (p *Plan) checkSources() error {
	var executables []string
	for _, name := range p.ProgramNames() {
		if p.ServerKind(name) == nil {
			executables = append(executables, p.Executable(name))
		}
	}
	named := slices.DeleteFunc(p.namedFiles(), func(path string) bool { return slices.Contains(executables, path) })
	var errs []error
	for _, path := range slices.Concat(executables, named) {
		if isJustBuilt := filepath.Dir(path) == p.Bin; isJustBuilt || kube.IsControlPlane(path) {
			continue
		}
		var problem string
		switch file, err := stamp.Changed(path); {
		case file != "":
			problem = "differs from its source " + fromWorkingDir(file)
		case err == nil || slices.Contains(named, path): // Most of the latter are no programs.
		case !errors.Is(err, stamp.ErrMissing):
			return err
		case stamp.HasSourceNearby(path):
			problem = "cannot be compared with its source, since an earlier Gyre has built it or a tool has rewritten it"
		}
		if problem != "" && !p.mayBeOtherVersion(path) {
			errs = append(errs, fmt.Errorf("no verdict: %s (build it again with gyre build)",
				cli.Printable(fromWorkingDir(path)+" "+problem)))
		}
	}
	if len(errs) > 0 {
		return cli.Exit(cli.Inconclusive, errors.Join(errs...))
	}
	return nil
}

// mayBeOtherVersion reports whether the scenario upgrades between an executable and the current version of its source.
// A generated or shrunk plan may have lost that line, so the files from which it stems count too.
func (p *Plan) mayBeOtherVersion(executable string) bool {
	files := []string{p.File}
	if p.IsFinding() {
		files = append(files, p.ScenarioFile())
	}
	return p.upgradesWithCurrent(executable) || slices.ContainsFunc(files, func(file string) bool {
		text, _ := os.ReadFile(file) // A file that is gone has no upgrade.
		origin, err := ParseIn(p.Dir, file, string(text))
		return err == nil && origin.upgradesWithCurrent(executable)
	})
}

// upgradesWithCurrent reports whether a chain of upgrades, in either direction, links an executable with a program that
// matches the same source. Otherwise no version in the scenario is the code that the user has.
func (p *Plan) upgradesWithCurrent(executable string) bool {
	source, err := os.Stat(stamp.SourceDir(executable))
	if err != nil {
		return false
	}
	upgrades, versions := p.upgrades(), []string{executable}
	for i := 0; i < len(versions); i++ {
		for _, names := range upgrades {
			if !slices.ContainsFunc(names[:], func(name string) bool { return p.Executable(name) == versions[i] }) {
				continue
			}
			for _, name := range names {
				if current, err := os.Stat(p.matchingSource(name)); err == nil && os.SameFile(source, current) {
					return true
				}
				if !slices.Contains(versions, p.Executable(name)) {
					versions = append(versions, p.Executable(name))
				}
			}
		}
	}
	return false
}

// matchingSource returns the directory of a program's main package if the program matches that source, or "".
func (p *Plan) matchingSource(name string) string {
	if info, err := os.Stat(p.Path(name)); err == nil && info.IsDir() { // Build compiles it afresh.
		return p.Path(name)
	}
	if file, err := stamp.Changed(p.Executable(name)); file != "" || err != nil {
		return ""
	}
	return stamp.SourceDir(p.Executable(name))
}

// upgrades returns each program to which the timeline upgrades a host, with the one that the host has at first.
func (p *Plan) upgrades() (pairs [][2]string) {
	for _, d := range p.Steps {
		if d.Verb != "upgrade" {
			continue
		}
		namesRole := slices.ContainsFunc(d.Nodes, func(node string) bool { return !slices.Contains(p.Hosts(), node) })
		for _, g := range p.Groups {
			isNamed := slices.ContainsFunc(g.Names, func(host string) bool { return slices.Contains(d.Nodes, host) })
			if isNamed || namesRole && !g.Client {
				_, args, _ := SplitCommand(g.Command) // validated by Parse
				pairs = append(pairs, [2]string{d.Word, args[0]})
			}
		}
	}
	return pairs
}

// fromWorkingDir returns a path relative to the working directory, if it lies below that.
func fromWorkingDir(path string) string {
	dir, _ := os.Getwd()
	if relative, err := filepath.Rel(dir, path); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return path
}
