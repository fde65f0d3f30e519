package oscillation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/message"
)

// A Clue is a known diagnostic message in a text log, with its possible causes.
type Clue struct {
	Text     string
	Quote    string // the newest line, if it has a reason
	Function string // of a panic: the first function of OpenZiti in its stack, if the log has that
	Times    uint64
	From, To time.Time
	Layout   string           // in which to format its times
	Sure     string           // what the message means, whichever cause it has
	Versions message.Versions // the versions of programs that the log shows

	message.Explanation
}

// Clues returns the diagnostic messages in the text logs that package message knows, the most frequent first. Each
// comes with the possible causes that fit the evidence: the versions in the log, its date, and the other messages
// around that time.
func (d *Detector) Clues() (all []Clue) {
	for text, seen := range d.Hosts.Clues {
		if known := message.Of(text); known != nil {
			occurrencesNearby := func(text string) message.Said {
				return d.occurrences(text, seen.From.Add(-hostRecoveryMax), seen.To.Add(hostRecoveryMax))
			}
			evidence := message.Evidence{Versions: d.Versions(), Occurrences: occurrencesNearby}
			if seen.Writer.Version != "" {
				evidence.Versions[seen.Writer.Program] = seen.Writer.Version
			}
			// The date rules out the bugs that were introduced after the log was written.
			if !eventlog.Undated(seen.To) {
				evidence.Last = seen.To
			}
			all = append(all, Clue{
				Text: text, Quote: seen.Quote, Times: seen.Times, From: seen.From, To: seen.To, Layout: d.TimeLayout(),
				Function: seen.Function, Sure: known.Sure, Versions: evidence.Versions, Explanation: known.Explain(evidence),
			})
		}
	}
	slices.SortFunc(all, func(a, b Clue) int {
		return cmp.Or(cmp.Compare(b.Times, a.Times), cmp.Compare(a.Text, b.Text))
	})
	return all
}

// AssumeVersion sets the version of the controllers and routers, as in v1.6.8. A version that the log shows for a
// program takes precedence.
func (d *Detector) AssumeVersion(version string) { d.assumed = version }

// controllerVersion returns the version of the controllers, or "" if it is not known.
func (d *Detector) controllerVersion() string { return cmp.Or(d.Hosts.Version, d.assumed) }

// Versions returns the versions of the controllers and the routers, as far as they are known for the whole log.
func (d *Detector) Versions() message.Versions {
	versions := message.Versions{}
	if version := d.controllerVersion(); version != "" {
		versions[message.Controller] = version
	}
	if d.assumed != "" {
		versions[message.Router] = d.assumed
	}
	return versions
}

// causeLead is how long before a problem shows a message may have ended, and still be taken for its cause. A missing
// terminator shows only when a client calls.
const causeLead = time.Hour

// Precedes reports whether the message occurred early enough to have caused what began at a time, and not too long
// before. It may come a little later, because programs log a failure only after a timeout.
func (c *Clue) Precedes(began time.Time) bool {
	return !c.From.After(began.Add(hostRecoveryMax)) && !c.To.Before(began.Add(-causeLead))
}

// panicSpread is how long a log collector may take to stamp the lines of one stack trace.
const panicSpread = time.Second

// MayCause reports whether the message can explain another one. It must have come first, and not too long before. Only
// a panic is logged before its cause, which is in the stack trace below it.
func (c *Clue) MayCause(other *Clue) bool {
	latest := other.From
	if strings.HasPrefix(other.Text, message.Panic) {
		latest = latest.Add(panicSpread)
	}
	return other.MayFollow(c.Text) && !c.From.After(latest) && c.Precedes(other.From)
}

// occurrences returns how often the message with this text occurs, counting only series that overlap the interval
// from..to.
func (d *Detector) occurrences(text string, from, to time.Time) (s message.Said) {
	for key, a := range d.Hosts.Clues {
		overlaps := !a.To.Before(from) && !a.From.After(to)
		if overlaps && strings.HasPrefix(key, text) {
			s.Times += a.Times
			s.For = max(s.For, a.To.Sub(a.From))
		}
	}
	return s
}

// HintsAtMissing reports whether a text log ends with a message which suggests that some service lacks a terminator.
// Event logs cannot show a terminator that was never created.
func (d *Detector) HintsAtMissing() bool {
	for text, a := range d.Hosts.Clues {
		if m := message.Of(text); m != nil && !m.Calls() && d.To.Sub(a.To) <= hostRecoveryMax {
			return true
		}
	}
	return false
}
