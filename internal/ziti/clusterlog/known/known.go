// Package known names the known bug that looks most like an oscillation of a real cluster.
//
// It compares patterns: how fast a terminator comes and goes, for how long, who deletes it, and which ids it has. The
// patterns of the bugs are in bugs.json. TestBugs makes that file: it plays each bug, exports the event logs of the run
// and lets the judge of real clusters read them.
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
	Why      string   // it happens
	Versions string   `json:",omitempty"` // of OpenZiti that have it
	Until    string   `json:",omitempty"` // it is mended: what to do
	If       string   `json:",omitempty"` // what tells it from others that look the same
	Pattern  Pattern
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

// PatternOf returns the pattern of a finding.
func PatternOf(f *oscillation.Finding) Pattern {
	p := Pattern{
		Period: Span(f.Period), Length: Span(f.To.Sub(f.From)), Going: f.Going, IDs: "new", Before: f.Before.String(),
	}
	switch {
	case f.Twins:
		p.IDs = "twins"
	case f.IDs == 1:
		p.IDs = "same"
	}
	most := uint64(0)
	for _, d := range slices.Sorted(maps.Keys(f.Deletes)) { // always the same one of two that are equal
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

// Near returns how near two patterns are, in percent.
func (p Pattern) Near(q Pattern) int {
	near := weightPeriod * alike(p.Period, q.Period)
	if p.Deleter == q.Deleter {
		near += weightDeleter
	}
	if p.IDs == q.IDs {
		near += weightIDs
	}
	if p.Before == q.Before {
		near += weightBefore
	}
	if p.Going && q.Going {
		near += weightLength
	} else {
		near += weightLength * alike(p.Length, q.Length)
	}
	return int(near)
}

// alike returns 1 for durations that differ by less than half, and 0 if one is a hundred times the other.
func alike(a, b Span) float64 {
	if a <= 0 || b <= 0 {
		return 0
	}
	const same, foreign = 1.5, 100
	ratio := math.Abs(math.Log(float64(a) / float64(b)))
	return min(max(1-(ratio-math.Log(same))/math.Log(foreign/same), 0), 1)
}

// nearMin is how near the nearest bug must be to be named. Patterns that have only the deleter and the ids in common
// are farther apart.
const nearMin = 85

// Nearest returns the bug that a finding looks most like, and how near it is in percent. It returns nil if no bug is
// near enough.
func Nearest(f *oscillation.Finding) (*Bug, int) {
	p := PatternOf(f)
	var best *Bug
	most := nearMin - 1
	for _, b := range Bugs() {
		if near := b.Pattern.Near(p); near > most && !b.mended(f.Version) {
			best, most = &b, near
		}
	}
	if best == nil {
		return nil, 0
	}
	return best, most
}

// mended reports whether a version of OpenZiti is known not to have the bug.
func (b *Bug) mended(version string) bool { return !has(b.Name, version) }

//go:embed bugs.json
var file []byte

// Bugs returns the bugs whose patterns are known.
var Bugs = sync.OnceValue(func() (list []Bug) {
	if err := json.Unmarshal(file, &list); err != nil {
		panic(err) // TestBugs has written it
	}
	return list
})
