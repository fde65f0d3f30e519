package story

import (
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/flow"
	"gyre/sim"
)

// Two runs that differ by a millisecond have the same events at slightly different times, and often in another order.
// So they are not compared line by line. An act has a partner if the other run has as many with the same hosts, text
// and response. The first act without a partner is the first difference. What the other run has in its place is the
// same request, or else the act at the same position on that connection.

// A Difference is where a passing run first differs from a failing one.
type Difference struct {
	Steps []explain.Step // of the passing run
	marks []key          // the acts of the failing run that correspond to them
}

// A key identifies an act in any run of the same scenario.
type key struct {
	host, peer, text, response string
	n                          int // how many such acts precede it
}

// varying matches what differs between runs by itself: times, and the random ends of the names that Kubernetes makes.
var varying = regexp.MustCompile(timestamp.String() + `|\b\d+(\.\d+)?[nµum]?s\b|-[bcdfghjklmnpqrstvwxz2456789]{5}\b`)

// An index has the acts of a run that are compared, with their keys.
type index struct {
	acts      []*act
	keyOf     map[*act]key
	requestOf map[*act]key // without the response
	byKey     map[key]*act
	byRequest map[key]*act
}

// index returns the index of the acts until the given time.
func (r *Run) index(until sim.Time) *index {
	x := &index{keyOf: map[*act]key{}, requestOf: map[*act]key{}, byKey: map[key]*act{}, byRequest: map[key]*act{}}
	counts, requestCounts := map[key]int{}, map[key]int{}
	for _, a := range r.between(0, until) {
		// An operator logs how it waits for its lease and its caches, which is all timing.
		if a.kind == explain.Fault && !a.isLoss() || a.Kind == flow.Start || a.Kind == flow.File ||
			a.Kind == flow.Command || a.Kind == flow.Dial && a.reply != nil ||
			r.Plan.HasCluster() && a.object.Resource == "" {
			continue
		}
		request := key{host: a.Host, peer: a.Peer, text: varying.ReplaceAllString(a.text, "")}
		if a.isLoss() { // Which files lose data matters, and not how much.
			request.text = number.ReplaceAllString(request.text, "N")
		}
		whole := request
		whole.response = varying.ReplaceAllString(a.response(), "")
		counts[whole], requestCounts[request] = counts[whole]+1, requestCounts[request]+1
		whole.n, request.n = counts[whole]-1, requestCounts[request]-1
		x.acts, x.keyOf[a], x.requestOf[a], x.byKey[whole], x.byRequest[request] = append(x.acts, a), whole, request, a, a
	}
	return x
}

// settled returns when all of an act is known, which for a request is when it is answered.
func (a *act) settled() sim.Time {
	if a.reply != nil {
		return a.reply.At
	}
	return a.At
}

// Compare returns where a passing run first differs from a failing one, apart from what bystanders do.
func Compare(failing, passing *Run) *Difference {
	// The partner of an act may come a little later, and the failing run may have stopped at its violation.
	const slack = sim.Second
	end := failing.Violation.At
	ours, theirs := failing.index(end.Add(slack)), passing.index(end.Add(slack))
	involved := involvedHosts(failing.Violation)
	firstAlone := func(r *Run, own, other *index) (first *act) {
		for _, a := range own.acts {
			isAlone := other.byKey[own.keyOf[a]] == nil && a.settled() <= end && !r.isOfBystander(a, involved)
			// A request may be unanswered only because the run is over.
			if isAlone && (a.reply != nil || a.kind != explain.Message || a.At.Add(slack) <= sim.Time(r.Virtual)) &&
				(first == nil || a.settled() < first.settled()) {
				first = a
			}
		}
		return first
	}
	bad, good := firstAlone(failing, ours, theirs), firstAlone(passing, theirs, ours)
	switch {
	case bad == nil && good == nil:
		return &Difference{}
	case good == nil || bad != nil && bad.settled() < good.settled():
		good = counterpart(bad, ours, theirs)
	default:
		bad = counterpart(good, theirs, ours)
	}
	return describe(bad, good, ours, theirs)
}

// counterpart returns what the other run has in the place of an act that has no partner, or nil.
func counterpart(a *act, own, other *index) *act {
	if same := other.byRequest[own.requestOf[a]]; same != nil {
		return same
	}
	isBeside := func(b *act) bool {
		return b.Host == a.Host && b.Peer == a.Peer && b.Kind == a.Kind && b.Conn == a.Conn && b.object == a.object
	}
	position := 0
	for _, earlier := range own.acts[:slices.Index(own.acts, a)] {
		if isBeside(earlier) {
			position++
		}
	}
	for _, b := range other.acts {
		if !isBeside(b) {
			continue
		}
		if position == 0 && own.byKey[other.keyOf[b]] == nil { // Otherwise it has only moved up.
			return b
		}
		position--
	}
	return nil
}

// describe returns the difference between an act of the failing run and one of the passing run. Either may be nil.
func describe(bad, good *act, ours, theirs *index) *Difference {
	d := &Difference{}
	if good == nil {
		s := bad.step()
		s.Decides, s.Text, s.Note = true, "missing: "+bad.fullText(), ""
		d.Steps, d.marks = []explain.Step{s}, []key{ours.keyOf[bad]}
		return d
	}
	s := good.step()
	s.Decides = true
	switch {
	case bad == nil:
		s.Note = strings.TrimPrefix(s.Note+"; the failing run lacks this here", "; ")
	case bad.text != good.text:
		s.Note = strings.TrimPrefix(s.Note+"; instead of "+bad.fullText(), "; ")
	case s.Text == good.fullText():
		s.Note = "instead of " + bad.response()
	default:
		s.Text = cli.Truncate(s.Text, shortText, "...")
		s.Note = "-> " + cli.Truncate(good.response(), longText, "...") + " instead of " + bad.response()
	}
	if bad != nil {
		d.marks = []key{ours.keyOf[bad]}
	}
	d.Steps = []explain.Step{s}
	if bad == nil || bad.reply == nil || good.reply == nil {
		return d
	}
	if overtaker := overtakerOf(bad, good, ours, theirs); overtaker != nil {
		o := overtaker.step()
		o.Decides, o.Text, o.Note = true, overtaker.text, "now arrives after the other is served"
		if overtaker.ArrivedAt <= good.reply.At {
			o.Note = "now arrives before the other is served"
		}
		d.marks = append(d.marks, ours.keyOf[ours.byRequest[theirs.requestOf[overtaker]]])
		d.Steps = []explain.Step{o, s}
		if o.At > s.At {
			d.Steps = []explain.Step{s, o}
		}
	}
	return d
}

// overtakerOf returns the request in the passing run that reaches a server before its response to good, but after its
// response to bad in the failing run, or the other way round. If there are several, it returns the closest.
func overtakerOf(bad, good *act, ours, theirs *index) (closest *act) {
	distance := func(a *act) sim.Duration { return max(a.ArrivedAt.Sub(good.reply.At), good.reply.At.Sub(a.ArrivedAt)) }
	for _, a := range theirs.acts {
		same := ours.byRequest[theirs.requestOf[a]]
		// After a pause all arrives at once, and the times do not tell in which order it is served.
		if same == nil || a.Kind != flow.Message || a.Peer != good.Peer || a.ArrivedAt == sim.Never ||
			a.ArrivedAt == good.ArrivedAt {
			continue
		}
		isSwapped := a.ArrivedAt <= good.reply.At != (same.ArrivedAt <= bad.reply.At)
		if isSwapped && (closest == nil || distance(a) < distance(closest)) {
			closest = a
		}
	}
	return closest
}
