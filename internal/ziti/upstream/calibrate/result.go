package calibrate

import (
	"fmt"
	"slices"
	"strings"
)

// Words for how deterministic a timeline is.
const (
	exact     = "exact"     // the same in every run
	aggregate = "aggregate" // the same counts in every millisecond
	varies    = "varies"    // depends on scheduling, map order or jitter
)

// Verdict is what became of a comparison.
type Verdict string

// Verdicts.
const (
	Agreed    Verdict = "agreed"
	Differed  Verdict = "differed"
	NotJudged Verdict = "not judged"
)

// Difference is where model and recording part.
type Difference struct {
	Ms       float64 `json:"ms"`
	Recorded string  `json:"recorded"`
	Model    string  `json:"model"`
	Line     int     `json:"line,omitempty"` // of the recording, 0 if it has nothing there
}

// Kind is what became of the events of one kind.
type Kind struct {
	Event     string      `json:"event"`
	Recorded  int         `json:"recorded"`
	Agreed    int         `json:"agreed"`
	Differed  int         `json:"differed"`
	Unchecked int         `json:"not_judged"`
	First     *Difference `json:"first_difference,omitempty"`
	Why       []string    `json:"reasons,omitempty"` // for which events were not judged
	How       string      `json:"how,omitempty"`     // they were compared, if not one by one
}

// These are the reasons for which an event has nothing to be compared with. Any other reason for not checking it means
// that Gyre has not understood or not replayed a part of the recording.
const (
	timesAreChance = "the times of requests are chance: all are answered by the rules that explain the recorded replies"
	noCounterpart  = "a log line that has no counterpart in the model"
	sweptAway      = "the model keeps nothing of a terminator that was closed and swept"
)

// addUnchecked counts n events as not checked, for the reason why.
func (k *Kind) addUnchecked(n int, why string) {
	if n == 0 {
		return
	}
	k.Unchecked += n
	k.addReason(why)
}

func (k *Kind) addReason(why string) {
	if !slices.Contains(k.Why, why) {
		k.Why = append(k.Why, why)
	}
}

func (k *Kind) addDifference(d Difference) {
	k.Differed++
	if k.First == nil || d.Ms < k.First.Ms {
		k.First = &d
	}
}

// Result is what became of one timeline.
type Result struct {
	Suite       string  `json:"suite"`
	Name        string  `json:"name"`
	Title       string  `json:"title"`
	Determinism string  `json:"determinism"`
	Script      string  `json:"script"` // how it was understood
	Verdict     Verdict `json:"verdict"`
	Why         string  `json:"reason,omitempty"`
	Kinds       []Kind  `json:"kinds"`

	Assumptions []string `json:"supposed,omitempty"` // what the recording leaves open, and was chosen so that it agrees
}

// setVerdict derives the verdict on a whole recording from the tallies for each kind of event. It is Differed if any
// event differs from the model, and Agreed if at least one agrees. Actions do not count as agreement, because they are
// the replay's input. Otherwise it is NotJudged.
func (r *Result) setVerdict() {
	r.Verdict = NotJudged
	for _, k := range r.Kinds {
		switch {
		case k.Differed > 0:
			r.Verdict = Differed
			return
		case k.Agreed > 0 && k.Event != action:
			r.Verdict = Agreed
		}
	}
	if r.Verdict == NotJudged {
		r.Why = "nothing in it could be checked"
	}
}

// Omission says why a part of the timeline that should have been compared was not, or returns "".
func (r *Result) Omission() string {
	if r.Verdict == NotJudged {
		return r.Why
	}
	for _, k := range r.Kinds {
		for _, why := range k.Why {
			if why != timesAreChance && why != noCounterpart && why != sweptAway {
				return why
			}
		}
	}
	return ""
}

// FirstDifference returns the first difference and its kind of event; nil if there is none.
func (r *Result) FirstDifference() (first *Difference, event string) {
	for _, k := range r.Kinds {
		if k.First != nil && (first == nil || k.First.Ms < first.Ms) {
			first, event = k.First, k.Event
		}
	}
	return first, event
}

// markUnchecked returns r as the result of a timeline that cannot be replayed, with all of its events counted as
// unchecked.
func (r Result) markUnchecked(t *Timeline, why string) Result {
	r.Verdict, r.Why = NotJudged, why
	for _, kind := range t.kinds() {
		k := Kind{Event: kind, Recorded: t.count(kind)}
		k.addUnchecked(k.Recorded, why)
		r.Kinds = append(r.Kinds, k)
	}
	return r
}

// Summary counts what became of a file.
type Summary struct {
	Timelines int    `json:"timelines"`
	Agreed    int    `json:"agreed"`
	Exact     int    `json:"exact"`    // of those that agreed
	Supposed  int    `json:"supposed"` // of those that agreed: only if something is supposed that they leave open
	Differed  int    `json:"differed"`
	NotJudged int    `json:"not_judged"`
	Kinds     []Kind `json:"kinds"` // over all timelines
}

// Sum summarizes the comparisons of recordings with the model. It counts them by verdict, and adds up their events by
// kind. Of those that agree, it also counts the deterministic ones (Exact) and those that needed an assumption
// (Supposed).
func Sum(results []Result) Summary {
	s := Summary{Timelines: len(results), Kinds: []Kind{}}
	for _, r := range results {
		switch r.Verdict {
		case Agreed:
			s.Agreed++
			if r.Determinism == exact {
				s.Exact++
			}
			if len(r.Assumptions) > 0 {
				s.Supposed++
			}
		case Differed:
			s.Differed++
		default:
			s.NotJudged++
		}
		for _, k := range r.Kinds {
			s.add(k)
		}
	}
	return s
}

// add adds the counts and reasons of k to the total for its kind of event. Kinds stay sorted by name.
func (s *Summary) add(k Kind) {
	byEvent := func(k Kind, event string) int { return strings.Compare(k.Event, event) }
	i, found := slices.BinarySearchFunc(s.Kinds, k.Event, byEvent)
	if !found {
		s.Kinds = slices.Insert(s.Kinds, i, Kind{Event: k.Event})
	}
	total := &s.Kinds[i]
	total.Recorded += k.Recorded
	total.Agreed += k.Agreed
	total.Differed += k.Differed
	for _, why := range k.Why {
		total.addReason(why)
	}
	total.Unchecked += k.Unchecked
}

// eventPhrases says in English what the router does in an event of a kind. %s is what the event names.
var eventPhrases = map[string]string{
	createSent:          "sends create %s",
	removeSent:          "sends remove %s",
	state:               "changes %s",
	"create-attempt":    "hands the create of %s to the channel",
	"create-not-sent":   "does not send a create: %s",
	"remove-failed":     "fails to remove %s",
	"give-up":           "gives up on %s",
	"limiter-window":    "sets the limiter's window to %s",
	"limiter-expired":   "frees a slot of the limiter that expired%s",
	"reestablish-begin": "begins to re-establish%s",
	"ctrl-event":        "notes that %s",
	"heartbeat":         "sends a heartbeat to %s",
	"heartbeat-close":   "closes the channel of %s, which is silent",
	"dial-failed":       "fails to dial %s",
	"to-sdk":            "tells the SDK %s",
}

// String describes in English what the router did in the event and when, for the report of a difference.
func (e *Event) String() string {
	var parts []string
	add := func(applies bool, format string, arg any) {
		if applies {
			parts = append(parts, fmt.Sprintf(format, arg))
		}
	}
	if e.Request > 0 { // as in "3 of T1 to c2"
		add(true, "%d", e.Request)
		add(e.Term != "", "of %s", e.Term)
		add(e.Controller > 0, "to c%d", e.Controller)
	} else if e.Request == 0 { // as in "T1 c2"
		add(e.Term != "", "%s", e.Term)
		add(e.Controller > 0, "c%d", e.Controller)
	}
	add(e.Event == "limiter-window", "%d", e.Count)
	// For a change of state, What has the form "old->new".
	from, to, isStateChange := strings.Cut(e.What, "->")
	add(isStateChange, "from %s", from)
	add(isStateChange, "to %s", to)
	add(!isStateChange && e.What != "", "%s", e.What)
	add(e.Why != "", "(%s)", e.Why)
	// Each kind of event has a phrase with a %s for these details.
	return fmt.Sprintf(eventPhrases[e.Event], strings.Join(parts, " ")) + fmt.Sprintf(" at %v ms", e.Ms)
}
