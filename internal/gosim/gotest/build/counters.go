package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/progress"
)

// Linked returns, for each of the packages, the import paths of all that its test binary is built from.
func Linked(ctx context.Context, c *Config, packages []*Package) (map[*Package][]string, error) {
	out, err := Go(ctx, []string{"list", "-e", "-test", "-json=ImportPath,Deps"}, c.Flags, c.Patterns)
	if err != nil {
		return nil, err
	}
	linked := map[*Package][]string{}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var listed struct {
			ImportPath string
			Deps       []string
		}
		if err := d.Decode(&listed); errors.Is(err, io.EOF) {
			return linked, nil
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		// With generated tests, the go command may know of no test binary.
		isListed := func(p *Package) bool { return listed.ImportPath == p.Path || listed.ImportPath == p.Path+".test" }
		if i := slices.IndexFunc(packages, isListed); i >= 0 {
			for _, path := range append(listed.Deps, packages[i].Path) {
				linked[packages[i]] = append(linked[packages[i]], plainPath(path))
			}
		}
	}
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
