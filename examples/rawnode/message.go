package rawnode

import (
	"encoding/binary"
	"strconv"
	"strings"

	pb "go.etcd.io/raft/v3/raftpb"
)

// A Message is either raft's, or a request or its answer.
type Message struct {
	Raft *pb.Message
	Request
}

func (m Message) String() string {
	n := func(v uint64) string { return strconv.FormatUint(v, 10) }
	if r := m.Raft; r != nil {
		return pb.MessageType_name[int32(r.GetType())] + " term=" + n(r.GetTerm()) + " index=" + n(r.GetIndex())
	}
	if m.Op == "" {
		return ""
	}
	return "#" + n(m.Seq) + " " + m.Op + " " + m.Key + " " + m.Value
}

// A Request is an operation of a client. Its answer is a copy with the key's value.
type Request struct {
	Client, Seq uint64
	Attempt     uint64 // makes the context of each ReadIndex unique
	Op          string // get, put or append
	Key, Value  string // a key has no spaces
}

func (r Request) encode() (data []byte) {
	for _, n := range []uint64{r.Client, r.Seq, r.Attempt} {
		data = binary.BigEndian.AppendUint64(data, n)
	}
	return append(data, r.Op+" "+r.Key+" "+r.Value...)
}

func decode(data []byte) Request {
	number, words := binary.BigEndian.Uint64, strings.SplitN(string(data[24:]), " ", 3)
	return Request{number(data), number(data[8:]), number(data[16:]), words[0], words[1], words[2]}
}
