package world

import (
	"encoding/binary"
	"slices"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestTrafficOfOneConnectionIsSentAsOneMessage(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	p := w.connect(2, "a", "b")
	first := record(overlay.Data, 1, "a") + record(overlay.Open, 1, "") + record(overlay.Reset, 1, "")
	second := record(overlay.Data, 2, "b")
	step := first + second + record(overlay.HangUp, 2, "") + record(overlay.Unsupported, 0, "mmap") +
		record(overlay.RanAhead, 1000, string(binary.LittleEndian.AppendUint64(nil, 42)))
	out := sim.NewOutbox[Message](nil)
	due, ahead := p.applyRecords([]byte(step+record(overlay.Data, 1, "next step")), out)
	want := []sim.Effect[Message]{
		{Kind: sim.Send, Conn: 1, Msg: Message{Text: first}}, {Kind: sim.Send, Conn: 2, Msg: Message{Text: second}},
		{Kind: sim.Close, Conn: 2}, {Kind: sim.Note, Msg: Message{Kind: Missing, Text: "mmap"}},
	}
	if !slices.Equal(out.Effects(), want) || p.conns.PeerOf(2) != 0 {
		t.Errorf("the closed connection is open: %t\nhave %+v\nwant %+v", p.conns.PeerOf(2) != 0, out.Effects(), want)
	}
	if !ahead || !due.Equal(overlay.TimerDeadline(1000)) || p.applied != len(step) || p.schedule != 42 {
		t.Errorf("ahead: %t, due %v, %d of %d bytes applied, schedule %d", ahead, due, p.applied, len(step), p.schedule)
	}
}

// Host a dials or sends. Host b has a child process that listens on port 80, and c is down.
func TestDialsAndDatagramsFindTheirProgram(t *testing.T) {
	const a, b, c, child, udp = 1, 2, 3, 4, 1 << 17
	for _, x := range []struct {
		name string
		kind overlay.Kind
		tag  string
		to   sim.NodeID // 0 if nothing is sent
		told string
	}{
		{"dial to a child", overlay.Dial, tagFor(b, 80), child, ""},
		{"dial to a closed port", overlay.Dial, tagFor(b, 81), b, ""},
		{"dial to any host", overlay.Dial, tagFor(0, 80), child, ""},
		{"dial to itself", overlay.Dial, tagFor(a, 80), 0, "40us a refused"},
		{"datagram to a child", overlay.Datagram, tagFor(b, 80), child, ""},
		{"datagram to a closed port", overlay.Datagram, tagFor(b, 81), b, ""},
		{"datagram to an ended program", overlay.Datagram, tagFor(c, 80), 0, "2ms a port unreachable"},
	} {
		w := newStubWorld(t, programtest.TwoServers)
		listens := record(overlay.Listen, 80, "") + record(overlay.Listen, udp|80, "") + record(overlay.Listen, 81, "")
		w.addChild("b").proc.applyRecords([]byte(listens+record(overlay.Unlisten, 81, "")), nil)
		w.Crash(c)
		out := sim.NewOutbox[Message](nil)
		w.connect(1, "a", "b").applyRecords([]byte(record(x.kind, 0, x.tag)), out)
		to := sim.NodeID(0)
		for _, e := range out.Effects() {
			to = e.Peer
		}
		if to != x.to {
			t.Errorf("%s goes to node %d, want %d", x.name, to, x.to)
		}
		w.advance("1s")
		programtest.WantList(t, x.name, w.received, x.told)
	}
}

func TestNoPortUnreachableCrossesAPartition(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	w.Crash(2)
	w.Cut(2, 1)
	w.connect(1, "a", "c").sendDatagram([]byte(tagFor(2, 53)), sim.NewOutbox[Message](nil))
	w.advance("1s")
	programtest.WantList(t, "input", w.received, "")
}

func TestKeepAliveRecordReachesTheConnection(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	var body []byte
	for _, word := range []uint32{1, 20, 5, 3, 0} {
		body = binary.LittleEndian.AppendUint32(body, word)
	}
	w.connect(1, "a", "b").applyRecords([]byte(record(overlay.SetKeepAlive, 1, string(body))), nil)
	w.Cut(1, 2)
	w.advance("1m")
	programtest.WantList(t, "input", w.received, "35s a timeout")
}
