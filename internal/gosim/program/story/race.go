package story

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// An operation is what one call of a client has made the servers send to each other, in order of time.
type operation struct {
	client   string
	requests []*act
}

// operand matches the word after a verb, without quotes, columns or the query of a URL.
const operand = `\s+"?([^\s"(?]+)`

// These find what a request reads or writes: a table, a key of Redis, or the path of a URL.
var (
	readRequest  = regexp.MustCompile(`(?i)^(?:SELECT\s.*?\bFROM|(?:M|H)?GET|HGETALL|EXISTS)` + operand)
	writeRequest = regexp.MustCompile(`(?i)^(?:UPDATE|INSERT INTO|DELETE(?: FROM)?|H?SET|DEL|PUT|PATCH)` + operand)
)

// subjectOf returns what a request is about if it matches the pattern, and otherwise "".
func subjectOf(request *act, pattern *regexp.Regexp) string {
	if match := pattern.FindStringSubmatch(request.text); match != nil {
		return match[1]
	}
	return ""
}

// isPreparation reports whether a request has only announced an SQL statement, which a later one executes.
func (a *act) isPreparation() bool {
	return a.Protocol != "" && strings.HasPrefix(a.text, "prepare ") && a.response() == "prepared"
}

// An update is a read, and the first write to the same subject that follows it in its operation.
type update struct {
	client      string
	read, write *act
}

// updates returns the updates of an operation whose reads have been answered.
func (o operation) updates() (all []update) {
	for i, read := range o.requests {
		subject := subjectOf(read, readRequest)
		if subject == "" || read.reply == nil {
			continue
		}
		later := o.requests[i+1:]
		writes := func(a *act) bool { return a.Peer == read.Peer && subjectOf(a, writeRequest) == subject }
		if at := slices.IndexFunc(later, writes); at >= 0 {
			all = append(all, update{o.client, read, later[at]})
		}
	}
	return all
}

// findRace returns two updates of overlapping operations that ask a server the same and get the same answer. Neither
// has then seen the write of the other, which is how an update is lost and how a check is passed twice.
func findRace(operations []operation) (first, second update, found bool) {
	type seen struct {
		update
		of operation
	}
	earlier := map[string][]seen{}
	for _, o := range operations {
		for _, u := range o.updates() {
			key := u.read.Peer + " " + u.read.fullText()
			for _, other := range earlier[key] {
				if other.client != o.client && u.read.Index < other.of.end() && other.read.Index < o.end() {
					if other.read.Index > u.read.Index {
						return u, other.update, true
					}
					return other.update, u, true
				}
			}
			earlier[key] = append(earlier[key], seen{u, o})
		}
	}
	return first, second, false
}

// end returns the index of the last event of an operation that has requests. Until then its writes may be uncommitted.
func (o operation) end() int {
	last := o.requests[len(o.requests)-1]
	if last.reply != nil {
		return last.reply.Index
	}
	return last.Index
}

// pickRace offers the reads and writes of a race between the operations that the violation names. They are the point
// of the story unless a fault decides it.
func (t *teller) pickRace() {
	first, second, found := findRace(t.operations)
	if !found {
		return
	}
	rank := direct
	if t.found.Fault < 0 {
		rank = essential
		t.race = fmt.Sprintf("The requests of %s and %s read the same from %s, and both then write to it",
			first.client, second.client, subjectOf(first.read, readRequest))
	}
	for _, u := range []update{first, second} {
		for _, a := range []*act{u.read, u.write} {
			p := t.pick(a, rank)
			p.client, p.decides = u.client, p.decides || rank == essential && a == u.write
		}
	}
}
