package protocol

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgproto3"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// A turn is what one side sends before the other goes on.
type turn struct {
	from Side
	data string
}

// decode feeds a conversation to a decoder, in writes whose sizes next returns. It returns a line for each run of
// pieces of one exchange, and the bytes of the pieces that are not secret.
func decode(turns []turn, next func() int) (lines []string, public string) {
	var c Conn
	defer c.Close(Client)
	defer c.Close(Server)
	var pending [2]string
	for _, t := range turns {
		var summary Summary
		exchange := 0
		flush := func() {
			if text := summary.String(); text != "" {
				lines = append(lines, fmt.Sprintf("%c%d %s", "><"[t.from], exchange, text))
			}
			summary = Summary{}
		}
		for data := t.data; data != ""; {
			size, done := min(len(data), next()), 0
			for _, p := range c.Feed(t.from, []byte(data[:size])) {
				if p.Exchange != exchange {
					flush()
				}
				summary.Add(p)
				if !p.Secret {
					public += pending[t.from] + data[done:p.End]
				}
				exchange, done, pending[t.from] = p.Exchange, p.End, ""
			}
			pending[t.from], data = pending[t.from]+data[done:size], data[size:]
		}
		flush()
	}
	return lines, public
}

func postgres(messages ...interface{ Encode([]byte) ([]byte, error) }) string {
	var b []byte
	for _, m := range messages {
		b, _ = m.Encode(b)
	}
	return string(b)
}

func command(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, w := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(w), w)
	}
	return text
}

// An h2Writer encodes the frames of one side, with one table of headers.
type h2Writer struct {
	out, block bytes.Buffer
	encoder    *hpack.Encoder
}

func (w *h2Writer) frame(write func(*http2.Framer) error) string {
	w.out.Reset()
	_ = write(http2.NewFramer(&w.out, nil))
	return w.out.String()
}

func (w *h2Writer) headers(stream uint32, ends bool, fields ...string) string {
	if w.encoder == nil {
		w.encoder = hpack.NewEncoder(&w.block)
	}
	w.block.Reset()
	for pair := range slices.Chunk(fields, 2) {
		_ = w.encoder.WriteField(hpack.HeaderField{Name: pair[0], Value: pair[1]})
	}
	first, rest := w.block.Bytes()[:1], w.block.Bytes()[1:]
	return w.frame(func(f *http2.Framer) error {
		_ = f.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: first, EndStream: ends})
		return f.WriteContinuation(stream, true, rest)
	})
}

func (w *h2Writer) data(stream uint32, data string) string {
	return w.frame(func(f *http2.Framer) error { return f.WriteData(stream, false, []byte(data)) })
}

const password = "hunter2"

type conversation struct {
	turns []turn
	want  []string
}

func httpConversations() map[string]conversation {
	var c, s h2Writer
	settings := c.frame(func(f *http2.Framer) error { return f.WriteSettings() })
	put := []string{":method", "PUT", ":scheme", "http", ":path", "/shelves/north"}
	const grpc = "application/grpc+proto"
	return map[string]conversation{
		"HTTP/1": {[]turn{
			{Client, "PUT /a?b=1 HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer " + password + "\r\nContent-Length: 2\r\n\r\n17" +
				"HEAD /b HTTP/1.1\r\nHost: h\r\n\r\n" +
				"POST /c HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n2\r\nyz\r\n0\r\nA: b\r\n\r\n"},
			{Server, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n" +
				"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n" +
				"HTTP/1.1 500 \x1b[2J\r\n\r\nuntil the end"},
		}, []string{
			`>1 PUT /a?b=1, 2 bytes "17"`, ">2 HEAD /b", `>3 POST /c, 3 bytes "xyz"`,
			"<1 100 Continue, 204 No Content", "<2 200 OK", `<3 500 \x1b[2J, 13 bytes "until the end"`,
		}},
		"credentials in HTTP/1": {[]turn{
			{Client, "GET /a?api_key=" + password + "&b=1 HTTP/1.1\r\nHost: h\r\nX-Api-Key: " + password + "\r\n\r\n"},
			{Server, "HTTP/1.1 200 OK\r\nX-Auth-Token: " + password + "\r\nContent-Length: 15\r\n\r\n" + `{"token":"abc"}`},
		}, []string{">1 GET /a?api_key=***&b=1", `<1 200 OK, 15 bytes "{\"token\":\"***\"}"`}},
		"an upgrade": {[]turn{
			{Client, "GET /ws HTTP/1.1\r\nHost: h\r\n\r\n"},
			{Server, "HTTP/1.1 101 Switching Protocols\r\n\r\n"},
			{Client, "GET /not-http HTTP/1.1\r\n\r\n"},
		}, []string{">1 GET /ws", "<1 101 Switching Protocols"}},
		"HTTP/2, whose server speaks first": {[]turn{
			{Server, settings},
			{Client, http2.ClientPreface + settings + c.headers(1, false, put...) + c.data(1, "1") + c.headers(3, true, put...)},
			{Server, s.headers(3, true, ":status", "507") + s.headers(1, true, ":status", "507")},
			{Client, c.headers(5, false, ":method", "POST", ":path", "/kv.KV/Put", "content-type", grpc) +
				c.data(5, "\x00\x00\x00\x00\x09\x0a\x01k\x10\x05\x1a\x02\x08\x01")},
			{Server, s.headers(5, false, ":status", "200", "content-type", grpc) +
				s.headers(5, true, "grpc-status", "5", "grpc-message", "no%20key%0a")},
		}, []string{
			"<0 SETTINGS", ">0 HTTP/2 preface, SETTINGS", `>1 PUT /shelves/north, 1 byte "1"`, ">3 PUT /shelves/north",
			"<3 507 Insufficient Storage", "<1 507 Insufficient Storage",
			`>5 gRPC /kv.KV/Put, {1:"k" 2:5 3:{1:1}}`, `<5 gRPC NotFound: no key\n`,
		}},
		"a line that looks like HTTP": {[]turn{{Client, "GET key\n"}, {Server, "HTTP/1.1 200 OK\r\n\r\n"}}, nil},
	}
}

func databaseConversations() map[string]conversation {
	ready := &pgproto3.ReadyForQuery{TxStatus: 'I'}
	startup := &pgproto3.StartupMessage{ProtocolVersion: 3 << 16, Parameters: map[string]string{"user": "u"}}
	bind := &pgproto3.Bind{PreparedStatement: "s", Parameters: [][]byte{[]byte("a"), nil, {0, 0, 0, 9}, {0x40, 1, 2, 3}}}
	return map[string]conversation{
		"Postgres": {[]turn{
			{Client, postgres(&pgproto3.SSLRequest{})}, {Server, "N"},
			{Client, postgres(startup)}, {Server, postgres(&pgproto3.AuthenticationCleartextPassword{})},
			{Client, postgres(&pgproto3.PasswordMessage{Password: password})},
			{Server, postgres(&pgproto3.AuthenticationOk{}, ready)},
			{Client, postgres(&pgproto3.Parse{Name: "s", Query: "SELECT\n  $1"}, &pgproto3.Sync{},
				bind, &pgproto3.Execute{}, &pgproto3.Sync{}, &pgproto3.Query{String: "BAD"})},
			{Server, postgres(&pgproto3.ParameterDescription{}, ready, &pgproto3.NotificationResponse{Channel: "c"},
				&pgproto3.DataRow{Values: [][]byte{[]byte("x")}}, &pgproto3.CommandComplete{CommandTag: []byte("SELECT 1")}, ready,
				&pgproto3.ErrorResponse{Severity: "ERROR", Code: "42601", Message: "syntax"}, ready)},
		}, []string{
			">0 encryption requested", "<0 encryption declined", ">1 startup u", "<1 authentication", ">1 password",
			"<1 authenticated", ">2 prepare SELECT $1", `>3 SELECT $1 ["a" NULL 9 0x40010203]`, ">4 BAD",
			"<2 prepared", `<0 notification c ""`, `<3 row "x", SELECT 1`, "<4 ERROR 42601: syntax",
		}},
		"Redis": {[]turn{
			{Client, command("hello", "3", "auth", "u", password) + command("AUTH", password) + command("SET", "k", "a b\r\n") +
				command("MGET", "1", "2", "3", "4", "5", "6", "7")},
			{Server, "%1\r\n+proto\r\n:3\r\n-ERR no\r\n>1\r\n+pushed\r\n|1\r\n+a\r\n+b\r\n+OK\r\n*3\r\n_\r\n$-1\r\n*1\r\n#t\r\n"},
			{Client, command("SUBSCRIBE", "c")}, {Server, command("message", "c", "x")},
		}, []string{
			">1 hello 3 ...", ">2 AUTH ...", `>3 SET k "a b\r\n"`, ">4 MGET 1 2 3 4 5 and 2 more",
			"<1 [proto 3]", "<2 error ERR no", "<0 [pushed]", "<3 OK", "<4 [(nil) (nil) [true]]",
			">0 SUBSCRIBE c", "<0 [message c x]",
		}},
	}
}

func eachConversation(t *testing.T, test func(*testing.T, conversation)) {
	for _, all := range []map[string]conversation{httpConversations(), databaseConversations()} {
		for name, c := range all {
			t.Run(name, func(t *testing.T) { test(t, c) })
		}
	}
}

func TestCompressedHeadersWithACredentialAreSecret(t *testing.T) {
	for want, paths := range map[bool][][]string{
		true:  {{"/a?token=abc"}, {"/a", "x-api-key", "abc"}, {"/a", "referer", "http://u:p@h/"}},
		false: {{"/a", "accept", "*/*"}},
	} {
		for _, fields := range paths {
			var c Conn
			head := new(h2Writer).headers(1, true, append([]string{":method", "GET", ":path"}, fields...)...)
			pieces := c.Feed(Client, []byte(http2.ClientPreface+head))
			if got := pieces[len(pieces)-1]; got.Secret != want || strings.Contains(got.Text, "abc") {
				t.Errorf("%q: got %+v, want secret %t", fields, got, want)
			}
			c.Close(Client)
		}
	}
}

func TestConversationsReadTheSameHoweverTheyAreSplit(t *testing.T) {
	eachConversation(t, func(t *testing.T, c conversation) {
		random := rand.New(rand.NewPCG(1, 1))
		for _, limit := range []int{1 << 30, 1, 2, 3, 7, 30, 100} {
			got, public := decode(c.turns, func() int { return 1 + random.IntN(limit) })
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Fatalf("in writes of up to %d bytes: -want +got\n%s", limit, diff)
			}
			if strings.Contains(public, password) {
				t.Fatalf("in writes of up to %d bytes, the password is not marked as a secret", limit)
			}
		}
	})
}

func TestDamagedConversationsYieldOnlyShortPrintableLines(t *testing.T) {
	before := runtime.NumGoroutine()
	eachConversation(t, func(t *testing.T, c conversation) {
		random := rand.New(rand.NewPCG(2, 2))
		for range 200 {
			turns := slices.Clone(c.turns)
			for range 1 + random.IntN(3) {
				i := random.IntN(len(turns))
				data := []byte(turns[i].data)
				data[random.IntN(len(data))] = byte(random.Uint32())
				turns[i].data = string(data)
			}
			lines, _ := decode(turns, func() int { return 1 + random.IntN(200) })
			for _, line := range lines {
				if len(line) > 2*maxItems*maxText || strings.ContainsFunc(line, unicode.IsControl) {
					t.Fatalf("%#v yields %q", turns, line)
				}
			}
		}
	})
	if after := runtime.NumGoroutine(); after > before+1 { // The last subtest may not have exited yet.
		t.Errorf("%d decoders are left", after-before)
	}
}

func TestHugeMessagesTakeLittleMemory(t *testing.T) {
	const size = 32 << 20
	startup := postgres(&pgproto3.StartupMessage{ProtocolVersion: 3 << 16, Parameters: map[string]string{"user": "u"}})
	for _, c := range []struct{ head, tail, want string }{
		{fmt.Sprintf("PUT / HTTP/1.1\r\nContent-Length: %d\r\n\r\n", size), "GET /next HTTP/1.1\r\n\r\n", "GET /next"},
		{fmt.Sprintf("*1\r\n$%d\r\n", size), "\r\n" + command("PING"), "PING"},
		{startup + "Q\x02\x00\x00\x04", postgres(&pgproto3.Query{String: "COMMIT"}), "COMMIT"},
		{"PUT / HTTP/1.1\r\nEndless: ", "\r\n\r\n", ""},
	} {
		var conn Conn
		var before, after runtime.MemStats
		chunk := bytes.Repeat([]byte("x"), 1<<16)
		runtime.GC()
		runtime.ReadMemStats(&before)
		conn.Feed(Client, []byte(c.head))
		for range size / len(chunk) {
			conn.Feed(Client, chunk)
		}
		runtime.GC()
		runtime.ReadMemStats(&after)
		got := ""
		for _, p := range conn.Feed(Client, []byte(c.tail)) {
			got = p.Text
		}
		if held := int64(after.HeapAlloc - before.HeapAlloc); got != c.want || held > 4*maxUnit {
			t.Errorf("after %q it holds %d bytes and reads %q, want %q", c.head, held, got, c.want)
		}
		conn.Close(Client)
	}
}

func TestSummaryKeepsTheFirstPiecesAndTheLast(t *testing.T) {
	var s Summary
	for i := range 10 {
		s.Add(Piece{Text: fmt.Sprint(i)})
	}
	s.Add(Raw([]byte("\x00\x01\x02")))
	if got, want := s.String(), "0, 1, 2, 3, 4, 4 more, 9, 3 bytes"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
