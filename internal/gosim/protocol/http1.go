package protocol

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httputil"
	"regexp"
	"slices"

	"gyre/internal/redact"
)

// A pendingRequest is what the decoder of a response needs to know about its request.
type pendingRequest struct {
	method   string
	exchange int
}

// maxPending is the number of requests that may await their responses.
const maxPending = 1 << 12

var (
	requestLine       = regexp.MustCompile(`^[A-Z-]+ \S+ HTTP/1\.\d\r?\n$`)
	requestLinePrefix = regexp.MustCompile(`^[A-Z-]+( (\S+( (H|HT|HTT|HTTP|HTTP/|HTTP/1|HTTP/1\.|HTTP/1\.\d\r?)?)?)?)?$`)
)

// isHTTP1 reports whether the stream begins with a request line. Many ad hoc protocols begin with GET too, so it looks
// at the whole line, or at as much as the buffer holds.
func isHTTP1(s *stream) bool {
	for n := 1; ; n++ {
		if _, err := s.in.Peek(n); err != nil {
			return n > s.in.Size()
		}
		n = s.in.Buffered()
		line, _ := s.in.Peek(n)
		if end := bytes.IndexByte(line, '\n'); end >= 0 {
			return requestLine.Match(line[:end+1])
		}
		if !requestLinePrefix.Match(line) {
			return false
		}
	}
}

func decodeHTTP1(s *stream) {
	for n := 1; ; n++ {
		head, err := s.readHead()
		if err != nil || s.side == Client && !s.decodeRequest(head, n) || s.side == Server && !s.decodeResponse(head) {
			return
		}
	}
}

// readHead reads lines up to an empty one. Package http gets only those, because it sets no limit on their size.
func (s *stream) readHead() (head []byte, err error) {
	for len(head) < maxUnit {
		line, err := s.in.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return nil, err
		}
		beginsLine := len(head) == 0 || head[len(head)-1] == '\n'
		head = append(head, line...)
		if beginsLine && (string(line) == "\r\n" || string(line) == "\n") {
			return head, nil
		}
	}
	return nil, bufio.ErrTooLong
}

// decodeRequest decodes the request with the given head, and reports whether another may follow.
func (s *stream) decodeRequest(head []byte, exchange int) bool {
	r, err := http.ReadRequest(bufio.NewReaderSize(bytes.NewReader(head), len(head)))
	if err != nil || len(s.conn.requests) == maxPending {
		return false
	}
	s.conn.requests = append(s.conn.requests, pendingRequest{r.Method, exchange})
	s.emit(Piece{Text: r.Method + " " + r.RequestURI, Exchange: exchange, Secret: hasSecretHeader(r.Header)})
	return s.decodeBody(exchange, r.ContentLength, r.TransferEncoding)
}

// decodeResponse decodes the response with the given head, and reports whether another may follow.
func (s *stream) decodeResponse(head []byte) bool {
	c, request := s.conn, pendingRequest{method: http.MethodGet}
	if len(c.requests) > 0 { // A server may also complain without being asked.
		request = c.requests[0]
	}
	lines := bufio.NewReaderSize(bytes.NewReader(head), len(head))
	r, err := http.ReadResponse(lines, &http.Request{Method: request.method})
	if err != nil {
		return false
	}
	s.emit(Piece{Text: r.Status, Exchange: request.exchange, Secret: hasSecretHeader(r.Header)})
	switch {
	case r.StatusCode == http.StatusSwitchingProtocols, request.method == http.MethodConnect && r.StatusCode/100 == 2:
		c.Close(Client) // What follows is another protocol.
		c.name = ""
		return false
	case r.StatusCode < http.StatusOK: // The final response is still to come.
		return true
	}
	c.requests = c.requests[min(1, len(c.requests)):]
	return r.Body == http.NoBody || s.decodeBody(request.exchange, r.ContentLength, r.TransferEncoding)
}

func hasSecretHeader(h http.Header) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(h)), redact.IsSecretName)
}

// decodeBody reports a body as it passes, and whether it has ended. A negative length means the rest of the stream.
func (s *stream) decodeBody(exchange int, length int64, encodings []string) bool {
	var r io.Reader = s.in
	chunked := slices.Contains(encodings, "chunked")
	switch {
	case chunked:
		r = httputil.NewChunkedReader(s.in)
	case length == 0:
		return true
	case length > 0:
		r = io.LimitReader(s.in, length)
	}
	// The reader of chunks returns only when the buffer is full or a chunk has ended, so the buffer is small.
	for buffer := make([]byte, 512); ; {
		n, err := r.Read(buffer)
		if n > 0 {
			s.emit(body(exchange, buffer[:n]))
		}
		if err == io.EOF {
			break
		} else if err != nil {
			return false
		}
	}
	if chunked {
		if _, err := s.readHead(); err != nil { // the trailer
			return false
		}
		s.emit(Piece{Exchange: exchange})
	}
	return true
}
