package scaffold

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/textfile"
)

// This file reads the shell script with which a container starts. It follows only what happens unconditionally.

var (
	opensBlock   = regexp.MustCompile(`^(if|case|for|while|until)\s|\{$`)
	closesBlock  = regexp.MustCompile(`(^|;\s*)(fi|esac|done|\})\s*($|[;<>|#])`)
	setsVariable = regexp.MustCompile(`^(export\s+|readonly\s+)?([A-Za-z_]\w*)=(\S*|"[^"]*"|'[^']*')$`)
	// isComputed matches what only a shell can evaluate.
	isComputed   = regexp.MustCompile("`|\\$\\(|\\||^eval\\s|&$|\\$\\{[^}]*[#%/=]").MatchString
	hasNoEffect  = regexp.MustCompile(`^(set|echo|printf|sleep)\s`).MatchString
	redirection  = regexp.MustCompile(`\s(\d?>>?|&>|<)\s*\S+`)
	allArguments = regexp.MustCompile(`"?\$(@|\{@\}|\*)"?`)
)

// followScript adds the last command of the container's script, if it has one, to the command line. The script stays
// in front of it as a wrapper, so that the rest counts only if it names the program.
func (c *container) followScript(dir string) {
	words, before := c.commandLine()
	if len(words) > 1 && slices.Contains([]string{"sh", "bash", "/bin/sh", "/bin/bash"}, words[0]) {
		words = words[1:]
	}
	if len(words) == 0 || !isWrapper(words[0]) {
		return
	}
	text := cmp.Or(c.script(dir, within(c.workDir, words[0])), c.script(dir, within("/usr/local/bin", words[0])))
	commands, exported, hasLogic := scriptCommands(text, c.values(), words[1:])
	if len(commands) == 0 {
		return
	}
	last := len(commands) - 1
	c.entrypoint, c.command = slices.Concat(words[:1], commands[last]), nil
	c.earlier, c.hasLogic = append(before, commands[:last]...), hasLogic
	for _, v := range exported {
		c.setVariable(v)
	}
}

const maxScriptSize = 64 << 10

// script returns the text of a file of the container, or "" if it is not known or too long to be a script.
func (c *container) script(dir, name string) string {
	if text, ok := c.inline[name]; ok {
		return text
	}
	text, _ := textfile.Read(filepath.Join(dir, c.projectPath(name)), maxScriptSize)
	return text
}

// scriptCommands returns the commands that a script always runs, or nil if its last is not known, and the variables
// that it exports. hasLogic reports whether it has other commands that may matter.
func scriptCommands(script string, values map[string]string, args []string) (
	commands [][]string, exported []variable, hasLogic bool) {
	var words []string // of the latest line
	const arguments = "\x00"
	depth := 0
	for line := range strings.Lines(continuesBelow.ReplaceAllString(commentLine.ReplaceAllString(script, ""), " ")) {
		line, _, _ = strings.Cut(strings.TrimSpace(line), " #")
		if line == "" {
			continue
		}
		if words != nil {
			commands, words = append(commands, splitCommands(words)...), nil
		}
		if opensBlock.MatchString(line) {
			depth++
		}
		switch m := setsVariable.FindStringSubmatch(line); {
		case hasNoEffect(line):
		case depth > 0 || isComputed(line):
			hasLogic = true
		case m != nil:
			values[m[2]] = strings.Join(shellWords(interpolate(m[3], values)), " ")
			if strings.HasPrefix(m[1], "export") {
				exported = append(exported, variable{name: m[2], value: values[m[2]]})
			}
		default:
			line = allArguments.ReplaceAllString(redirection.ReplaceAllString(line, ""), arguments)
			words = shellWords(interpolate(line, values))
		}
		if closesBlock.MatchString(line) {
			depth = max(0, depth-1)
		}
	}
	if i := slices.Index(words, arguments); i >= 0 {
		words = slices.Replace(words, i, i+1, args...)
	} else if len(args) > 0 { // The script takes them apart itself, as one that waits for a database does.
		return nil, nil, false
	}
	if words == nil {
		return nil, nil, false
	}
	return append(commands, splitCommands(words)...), exported, hasLogic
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

// interpolate replaces $NAME and ${NAME:-DEFAULT}, as long as the result is not too long for a script. It never looks
// at Gyre's own environment, which may have secrets.
func interpolate(text string, values map[string]string) string {
	size := 0
	return shellVariable.ReplaceAllStringFunc(text, func(match string) string {
		m := shellVariable.FindStringSubmatch(match)
		size += len(values[m[1]+m[2]])
		switch value := values[m[1]+m[2]]; {
		case size > maxScriptSize:
			return ""
		case match == "$$":
			return "$"
		case m[3] == "-" && value == "", m[3] == "+" && value != "":
			return m[4]
		default:
			return value
		}
	})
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
	return slices.DeleteFunc(commands, func(command []string) bool { return len(command) == 0 })
}
