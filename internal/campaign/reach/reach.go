// Package reach finds the statements of a change that the runs of a green campaign have not executed.
//
// Counters of coverage can change how a program is compiled, and so its schedules. The campaign therefore runs without
// them. Once it has its verdict, the subject builds a second program that has them and repeats its runs, until all
// changed statements have been reached or it has nothing left to repeat. What these runs find is ignored.
package reach

import (
	"context"
	"iter"
	"path/filepath"
	"slices"

	"gyre/internal/coverprofile"
	"gyre/internal/gitbase"
	"gyre/internal/gocmd"
)

// A Subject is what a campaign has tested.
type Subject interface {
	// Go runs the go command with the subject's build flags after the verb, and returns its output.
	Go(ctx context.Context, verb string, args ...string) ([]byte, error)
	// Select returns those of the changed packages that the campaign is about. They are named by their import paths.
	Select(ctx context.Context, packages []string) ([]string, error)
	// Repeat builds the subject with counters for the statements and repeats the runs of the campaign, the most
	// promising first. It yields what they have covered at least once for each build.
	Repeat(ctx context.Context, changed []Statement) iter.Seq2[Coverage, error]
}

// A Coverage is what some runs have executed.
type Coverage struct {
	Profile string // in the format of go test -coverprofile
	// Repeated says how many of the campaign's Seeds have been repeated so far.
	Repeated, Seeds uint64
}

// A Report says which part of a change has been executed.
type Report struct {
	Changed   int         // the number of changed statements
	Unreached []Statement // those that no run has executed
	// If Repeated is less than Seeds, the other seeds may have reached more.
	Repeated, Seeds uint64
	Alternatives    []Alternative
	Err             error // why nothing is known, as a clause
}

// An Alternative is another campaign, which executes some of the statements that this one has not reached.
type Alternative struct {
	Name       string // of what it tests, such as a release
	Command    string
	Statements []Statement
}

// Measure returns which statements of the change the runs of s reach. It returns nil if the subject has no changed
// statement, or ctx ends first.
func Measure(ctx context.Context, change *gitbase.Change, s Subject) *Report {
	changed, err := changedStatements(ctx, change, s)
	r := &Report{Changed: len(changed), Unreached: changed}
	if err == nil && len(changed) > 0 {
		var last Coverage
		r.Unreached, last, err = subtract(changed, s.Repeat(ctx, changed))
		r.Repeated, r.Seeds = last.Repeated, last.Seeds
	}
	switch {
	case ctx.Err() != nil, err == nil && len(changed) == 0:
		return nil
	case err != nil:
		return &Report{Err: err}
	}
	return r
}

// Try adds an alternative to the report if its runs execute a statement that neither the campaign nor an earlier
// alternative reaches. It does not start the runs if there is no such statement.
func (r *Report) Try(name, command string, runs iter.Seq2[Coverage, error]) error {
	hasAlternative := func(s Statement) bool { return r.alternativeFor(s).Name != "" }
	open := slices.DeleteFunc(slices.Clone(r.Unreached), hasAlternative)
	if len(open) == 0 {
		return nil
	}
	left, _, err := subtract(open, runs)
	isLeft := map[Statement]bool{}
	for _, s := range left {
		isLeft[s] = true
	}
	if reached := slices.DeleteFunc(open, func(s Statement) bool { return isLeft[s] }); len(reached) > 0 {
		r.Alternatives = append(r.Alternatives, Alternative{name, command, reached})
	}
	return err
}

// isPartial reports whether seeds that have not been repeated may reach some of r.Unreached.
func (r *Report) isPartial() bool { return len(r.Unreached) > 0 && r.Repeated < r.Seeds }

// alternativeFor returns the alternative that executes a statement, or the zero value.
func (r *Report) alternativeFor(s Statement) Alternative {
	for _, a := range r.Alternatives {
		if slices.Contains(a.Statements, s) {
			return a
		}
	}
	return Alternative{}
}

// changedStatements returns the changed statements in the packages that s selects.
func changedStatements(ctx context.Context, change *gitbase.Change, s Subject) ([]Statement, error) {
	all := statementsOf(change)
	if len(all) == 0 {
		return nil, nil
	}
	var dirs []string
	for _, statement := range all {
		dirs = append(dirs, filepath.Dir(statement.File))
	}
	listed, err := listPackages(ctx, s, slices.Compact(dirs))
	if err != nil {
		return nil, err
	}
	for i := range all {
		p := listed[filepath.Dir(all[i].File)]
		all[i].Package, all[i].compiled = p.ImportPath, filepath.Join(p.Dir, filepath.Base(all[i].File))
	}
	all = slices.DeleteFunc(all, func(s Statement) bool { return s.Package == "" })
	selected, err := s.Select(ctx, PackagesOf(all))
	return slices.DeleteFunc(all, func(s Statement) bool { return !slices.Contains(selected, s.Package) }), err
}

// listPackages returns the packages in directories. It leaves out those of modules that are not part of the build.
func listPackages(ctx context.Context, s Subject, dirs []string) (map[string]gocmd.Package, error) {
	// The go command knows the working directory by the name that it has in $PWD, which may lead through a link.
	here, _ := filepath.Abs(".") // Without a working directory, git has failed already.
	here, err := filepath.EvalSymlinks(here)
	if err != nil {
		return nil, err
	}
	args, dirOf := []string{"-e", "-find", "-json=ImportPath,Dir,Match"}, map[string]string{}
	for _, dir := range dirs {
		rel, err := filepath.Rel(here, dir)
		if err != nil {
			return nil, err
		}
		pattern := filepath.ToSlash(rel)
		if filepath.IsLocal(rel) && rel != "." {
			pattern = "./" + pattern
		}
		args, dirOf[pattern] = append(args, pattern), dir
	}
	out, err := s.Go(ctx, "list", args...)
	if err != nil {
		return nil, err
	}
	listed := map[string]gocmd.Package{}
	packages, err := gocmd.ParsePackages(out)
	for _, p := range packages {
		if p.Dir != "" && len(p.Match) > 0 {
			listed[dirOf[p.Match[0]]] = p
		}
	}
	return listed, err
}

// PackagesOf returns the import paths of the statements.
func PackagesOf(statements []Statement) (paths []string) {
	for _, s := range statements {
		paths = append(paths, s.Package)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// subtract returns the statements that the runs do not execute, and their last coverage. It stops the runs as soon as
// there are none.
func subtract(statements []Statement, runs iter.Seq2[Coverage, error]) (left []Statement, last Coverage, err error) {
	left = slices.Clone(statements)
	for last, err = range runs {
		executed := executedBlocks(last.Profile)
		left = slices.DeleteFunc(left, func(s Statement) bool {
			contains := func(b block) bool { return b.from.compare(s.counted) <= 0 && s.counted.compare(b.to) <= 0 }
			return slices.ContainsFunc(executed[s.fileInProfile()], contains)
		})
		if err != nil || len(left) == 0 {
			break
		}
	}
	return left, last, err
}

// A block is a sequence of statements without a branch.
type block struct{ from, to position }

// executedBlocks returns the blocks of a profile that have been executed, by the import path and the name of their
// file.
func executedBlocks(profile string) map[string][]block {
	blocks := map[string][]block{}
	for b := range coverprofile.Blocks(profile) {
		if file, from, to, err := b.Span(); err == nil && b.Count > 0 {
			blocks[file] = append(blocks[file], block{position{from[0], from[1]}, position{to[0], to[1]}})
		}
	}
	return blocks
}
