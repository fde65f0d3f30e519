package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/sim"
)

// pickViolation offers the violation, the acts that it names, and their causes.
func (t *teller) pickViolation() {
	v := t.Violation
	last := t.actAt(expect.Moment{Host: v.Host, At: v.At})
	if last == nil || last.wrote != 0 {
		t.pickNew(explain.Violation, v.At, "", "violates "+strings.TrimPrefix(v.Property, "expect "), essential)
	} else {
		last.kind = explain.Violation
		t.pick(last, essential)
	}

	var others []*act
	isOfHistory := false
	for _, m := range slices.Backward(v.Involved) {
		for _, a := range t.actsAt(m) {
			switch {
			case a.wrote != 0:
				t.pick(a, named)
			case a.At == v.At && last != nil && a.Index > last.Index && t.Plan.GroupOf(a.Host).Requests != nil:
				// The client has gone on at once.
			case a.isOperation() && strings.HasPrefix(a.text, "call"):
				isOfHistory = true
				t.pickOperation(a)
			case a.isLog() && a != last:
				t.pick(a, named)
				others = append(others, a)
			}
		}
	}
	if v.IsRefusal && !isOfHistory {
		t.pickRefusals()
	}
	if last != nil && !isOfHistory && last.wrote == 0 {
		t.pickWritesBehind(last)
		t.pickMentions(last)
		others = append([]*act{last}, others...)
	}
	for _, a := range others {
		t.pickCauses(a)
	}
}

// actsAt returns what a host has printed at a moment, how it has exited, and the writes that a cluster has stored then.
func (t *teller) actsAt(m expect.Moment) (acts []*act) {
	const longestRequest = sim.Minute // A write has the time of its request.
	for _, a := range t.between(m.At.Add(-longestRequest), m.At) {
		isReport := a.Kind == flow.Output || a.Kind == flow.Assertion || a.Kind == flow.Exit
		if isReport && a.At == m.At && a.Host == machineOf(m.Host) || a.wrote != 0 && a.wrote == m.At {
			acts = append(acts, a)
		}
	}
	return acts
}

// actAt returns the act at a moment in which the violation shows, or nil if it is that something has not happened.
func (t *teller) actAt(m expect.Moment) *act {
	acts := t.actsAt(m)
	v := t.Violation
	for _, shows := range []func(a *act) bool{
		func(a *act) bool { return v.Exit != nil && v.Exit.Panic != "" && a.Text == v.Exit.Panic },
		func(a *act) bool { return v.Exit != nil && a.Kind == flow.Exit },
		func(a *act) bool {
			return a.isOperation() && len(v.Involved) > 1 && !v.IsRefusal && strings.HasPrefix(a.text, "return")
		},
		func(a *act) bool { return a.text != "" && strings.Contains(v.Text, a.text) || a.Kind == flow.Assertion },
	} {
		if i := slices.IndexFunc(acts, shows); i >= 0 {
			return acts[i]
		}
	}
	return nil
}

// requestsOf returns the requests that a client has made and the lines that it has logged from a call to the end of its
// operation. ending is the act that ends it, or nil if it lasts until the violation.
func (t *teller) requestsOf(call *act) (requests []*act, ending *act) {
	for _, a := range t.from(call.At) {
		if a.At > t.Violation.At {
			break
		}
		if a.Host != call.Host || a.Index <= call.Index || call.tag != "" && !call.owns(a, len(requests) > 0) {
			continue
		}
		// If an operation fails, the client goes on to its next entry, which may have no call.
		isOfNext := call.route != nil && a.Kind == flow.Message && !call.route.MatchString(a.Text) && len(requests) > 0
		if a.isOperation() || isOfNext {
			return requests, a
		}
		if t.isRequest(a) || a.isLog() {
			requests = append(requests, a)
		}
	}
	return requests, nil
}

// pickOperation offers the requests that a client has made from a call to its return, and what they have caused.
func (t *teller) pickOperation(call *act) {
	requests, ending := t.requestsOf(call)
	end := t.Violation.At
	if ending != nil {
		end = ending.At
		if result, ok := strings.CutPrefix(ending.text, "return"); ok && ending.kind == explain.Violation {
			result = cli.Truncate(cmp.Or(strings.TrimSpace(result), `""`), shortText, "...")
			ending.text = strings.TrimPrefix(call.text, "call ") + " returns " + result
		}
	}
	if len(requests) == 0 {
		t.pick(call, direct)
		return
	}
	// The last request is the one that has succeeded, or that has made the earlier ones count.
	t.pick(requests[len(requests)-1], named)
	for _, a := range slices.Backward(requests) {
		t.pick(a, direct)
	}
	copies := t.sentAtOnce(requests)
	if len(copies) < 2 {
		t.operations = append(t.operations, operation{call.Host, t.pickEffects(requests, call.Host, end)})
		return
	}
	for i, a := range copies { // They may race with each other.
		t.pick(a, named)
		name := fmt.Sprintf("%s #%d", call.Host, i+1)
		t.operations = append(t.operations, operation{name, t.pickEffects(copies[i:i+1], call.Host, end)})
	}
}

// sentAtOnce returns those requests of an operation that are under way together with the last, as the copies of a claim
// in a file of requests are.
func (t *teller) sentAtOnce(requests []*act) (copies []*act) {
	last := requests[len(requests)-1]
	for _, a := range requests {
		if a.Kind == flow.Message && a.settled() >= last.At && t.Plan.GroupOf(a.Host).Requests != nil {
			copies = append(copies, a)
		}
	}
	return copies
}

// pickEffects offers what some requests of a host have caused on other hosts. What comes after the given end, or is
// more than one request away, matters less. What a fault has delayed matters more. It returns the messages among these
// effects, up to the end.
func (t *teller) pickEffects(requests []*act, host string, end sim.Time) (messages []*act) {
	const maxComplaints = 2
	hops, complaints := map[*flow.Event]int{}, 0
	for _, a := range requests {
		hops[a.Event] = 0
	}
	first := slices.MinFunc(requests, func(a, b *act) int { return a.Index - b.Index })
	for _, e := range t.events[first.Index:] {
		n, follows := hops[e.Cause]
		if e.At > t.Violation.At {
			break
		}
		if !follows || e.Host == host {
			continue
		}
		a := t.actOf[e]
		isAct := a != nil && a.Event == e
		if isAct && e.Kind == flow.Message {
			n++
		}
		hops[e] = n
		if !isAct || !t.isRequest(a) && !a.isLog() && a.Kind != flow.Exit {
			continue
		}
		if a.Kind == flow.Message && e.At <= end {
			messages = append(messages, a)
		}
		rank := indirect
		switch {
		case n > 2, e.At > end && a.Kind == flow.Dial, a.isPreparation() && !t.isHeld(a):
			continue
		case e.At > end:
			rank = background
		case t.isHeld(a) && n <= 1:
			rank = named
		case a.isLog() && complaints < maxComplaints && complaint.MatchString(a.Text):
			rank, complaints = named, complaints+1
		case a.isLog():
			rank = direct
		}
		t.pick(a, rank)
	}
	return messages
}

// pickCauses offers the latest causes of an act, and what the first of those requests have caused besides.
func (t *teller) pickCauses(of *act) {
	const near, most, maxSteps = 3, 12, 1000
	var requests []*act
	picked := 0
	for e, steps := of.Cause, 0; e != nil && picked < most && steps < maxSteps; e, steps = e.Cause, steps+1 {
		a := t.actOf[e]
		if a == nil || a.Kind == flow.Fault || a.Kind == flow.Dial && !t.isRequest(a) || a.text == "" ||
			a.Kind == flow.Start && a.At <= t.since || a.Kind == flow.File && picked >= near {
			continue
		}
		t.involved[a.Host] = true
		picked++
		if picked > near {
			t.pick(a, indirect)
			continue
		}
		t.pick(a, direct)
		if a.Kind == flow.Message {
			requests = append(requests, a)
		}
	}
	if picked < near {
		t.pickLatest(of)
	}
	if len(requests) > 0 {
		t.pickEffects(requests[:1], requests[0].Host, requests[0].settled())
		t.pickAttempts(requests[0])
		t.pickLastChange(requests[0])
	}
}

// pickLatest offers the last requests and lines of a host before an act whose causes are few, or not known.
func (t *teller) pickLatest(of *act) {
	const most = 6
	picked := 0
	for _, a := range slices.Backward(t.between(t.since, of.At)) {
		if a.Host != of.Host || a.Index >= of.Index || a.Kind != flow.Message && !a.isLog() ||
			t.isOfBystander(a, t.involved) {
			continue
		}
		t.pick(a, indirect)
		picked++
		if picked == most {
			return
		}
	}
}

// pickAttempts offers the attempts that a request repeats, if they were served although their sender had no timely
// answer. It may then have taken effect more than once.
func (t *teller) pickAttempts(request *act) {
	const most = 2
	picked := 0
	for _, a := range slices.Backward(t.between(0, request.At)) {
		if a.Kind != flow.Message || a.Index >= request.Index || a.Host != request.Host || a.Text != request.Text {
			continue
		}
		if picked == most || a.reply != nil && !a.givenUp && !t.isLate(a.reply) {
			return
		}
		if a.reply == nil || a.reply.At > t.Violation.At {
			continue
		}
		picked++
		t.pickServed(request)
		t.pickServed(a)
	}
}

// pickServed offers a request, and the first line that its server has logged about it.
func (t *teller) pickServed(request *act) {
	t.pick(request, named)
	acts := t.between(request.At, min(request.settled(), t.Violation.At))
	isAboutIt := func(a *act) bool { return a.isLog() && a.Host == request.Peer && t.actOf[a.Cause] == request }
	if i := slices.IndexFunc(acts, isAboutIt); i >= 0 {
		t.pick(acts[i], named)
	}
}

// pickLastChange offers the last request before a given one that has its server and its subject, but another verb, as
// "PUT /a" has for "GET /a". If another host has made a change after the sender of that one had read the subject, an
// update may be lost. It then offers both reads and both changes.
func (t *teller) pickLastChange(request *act) {
	words := func(a *act) []string { return strings.Fields(strings.ReplaceAll(a.text, `"`, " ")) }
	own := words(request)
	// last returns the latest request about the subject that precedes another and matches, or nil.
	last := func(before *act, matches func(host string, isRead bool) bool) *act {
		for _, a := range slices.Backward(t.between(0, before.At)) {
			if a.Kind != flow.Message || a.Peer != request.Peer || a.Index >= before.Index {
				continue
			}
			if other := words(a); len(own) > 1 && len(other) > 1 && other[1] == own[1] && matches(a.Host, other[0] == own[0]) {
				return a
			}
		}
		return nil
	}
	readBefore := func(change *act) *act {
		return last(change, func(host string, isRead bool) bool { return isRead && host == change.Host })
	}
	change := last(request, func(_ string, isRead bool) bool { return !isRead })
	if change == nil {
		return
	}
	t.pick(change, direct)
	read := readBefore(change)
	rival := last(change, func(host string, isRead bool) bool { return !isRead && host != change.Host })
	if read == nil || rival == nil || rival.settled() < read.At {
		return
	}
	for _, a := range []*act{rival, read, readBefore(rival)} {
		if a != nil {
			t.pick(a, direct)
		}
	}
}

// dataWord matches a word that may name a particular key, value or ID.
var dataWord = regexp.MustCompile(`[\pL\d_]+(-[\pL\d_]+)*`)

// pickMentions offers the earlier requests and lines that share a rare word with the line that shows the violation.
// What is left in memory or on a disk has no cause, so this is how the write of a value is found from its read.
func (t *teller) pickMentions(of *act) {
	const rare, shortest = 6, 3
	earlier := t.between(0, of.At)
	for _, word := range dataWord.FindAllString(of.text, 20) {
		if len(word) < shortest || !number.MatchString(word) || t.Plan.GroupOf(word).Names != nil {
			continue
		}
		var mentions []*act
		for _, a := range earlier {
			if text := a.fullText(); a != of && (a.Kind == flow.Message || a.isLog()) && strings.Contains(text, word) &&
				slices.Contains(dataWord.FindAllString(text, -1), word) {
				mentions = append(mentions, a)
			}
		}
		if len(mentions) <= rare {
			for _, a := range mentions {
				t.pick(a, direct)
			}
		}
	}
}

// complaint matches a line that reports a problem.
var complaint = regexp.MustCompile(`(?i)\b(err(or)?|warn(ing)?|fail(ed|ure|s)?|cannot|can't|could not|unable|refused|` +
	`timeout|timed out|lost|corrupt\w*|invalid|panic|fatal)\b|^[WE]\d{4} `)

// pickBackground offers what the hosts of the story have done between the fault and the violation, as far as it hints
// at a problem. It matters most where the violation is that something has not happened, and so has no causes.
func (t *teller) pickBackground() {
	const most = 50
	hosts, objects := map[string]bool{}, map[string]bool{}
	for a := range t.picks {
		hosts[a.Host], hosts[a.Peer], objects[a.object.String()] = true, true, a.object.Resource != ""
	}
	picked := 0
	for _, a := range t.between(t.since, t.Violation.At) {
		switch isRefusal := a.object.Resource != "" && a.wrote == 0; {
		case picked == most:
			return
		case isRefusal && objects[a.object.String()]:
			t.pick(a, direct)
		case isRefusal && t.faults > 0:
			t.pick(a, indirect)
		case a.wrote != 0 && objects[a.object.String()]:
			t.pick(a, background)
		case t.faults == 0 || t.isOfBystander(a, t.involved) || !hosts[a.Host] && !t.involved[a.Host]:
			continue
		case t.isHeld(a) && len(t.Violation.Involved) == 0, a.isLog() && complaint.MatchString(a.Text):
			t.pick(a, background)
		default:
			continue
		}
		picked++
	}
}
