package blame

import (
	"cmp"
	"context"
	"slices"

	"gyre/internal/gitbase"
	"gyre/internal/gitbase/godecl"
)

// This file reads the history, and rules out the commits that need no experiment.

// A history has the commits between a base and HEAD, with what the searches of all cases share.
type history struct {
	base    *gitbase.Base
	err     error     // why nothing else is known
	commits []*commit // newest first
	// suspects has those that change the code, and that no later one simply reverts.
	suspects []*commit

	changes map[string]*change // see once
}

// A commit has only those of its files that are suspects or tests.
type commit struct {
	gitbase.Commit
	ancestors  map[*commit]bool // those after the base, with the commit itself
	delta      uint64           // what it adds to the sum of the code; for a merge, besides the commits that it brings
	functions  []string         // the names of the declarations that it edits
	revertedBy *commit
}

func (c *commit) isMerge() bool { return len(c.Parents) > 1 }

func (e *Experiment) readHistory(ctx context.Context) *history {
	h := &history{changes: map[string]*change{}}
	h.base, h.err = e.Since(ctx)
	if h.err != nil {
		return h
	}
	later, err := h.base.Later(ctx)
	var files []gitbase.CommitFile
	for _, c := range later {
		c.Files = slices.DeleteFunc(c.Files, func(f gitbase.CommitFile) bool {
			return e.roleOf(&gitbase.Change{Root: h.base.Root()}, &gitbase.File{NewPath: f.Path}) == Fixture
		})
		h.commits, files = append(h.commits, &commit{Commit: c}), append(files, c.Files...)
	}
	texts, blobErr := h.base.Blobs(ctx, files)
	h.err = cmp.Or(err, blobErr)
	byHash := map[string]*commit{}
	for _, c := range slices.Backward(h.commits) {
		byHash[c.Hash] = c
		e.readEdits(c, texts)
		c.link(byHash)
		h.addSuspect(c)
	}
	return h
}

// readEdits sets the delta and the functions of a commit, by comparing it with its first parent.
func (e *Experiment) readEdits(c *commit, texts map[string][]byte) {
	counts := map[[2]string]int{}
	for _, f := range c.Files {
		for blob, sign := range map[string]int{f.Old: -1, f.New: 1} {
			if blob == "" || f.Old == f.New {
				continue
			}
			c.delta += uint64(sign) * e.sum(f.Path, texts[blob])
			for _, d := range godecl.Decls(texts[blob]) {
				counts[[2]string{d.Name, string(d.Text)}] += sign
			}
		}
	}
	for decl, count := range counts {
		if count != 0 {
			c.functions = append(c.functions, decl[0])
		}
	}
}

// link sets the ancestors of a commit, and takes what a merge merely brings from its delta.
func (c *commit) link(byHash map[string]*commit) {
	c.ancestors = map[*commit]bool{c: true}
	for i, hash := range c.Parents {
		if byHash[hash] == nil {
			continue
		}
		for ancestor := range byHash[hash].ancestors {
			if i > 0 && !c.ancestors[ancestor] {
				c.delta -= ancestor.delta
			}
			c.ancestors[ancestor] = true
		}
	}
}

// addSuspect adds the next newer commit to the suspects, unless it changes nothing or reverts one of them.
func (h *history) addSuspect(c *commit) {
	isReverted := func(older *commit) bool { return older.delta+c.delta == 0 && c.ancestors[older] }
	switch i := slices.IndexFunc(h.suspects, isReverted); {
	case c.delta == 0:
	case i >= 0:
		h.suspects[i].revertedBy = c
		h.suspects = slices.Delete(h.suspects, i, i+1)
	default:
		h.suspects = slices.Insert(h.suspects, 0, c)
	}
}

// hasRevertedEdit reports whether the code of a commit has an edit that is reverted only later.
func (c *commit) hasRevertedEdit() bool {
	for ancestor := range c.ancestors {
		if ancestor.revertedBy != nil && !c.ancestors[ancestor.revertedBy] {
			return true
		}
	}
	return false
}

// once returns the change with the given name, which it reads on the first call.
func (h *history) once(name string, read func() *change) *change {
	if h.changes[name] == nil {
		h.changes[name] = read()
	}
	return h.changes[name]
}
