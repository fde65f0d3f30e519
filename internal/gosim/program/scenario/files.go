package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/server"
	"gyre/internal/harness"
	"gyre/internal/safefile"
)

// This file has the lines that say with which files and which database a host starts.

const (
	hostFilesUsage = "files PATH,PATH on NODES"
	schemaUsage    = "schema PATH,PATH on NODES"
)

func fileDeclarations() []declaration {
	return []declaration{
		{"files DIR", "Each host starts with a copy of the subdirectory of DIR that has its name.", (*Plan).parseFiles},
		{hostFilesUsage, "These hosts start with copies of these files, at the same relative paths.", (*Plan).parseFiles},
		{schemaUsage, "Postgres starts with these SQL files or directories of migrations applied.", (*Plan).parseSchema},
	}
}

// formatFiles returns the plan's files and schema lines.
func (p *Plan) formatFiles() (text string) {
	if p.Files != "" {
		text = "files " + p.Files + "\n"
	}
	for _, h := range p.HostFiles {
		text += fmt.Sprintln("files", h)
	}
	for _, s := range p.Schemas {
		text += fmt.Sprintln("schema", s.HostPaths)
	}
	return text
}

// HostPaths gives files or directories of the project to some hosts.
type HostPaths struct {
	Paths []string // relative to the scenario
	Hosts []string
}

func (h HostPaths) String() string {
	return strings.Join(h.Paths, ",") + " on " + strings.Join(h.Hosts, ",")
}

// A Schema is the SQL with which the database of some hosts begins.
type Schema struct {
	HostPaths
	Scripts []server.Script
}

// parseHostPaths parses "PATH,PATH on NODES".
func (p *Plan) parseHostPaths(usage, rest string) (h HostPaths, err error) {
	words := harness.Words(strings.ReplaceAll(rest, ", ", ","))
	if len(words) != 3 || words[1] != "on" || slices.Contains(strings.Split(words[0], ","), "") {
		return h, fmt.Errorf("write %s", usage)
	}
	h.Paths = strings.Split(words[0], ",")
	h.Hosts, err = harness.Names("NODES", words[2], p.Hosts())
	return h, err
}

// parseFiles parses the rest of a files line, "DIR" or "PATH,PATH on NODES".
func (p *Plan) parseFiles(rest string) error {
	if info, err := os.Stat(p.Path(rest)); err == nil && info.IsDir() {
		p.Files = rest
		return nil
	}
	if !strings.Contains(rest, " on ") {
		p.Files = rest
		return fmt.Errorf("files: no such directory %q (it needs a subdirectory for each host that has files; "+
			"or write %s)", rest, hostFilesUsage)
	}
	h, err := p.parseHostPaths(hostFilesUsage, rest)
	if err != nil {
		return fmt.Errorf("files: %w", err)
	}
	for _, path := range h.Paths {
		path, target := p.SplitFile(path)
		if !filepath.IsLocal(target) && target != path {
			return fmt.Errorf("files: %s is not below the host's directory", target)
		}
		if !filepath.IsLocal(path) {
			return fmt.Errorf("files: %s is not below the scenario's directory", path)
		}
		if _, err := os.Stat(p.Path(path)); err != nil {
			return fmt.Errorf("files: %s: %w", path, safefile.Bare(err))
		}
	}
	p.HostFiles = append(p.HostFiles, h)
	return nil
}

// parseSchema parses the rest of a schema line, "PATH,PATH on NODES". It reads the files at once, so that an error
// names this line.
func (p *Plan) parseSchema(rest string) error {
	h, err := p.parseHostPaths(schemaUsage, rest)
	if err != nil {
		return fmt.Errorf("schema: %w", err)
	}
	for _, host := range h.Hosts {
		if kind := p.GroupServer(p.GroupOf(host)); kind == nil || !kind.HasSessions {
			return fmt.Errorf("schema: %s does not run Postgres", host)
		}
	}
	s := Schema{HostPaths: h}
	for _, path := range h.Paths {
		scripts, err := server.ReadSchema(p.Dir, path)
		if err != nil {
			return fmt.Errorf("schema: %w", err)
		}
		s.Scripts = append(s.Scripts, scripts...)
	}
	p.Schemas = append(p.Schemas, s)
	return nil
}

// SplitFile returns where the project has a path of a files line, and where the host gets it. They differ if it has the
// form SOURCE=TARGET, and no file has that name.
func (p *Plan) SplitFile(path string) (source, target string) {
	if source, target, ok := strings.Cut(path, "="); ok && !exists(p.Path(path)) {
		return source, target
	}
	return path, path
}

// FilesOf returns the paths that lines "files PATH on NODES" give to a host.
func (p *Plan) FilesOf(host string) (paths []string) {
	for _, h := range p.HostFiles {
		if slices.Contains(h.Hosts, host) {
			paths = append(paths, h.Paths...)
		}
	}
	return paths
}

// SchemaOf returns the scripts with which the database of a host begins.
func (p *Plan) SchemaOf(host string) (scripts []server.Script) {
	for _, s := range p.Schemas {
		if slices.Contains(s.Hosts, host) {
			scripts = append(scripts, s.Scripts...)
		}
	}
	return scripts
}
