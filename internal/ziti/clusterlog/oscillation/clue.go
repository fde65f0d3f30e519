package oscillation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gyre/internal/ziti/clusterlog/message"
)

// A Clue is a known diagnostic message in a text log, with its possible causes.
type Clue struct {
	Text     string
	Quote    string // the newest line, if it has a reason
	Times    uint64
	From, To time.Time
	Sure     string          // what it means in any case
	Causes   []message.Cause // that the rest of the log leaves, the likely one first
}

// Clues returns the messages that the log has, the most frequent first.
func (j *Detector) Clues() (all []Clue) {
	for text, a := range j.Hosts.Clues {
		if m := message.Of(text); m != nil {
			near := func(text string) message.Said { return j.occurrences(text, a.From.Add(-hostMax), a.To.Add(hostMax)) }
			all = append(all, Clue{text, a.Quote, a.Times, a.From, a.To, m.Sure, m.Left(j.Hosts.Version, near)})
		}
	}
	slices.SortFunc(all, func(a, b Clue) int { return cmp.Or(cmp.Compare(b.Times, a.Times), cmp.Compare(a.Text, b.Text)) })
	return all
}

// occurrences returns how often the message with this text occurs, counting only series that overlap the interval
// from..to.
func (j *Detector) occurrences(text string, from, to time.Time) (s message.Said) {
	for key, a := range j.Hosts.Clues {
		if strings.HasPrefix(key, text) && !a.To.Before(from) && !a.From.After(to) {
			s.Times += a.Times
			s.For = max(s.For, a.To.Sub(a.From))
		}
	}
	return s
}

// Doubted reports whether a text log ends with a message which suggests that some service lacks a terminator.
// Event logs cannot show a terminator that was never created.
func (j *Detector) Doubted() bool {
	for text, a := range j.Hosts.Clues {
		if m := message.Of(text); m != nil && !m.Calls() && j.To.Sub(a.To) <= hostMax {
			return true
		}
	}
	return false
}
