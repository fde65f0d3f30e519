package scaffold

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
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
func (c *container) followScript(project fs.FS) {
	words, before := c.commandLine()
	if len(words) > 1 && slices.Contains([]string{"sh", "bash", "/bin/sh", "/bin/bash"}, words[0]) {
		words = words[1:]
	}
	if len(words) == 0 || !isWrapper(words[0]) {
		return
	}
	text, err := fs.ReadFile(project, c.projectPath(within(c.workDir, words[0])))
	if err != nil {
		text, _ = fs.ReadFile(project, c.projectPath(within("/usr/local/bin", words[0])))
	}
	last, exported, doesMore := lastCommand(string(text), c.values(), words[1:])
	if last == nil {
		return
	}
	c.entrypoint, c.command = slices.Concat(words[:1], last), nil
	c.prepares = doesMore || len(before) > 0
	for _, v := range exported {
		c.setVariable(v)
	}
}

// lastCommand returns the words of the command that ends a script, or nil if they are not known, and the variables
// that the script exports. doesMore reports whether it has other commands that may matter.
func lastCommand(script string, values map[string]string, args []string) (
	words []string, exported []variable, doesMore bool) {
	const arguments = "\x00"
	depth := 0
	for line := range strings.Lines(continuesBelow.ReplaceAllString(commentLine.ReplaceAllString(script, ""), " ")) {
		line, _, _ = strings.Cut(strings.TrimSpace(line), " #")
		if line == "" {
			continue
		}
		doesMore, words = doesMore || words != nil, nil
		if opensBlock.MatchString(line) {
			depth++
		}
		switch m := setsVariable.FindStringSubmatch(line); {
		case hasNoEffect(line):
		case depth > 0 || isComputed(line):
			doesMore = true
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
	return words, exported, doesMore
}
