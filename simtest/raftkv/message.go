package raftkv

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	pb "go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

// Message is the message type of a test with a store. The test's own processes can send and save any other type in it,
// as in p.Datagram(peer, raftkv.Message{Body: ping{}}). They never receive the store's messages.
type Message struct{ Body sim.Canonical }

// Canon implements sim.Canonical.
func (m Message) Canon(c *sim.Canon) {
	if m.Body != nil {
		m.Body.Canon(c)
	}
}

type verb byte

const (
	verbGet verb = iota
	verbList
	verbWatch
	verbPut
	verbDelete
)

func (v verb) String() string { return [...]string{"get", "list", "watch", "put", "delete"}[v] }

// A request is what a client asks of a replica.
type request struct {
	verb                   verb
	key, value             string // The key is a prefix for a list and a watch.
	revision               int64  // that a conditional write expects, or after which a watch begins
	isConditional, isStale bool
}

func (q *request) isWrite() bool { return q.verb == verbPut || q.verb == verbDelete }

// Canon implements sim.Canonical.
func (q *request) Canon(c *sim.Canon) {
	if c.Rendering() {
		c.Str("", q.String())
		return
	}
	c.Kind(uint64(q.verb), "")
	c.Str("", q.key)
	c.Str("", q.value)
	c.Int("", q.revision)
	c.Flag("", q.isConditional)
	c.Flag("", q.isStale)
}

func (q *request) String() string {
	text := q.verb.String() + " " + q.key
	switch q.verb {
	case verbPut:
		text += fmt.Sprintf("=%q", q.value)
	case verbList:
		text += "*"
	case verbWatch:
		text += fmt.Sprint("* after revision ", q.revision)
	}
	switch {
	case q.isStale:
		return text + " (may be stale)"
	case q.isConditional && q.revision == 0:
		return text + " if missing"
	case q.isConditional:
		return text + fmt.Sprint(" if last changed at revision ", q.revision)
	}
	return text
}

// encode returns the entry of raft's log for a write. id lets the replica that has proposed the write recognize it.
func (q *request) encode(id uint64) []byte {
	data := []byte{byte(q.verb), 0}
	if q.isConditional {
		data[1] = 1
	}
	for _, n := range []uint64{id, uint64(q.revision), uint64(len(q.key))} {
		data = binary.BigEndian.AppendUint64(data, n)
	}
	return append(append(data, q.key...), q.value...)
}

func decode(data []byte) (id uint64, q *request) {
	number := func(i int) uint64 { return binary.BigEndian.Uint64(data[2+8*i:]) }
	text := string(data[2+8*3:])
	return number(0), &request{
		verb: verb(data[0]), isConditional: data[1] == 1, revision: int64(number(1)),
		key: text[:number(2)], value: text[number(2):],
	}
}

// An answer is what a replica sends to a client.
type answer struct {
	Response
	err     error
	request *request
	// latest is the committed revision when a stale read was answered. No replica could know it, so only reports use it.
	latest int64
}

// Canon implements sim.Canonical.
func (a *answer) Canon(c *sim.Canon) {
	if c.Rendering() {
		c.Str("", a.String())
		return
	}
	c.Kind(uint64(a.request.verb), "")
	c.Flag("", a.err != nil)
	c.Int("", a.Revision)
	c.Str("", a.request.key)
	c.Int("", a.ModRevision)
	c.Int("", int64(len(a.Entries)))
}

func (a *answer) String() string {
	if errors.Is(a.err, ErrNoLeader) {
		return "no leader"
	}
	text := fmt.Sprint(a.contents(), " at revision ", a.Revision)
	switch {
	case a.err != nil:
		return "conflict: " + text
	case a.request.isWrite():
		return "done: " + text
	case a.latest > a.Revision:
		return fmt.Sprint("stale: ", text, " of ", a.latest)
	}
	return text
}

// shownEntries is the number of entries of a list or a watch that a report shows.
const shownEntries = 4

func (a *answer) contents() string {
	switch verb := a.request.verb; {
	case verb != verbList && verb != verbWatch:
		return a.describe()
	case len(a.Entries) == 0 && verb == verbList:
		return "no " + a.request.key + "*"
	case len(a.Entries) == 0:
		return "no change of " + a.request.key + "*"
	}
	var texts []string
	for _, e := range a.Entries[:min(len(a.Entries), shownEntries)] {
		texts = append(texts, e.describe())
	}
	if more := len(a.Entries) - shownEntries; more > 0 {
		texts = append(texts, fmt.Sprint(more, " more"))
	}
	return strings.Join(texts, ", ")
}

func (e Entry) describe() string {
	switch {
	case e.Deleted:
		return e.Key + " is deleted"
	case e.ModRevision == 0:
		return e.Key + " is missing"
	}
	return fmt.Sprintf("%s=%q", e.Key, e.Value)
}

// A peerMessage is a message of raft.
type peerMessage struct {
	raft *pb.Message
	// quiesces marks the last heartbeat before the store is idle, and the response to it.
	quiesces bool
	commit   uint64    // of the sender, so that a delayed response does not pass for that of a follower that has caught up
	last     *pb.Entry // of the sender's log, if any; only for reports
}

var peerWords = map[pb.MessageType]string{
	pb.MsgProp: "forward", pb.MsgApp: "append", pb.MsgAppResp: "ack",
	pb.MsgPreVote: "pre-vote request", pb.MsgPreVoteResp: "pre-vote", pb.MsgVote: "vote request", pb.MsgVoteResp: "vote",
	pb.MsgHeartbeat: "heartbeat", pb.MsgHeartbeatResp: "heartbeat response",
	pb.MsgReadIndex: "read index request", pb.MsgReadIndexResp: "read index",
}

// Canon implements sim.Canonical.
func (m *peerMessage) Canon(c *sim.Canon) {
	var word string
	if c.Rendering() {
		word = "raft " + peerWords[m.raft.GetType()]
		if e := m.subject(); len(e.GetData()) > 0 { // The write says more to the reader than its place in the log.
			_, q := decode(e.Data)
			q.isConditional = false
			c.Str("", word+": "+q.String())
			return
		}
	}
	c.Kind(uint64(m.raft.GetType()), word)
	c.Flag("rejected", m.raft.GetReject())
	c.Flag("idle", m.quiesces)
	c.Opt("term", int64(m.raft.GetTerm()))
	c.Opt("index", int64(m.raft.GetIndex()))
	c.Opt("commit", int64(m.raft.GetCommit()))
	c.Opt("entries", int64(len(m.raft.Entries)))
}

// subject returns the one entry that m carries or acknowledges, or nil.
func (m *peerMessage) subject() *pb.Entry {
	switch t := m.raft.GetType(); {
	case (t == pb.MsgProp || t == pb.MsgApp) && len(m.raft.Entries) == 1:
		return m.raft.Entries[0]
	case t == pb.MsgAppResp && !m.raft.GetReject() && m.raft.GetIndex() == m.last.GetIndex():
		return m.last
	}
	return nil
}

// A record is an element of a replica's write-ahead log.
type record struct {
	entries []*pb.Entry
	state   *pb.HardState // nil if it has not changed
}

// Canon implements sim.Canonical.
func (r *record) Canon(c *sim.Canon) {
	c.Str("", "raft log")
	c.Opt("term", int64(r.state.GetTerm()))
	c.Opt("commit", int64(r.state.GetCommit()))
	c.Opt("entries", int64(len(r.entries)))
}
