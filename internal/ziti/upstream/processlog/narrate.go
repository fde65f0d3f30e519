package processlog

import (
	"cmp"

	"gyre/sim"
)

// An action is what a process does, without the names and numbers that are a matter of chance.
type action struct {
	kind   kind
	peer   string // the role of the controller at the other end
	detail string
}

func (a action) String() string {
	switch {
	case a.peer != "":
		return kinds[a.kind].verb + " " + a.peer + a.detail
	case a.detail != "":
		return kinds[a.kind].verb + a.detail
	}
	return a.kind.phrase()
}

// A description is what two events must have in common to be the same.
type description struct {
	who string // the name of a router, or the role of a controller
	action
	// after is the last action of the process with the same subject since its start. The zero value is none.
	after action
}

// An event is a record as it is compared.
type event struct {
	description
	at    sim.Time
	delay sim.Duration // since description.after
	line  *Place
}

// A narrator turns the records of the logs, or those of one run, into events.
type narrator struct {
	leader    string // the controller that has last become the leader, unless it has started again since
	processes map[string]*memory
	announced map[string]uint64 // the last index of each controller, which outlasts its process
}

// memory is what a process has done since its start.
type memory struct {
	follows      string
	listIndex    uint64 // of the last list of controllers that a router has taken
	hasAnnounced bool
	last         map[topic]past
}

// A topic is one terminator, service or channel.
type topic struct {
	subject
	name string
}

type past struct {
	action
	at sim.Time
}

func newNarrator() *narrator {
	return &narrator{processes: map[string]*memory{}, announced: map[string]uint64{}}
}

// narrate returns the event for the next record, and false if the record says nothing new.
func (n *narrator) narrate(r *record) (event, bool) {
	info, m := &kinds[r.kind], n.processes[r.process]
	if starts := r.kind == routerStarts || r.kind == controllerStarts; starts || m == nil {
		m = &memory{last: map[topic]past{}}
		n.processes[r.process] = m
		if starts && n.leader == r.process {
			n.leader = ""
		}
	}
	e := event{at: r.at, line: r.line}
	e.who, e.action = r.process, action{r.kind, n.role(r.peer), r.detail}
	if info.by == controller {
		e.who = n.role(r.process)
	}
	isNew := info.verb != ""
	switch r.kind {
	case leads:
		isNew, n.leader, e.who = n.leader != r.process, r.process, "a controller"
	case follows:
		isNew, m.follows = m.follows != r.peer, r.peer
	case sendsCreate:
		if m.follows != "" && r.peer != m.follows {
			e.detail = ", which it does not follow"
		}
	case getsList:
		e.detail = m.compareList(r)
	case announcesList:
		e.detail = n.compareIndex(r, m)
	}
	if !isNew || info.about == nothing {
		return e, isNew
	}
	return e, m.link(&e, r)
}

// role describes a controller by what it is at this moment.
func (n *narrator) role(controller string) string {
	switch controller {
	case "":
		return ""
	case n.leader:
		return "the leader"
	}
	return "a follower"
}

// compareIndex describes the index that a controller announces, beside the one that it has announced before.
func (n *narrator) compareIndex(r *record, m *memory) string {
	before, isFirstSinceStart := n.announced[r.process], !m.hasAnnounced
	n.announced[r.process], m.hasAnnounced = r.index, true
	switch {
	case before == 0:
		return ", its first"
	case isFirstSinceStart:
		return ", with " + relation(r.index, before) + " before its restart"
	}
	return ", with " + relation(r.index, before) + " last time"
}

// compareList describes a list of controllers that a router gets, beside the one that it has. To take a list with the
// same index changes nothing, and a real router does so if two arrive at once.
func (m *memory) compareList(r *record) string {
	text := " with " + relation(r.index, m.listIndex) + " its own"
	if m.listIndex == 0 {
		text = " as its first"
	}
	if r.claimsLead {
		text += ", with a claim to lead"
	}
	switch {
	case r.index == m.listIndex:
		return text
	case r.taken:
		m.listIndex = r.index
		return text + ", and takes it"
	}
	return text + ", and ignores it"
}

// relation says how an index compares with another.
func relation(index, other uint64) string {
	return [...]string{"a lower index than", "the same index as", "a higher index than"}[cmp.Compare(index, other)+1]
}

// linkMax is longer than any timer of a process about a terminator or a channel. What lies further back is no cause of
// an event, and would only make its description rare.
const linkMax = 4 * sim.Minute

// link tells e which event it follows, and remembers e for the next one. It returns false if e only repeats a failure.
func (m *memory) link(e *event, r *record) bool {
	info := &kinds[r.kind]
	t := topic{info.about, cmp.Or(r.terminator, r.service, r.peer)}
	previous, ok := m.last[t]
	if info.repeats && previous.action == e.action {
		return false
	}
	m.last[t] = past{e.action, e.at}
	if info.about == aService || info.answers {
		return true
	}
	// The line that says that a router hosts a service lacks the terminator, so the first create links the two.
	service := topic{aService, r.service}
	if hosted, waits := m.last[service]; waits && r.kind == sendsCreate {
		previous, ok = hosted, true
		delete(m.last, service)
	}
	if ok && e.at.Sub(previous.at) <= linkMax {
		e.after, e.delay = previous.action, e.at.Sub(previous.at)
	}
	return true
}
