package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// notesProject returns a built copy of the example, and a function that writes a scenario for it as s.txt.
func notesProject(t *testing.T) (p userProject, scenario func(variables, lines string)) {
	longtest.BeforeMerge(t, "it builds and runs programs")
	needSandbox(t)
	t.Parallel()
	p = userProject{t, t.TempDir()}
	check.Must(t, os.CopyFS(p.dir, os.DirFS("../../examples/notes")))
	p.gyre("build -ldflags=-w -o notes .", exitOK, "")
	return p, func(variables, lines string) {
		p.write("s.txt", "host svc every 2s runs "+variables+" ./notes\n"+
			"client c1,c2 sends requests.hurl to http://svc:8080\n"+lines+"\nsettle 1s\n")
	}
}

func TestFileOfRequestsIsAWorkload(t *testing.T) {
	p, scenario := notesProject(t)
	scenario("", "2500ms unplug svc for=1s")
	p.gyre("run s.txt --twice", exitOK, "all read back: 6 after a power loss")
	scenario("", "0s crash svc for=1s")
	p.gyre("run s.txt", exitOK, "POST /users 200: 1")
	scenario("", "0s crash svc for=1s\n1s cut svc->c1 for=1m")
	p.gyre("run s.txt", exitInconclusive, "the setup has failed")
	scenario("", "faults none\nrounds 1")
	p.gyre("fuzz s.txt --seeds 1..1", exitInconclusive, "no write was read back after a fault")
	scenario("", "backoff up to 5s\n2s wipe svc for=1s")
	p.gyre("run s.txt --no-explain", exitViolated, "violated the service recovers")

	scenario("BUG=sync", "faults none\nrounds 4\n2500ms unplug svc for=1s")
	p.gyre("fuzz s.txt --seeds 1..1 --failfast", exitViolated, "-> 200 OK requests.hurl:18")
	found, err := os.ReadFile(filepath.Join(p.dir, "s-found.txt"))
	check.Must(t, err)
	if !strings.Contains(string(found), "\nrounds 1\n") || !strings.Contains(string(found), "\nomit c2\n") {
		t.Errorf("the workload is not shrunk:\n%s", found)
	}
	p.gyre("replay s-found.txt --no-explain", exitViolated, "no write is lost: note [faults: unplug]")

	p.write("requests.hurl", "GET {{service}}/notes/a\nHTTP 200\n")
	p.gyre("run s.txt", exitBadUsage, `requests.hurl:1: GET /notes/a gets 401 "", but expects HTTP 200`)
}

func TestInterleavedHandlersRace(t *testing.T) {
	p, scenario := notesProject(t)
	scenario("", "interleave svc")
	p.gyre("run s.txt --twice", exitOK, "claims had one winner")
	scenario("BUG=race", "rounds 1")
	p.gyre("run s.txt", exitOK, "claims had one winner")
	scenario("BUG=race", "rounds 1\ninterleave svc")
	p.gyre("run s.txt", exitViolated, "on svc at main.go:")
}
