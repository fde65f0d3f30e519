package scaffold

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"

	"gyre/internal/redact"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// This file reads a compose file with compose-go, the library of Docker Compose. Unlike Compose it takes no variable
// from its own environment, which may have secrets, and fetches nothing.

// The limits of a compose file. The library itself limits what the aliases of YAML expand to.
const (
	maxComposeSize = 1 << 20 // of each file, and of each file of variables
	maxReferences  = 200     // to other files, by include and extends
	maxServices    = 2000
	maxVariables   = 1000     // of a container
	maxExpansion   = 16 << 20 // bytes that all variables expand to, also in a Dockerfile
)

var errExpansion = fmt.Errorf("its variables expand to over %d MiB", maxExpansion>>20)

// A composeReader reads the compose file of the module in a directory.
type composeReader struct {
	module string // absolute, like root
	root   string // of the repository

	dirs       []string // in which a file that is referred to may be
	references int
	refusal    error // why the latest of them is not followed
	expanded   int
	used       types.Mapping // the variables to which the compose file refers
}

// readCompose returns the compose file of the module in dir. It has no services if there is none, or with an error.
func readCompose(dir string) (*composeFile, error) {
	root, below, err := repositoryOf(dir)
	if err != nil {
		return &composeFile{}, err
	}
	module := filepath.Join(string(root), below)
	r := &composeReader{module: module, root: string(root), used: types.Mapping{}}
	f, paths := &composeFile{services: map[string]*composeService{}}, r.find()
	if len(paths) == 0 {
		return f, nil
	}
	for _, path := range paths {
		f.sources = append(f.sources, r.relative(path))
	}
	f.name = f.sources[0]
	if err := r.read(f, paths); err != nil {
		text := strings.ReplaceAll(err.Error(), module+string(filepath.Separator), "")
		return &composeFile{name: f.name}, errors.New(redact.WithoutPasswords(strings.Join(strings.Fields(text), " ")))
	}
	return f, nil
}

// find returns the path of the compose file, and that of its override file if it has one.
func (r *composeReader) find() (paths []string) {
	dirs := []string{r.module}
	for _, below := range []string{"docker", "deploy", "deployments"} {
		dirs = append(dirs, filepath.Join(r.module, below))
	}
	for above := r.module; above != r.root; above = filepath.Dir(above) {
		dirs = append(dirs, filepath.Dir(above))
	}
	for _, dir := range dirs {
		for _, names := range [][]string{ // in Compose's order of preference
			{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"},
			{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"},
		} {
			i := slices.IndexFunc(names, func(name string) bool { return isFile(filepath.Join(dir, name)) })
			if i < 0 {
				break
			}
			paths = append(paths, filepath.Join(dir, names[i]))
		}
		if len(paths) > 0 {
			break
		}
	}
	return paths
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// relative returns a path of the repository as seen from the module, with slashes, and "" for any other.
func (r *composeReader) relative(path string) string {
	if inRoot, err := filepath.Rel(r.root, path); err != nil || !filepath.IsLocal(inRoot) {
		return ""
	}
	name, _ := filepath.Rel(r.module, path) // Both are absolute.
	return filepath.ToSlash(name)
}

// read adds the services of some files to f.
func (r *composeReader) read(f *composeFile, paths []string) error {
	config := types.ConfigDetails{WorkingDir: filepath.Dir(paths[0]), Environment: types.Mapping{}}
	for _, path := range paths {
		text, err := textfile.Read(path, maxComposeSize)
		if err != nil {
			return fmt.Errorf("%s: %w", path, safefile.Bare(err))
		}
		config.ConfigFiles = append(config.ConfigFiles, types.ConfigFile{Filename: path, Content: []byte(text)})
	}
	dotEnv := types.EnvFile{Path: filepath.Join(config.WorkingDir, ".env")}
	isPrivate, err := r.readVariables(dotEnv, config.Environment, nil)
	if err != nil {
		return err
	}
	r.dirs = []string{config.WorkingDir}
	project, err := r.load(config)
	if err != nil {
		return err
	}
	if len(project.Services) > maxServices {
		return fmt.Errorf("it has %d services, and the limit is %d", len(project.Services), maxServices)
	}
	profiles := strings.Split(config.Environment["COMPOSE_PROFILES"], ",")
	for _, name := range project.ServiceNames() {
		s := r.convert(project, project.Services[name])
		s.isActive = project.Services[name].HasProfile(profiles)
		if s.variables, err = r.environment(project.Services[name], config.Environment); err != nil {
			return err
		}
		f.services[name] = s
	}
	if isPrivate {
		f.private = privateValues(r.used)
	}
	return nil
}

// load returns the project with the services of all profiles.
func (r *composeReader) load(config types.ConfigDetails) (project *types.Project, err error) {
	logrus.SetOutput(io.Discard) // The library warns of unset variables and obsolete fields there.
	defer func() {
		if v := recover(); v != nil { // It merges files before it has checked the types of their fields.
			err = fmt.Errorf("a field has the wrong type: %v", v)
		}
	}()
	return loader.LoadWithContext(context.Background(), config, func(o *loader.Options) {
		o.SetProjectName("project", false)
		o.Profiles, o.ResourceLoaders = []string{"*"}, []loader.ResourceLoader{r}
		o.SkipResolveEnvironment, o.SkipResolveLabels = true, true // A checkout may have only examples of these files.
		o.SkipConsistencyCheck = true                              // It is about networks, volumes and the like.
		o.Interpolate.Substitute = func(text string, lookup template.Mapping) (string, error) {
			r.expanded += len(text)
			text, err := template.Substitute(text, r.limited(func(name string) (value string, ok bool) {
				r.used[name], ok = lookup(name)
				return r.used[name], ok
			}))
			if r.expanded > maxExpansion {
				return "", errExpansion
			}
			return text, err
		}
	})
}

// limited returns a lookup of variables that counts what it returns, and returns nothing once that is too much.
func (r *composeReader) limited(lookup func(string) (string, bool)) func(string) (string, bool) {
	return func(name string) (string, bool) {
		value, ok := lookup(name)
		r.expanded += len(value)
		if r.expanded > maxExpansion {
			return "", true
		}
		return value, ok
	}
}

var remoteFile = regexp.MustCompile(`^(\w+://|git@)`)

// Accept implements loader.ResourceLoader. It takes only the files that must not be read, and leaves the others to the
// library. That does not say to which directory a path is relative, so Accept tries all that it has seen.
func (r *composeReader) Accept(name string) bool {
	r.references++
	switch {
	case r.references > maxReferences:
		r.refusal = fmt.Errorf("it refers to other files more than %d times", maxReferences)
		return true
	case remoteFile.MatchString(name):
		r.refusal = fmt.Errorf("%s is not on this machine, and gyre init fetches nothing", name)
		return true
	}
	for _, dir := range r.dirs {
		path := name
		if !filepath.IsAbs(name) {
			path = filepath.Join(dir, name)
		}
		switch info, err := os.Stat(path); {
		case err != nil:
		case !info.Mode().IsRegular() || info.Size() > maxComposeSize:
			r.refusal = fmt.Errorf("%s is no file of at most %d MiB", name, maxComposeSize>>20)
			return true
		case !slices.Contains(r.dirs, filepath.Dir(path)):
			r.dirs = append(r.dirs, filepath.Dir(path))
		}
	}
	return false
}

// Load implements loader.ResourceLoader.
func (r *composeReader) Load(context.Context, string) (string, error) { return "", r.refusal }

// Dir implements loader.ResourceLoader.
func (r *composeReader) Dir(string) string { return "" }

var (
	lineNumber  = regexp.MustCompile(`line \d+`)
	commentLine = regexp.MustCompile(`(?m)^\s*#.*\n?`)
)

// readVariables adds the variables of a file to values, if the checkout has that file or an example of it. isPrivate
// reports whether it is the file itself. The values of outer take precedence in references.
func (r *composeReader) readVariables(file types.EnvFile, values, outer types.Mapping) (isPrivate bool, err error) {
	dir, name := filepath.Split(file.Path)
	path := filepath.Join(dir, withExample(os.DirFS(dir), name))
	if !isFile(path) {
		return false, nil
	}
	text, err := textfile.Read(path, maxComposeSize)
	if err != nil {
		return false, fmt.Errorf("%s: %w", path, safefile.Bare(err))
	}
	r.expanded += len(text)
	lookup := r.limited(func(name string) (string, bool) {
		if value, ok := outer[name]; ok {
			return value, true
		}
		return values.Resolve(name)
	})
	if file.Format == "raw" { // Compose adds this format to the library's.
		maps.Copy(values, types.NewMapping(strings.Fields(commentLine.ReplaceAllString(text, ""))))
	} else if err := dotenv.ParseWithFormat(strings.NewReader(text), path, values, lookup, ""); err != nil {
		// The error may quote a secret.
		return false, errors.New(strings.TrimSpace(path+" "+lineNumber.FindString(err.Error())) + " is not NAME=VALUE")
	}
	switch {
	case r.expanded > maxExpansion:
		return false, errExpansion
	case len(values) > maxVariables:
		return false, fmt.Errorf("%s has over %d variables", path, maxVariables)
	}
	return path == file.Path, nil
}

// environment returns the variables of a service, in the order of their names.
func (r *composeReader) environment(s types.ServiceConfig, project types.Mapping) (all []variable, err error) {
	values, hasPrivateFile := types.Mapping{}, false
	own := s.Environment.Resolve(project.Resolve)
	for _, file := range s.EnvFiles {
		isPrivate, err := r.readVariables(file, values, project.Clone().Merge(own.ToMapping()))
		if err != nil {
			return nil, err
		}
		hasPrivateFile = hasPrivateFile || isPrivate
	}
	for name, value := range own {
		values[name] = ""
		if value != nil {
			values[name] = *value
		}
		if passed, ok := project[name]; ok && passed == values[name] { // A name without a value takes that of .env.
			r.used[name] = passed
		}
	}
	if len(values) > maxVariables {
		return nil, fmt.Errorf("the service %s has over %d variables", s.Name, maxVariables)
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		_, isOwn := own[name]
		all = append(all, variable{name, values[name], hasPrivateFile && !isOwn})
	}
	return all, nil
}

// convert returns what matters of a service, except for its variables.
func (r *composeReader) convert(project *types.Project, from types.ServiceConfig) *composeService {
	s := &composeService{
		image: from.Image, workDir: from.WorkingDir, entrypoint: from.Entrypoint, command: from.Command,
		exposed: from.Expose, aliases: []string{from.Name, from.ContainerName, from.Hostname}, tmpfs: from.Tmpfs,
		runsOnce: from.Restart == "no" || strings.HasPrefix(from.Restart, "on-failure"), replicas: from.GetScale(),
	}
	if b := from.Build; b != nil {
		s.build = &imageBuild{inline: b.DockerfileInline, target: b.Target, args: b.Args.ToMapping()}
		s.build.context, s.build.dockerfile = r.relative(b.Context), r.relative(b.Dockerfile)
		if !filepath.IsAbs(b.Dockerfile) {
			s.build.dockerfile = r.relative(filepath.Join(b.Context, b.Dockerfile))
		}
	}
	for _, port := range from.Ports {
		s.ports = append(s.ports, fmt.Sprint(port.Target))
	}
	for _, v := range from.Volumes {
		m := mount{target: v.Target}
		switch v.Type {
		case types.VolumeTypeBind:
			m.source = r.relative(v.Source)
		case types.VolumeTypeTmpfs:
			s.tmpfs = append(s.tmpfs, v.Target)
		}
		s.volumes = append(s.volumes, m)
	}
	for _, c := range from.Configs {
		if file := project.Configs[c.Source].File; file != "" && c.Target != "" {
			s.volumes = append(s.volumes, mount{r.relative(file), c.Target})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(from.Networks)) {
		if network := from.Networks[name]; network != nil {
			s.aliases = append(s.aliases, network.Aliases...)
		}
	}
	s.needs = slices.Sorted(maps.Keys(from.DependsOn))
	for _, name := range s.needs {
		if from.DependsOn[name].Condition == types.ServiceConditionCompletedSuccessfully {
			s.jobs = append(s.jobs, name)
		}
	}
	return s
}

// readDotEnv returns the variables of the .env in dir, or of its example. It has none if it cannot be read.
func readDotEnv(dir string) map[string]string {
	file, values := types.EnvFile{Path: filepath.Join(dir, ".env")}, types.Mapping{}
	if _, err := new(composeReader).readVariables(file, values, nil); err != nil {
		return nil
	}
	return values
}
