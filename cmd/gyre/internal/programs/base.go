package programs

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/campaign/blame"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/textfile"
)

// BuildUsage describes the flag --build.
const BuildUsage = "with --base and a scenario: the shell `COMMAND` that builds the programs, to be run in the base"

// checkoutVariable hands the checkout of the base to the command that starts again in the sandbox.
const checkoutVariable = "GYRE_BASE_CHECKOUT"

// checkBaseFlags returns a usage error unless --base and --build are both given, or neither.
func checkBaseFlags(cmd *cobra.Command, f *subject.FuzzFlags) error {
	switch hasBase := cmd.Flags().Changed("base"); {
	case hasBase && strings.TrimSpace(f.Build) == "":
		return cli.Usage("--base: say how to build the programs of the base, as in --build 'gyre build -o server .'")
	case !hasBase && cmd.Flags().Changed("build"):
		return cli.Usage("--build builds the programs of the base: name that too, as in --base origin/main")
	}
	return nil
}

// checkOutBase returns a copy of the base that --base names, with its programs built, or nil without that flag. The
// caller must remove its directory. The build may need the network, so call this before entering the sandbox.
func checkOutBase(cmd *cobra.Command, f *subject.FuzzFlags, scenario string) (*program.Checkout, error) {
	if text := os.Getenv(checkoutVariable); text != "" && sandbox.Inside() && cmd.Flags().Changed("base") {
		checkout := &program.Checkout{}
		return checkout, json.Unmarshal([]byte(text), checkout)
	}
	base, err := command.FindBase(cmd, f.Base)
	if base == nil {
		return nil, err
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "removing the copy of the base", "nothing was searched")
	defer stop()
	checkout := &program.Checkout{}
	if checkout.Scenario, err = buildBase(ctx, base, scenario, f.Build); err != nil {
		checkout.Unusable = err.Error()
	}
	if ctx.Err() != nil {
		base.Close()
		return nil, cli.Exit(cli.Interrupted, nil)
	}
	checkout.Dir, checkout.Borrowed = base.Temp(), base.Borrowed()
	text, _ := json.Marshal(checkout) // it has only strings
	return checkout, os.Setenv(checkoutVariable, string(text))
}

// findGuiltyHunks adds to the findings of a campaign that has ended which hunks of the change cause them. It builds the
// subsets in a copy of its own, inside the sandbox: the builds of the base and the change have fetched the modules.
func findGuiltyHunks(ctx context.Context, f *subject.FuzzFlags, s *program.Subject, r *program.Result, live *cli.Live) {
	base, err := gitbase.Find(ctx, f.Base)
	if err == nil {
		defer base.Close()
	}
	build := func(ctx context.Context, subset *gitbase.Subset) (c program.Checkout) {
		err := base.Apply(ctx, *subset)
		if err == nil {
			c.Scenario, err = buildBase(ctx, base, s.Scenario, f.Build)
		}
		c.Dir = base.Temp()
		if err != nil {
			c.Unusable = err.Error()
		}
		return c
	}
	e := &blame.Experiment{
		Base:    func(context.Context) (*gitbase.Base, error) { return base, err },
		CasesOf: s.BlameCases(r, build), Progress: func(text string) { live.Show(func() string { return text }) },
		Role: func(c *gitbase.Change, file *gitbase.File) blame.Role {
			switch path := c.Abs(file.Path()); {
			case finding.SameFile(path, s.Scenario):
				return blame.Test
			case finding.SameFile(filepath.Dir(path), s.Corpus) || s.Runs(path): // These are results, and no sources.
				return blame.Fixture
			}
			return blame.Suspect
		},
	}
	e.Run(ctx, r.Findings)
}

// buildBase runs a shell command in the directory of the base that corresponds to the working directory, and returns
// the path of the scenario there. An error is a clause about the base.
func buildBase(ctx context.Context, base *gitbase.Base, file, command string) (string, error) {
	path, err := base.Dir(ctx, file)
	if err != nil {
		return "", err
	}
	text, err := textfile.Read(path, finding.MaxFileSize)
	if err != nil {
		return "", fmt.Errorf("it has no scenario %s", file)
	}
	err = runInBase(ctx, base, command)
	switch borrowed, borrowErr := base.BorrowEmbedded(ctx); {
	case borrowed:
		err = runInBase(ctx, base, command)
	case err != nil && borrowErr != nil:
		err = fmt.Errorf("%w; %w", err, borrowErr)
	}
	if err != nil {
		return "", err
	}
	if p, err := scenario.Parse(path, text); err == nil { // The comparison reports mistakes in the scenario.
		return path, buildControlPlane(p)
	}
	return path, nil
}

// runInBase runs the command that builds the programs in the copy of the working directory.
func runInBase(ctx context.Context, base *gitbase.Base, command string) (err error) {
	build := exec.CommandContext(ctx, "sh", "-c", command)
	if build.Dir, err = base.Dir(ctx, "."); err != nil {
		return err
	}
	bin, err := linkGyre(base.Temp())
	if err != nil {
		return err
	}
	build.Env = append(build.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	build.WaitDelay = time.Second // The children of a shell that was killed may keep its output open.
	if out, err := build.CombinedOutput(); err != nil {
		const maxLines = 5
		lines := strings.Split(strings.TrimSpace(string(out)), "\n")
		last := cli.Printable(strings.Join(lines[max(0, len(lines)-maxLines):], "; "))
		return fmt.Errorf("it does not build (%w): %s", err, strings.Join(append([]string{last}, base.Lacks()...), "; "))
	}
	return nil
}

// linkGyre returns a new directory in parent in which this program has the name gyre, whatever its own name is.
func linkGyre(parent string) (dir string, err error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	if dir, err = os.MkdirTemp(parent, "bin"); err != nil {
		return "", err
	}
	return dir, os.Symlink(self, filepath.Join(dir, "gyre"))
}
