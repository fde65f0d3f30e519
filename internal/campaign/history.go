package campaign

import "gyre/internal/harness/evidence"

// History describes the progress of a campaign, as read from its journals. Each shard has a journal of its own.
type History struct {
	Reached    []int // transitions that were known after each seed
	Found      []FirstFinding
	Strategies []StrategyShare // in the order of Strategies
}

// FirstFinding is where a campaign first found a bucket.
type FirstFinding struct {
	Bucket evidence.Bucket
	Seed   int // number of seeds until then, this one included
	Runs   int // that violated it in the whole campaign
}

// StrategyShare is what one generation strategy contributed to a campaign.
type StrategyShare struct {
	Name    string
	Seeds   int
	Reached int // transitions that no seed before had reached
	Found   int // buckets
}
