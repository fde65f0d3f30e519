package scaffold

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A composeFile has the services of a project's compose file.
type composeFile struct {
	name     string
	Services map[string]*composeService
}

// A composeService has the fields that matter to a scenario. Most have a short and a long form.
type composeService struct {
	Image                      string
	Build, Entrypoint, Command any
	Environment                any
	EnvFile                    any `yaml:"env_file"`
	Ports, Expose, Volumes     []any
	WorkingDir                 string `yaml:"working_dir"`
}

// readCompose returns the project's compose file, which has no services if there is none.
func readCompose(project fs.FS) (*composeFile, error) {
	for _, dir := range []string{".", "docker", "deploy", "deployments"} {
		for _, name := range []string{"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"} {
			f := &composeFile{name: path.Join(dir, name)}
			text, err := fs.ReadFile(project, f.name)
			if err != nil {
				continue
			}
			if yaml.Unmarshal(text, f) != nil { // The error may quote a secret.
				return &composeFile{}, fmt.Errorf("%s is no valid compose file", f.name)
			}
			maps.DeleteFunc(f.Services, func(_ string, s *composeService) bool { return s == nil })
			return f, nil
		}
	}
	return &composeFile{}, nil
}

func (f *composeFile) names() []string { return slices.Sorted(maps.Keys(f.Services)) }

// path returns a path of the compose file relative to the project.
func (f *composeFile) path(name string) string { return path.Join(path.Dir(f.name), name) }

// textOf returns the text of a value, with the defaults of its variables.
func textOf(value any) string {
	if value == nil {
		return ""
	}
	return interpolate(fmt.Sprint(value), nil)
}

// field returns a field of a value in its long form. The short form is the field shortKey.
func field(value any, key, shortKey string) string {
	if long, ok := value.(map[string]any); ok {
		return textOf(long[key])
	} else if key == shortKey {
		return textOf(value)
	}
	return ""
}

// list returns the elements of a value that may be a list or a single element.
func list(value any) []any {
	if elements, ok := value.([]any); ok || value == nil {
		return elements
	}
	return []any{value}
}

func commandWords(value any) (words []string) {
	if line, ok := value.(string); ok {
		return shellWords(textOf(line))
	}
	for _, word := range list(value) {
		words = append(words, textOf(word))
	}
	return words
}

// ownService returns the name of the service that runs the module, or "". Of several it prefers one that has ports.
func (f *composeFile) ownService(module string) (name string) {
	best := 0
	for _, candidate := range f.names() {
		s, rank := f.Services[candidate], 0
		switch {
		case s.Build != nil && f.path(field(s.Build, "context", "context")) == ".":
			rank = 2
		case s.Build == nil && imageName(s.Image) == strings.ToLower(path.Base(module)):
			rank = 1
		}
		if rank > 0 && len(s.Ports)+len(s.Expose) > 0 {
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
	name, _, _ := strings.Cut(path.Base(textOf(image)), ":")
	return name
}

// serviceWith returns the name of the first service whose image matches a pattern, or "".
func (f *composeFile) serviceWith(image *regexp.Regexp) string {
	for _, name := range f.names() {
		if image.MatchString(imageName(f.Services[name].Image)) {
			return name
		}
	}
	return ""
}

// apply adds what the compose file says of a service to the container of its image.
func (f *composeFile) apply(project fs.FS, s *composeService, c *container) {
	c.sources, c.workDir = append(c.sources, f.name), cmp.Or(s.WorkingDir, c.workDir)
	if s.Entrypoint != nil {
		c.entrypoint, c.command = commandWords(s.Entrypoint), nil
	}
	if s.Command != nil {
		c.command = commandWords(s.Command)
	}
	f.applyVariables(project, s, c)
	var ports []string
	for _, port := range slices.Concat(s.Ports, s.Expose) {
		mapping := field(port, "target", "target")
		ports = append(ports, mapping[strings.LastIndex(mapping, ":")+1:])
	}
	c.ports = append(ports, c.ports...)
	for _, volume := range s.Volumes {
		parts := strings.Split(field(volume, "short", "short"), ":")
		if _, isLong := volume.(map[string]any); isLong {
			parts = []string{field(volume, "source", ""), field(volume, "target", "")}
		}
		source, target := f.path(parts[0]), path.Clean(parts[min(1, len(parts)-1)])
		// A directory that the container may write to has the data of the user's own runs.
		info, err := fs.Stat(project, source)
		isData := err != nil || info.IsDir() && dataDir.MatchString(path.Base(source))
		if strings.HasPrefix(parts[0], ".") && !isData {
			c.mounts = append(c.mounts, mount{source, target})
		} else {
			c.volumes = append(c.volumes, target)
		}
	}
}

var dataDir = regexp.MustCompile(`(?i)data|storage|uploads|^(db|logs?|tmp)$`)

func (f *composeFile) applyVariables(project fs.FS, s *composeService, c *container) {
	for _, file := range list(s.EnvFile) {
		name := f.path(field(file, "path", "path"))
		text, err := fs.ReadFile(project, name)
		if err != nil {
			text, _ = fs.ReadFile(project, name+".example") // A fresh checkout has at most that.
		}
		for line := range strings.Lines(commentLine.ReplaceAllString(string(text), "")) {
			if name, value, ok := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "="); ok {
				value, _, _ = strings.Cut(value, " #")
				c.setVariable(variable{strings.TrimSpace(name), strings.Trim(value, `"' `), true})
			}
		}
	}
	if values, ok := s.Environment.(map[string]any); ok {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			c.setVariable(variable{name: name, value: textOf(values[name])})
		}
		return
	}
	for _, assignment := range list(s.Environment) {
		name, value, _ := strings.Cut(textOf(assignment), "=")
		c.setVariable(variable{name: name, value: value})
	}
}
