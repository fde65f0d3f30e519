package checker

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// formatSpan formats a duration with a precision that suits its size: 42.1ms, 5.214s, 5m0s, 1h2m0s.
func formatSpan(d sim.Duration) string {
	switch {
	case d < 0:
		return "-" + formatSpan(-d)
	case d == 0:
		return "0s"
	case d < sim.Millisecond:
		return strconv.FormatInt(int64(d), 10) + "us"
	case d < sim.Second:
		const tenthOfMillisecond = sim.Millisecond / 10
		return decimal(int64(d/tenthOfMillisecond), 10) + "ms"
	case d < sim.Minute:
		return decimal(int64(d/sim.Millisecond), 1000) + "s"
	case d < sim.Hour:
		return fmt.Sprintf("%dm%ds", d/sim.Minute, d%sim.Minute/sim.Second)
	default:
		return fmt.Sprintf("%dh%dm%ds", d/sim.Hour, d%sim.Hour/sim.Minute, d%sim.Minute/sim.Second)
	}
}

// decimal renders n parts of one, one being a power of ten, without trailing zeros.
func decimal(n, one int64) string {
	whole := strconv.FormatInt(n/one, 10)
	if n%one == 0 {
		return whole
	}
	fraction := strconv.FormatInt(one+n%one, 10)[1:]
	return whole + "." + strings.TrimRight(fraction, "0")
}

// formatTime renders a moment in the same form as the trace, so that it can be found there.
func formatTime(t sim.Time) string { return t.Clock() }

// count renders how many: no deletes, 1 create, 2 creates.
func count(n uint64, what string) string {
	switch n {
	case 0:
		return "no " + what + "s"
	case 1:
		return "1 " + what
	}
	return strconv.FormatUint(n, 10) + " " + what + "s"
}

// times renders how often.
func times(n uint64) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	default:
		return strconv.FormatUint(n, 10) + " times"
	}
}

// placeName renders place i as people know it: "web on rtr1", or "web/1 on rtr1" for the router's second
// terminator of that service.
func (c *Checker) placeName(i int32) string {
	p := &c.view.Places[i]
	router, service := c.nodeName(p.Router), c.names.Name(model.ClassService, uint64(p.Service))
	if host, ok := c.view.SDKs.Host(p.Index); ok {
		service += " of " + c.nodeName(host)
	} else if p.Index > 0 {
		service = fmt.Sprintf("%s/%d", service, p.Index)
	}
	return service + " on " + router
}

// withID adds the id of a terminator to the name of its place or its router.
func (c *Checker) withID(name string, id model.TermID) string {
	return name + " (id " + c.termName(id) + ")"
}

func (c *Checker) nodeName(id sim.NodeID) string { return c.names.Name(sim.Nodes, uint64(id)) }

func (c *Checker) termName(id model.TermID) string { return c.names.Name(model.ClassTerm, uint64(id)) }

func (c *Checker) subject(i int32, id model.TermID) verdict.Subject {
	p := &c.view.Places[i]
	return verdict.Subject{Router: p.Router, Service: p.Service, Index: p.Index, Term: id}
}

// joinFirstFew joins the first few of a list and counts the rest.
func joinFirstFew(list []string) string {
	const shown = 3
	if len(list) <= shown {
		return strings.Join(list, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(list[:shown], ", "), len(list)-shown)
}

// withBound adds to a verdict which bound was missed, and what the bound is made of.
func withBound(b *Bound, v verdict.Verdict) verdict.Verdict {
	v.Remark("a repair should take at most %s, the sum of its longest waits: %s", formatSpan(b.Length), b.Text)
	return v
}
