package campaign

import (
	"cmp"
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
		c.absorb(&merged[i], f)
	}
	c.report.Findings = append(c.report.Findings[:0], merged...)
	c.mergeUnshrunk()
}

// mergeUnshrunk lists a failure that has not been shrunk with a shrunk one that has its symptom, if they are excused
// alike. Its file stays, so that a later campaign can tell whether it has another cause.
func (c *Campaign[C]) mergeUnshrunk() {
	all := c.report.Findings
	var absorbed []string
	for _, f := range all {
		draft := c.report.Examples[f.ID]
		if draft == nil || !draft.Cause.Unshrunk {
			continue
		}
		i := slices.IndexFunc(all, func(main finding.Finding) bool {
			shrunk := c.report.Examples[main.ID]
			return shrunk != nil && !shrunk.Cause.Unshrunk && shrunk.Package == draft.Package &&
				shrunk.Cause.SameSymptom(draft.Cause) && areAlike(main, f)
		})
		if i >= 0 {
			c.absorb(&all[i], f)
			absorbed = append(absorbed, f.ID)
		}
	}
	c.report.Findings = slices.DeleteFunc(all, func(f finding.Finding) bool { return slices.Contains(absorbed, f.ID) })
}

// absorb makes f and its failures a part of main.
func (c *Campaign[C]) absorb(main *finding.Finding, f finding.Finding) {
	main.Absorb(f)
	delete(c.report.Examples, f.ID)
	for _, failure := range c.recorded {
		if failure.Finding.ID == f.ID {
			failure.Finding.ID = main.ID
		}
	}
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
