package nearest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
)

// A wording says how a passing plan differs from a failing one.
type wording struct {
	plan    *scenario.Plan
	fault   int // the index of the deciding one
	dropped int // how many faults after it both plans lack
}

// nouns name the faults whose verbs are no nouns.
var nouns = map[string]string{
	"unplug": "power loss", "slow": "delay", "slow-disk": "delay of syncs", "full-disk": "full disk",
	"late-watch": "lag", "expire-watch": "gap in the watch", "reject": "rejection", "lose-reply": "lost reply",
	"crash-writer": "crash", "half-open": "reset", "read-only-disk": "disk fault", "failing-reads": "disk fault",
	"failing-writes": "disk fault", "failing-syncs": "disk fault", "wrong-bits": "disk fault",
	"fail-read":            "failed read",
	scenario.CrashOnCommit: "crash",
	scenario.LoseMessage:   "lost message",
}

func nounOf(d harness.Directive) string {
	if noun, ok := nouns[d.Verb]; ok {
		return noun
	}
	return d.Verb
}

// name returns the name of the deciding fault, such as "the cut". It has the time if that is needed to tell it apart.
func (w wording) name() string {
	d := w.plan.Steps[w.fault]
	isOther := func(other harness.Directive) bool { return nounOf(other) != nounOf(d) }
	if alike := slices.DeleteFunc(slices.Clone(w.plan.Steps), isOther); len(alike) > 1 {
		return fmt.Sprintf("the %s of %s", nounOf(d), duration(int64(d.At)))
	}
	return "the " + nounOf(d)
}

func (w wording) itPasses() string {
	if w.dropped > 0 {
		return fmt.Sprintf("Without the %s, it passes", cli.Plural(w.dropped, "later fault"))
	}
	return "It passes"
}

// limits words a result that has limits, of which the first has its two plans.
func (w wording) limits(limits []limit) (condition, contrast string) {
	l := limits[0]
	condition = fmt.Sprintf("%s if %s %s (%s), and fails at %s", w.itPasses(), w.name(), l.clause(), l.change(),
		l.format(l.failsAt))
	var others []string
	for _, other := range limits[1:] {
		others = append(others, other.clause())
	}
	if len(others) > 0 {
		condition += ". It also passes if it " + strings.Join(others, ", or ")
	}
	return condition, fmt.Sprintf("With %s, the run first differs from that with %s here", l.format(l.passesAt),
		l.format(l.failsAt))
}

// removal words a result whose passing plan lacks the deciding fault, and also the given number of later ones.
func (w wording) removal(more int) (condition, contrast string) {
	condition = "It passes without " + w.name()
	if more > 0 {
		condition += " and the " + cli.Plural(more, "later fault")
	}
	return condition, "That run first differs here"
}

// comingBack words a result whose passing plan leaves no host down.
func (w wording) comingBack() (condition, contrast string) {
	condition = "It passes if " + harness.Join(w.plan.Without) + " may come back"
	if w.dropped > 0 {
		condition += ", and there is no other fault"
	}
	return condition, "That run first differs here"
}

// clause says what the fault is like in the passing plan.
func (l *limit) clause() string {
	if l.quantity == beginning { // With its old length the fault would end later, which has not been run.
		return fmt.Sprintf("begins at %s and lasts %s", duration(l.passesAt), duration(l.end-l.passesAt))
	}
	return fmt.Sprintf(map[quantity]string{
		length: "lasts %s", size: "is %s", moment: "comes at %s", operation: "has %s", repetition: "has %s",
	}[l.quantity], l.format(l.passesAt))
}

// change says how far the passing plan is from the one that is written.
func (l *limit) change() string {
	amount := duration(l.distance())
	switch l.quantity {
	case operation:
		amount = cli.Plural(int(l.distance()), "disk operation")
	case repetition:
		return fmt.Sprint(l.distance(), " fewer")
	case length, size:
		return amount + " less"
	case beginning, moment:
	}
	if l.passesAt < l.written {
		return amount + " earlier"
	}
	return amount + " later"
}

func (l *limit) format(value int64) string {
	switch l.quantity {
	case operation:
		return fmt.Sprint("after=", value)
	case repetition:
		return fmt.Sprint("times=", value)
	}
	return duration(value)
}

func duration(microseconds int64) string {
	return (time.Duration(microseconds) * time.Microsecond).String()
}
