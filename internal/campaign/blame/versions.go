package blame

import (
	"fmt"
	"os"
	"path"
	"slices"

	"gyre/internal/gitbase"
	"gyre/internal/gitbase/godecl"
)

// This file tells which subsets are the same version of the code. Each version is built and run only once, also if a
// commit and a subset of another change are the same.

// sum returns the hash of a file, or 0 if the name is empty. The sum of these hashes identifies a version.
func (e *Experiment) sum(name string, text []byte) uint64 {
	switch {
	case name == "":
		return 0
	case e.IgnoresLayout:
		return godecl.Sum(name, text)
	}
	return godecl.Hash(name, string(text))
}

// digest identifies the code of a subset. It does not depend on the rest of the working tree, so an edit between two
// commands voids only the answers that it can change.
func (c *change) digest(s *gitbase.Subset) string {
	if c.e.digests[s] == "" {
		c.e.digests[s] = fmt.Sprintf("%016x", c.distance(s)-c.e.change().distance(nil))
	}
	return c.e.digests[s]
}

// distance returns the sum of the files of a subset, or of the base if s is nil, less that of the working tree. It
// leaves out the fixtures that are no Go code, because those include the results of campaigns.
func (c *change) distance(s *gitbase.Subset) (sum uint64) {
	if s == nil {
		if c.baseDistance == nil {
			c.baseDistance = new(c.distance(&gitbase.Subset{Change: c.Change, Has: func(*gitbase.Hunk) bool { return false }}))
		}
		return *c.baseDistance
	}
	lacks := func(h *gitbase.Hunk) bool { return !s.Has(h) }
	for _, f := range c.Files {
		if !slices.ContainsFunc(f.Hunks, lacks) || path.Ext(f.Path()) != ".go" && c.e.isFixture(c.Change, f) {
			continue
		}
		name, text := s.File(f)
		sum += c.e.sum(name, text) - c.e.sum(f.NewPath, f.New)
		if isWhole := f.Hunks[0].Kind == gitbase.Whole; f.Opaque || isWhole && f.OldPath == f.NewPath {
			now, _ := os.ReadFile(c.Abs(f.Path())) // It may be deleted, or a submodule.
			sum += godecl.Hash(c.commit, f.Path(), string(now))
		}
	}
	return sum
}

// version returns the subset that is built for the base with the fixtures and the given hunks.
func (c *change) version(hunks set) *gitbase.Subset {
	s := c.subset(hunks)
	if c.e.versions[c.digest(s)] == nil {
		c.e.versions[c.digest(s)] = s
	}
	return c.e.versions[c.digest(s)]
}
