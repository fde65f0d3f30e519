package scaffold

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A composeFile has the services of a project's compose file, and of the files that belong to it.
type composeFile struct {
	name     string
	sources  []string // the files that were read
	unread   []string // what was not, and why
	services map[string]*composeService
}

// A composeService has the fields that matter to a scenario. Its paths are relative to the project.
type composeService struct {
	image, workDir              string
	context, dockerfile, target string // of its build; context is empty if it has none
	entrypoint, command         []string
	envFiles                    []string
	variables                   []variable
	ports, exposed              []string
	volumes                     []mount
}

func (f *composeFile) names() []string { return slices.Sorted(maps.Keys(f.services)) }

// ownService returns the name of the service that runs the module, or "". Of several it prefers one that has ports.
func (f *composeFile) ownService(module string) (name string) {
	best := 0
	for _, candidate := range f.names() {
		s, rank := f.services[candidate], 0
		switch {
		case s.context == ".":
			rank = 2
		case s.context == "" && imageName(s.image) == strings.ToLower(path.Base(module)):
			rank = 1
		}
		if rank > 0 && len(s.ports)+len(s.exposed) > 0 {
			rank += 2
		}
		if rank > best {
			name, best = candidate, rank
		}
	}
	return name
}

// imageName returns the name of an image without its registry and its tag.
func imageName(image string) string {
	name, _, _ := strings.Cut(path.Base(image), ":")
	return name
}

// serviceWith returns the name of the first service whose image matches a pattern, or "".
func (f *composeFile) serviceWith(image *regexp.Regexp) string {
	for _, name := range f.names() {
		if image.MatchString(imageName(f.services[name].image)) {
			return name
		}
	}
	return ""
}

// apply adds what the compose file says of a service to the container of its image.
func (f *composeFile) apply(project fs.FS, s *composeService, c *container) {
	c.sources, c.workDir = append(c.sources, f.sources...), cmp.Or(s.workDir, c.workDir)
	if s.entrypoint != nil {
		c.entrypoint, c.command = s.entrypoint, nil
	}
	if s.command != nil {
		c.command = s.command
	}
	for _, name := range s.envFiles {
		c.readVariables(project, name)
	}
	for _, v := range s.variables {
		c.setVariable(v)
	}
	c.ports = slices.Concat(s.ports, s.exposed, c.ports)
	for i, m := range s.volumes {
		// A directory that the container may write to has the data of the user's own runs.
		info, err := fs.Stat(project, m.source)
		switch {
		case slices.ContainsFunc(s.volumes[i+1:], func(later mount) bool { return later.target == m.target }):
		case err != nil || info.IsDir() && dataDir.MatchString(path.Base(m.source)):
			c.volumes = append(c.volumes, m.target)
		default:
			c.mounts = append(c.mounts, m)
		}
	}
}

var dataDir = regexp.MustCompile(`(?i)data|storage|uploads|^(db|logs?|tmp)$`)

// withExample returns the name of a file that a checkout has in place of a private one, or else that name itself.
func withExample(project fs.FS, name string) string {
	for _, suffix := range []string{"", ".example", ".sample", ".template", ".dist"} {
		if _, err := fs.Stat(project, name+suffix); err == nil {
			return name + suffix
		}
	}
	return name
}

// readVariables sets the variables of a file such as .env.
func (c *container) readVariables(project fs.FS, name string) {
	text, _ := fs.ReadFile(project, withExample(project, name))
	for line := range strings.Lines(commentLine.ReplaceAllString(string(text), "")) {
		if name, value, ok := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "="); ok {
			value, _, _ = strings.Cut(value, " #")
			c.setVariable(variable{strings.TrimSpace(name), strings.Trim(value, `"' `), true})
		}
	}
}
