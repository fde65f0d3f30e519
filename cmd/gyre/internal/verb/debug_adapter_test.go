package verb_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"
)

// A debugClient plays the part of an editor in the Debug Adapter Protocol.
type debugClient struct {
	*testing.T
	conn     net.Conn
	messages *bufio.Reader
	sequence int
	events   []debugMessage  // received, but not yet awaited
	output   strings.Builder // of the program
}

type debugMessage struct {
	Type, Event string
	Success     bool
	Body        struct {
		Output      string
		ThreadID    int
		StackFrames []struct {
			Name string
			Line int
		}
	}
	text []byte
}

// startDebugAdapter starts a server, and connects to the address that it prints as the group of a pattern.
func startDebugAdapter(t *testing.T, server *exec.Cmd, pattern string) *debugClient {
	t.Helper()
	out, err := server.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	server.Stderr = server.Stdout
	server.Env = append(server.Environ(), "XDG_CONFIG_HOME="+t.TempDir()) // Delve writes its configuration there
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Signal(os.Interrupt) // it may have ended
		_ = server.Wait()
	})
	var said string
	for lines := bufio.NewScanner(out); lines.Scan(); said += lines.Text() + "\n" {
		m := regexp.MustCompile(pattern).FindStringSubmatch(lines.Text())
		if m == nil {
			continue
		}
		go func() { _, _ = io.Copy(io.Discard, out) }()
		conn, err := net.Dial("tcp", m[1])
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		_ = conn.SetDeadline(time.Now().Add(20 * time.Minute)) // a launch may compile the standard library
		c := &debugClient{T: t, conn: conn, messages: bufio.NewReader(conn)}
		c.request("initialize", map[string]any{
			"adapterID": "go", "pathFormat": "path", "linesStartAt1": true, "columnsStartAt1": true,
		})
		return c
	}
	t.Fatalf("the server has ended:\n%s", said)
	return nil
}

// request sends a request and returns its response, which must be a success.
func (c *debugClient) request(command string, arguments map[string]any) debugMessage {
	c.Helper()
	c.sequence++
	text, _ := json.Marshal(map[string]any{
		"seq": c.sequence, "type": "request", "command": command, "arguments": arguments,
	})
	fmt.Fprintf(c.conn, "Content-Length: %d\r\n\r\n%s", len(text), text)
	for {
		switch m := c.receive(); {
		case m.Type == "event":
			c.events = append(c.events, m)
		case !m.Success:
			c.Fatalf("%s: %s\n%s", command, m.text, &c.output)
		default:
			return m
		}
	}
}

// await returns the next event of a kind.
func (c *debugClient) await(event string) debugMessage {
	c.Helper()
	for {
		if len(c.events) == 0 {
			c.events = append(c.events, c.receive())
		}
		m := c.events[0]
		c.events = c.events[1:]
		if m.Event == event {
			return m
		}
		if m.Event == "terminated" {
			c.Fatalf("the program has ended before the event %q:\n%s", event, &c.output)
		}
	}
}

// awaitStop waits until the program stops, and returns the innermost frame of the goroutine that has.
func (c *debugClient) awaitStop() (function string, line int) {
	c.Helper()
	stopped := c.await("stopped")
	top := c.request("stackTrace", map[string]any{"threadId": stopped.Body.ThreadID}).Body.StackFrames[0]
	return top.Name, top.Line
}

func (c *debugClient) receive() (m debugMessage) {
	c.Helper()
	var size int
	_, err := fmt.Fscanf(c.messages, "Content-Length: %d\r\n\r\n", &size)
	if err == nil {
		m.text = make([]byte, size)
		_, err = io.ReadFull(c.messages, m.text)
	}
	if err == nil {
		err = json.Unmarshal(m.text, &m)
	}
	if err != nil {
		c.Fatalf("%v\n%s", err, &c.output)
	}
	c.output.WriteString(m.Body.Output)
	return m
}
