package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/safefile"
)

// This file turns the arguments that stand for several things, directories and package patterns, into batches.

// splitPattern returns the directory of an argument, and whether it is a pattern such as ./..., which follows the
// rules of the go command.
func splitPattern(arg string) (dir string, isPattern bool) {
	if dir, ok := strings.CutSuffix(filepath.ToSlash(arg), "/..."); ok {
		return filepath.FromSlash(cmp.Or(dir, "/")), true
	}
	return arg, false
}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// savedBatches returns the saved files that args name, and those below the directories and patterns among them. What
// no subject recognizes goes to the model, which says what is wrong with it.
func savedBatches(args []string) (all batches, err error) {
	seen := map[string]bool{}
	add := func(s *subject, path string) {
		if absolute, _ := filepath.Abs(path); !seen[absolute] {
			seen[absolute] = true
			all.add(s, path)
		}
	}
	for _, arg := range args {
		dir, isPattern := splitPattern(arg)
		if !isDirectory(dir) {
			add(cmp.Or(ownerOf("replay", arg), modelSubject), arg)
			continue
		}
		for _, s := range subjects {
			paths, err := s.findSaved(dir)
			if err != nil {
				return nil, cli.Exit(cli.BadUsage, err)
			}
			for _, path := range paths {
				if !isPattern || matchesPattern(dir, path) && !isOtherTrace(path) {
					add(s, path)
				}
			}
		}
	}
	return all, nil
}

// matchesPattern reports whether a file below root belongs to root/... Like the go command, it leaves out other
// modules, hidden directories, vendored code, and the packages in testdata.
func matchesPattern(root, path string) bool {
	rel, _ := filepath.Rel(root, filepath.Dir(path)) // The path begins with root.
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

// findFiles returns the files below dir that keep accepts, except those that editors and people leave behind.
func findFiles(dir string, keep func(path string) bool) (paths []string, err error) {
	// The separator makes WalkDir follow a root that is a symbolic link.
	err = filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", filepath.Clean(path), safefile.Reason(err))
		case e.IsDir() && e.Name() == ".git":
			return fs.SkipDir
		case !e.IsDir() && !finding.IsStray(e.Name()) && keep(path):
			paths = append(paths, path)
		}
		return nil
	})
	return paths, err
}

// fileOfDirectory returns the name itself, unless that is a directory or a pattern. That stands for the saved file
// below it, if there is only one.
func fileOfDirectory(cmd *cobra.Command, name string) (string, error) {
	dir, _ := splitPattern(name)
	if isBuiltinScenario(name) || !isDirectory(dir) {
		return name, nil
	}
	found, err := savedBatches([]string{name})
	if err != nil {
		return "", err
	}
	verb, saved := cmd.Name(), found.args()
	own := scenariosIn(dir)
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
		verb, tests := cmd.Name(), goPattern(filepath.Dir(name), "")
		return command.Refuse(name+" is Go source: name its package",
			command.Line([]string{verb, tests}, command.GivenFlags(cmd, command.AnyFlag)))
	}
	return nil
}

// asReplay returns the user's command as one of gyre replay, with the flags that this has.
func asReplay(cmd *cobra.Command) string {
	return command.Rewritten(cmd, "replay", func(flag string) bool {
		return findVerb(cmd, "replay").Flags().Lookup(flag) != nil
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
		dir, _ := splitPattern(arg)
		for _, name := range scenariosIn(dir) {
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
	dir, isPattern := splitPattern(arg)
	entries, err := os.ReadDir(dir)
	if isPattern {
		return err == nil && (moduleRoot(dir) != "" || slices.ContainsFunc(entries, isWorkspace))
	}
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.HasSuffix(e.Name(), "_test.go") })
}

func isWorkspace(e fs.DirEntry) bool { return e.Name() == "go.work" }

// namesPackages reports whether an argument of run or fuzz stands for Go packages, by their directory or import path.
func namesPackages(cmd *cobra.Command, arg string) bool {
	if isBuiltinScenario(arg) {
		return false
	}
	if dir, _ := splitPattern(arg); isDirectory(dir) {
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

// moduleRoot returns the absolute directory of the module that contains dir, or "".
func moduleRoot(dir string) string {
	dir, err := filepath.Abs(dir)
	for ; err == nil; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			break
		}
	}
	return ""
}

// otherModule returns the root of the module that contains dir, unless the go command finds that from the working
// directory.
func otherModule(dir string) string {
	if root := moduleRoot(dir); root != moduleRoot(".") {
		return root
	}
	return ""
}

// goPattern returns an argument as the go command needs it, if that runs in module, or else in the working directory.
func goPattern(arg, module string) string {
	dir, isPattern := splitPattern(arg)
	if !isDirectory(dir) { // It is an import path.
		return arg
	}
	from, _ := filepath.Abs(module)
	to, _ := filepath.Abs(dir)
	rel, err := filepath.Rel(from, to)
	if err != nil {
		return arg
	}
	pattern := filepath.ToSlash(rel)
	if filepath.IsLocal(rel) && rel != "." {
		pattern = "./" + pattern
	}
	if isPattern {
		pattern += "/..."
	}
	return pattern
}

// packageBatches returns the packages that args name. Those whose tests use simtest belong to that subject.
func packageBatches(cmd *cobra.Command, args []string) (all batches, err error) {
	const format = `{{if or .TestGoFiles .XTestGoFiles}}{{.Dir}}{{"\t"}}{{join .TestImports " "}} ` +
		`{{join .XTestImports " "}}{{end}}`
	for _, arg := range args {
		dir, _ := splitPattern(arg)
		module := otherModule(dir)
		list := slices.Concat([]string{"list", "-C", cmp.Or(module, "."), "-e", "-f", format},
			givenGoFlags(cmd, buildFlagNames), []string{goPattern(arg, module)})
		out, err := build.Go(cmd.Context(), list)
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		var plain, simulated []string
		for line := range strings.Lines(string(out)) {
			switch dir, imports, hasTests := strings.Cut(line, "\t"); {
			case hasTests && viatest.Drives(strings.Fields(imports)):
				simulated = append(simulated, goPattern(dir, ""))
			case hasTests:
				plain = append(plain, goPattern(dir, ""))
			}
		}
		if len(simulated) == 0 {
			plain = []string{arg}
		}
		for _, path := range plain {
			all.add(goTestsSubject, path)
		}
		for _, path := range simulated {
			all.add(simtestSubject, path)
		}
	}
	return all, nil
}

// runOrFuzz carries out run or fuzz on what names stand for: packages, or one scenario or saved file. files are the
// reports that the user has asked for.
func runOrFuzz(cmd *cobra.Command, names []string, files *ciFlags, do func(searcher) error) error {
	if slices.ContainsFunc(names, func(name string) bool { return !namesPackages(cmd, name) }) {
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
	if err := checkFlags(cmd, strings.Join(names, " "), all.subjects()...); err != nil {
		return err
	}
	if len(all) == 1 {
		return do(all[0].subject.openPackages(all[0]))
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
	return ownerOf("replay", path) != nil && !slices.Contains(scenariosIn(filepath.Dir(path)), filepath.Clean(path))
}

// openOperand returns the only argument of a verb that takes one scenario or saved file.
func openOperand(cmd *cobra.Command) (target, error) {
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
