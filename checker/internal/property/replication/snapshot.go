package replication

import (
	"gyre/checker/internal/property"
	"gyre/internal/zitibase/attr"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// A controller that restores a snapshot replaces its database by that of another controller. It must then equal the
// registry as of the snapshot's log index. All rows and rules are summed up in one number that does not depend on
// their order, and replicated remembers that number for each of its newest entries.

// factor scatters the bits of a number that is multiplied with it.
const factor = 0x9e3779b97f4a7c15

// rowSum is what a row adds to the sum.
func rowSum(id model.TermID, service model.ServiceID, router sim.NodeID, n uint16) uint64 {
	return mixBits(mixBits(uint64(id)) ^ uint64(service)<<48 ^ uint64(router)<<16 ^ uint64(n))
}

// valuesSum is what the cost, precedence and key of a row add to the sum.
func valuesSum(id model.TermID, values attr.Values) uint64 {
	return mixBits(values.Changed().Pack()) * (mixBits(uint64(id)) | 1)
}

// ruleSum returns what the policy for a service on a router adds to the checksum of a database: nothing if the service
// is neither bound nor allowed.
func ruleSum(router sim.NodeID, service model.ServiceID, rule ledger.Rule) uint64 {
	v := uint64(router)<<40 | uint64(service)<<24 | uint64(rule.Count)<<1
	if rule.Allowed {
		v |= 1
	} else if rule.Count == 0 {
		return 0
	}
	return mixBits(mixBits(v + factor))
}

// mixBits mixes the bits of a number.
func mixBits(v uint64) uint64 {
	v = (v ^ v>>31) * factor
	v = (v ^ v>>29) * 0xbf58476d1ce4e5b9
	return v ^ v>>32
}

// updateSum updates the order-independent checksum of all database rows and rules with the changes that one log entry
// made.
func (x *replicated) updateSum(facts []ledger.Fact) {
	for i := range facts {
		fact := &facts[i]
		row := &fact.Row
		switch fact.Kind {
		case ledger.Created:
			x.sum += rowSum(row.Term, row.Service, row.Router, row.Index) + valuesSum(row.Term, row.Values)
		case ledger.Deleted:
			x.sum -= rowSum(row.Term, row.Service, row.Router, row.Index) + valuesSum(row.Term, row.Values)
		case ledger.Updated, ledger.Renewed:
			x.sum += valuesSum(row.Term, row.Values) - valuesSum(row.Term, fact.Before)
		case ledger.Ruled: // A policy was replaced.
			x.sum += ruleSum(row.Router, row.Service, fact.Now) - ruleSum(row.Router, row.Service, fact.Was)
		}
	}
}

// sumAt returns the checksum that the database had at a log index, and whether it is still known. newest is the index
// of the last entry in the log.
func (x *replicated) sumAt(index, newest uint64) (sum uint64, known bool) {
	if index >= newest {
		return x.sum, true
	}
	// Raft's own entries leave the database alone and have no record, so look for the nearest record at or before index.
	// Only logSize records are remembered, which limits the search.
	searchEnd := index - min(index, logSize)
	for i := index; i > searchEnd; i-- {
		if record := x.find(i); record != nil {
			return record.sum, true
		}
	}
	// There is no record. That proves the database unchanged only if none can have been missed or overwritten.
	searchedWholeLog, forgotNothing := searchEnd == 0, newest < logSize
	return x.initialSum, searchedWholeLog && forgotNothing
}

// checkSnapshot compares the checksum of a database that a controller restored from a snapshot with the checksum of the
// log at the snapshot's index, and records a divergence if they differ. A snapshot that is older than the log entries
// remembered is only counted.
func (x *replicated) checkSnapshot(r *property.Run, s sim.Stamp, note *model.Msg) {
	snapshot, ok := note.Body.(*model.Rows)
	if !ok {
		return
	}
	want, ok := x.sumAt(note.Index, r.View.LogIndex())
	if !ok {
		x.notCompared++
		return
	}
	x.compared++
	have := uint64(0)
	for i := range snapshot.Rows {
		stored := &snapshot.Rows[i]
		have += rowSum(stored.Term, stored.Service, stored.Router, stored.N) + valuesSum(stored.Term, stored.Values)
	}
	for i := range snapshot.Rules {
		stored := &snapshot.Rules[i]
		have += ruleSum(stored.Router, stored.Service, ledger.Rule{Count: stored.N, Allowed: stored.Allowed})
	}
	if have == want {
		return
	}
	id, difference := describeSnapshotDiff(r, note.Index, snapshot)
	if x.recordDivergence(s, badSnapshot, &model.Entry{Term: id}) {
		x.difference = difference
	}
}
