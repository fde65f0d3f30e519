package overlay

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"gyre/internal/gocmd"
)

// ProgramCommand returns the go command in dir that builds programs for the hosts of a scenario. verb is build or
// test. The command turns cgo off as Command does, unless that would change which files of the user's it compiles.
func ProgramCommand(ctx context.Context, dir, verb string, args []string) (gocmd.Cmd, error) {
	list, err := Cached()
	if err != nil {
		return gocmd.Cmd{}, err
	}
	chdirArgs := 0 // The go command wants -C and its directory before all other flags.
	if len(args) > 1 && strings.TrimLeft(args[0], "-") == "C" {
		chdirArgs = 2
	} else if len(args) > 0 && strings.HasPrefix(strings.TrimLeft(args[0], "-"), "C=") {
		chdirArgs = 1
	}
	all := slices.Concat([]string{verb}, args[:chdirArgs], ProgramFlags(list, args), args[chdirArgs:])
	if verb == "build" && OverridesCgo(args) && needsCgo(ctx, dir, args) {
		return gocmd.New(ctx, dir, all...), nil
	}
	return Command(ctx, dir, all...), nil
}

// needsCgo reports whether go build in dir with args would compile other files of the user's without cgo. It also
// reports true if go list cannot tell, since the right files are then built only with the user's own setting.
func needsCgo(ctx context.Context, dir string, args []string) bool {
	args, chdir, _ := gocmd.ListFlags(args)
	args = slices.Concat([]string{"list", "-C", cmp.Or(chdir, "."), "-e", "-deps", "-json=" + gocmd.CgoFields}, args)
	list := func(c gocmd.Cmd) ([]gocmd.Package, error) {
		out, err := c.Output()
		packages, parseErr := gocmd.ParsePackages(out)
		return packages, cmp.Or(err, parseErr)
	}
	var second sync.WaitGroup
	var withCgo []gocmd.Package
	var secondErr error
	second.Go(func() { withCgo, secondErr = list(gocmd.New(ctx, dir, args...)) })
	plain, err := list(Command(ctx, dir, args...))
	second.Wait()
	differs := slices.Collect(maps.Values(gocmd.ChangedByCgo(plain, withCgo)))
	return err != nil || secondErr != nil || slices.Contains(differs, true)
}
