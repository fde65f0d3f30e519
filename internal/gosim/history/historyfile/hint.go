package historyfile

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/history"
)

// Hint names an option of gyre history that would explain the violation in r, the result of c, or returns "". A file
// does not say what its test has assumed, such as the first value of a register. Each hint is tried before it is given.
func (f *File) Hint(c *history.Checker, r history.Result) string {
	switch {
	case r.Violation == nil:
		return ""
	case c.Knows("put"):
		return f.hintAtInitial(c, r.Violation.Op)
	case c.Knows("dequeue"):
		options := strings.TrimPrefix(c.String(), c.Name) + " at-least-once"
		if relaxed, err := c.NewChecker(options); err == nil {
			relaxed.FaultsEnd = c.FaultsEnd
			if holds(relaxed, f.History) {
				return fmt.Sprintf("add --expect '%s' if the queue may deliver an element again: the history then holds", relaxed)
			}
		}
	case (c.Knows("members") || c.Knows("count")) && !c.IsEventual() && holds(c, withLastReads(f.History)):
		return fmt.Sprintf("add --expect '%s within=10s' if reads may be stale for that long: the last read is right", c.Name)
	}
	return ""
}

// hintAtInitial tries the value that culprit has seen as the first value of the registers.
func (f *File) hintAtInitial(c *history.Checker, culprit *history.Op) string {
	seen := culprit.Result
	if culprit.Verb == "cas" {
		seen = culprit.Args[1]
	}
	if f.escapes {
		seen, _ = url.QueryUnescape(seen)
	}
	again, err := c.Check(f.WithInitial(seen))
	then := "the history then holds"
	switch {
	case err != nil || again.Unknown != "":
		return ""
	case again.Violation == nil:
	case again.Violation.Op.Return.Line > culprit.Return.Line+initialLines:
		then = "a later operation then violates the model"
	default:
		return ""
	}
	return fmt.Sprintf("add --initial %s if registers begin with that value, and are not empty: %s", cli.Quote(seen), then)
}

// withLastReads returns a history of sets or counters without the reads that another read of their key follows.
func withLastReads(h *history.History) *history.History {
	isRead := func(o *history.Op) bool { return o.Verb == "members" || o.Verb == "count" }
	last := map[string]*history.Op{}
	for _, o := range h.Ops {
		if isRead(o) && o.Status == history.Completed {
			last[o.Args[0]] = o
		}
	}
	isEarlier := func(o *history.Op) bool { return isRead(o) && last[o.Args[0]] != o }
	return &history.History{Ops: slices.DeleteFunc(slices.Clone(h.Ops), isEarlier)}
}

func holds(c *history.Checker, h *history.History) bool {
	r, err := c.Check(h)
	return err == nil && r.Violation == nil && r.Unknown == ""
}
