package story

import (
	"cmp"
	"slices"
	"strings"

	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/sim"
)

// That clients are not served has no cause among the events. This file shows what has become of their attempts instead.
// An operation has failed if its client says so, or never says otherwise, so no status or protocol needs to be known.

// An attempt is an operation that has failed, or a request of a client that prints no operations.
type attempt struct {
	call    *act // nil if there is no operation
	request *act // the last; nil if the operation has sent none
}

// pickRefusals offers a few of the attempts that the clients have made in vain: first those with different outcomes,
// and then those at further nodes.
func (t *teller) pickRefusals() {
	const most = 3
	attempts, rank := t.failedOperations(), named
	if len(attempts) == 0 {
		attempts = t.lastRequests()
		if t.Violation.Host == "" { // No client has said that these have failed.
			rank = indirect
		}
	}
	var chosen []attempt
	for _, key := range []func(attempt) string{t.outcomeOf, attempt.node} {
		for _, a := range attempts {
			isAlike := func(other attempt) bool { return key(other) == key(a) }
			if len(chosen) < most && !slices.ContainsFunc(chosen, isAlike) {
				chosen = append(chosen, a)
			}
		}
	}
	for _, a := range chosen {
		if a.request != nil {
			t.pick(a.request, rank)
		}
	}
	for _, a := range chosen {
		t.involved[cmp.Or(a.call, a.request).Host] = true
		if a.call != nil {
			t.pickOperation(a.call)
		} else {
			t.pickEffects([]*act{a.request}, a.request.Host, t.Violation.At)
		}
	}
}

// node returns the host to which an attempt has gone, or "".
func (a attempt) node() string {
	if a.request == nil {
		return ""
	}
	return a.request.Peer
}

// outcomeOf returns what the attempts that fail in one way have in common, at whichever node.
func (t *teller) outcomeOf(a attempt) string {
	if a.request == nil {
		return ""
	}
	// A status is a number too, but comes first.
	first, rest, _ := strings.Cut(a.request.response(), " ")
	hangUp := strings.TrimPrefix(t.hangUpNote(a.request), a.node())
	return first + " " + number.ReplaceAllString(rest, "N") + hangUp
}

// failedOperations returns, in order of time, the operations that have been pending while the clients were not served,
// and that have no return or are aborted. It prefers writes to reads, and then those that have begun in that period.
func (t *teller) failedOperations() []attempt {
	v := t.Violation
	var writes, earlierWrites, others, earlierOthers []attempt
	for _, call := range t.between(0, v.At) {
		if !call.isOperation() || !strings.HasPrefix(call.text, "call") {
			continue
		}
		requests, ending := t.requestsOf(call)
		if ending != nil && (ending.At < v.RefusedSince || ending.isAnswerTo(call)) {
			continue
		}
		a := attempt{call: call}
		for _, r := range requests {
			// A dial that fails says less than the request that another node has refused before.
			if r.Kind == flow.Message || r.Kind == flow.Dial && (a.request == nil || a.request.Kind == flow.Dial) {
				a.request = r
			}
		}
		isWrite := call.entry != nil && call.entry.Role.Writes() || call.entry == nil && history.IsWriteCall(call.Text)
		switch isEarlier := call.At < v.RefusedSince; {
		case ending == nil && t.mayYetSucceed(cmp.Or(a.request, call)):
		case isWrite && isEarlier:
			earlierWrites = append(earlierWrites, a)
		case isWrite:
			writes = append(writes, a)
		case isEarlier:
			earlierOthers = append(earlierOthers, a)
		default:
			others = append(others, a)
		}
	}
	for _, attempts := range [][]attempt{writes, earlierWrites, others} {
		if len(attempts) > 0 {
			return attempts
		}
	}
	return earlierOthers
}

// isAnswerTo reports whether a, which ends the operation of a call, is its return, and does not say that it has failed.
func (a *act) isAnswerTo(call *act) bool {
	result, isReturn := strings.CutPrefix(a.text, "return")
	if !isReturn || !a.isOperation() || a.tag != call.tag {
		return false
	}
	if call.entry != nil && call.entry.Role == hurl.Claim { // It returns whatever has become of its copies.
		return slices.Contains(strings.Fields(result), client.Won)
	}
	return strings.TrimSpace(result) != string(history.Aborted)
}

// mayYetSucceed reports whether a request or a call has had too little time before the violation to count as failed.
func (t *teller) mayYetSucceed(a *act) bool {
	v := t.Violation
	return v.At.Sub(a.At) < min(sim.Second, v.At.Sub(v.RefusedSince)/10)
}

// lastRequests returns the requests that the clients have made while they were not served, the latest first. If there
// are none, it returns the last earlier one, for which a client may still be waiting.
func (t *teller) lastRequests() (attempts []attempt) {
	for _, a := range slices.Backward(t.between(0, t.Violation.At)) {
		isCutShort := a.reply == nil && t.mayYetSucceed(a)
		switch {
		case !t.clients[a.Host] || !t.isRequest(a) || isCutShort || t.Violation.Host != "" && a.Host != t.Violation.Host:
		case a.At >= t.Violation.RefusedSince:
			attempts = append(attempts, attempt{request: a})
		case len(attempts) == 0 && a.At >= t.since:
			return []attempt{{request: a}}
		default:
			return attempts
		}
	}
	return attempts
}

// noteHangUps says of each request in the story if its receiver has ended the connection instead of answering.
func (t *teller) noteHangUps() {
	for a := range t.picks {
		a.note = cmp.Or(a.note, t.hangUpNote(a))
	}
}

// hangUpNote says how the receiver of an unanswered request has ended the connection, or is "" if it has not done so
// before the sender.
func (t *teller) hangUpNote(a *act) string {
	if a.Kind != flow.Message || a.reply != nil || !a.FromDialer {
		return ""
	}
	own, peers := t.closed[end{a.Conn, a.Host}], t.closed[end{a.Conn, a.Peer}]
	switch {
	case peers == nil || peers.At > t.Violation.At || own != nil && own.Index < peers.Index:
		return ""
	case peers.Resets:
		return a.Peer + " resets the connection"
	}
	return a.Peer + " closes the connection"
}
