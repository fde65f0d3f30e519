package build

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/overlay"
)

// Gyre prefers to build without cgo, since it cannot schedule C code. But it must test the files that go test builds.
// This file finds the packages for which that takes cgo, by comparing what go list says with and without it.

// listBothWays runs go list with args as the zero Tool does, and as go test would. If those are the same, it runs it
// once, and withCgo is nil.
func listBothWays(ctx context.Context, args []string) (plain, withCgo []gocmd.Package, err error) {
	var second sync.WaitGroup
	var secondErr error
	if overlay.OverridesCgo(args) {
		second.Go(func() { withCgo, secondErr = Tool{Cgo: true}.List(ctx, args) })
	}
	plain, err = Tool{}.List(ctx, args)
	second.Wait()
	return plain, withCgo, cmp.Or(err, secondErr)
}

// Download downloads the modules that the tests of some packages need. The go command runs in dir, or in the working
// directory if that is empty. A broken package does not stop the others. Its error recurs when it is built.
func Download(ctx context.Context, dir string, flags, patterns []string) error {
	args := []string{"-e", "-test", "-deps", "-json=ImportPath"}
	_, _, err := listBothWays(ctx, slices.Concat(inDir("list", dir), args, flags, patterns))
	return err
}

// chooseTools returns the Tool for each package that go test would test, by its import path. A package needs cgo if its
// tests are built from other files of the user's without it. The arguments are the results of listBothWays for -test
// and -deps.
func chooseTools(plain, withCgo []gocmd.Package) map[string]Tool {
	if withCgo == nil {
		withCgo = plain
	}
	differs, tools := gocmd.ChangedByCgo(plain, withCgo), map[string]Tool{}
	for _, p := range withCgo {
		if len(p.Match) > 0 && p.ForTest == "" {
			tools[p.ImportPath] = Tool{Cgo: differs[p.ImportPath] || differs[p.ImportPath+".test"]}
		}
	}
	return tools
}
