package server

import (
	"context"
	"encoding/binary"
	"slices"

	"gyre/internal/gosim/overlay"
)

// This file is the server's end of the simulated TCP connections. The other end is in _std/net/gyre_socket.go of
// package overlay, which has the same constants of flow control.
const (
	window     = 256 << 10 // bytes that may be in flight in each direction
	recordCost = 512       // what a record takes of the window beyond its length
)

// A conn joins a simulated connection to one of the server's Unix socket.
type conn struct {
	id     uint64
	socket socket
	number int32 // counts the connections that the server has accepted, from 1

	keepAlive    keepAlive // as the simulator knows it
	toServer     []byte    // received from the client, and not yet taken by the socket
	finPending   bool      // the client has closed its side, and the server has not been told
	awaitsAnswer bool      // the client has spoken last
	inFlight     int       // how much of the window towards the client is in use
	owed         int       // credit that has not been returned to the client yet
}

func (s *Server) send(kind overlay.Kind, conn uint64, body []byte) {
	s.sent = overlay.AppendRecord(s.sent, kind, conn, string(body))
}

// receive applies a record that has arrived from the simulator to the simulated TCP connection with the given ID. It
// only queues data; relay passes it on to the server.
func (s *Server) receive(kind overlay.Kind, id uint64, body []byte) {
	if kind == overlay.Accepted {
		s.accept(id, overlay.DialPort(body))
	}
	i := slices.IndexFunc(s.conns, func(c *conn) bool { return c.id == id })
	if i < 0 {
		return
	}
	switch c := s.conns[i]; kind {
	case overlay.Data:
		c.toServer, c.awaitsAnswer = append(c.toServer, body...), true
		c.owed += recordCost // the record's fixed share of the flow-control window can be returned at once
	case overlay.Fin:
		c.finPending = true
	case overlay.Credit: // the client has read so many bytes
		c.inFlight -= int(binary.LittleEndian.Uint32(body))
	case overlay.Reset, overlay.Down, overlay.Broken:
		s.drop(c)
	}
}

// accept connects a simulated connection to the server, or refuses it.
func (s *Server) accept(id, port uint64) {
	if port == uint64(s.kind.Port) {
		if socket, err := s.dial(); err == nil {
			s.conns = append(s.conns, &conn{id: id, socket: socket, number: s.dialed, keepAlive: s.keepAlive})
			s.send(overlay.Open, id, nil)
			s.send(overlay.SetKeepAlive, id, s.keepAlive.encode())
			return
		}
	}
	s.send(overlay.HangUp, id, nil)
}

// encode returns the form that overlay.ParseKeepAlive reads.
func (k keepAlive) encode() []byte {
	b, _ := binary.Append(nil, binary.LittleEndian, k) // Its size is fixed.
	return b
}

// forwardKeepAlives tells the simulator of the keep-alive options that the server has changed.
func (s *Server) forwardKeepAlives() {
	changed := s.shared.takeKeepAlives()
	for _, c := range s.conns {
		if k, ok := changed[c.number]; ok && k != c.keepAlive {
			c.keepAlive = k
			s.send(overlay.SetKeepAlive, c.id, k.encode())
		}
	}
}

func (s *Server) drop(c *conn) {
	c.socket.close()
	s.conns = slices.DeleteFunc(s.conns, func(other *conn) bool { return other == c })
}

// relay moves data in both directions until the server is blocked and nothing more can be moved. It reads only while
// the server is blocked, so an answer is not cut into pieces that depend on the server's speed.
func (s *Server) relay(ctx context.Context) error {
	for {
		if err := s.runUntilBlocked(ctx); err != nil {
			return err
		}
		s.forwardKeepAlives()
		answered := forward(s.conns, s.forwardAnswers)
		if asked := forward(s.conns, s.forwardRequests); !answered && !asked || s.HasHalted() {
			return nil
		}
	}
}

// forward calls move for each connection, which move may drop. It reports whether anything was moved.
func forward(conns []*conn, move func(*conn) bool) (moved bool) {
	for _, c := range slices.Clone(conns) {
		moved = move(c) || moved
	}
	return moved
}

// forwardRequests writes as much of the client's data to the server as its socket has room for, and reports whether it
// passed anything on. What the socket takes goes back to the client as flow-control credit, in batches of half a
// window. After the last data it passes on that the client has closed its side.
func (s *Server) forwardRequests(c *conn) bool {
	n := c.socket.write(c.toServer)
	c.toServer, c.owed = c.toServer[n:], c.owed+n
	if c.owed >= window/2 {
		s.send(overlay.Credit, c.id, binary.LittleEndian.AppendUint32(nil, uint32(c.owed)))
		c.owed = 0
	}
	if c.finPending && len(c.toServer) == 0 {
		c.finPending = false
		c.socket.closeWrite()
		return true
	}
	return n > 0
}

// forwardAnswers sends the client what the server has written, as far as the flow-control window allows, and reports
// whether there was any data. If the server has closed the connection, it tells the client and drops the connection.
func (s *Server) forwardAnswers(c *conn) bool {
	if c.inFlight >= window || s.HasHalted() {
		return false
	}
	data, closed := c.socket.read(window - c.inFlight)
	if len(data) > 0 && c.awaitsAnswer && s.shared.haltOnCommit != 0 && !s.kind.HasSessions {
		s.shared.halted = 1
		return false
	}
	if len(data) > 0 {
		s.send(overlay.Data, c.id, data)
		c.inFlight += len(data) + recordCost // each record also takes a fixed part of the window
		c.awaitsAnswer = false
	}
	if closed {
		s.send(overlay.HangUp, c.id, nil)
		s.drop(c)
	}
	return len(data) > 0
}
