// Package replayenv writes the settings with which go test replays a schedule, for a shell and for editors.
//
// A replay needs an overlay and flags for the compiler. A shell can pass both to the go command. An editor cannot: to
// debug a test, VS Code drops the user's -gcflags, and Delve adds its own for all packages. So editors get environment
// variables that make the go command run the compiler through Gyre, which sets the flags (toolexec.go).
package replayenv

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gocmd"
)

// A Build is the way in which the go command has to build and run a replay.
type Build struct {
	Overlay string   // the value of -overlay
	Flags   []string // the other build flags, each a single word
	Env     []string
	Dir     string   // the value of -C, or empty
	Test    string   // the name of the test
	Package []string // what names the package on a command line
}

// Shell returns the go test command that builds and runs the replay, quoted for a POSIX shell, with each build flag on
// a line of its own. The many that only clear the compiler's flags share one.
func (b Build) Shell() string {
	quoted := func(words ...string) string {
		words = slices.Clone(words)
		for i, word := range words {
			words[i] = cli.Quote(word)
		}
		return strings.Join(words, " ")
	}
	var env strings.Builder
	for _, setting := range b.Env {
		name, value, _ := strings.Cut(setting, "=")
		fmt.Fprintf(&env, "%s=%s ", name, cli.Quote(value))
	}
	command := []string{"go", "test", "-vet=off"}
	if b.Dir != "" {
		command = slices.Insert(command, 2, "-C", b.Dir)
	}
	lines := []string{env.String() + quoted(command...), quoted("-overlay=" + b.Overlay)}
	clears := func(flag string) bool { return strings.HasSuffix(flag, "=") }
	for i, flag := range b.Flags {
		if i > 0 && clears(flag) && clears(b.Flags[i-1]) {
			lines[len(lines)-1] += " " + quoted(flag)
		} else {
			lines = append(lines, quoted(flag))
		}
	}
	lines = append(lines, quoted(append([]string{"-run", "^" + b.Test + "$"}, b.Package...)...))
	return strings.Join(lines, " \\\n  ") + "\n"
}

// EditorEnv returns environment variables with which an editor's go test builds the replay. An editor may pass its own
// -gcflags, which would override the replay's. So EditorEnv writes the replay's -gcflags to a file next to the overlay,
// and has the go command run the compiler through Toolexec, which applies them from there. gyre is the path of this
// program, and goflags is the user's GOFLAGS.
func (b Build) EditorEnv(gyre, goflags string) ([]string, error) {
	var rules []string
	flags := []string{"-vet=off", "-overlay=" + b.Overlay}
	for _, flag := range b.Flags {
		if rule, isRule := strings.CutPrefix(flag, "-gcflags="); isRule {
			rules = append(rules, rule)
		} else {
			flags = append(flags, flag)
		}
	}
	rulesFile := filepath.Join(filepath.Dir(b.Overlay), "gcflags")
	if err := os.WriteFile(rulesFile, []byte(strings.Join(rules, "\n")), 0o666); err != nil {
		return nil, err
	}
	toolexec, err := gocmd.Join([]string{gyre, ToolexecCommand, rulesFile})
	if err != nil {
		return nil, err
	}
	added, err := gocmd.Join(append(flags, "-toolexec="+toolexec))
	return append(slices.Clone(b.Env), "GOFLAGS="+strings.TrimSpace(goflags+" "+added)), err
}

// VSCode returns the content of a settings.json that gives tests the environment variables.
func VSCode(env []string) string {
	variables := map[string]string{}
	for _, setting := range env {
		name, value, _ := strings.Cut(setting, "=")
		variables[name] = value
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	_ = encoder.Encode(map[string]any{"go.testEnvVars": variables}) // strings can always be encoded
	return text.String()
}

// GoLand returns the text for the field Environment of a run configuration.
func GoLand(env []string) string {
	env = slices.Clone(env)
	for i, setting := range env {
		env[i] = strings.ReplaceAll(setting, ";", `\;`)
	}
	return strings.Join(env, ";") + "\n"
}
