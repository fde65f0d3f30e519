package blame

import (
	"context"
	"fmt"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

// A set has the indexes of some hunks of a change, in ascending order.
type set []int

func (s set) has(hunk int) bool {
	_, found := slices.BinarySearch(s, hunk)
	return found
}

func (s set) without(other set) set { return slices.DeleteFunc(slices.Clone(s), other.has) }

func union(sets ...set) set {
	all := slices.Concat(sets...)
	slices.Sort(all)
	return slices.Compact(all)
}

// A change is the difference between the working tree and one base, with what its searches share.
type change struct {
	*gitbase.Change
	e      *Experiment
	commit string // a word may follow, if the base is not simply that commit
	err    error  // why nothing else is known

	hunks           []*gitbase.Hunk // those that are no fixtures
	suspects, tests set
	links           *links

	hasLaterEdits bool    // as in gitbase.Reverted
	baseDistance  *uint64 // nil until it is needed; see distance

	subsets map[string]*gitbase.Subset
	guilty  []set // the sets that have been blamed for earlier findings
}

func (e *Experiment) readChange(ctx context.Context, base *gitbase.Base) *change {
	c, err := base.Change(ctx)
	return e.newChange(base.Commit, c, err)
}

func (e *Experiment) roleOf(c *gitbase.Change, f *gitbase.File) Role {
	if e.Role == nil {
		return Suspect
	}
	return e.Role(c, f)
}

// isFixture reports whether a file has that role, or is the file of a finding.
func (e *Experiment) isFixture(c *gitbase.Change, f *gitbase.File) bool {
	isSaved := func(path string) bool { return finding.SameFile(path, c.Abs(f.Path())) }
	return e.roleOf(c, f) == Fixture || slices.ContainsFunc(e.saved, isSaved)
}

// newChange sorts the hunks of a change by their roles, unless err says that it could not be read.
func (e *Experiment) newChange(commit string, read *gitbase.Change, err error) *change {
	c := &change{Change: read, e: e, commit: commit, err: err, subsets: map[string]*gitbase.Subset{}}
	if err != nil {
		return c
	}
	for _, f := range c.Files {
		if e.isFixture(c.Change, f) {
			continue
		}
		role := e.roleOf(c.Change, f)
		for _, h := range f.Hunks {
			if role == Test {
				c.tests = append(c.tests, len(c.hunks))
			} else {
				c.suspects = append(c.suspects, len(c.hunks))
			}
			c.hunks = append(c.hunks, h)
		}
	}
	if len(c.hunks) > maxHunks {
		c.err = fmt.Errorf("the change since %.8s has %d hunks, and the limit is %d", c.commit, len(c.hunks), maxHunks)
		return c
	}
	c.links = findLinks(c.Change, c.hunks)
	return c
}

// subset returns the base with the fixtures and the given hunks.
func (c *change) subset(hunks set) *gitbase.Subset {
	key := fmt.Sprint(hunks)
	if c.subsets[key] == nil {
		lacks := map[*gitbase.Hunk]bool{}
		for i, h := range c.hunks {
			lacks[h] = !hunks.has(i)
		}
		c.subsets[key] = &gitbase.Subset{Change: c.Change, Has: func(h *gitbase.Hunk) bool { return !lacks[h] }}
	}
	return c.subsets[key]
}
