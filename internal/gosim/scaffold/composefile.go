package scaffold

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"gyre/internal/cli"
)

// This file reads a compose file together with its override file, the files that it includes, and the services that
// its own extend. Each of those is a layer of fields, whose paths are relative to the file that has them.

// A composeDocument is one file of YAML.
type composeDocument struct {
	Include  []any
	Services map[string]map[string]yaml.Node
}

type composeReader struct {
	*composeFile
	project fs.FS
	open    []string // the files and services that are being read, to detect a cycle
}

// readCompose returns the project's compose file, which has no services if there is none.
func readCompose(project fs.FS) *composeFile {
	r := &composeReader{composeFile: &composeFile{services: map[string]*composeService{}}, project: project}
	first := func(dir string, names ...string) string {
		for _, name := range names {
			if _, err := fs.Stat(project, path.Join(dir, name)); err == nil {
				return path.Join(dir, name)
			}
		}
		return ""
	}
	for _, dir := range []string{".", "docker", "deploy", "deployments"} {
		r.name = first(dir, "compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml")
		if r.name == "" {
			continue
		}
		r.addFile(r.name, dir)
		stem := strings.TrimSuffix(path.Base(r.name), path.Ext(r.name))
		if override := first(dir, stem+".override.yaml", stem+".override.yml"); override != "" {
			r.addFile(override, dir)
		}
		break
	}
	return r.composeFile
}

func (r *composeReader) skip(name, why string) {
	if text := cli.Printable(name) + " " + why; !slices.Contains(r.unread, text) {
		r.unread = append(r.unread, text)
	}
}

// within calls read, unless that would begin a cycle.
func (r *composeReader) within(name string, read func()) {
	if slices.Contains(r.open, name) {
		r.skip(name, "refers to itself")
		return
	}
	r.open = append(r.open, name)
	read()
	r.open = r.open[:len(r.open)-1]
}

// parse returns a file of the project, which is empty if it cannot be read.
func (r *composeReader) parse(name string) (d composeDocument) {
	text, err := fs.ReadFile(r.project, name)
	switch {
	case err != nil:
		r.skip(withoutPasswords(name), "is no file of the module")
	case yaml.Unmarshal(text, &d) != nil: // The error may quote a secret.
		r.skip(name, "is no valid compose file")
		return composeDocument{}
	case !slices.Contains(r.sources, name):
		r.sources = append(r.sources, name)
	}
	return d
}

// resolve returns the name in the project of a file that a compose file in dir refers to. An absolute path and a URL
// stay as they are, so that they name nothing there.
func resolve(dir, name string) string {
	if path.IsAbs(name) || strings.Contains(name, "://") {
		return name
	}
	return path.Join(dir, name)
}

// addFile adds the services of a file whose paths are relative to dir.
func (r *composeReader) addFile(name, dir string) {
	r.within(name, func() {
		d := r.parse(name)
		for _, include := range d.Include {
			files, base := list(include), field(include, "project_directory", "")
			if long, ok := include.(map[string]any); ok {
				files = list(long["path"])
			}
			for _, file := range files { // The later ones override the first.
				r.addFile(resolve(dir, textOf(file)), resolve(dir, cmp.Or(base, path.Dir(textOf(files[0])))))
			}
		}
		for _, service := range slices.Sorted(maps.Keys(d.Services)) {
			r.services[service] = cmp.Or(r.services[service], &composeService{})
			r.addLayers(r.services[service], name, dir, service)
		}
	})
}

// addLayers adds to s what a file says of one of its services, after that of the service which it extends.
func (r *composeReader) addLayers(s *composeService, file, dir, service string) {
	r.within("the service "+service+" of "+file, func() {
		d := r.parse(file)
		fields, ok := d.Services[service]
		if !ok && d.Services != nil {
			r.skip("the service "+service+" of "+file, "does not exist")
		}
		if base := valueOf(fields["extends"]); field(base, "file", "") != "" {
			other := resolve(dir, field(base, "file", ""))
			r.addLayers(s, other, path.Dir(other), field(base, "service", ""))
		} else if base != nil {
			r.addLayers(s, file, dir, field(base, "service", "service"))
		}
		for key, node := range fields { // Each key has fields of s to itself, so their order does not matter.
			s.set(key, valueOf(node), dir, node.Tag == "!reset" || node.Tag == "!override")
		}
	})
}

// valueOf decodes a field. What has the tag !reset has no value.
func valueOf(node yaml.Node) (value any) {
	for _, child := range node.Content {
		if child.Tag == "!reset" {
			*child = yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
		}
	}
	if node.Tag == "!reset" || node.Decode(&value) != nil {
		return nil
	}
	return value
}

// set merges the value of a field into s, or replaces the old value. Most fields have a short and a long form.
func (s *composeService) set(key string, value any, dir string, replaces bool) {
	switch key {
	case "image":
		s.image = textOf(value)
	case "working_dir":
		s.workDir = textOf(value)
	case "entrypoint":
		s.entrypoint = commandWords(value)
	case "command":
		s.command = commandWords(value)
	case "build":
		if replaces {
			s.context, s.dockerfile, s.target = "", "", ""
		}
		if context := field(value, "context", "context"); context != "" || s.context == "" && value != nil {
			s.context = resolve(dir, context)
		}
		s.dockerfile = cmp.Or(field(value, "dockerfile", ""), s.dockerfile)
		s.target = cmp.Or(field(value, "target", ""), s.target)
	case "env_file":
		s.envFiles = merged(s.envFiles, replaces, list(value), func(file any) string {
			return resolve(dir, field(file, "path", "path"))
		})
	case "environment":
		s.variables = merged(s.variables, replaces, assignments(value), func(assignment any) variable {
			name, text, _ := strings.Cut(textOf(assignment), "=")
			return variable{name: name, value: text}
		})
	case "ports":
		s.ports = merged(s.ports, replaces, list(value), containerPort)
	case "expose":
		s.exposed = merged(s.exposed, replaces, list(value), containerPort)
	case "volumes":
		s.volumes = merged(s.volumes, replaces, list(value), func(volume any) mount { return mountOf(volume, dir) })
	}
}

// merged returns the old elements of a list, unless they are replaced, and then those of a later layer.
func merged[T any](old []T, replaces bool, elements []any, convert func(any) T) []T {
	if replaces {
		old = nil
	}
	for _, element := range elements {
		old = append(old, convert(element))
	}
	return old
}

// assignments returns an environment as a list of NAME=VALUE.
func assignments(environment any) (all []any) {
	values, isMap := environment.(map[string]any)
	if !isMap {
		return list(environment)
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if values[name] == nil {
			values[name] = ""
		}
		all = append(all, fmt.Sprint(name, "=", values[name]))
	}
	return all
}

func containerPort(port any) string {
	mapping := field(port, "target", "target")
	return mapping[strings.LastIndex(mapping, ":")+1:]
}

// mountOf returns the mount of a volume. It has no source unless that is a path of the project.
func mountOf(volume any, dir string) mount {
	parts := strings.Split(field(volume, "short", "short"), ":")
	if _, isLong := volume.(map[string]any); isLong {
		parts = []string{field(volume, "source", ""), field(volume, "target", "")}
	}
	m := mount{target: path.Clean(parts[min(1, len(parts)-1)])}
	if strings.HasPrefix(parts[0], ".") {
		m.source = path.Join(dir, parts[0])
	}
	return m
}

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

// commandWords returns the words of a command. They are nil only if it has no value, so that the image's is used.
func commandWords(value any) []string {
	if value == nil {
		return nil
	}
	words := []string{}
	if line, ok := value.(string); ok {
		return append(words, shellWords(textOf(line))...)
	}
	for _, word := range list(value) {
		words = append(words, textOf(word))
	}
	return words
}
