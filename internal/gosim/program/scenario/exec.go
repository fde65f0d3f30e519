package scenario

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// The forms of the line that lets commands in pods succeed.
const (
	ExecUsage       = "exec PODS succeeds"
	execPrintsUsage = "exec PODS prints FILE [for WORDS]"
)

// maxExecOutput is the most that a command can print, in bytes.
const maxExecOutput = 1 << 20

// An execLine is an exec line for one pattern of pods.
type execLine struct {
	protocol.Exec
	file string // that has the output, or ""
}

func (l execLine) String() string {
	text := "exec pods/" + string(l.Pods)
	switch {
	case l.file == "":
		return text + " succeeds"
	case l.Words == "":
		return text + " prints " + l.file
	}
	return text + " prints " + l.file + " for " + l.Words
}

// Execs returns the commands that succeed, in the order of their lines.
func (c *Cluster) Execs() (execs protocol.Execs) {
	for _, line := range c.execs {
		execs = append(execs, line.Exec)
	}
	return execs
}

// parseExec parses the rest of an exec line, "PODS succeeds" or "PODS prints FILE [for WORDS]". The pods are named as
// for a fake.
func (p *Plan) parseExec(rest string) error {
	errUsage := errors.New("exec: write " + ExecUsage + " or " + execPrintsUsage + ", as in exec pods/db-* succeeds")
	words := strings.Fields(rest)
	verb := slices.IndexFunc(words, func(word string) bool { return word == "succeeds" || word == "prints" })
	if verb < 1 {
		return errUsage
	}
	var line execLine
	switch operands := words[verb+1:]; {
	case words[verb] == "succeeds" && len(operands) == 0:
	case words[verb] == "prints" && len(operands) == 1:
		line.file = operands[0]
	case words[verb] == "prints" && len(operands) > 2 && operands[1] == "for":
		line.file, line.Words = operands[0], strings.Join(operands[2:], " ")
	default:
		return errUsage
	}
	if line.file != "" {
		var err error
		if line.Output, err = readOutput(p.Path(line.file)); err != nil {
			return fmt.Errorf("exec: %s: %w", line.file, safefile.Bare(err))
		}
	}
	c := p.Cluster()
	for word := range strings.SplitSeq(strings.Join(words[:verb], " "), ",") {
		name, isPod := strings.CutPrefix(strings.TrimSpace(word), "pods/")
		line.Pods = protocol.Pattern(name)
		if !isPod || !line.Pods.IsValid() {
			return errUsage
		}
		c.execs = append(c.execs, line)
	}
	return nil
}

// readOutput returns the bytes of a file that a command prints.
func readOutput(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxExecOutput+1))
	switch {
	case err != nil:
		return "", err
	case len(data) > maxExecOutput:
		return "", textfile.LongError{Most: maxExecOutput}
	case !utf8.Valid(data): // The control plane gets them as a string in JSON, which would replace these bytes.
		return "", errors.New("is not UTF-8, and a command can print nothing else")
	}
	return string(data), nil
}
