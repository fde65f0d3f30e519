package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A timeline puts moves into rounds, and adds up what they may cost.
type timeline struct {
	Drill
	cluster
	steps       []step
	scopes      []scope // an entry for each time that they may be deleted
	newServices int
	mostOfWeb   int // terminators that the service web has at any time
	hadFault    bool
	isOver      bool // no further round may begin

	// Of the current round:
	start, end sim.Duration
	isOpen     bool // another move may join
	hasFault   bool
}

type step struct {
	at   sim.Duration
	text string
}

// firstLease is when the first subscriptions of the routers end.
const firstLease = 5 * sim.Minute

// electionLead is how long before a round ctl3 is elected, if the round needs that.
const electionLead = 30 * sim.Second

// newTimeline returns a timeline whose first round is the start of the cluster.
func newTimeline(c cluster) *timeline {
	return &timeline{Drill: Drill{recovery: election}, cluster: c, mostOfWeb: c.webTerminators}
}

func (t *timeline) add(m drawnMove) {
	if t.has&hundreds != 0 && strings.Contains(m.steps, "; allow ") {
		m.provokes += lateAllow // The allow may wait behind hundreds of writes, and come after the create.
	}
	if !t.isOpen || m.alone || m.pause > 0 || m.isFault && t.hasFault {
		if t.isOver {
			return
		}
		const unit = 10 * sim.Second // for times that are easy to read
		t.start = (t.end+t.limit()+validation)/unit*unit + m.pause
		t.recovery, t.hasFault, t.calmFrom = 0, false, sim.Time(t.start)
	}
	if m.needs&ledByCtl3 != 0 {
		t.steps = append(t.steps, step{t.start - electionLead, "elect ctl3"})
	}
	at := t.start + m.offset
	for directive := range strings.SplitSeq(t.fill(m), "; ") {
		if span, ok := strings.CutPrefix(directive, "wait "); ok {
			at += parseSpan(span)
		} else {
			t.addStep(at, directive)
		}
	}

	t.isOpen, t.isOver = !m.alone, t.isOver || m.last
	t.hasFault, t.hadFault = t.hasFault || m.isFault, t.hadFault || m.isFault
	t.recovery += m.recovery
	t.longest = max(t.longest, t.end-t.start+t.limit())
	t.scopes = append(t.scopes, slices.Repeat([]scope{m.deletes}, 1+m.again)...)
	t.provokes = t.provokes.Union(suspects(m.provokes))
	if m.loses != "" && !slices.Contains(t.lost, m.loses) {
		t.lost = append(t.lost, m.loses)
	}
	if m.isFault || m.alone || m.provokes != "" {
		t.calmFrom = sim.Never
	}
	if m.answers {
		t.goodCalls = append(t.goodCalls, sim.Time(at))
	}
}

// addStep adds a directive, and allows for what follows from it whatever its move.
func (t *timeline) addStep(at sim.Duration, directive string) {
	var lasts sim.Duration
	for _, option := range []string{" for=", " down="} {
		if _, span, ok := strings.Cut(directive, option); ok {
			lasts = parseSpan(span)
		}
	}
	t.steps, t.end = append(t.steps, step{at, directive}), max(t.end, at+lasts)
	t.recovery += lasts * 3 / 2 // Whoever has been dialling in vain has backed off for up to that long.
	t.maySkip = t.maySkip || lasts > 10*sim.Second || strings.HasPrefix(directive, "call ")
	if strings.HasPrefix(directive, "host web") {
		t.mostOfWeb = 5 * t.routers // {few} is at most 5.
	}
}

// limit returns how long the recovery from the current round may take.
func (t *timeline) limit() sim.Duration {
	const anyChange = 5 * sim.Second
	perTerminator := 50 * sim.Millisecond
	if t.has&(shortQueue|smallWindow) != 0 { // Few requests are under way at a time.
		perTerminator += messagesPerCreate * t.latency
	}
	limit := anyChange + sim.Duration(t.count(ofAll))*perTerminator + t.recovery
	if t.end+limit >= firstLease {
		limit += renewal
	}
	return limit
}

// fill returns the steps of a move without placeholders.
func (t *timeline) fill(m drawnMove) string {
	node := func(prefix string, count int) string {
		first := 1
		if slices.Contains(t.lost, prefix+"1") {
			first++
		}
		return fmt.Sprint(prefix, first+m.node%max(1, count-first+1))
	}
	steps := strings.NewReplacer(m.values...).Replace(m.steps)
	if strings.Contains(steps, "{new}") {
		t.newServices++
	}
	var running []string
	for n := range t.controllers {
		if name := fmt.Sprint("ctl", n+1); !slices.Contains(t.lost, name) {
			running = append(running, name)
		}
	}
	return strings.NewReplacer(
		"{ctl}", node("ctl", t.controllers), "{rtr}", node("rtr", t.routers), "{sdk}", node("sdk", t.programs),
		"{home}", fmt.Sprint("rtr", t.routers), "{spare}", fmt.Sprint("ctl", t.controllers+1),
		"{ctls}", strings.Join(running, ","), "{new}", fmt.Sprint("new", t.newServices), "{newest}", model.Newest().Name,
	).Replace(steps)
}

// count returns the most terminators that a scope can have.
func (t *timeline) count(s scope) (n int) {
	if s&(ofWeb|ofRouters) != 0 {
		n += t.mostOfWeb
	}
	if s&ofRouters != 0 {
		n += t.services*t.routers + t.newServices
	}
	if s&ofProgram != 0 {
		n += t.routers
	}
	if s&ofPrograms != 0 {
		n += t.routers * t.programs
	}
	return n
}

func (t *timeline) finish(seed sim.Seed) *Drill {
	slices.SortStableFunc(t.steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	lines := append(t.header(), "seed "+seed.String())
	for _, step := range t.steps {
		lines = append(lines, fmt.Sprint(step.at, " ", step.text))
	}
	text := "# A drill.\n" + strings.Join(lines, "\n") + "\nsettle 45m"
	if len(t.lost) > 0 {
		text += " without=" + strings.Join(t.lost, ",")
	}
	p, err := plan.Parse("drill", text)
	sim.Assert(err == nil, "a drill is no scenario: %v\n%s", err, text)
	t.Plan, t.recovery = p, t.limit()
	for _, s := range t.scopes {
		t.deletes += t.count(s)
		if t.hadFault { // A program may give up a bind that a fault has delayed, and make another.
			t.deletes += t.count(s & (ofProgram | ofPrograms))
		}
	}
	return &t.Drill
}

func parseSpan(text string) sim.Duration {
	span, err := sim.ParseDuration(text)
	sim.Assert(err == nil, "%v", err)
	return span
}

// suspects parses names of documented bugs that are separated by spaces.
func suspects(names string) model.Switches {
	set, err := model.ParseSwitches(strings.Join(strings.Fields(names), ","), model.SuspectFix)
	sim.Assert(err == nil, "%v", err)
	return set
}
