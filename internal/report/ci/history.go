package ci

import "gyre/harness/evidence"

// History says how a campaign went, as its journals tell. A campaign with several shards has a journal for each.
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

// Share is what the plans of one strategy gave.
type Share struct {
	Name    string
	Seeds   int
	Reached int // transitions that no seed before had reached
	Found   int // buckets
}
