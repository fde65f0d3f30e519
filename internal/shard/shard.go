// Package shard divides the seeds of a campaign among processes that do not communicate. Seeds are dealt round-robin,
// so the shards of a campaign without a last seed are disjoint too.
package shard

import (
	"fmt"
	"math"

	"gyre/sim"
)

// A Shard is one of Count parts of a campaign. The zero Shard is the whole campaign.
type Shard struct {
	Index int // from 1 to Count
	Count int
}

func (s Shard) offset() uint64 { return uint64(max(s.Index, 1) - 1) }
func (s Shard) stride() uint64 { return uint64(max(s.Count, 1)) }

// Seed returns the shard's n-th seed, counting from 0, in a campaign that begins with the seed first.
func (s Shard) Seed(first sim.Seed, n uint64) sim.Seed {
	return first + sim.Seed(n*s.stride()+s.offset())
}

// Size returns how many of a campaign's seeds belong to the shard. If seeds is 0, the campaign has no limit, and the
// result is math.MaxUint64.
func (s Shard) Size(seeds uint64) uint64 {
	if seeds == 0 {
		return math.MaxUint64
	}
	if seeds <= s.offset() {
		return 0
	}
	return (seeds-s.offset()-1)/s.stride() + 1
}

// Range returns the shard's part of count seeds that begin with first, for a campaign that needs consecutive seeds. The
// seeds that are left over go to the first shards, one each.
func (s Shard) Range(first, count uint64) (from, n uint64) {
	n, leftOver := count/s.stride(), count%s.stride()
	from = first + s.offset()*n + min(s.offset(), leftOver)
	if s.offset() < leftOver {
		n++
	}
	return from, n
}

// JournalName returns the name of the file in which the shard records its progress, as in campaign-2-of-8.journal.
func (s Shard) JournalName(campaign string) string {
	if s.Count <= 1 {
		return campaign + ".journal"
	}
	return fmt.Sprintf("%s-%d-of-%d.journal", campaign, s.Index, s.Count)
}
