package build

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/progress"
)

// Linked returns the import paths of all that the test binary of p is built from.
func (p *Package) Linked() []string {
	// With generated tests, the go command may know of no test binary.
	paths := append(p.loader.Dependencies(p.Path), p.Path)
	for _, path := range p.loader.Dependencies(p.Path + ".test") {
		paths = append(paths, plainPath(path))
	}
	return paths
}

// WithProbes builds the tests of p again, into a new directory in tempDir, with other texts for some files. Those print
// the lines of their Coverage with overlay.ProbeRecord. c is the configuration with which p was built.
func WithProbes(ctx context.Context, c Config, p *Package, files map[string]string, tempDir string) (*Package, error) {
	c.Flags = slices.DeleteFunc(slices.Clone(c.Flags), func(flag string) bool { return strings.HasPrefix(flag, "-cover") })
	c.Patterns, c.Vet, c.Full, c.KeepIn, c.probed = p.Args, "off", false, "", files
	dir, err := os.MkdirTemp(tempDir, "cover")
	if err != nil {
		return nil, err
	}
	packages, err := Packages(ctx, &c, dir, new(progress.Reporter))
	if err == nil && packages[0].Err != nil {
		err = errors.New(gocmd.FirstProblem(packages[0].Err.Error()))
	}
	if err != nil {
		return nil, fmt.Errorf("%s does not build with probes: %w", p.Path, err)
	}
	packages[0].Coverage = &Profile{fromProbes: true}
	return packages[0], nil
}
