package programs

import (
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gosim/scaffold"
	"gyre/internal/wrap"
)

// InitCommand returns the command gyre init.
func InitCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "init [DIR]",
		Short: "Write a first scenario and the workflow for CI",
		Long: `Init reads the Go module in DIR, writes the files with which it uses Gyre, and prints the commands to run
next. It never overwrites a file, and runs none of your code.

For a service, it writes the scenario service.txt and drafts the workload requests.hurl from the HTTP routes. It takes
the command, variables, port, files and databases from the compose file, the Dockerfile and the source, and copies no
secret. The first gyre run says what is left to fill in.

For a kubebuilder or operator-sdk project, it writes the scenario operator.txt. That installs what make deploy does,
runs the operator as its Deployment says, and applies and deletes its samples.

For every module, it writes a workflow for GitHub, or for GitLab if the repository is there. The workflow runs
gyre test, and the scenario if there is one.`,
		Example: `  gyre init`,
		Args:    command.AtMostArgs(1, "one directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir := "."
			if len(args) == 1 {
				dir = args[0]
			}
			proposal, err := scaffold.Propose(dir, cmd.ErrOrStderr())
			if err == nil {
				err = applyProposal(cmd.OutOrStdout(), dir, proposal)
			}
			if err != nil {
				return cli.Exit(cli.BadUsage, err)
			}
			return nil
		},
	}
}

// applyProposal creates those files of a proposal that the project in dir lacks, and prints them and what to do next.
func applyProposal(w io.Writer, dir string, p *scaffold.Proposal) error {
	width := cli.Width(cli.PageWidth)
	for i, f := range p.Files {
		created, err := f.Create(dir)
		if err != nil {
			return err
		}
		path := cli.Printable(filepath.Join(dir, f.Path))
		switch {
		case f.Summary != "" && created:
			fmt.Fprintln(w, strings.Join(wrap.Words("Wrote "+path+", which "+f.Summary+".", width), "\n"))
		case f.Summary != "":
			fmt.Fprintf(w, "%s exists, and stays as it is.\n", path)
		case created:
			fmt.Fprintf(w, "Wrote %s:\n\n%s", path, indented(f.Text))
		default:
			fmt.Fprintf(w, "%s exists, and stays as it is. A new one would be:\n\n%s", path, indented(f.Text))
		}
		if f.Summary == "" || i == len(p.Files)-1 {
			fmt.Fprintln(w)
		}
	}
	for _, note := range p.Notes {
		fmt.Fprintf(w, "%s\n\n", strings.Join(wrap.Words(cli.Printable(note), width), "\n"))
	}
	fmt.Fprint(w, "Next, run:\n\n")
	if filepath.Clean(dir) != "." {
		fmt.Fprintln(w, "  cd", cli.Quote(dir))
	}
	for _, line := range p.Commands {
		fmt.Fprintln(w, " ", line)
	}
	return nil
}

// indented returns a text with two spaces before each line that is not empty.
func indented(text string) string { return regexp.MustCompile(`(?m)^.`).ReplaceAllString(text, "  $0") }
