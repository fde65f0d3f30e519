package build

import (
	"context"
	"slices"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/overlay"
)

// Go runs overlay.Go in the working directory, with the concatenation of args.
func Go(ctx context.Context, args ...[]string) ([]byte, error) {
	return overlay.Go(ctx, "", slices.Concat(args...)...)
}

// GoList is like Go for the arguments of go list -json, and decodes the output.
func GoList(ctx context.Context, args ...[]string) ([]gocmd.Package, error) {
	out, err := Go(ctx, args...)
	if err != nil {
		return nil, err
	}
	return gocmd.ParsePackages(out)
}
