package raftkv

import (
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

func TestMessagesReadWellInAReport(t *testing.T) {
	row, stale := Entry{Key: "row", Value: "a", ModRevision: 3}, &request{verb: verbGet, key: "row", isStale: true}
	create := &request{verb: verbPut, key: "row", value: "b", isConditional: true}
	list, watch := &request{verb: verbList, key: "r"}, &request{verb: verbWatch, key: "r", revision: 2}
	deleted := []Entry{{Key: "row", ModRevision: 4, Deleted: true}}
	entry := &pb.Entry{Index: new(uint64(7)), Data: create.encode(1)}
	ack := func(index uint64) *peerMessage {
		return &peerMessage{raft: &pb.Message{Type: pb.MsgAppResp.Enum(), Index: &index}, last: entry}
	}
	for _, c := range []struct {
		body sim.Canonical
		want string
	}{
		{&peerMessage{raft: &pb.Message{Type: pb.MsgApp.Enum(), Entries: []*pb.Entry{entry}}}, `raft append: put row="b"`},
		{ack(7), `raft ack: put row="b"`},
		{ack(6), `raft ack index=6`},
		{stale, `get row (may be stale)`},
		{create, `put row="b" if missing`},
		{watch, `watch r* after revision 2`},
		{&answer{Response{Entry: row, Revision: 4}, nil, stale, 4}, `row="a" at revision 4`},
		{&answer{Response{Entry: Entry{Key: "row"}}, nil, stale, 9}, `stale: row is missing at revision 0 of 9`},
		{&answer{Response{Entry: row, Revision: 4}, ErrConflict, create, 0}, `conflict: row="a" at revision 4`},
		{&answer{Response{Entry: row, Revision: 3}, nil, create, 0}, `done: row="a" at revision 3`},
		{&answer{Response{}, ErrNoLeader, create, 0}, `no leader`},
		{&answer{Response{Revision: 1}, nil, list, 0}, `no r* at revision 1`},
		{&answer{Response{Entries: deleted, Revision: 4}, nil, watch, 4}, `row is deleted at revision 4`},
	} {
		text := sim.NewText(nil)
		Message{c.body}.Canon(text)
		if text.Text() != c.want {
			t.Errorf("got %q, want %q", text.Text(), c.want)
		}
	}
}
