package page_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// chromium is a browser without a window. The test speaks the DevTools protocol with it over a pipe: JSON messages that
// end with a zero byte.
type chromium struct {
	t       *testing.T
	to      *os.File
	from    *bufio.Reader
	session string
	serial  int
	faults  []string // errors on the console, and requests
}

// message is an answer or an event.
type message struct {
	ID     int             `json:"id"`
	Method string          `json:"method"`
	Params json.RawMessage `json:"params"`
	Result json.RawMessage `json:"result"`
	Error  *struct{ Message string }
}

// start starts a browser. It skips the test if the machine has none, and in a plain go test.
func start(t *testing.T) *chromium {
	t.Helper()
	longtest.BeforeMerge(t, "a browser takes long")
	program := ""
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "chrome"} {
		if path, err := exec.LookPath(name); err == nil && program == "" {
			program = path
		}
	}
	if program == "" {
		t.Skip("skipped: there is no Chromium on this machine, and this test drives one")
	}
	args := []string{"--headless", "--remote-debugging-pipe", "--disable-gpu", "--disable-quic", "--no-first-run",
		"--disable-background-networking", "--disable-component-update", "--disable-sync", "--user-data-dir=" + t.TempDir()}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox")
	}
	read, to, err := os.Pipe()
	from, write, err2 := os.Pipe()
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, args...)
	cmd.ExtraFiles = []*os.File{read, write}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	_, _ = read.Close(), write.Close()
	c := &chromium{t: t, to: to, from: bufio.NewReader(from)}
	t.Cleanup(func() {
		c.call("Browser.close", nil, nil)
		_ = cmd.Wait()
		_, _ = to.Close(), from.Close()
	})
	return c
}

// open opens a file in a new tab.
func (c *chromium) open(file string) {
	c.t.Helper()
	c.session, c.faults = "", nil
	var target struct{ TargetID string }
	c.call("Target.createTarget", map[string]any{"url": "about:blank"}, &target)
	var attached struct{ SessionID string }
	c.call("Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}, &attached)
	c.session = attached.SessionID
	for _, domain := range []string{"Runtime", "Log", "Network", "Page"} {
		c.call(domain+".enable", nil, nil)
	}
	path, err := filepath.Abs(file)
	if err != nil {
		c.t.Fatal(err)
	}
	c.call("Page.navigate", map[string]any{"url": "file://" + path}, nil)
}

// call asks the browser for something and waits for the answer.
func (c *chromium) call(method string, params, result any) {
	c.t.Helper()
	c.serial++
	request := map[string]any{"id": c.serial, "method": method}
	if params != nil {
		request["params"] = params
	}
	if c.session != "" && !strings.HasPrefix(method, "Browser.") {
		request["sessionId"] = c.session
	}
	text, err := json.Marshal(request)
	if err == nil {
		_, err = c.to.Write(append(text, 0))
	}
	for err == nil {
		var line []byte
		if line, err = c.from.ReadBytes(0); err != nil {
			break
		}
		var m message
		if err = json.Unmarshal(line[:len(line)-1], &m); err != nil {
			break
		}
		c.event(&m)
		if m.Method == "Runtime.exceptionThrown" { // What the test waits for may never come.
			c.t.Fatalf("a script has failed: %s", m.Params)
		}
		if m.ID != c.serial {
			continue
		}
		if m.Error != nil {
			err = errors.New(m.Error.Message)
		} else if result != nil {
			err = json.Unmarshal(m.Result, result)
		}
		break
	}
	if err != nil {
		c.t.Fatalf("%s: %v", method, err)
	}
}

// event notes what a page must not do: write to the console, fail, ask for anything but itself.
func (c *chromium) event(m *message) {
	switch m.Method {
	case "Runtime.consoleAPICalled", "Log.entryAdded":
		c.faults = append(c.faults, fmt.Sprintf("%s: %s", m.Method, m.Params))
	case "Network.requestWillBeSent":
		var p struct{ Request struct{ URL string } }
		if err := json.Unmarshal(m.Params, &p); err != nil || !strings.HasPrefix(p.Request.URL, "file:") &&
			!strings.HasPrefix(p.Request.URL, "data:") {
			c.faults = append(c.faults, "request: "+p.Request.URL)
		}
	}
}

// eval returns the value of a JavaScript expression as text. It waits for promises.
func (c *chromium) eval(expression string) string {
	c.t.Helper()
	var r struct {
		Result           struct{ Value any }
		ExceptionDetails *struct{ Exception struct{ Description string } }
	}
	c.call("Runtime.evaluate", map[string]any{"expression": expression, "returnByValue": true, "awaitPromise": true,
		"userGesture": true}, &r)
	if r.ExceptionDetails != nil {
		c.t.Fatalf("%s: %s", expression, r.ExceptionDetails.Exception.Description)
	}
	return fmt.Sprint(r.Result.Value)
}

// wait waits until an expression is true.
func (c *chromium) wait(expression string) {
	c.t.Helper()
	defer func() {
		if c.t.Failed() {
			c.t.Log(c.faults)
		}
	}()
	c.eval(`new Promise((done, fail) => {
		const end = performance.now() + 120000;
		const look = () => (` + expression + `) ? done(true)
			: performance.now() > end ? fail(new Error("this never became true")) : setTimeout(look, 20);
		look();
	})`)
}

// key presses a key, such as + or ArrowLeft.
func (c *chromium) key(key string) {
	c.t.Helper()
	press := map[string]any{"type": "keyDown", "key": key}
	if len(key) == 1 {
		press["text"] = key
	}
	c.call("Input.dispatchKeyEvent", press, nil)
	c.call("Input.dispatchKeyEvent", map[string]any{"type": "keyUp", "key": key}, nil)
}

// click clicks into the middle of an element.
func (c *chromium) click(selector string) {
	c.t.Helper()
	var at struct{ X, Y float64 }
	text := c.eval(`(() => { const e = document.querySelector(` + fmt.Sprintf("%q", selector) + `); e.scrollIntoView();
		const r = e.getBoundingClientRect(); return JSON.stringify({ x: r.x + r.width / 2, y: r.y + r.height / 2 }) })()`)
	if err := json.Unmarshal([]byte(text), &at); err != nil {
		c.t.Fatal(err)
	}
	for _, kind := range []string{"mousePressed", "mouseReleased"} {
		c.call("Input.dispatchMouseEvent", map[string]any{"type": kind, "x": at.X, "y": at.Y, "button": "left",
			"clickCount": 1}, nil)
	}
}
