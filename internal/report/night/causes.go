package night

import (
	"cmp"
	"path/filepath"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/report/ci"
)

// shardBlames returns the edits that the shards have blamed, by the paths under which the merge replays their files.
func (m *merge) shardBlames() map[string]*finding.Blame {
	blames := map[string]*finding.Blame{}
	for _, s := range m.shards {
		if s.report == nil {
			continue
		}
		for _, c := range s.report.Cases {
			if c.Finding == nil || c.Finding.Blame == nil || c.File == "" {
				continue
			}
			path, saved := c.File, filepath.Join(s.dir, foundDir, filepath.Base(c.File))
			if i := slices.IndexFunc(m.files, func(f *File) bool { return slices.Contains(f.copies, saved) }); i >= 0 {
				path = m.pathOf(m.files[i])
			}
			if !blames[path].IsKnown() {
				blames[path] = c.Finding.Blame
			}
		}
	}
	return blames
}

// setCause identifies the cause of the failure c by its guilty hunks, or else by its place among the report's causes.
func (m *merge) setCause(now *change, c ci.Case) {
	now.Cause, now.isBlamed = c.Finding.Blame.Key(), c.Finding.Blame.IsKnown()
	for _, cause := range m.report.Causes {
		i := slices.Index(cause.Files, c.File)
		if i < 0 || c.File == "" {
			continue
		}
		now.isExample, now.Cause = i == 0, cause.Key
	}
}

// groupChanges leaves one change of each kind for each cause, in the order of the overview.
func (m *merge) groupChanges() {
	var groups []change
	for _, c := range m.changes {
		// Each night may find more failures that come from one edit. They are no news.
		i := slices.IndexFunc(m.changes, func(o change) bool { return o.kind == stillOpen && o.Cause == c.Cause })
		if i >= 0 && c.isBlamed {
			c.kind, c.Since, c.Commit = stillOpen, m.changes[i].Since, m.changes[i].Commit
		}
		i = slices.IndexFunc(groups, func(g change) bool { return g.kind == c.kind && g.Cause == c.Cause })
		if i < 0 || c.Cause == "" {
			groups = append(groups, c)
			continue
		}
		if c.isExample {
			c.others = groups[i].others
			groups[i] = c
		}
		groups[i].others++
	}
	slices.SortStableFunc(groups, func(a, b change) int { return cmp.Compare(a.kind, b.kind) })
	m.changes = groups
}
