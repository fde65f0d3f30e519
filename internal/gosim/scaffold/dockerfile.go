package scaffold

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/moby/buildkit/frontend/dockerfile/linter"
	"github.com/moby/buildkit/frontend/dockerfile/parser"
	"github.com/moby/buildkit/frontend/dockerfile/shell"
	"mvdan.cc/sh/v3/syntax"

	"gyre/internal/redact"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// A container says how the authors of a service start it.
type container struct {
	private []string // the values that may be secret, of the variables that its script reads

	sources             []string // the files that say so
	entrypoint, command []string
	variables           []variable
	ports               []string
	workDir             string
	mounts              []mount
	volumes             []string          // directories for data, which begin empty
	inline              map[string]string // the files that are here-documents of the Dockerfile, by their paths
	args                map[string]string // of the build
	builds              []goBuild
	experiments         string     // the GOEXPERIMENT of the builds
	earlier             [][]string // the commands that its script runs before the last
	hasLogic            bool       // the script also has commands that only a shell can follow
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

// The limits of a Dockerfile.
const (
	maxDockerfileSize = 256 << 10
	maxInstructions   = 2000
)

// An imageBuild says how an image is built. Its paths are relative to the module.
type imageBuild struct {
	context, dockerfile string
	inline              string // the text of the Dockerfile, if the compose file has it
	target              string
	args                map[string]string
}

// usualBuild is what docker build does in the module's directory.
var usualBuild = imageBuild{context: ".", dockerfile: "Dockerfile"}

// A dockerfile is the state of a build that runs nothing. BuildKit parses the instructions and expands their words.
type dockerfile struct {
	imageBuild
	dir      string // of the module, absolute
	lex      *shell.Lex
	expanded int

	globalArgs map[string]string
	stages     map[string]*container // by their names in lower case, and by their numbers
	stage      *container
	hasCommand bool // the stage has a CMD of its own

	builds      []goBuild
	experiments string
}

// readImage is like readDockerfile, but turns an error into a note.
func (p *Proposal) readImage(dir string, b imageBuild) *container {
	c, err := readDockerfile(dir, b)
	if err != nil {
		p.note("Gyre cannot read the Dockerfile, so the scenario does not follow it: %s.",
			redact.WithoutPasswords(err.Error()))
	}
	return c
}

// readDockerfile returns the container of an image that is built from the module in dir. It is empty if there is no
// Dockerfile, or with an error.
func readDockerfile(dir string, b imageBuild) (c *container, err error) {
	d := &dockerfile{imageBuild: b, globalArgs: map[string]string{}, stages: map[string]*container{}}
	text := b.inline
	if d.dir, err = filepath.Abs(dir); err == nil && text == "" {
		text, err = textfile.Read(filepath.Join(d.dir, b.dockerfile), maxDockerfileSize)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return &container{}, nil
	}
	if err == nil {
		c, err = d.read(text)
	}
	if err != nil {
		return &container{}, fmt.Errorf("%s: %w", b.dockerfile, safefile.Bare(err))
	}
	if b.inline == "" {
		c.sources = []string{b.dockerfile}
	}
	c.builds, c.experiments = d.builds, d.experiments
	return c, nil
}

// read returns the stage that is the target of the build, or else the last.
func (d *dockerfile) read(text string) (*container, error) {
	parsed, err := parser.Parse(strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	if n := len(parsed.AST.Children); n > maxInstructions {
		return nil, fmt.Errorf("it has %d instructions, and the limit is %d", n, maxInstructions)
	}
	stages, globalArgs, err := instructions.Parse(parsed.AST, linter.New(&linter.Config{SkipAll: true}))
	if err != nil {
		return nil, err
	}
	d.lex, d.stage = shell.NewLex(parsed.EscapeToken), &container{args: d.globalArgs}
	for i := range globalArgs {
		if err := d.apply(&globalArgs[i]); err != nil {
			return nil, err
		}
	}
	for i, stage := range stages {
		if err := d.beginStage(i, stage); err != nil {
			return nil, err
		}
		for _, command := range stage.Commands {
			if err := d.apply(command); err != nil {
				return nil, fmt.Errorf("line %d: %w", command.Location()[0].Start.Line, err)
			}
		}
		if d.target != "" && strings.EqualFold(stage.Name, d.target) {
			return d.stage, nil
		}
	}
	if d.target != "" {
		return nil, fmt.Errorf("it has no stage %s", d.target)
	}
	return d.stage, nil
}

// Get implements shell.EnvGetter.
func (d *dockerfile) Get(name string) (string, bool) {
	value, ok := d.stage.args[name]
	if i := slices.IndexFunc(d.stage.variables, func(v variable) bool { return v.name == name }); i >= 0 {
		value, ok = d.stage.variables[i].value, true
	}
	d.expanded += len(value)
	if d.expanded > maxExpansion {
		return "", true
	}
	return value, ok
}

// Keys implements shell.EnvGetter. Only BuildKit's linter needs them.
func (d *dockerfile) Keys() []string { return nil }

func (d *dockerfile) expand(word string) (string, error) {
	word, _, err := d.lex.ProcessWord(word, d)
	if d.expanded > maxExpansion {
		return "", errExpansion
	}
	return word, err
}

func (d *dockerfile) beginStage(number int, stage instructions.Stage) error {
	d.stage = &container{args: d.globalArgs}
	base, err := d.expand(stage.BaseName)
	d.stage, d.hasCommand = &container{workDir: "/", args: map[string]string{}, inline: map[string]string{}}, false
	if parent := d.stages[strings.ToLower(base)]; parent != nil {
		c := *parent
		c.variables, c.mounts = slices.Clone(c.variables), slices.Clone(c.mounts)
		c.ports, c.volumes = slices.Clone(c.ports), slices.Clone(c.volumes)
		c.args, c.inline = maps.Clone(c.args), maps.Clone(c.inline)
		d.stage = &c
	}
	d.stages[strconv.Itoa(number)], d.stages[strings.ToLower(stage.Name)] = d.stage, d.stage
	delete(d.stages, "")
	return err
}

func (d *dockerfile) apply(command instructions.Command) error {
	if expandable, ok := command.(instructions.SupportsSingleWordExpansion); ok {
		if err := expandable.Expand(d.expand); err != nil {
			return err
		}
	}
	c := d.stage
	switch command := command.(type) {
	case *instructions.ArgCommand:
		d.declare(command.Args)
	case *instructions.EnvCommand:
		for _, pair := range command.Env {
			c.setVariable(variable{name: pair.Key, value: pair.Value})
			d.noteExperiments([]string{pair.String()})
			if len(c.variables) > maxVariables {
				return fmt.Errorf("there are over %d variables", maxVariables)
			}
		}
	case *instructions.WorkdirCommand:
		c.workDir = within(c.workDir, command.Path)
	case *instructions.ExposeCommand:
		ports, err := d.expand(strings.Join(command.Ports, " "))
		c.ports = append(c.ports, strings.Fields(ports)...)
		return err
	case *instructions.VolumeCommand:
		c.volumes = append(c.volumes, command.Volumes...)
	case *instructions.AddCommand:
		d.copy(command.SourcesAndDest, "")
	case *instructions.CopyCommand:
		d.copy(command.SourcesAndDest, command.From)
	case *instructions.RunCommand:
		d.run(command.ShellDependantCmdLine)
	case *instructions.CmdCommand:
		c.command, d.hasCommand = wordsOf(command.ShellDependantCmdLine), true
	case *instructions.EntrypointCommand:
		c.entrypoint = wordsOf(command.ShellDependantCmdLine)
		if !d.hasCommand {
			c.command = nil
		}
	}
	return nil
}

// declare gives each argument the value of the build, or else its default, or else that from before the first stage.
func (d *dockerfile) declare(args []instructions.KeyValuePairOptional) {
	for _, arg := range args {
		value, ok := d.args[arg.Key]
		if !ok && arg.Value != nil {
			value, ok = *arg.Value, true
		}
		if !ok {
			value, ok = d.globalArgs[arg.Key]
		}
		if ok {
			d.stage.args[arg.Key] = value
			d.noteExperiments([]string{arg.Key + "=" + value})
		}
	}
}

// wordsOf returns the words of a CMD or an ENTRYPOINT. Their variables get their values when the container starts.
func wordsOf(line instructions.ShellDependantCmdLine) []string {
	if line.PrependShell {
		return []string{"sh", "-c", strings.Join(line.CmdLine, " ")}
	}
	return line.CmdLine
}

// run notes what a RUN compiles, under any condition.
func (d *dockerfile) run(line instructions.ShellDependantCmdLine) {
	if !line.PrependShell {
		d.noteCommand(line.CmdLine)
		return
	}
	text := strings.Join(line.CmdLine, " ")
	words := strings.Fields(text)
	for _, file := range line.Files {
		text += "\n" + file.Data + file.Name
	}
	if len(line.Files) == 1 && (len(words) == 1 || slices.ContainsFunc(words, isShell)) { // It runs a here-document.
		text = line.Files[0].Data
	}
	s := &script{values: maps.Clone(d.stage.args)}
	maps.Copy(s.values, d.stage.values())
	syntax.Walk(parseScript(text), func(node syntax.Node) bool { return !s.runSimple(node) })
	d.noteExperiments(s.exported)
	for _, command := range s.commands {
		d.noteCommand(command)
	}
}

// copy notes the files of the project that a COPY puts into the stage, directly or through an earlier one.
func (d *dockerfile) copy(files instructions.SourcesAndDest, stage string) {
	c := d.stage
	targetOf := func(name string, isOneOfSeveral bool) string {
		if strings.HasSuffix(files.DestPath, "/") || files.DestPath == "." || isOneOfSeveral {
			return within(c.workDir, path.Join(files.DestPath, path.Base(name)))
		}
		return within(c.workDir, files.DestPath)
	}
	for _, file := range files.SourceContents {
		c.inline[targetOf(file.Path, false)] = file.Data
	}
	for _, pattern := range files.SourcePaths {
		if stage == "" {
			pattern = path.Join(d.context, within("/", pattern))
		} else {
			pattern = cmp.Or(d.stages[strings.ToLower(stage)], &container{}).projectPath(within("/", pattern))
		}
		if pattern == "" {
			continue
		}
		absolute := filepath.Join(d.dir, pattern)
		// The context may lie above the module, which is then copied as a part of it.
		if module, err := filepath.Rel(absolute, d.dir); err == nil && filepath.IsLocal(module) {
			c.mounts = append(c.mounts, mount{".", within(c.workDir, path.Join(files.DestPath, filepath.ToSlash(module)))})
			continue
		}
		pattern, _ = filepath.Rel(d.dir, absolute) // Both are absolute.
		sources, _ := fs.Glob(os.DirFS(d.dir), filepath.ToSlash(pattern))
		for _, source := range sources {
			target := within(c.workDir, files.DestPath)
			if isFile(filepath.Join(d.dir, source)) {
				target = targetOf(source, len(sources) > 1)
			}
			c.mounts = append(c.mounts, mount{source, target})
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

// noteCommand notes the program that a command compiles, if any.
func (d *dockerfile) noteCommand(command []string) {
	d.noteExperiments(command)
	i := slices.Index(command, "go")
	if i < 0 || i+1 == len(command) || command[i+1] != "build" && command[i+1] != "install" {
		return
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

// packageDir returns the directory of an argument of the go command, which is a package or a file.
func packageDir(arg string) string {
	if path.Ext(arg) == ".go" {
		return path.Dir(arg)
	}
	return path.Clean(arg)
}
