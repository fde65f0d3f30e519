package replayenv

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// ToolexecCommand is the command of gyre that calls Toolexec.
const ToolexecCommand = "toolexec"

// Toolexec runs a tool for the flag -toolexec of the go command. The compiler gets the flags that rulesFile has for its
// package, in the place of those that a debugger has asked for. Each line of that file is a value of -gcflags.
func Toolexec(rulesFile, tool string, args []string, stdout, stderr io.Writer) error {
	c := exec.Command(tool, args...)
	c.Stdin, c.Stdout, c.Stderr = os.Stdin, stdout, stderr
	if strings.TrimSuffix(filepath.Base(tool), ".exe") != "compile" {
		return c.Run()
	}
	rules, err := os.ReadFile(rulesFile)
	if err != nil {
		return fmt.Errorf("%w (run gyre debug --settings again, or remove the replay's settings)", err)
	}
	if !slices.Equal(args, []string{"-V=full"}) {
		c.Args = append([]string{tool}, compilerArgs(string(rules), os.Getenv("TOOLEXEC_IMPORTPATH"), args)...)
		return c.Run()
	}

	// The go command asks for the compiler's version, with which it keys its cache. Add a hash of the rules, so that what
	// is compiled with them is not taken for the result of the flags that the go command knows of.
	c.Stdout = nil
	version, err := c.Output()
	if err != nil {
		return err
	}
	hash := sha256.Sum256(rules)
	_, err = fmt.Fprintf(stdout, "%s+gyre%x\n", strings.TrimSpace(string(version)), hash[:8])
	return err
}

// compilerArgs returns the compiler's arguments args with the flags that rules has for a package in front, and without
// a debugger's -N and -l. Each line of rules is a value of -gcflags, pattern=flags, and the last one whose pattern
// matches the package counts. description is the value of TOOLEXEC_IMPORTPATH: an import path, which for a test may be
// followed by the test binary's in brackets.
func compilerArgs(rules, description string, args []string) []string {
	// The tests of a package and their main function are compiled with the flags of that package.
	path, _, _ := strings.Cut(description, " [")
	path = strings.TrimSuffix(strings.TrimSuffix(path, ".test"), "_test")
	var flags []string
	for rule := range strings.Lines(rules) {
		pattern, value, _ := strings.Cut(rule, "=")
		tree, isTree := strings.CutSuffix(pattern, "/...")
		inTree := isTree && (path == tree || strings.HasPrefix(path, tree+"/"))
		inStd := pattern == "std" && slices.Contains(args, "-std")
		if pattern == "all" || pattern == path || inTree || inStd {
			flags = strings.Fields(value)
		}
	}
	isForDebugger := func(arg string) bool { return arg == "-N" || arg == "-l" }
	return append(flags, slices.DeleteFunc(slices.Clone(args), isForDebugger)...)
}
