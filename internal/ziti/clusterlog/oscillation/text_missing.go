package oscillation

import (
	"cmp"
	"fmt"
)

// nonSpinText describes in one phrase a finding other than an oscillation: a delete by the wrong router, a terminator
// that is missing, or an old one that is left beside its replacement.
func (f *Finding) nonSpinText() string {
	from, to, length := f.From.Format(f.layout), f.To.Format(f.layout), formatDuration(f.To.Sub(f.From))
	who := cmp.Or(f.Who, "an operator")
	deletedByOtherRouter, missing := f.Verdict.Property == OwnDelete, f.Verdict.Property == NoMissing
	aboutWholeService, lastsToEndOfLog := f.Router == "", f.Going
	switch {
	case deletedByOtherRouter:
		return fmt.Sprintf("deleted at %s by %s, which is another router", from, f.Who)

	// A host or a client has asked for a terminator in vain.
	case f.Failure == BindRefused:
		return fmt.Sprintf("asks to host the service since %s, %s, and has no terminator", from, formatCount(f.Refused))
	case f.Offline():
		return f.offlineText(from) + "; " + f.refusedText() + f.omissionsText()
	case aboutWholeService:
		return fmt.Sprintf("no terminator since %s; %s", from, f.refusedText()) + f.omissionsText()

	// A deleted terminator has not come back, or only late.
	case missing && lastsToEndOfLog:
		return f.missingText(from, who)
	case missing:
		return fmt.Sprintf("no terminator for %s until %s, because %s had deleted it", length, to, who)

	// An old terminator has not been deleted, or only late.
	case lastsToEndOfLog:
		return fmt.Sprintf("an old terminator is left beside the new one of %s", from) + f.omissionsText()
	default:
		return fmt.Sprintf("an old terminator was left beside the new one for %s until %s", length, to)
	}
}

// deleterNames says who deleted a missing terminator, unless that was an operator.
var deleterNames = [...]string{
	ByRouter: "its router", ByHost: "its program or its router", ByController: "a controller", ByUnknown: "somebody",
}

// missingText describes a terminator that is still missing: who deleted it and when, and whether clients were affected.
// from is the formatted time of the delete. operator is the name to use if an operator deleted it.
func (f *Finding) missingText(from, operator string) string {
	deleter, notRecreated := operator, "the program that hosts the service has not created it again"
	if f.Deletes != nil && f.mainDeleter() != ByOperator {
		deleter = deleterNames[f.mainDeleter()]
	}
	if !f.hostedBySDK() {
		notRecreated = "the router has not created it again"
	}
	text := fmt.Sprintf("no terminator since %s, when %s deleted it", from, deleter)
	if f.Age > 0 {
		text += " " + formatDuration(f.Age) + " after it had been created"
	}
	text += "; " + notRecreated
	if f.Refused > 0 {
		text += "; " + f.refusedText()
	}
	return text + f.omissionsText()
}

// offlineText describes a service whose terminators exist but whose routers have been disconnected since the given
// time.
func (f *Finding) offlineText(since string) string {
	routers, verb := "their routers", "are"
	if len(f.Away) > 0 {
		routers = joinAnd(f.Away)
	}
	if len(f.Away) == 1 {
		verb = "is"
	}
	// Asked names the controller that clients used. It is set only if a router is still connected to another one.
	if f.Asked != "" {
		return fmt.Sprintf("its terminators exist, but %s %s not connected to %s since %s", routers, verb, f.Asked, since)
	}
	return fmt.Sprintf("its terminators exist, but %s %s offline since %s", routers, verb, since)
}

// refusedText quotes the error that clients got, as it appears in their logs.
func (f *Finding) refusedText() string {
	kind := "no"
	if f.Failure == noneOnline {
		kind = "no online"
	}
	return fmt.Sprintf("clients were told %s that the \"service %s has %s terminators\" (%s)", formatCount(f.Refused),
		f.Service, kind, f.Failure)
}

// omissionsText returns a clause that names what the log omits, or "".
func (f *Finding) omissionsText() string {
	if f.Hidden == nil {
		return ""
	}
	return "; the log does not show " + joinAnd(f.Hidden)
}

func formatCount(n uint64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}
