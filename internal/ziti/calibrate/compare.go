package calibrate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// outcome is what became of one event that is judged by itself. The zero value was not reached.
type outcome struct {
	verdict Verdict
	have    string // of the model
	why     string // it was not judged
}

var agreed = outcome{verdict: Agreed}

func differed(have string) outcome { return outcome{verdict: Differed, have: have} }
func unjudged(why string) outcome  { return outcome{verdict: NotJudged, why: why} }

// kinds lists the kinds of the recorded events in order of their names.
func (t *Timeline) kinds() []string {
	var kinds []string
	for i := range t.Events {
		if !t.Events[i].added {
			kinds = append(kinds, t.Events[i].Event)
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func (t *Timeline) count(kind string) (n int) {
	for i := range t.Events {
		if t.Events[i].Event == kind && !t.Events[i].added {
			n++
		}
	}
	return n
}

// crowd reports whether a script hosts many services at once.
func (t *Timeline) crowd() bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool {
		return (e.What == "host" || e.What == "bind") && e.Count > 1
	})
}

// leavesOut reports whether events of a kind happened, and none was recorded. Of many terminators only what the script
// was about was recorded, and a recording without any request shows only a choice of what happened.
func (t *Timeline) leavesOut(kind string) bool {
	does := func(kind string, what ...string) bool {
		return slices.ContainsFunc(t.Events, func(e Event) bool {
			return e.Event == kind && (slices.Contains(what, e.What) || slices.Contains(what, e.succeeded()))
		})
	}
	if t.crowd() || !(t.has(createSent) || t.has(removeSent) || t.has("create-reply") || t.has("remove-reply")) {
		return true
	}
	switch kind {
	case state, "remove-failed": // a change of state comes with each request, and a remove that fails is sent again
		return true
	case "limiter-expired": // that happens to the slot of a request whose answer did not come
		return does(action, "lose", "disconnect", "silence") ||
			t.count("create-reply")+t.count("remove-reply") < t.count(createSent)+t.count(removeSent)
	case createSent:
		return !t.has("create-reply") && does(state, toCreate)
	case removeSent:
		return !t.has("remove-reply") && does(state, toRemove)
	case "to-sdk":
		return does(state, toCreate)
	case "ctrl-event":
		return does(action, "lose", "disconnect")
	case "reestablish-begin":
		return does(action, "lead")
	}
	return false
}

// judgeAll compares all kinds: those that were recorded, and those of which the recording would have shown every event
// and the model has some.
func (p *player) judgeAll(runs *spreads) (all []Kind) {
	recorded := p.t.kinds()
	kinds := slices.Clone(recorded)
	for i := range p.seen {
		kind := p.seen[i].Event
		if slices.Contains(p.suite.always, kind) && !slices.Contains(kinds, kind) && !p.t.leavesOut(kind) {
			kinds = append(kinds, kind)
		}
	}
	slices.Sort(kinds)
	for _, kind := range kinds {
		k := Kind{Event: kind, Recorded: p.t.count(kind)}
		p.judge(&k, runs)
		all = append(all, k)
	}
	return all
}

func (p *player) judge(k *Kind, runs *spreads) {
	switch {
	case slices.Contains([]string{action, "create-reply", "remove-reply", "validate-sent", "validate-reply", "inspect",
		"sample", "summary", "note"}, k.Event):
		p.judgeEach(k, runs)
	case plain[k.Event] == "":
		k.pass(k.Recorded, fmt.Sprintf("unknown event kind %q", k.Event))
	case p.t.Determinism == exact:
		p.judgeExact(k)
	case p.stuck >= 0:
		k.pass(k.Recorded, p.afterwards())
	case p.t.Determinism == aggregate:
		p.judgeAggregate(k)
	default:
		p.judgeSpread(k, runs)
	}
}

func (p *player) afterwards() string {
	return fmt.Sprintf("after an action that cannot be replayed (%s)", p.why)
}

// judgeEach takes the outcomes of events that were judged when they were played.
func (p *player) judgeEach(k *Kind, runs *spreads) {
	for i := range p.t.Events {
		e := &p.t.Events[i]
		if e.Event != k.Event || e.added {
			continue
		}
		o, reached := p.outcomes[i]
		if o.verdict == Differed && p.t.Determinism == varies && e.Inside != nil {
			o = runs.judge(i, e)
		}
		switch {
		case i == p.stuck:
			k.pass(1, p.why)
		case p.stuck >= 0 && (i > p.stuck || !reached):
			k.pass(1, p.afterwards())
		case e.odd != "":
			k.pass(1, e.odd)
		case !reached:
			k.pass(1, "the times of requests are chance: all are answered by the rules that explain the recorded replies")
		case o.verdict == Agreed:
			k.Agreed++
		case o.verdict == NotJudged:
			k.pass(1, o.why)
		default:
			k.differ(Difference{e.Ms, e.remark(), o.have, e.Line})
		}
	}
}

// remark is what a recorded event says that is no event of the router.
func (e *Event) remark() string {
	parts := []string{e.Term, e.What}
	for _, name := range slices.Sorted(maps.Keys(e.Inside)) {
		parts = append(parts, fmt.Sprintf("%s=%v", name, e.Inside[name]))
	}
	if text := strings.Join(strings.Fields(strings.Join(parts, " ")), " "); text != "" {
		return text
	}
	return e.Detail
}

// matches compares the fields that both events have.
func matches(want, have *Event) bool {
	text := func(a, b string) bool { return a == "" || b == "" || a == b }
	number := func(a, b int) bool { return a == 0 || b == 0 || a == b }
	return text(want.Term, have.Term) && text(want.What, have.What) && text(reason(want.Why, 0), have.Why) &&
		number(want.Controller, have.Controller) && number(want.Count, have.Count)
}

// judgeExact compares one by one: the same events in the same millisecond, in any order.
func (p *player) judgeExact(k *Kind) {
	limit := int64(1) << 62
	if p.stuck >= 0 {
		limit = int64(p.t.Events[p.stuck].Ms)
	}
	var want, have []*Event
	for i := range p.t.Events {
		switch e := &p.t.Events[i]; {
		case e.Event != k.Event:
		case int64(e.Ms) >= limit:
			k.pass(1, p.afterwards())
		case e.odd != "":
			k.pass(1, e.odd)
		default:
			want = append(want, e)
		}
	}
	for i := range p.seen {
		if e := &p.seen[i]; e.Event == k.Event && int64(e.Ms) < limit {
			have = append(have, e)
		}
	}
	want = slices.DeleteFunc(want, func(w *Event) bool {
		i := slices.IndexFunc(have, func(h *Event) bool { return int64(h.Ms) == int64(w.Ms) && matches(w, h) })
		if i >= 0 {
			have = slices.Delete(have, i, i+1)
			k.Agreed++
		}
		return i >= 0
	})
	have = slices.DeleteFunc(have, func(e *Event) bool { return int64(e.Ms) == p.t.end() })
	for i := range max(len(want), len(have)) {
		d := Difference{Recorded: "nothing", Model: "nothing"}
		if i < len(have) {
			d.Ms, d.Model = have[i].Ms, have[i].String()
		}
		if i < len(want) {
			d.Ms, d.Recorded, d.Line = want[i].Ms, want[i].String(), want[i].Line
		}
		k.differ(d)
	}
}

// judgeAggregate wants the same number of events in every millisecond.
func (p *player) judgeAggregate(k *Kind) {
	k.How = "as many in every millisecond"
	counts := map[int64]int{}
	for i := range p.seen {
		if p.seen[i].Event == k.Event {
			counts[int64(p.seen[i].Ms)]++
		}
	}
	for i := range p.t.Events {
		e := &p.t.Events[i]
		switch ms := int64(e.Ms); {
		case e.Event != k.Event:
		case counts[ms] == 0:
			k.differ(Difference{e.Ms, e.String(), "fewer in this millisecond", e.Line})
		default:
			counts[ms]--
			k.Agreed++
		}
	}
	delete(counts, p.t.end())
	for ms, n := range counts {
		for range n {
			k.differ(Difference{float64(ms), "fewer in this millisecond", "more", 0})
		}
	}
}
