package gotests

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/gocmd"
)

// A goEnvironment is the working directory and the value of GOFLAGS with which gyre test runs the go command.
type goEnvironment struct {
	dir     string     // absolute; empty for the present one
	goFlags []string   // the words of GOFLAGS that are left for the go command
	changed bool       // they differ from the user's
	notes   []cli.Note // about the words that are left out
}

// readEnvironment interprets -C, -p and GOFLAGS. It sets the flags of cmd for which GOFLAGS has a default.
func (f *testFlags) readEnvironment(cmd *cobra.Command) (*goEnvironment, error) {
	env := &goEnvironment{}
	if f.dir != "" {
		var err error
		if env.dir, err = filepath.Abs(f.dir); err != nil {
			return nil, cli.Usage("-C %s: %w", f.dir, err)
		}
	}
	if err := env.applyGoFlags(cmd, gocmd.Getenv("GOFLAGS")); err != nil {
		return nil, err
	}
	if cmd.Flags().Changed("p") {
		env.goFlags, env.changed = append(env.goFlags, fmt.Sprint("-p=", f.programs)), true
	}
	return env, nil
}

// applyGoFlags passes each word in text, the value of GOFLAGS, to applyGoFlag, and keeps in env.goFlags those that are
// not consumed. The others must go, since flags such as -json would confuse the go commands that Gyre runs.
func (env *goEnvironment) applyGoFlags(cmd *cobra.Command, text string) error {
	onCommandLine := map[string]bool{}
	cmd.Flags().Visit(func(f *pflag.Flag) { onCommandLine[f.Name] = true })
	for _, word := range gocmd.Split(text) {
		switch consumed, err := env.applyGoFlag(cmd, word, onCommandLine); {
		case err != nil:
			return err
		case consumed:
			env.changed = true
		default:
			env.goFlags = append(env.goFlags, word)
		}
	}
	return nil
}

// idleFlags are the refused flags that change neither what is built nor what is checked: they concern only the work of
// the go command, or tune another refused flag.
const idleFlags = "a work x benchmem benchtime fuzzminimizetime fuzztime blockprofilerate memprofilerate " +
	"mutexprofilefraction"

// applyGoFlag handles one word of GOFLAGS. A flag that Gyre implements itself is set on cmd, unless onCommandLine has
// its name. One that Gyre refuses is an error, as on the command line, unless it is idle. The caller must remove the
// words that are consumed from GOFLAGS. All others stay there for the go command. So does -C: Gyre implements it, but
// takes it only from the command line.
func (env *goEnvironment) applyGoFlag(
	cmd *cobra.Command, arg string, onCommandLine map[string]bool,
) (consumed bool, err error) {
	if !IsFlag(arg) { // the go command will complain
		return false, nil
	}
	name, value, hasValue := splitFlag(arg)
	// row says how Gyre treats this flag of go test, and flag is its counterpart on cmd, if there is one.
	row, known := lookupGoFlag(name, value)
	flag := lookupFlag(cmd, name)
	if known && row.use == refused {
		if !slices.Contains(strings.Fields(idleFlags), name) {
			return false, cli.Usage("remove -%s from GOFLAGS, since gyre test does not have it: %s", name, row.note)
		}
		env.notes = append(env.notes, cli.Remark(cli.NotApplicable, "-%s in GOFLAGS has no effect: %s", name, row.note))
		return true, nil
	}
	isImplemented := known && row.use == implemented && flag != nil
	if !isImplemented || name == "C" {
		return false, nil
	}
	if onCommandLine[flag.Name] {
		return true, nil
	}
	if !hasValue {
		value = flag.NoOptDefVal
	}
	if err := cmd.Flags().Set(flag.Name, value); err != nil {
		return false, cli.Usage("%s in GOFLAGS: its value is not valid", arg)
	}
	return true, nil
}

// during calls work with the working directory and the GOFLAGS of env, and then restores those of the process. That is
// necessary because entering the sandbox starts the command again, and it must then find the directory and the
// variables with which the user has started it.
func (env *goEnvironment) during(work func() error) error {
	if env.dir != "" {
		before, err := os.Getwd()
		if err := errors.Join(err, os.Chdir(env.dir)); err != nil {
			return cli.Usage("-C: %w", err)
		}
		defer func() { _ = os.Chdir(before) }() // if it is gone, later errors say so
		defer setenv("PWD", env.dir)()
	}
	if env.changed {
		// The trailing space keeps the value from being empty, in which case the go command would use that of go env -w.
		text, _ := gocmd.Join(env.goFlags) // What has been split can be joined.
		defer setenv("GOFLAGS", text+" ")()
	}
	return work()
}

// setenv sets an environment variable, and returns the function that restores it. Only an invalid name could fail.
func setenv(name, value string) (restore func()) {
	before, wasSet := os.LookupEnv(name)
	_ = os.Setenv(name, value)
	if !wasSet {
		return func() { _ = os.Unsetenv(name) }
	}
	return func() { _ = os.Setenv(name, before) }
}
