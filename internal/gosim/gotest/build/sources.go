package build

import (
	"context"
	"sync"

	"gyre/internal/surroundings"
)

// Sources returns the packages outside the standard library and the module cache that the test binary of p is built
// from.
func (p *Package) Sources(ctx context.Context) ([]surroundings.Source, error) {
	out, err := p.Tool.Go(ctx, inDir("list", p.goDir), surroundings.ListFlags(), p.Flags, p.Args)
	if err != nil {
		return nil, err
	}
	return surroundings.ParseSources(out)
}

// A codeDigest is the result of Package.Code, which is computed on first use.
type codeDigest struct {
	once sync.Once
	text string
}

// Code returns a digest of the source code of the test binary, or "" if that is not known.
func (p *Package) Code(ctx context.Context) string {
	p.code.once.Do(func() {
		if len(p.Args) > 0 {
			sources, _ := p.Sources(ctx) // Without them there is no digest.
			p.code.text = surroundings.Code(sources)
		}
	})
	return p.code.text
}
