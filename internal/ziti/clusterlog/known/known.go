// Package known identifies the known bug that best matches an oscillation in a real cluster.
//
// It compares patterns: how fast a terminator is created and deleted, for how long, who deletes it, and whether
// its id changes. The bugs' patterns are in bugs.json. TestBugs generates that file by running each bug, exporting
// the event logs and analysing them with package oscillation.
package known

import (
	_ "embed"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"gyre/internal/ziti/clusterlog/oscillation"
)

// Bug is a known bug and what its oscillation looks like.
type Bug struct {
	Name     string   // B01, or S24 for a weakness of today's release
	Like     []string `json:",omitempty"` // bugs that look the same in an event log
	Scenario string   // shows the bug: a name or a file
	Release  string   // of the model
	Why      string   // the cause
	Versions string   `json:",omitempty"` // of OpenZiti that have it
	Until    string   `json:",omitempty"` // the workaround until it is fixed
	If       string   `json:",omitempty"` // what distinguishes it from bugs that look the same
	Pattern  Pattern

	// General is set for a cause that follows only from the lack of a better one. Messages in the log can replace it.
	General bool `json:"-"`
}

// Pattern is what an oscillation looks like in an event log.
type Pattern struct {
	Period  Span
	Length  Span // from the first delete to the last create
	Going   bool // it had not stopped when the log ended
	Deleter string
	IDs     string // same, new or twins: what is known of the ids of the terminators
	Before  string // what happened within a minute before it began, or none
}

// Span is a duration that is written as text in JSON.
type Span time.Duration

// MarshalText implements encoding.TextMarshaler.
func (s Span) MarshalText() ([]byte, error) { return []byte(time.Duration(s).String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Span) UnmarshalText(text []byte) error {
	d, err := time.ParseDuration(string(text))
	*s = Span(d)
	return err
}

// PatternOf extracts from a finding the features by which an oscillation (a terminator that is created and deleted over
// and over) is compared with known bugs. Deleter is whoever deleted the terminator most often.
func PatternOf(f *oscillation.Finding) Pattern {
	p := Pattern{
		Period: Span(f.Period), Length: Span(f.To.Sub(f.From)), Going: f.Going, IDs: "new", Before: f.Before.String(),
	}
	switch {
	// p.IDs says how the terminator ids behaved: two processes with one identity (twins) competed, the same id was used
	// throughout, or there were new ones. f.IDs is the number of ids.
	case f.Twins:
		p.IDs = "twins"
	case f.IDs == 1:
		p.IDs = "same"
	}
	most := uint64(0)
	for _, d := range slices.Sorted(maps.Keys(f.Deletes)) { // The order breaks ties.
		if n := f.Deletes[d]; n > most {
			most, p.Deleter = n, d.String()
		}
	}
	return p
}

// What the parts of a pattern count, in percent.
const (
	weightDeleter = 30
	weightIDs     = 25
	weightPeriod  = 25
	weightLength  = 10
	weightBefore  = 10
)

// Near returns the similarity of two patterns in percent, as a weighted sum over their fields. If both are still
// going on, their lengths count as equal.
func (p Pattern) Near(q Pattern) int {
	score := weightPeriod * durationSimilarity(p.Period, q.Period)
	if p.Deleter == q.Deleter {
		score += weightDeleter
	}
	if p.IDs == q.IDs {
		score += weightIDs
	}
	if p.Before == q.Before {
		score += weightBefore
	}
	if p.Going && q.Going {
		score += weightLength
	} else {
		score += weightLength * durationSimilarity(p.Length, q.Length)
	}
	return int(score)
}

// durationSimilarity returns 1 for durations within a factor of 1.5, and falls logarithmically to 0 at a factor of
// 100.
func durationSimilarity(a, b Span) float64 {
	if a <= 0 || b <= 0 {
		return 0
	}
	const same, foreign = 1.5, 100
	ratio := math.Abs(math.Log(float64(a) / float64(b)))
	return min(max(1-(ratio-math.Log(same))/math.Log(foreign/same), 0), 1)
}

// similarityMin is the similarity from which a bug is named. A match of only the deleter and the ids scores less.
const similarityMin = 85

// Nearest returns the bug most similar to a finding, and the similarity in percent. It skips bugs that the
// cluster's version does not have, and returns nil if none is similar enough.
func Nearest(f *oscillation.Finding) (*Bug, int) {
	pattern := PatternOf(f)
	var best *Bug
	bestScore := similarityMin - 1
	for _, b := range Bugs() {
		if similarity := b.Pattern.Near(pattern); similarity > bestScore && !b.absentIn(f.Version) {
			best, bestScore = &b, similarity
		}
	}
	if best == nil {
		return nil, 0
	}
	best.Like = slices.DeleteFunc(slices.Clone(best.Like), func(name string) bool { return !mayHave(name, f.Version) })
	return best, bestScore
}

// absentIn reports whether a version of OpenZiti is known not to have the bug.
func (b *Bug) absentIn(version string) bool { return !mayHave(b.Name, version) }

//go:embed bugs.json
var file []byte

// Bugs returns the bugs whose patterns are known.
var Bugs = sync.OnceValue(func() (list []Bug) {
	if err := json.Unmarshal(file, &list); err != nil {
		panic(err) // TestBugs has written it
	}
	return list
})
