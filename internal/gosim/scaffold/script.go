package scaffold

import (
	"cmp"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"gyre/internal/textfile"
)

// This file reads the shell scripts with which an image is built and a container starts.

// maxScriptSize limits a script, and also what its variables expand to.
const maxScriptSize = 64 << 10

// unknown stands in a word for what only a running shell can compute, such as the output of a command.
const unknown = "\uFFFD"

func isShell(program string) bool {
	return slices.Contains([]string{"sh", "ash", "bash", "dash", "ksh", "zsh"}, path.Base(program))
}

// followShell replaces a command line such as sh -c SCRIPT by the last command of that script.
func (c *container) followShell() {
	words := c.commandLine()
	if i := slices.Index(words, "-c"); i > 0 && i+1 < len(words) && isShell(words[i-1]) {
		c.follow(words[i+1], nil, nil)
	}
}

// followScript adds the last command of the container's script, if it has one, to the command line. The script stays
// in front of it as a wrapper, so that the rest counts only if it names the program.
func (c *container) followScript(dir string) {
	words := c.commandLine()
	if len(words) > 1 && isShell(words[0]) {
		words = words[1:]
	}
	if len(words) > 0 && isWrapper(words[0]) {
		text := cmp.Or(c.script(dir, within(c.workDir, words[0])), c.script(dir, within("/usr/local/bin", words[0])))
		c.follow(text, words[:1], words[1:])
		c.followShell()
	}
}

// script returns the text of a file of the container, or "" if it is not known or too long to be a script.
func (c *container) script(dir, name string) string {
	if text, ok := c.inline[name]; ok {
		return text
	}
	text, _ := textfile.Read(filepath.Join(dir, c.projectPath(name)), maxScriptSize)
	return text
}

// follow makes the container start with the last command of a script, behind a wrapper. It changes nothing if that
// command is not known, or if the script takes its arguments apart itself, as one that waits for a database does.
func (c *container) follow(text string, wrapper, args []string) {
	s := &script{values: c.values(), args: args}
	for _, statement := range parseScript(text).Stmts {
		s.run(statement)
	}
	if !s.endsInCommand || len(args) > 0 && !s.passesArgs {
		return
	}
	for _, v := range c.variables {
		if v.isPrivate && slices.Contains(s.used, v.name) { // The shell may have split it into words.
			for _, value := range privateValues(map[string]string{v.name: v.value}) {
				c.private = append(c.private, strings.Fields(value)...)
			}
		}
	}
	last := len(s.commands) - 1
	c.entrypoint, c.command = wrapper, s.commands[last][len(s.assigned):]
	c.earlier, c.hasLogic = append(c.earlier, s.commands[:last]...), c.hasLogic || s.hasLogic
	for _, assignment := range slices.Concat(s.exported, s.assigned) {
		name, value, _ := strings.Cut(assignment, "=")
		c.setVariable(variable{name: name, value: value})
	}
}

// parseScript returns the syntax tree of a script. It is empty if the text is too long, or does not parse.
func parseScript(text string) *syntax.File {
	if len(text) <= maxScriptSize {
		if file, err := syntax.NewParser().Parse(strings.NewReader(text), ""); err == nil {
			syntax.Walk(file, hideAlteredValues)
			return file
		}
	}
	return &syntax.File{}
}

// A script is the state of a shell that runs nothing. It never looks at Gyre's own environment, which may have secrets.
type script struct {
	values   map[string]string
	args     []string
	used     []string // the names of the variables that it has read
	expanded int      // the length of their values
	usedArgs bool     // in the words that were expanded last

	commands [][]string // each begins with the variables that only it gets
	exported []string   // as NAME=VALUE
	hasLogic bool       // it has other commands that may matter

	// These describe the latest statement that may run a program.
	endsInCommand, passesArgs bool
	assigned                  []string // the variables with which it begins
}

// run follows a statement as far as it is unconditional. It assumes that every command but a test succeeds.
func (s *script) run(statement *syntax.Stmt) {
	list, isList := statement.Cmd.(*syntax.BinaryCmd)
	isList = isList && !statement.Background && !hasTest(list.X)
	switch {
	case isList && list.Op == syntax.AndStmt:
		s.run(list.X)
		s.run(list.Y)
	case isList && list.Op == syntax.OrStmt:
		s.run(list.X)
		s.hasLogic = true
	case statement.Background || !s.runSimple(statement.Cmd):
		s.hasLogic, s.endsInCommand = true, false
	}
}

// hasTest reports whether a statement is a test such as [ -f a ], or a list that has one.
func hasTest(statement *syntax.Stmt) bool {
	switch command := statement.Cmd.(type) {
	case *syntax.BinaryCmd:
		return hasTest(command.X) || hasTest(command.Y)
	case *syntax.CallExpr:
		return len(command.Args) > 0 && (command.Args[0].Lit() == "[" || command.Args[0].Lit() == "test")
	}
	_, isTest := statement.Cmd.(*syntax.TestClause)
	return isTest
}

// runSimple follows a simple command or an assignment. It reports false for any other node.
func (s *script) runSimple(node syntax.Node) bool {
	switch node := node.(type) {
	case *syntax.DeclClause:
		if assigned := s.assign(node.Args, s.values); node.Variant.Value == "export" {
			s.exported = append(s.exported, assigned...)
		}
	case *syntax.CallExpr:
		switch words := s.fields(node.Args); {
		case len(words) == 0:
			s.assign(node.Assigns, s.values)
		case words[0] == "eval" || strings.Contains(words[0], unknown):
			return false
		case !slices.Contains([]string{":", "set", "echo", "printf", "sleep"}, words[0]):
			s.endsInCommand, s.passesArgs = true, s.usedArgs
			s.assigned = s.assign(node.Assigns, map[string]string{})
			s.commands = append(s.commands, slices.Concat(s.assigned, words))
		}
	default:
		return false
	}
	return true
}

// assign sets some variables in values, and returns them as NAME=VALUE.
func (s *script) assign(assignments []*syntax.Assign, values map[string]string) (assigned []string) {
	for _, a := range assignments {
		if a.Name == nil { // as in export $(cat .env)
			s.hasLogic = true
			continue
		}
		value, err := expand.Literal(s.config(), a.Value)
		switch {
		case err != nil || a.Array != nil:
			value = unknown
		case a.Naked || a.Append:
			value = s.Get(a.Name.Value).Str + value
		}
		values[a.Name.Value], assigned = value, append(assigned, a.Name.Value+"="+value)
		s.hasLogic = s.hasLogic || strings.Contains(value, unknown)
	}
	return assigned
}

// fields expands the words of a command.
func (s *script) fields(words []*syntax.Word) (all []string) {
	s.usedArgs = false
	for _, word := range words {
		fields, err := expand.Fields(s.config(), word)
		if err != nil {
			fields = []string{unknown}
		}
		all = append(all, fields...)
	}
	return all
}

// hideAlteredValues makes an expansion such as ${NAME%.yml} unknown. Its result could reveal most of a secret, and
// would not be recognized as one. The operators up to := only choose between the value and another word.
func hideAlteredValues(node syntax.Node) bool {
	p, ok := node.(*syntax.ParamExp)
	if ok && (p.Slice != nil || p.Repl != nil || p.Exp != nil && p.Exp.Op > syntax.AssignUnsetOrNull) {
		*p = syntax.ParamExp{Param: &syntax.Lit{Value: unknown}}
	}
	return true
}

func (s *script) config() *expand.Config {
	return &expand.Config{
		Env:       s,
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return unknown, nil },
		CmdSubst: func(w io.Writer, _ *syntax.CmdSubst) error {
			_, err := io.WriteString(w, unknown)
			return err
		},
	}
}

// Get implements expand.Environ.
func (s *script) Get(name string) expand.Variable {
	value, isSet := s.values[name]
	s.used, s.expanded = append(s.used, name), s.expanded+len(value)
	switch {
	case name == "@" || name == "*":
		s.usedArgs = true
		return expand.Variable{Set: true, Kind: expand.Indexed, List: append([]string{}, s.args...)}
	case name == unknown, isSet && s.expanded > maxScriptSize,
		strings.HasPrefix(name, "HOME "): // ~name is no user of this machine.
		value, isSet = unknown, true
	}
	return expand.Variable{Set: isSet, Kind: expand.String, Str: value}
}

// Set implements expand.WriteEnviron, for ${NAME:=DEFAULT}.
func (s *script) Set(name string, v expand.Variable) error {
	s.values[name] = v.String()
	return nil
}

// Each implements expand.Environ. Only ${!PREFIX*} needs it.
func (*script) Each(func(string, expand.Variable) bool) {}
