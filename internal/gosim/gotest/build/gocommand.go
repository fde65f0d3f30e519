package build

import (
	"context"
	"slices"

	"gyre/internal/gosim/overlay"
)

// Go runs overlay.Go in the working directory, with the concatenation of args.
func Go(ctx context.Context, args ...[]string) ([]byte, error) {
	return overlay.Go(ctx, "", slices.Concat(args...)...)
}
