package cmdtest

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/need"
)

// Printed is the output of a command and its exit code.
type Printed struct {
	Stdout, Stderr string
	Code           int
}

// A Shell runs command lines as a user types them. It serves scripts, transcripts and the pages of the manual.
type Shell struct {
	Dir string   // the working directory, which a command may change
	Env []string // of duplicate variables, the last one counts
	Bin string   // the first directory of PATH, in which gyre is a link to Binary
}

// NewShell returns a shell in an empty directory. It has the given variables, and none of the user's settings of git.
func NewShell(t *testing.T, env ...string) *Shell {
	t.Helper()
	s := &Shell{Dir: t.TempDir(), Bin: t.TempDir()}
	check.Must(t, os.Symlink(Binary, filepath.Join(s.Bin, "gyre")))
	gitConfig := filepath.Join(s.Bin, "gitconfig")
	check.Must(t, os.WriteFile(gitConfig, []byte("[user]\nname = reader\nemail = reader@example.com\n"), 0o666))
	own := []string{"PATH=" + s.Bin + string(os.PathListSeparator) + os.Getenv("PATH"), "GIT_CONFIG_GLOBAL=" + gitConfig}
	s.Env = slices.Concat(os.Environ(), own, env)
	return s
}

// plainCommand matches a line that runs gyre, and in which bash would only split the words.
var plainCommand = regexp.MustCompile(`^gyre( [-\w./=,:]+)*$`)

// Run runs a command line. Unless that is a plain call of gyre, the test is skipped where there is no bash.
func (s *Shell) Run(t *testing.T, line string) Printed {
	t.Helper()
	if plainCommand.MatchString(line) {
		return s.execute(t, filepath.Join(s.Bin, "gyre"), strings.Fields(line)[1:]...)
	}
	need.Programs(t, "bash")
	lastDir := filepath.Join(s.Bin, "dir")
	printed := s.execute(t, "bash", "-o", "pipefail", "-c", `trap 'pwd >"$0"' EXIT; `+line, lastDir)
	s.Dir = strings.TrimSpace(ContentOf(t, lastDir))
	return printed
}

func (s *Shell) execute(t *testing.T, program string, args ...string) Printed {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = s.Dir, append(slices.Clip(s.Env), "PWD="+s.Dir)
	return capture(t, cmd)
}

// Interrupt runs gyre, sends it SIGINT, and returns what it has printed. The signal comes later and later, until
// isEnough accepts that or a minute has not sufficed. stdin is its input, which then stays open.
func (s *Shell) Interrupt(t *testing.T, stdin string, isEnough func(Printed) bool, args ...string) Printed {
	t.Helper()
	for wait := 200 * time.Millisecond; ; wait *= 2 {
		cmd := exec.Command(Binary, args...)
		var stdout, stderr strings.Builder
		cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = s.Dir, append(slices.Clip(s.Env), "PWD="+s.Dir), &stdout, &stderr
		input, err := cmd.StdinPipe()
		check.Must(t, errors.Join(err, cmd.Start()))
		go io.WriteString(input, stdin)
		time.Sleep(wait)
		check.Must(t, cmd.Process.Signal(os.Interrupt))
		_ = cmd.Wait() // The exit code says how it has ended.
		printed := Printed{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
		if isEnough(printed) || wait > 30*time.Second {
			return printed
		}
	}
}

// capture runs a command, and fails the test if it does not start.
func capture(t *testing.T, cmd *exec.Cmd) Printed {
	t.Helper()
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return Printed{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

// A Transcript is a series of commands, each after the prompt "$ " and followed by what it prints.
type Transcript []struct{ Command, Output string }

var prompt = regexp.MustCompile(`(?m)^\$ `)

// ParseTranscript parses a transcript. It ignores the text before the first prompt.
func ParseTranscript(text string) Transcript {
	parts := prompt.Split(text, -1)[1:]
	steps := make(Transcript, len(parts))
	for i, part := range parts {
		steps[i].Command, steps[i].Output, _ = strings.Cut(part, "\n")
	}
	return steps
}

func (steps Transcript) String() string {
	var b strings.Builder
	for _, step := range steps {
		b.WriteString("$ " + step.Command + "\n" + step.Output)
	}
	return b.String()
}
