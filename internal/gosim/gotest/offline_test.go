package gotest

import (
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// The sandbox's loopback interface stands for the real network, which the tests try to reach in every way.
func TestOfflineTestsReachNoNetwork(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	service, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer service.Close()
	source, err := os.ReadFile("testdata/offline/offline_test.go")
	if err != nil {
		t.Fatal(err)
	}
	fakebin.EnterModule(t, "offline", map[string]string{"offline_test.go": string(source)})
	t.Setenv("SERVICE_PORT", strconv.Itoa(service.Addr().(*net.TCPAddr).Port))
	t.Setenv("GYRE_OFFLINE", "1")

	results := map[string]string{}
	r, err := Run(t.Context(), &Config{
		Patterns: []string{"."}, First: 1, Count: 1, Workers: 2, Timeout: time.Minute,
		Found: func(f *investigate.Failure) { results[f.Name] = "fails: " + f.Messages() },
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range r.Passed {
		results[test.Name] = "passes"
	}
	for _, test := range r.Skipped {
		if test.Reason == triage.NeedsRealMachine {
			results[test.Name] = test.Detail
		}
	}
	for name, want := range map[string]string{
		"TestDial":              "needs the service 127.0.0.1:",
		"TestDialInBubble":      "needs a real socket (tcp 127.0.0.1:",
		"TestDialAfterBubble":   "needs a real socket (tcp 127.0.0.1:",
		"TestLookupAfterBubble": "needs a real socket (udp ",
		"TestSystemCall":        "needs sockets of the program's own system calls",
		"TestChild":             "needs the child process /bin/sh",
		"TestRealPID":           "needs real time (",
		"TestBroken":            "1+2 is not 4",
		"TestBrokenServer":      "1+2 is not 4",
		"TestOwnServer":         "passes",
	} {
		if !strings.Contains(results[name], want) {
			t.Errorf("%s: have %q, want %q", name, results[name], want)
		}
	}
	// A connection would be waiting by now, ahead of this one.
	last, err := net.Dial("tcp", service.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer last.Close()
	if first, err := service.Accept(); err != nil || first.RemoteAddr().String() != last.LocalAddr().String() {
		t.Errorf("a test has reached the service (%v)", err)
	}
}
