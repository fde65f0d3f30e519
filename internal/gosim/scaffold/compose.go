package scaffold

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/redact"
)

// A composeFile has the services of a project's compose file, and of the files that belong to it.
type composeFile struct {
	name     string
	sources  []string // that file and its override file
	services map[string]*composeService
	byAlias  map[string]string // see serviceCalled
	private  []string          // values that may be secret, and that any text of a service may have got from .env
}

// A composeService has the fields that matter to a scenario. Its paths are relative to the module.
type composeService struct {
	isActive            bool // docker compose up starts it, since it needs no profile
	runsOnce            bool // its policy says that it is not restarted when it succeeds
	replicas            int
	image, workDir      string
	build               *imageBuild // nil if it has none
	entrypoint, command []string    // nil if they are those of the image
	variables           []variable
	ports, exposed      []string
	volumes             []mount // those that are no files of the repository have no source
	tmpfs               []string
	aliases             []string // the names by which others reach it
	needs               []string // the services on which it depends
	jobs                []string // those of them that must have run to their end
}

// names returns the names of the services, those that start without a profile first.
func (f *composeFile) names() []string {
	var active, others []string
	for _, name := range slices.Sorted(maps.Keys(f.services)) {
		if f.services[name].isActive {
			active = append(active, name)
		} else {
			others = append(others, name)
		}
	}
	return append(active, others...)
}

// runsModule reports whether a service is built from the module, or has an image with its name.
func (s *composeService) runsModule(module string) bool {
	if s.build == nil {
		return imageName(s.image) == strings.ToLower(path.Base(module))
	}
	isAbove := path.Base(s.build.context) == ".."
	return s.build.context == "." || isAbove && fs.ValidPath(s.build.dockerfile)
}

// ownService returns the name of the service that runs the module, or "". A job that others wait for is none. Of
// several it prefers one that needs no profile, then one that has ports, and then one on which no other depends.
func (f *composeFile) ownService(module string) (name string) {
	isJob, isNeeded := map[string]bool{}, map[string]bool{}
	for _, s := range f.services {
		for _, other := range s.needs {
			isNeeded[other], isJob[other] = true, isJob[other] || slices.Contains(s.jobs, other)
		}
	}
	best := 0
	for _, candidate := range f.names() {
		s, rank := f.services[candidate], 1
		for _, isBetter := range []bool{s.isActive, len(s.ports)+len(s.exposed) > 0, !isNeeded[candidate], s.build != nil} {
			rank *= 2
			if isBetter {
				rank++
			}
		}
		if rank > best && s.runsModule(module) && !isJob[candidate] {
			name, best = candidate, rank
		}
	}
	return name
}

// imageName returns the name of an image without its registry and its tag.
func imageName(image string) string {
	name, _, _ := strings.Cut(path.Base(image), ":")
	name, _, _ = strings.Cut(name, "@")
	return name
}

// serviceWith returns the name of a service whose image matches a pattern, or "". It prefers one that the service user
// depends on.
func (f *composeFile) serviceWith(image *regexp.Regexp, user string) string {
	names := f.names()
	if s := f.services[user]; s != nil {
		names = slices.Concat(s.needs, names)
	}
	for _, name := range names {
		if s := f.services[name]; s != nil && image.MatchString(imageName(s.image)) {
			return name
		}
	}
	return ""
}

// privateValues returns those values of a .env that must not reach a scenario by way of ${NAME}.
func privateValues(variables map[string]string) (values []string) {
	for name, value := range variables {
		if value != "" && !redact.IsHarmless(value) && !locatorName.MatchString(name) && !databaseURL.MatchString(value) {
			values = append(values, value)
		}
	}
	return values
}

// hasPrivate reports whether a text from the container c has a value of a .env that may be secret.
func (s *serviceProject) hasPrivate(c *container, text string) bool {
	isInText := func(value string) bool { return strings.Contains(text, value) }
	return slices.ContainsFunc(slices.Concat(s.compose.private, c.private), isInText)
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
	for _, v := range s.variables {
		c.setVariable(v)
	}
	c.ports = slices.Concat(s.ports, s.exposed, c.ports)
	for _, m := range s.volumes {
		// A directory that the container may write to has the data of the user's own runs.
		if info, err := fs.Stat(project, m.source); err != nil || info.IsDir() && dataDir.MatchString(path.Base(m.source)) {
			c.volumes = append(c.volumes, m.target)
		} else {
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
