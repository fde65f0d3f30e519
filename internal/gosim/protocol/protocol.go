// Package protocol decodes the traffic of a connection into short lines for people. It knows HTTP/1, HTTP/2, gRPC,
// Postgres and Redis, and tells them apart by the first bytes. It masks credentials; see package redact.
//
// A new protocol needs a file in this package, a row in protocols, a conversation in protocol_test.go, and a row in
// docs/traces.md.
package protocol

import (
	"bufio"
	"bytes"
	"io"
	"iter"
)

// A Side is an end of a connection.
type Side int

// The sides of a connection.
const (
	Client Side = iota // the end that has dialled
	Server
)

// A Piece is a unit of a protocol, such as the head of a request, a frame, or some of a body.
type Piece struct {
	// End is where the piece ends in the data that was fed. It begins where the previous one has ended.
	End  int
	Text string // printable, and perhaps empty
	// Exchange is the same for the pieces of a request and of its response, and 0 for those that belong to none.
	Exchange int
	Noise    bool // it only keeps the connection going
	Secret   bool // its bytes contain credentials

	size   int    // of the body that it carries
	sample []byte // the beginning of that
}

// Raw returns a piece for bytes of an unknown protocol.
func Raw(data []byte) Piece { return body(0, data) }

// body returns a piece for some bytes of a body.
func body(exchange int, data []byte) Piece {
	return Piece{Exchange: exchange, size: len(data), sample: bytes.Clone(data[:min(len(data), sampleSize+1)])}
}

// maxUnit is the size, in bytes, of the largest head, frame or message that is decoded. It bounds a decoder's memory.
const maxUnit = 1 << 20

// A Conn decodes both directions of one connection, from their first bytes. The zero value is ready to use, and Close
// must be called for both sides.
type Conn struct {
	name    string
	decode  func(*stream) // of the server's side; nil until the client has shown its protocol
	streams [2]stream

	requests []pendingRequest // HTTP/1: those without a response
	unpaired bool             // Redis: replies no longer answer commands one by one
}

// Protocol returns the name of the protocol, or "" while it is not known.
func (c *Conn) Protocol() string { return c.name }

// IsDecoding reports whether the bytes that a side has sent so far make sense.
func (c *Conn) IsDecoding(from Side) bool { return !c.streams[from].closed }

// Feed takes the next bytes that a side has sent, and returns the pieces that end in them. They are valid until the
// next call. Bytes that cannot be decoded yield no pieces, and neither does anything after them.
func (c *Conn) Feed(from Side, data []byte) []Piece {
	s := &c.streams[from]
	if s.closed || len(data) == 0 {
		return nil
	}
	if s.resume == nil {
		s.conn, s.side = c, from
		s.in = bufio.NewReader(s)
		s.resume, s.stop = iter.Pull(s.run)
	}
	s.data, s.fed, s.pieces = data, len(data), s.pieces[:0]
	if _, waits := s.resume(); !waits {
		c.Close(from)
	}
	s.data = nil
	return s.pieces
}

// Close releases the decoder of a side, which then yields no more pieces.
func (c *Conn) Close(from Side) {
	s := &c.streams[from]
	if s.stop != nil {
		s.stop()
	}
	s.closed, s.in, s.resume, s.stop = true, nil, nil, nil
}

// A stream is one direction of a connection. The libraries that parse protocols pull their input, so its decoder is a
// coroutine, which is suspended whenever it has read all that was fed.
type stream struct {
	conn   *Conn
	side   Side
	in     *bufio.Reader // what the decoder reads
	data   []byte        // what has been fed and not yet read
	fed    int           // the size of what was fed last
	pieces []Piece
	closed bool

	yield  func(struct{}) bool
	resume func() (struct{}, bool)
	stop   func()
}

// run decodes the stream until it ends or makes no sense.
func (s *stream) run(yield func(struct{}) bool) {
	defer func() { _ = recover() }() // Parsers that trust their peer may panic on garbage, which must not end a run.
	s.yield = yield
	switch c := s.conn; {
	case s.side == Server && c.decode != nil:
		c.decode(s)
	case s.side == Server:
		// Only in HTTP/2 may the server speak first.
		if s.beginsWith(settingsPattern) {
			decodeHTTP2(s)
		}
	default:
		for _, p := range protocols {
			if p.detect(s) {
				c.name, c.decode = p.name, p.decode
				p.decode(s)
				return
			}
		}
	}
}

var protocols = []struct {
	name   string
	detect func(*stream) bool
	decode func(*stream)
}{
	{HTTP2, isHTTP2, decodeHTTP2},
	{"HTTP/1", isHTTP1, decodeHTTP1},
	{"Postgres", isPostgres, decodePostgres},
	{"Redis", isRedis, decodeRedis},
}

// Read implements io.Reader for s.in.
func (s *stream) Read(p []byte) (int, error) {
	for len(s.data) == 0 {
		if !s.yield(struct{}{}) {
			return 0, io.ErrClosedPipe
		}
	}
	n := copy(p, s.data)
	s.data = s.data[n:]
	return n, nil
}

// emit reports a piece that ends with the byte that the decoder has read last.
func (s *stream) emit(p Piece) {
	p.End = max(0, s.fed-len(s.data)-s.in.Buffered())
	p.Text = printable(p.Text)
	s.pieces = append(s.pieces, p)
}

// beginsWith reports whether the unread bytes match a pattern, in which "?" is any byte. It waits for no more bytes
// than it needs to tell.
func (s *stream) beginsWith(pattern string) bool {
	for i := range len(pattern) {
		b, err := s.in.Peek(i + 1)
		if err != nil || pattern[i] != '?' && pattern[i] != b[i] {
			return false
		}
	}
	return true
}

// readAtMost reads size bytes, and returns the first limit of them.
func (s *stream) readAtMost(size, limit int) ([]byte, error) {
	kept := make([]byte, min(size, limit))
	if _, err := io.ReadFull(s.in, kept); err != nil {
		return nil, err
	}
	_, err := s.in.Discard(size - len(kept))
	return kept, err
}
