package portable

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestCorrectLock(t *testing.T) {
	var mu sync.Mutex
	n := 0
	twice(func() {
		mu.Lock()
		defer mu.Unlock()
		n++
	})
	if n != 2 {
		t.Error("an update is lost")
	}
}

// It would exceed its timeout in real time.
func TestCorrectSleep(t *testing.T) {
	start := time.Now()
	time.Sleep(5 * time.Minute)
	if took := time.Since(start); took < 5*time.Minute {
		t.Errorf("it slept for %s", took)
	}
}

func TestCorrectTLS(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "hi") }))
	defer server.Close()
	response, err := server.Client().Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if body, err := io.ReadAll(response.Body); string(body) != "hi" {
		t.Errorf("%q, %v", body, err)
	}
}

// The reader must not keep the writer from running, nor the writer the reader once the pipe has its usual fill.
func TestCorrectPipe(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	text := strings.Repeat("x", 200_000)
	go func() {
		defer w.Close()
		io.WriteString(w, text)
	}()
	if read, err := io.ReadAll(r); string(read) != text {
		t.Errorf("read %d bytes: %v", len(read), err)
	}
}

// The simulation answers each of these at once. A real resolver without a network would give another error.
func TestCorrectLookups(t *testing.T) {
	if os.Getenv("GYRE_HOST") == "" { // gyre test also runs each test as go test would, with the real resolver.
		t.Skip("it needs the simulated network")
	}
	const name = "service.invalid"
	_, host := net.LookupHost(name)
	_, reverse := net.LookupAddr("192.0.2.1")
	_, mx := net.LookupMX(name)
	_, ns := net.LookupNS(name)
	_, txt := net.LookupTXT(name)
	_, _, srv := net.LookupSRV("", "", name)
	for i, err := range []error{host, reverse, mx, ns, txt, srv} {
		if dns, ok := errors.AsType[*net.DNSError](err); !ok || !dns.IsNotFound {
			t.Errorf("lookup %d: %v", i, err)
		}
	}
	if _, err := net.LookupCNAME(name); err == nil {
		t.Error("the name has a CNAME")
	}
}

func TestChildProcess(t *testing.T) {
	if out, err := exec.Command(os.Args[0], "-test.list", "Child").Output(); len(out) == 0 {
		t.Fatal(err)
	}
}
