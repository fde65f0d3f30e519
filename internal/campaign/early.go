package campaign

import "slices"

// SaveEarly saves a draft of a failure that the subject has met and has yet to return, so that a kill loses nothing. It
// does nothing if the cause has a file. Recording the next result of the search ends the life of the draft: it passes
// to a failure with the same cause, or is removed. Only Searcher.Rounds may call it, between two rounds.
func (c *Campaign[C]) SaveEarly(f *Failure[C]) {
	if slices.ContainsFunc(c.early, func(q *inquiry[C]) bool { return q.Cause.Covers(f.Cause) }) {
		return
	}
	q := &inquiry[C]{Failure: new(*f)}
	c.saveDraft(q)
	delete(c.drafted, draftTopic(f)) // Nothing investigates q.
	if q.draft != "" {
		c.early = append(c.early, q)
	}
}

// takeOverDraft saves f in the place of an early draft with its cause, and reports whether there was one.
func (c *Campaign[C]) takeOverDraft(f *Failure[C]) bool {
	i := slices.IndexFunc(c.early, func(q *inquiry[C]) bool { return q.Cause.Covers(f.Cause) })
	if i < 0 {
		return false
	}
	path := c.early[i].draft
	if _, err := c.rewrite(f, path, recordOf(f)); err != nil {
		return false
	}
	c.early = slices.Delete(c.early, i, i+1)
	f.File, f.Saving, f.SaveErr = path, NewlySaved, nil
	return true
}

func (c *Campaign[C]) removeEarlyDrafts() {
	for _, q := range c.early {
		c.removeDraft(q)
	}
	c.early = nil
}
