package oscillation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
)

// String says where a terminator is, by service, host and router: "svc1 at er1" if the router hosts the service
// itself, or "web of host7 at er1" if an SDK does. Unknown parts are left out.
func (p Place) String() string {
	switch {
	case p.Router == "" && p.Host == "":
		return p.Service
	case p.Router == "":
		return p.Service + " of " + p.Host
	}
	if p.hostedBySDK() {
		return fmt.Sprintf("%s of %s at %s", p.Service, p.Host, p.Router)
	}
	return p.Service + " at " + p.Router
}

// Text describes the finding in one sentence for the report: what happened to the terminator, how often, since when and
// why. Times are in UTC.
func (f *Finding) Text() string {
	// NoSpin is about a terminator that is created and deleted over and over. Each such round is a cycle.
	if f.Verdict.Property != NoSpin {
		return f.nonSpinText()
	}
	when := "until " + f.To.Format(f.layout)
	if f.Going { // it had not stopped when the log ended
		when = "since " + f.From.Format(f.layout)
	}
	text := fmt.Sprintf("created and deleted %d times in %s %s", f.Creates, formatDuration(f.To.Sub(f.From)), when)
	if f.Verdict.Status != verdict.Holds { // cycles that outside events explain have no period of their own
		text += ", " + formatPeriod(f.Period)
	}
	return text + ", " + f.spinReasonText()
}

// spinReasonText says why a terminator was created and deleted over and over or, if the log shows no reason, who
// deleted it and how much the lack of a reason proves.
func (f *Finding) spinReasonText() string {
	sharedIdentity := f.Twins
	logOmitsCauses := f.Hidden != nil
	partlyUnexplained := f.Causes[Nothing] > 0
	switch {
	case sharedIdentity && len(f.Machines) > 0:
		return "by two processes with one identity, which connect from " + strings.Join(f.Machines, " and ")
	case sharedIdentity:
		return "by two processes with one identity"
	case f.Oscillates() && logOmitsCauses:
		return f.deleterText() + ", too fast for an external cause"
	case f.Oscillates():
		return f.deleterText() + ", and nobody changed anything"
	case partlyUnexplained && f.Verdict.Status == verdict.Holds:
		return f.deleterText() + ", and the log has no reason; too few times to call it an oscillation"
	case partlyUnexplained:
		return f.deleterText() + "; the log does not show " + joinAnd(f.Hidden)
	default:
		return f.causesText()
	}
}

// joinAnd joins a non-empty list as in "a, b and c".
func joinAnd(items []string) string {
	last := len(items) - 1
	return strings.TrimPrefix(strings.Join(items[:last], ", ")+" and "+items[last], " and ")
}

// mainDeleter returns who deleted the terminator most often.
func (f *Finding) mainDeleter() Deleter {
	by, most := ByUnknown, uint64(0)
	for d := ByRouter; d <= ByUnknown; d++ {
		if f.Deletes[d] > most {
			by, most = d, f.Deletes[d]
		}
	}
	return by
}

func (f *Finding) deleterText() string {
	return [...]string{
		ByRouter: "by its router", ByHost: "by the identity that hosts it", ByOperator: "by an operator",
		ByController: "by controllers, because the router did not know it", ByUnknown: "by an unknown party",
	}[f.mainDeleter()]
}

// causeWords names one cause of each kind, and several.
var causeWords = [...]struct{ singular, plural string }{
	Nothing:       {"time without a cause", "times without a cause"},
	Removal:       {"delete by an operator", "deletes by an operator"},
	ServiceEdit:   {"edit of the service", "edits of the service"},
	PolicyEdit:    {"edit of a policy", "edits of policies"},
	ConfigEdit:    {"edit of a config", "edits of configs"},
	IdentityEdit:  {"edit of its identity", "edits of its identity"},
	RouterConnect: {"connection of the router", "connections of the router"},
	HostConnect:   {"connection of its host", "connections of its host"},
	Leadership:    {"change of the leader", "changes of the leader"},
}

// causesText lists the external events that explain the finding's replacements of a terminator, with their counts,
// most frequent first, as in "after 3 edits of the service".
func (f *Finding) causesText() string {
	var kinds []CauseKind
	for kind := range f.Causes {
		kinds = append(kinds, kind)
	}
	slices.SortFunc(kinds, func(a, b CauseKind) int {
		return cmp.Or(cmp.Compare(f.Causes[b], f.Causes[a]), cmp.Compare(a, b))
	})
	var list []string
	for _, kind := range kinds {
		n, noun := f.Causes[kind], causeWords[kind].plural
		if n == 1 {
			noun = causeWords[kind].singular
		}
		list = append(list, fmt.Sprintf("%d %s", n, noun))
	}
	text := "after " + strings.Join(list, ", ")
	if f.Who != "" {
		text += " (edits by " + f.Who + ")"
	}
	return text
}

// formatDuration formats d in a suitable unit: 320 ms, 40 s, 22 minutes.
func formatDuration(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s", d.Round(time.Second)/time.Second)
	case d < 2*time.Hour:
		return fmt.Sprintf("%d minutes", d.Round(time.Minute)/time.Minute)
	default:
		return strings.TrimSuffix(fmt.Sprintf("%.1f", d.Hours()), ".0") + " hours"
	}
}

// formatPeriod renders how fast something repeats.
func formatPeriod(period time.Duration) string {
	if period > 45*time.Second && period < 75*time.Second {
		return "about once a minute"
	}
	return "about every " + formatDuration(period)
}
