package gotest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A baseVersion is the packages of a search as they are at the base of the change. It builds a package when the first
// of its failures is compared.
type baseVersion struct {
	samples map[*search.State]baseSample // see MayHaveRisen

	subject *subject
	builds  sync.Map // for each *Package of the search, a func() (*Package, error)

	building sync.Mutex       // One build may write files that another reads.
	commands map[string]error // the results of the go commands that have written files, by their arguments
}

// fetchBase downloads what the base needs, if the change may not have needed it. It ignores errors, which recur when
// the base is built, if it ever is.
func fetchBase(ctx context.Context, c *Config) {
	if c.Base == nil {
		return
	}
	vendor := filepath.Join(filepath.Dir(gocmd.Getenv("GOMOD")), "vendor", "modules.txt")
	ignoresVendor := len(c.Base.Ignored(ctx, []string{vendor})) > 0
	if !ignoresVendor && !c.Base.IsPartial(ctx) && !c.Base.Differs(ctx, "go.mod", "go.sum", "go.work") {
		return
	}
	dir, err := c.Base.Dir(ctx, ".")
	if err == nil && ignoresVendor {
		_, _ = build.Go(ctx, []string{"mod", "vendor", "-C", dir})
	} else if err == nil {
		_ = build.Download(ctx, dir, c.Build, c.Patterns)
	}
}

// build compiles the tests of the package that is in the directory of p at the base.
func (b *baseVersion) build(ctx context.Context, p *build.Package) (*build.Package, error) {
	s := b.subject
	b.building.Lock()
	defer b.building.Unlock()
	dir, err := s.Base.Dir(ctx, p.Dir)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(dir); err != nil {
		return nil, because(errors.New("it does not have the package"), s.Base.Lacks())
	}
	if err := b.checkSettings(); err != nil {
		return nil, err
	}
	lacks := b.writeIgnored(ctx, p)
	base, err := build.At(ctx, *s.forBuild(), dir, s.tempDir)
	if err != nil {
		return nil, because(err, slices.Concat(s.Base.Lacks(), lacks))
	}
	sources, err := base.Sources(ctx)
	for _, source := range sources {
		if i := slices.IndexFunc(source.Files, s.Base.InWorkingTree); i >= 0 {
			return nil, fmt.Errorf("it would be built with %s of the working tree", p.DisplayPath(source.Files[i]))
		}
	}
	base.Inputs = build.NewInputLog(base)
	return base, err
}

// because adds to an error the clauses that may explain it.
func because(err error, clauses []string) error {
	if len(clauses) == 0 {
		return err
	}
	return fmt.Errorf("%w (%s)", err, strings.Join(clauses, "; "))
}

// checkSettings returns an error if the go command would take the modules or the files of the base from the change.
func (b *baseVersion) checkSettings() error {
	for _, f := range append(gocmd.Flags(b.subject.Build), gocmd.Flag{Name: "GOWORK", Value: os.Getenv("GOWORK")}) {
		name := map[string]string{"modfile": "-modfile", "overlay": "-overlay", "GOWORK": "GOWORK"}[f.Name]
		if name != "" && filepath.IsAbs(f.Value) && b.subject.Base.InWorkingTree(f.Value) {
			return fmt.Errorf("%s names a file of the working tree", name)
		}
	}
	return nil
}

// writeIgnored has the base write its own versions of the files that p is built from and that git ignores. Those of the
// working tree may have been made from the change. It returns a clause about what the base still lacks.
func (b *baseVersion) writeIgnored(ctx context.Context, p *build.Package) (lacks []string) {
	sources, _ := p.Sources(ctx) // Without them, the base is built as it is.
	var files, missing []string
	moduleOf := map[string]string{}
	for _, source := range sources {
		for _, file := range source.Files {
			files, moduleOf[file] = append(files, file), source.ModuleDir
		}
	}
	var failure error
	for _, file := range b.subject.Base.Ignored(ctx, files) {
		copied, _ := b.subject.Base.Dir(ctx, file) // It is in the repository, of which there is a copy.
		if _, err := os.Stat(copied); err == nil {
			continue
		}
		var err error
		if moduleOf[file] == "" {
			err = b.runOnce(ctx, p.ModuleDir, []string{"mod", "vendor"})
		} else {
			err = b.runOnce(ctx, moduleOf[file], []string{"generate"}, append(slices.Clip(p.Flags), "./...")...)
			b.subject.generated = append(b.subject.generated, copied)
		}
		if _, statErr := os.Stat(copied); statErr != nil {
			missing, failure = append(missing, p.DisplayPath(file)), err
		}
	}
	if len(missing) > 0 {
		lacks = append(lacks, "git ignores "+cli.Few(missing)+", which go generate does not write")
		_, err := b.subject.Base.BorrowEmbedded(ctx)
		failure = cmp.Or(failure, err)
	}
	if failure != nil {
		lacks = append(lacks, source.FirstError(failure.Error()))
	}
	return lacks
}

// runOnce runs a go command in the copy of a directory, unless it has run there before.
func (b *baseVersion) runOnce(ctx context.Context, dir string, command []string, args ...string) error {
	const limit = 10 * time.Minute // A generator may wait for the network, which the sandbox lacks.
	dir, err := b.subject.Base.Dir(ctx, dir)
	if err != nil {
		return err
	}
	args = slices.Concat(command, []string{"-C", dir}, args)
	if _, hasRun := b.commands[fmt.Sprint(args)]; !hasRun {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		_, b.commands[fmt.Sprint(args)] = build.Go(ctx, args)
	}
	return b.commands[fmt.Sprint(args)]
}

// checkInputs returns an error if the tests of base have read a file of the working tree that is not theirs too.
func (s *subject) checkInputs(ctx context.Context, base *build.Package) error {
	for _, path := range base.Inputs.Seen(overlay.InputOpen) {
		if !filepath.IsAbs(path) || !s.Base.InWorkingTree(path) {
			continue
		}
		copied, _ := s.Base.Dir(ctx, path)
		old, errOld := os.ReadFile(copied)
		if text, err := os.ReadFile(path); err == nil && (errOld != nil || !bytes.Equal(old, text)) {
			return fmt.Errorf("its test reads %s of the working tree", path)
		}
	}
	return nil
}
