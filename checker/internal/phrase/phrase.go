// Package phrase formats the numbers in the sentences of verdicts.
package phrase

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/sim"
)

// Span formats a duration with a precision that suits its size: 42.1ms, 5.214s, 5m0s, 1h2m0s.
func Span(d sim.Duration) string {
	switch {
	case d < 0:
		return "-" + Span(-d)
	case d == 0:
		return "0s"
	case d < sim.Millisecond:
		return strconv.FormatInt(int64(d), 10) + "us"
	case d < sim.Second:
		const tenthOfMillisecond = sim.Millisecond / 10
		return Decimal(int64(d/tenthOfMillisecond), 10) + "ms"
	case d < sim.Minute:
		return Decimal(int64(d/sim.Millisecond), 1000) + "s"
	case d < sim.Hour:
		return fmt.Sprintf("%dm%ds", d/sim.Minute, d%sim.Minute/sim.Second)
	default:
		return fmt.Sprintf("%dh%dm%ds", d/sim.Hour, d%sim.Hour/sim.Minute, d%sim.Minute/sim.Second)
	}
}

// Decimal renders n parts of one, one being a power of ten, without trailing zeros.
func Decimal(n, one int64) string {
	whole := strconv.FormatInt(n/one, 10)
	if n%one == 0 {
		return whole
	}
	fraction := strconv.FormatInt(one+n%one, 10)[1:]
	return whole + "." + strings.TrimRight(fraction, "0")
}

// Time renders a moment in the same form as the trace, so that it can be found there.
func Time(t sim.Time) string { return t.Clock() }

// Count renders how many: no deletes, 1 create, 2 creates.
func Count(n uint64, what string) string {
	switch n {
	case 0:
		return "no " + what + "s"
	case 1:
		return "1 " + what
	}
	return strconv.FormatUint(n, 10) + " " + what + "s"
}

// Times renders how often.
func Times(n uint64) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	default:
		return strconv.FormatUint(n, 10) + " times"
	}
}

// FirstFew joins the first few of a list and counts the rest.
func FirstFew(list []string) string {
	const shown = 3
	if len(list) <= shown {
		return strings.Join(list, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(list[:shown], ", "), len(list)-shown)
}
