package explanation

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"
	"unicode"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file chooses the events behind the failure of a user's check. No verdict says what that is about, so it takes
// the names and times in the check's error. Without times, it looks for the event with which the check first fails. If
// there is none, it takes what follows the scenario's last step, which shrinking has shown to be needed.

// mentioned has the things of a run that a message names.
type mentioned struct {
	terms    []model.TermID
	services []model.ServiceID
	nodes    []sim.NodeID
	times    []time.Duration // instants or lengths
}

// words returns the words of a message that may be names or times.
func words(message string) map[string]bool {
	isSeparator := func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("-_.:@#", c)
	}
	set := map[string]bool{}
	for word := range strings.FieldsFuncSeq(message, isSeparator) {
		word = strings.TrimRight(word, ".:")
		_, value, _ := strings.Cut(word, ":") // The verb %+v prints a field as Service:web.
		from, to, _ := strings.Cut(word, "..")
		set[word], set[value], set[from], set[to] = true, true, true, true
	}
	delete(set, "")
	return set
}

// mentionedIn reads a message up to the first line that has a name. Later lines often list other cases.
func (l *eventLog) mentionedIn(message string) (m mentioned) {
	terms := map[string]model.TermID{}
	for id := range l.places {
		terms[l.term(id)] = id
	}
	for line := range strings.Lines(message) {
		for word := range words(line) {
			if i := slices.Index(l.names.Services, word); i > 0 {
				m.services = append(m.services, model.ServiceID(i))
			} else if i := slices.Index(l.names.Nodes, word); i > 0 {
				m.nodes = append(m.nodes, sim.NodeID(i))
			} else if id, ok := terms[word]; ok {
				m.terms = append(m.terms, id)
			} else if d, err := time.ParseDuration(word); err == nil && d > 0 {
				m.times = append(m.times, d)
			}
		}
		if len(m.services)+len(m.nodes)+len(m.terms) > 0 {
			break
		}
	}
	slices.Sort(m.times)
	return m
}

// concerned returns the events of the named things: of the terminators, or else of the services on the routers, or else
// of either. It returns all events if nothing is named, or nothing has happened to that.
func (m mentioned) concerned(all []event) []event {
	ofService := func(e event) bool { return slices.Contains(m.services, e.about.service) }
	ofRouter := func(e event) bool { return slices.Contains(m.nodes, e.about.router) }
	for _, concerns := range []func(event) bool{
		func(e event) bool { return slices.Contains(m.terms, e.term) },
		func(e event) bool { return ofService(e) && ofRouter(e) },
		ofService,
		ofRouter,
	} {
		if slices.ContainsFunc(all, concerns) {
			return slices.DeleteFunc(slices.Clone(all), func(e event) bool { return e.about != place{} && !concerns(e) })
		}
	}
	return all
}

// anchors returns the indexes of the events that happen at a named time, or that are a named length apart. Of several
// events at one time it takes the first. A time of whole seconds is more likely the check's limit, so it counts only
// if no other matches.
func (m mentioned) anchors(events []event) (found []int) {
	at := func(t, within time.Duration) (int, bool) {
		i, _ := slices.BinarySearchFunc(events, t, func(e event, t time.Duration) int { return cmp.Compare(e.exact, t) })
		return i, i < len(events) && events[i].exact-t <= within
	}
	var round []int
	for _, t := range m.times {
		i, ok := at(t, 0)
		if !ok && t%time.Millisecond == 0 && t%time.Second != 0 { // Time.Clock prints milliseconds.
			i, ok = at(t, time.Millisecond)
		}
		switch {
		case ok && t%time.Second == 0:
			round = append(round, i)
		case ok:
			found = append(found, i)
		case t%time.Second != 0:
			for from, e := range events {
				if to, ok := at(e.exact+t, 0); ok {
					found = append(found, from, to)
					break
				}
			}
		}
	}
	if found == nil {
		return round
	}
	return found
}

// around returns up to most events: the anchors, and then those nearest before them, which are their causes. If
// the run has too few, it adds those after the last anchor.
func around(events []event, anchors []int, most int) (chosen []event) {
	var indexes []int
	take := func(i int) {
		if i >= 0 && i < len(events) && len(indexes) < most && !slices.Contains(indexes, i) {
			indexes = append(indexes, i)
		}
	}
	for _, i := range anchors {
		take(i)
	}
	// The latest faults may lie far back. A restart is two of them.
	for i, faults := slices.Max(anchors), 0; i >= 0 && faults < 2; i-- {
		if events[i].Kind == explain.Fault {
			take(i)
			faults++
		}
	}
	for distance := range most {
		for _, i := range anchors {
			take(i - distance)
		}
	}
	for distance := range most {
		take(slices.Max(anchors) + distance)
	}
	slices.Sort(indexes)
	for _, i := range indexes {
		chosen = append(chosen, events[i])
	}
	return chosen
}

// behindCheck returns the events that have led to the error of a check.
func (l *eventLog) behindCheck(f *Failure) timeline {
	m, anchored := l.mentionedIn(f.Text), ", around the times in the error"
	events := m.concerned(l.all)
	anchors := m.anchors(events)
	if anchors != nil && len(m.terms)+len(m.services) == 0 { // The times say which terminators are meant.
		for _, i := range anchors {
			if p := events[i].about; p.service != 0 {
				m.services, m.nodes = append(m.services, p.service), append(m.nodes, p.router)
			}
		}
		events = m.concerned(l.all)
		anchors = m.anchors(events)
	}
	if anchors == nil && f.FailsBy != nil {
		anchors, anchored = firstFailing(events, f.FailsBy), ", until the check first fails"
	}
	events, anchors = fold(events, anchors)
	return func(most int) *explain.Explanation {
		chosen, when := events, ""
		switch {
		case len(events) == 0:
			return nil
		case len(events) <= most:
		case anchors != nil:
			chosen, when = around(events, anchors, most), anchored
		default:
			chosen, when = afterLastStep(events, f.Plan, most)
		}
		return l.explain("What happened"+l.toPlaces(chosen)+when, chosen)
	}
}

// firstFailing returns the index of an event with which a check fails, although it has passed just before. It returns
// nil if the check fails from the start, or only after the last event.
func firstFailing(events []event, failsBy func(sim.Time) bool) []int {
	fails := func(i int) bool { return failsBy(sim.Time(events[i].exact / time.Microsecond)) }
	if len(events) == 0 || !fails(len(events)-1) || fails(0) {
		return nil
	}
	return []int{sort.Search(len(events)-1, fails)}
}

// afterLastStep returns the first events from the last step of a scenario on, and says so. If none follows that step,
// it returns the last events.
func afterLastStep(events []event, p *plan.Plan, most int) (chosen []event, when string) {
	var last time.Duration
	for _, d := range p.Steps {
		last = max(last, explain.At(d.At))
	}
	switch i := slices.IndexFunc(events, func(e event) bool { return e.exact >= last }); {
	case i < 0 || i+most >= len(events):
		return events[len(events)-most:], ", at the end"
	case last == 0:
		return events[:most], ", at the start"
	default:
		return events[i : i+most], ", from " + last.String() + " on"
	}
}

// toPlaces names the services and routers of some events, as in " to web on rtr1".
func (l *eventLog) toPlaces(events []event) string {
	var names []string
	for _, e := range events {
		name := l.service(e.about.service) + " on " + l.node(e.about.router)
		if e.about.service != 0 && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if names == nil {
		return ""
	}
	return " to " + cli.Few(names)
}
