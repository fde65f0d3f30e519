package overlay

import (
	"encoding/binary"
	"io/fs"
	"maps"
	"slices"
	"testing"
	"time"
)

func TestWireSettersWriteOnlyTheirOwnWords(t *testing.T) {
	w, at := &Wire{mem: make([]byte, wireSize)}, time.Unix(0, 99)
	for name, c := range map[string]struct {
		set  func()
		want map[int]uint64
	}{
		"WatchFiles":     {w.WatchFiles, map[int]uint64{wireJournal: 1}},
		"LosePowerAfter": {func() { w.LosePowerAfter(3) }, map[int]uint64{wirePowerLossIn: 3}},
		"Answer":         {func() { w.Answer(3) }, map[int]uint64{wireReply: 3}},
		"SkipPorts":      {func() { w.SkipPorts(3) }, map[int]uint64{wirePortOffset: 3}},
		"SetDiskFaults": {
			func() { w.SetDiskFaults(DiskFull|NoReads, 7) }, map[int]uint64{wireFaults: 5, wireSyncLatency: 7},
		},
		"AllowRunAhead": {
			func() { w.AllowRunAhead(at, 7, []byte("abc")) },
			map[int]uint64{wireHorizon: 99, wireMinRoundTrip: 7, wireSoonLen: 3},
		},
		"SetProcessIndex": {
			func() { w.SetProcessIndex(2, 3) }, map[int]uint64{wireHasSiblings: 1, wireIndex: 2, wireParent: 3},
		},
		"SetNativeChildren":    {func() { w.SetNativeChildren(true) }, map[int]uint64{wireHasNative: 1}},
		"native children exit": {func() { w.SetNativeChildren(true); w.SetNativeChildren(false) }, nil},
	} {
		clear(w.mem[:wireIn])
		c.set()
		got := map[int]uint64{}
		for offset := 0; offset < wireIn; offset += 8 {
			if word := w.word(offset); word != 0 {
				got[offset] = word
			}
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: the words are %v, want %v", name, got, c.want)
		}
	}
}

func TestWireReportsWhatTheProgramDid(t *testing.T) {
	w := &Wire{mem: make([]byte, wireSize)}
	if records, due, full := w.Sent(); len(records) > 0 || !due.IsZero() || full || w.Silent() || w.Unread() != nil {
		t.Errorf("a new wire has %q, %v, %t, %t, %v", records, due, full, w.Silent(), w.Unread())
	}
	w.set(wireOutLen, uint64(copy(w.mem[wireOut:], "abc")))
	for at, word := range map[int]uint64{
		wireDue: 99, wireFull: 1, wireSilent: 1, wirePiped: 1, wireUnread: 4, wireUnread + 8: 5, wireUnread + 24: 6,
	} {
		w.set(at, word)
	}
	if records, due, full := w.Sent(); string(records) != "abc" || due.UnixNano() != 99 || !full || !w.Silent() {
		t.Errorf("have %q, %v, %t, %t", records, due, full, w.Silent())
	}
	if first, second := w.Piped(), w.Piped(); !first || second {
		t.Errorf("piped: %t, and then %t; want it reported once", first, second)
	}
	if got := w.Unread(); !slices.Equal(got, []uint64{4, 5}) {
		t.Errorf("unread: %v, want the connections before the first 0", got)
	}
	for full, want := range []bool{false, false, true} {
		w.set(wireFull, uint64(full))
		if w.PowerLost() != want {
			t.Errorf("full = %d is a power loss: %t", full, !want)
		}
	}
}

func TestDirectoryEntryHasTheModeOfItsInode(t *testing.T) {
	for linuxMode, want := range map[uint64]fs.FileMode{
		0o100644: 0o644, 0o040755: fs.ModeDir | 0o755, 0o120777: fs.ModeSymlink | 0o777, 0o140600: fs.ModeSocket | 0o600,
	} {
		b, _ := binary.Append(nil, binary.LittleEndian, []uint64{1, 2, linuxMode, 4})
		if e, rest := NextEntry(append(b, "namerest"...)); e != (Entry{1, 2, want, "name"}) || string(rest) != "rest" {
			t.Errorf("mode %o: %+v, followed by %q", linuxMode, e, rest)
		}
	}
}

func tagOf(host, port, source byte) []byte {
	return []byte{host, 0, 0, 0, port, 0, source, 0, 0, 0, 0, 0}
}

func TestTagTellsStreamsDatagramsAndUnixSocketsApart(t *testing.T) {
	network, unix := tagOf(3, 80, 99), tagOf(3, 80, 0)
	got := []uint64{DialPort(network), DatagramPort(network), DialPort(unix), DatagramPort(unix)}
	if want := []uint64{80, 1<<17 | 80, 1<<16 | 80, 1<<16 | 80}; !slices.Equal(got, want) {
		t.Errorf("the ports are %v, want %v", got, want)
	}
	SetUnixID(unix, 7)
	if UnixID(unix) != 7 || UnixID(unix[:TagSize-1]) != 0 {
		t.Errorf("the socket is %d, and %d in a body that is no tag", UnixID(unix), UnixID(unix[:TagSize-1]))
	}
}

// Without the mark, the answer would be for the host's own address, and miss a sender that is bound to 127.0.0.1.
func TestPortUnreachableKeepsTheMarkOfALoopbackAddress(t *testing.T) {
	tag := tagOf(3, 80, 99)
	tag[8] = 1
	if _, _, body, _ := NextRecord([]byte(PortUnreachable(tag))); !slices.Equal(body[8:], []byte{1, 0, 0, 0x80}) {
		t.Errorf("the answer has the tag %v, want one with the marks for loopback and for an unreachable port", body)
	}
}

func TestPortUnreachableGoesBackToTheSourcePort(t *testing.T) {
	want := tagOf(3, 99, 80)
	want[TagSize-1] = 0x80
	kind, conn, body, rest := NextRecord([]byte(PortUnreachable(append(tagOf(3, 80, 99), "data"...))))
	if kind != Datagram || conn != 0 || !slices.Equal(body, want) || len(rest) > 0 {
		t.Errorf("kind %d, connection %d, body %v, rest %v; want a datagram with %v", kind, conn, body, rest, want)
	}
}
