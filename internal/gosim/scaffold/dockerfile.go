package scaffold

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A container says how the authors of a service start it.
type container struct {
	sources             []string // the files that say so
	entrypoint, command []string
	variables           []variable
	ports               []string
	workDir             string
	mounts              []mount
	volumes             []string // directories for data, which begin empty
	builds              []goBuild
	experiments         string // the GOEXPERIMENT of the builds
	prepares            bool   // its script does something before it starts the service
}

// A variable is an environment variable of a container.
type variable struct {
	name, value string
	isPrivate   bool // it comes from a file of variables, where projects keep their secrets
}

// A mount gives a container a file or a directory of the project.
type mount struct{ source, target string }

// A goBuild is a go build or go install in a Dockerfile.
type goBuild struct{ dir, program, tags string }

func (c *container) setVariable(v variable) {
	c.variables = append(slices.DeleteFunc(c.variables, func(old variable) bool { return old.name == v.name }), v)
}

func (c *container) values() map[string]string {
	values := map[string]string{}
	for _, v := range c.variables {
		values[v.name] = v.value
	}
	return values
}

var (
	shellWord      = regexp.MustCompile(`&&|;|(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'\\;])+`)
	shellQuoting   = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'[^']*'|\\.`)
	shellVariable  = regexp.MustCompile(`\$\$|\$(\w+)|\$\{(\w+)(?::?([-?+])([^{}]*))?\}`)
	commentLine    = regexp.MustCompile(`(?m)^\s*#.*\n?`)
	continuesBelow = regexp.MustCompile(`\\[ \t\r]*\n`)
)

// shellWords splits a command line as a shell does.
func shellWords(line string) []string {
	words := shellWord.FindAllString(line, -1)
	for i := range words {
		words[i] = shellQuoting.ReplaceAllStringFunc(words[i], func(quoted string) string {
			if quoted[0] == '\\' {
				return quoted[1:]
			}
			return strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)
		})
	}
	return words
}

// interpolate replaces $NAME and ${NAME:-DEFAULT}. It never looks at Gyre's own environment, which may have secrets.
func interpolate(text string, values map[string]string) string {
	return shellVariable.ReplaceAllStringFunc(text, func(match string) string {
		m := shellVariable.FindStringSubmatch(match)
		switch value := values[m[1]+m[2]]; {
		case match == "$$":
			return "$"
		case m[3] == "-" && value == "", m[3] == "+" && value != "":
			return m[4]
		default:
			return value
		}
	})
}

// A dockerfile is the state of reading one.
type dockerfile struct {
	project fs.FS
	args    map[string]string
	stages  map[string]*container // by their names in lower case, and by their numbers
	count   int                   // of the stages
	stage   *container
	builds  []goBuild

	experiments string
}

// readDockerfile returns the stage of a Dockerfile that has the name target, or else the last. It is empty if there is
// no such file.
func readDockerfile(project fs.FS, name, target string) *container {
	d := &dockerfile{project: project, args: map[string]string{}, stages: map[string]*container{}, stage: &container{}}
	text, err := fs.ReadFile(project, name)
	if err != nil {
		return d.stage
	}
	for line := range strings.Lines(continuesBelow.ReplaceAllString(commentLine.ReplaceAllString(string(text), ""), " ")) {
		if words := strings.Fields(line); len(words) > 1 {
			d.apply(strings.ToUpper(words[0]), strings.TrimSpace(strings.TrimSpace(line)[len(words[0]):]))
		}
	}
	c := cmp.Or(d.stages[strings.ToLower(target)], d.stage)
	c.sources, c.builds, c.experiments = []string{name}, d.builds, d.experiments
	return c
}

func (d *dockerfile) apply(verb, rest string) {
	c, values := d.stage, maps.Clone(d.args)
	maps.Copy(values, c.values())
	var words []string
	isExecForm := json.Unmarshal([]byte(rest), &words) == nil
	if !isExecForm {
		words = shellWords(interpolate(rest, values))
	}
	if len(words) == 0 && !isExecForm {
		return
	}
	switch verb {
	case "FROM":
		d.beginStage(slices.DeleteFunc(words, func(word string) bool { return strings.HasPrefix(word, "--") }))
	case "ARG":
		name, value, _ := strings.Cut(strings.Join(words, " "), "=")
		d.args[name] = cmp.Or(value, d.args[name])
	case "ENV":
		if len(words) > 0 && !strings.Contains(words[0], "=") { // the old form, ENV NAME VALUE
			words = []string{words[0] + "=" + strings.Join(words[1:], " ")}
		}
		for _, word := range words {
			name, value, _ := strings.Cut(word, "=")
			c.setVariable(variable{name: name, value: value})
		}
		d.noteExperiments(words)
	case "WORKDIR":
		c.workDir = within(c.workDir, strings.Join(words, " "))
	case "EXPOSE":
		c.ports = append(c.ports, words...)
	case "VOLUME":
		c.volumes = append(c.volumes, words...)
	case "COPY", "ADD":
		d.copy(words)
	case "RUN":
		d.noteBuilds(words)
		d.noteExperiments(words)
	case "ENTRYPOINT", "CMD":
		if !isExecForm { // Its variables get their values when the container starts.
			words = []string{"sh", "-c", rest}
		}
		if verb == "CMD" {
			c.command = words
		} else {
			c.entrypoint = words
		}
	}
}

func (d *dockerfile) beginStage(words []string) {
	d.stage = &container{workDir: "/"}
	if len(words) == 0 {
		return
	}
	if parent := d.stages[strings.ToLower(words[0])]; parent != nil {
		*d.stage = *parent
		d.stage.variables, d.stage.mounts = slices.Clone(parent.variables), slices.Clone(parent.mounts)
	}
	d.stages[strconv.Itoa(d.count)] = d.stage
	d.count++
	if len(words) == 3 { // FROM IMAGE AS NAME
		d.stages[strings.ToLower(words[2])] = d.stage
	}
}

// copy notes the files of the project that a COPY puts into the stage, directly or through an earlier one.
func (d *dockerfile) copy(words []string) {
	var from *container
	for len(words) > 0 && strings.HasPrefix(words[0], "--") {
		if name, ok := strings.CutPrefix(words[0], "--from="); ok {
			from = cmp.Or(d.stages[strings.ToLower(name)], &container{})
		}
		words = words[1:]
	}
	for _, pattern := range words[:max(0, len(words)-1)] {
		if from != nil {
			pattern = from.projectPath(within("/", pattern))
		}
		sources, _ := fs.Glob(d.project, strings.TrimPrefix(path.Clean(pattern), "/"))
		for _, source := range sources {
			target := words[len(words)-1]
			info, err := fs.Stat(d.project, source)
			if err == nil && !info.IsDir() && (strings.HasSuffix(target, "/") || target == "." || len(sources) > 1) {
				target = path.Join(target, path.Base(source))
			}
			if pattern != "" {
				d.stage.mounts = append(d.stage.mounts, mount{source, within(d.stage.workDir, target)})
			}
		}
	}
}

// projectPath returns the file of the project that would be at an absolute path of the container, or "".
func (c *container) projectPath(name string) string {
	for _, m := range slices.Backward(c.mounts) {
		if rest, ok := below(name, m.target); ok {
			return path.Join(m.source, rest)
		}
	}
	return ""
}

// below returns name relative to dir, if it is that directory or lies in it.
func below(name, dir string) (rest string, ok bool) {
	rest, ok = strings.CutPrefix(name+"/", strings.TrimSuffix(dir, "/")+"/")
	return path.Clean(rest), ok
}

var setsExperiments = regexp.MustCompile(`^GOEXPERIMENT=(\w[\w,]*)$`)

// noteExperiments notes the experiments of the toolchain that some words turn on. The source may not compile without.
func (d *dockerfile) noteExperiments(words []string) {
	for _, word := range words {
		if m := setsExperiments.FindStringSubmatch(word); m != nil {
			d.experiments = m[1]
		}
	}
}

// noteBuilds notes the programs that the words of a RUN compile.
func (d *dockerfile) noteBuilds(words []string) {
	for _, command := range splitCommands(words) {
		i := slices.Index(command, "go")
		if i < 0 || i+1 == len(command) || command[i+1] != "build" && command[i+1] != "install" {
			continue
		}
		b := goBuild{dir: "."}
		for args := command[i+2:]; len(args) > 0; args = args[1:] {
			flag, value, hasValue := strings.Cut(args[0], "=")
			if !hasValue && len(args) > 1 && regexp.MustCompile(`^--?(o|tags|ldflags|gcflags|mod)$`).MatchString(flag) {
				args, value = args[1:], args[1]
			}
			switch {
			case flag == "-o":
				b.program = path.Base(value)
			case strings.TrimLeft(flag, "-") == "tags":
				b.tags = strings.Join(strings.Fields(value), ",")
			case !strings.HasPrefix(flag, "-"):
				b.dir = packageDir(flag)
			}
		}
		b.dir = cmp.Or(d.stage.projectPath(within(d.stage.workDir, b.dir)), b.dir)
		b.program = cmp.Or(b.program, path.Base(b.dir))
		d.builds = append(d.builds, b)
	}
}

// packageDir returns the directory of an argument of the go command, which is a package or a file.
func packageDir(arg string) string {
	if path.Ext(arg) == ".go" {
		return path.Dir(arg)
	}
	return path.Clean(arg)
}

// splitCommands splits the words of a script at && and ;.
func splitCommands(words []string) [][]string {
	commands := [][]string{nil}
	for _, word := range words {
		if word == "&&" || word == ";" {
			commands = append(commands, nil)
		} else {
			commands[len(commands)-1] = append(commands[len(commands)-1], word)
		}
	}
	return commands
}
