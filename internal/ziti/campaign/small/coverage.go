package small

import "fmt"

// Coverage counts the scenarios that a search has run.
type Coverage struct {
	Pairs   int `json:"pairs,omitzero"` // of one or two steps
	Triples int `json:"triples,omitzero"`
	Runs    int `json:"runs,omitzero"` // of all those, in all algorithms
}

// Add adds the counts of other.
func (c *Coverage) Add(other Coverage) {
	*c = Coverage{c.Pairs + other.Pairs, c.Triples + other.Triples, c.Runs + other.Runs}
}

// String says what has been covered, and within which bounds.
func (c Coverage) String() string {
	text := fmt.Sprintf("%d of the %d scenarios of up to two steps", c.Pairs, Pairs())
	if c.Pairs >= Pairs() {
		text = fmt.Sprintf("all %d scenarios of up to two steps", Pairs())
	}
	if c.Triples > 0 {
		text += fmt.Sprintf(", and %.2f%% of those of three", 100*float64(c.Triples)/float64(Triples()))
	}
	return text + ", with one seed each (" + bounds() + ")"
}
