package history

import (
	"slices"
	"strings"
)

// The anomalies of a register. They are part of the identity of findings, so their names never change.
const (
	classNeverWritten = "value never written"
	classStaleRead    = "stale read"
	classLostWrite    = "lost write"
	classRefusedCAS   = "cas refused wrongly"
	classBadAppends   = "appends repeated or reordered"
)

// classify names the anomaly that culprit, the first operation without a linearization, has revealed. It depends on the
// order of the operations on one key, and not on their times or values.
func (r *register) classify(culprit *registerOp) string {
	if culprit.refused {
		return classRefusedCAS
	}
	var source *registerOp // the last write that the culprit may have seen, or nil
	for _, o := range r.ops {
		if o != culprit && o.Call.Line < culprit.Return.Line && r.shows(culprit, o) {
			source = o
		}
	}
	missed := r.missedWrites(culprit, source)
	switch {
	case source == nil && culprit.expected != "":
		return classNeverWritten
	case culprit.Verb == verbCAS:
		return classLostUpdate
	case len(missed) == 0 && r.observed.appends:
		return classBadAppends
	case r.areLost(missed, culprit):
		return classLostWrite
	}
	return classStaleRead
}

// shows reports whether the value that read has observed may come from write.
func (r *register) shows(read, write *registerOp) bool {
	switch {
	case !write.writes() || !read.observes() || read.refused || read.Status != Completed:
		return false
	case write.Verb == verbAppend:
		return strings.Contains(read.expected, write.written)
	case r.observed.appends && write.written != "":
		return strings.HasPrefix(read.expected, write.written)
	}
	return read.expected == write.written
}

// missedWrites returns the writes that began before read, and that it does not show although nothing that it does show
// has replaced them. source is the last write that it shows, or nil.
func (r *register) missedWrites(read, source *registerOp) []*registerOp {
	return slices.DeleteFunc(slices.Clone(r.ops), func(o *registerOp) bool {
		replaced := source != nil && source.Verb != verbAppend && o.Return.Line < source.Call.Line
		return !o.writes() || o.Call.Line > read.Call.Line || r.shows(read, o) || replaced
	})
}

// areLost reports whether the writes that read has missed are gone for good. That is not so if a later operation shows
// one of them. And if the register is overwritten before anybody looks again, only the one read is known to be wrong.
func (r *register) areLost(missed []*registerOp, read *registerOp) bool {
	later := r.ops[slices.Index(r.ops, read)+1:]
	if i := slices.IndexFunc(later, (*registerOp).overwrites); i >= 0 {
		later = later[:i]
		if !slices.ContainsFunc(later, (*registerOp).observes) {
			return false
		}
	}
	return len(missed) > 0 && !slices.ContainsFunc(later, func(o *registerOp) bool {
		return slices.ContainsFunc(missed, func(write *registerOp) bool { return r.shows(o, write) })
	})
}
