package verb

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/cmd/gyre/internal/simtests"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/program"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
)

// This file turns the arguments that stand for several things, directories and package patterns, into batches.

// savedBatches returns the saved files that args name, and those below the directories and patterns among them. What
// no subject recognizes goes to the model, which says what is wrong with it.
func savedBatches(args []string) (all batches, err error) {
	seen := map[string]bool{}
	add := func(s *subject.Subject, path string) {
		if absolute, _ := filepath.Abs(path); !seen[absolute] {
			seen[absolute] = true
			all.add(s, path)
		}
	}
	for _, arg := range args {
		dir, isPattern := subject.SplitPattern(arg)
		if !subject.IsDirectory(dir) {
			add(cmp.Or(OwnerOf("replay", arg), openziti.Subject), arg)
			continue
		}
		saved, err := savedBelow(dir, isPattern)
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		for _, s := range Subjects {
			for _, path := range saved[s] {
				add(s, path)
			}
		}
	}
	return all, nil
}

// savedBelow returns the saved files of each subject below a directory, or those that match dir/...
func savedBelow(dir string, isPattern bool) (map[*subject.Subject][]string, error) {
	saved := map[*subject.Subject][]string{}
	// The separator makes WalkDir follow a root that is a symbolic link.
	err := filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", filepath.Clean(path), safefile.Reason(err))
		case e.IsDir() && (e.Name() == ".git" || isPattern && !matchesPattern(dir, path)):
			return fs.SkipDir
		case subject.IsDirectory(path):
			return nil
		}
		if strings.HasPrefix(path, "-") { // It would pass for a flag in a printed command, or for standard input.
			path = "./" + path
		}
		f := finding.Inspect(path)
		if s := saverOf(f); s != nil && !(isPattern && openziti.IsOtherTrace(f)) {
			saved[s] = append(saved[s], path)
		}
		return nil
	})
	slices.SortFunc(saved[programs.Subject], program.CompareFileNames)
	return saved, err
}

// matchesPattern reports whether a directory below root belongs to root/... Like the go command, it leaves out other
// modules, hidden directories, vendored code, and the packages in testdata.
func matchesPattern(root, path string) bool {
	rel, _ := filepath.Rel(root, path) // The path begins with root.
	dir, inTestdata := root, false
	for name := range strings.SplitSeq(filepath.ToSlash(rel), "/") {
		if name == "." {
			break
		}
		dir = filepath.Join(dir, name)
		_, err := os.Stat(filepath.Join(dir, "go.mod"))
		isSkipped := name == "vendor" || name[0] == '.' || name[0] == '_'
		if err == nil || isSkipped && !inTestdata || name == "testdata" && inTestdata {
			return false
		}
		inTestdata = inTestdata || name == "testdata"
	}
	return true
}

// fileOfDirectory returns the name itself, unless that is a directory or a pattern. That stands for the saved file
// below it, if there is only one.
func fileOfDirectory(cmd *cobra.Command, name string) (string, error) {
	dir, _ := subject.SplitPattern(name)
	if openziti.IsBuiltinScenario(name) || !subject.IsDirectory(dir) {
		return name, nil
	}
	found, err := savedBatches([]string{name})
	if err != nil {
		return "", err
	}
	verb, saved := cmd.Name(), found.args()
	own := programs.ScenariosIn(dir)
	switch isSearch := verb == "run" || verb == "fuzz"; {
	case len(own) > 0 && (isSearch || len(saved) == 0):
		return "", refuseWithEach(cmd, name+" is a directory: name one of its scenarios", own)
	case len(saved) == 0 && hasGoTests(name):
		return "", nothingSaved(name)
	case len(saved) == 0: // The caller says that a directory is no scenario.
		return name, nil
	case len(saved) == 1:
		return saved[0], nil
	case verb == "run":
		return "", command.Refuse(fmt.Sprintf("gyre run takes one file, and %s has %d", name, len(saved)),
			asReplay(cmd))
	}
	return "", refuseWithEach(cmd, fmt.Sprintf("gyre %s takes one file, and %s has %d", verb, name, len(saved)), saved)
}

// checkNotMistaken returns an error for a name that was clearly meant as something other than a scenario, so that an
// error about scenarios would mislead.
func checkNotMistaken(cmd *cobra.Command, name string) error {
	_, err := os.Stat(name)
	path := filepath.ToSlash(name)
	isSavedByTest := strings.Contains(path, "testdata/gyre/") || strings.Contains(path, viatest.DefaultRoot+"/")
	switch {
	case err != nil && isSavedByTest:
		return cli.Usage("%s: %w (gyre replay ./... lists the saved failures)", name, safefile.Reason(err))
	case err == nil && strings.HasSuffix(name, "_test.go"):
		verb, tests := cmd.Name(), subject.GoPattern(filepath.Dir(name), "")
		return command.Refuse(name+" is Go source: name its package",
			command.Line([]string{verb, tests}, command.GivenFlags(cmd, command.AnyFlag)))
	}
	return nil
}

// asReplay returns the user's command as one of gyre replay, with the flags that this has.
func asReplay(cmd *cobra.Command) string {
	return command.Rewritten(cmd, "replay", func(flag string) bool {
		return command.FindVerb(cmd, "replay").Flags().Lookup(flag) != nil
	})
}

// refuseWithEach refuses a command, and offers it with the first few of some names in place of its arguments.
func refuseWithEach(cmd *cobra.Command, why string, names []string) error {
	const maxOffers = 5
	var offers []string
	for _, name := range names[:min(len(names), maxOffers)] {
		offers = append(offers,
			command.Line([]string{cmd.Name(), name}, command.GivenFlags(cmd, command.AnyFlag)))
	}
	return command.Refuse(why, offers...)
}

// nothingSaved returns the error for directories or patterns without a saved file. It offers the searches that might
// save one.
func nothingSaved(args ...string) error {
	var offers []string
	for _, arg := range args {
		dir, _ := subject.SplitPattern(arg)
		for _, name := range programs.ScenariosIn(dir) {
			offers = append(offers, command.Line([]string{"fuzz", name}))
		}
		if hasGoTests(arg) {
			offers = append(offers, command.Line([]string{"fuzz", arg}))
		}
	}
	why := "there is no saved failure in " + strings.Join(args, ", ")
	if len(offers) == 0 {
		return cli.Usage("%s (gyre test and gyre fuzz save what they find)", why)
	}
	return command.Refuse(why, offers...)
}

// hasGoTests reports whether an argument is a directory with Go tests, or a pattern in a module.
func hasGoTests(arg string) bool {
	dir, isPattern := subject.SplitPattern(arg)
	entries, err := os.ReadDir(dir)
	if isPattern {
		return err == nil && (subject.ModuleRoot(dir) != "" || slices.ContainsFunc(entries, isWorkspace))
	}
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.HasSuffix(e.Name(), "_test.go") })
}

func isWorkspace(e fs.DirEntry) bool { return e.Name() == "go.work" }

// NamesPackages reports whether an argument of run or fuzz stands for Go packages, by their directory or import path.
func NamesPackages(cmd *cobra.Command, arg string) bool {
	if openziti.IsBuiltinScenario(arg) {
		return false
	}
	if dir, _ := subject.SplitPattern(arg); subject.IsDirectory(dir) {
		return hasGoTests(arg)
	}
	_, err := os.Stat(arg)
	if err == nil || !strings.Contains(arg, "/") || strings.HasPrefix(arg, ".") || filepath.IsAbs(arg) {
		return false
	}
	// Only packages of the user's own module count, so that a mistyped path is not looked up on the network.
	module, err := build.Go(cmd.Context(), []string{"list", "-m"})
	return err == nil && slices.ContainsFunc(strings.Fields(string(module)), func(path string) bool {
		return strings.HasPrefix(arg+"/", path+"/")
	})
}

// packageBatches returns the packages that args name. Those whose tests use simtest belong to that subject.
func packageBatches(cmd *cobra.Command, args []string) (all batches, err error) {
	const format = `{{if or .TestGoFiles .XTestGoFiles}}{{.Dir}}{{"\t"}}{{join .TestImports " "}} ` +
		`{{join .XTestImports " "}}{{end}}`
	for _, arg := range args {
		dir, _ := subject.SplitPattern(arg)
		module := subject.OtherModule(dir)
		list := slices.Concat([]string{"list", "-C", cmp.Or(module, "."), "-e", "-f", format},
			subject.GivenGoFlags(cmd, subject.BuildFlagNames), []string{subject.GoPattern(arg, module)})
		out, err := build.Tool{Cgo: true}.Go(cmd.Context(), list)
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		var plain, simulated []string
		for line := range strings.Lines(string(out)) {
			switch dir, imports, hasTests := strings.Cut(line, "\t"); {
			case hasTests && viatest.Drives(strings.Fields(imports)):
				simulated = append(simulated, subject.GoPattern(dir, ""))
			case hasTests:
				plain = append(plain, subject.GoPattern(dir, ""))
			}
		}
		if len(simulated) == 0 {
			plain = []string{arg}
		}
		for _, path := range plain {
			all.add(gotests.Subject, path)
		}
		for _, path := range simulated {
			all.add(simtests.Subject, path)
		}
	}
	return all, nil
}

// runOrFuzz carries out run or fuzz on what names stand for: packages, or one scenario or saved file. files are the
// reports that the user has asked for.
func runOrFuzz(cmd *cobra.Command, names []string, files *command.CIFlags, do func(subject.Searcher) error) error {
	if slices.ContainsFunc(names, func(name string) bool { return !NamesPackages(cmd, name) }) {
		if len(names) > 1 {
			return refuseSeveral(cmd, names)
		}
		t, err := openTarget(cmd, names[0])
		if err != nil {
			return err
		}
		return do(t)
	}
	all, err := packageBatches(cmd, names)
	if err != nil {
		return err
	}
	if command.IsOn(cmd, "simtest") {
		all = slices.DeleteFunc(all, func(b subject.Batch) bool { return b.Subject != simtests.Subject })
		if len(all) == 0 {
			report := reportfile.New(cmd.CommandPath(), time.Now())
			report.Tests, report.Notices = true, []ci.Notice{{Text: "no package has tests that use simtest"}}
			fmt.Fprintln(cmd.ErrOrStderr(), report.Notices[0].Text)
			return files.Finish(report, nil)
		}
	}
	if err := CheckFlags(cmd, strings.Join(names, " "), all.subjects()...); err != nil {
		return err
	}
	if len(all) == 1 {
		return do(all[0].Subject.OpenPackages(all[0]))
	}
	return all.runApart(cmd, cmd.Name(), files)
}

// refuseSeveral returns the error for a verb that has got several names where it takes one.
func refuseSeveral(cmd *cobra.Command, names []string) error {
	why := fmt.Sprintf("gyre %s takes one scenario or file, not %d", cmd.Name(), len(names))
	isScenario := func(name string) bool { return !isSaved(name) }
	if cmd.Name() == "run" && !slices.ContainsFunc(names, isScenario) {
		return command.Refuse(why, asReplay(cmd))
	}
	return refuseWithEach(cmd, why, names)
}

// isSaved reports whether path is a file in which Gyre has saved a failure.
func isSaved(path string) bool {
	return OwnerOf("replay", path) != nil &&
		!slices.Contains(programs.ScenariosIn(filepath.Dir(path)), filepath.Clean(path))
}

// openOperand returns the only argument of a verb that takes one scenario or saved file.
func openOperand(cmd *cobra.Command) (subject.Target, error) {
	switch names, _ := command.Operands(cmd); len(names) {
	case 0:
		return nil, cli.Usage("gyre %s needs a saved failure or a scenario: a file, - for standard input, or a name "+
			"from: gyre list scenarios", cmd.Name())
	case 1:
		return openTarget(cmd, names[0])
	default:
		return nil, refuseSeveral(cmd, names)
	}
}

// RefuseFiles returns an error if gyre test has got a scenario or a saved file in place of a package.
func RefuseFiles(cmd *cobra.Command, _ []string) error {
	names, _ := command.Operands(cmd)
	for _, name := range names {
		verb := "fuzz"
		switch {
		case cmd.ArgsLenAtDash() == 0 || strings.HasSuffix(name, ".go") || subject.IsDirectory(name):
			continue
		case isSaved(name):
			verb = "replay"
		case OwnerOf(verb, name) == nil && !openziti.IsModelScenario(name):
			continue
		}
		flags := command.GivenFlags(cmd, func(flag string) bool {
			return command.FindVerb(cmd, verb).Flags().Lookup(flag) != nil && len(owners(verb, flag)) == 0
		})
		return command.Refuse(name+" is not a package",
			command.Line([]string{verb, name}, flags))
	}
	return nil
}
