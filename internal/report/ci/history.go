package ci

import "gyre/harness/evidence"

// History describes the progress of a campaign, as read from its journals. Each shard has a journal of its own.
type History struct {
	Reached    []int // transitions that were known after each seed
	Found      []First
	Strategies []Share // in the order of Strategies
}

// First is the first finding of a bucket.
type First struct {
	Bucket evidence.Bucket
	Seed   int // number of seeds until then, this one included
	Runs   int // that violated it in the whole campaign
}

// Share is what one generation strategy contributed to a campaign.
type Share struct {
	Name    string
	Seeds   int
	Reached int // transitions that no seed before had reached
	Found   int // buckets
}
