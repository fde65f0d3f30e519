package server

import (
	"encoding/binary"
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"

	"gyre/internal/gosim/overlay"
)

// connected returns a Server without a process, its connection 7, and the end of that which the process would have.
func connected(t *testing.T) (s *Server, c *conn, process socket) {
	t.Helper()
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	c = &conn{id: 7, socket: socket(ends[0])}
	s = &Server{kind: &redis, conns: []*conn{c}, scheduler: scheduler{shared: new(shared)}}
	t.Cleanup(s.Close)
	t.Cleanup(socket(ends[1]).close)
	return s, c, socket(ends[1])
}

func record(kind overlay.Kind, body string) string {
	return string(overlay.AppendRecord(nil, kind, 7, body))
}

func credit(n int) []byte { return binary.LittleEndian.AppendUint32(nil, uint32(n)) }

// expectSent checks the records since the last call.
func expectSent(t *testing.T, s *Server, want ...string) {
	t.Helper()
	if string(s.sent) != strings.Join(want, "") {
		t.Errorf("sent %q, want %q", s.sent, want)
	}
	s.sent = nil
}

func TestRequestAndAnswerAreRelayed(t *testing.T) {
	s, c, process := connected(t)
	if forward(s.conns, s.forwardRequests) || forward(s.conns, s.forwardAnswers) || s.nextTick(Clocks{}) != tickWhileIdle {
		t.Error("an idle connection has moved something, or waits for an answer")
	}
	s.receive(overlay.Data, 7, []byte("PI"))
	s.receive(overlay.Data, 8, []byte("for another connection"))
	s.receive(overlay.Data, 7, []byte("NG"))
	if !forward(s.conns, s.forwardRequests) || s.nextTick(Clocks{}) != tickWhileAsked || c.owed != 4+2*recordCost {
		t.Errorf("after the request: %+v", c)
	}
	if data, closed := process.read(100); string(data) != "PING" || closed {
		t.Errorf("the server reads %q, closed %v", data, closed)
	}
	process.write([]byte("PONG"))
	if !forward(s.conns, s.forwardAnswers) || s.nextTick(Clocks{}) != tickWhileIdle || c.inFlight != 4+recordCost {
		t.Errorf("after the answer: %+v", c)
	}
	expectSent(t, s, record(overlay.Data, "PONG"))

	process.write([]byte("BYE"))
	process.closeWrite()
	s.forwardAnswers(c)
	expectSent(t, s, record(overlay.Data, "BYE"), record(overlay.HangUp, ""))
	if len(s.conns) != 0 || s.nextTick(Clocks{}) != 0 {
		t.Error("the closed connection is kept")
	}
}

func TestAnswersStayWithinTheWindow(t *testing.T) {
	s, c, process := connected(t)
	c.inFlight = window
	process.write([]byte("abc"))
	if s.forwardAnswers(c) {
		t.Error("data was sent into a full window")
	}
	s.receive(overlay.Credit, 7, credit(2))
	s.forwardAnswers(c)
	expectSent(t, s, record(overlay.Data, "ab"))
}

func TestCreditIsReturnedInHalfWindows(t *testing.T) {
	s, c, _ := connected(t)
	c.owed, c.toServer = window/2-2, []byte("a")
	s.forwardRequests(c)
	expectSent(t, s)
	c.toServer = []byte("b")
	s.forwardRequests(c)
	s.forwardRequests(c)
	expectSent(t, s, record(overlay.Credit, string(credit(window/2))))
}

func TestFinFollowsTheLastByte(t *testing.T) {
	const size = 1 << 20 // more than the socket takes at once
	s, c, process := connected(t)
	s.receive(overlay.Data, 7, make([]byte, size))
	s.receive(overlay.Fin, 7, nil)
	s.forwardRequests(c)
	s.forwardRequests(c) // finds the socket full
	data, closed := process.read(size + 1)
	for !closed && s.forwardRequests(c) {
		var more []byte
		more, closed = process.read(size + 1)
		data = append(data, more...)
	}
	if len(data) != size || !closed || s.forwardRequests(c) {
		t.Errorf("the server has read %d of %d bytes, closed %v", len(data), size, closed)
	}
}

func TestLostConnectionIsClosedAtTheServer(t *testing.T) {
	for _, kind := range []overlay.Kind{overlay.Reset, overlay.Down, overlay.Broken} {
		s, _, process := connected(t)
		s.receive(kind, 7, nil)
		if _, closed := process.read(1); !closed || len(s.conns) != 0 {
			t.Errorf("record %v: closed %v, %d connections", kind, closed, len(s.conns))
		}
		if n := process.write([]byte("late")); n != 4 {
			t.Errorf("a write to a closed peer has discarded %d of 4 bytes", n)
		}
	}
}

func TestOnlyThePortOfAListeningServerAccepts(t *testing.T) {
	t.Chdir(t.TempDir())
	dir, dirErr := os.Open(".")
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err = errors.Join(dirErr, err, syscall.Bind(fd, &syscall.SockaddrUnix{Name: redisSocket})); err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(fd)
	s := &Server{kind: &redis, runDir: dir, keepAlive: redis.keepAlive(nil), scheduler: scheduler{shared: new(shared)}}
	defer s.Close()
	dial := func(port uint16) { // the tag has the port and the source port in its second word
		s.receive(overlay.Accepted, 7, binary.LittleEndian.AppendUint32(make([]byte, 4), 1<<16|uint32(port)))
	}
	dial(redis.Port)
	expectSent(t, s, record(overlay.HangUp, ""))
	if s.acceptsConnection() || syscall.Listen(fd, 8) != nil || !s.acceptsConnection() {
		t.Error("the server must accept connections as soon as it listens, and no sooner")
	}
	dial(redis.Port + 1)
	expectSent(t, s, record(overlay.HangUp, ""))
	dial(redis.Port)
	expectSent(t, s, record(overlay.Open, ""), record(overlay.SetKeepAlive, string(s.keepAlive.encode())))
	if len(s.conns) != 1 || s.conns[0].id != 7 {
		t.Errorf("the connections are %+v", s.conns)
	}
}

func TestKeepAliveIsEncodedInSeconds(t *testing.T) {
	on, idle, interval, count, timeout := overlay.ParseKeepAlive(keepAlive{enabled: 1, idle: 60, interval: 5, probes: 3}.encode())
	if !on || idle != 60 || interval != 5 || count != 3 || timeout != 0 {
		t.Errorf("got %v, %d, %d, %d, %d", on, idle, interval, count, timeout)
	}
}
