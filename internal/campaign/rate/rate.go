// Package rate compares how often something has happened in two samples.
package rate

import (
	"fmt"
	"math"
)

// A Count says in how many runs of a sample something has happened.
type Count struct {
	Hits int `json:"hits"`
	Runs int `json:"runs"`
}

// String returns the count as in "3 of 40".
func (c Count) String() string { return fmt.Sprintf("%d of %d", c.Hits, c.Runs) }

// Misses counts the other runs.
func (c Count) Misses() Count { return Count{Hits: c.Runs - c.Hits, Runs: c.Runs} }

// OddsExceed reports whether the odds of a hit in c are more than ratio times those in base.
func (c Count) OddsExceed(base Count, ratio int) bool {
	return int64(c.Hits)*int64(base.Runs-base.Hits) > int64(ratio)*int64(base.Hits)*int64(c.Runs-c.Hits)
}

// PValue returns the probability that c would get at least as many of all hits as it has, if both samples had the same
// rate. That is a one-sided Fisher's exact test: the upper tail of a hypergeometric distribution.
func (c Count) PValue(base Count) (p float64) {
	hits := c.Hits + base.Hits
	for k := c.Hits; k <= min(hits, c.Runs); k++ {
		p += math.Exp(logChoose(c.Runs, k) + logChoose(base.Runs, hits-k) - logChoose(c.Runs+base.Runs, hits))
	}
	return p
}

// SignTest returns the probability of at least so many wins, if each of the pairs that differ were as likely to be a
// win as a loss. For pairs of runs that pass or fail, that is a one-sided McNemar's exact test.
func SignTest(wins, losses int) (p float64) {
	n := wins + losses
	for k := wins; k <= n; k++ {
		p += math.Exp(logChoose(n, k) - float64(n)*math.Ln2)
	}
	return p
}

// The parameters of ClearlyExceeds.
const (
	Significance = 0.01 // for all looks together
	// An edit that only adds scheduling points, such as a log line, can triple the odds of hitting a bug. So a smaller
	// ratio of the odds is no clear rise, however significant.
	MinOddsRatio = 4
)

// ClearlyExceeds reports whether c has hits clearly more often than base. looks is how often the caller may ask while
// the samples grow, among which the level of significance is divided.
func (c Count) ClearlyExceeds(base Count, looks int) bool {
	return c.OddsExceed(base, MinOddsRatio) && c.PValue(base) < Significance/float64(looks)
}

func logChoose(n, k int) float64 {
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}
