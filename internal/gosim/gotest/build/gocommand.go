package build

import (
	"context"
	"slices"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/overlay"
)

// A Tool runs the go command for the tests of a package. The zero Tool turns cgo off, as overlay.Command does.
type Tool struct {
	Cgo bool // cgo is left as go test has it, because the user's own code depends on that
}

// Go runs the go command in the working directory, with the concatenation of args, and returns its standard output.
func (t Tool) Go(ctx context.Context, args ...[]string) ([]byte, error) {
	if t.Cgo {
		return overlay.Output(gocmd.New(ctx, "", slices.Concat(args...)...))
	}
	return overlay.Go(ctx, "", slices.Concat(args...)...)
}

// List is like Go for the arguments of go list -json, and decodes the output.
func (t Tool) List(ctx context.Context, args ...[]string) ([]gocmd.Package, error) {
	out, err := t.Go(ctx, args...)
	if err != nil {
		return nil, err
	}
	return gocmd.ParsePackages(out)
}

// Go calls the method of the zero Tool.
func Go(ctx context.Context, args ...[]string) ([]byte, error) { return Tool{}.Go(ctx, args...) }

// ByTool groups packages by the Tool that builds them. One go command can serve each group.
func ByTool(packages []*Package) map[Tool][]*Package {
	groups := map[Tool][]*Package{}
	for _, p := range packages {
		groups[p.Tool] = append(groups[p.Tool], p)
	}
	return groups
}
