package oscillation

import (
	"cmp"
	"fmt"
)

// wrong says what is wrong although nothing oscillates.
func (f *Finding) wrong() string {
	from, to, long := f.From.Format(f.layout), f.To.Format(f.layout), span(f.To.Sub(f.From))
	who := cmp.Or(f.Who, "an operator")
	switch {
	case f.Verdict.Property == OwnDelete:
		return fmt.Sprintf("deleted at %s by %s, which is another router", from, f.Who)
	case f.Failure == BindRefused:
		return fmt.Sprintf("asks to host the service since %s, %s, and has no terminator", from, times(f.Refused))
	case f.Offline():
		return f.offline(from) + "; " + f.refused() + f.unseen()
	case f.Router == "":
		return fmt.Sprintf("no terminator since %s; %s", from, f.refused()) + f.unseen()
	case f.Verdict.Property == NoMissing && f.Going:
		return f.missing(from, who)
	case f.Verdict.Property == NoMissing:
		return fmt.Sprintf("no terminator for %s until %s, because %s had deleted it", long, to, who)
	case f.Going:
		return fmt.Sprintf("an old terminator is left beside the new one of %s", from) + f.unseen()
	default:
		return fmt.Sprintf("an old terminator was left beside the new one for %s until %s", long, to)
	}
}

// missing says who deleted a terminator that has not come back.
func (f *Finding) missing(from, who string) string {
	by, back := who, "the program that hosts the service has not created it again"
	if f.Deletes != nil && f.deleter() != ByOperator {
		by = [...]string{ByRouter: "its router", ByHost: "its program or its router", ByController: "a controller",
			ByUnknown: "somebody"}[f.deleter()]
	}
	if f.Host == f.Router {
		back = "the router has not created it again"
	}
	text := fmt.Sprintf("no terminator since %s, when %s deleted it", from, by)
	if f.Age > 0 {
		text += " " + span(f.Age) + " after it had been created"
	}
	text += "; " + back
	if f.Refused > 0 {
		text += "; " + f.refused()
	}
	return text + f.unseen()
}

// offline says that the terminators are there, and their routers are not.
func (f *Finding) offline(since string) string {
	routers, is := "their routers", "are"
	if len(f.Away) > 0 {
		routers = and(f.Away)
	}
	if len(f.Away) == 1 {
		is = "is"
	}
	if f.Asked != "" {
		return fmt.Sprintf("its terminators exist, but %s %s not connected to %s since %s", routers, is, f.Asked, since)
	}
	return fmt.Sprintf("its terminators exist, but %s %s offline since %s", routers, is, since)
}

// refused says what clients were told, as their logs have it.
func (f *Finding) refused() string {
	kind := "no"
	if f.Failure == noneOnline {
		kind = "no online"
	}
	return fmt.Sprintf("clients were told %s that the \"service %s has %s terminators\" (%s)", times(f.Refused), f.Service,
		kind, f.Failure)
}

// unseen says what the log would have to show.
func (f *Finding) unseen() string {
	if f.Hidden == nil {
		return ""
	}
	return "; the log does not show " + and(f.Hidden)
}

func times(n uint64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}
