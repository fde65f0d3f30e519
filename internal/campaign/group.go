package campaign

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// One race may break many checks in many tests. Each of those is a cause of its own in the ledger, so that accepting
// one accepts no other. But failures that the same operations decide are one bug, and are reported as one finding.

// joinGroup sets q.SameAs if an earlier failure has the deciding operations of q, and is excused no more and no less.
func (c *Campaign[C]) joinGroup(q *inquiry[C]) {
	state := c.ledger.Judge(q.Occurrence)
	for _, earlier := range c.recorded {
		if earlier == q.Failure || earlier.stage == examining || earlier.SameAs == q.Failure || earlier.Package != q.Package {
			continue
		}
		if finding.SameBug(earlier.Deciding, q.Deciding) && areAlike(c.ledger.Judge(earlier.Occurrence), state) {
			q.SameAs = cmp.Or(earlier.SameAs, earlier)
			return
		}
	}
}

// areAlike reports whether two findings can be listed as one. Whether they have been saved before does not matter.
func areAlike(a, b finding.Finding) bool {
	state := func(f finding.Finding) int { return max(slices.Index(finding.States, f.State), 1) }
	return state(a) == state(b) && a.Fails == b.Fails && a.Reason == b.Reason &&
		(a.Rank == finding.Timing) == (b.Rank == finding.Timing)
}

// sharesFile reports whether q needs no file, because another failure of its group has one in the same test. It then
// removes the draft of q. An acceptance is stored in the file of its own cause, so with Accept each needs one.
func (c *Campaign[C]) sharesFile(q *inquiry[C]) bool {
	topLevel := func(f *Failure[C]) string {
		name, _, _ := strings.Cut(f.Scope.Test, "/")
		return name
	}
	hasFile := func(f *Failure[C]) bool {
		return f != q.Failure && f.stage != examining && (f == q.SameAs || f.SameAs == q.SameAs) && f.File != "" &&
			topLevel(f) == topLevel(q.Failure)
	}
	if q.SameAs == nil || q.file != nil || c.Accept != "" || !slices.ContainsFunc(c.recorded, hasFile) {
		return false
	}
	c.removeDraft(q)
	return true
}

// removeDraft removes the draft of a failure that turns out to need no file.
func (c *Campaign[C]) removeDraft(q *inquiry[C]) {
	if q.draft != "" && os.Remove(q.draft) == nil {
		c.removedDrafts = append(c.removedDrafts, q.draft)
		q.draft, q.File, q.Saving = "", "", NotSaved
	}
}

// mergeGroups merges the findings of each group in the report into the one that comes first.
func (c *Campaign[C]) mergeGroups() {
	groups := c.groupsByFinding()
	var merged []finding.Finding
	for _, f := range c.report.Findings {
		f.Files = slices.DeleteFunc(f.Files, func(path string) bool { return slices.Contains(c.removedDrafts, path) })
		i := slices.IndexFunc(merged, func(main finding.Finding) bool {
			return groups[f.ID] != nil && groups[main.ID] == groups[f.ID] && areAlike(main, f)
		})
		if i < 0 {
			merged = append(merged, f)
			continue
		}
		merged[i].Absorb(f)
		delete(c.report.Examples, f.ID)
		for _, failure := range c.recorded {
			if failure.Finding.ID == f.ID {
				failure.Finding.ID = merged[i].ID
			}
		}
	}
	c.report.Findings = append(c.report.Findings[:0], merged...)
}

// groupsByFinding returns the first failure of the group of each finding, by its ID. That is nil for a finding whose
// failures in different tests have different deciding operations.
func (c *Campaign[C]) groupsByFinding() map[string]*Failure[C] {
	groups := map[string]*Failure[C]{}
	for _, f := range c.recorded {
		if len(f.Deciding) == 0 {
			continue
		}
		first := f
		if f.SameAs != nil {
			first = f.SameAs
		}
		if earlier, seen := groups[f.Finding.ID]; seen && earlier != first {
			first = nil
		}
		groups[f.Finding.ID] = first
	}
	return groups
}
