package programs_test

import (
	"os"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
)

// pickyService keeps notes in files. It answers STATUS to the METHODS for the notes that OF names: those of an earlier
// process, those that are two seconds old, or all from its third second on.
const pickyService = `package main

import (
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

func main() {
	began := time.Now()
	status, _ := strconv.Atoi(os.Getenv("STATUS"))
	panic(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := "." + r.URL.Path
		data, err := os.ReadFile(name)
		stamp, text, _ := strings.Cut(string(data), " ")
		written, _ := time.Parse(time.RFC3339Nano, stamp)
		refuses := map[string]bool{
			"earlier": written.Before(began), "old": time.Since(written) > 2*time.Second, "all": time.Since(began) > 3*time.Second,
		}
		switch {
		case err != nil && r.Method != "POST":
			w.WriteHeader(http.StatusNotFound)
		case r.Method == "GET":
			w.Write([]byte(text))
		case refuses[os.Getenv("OF")] && strings.Contains(os.Getenv("METHODS"), r.Method):
			w.WriteHeader(status)
		case r.Method == "DELETE":
			os.Remove(name)
		default:
			os.WriteFile(name, []byte(time.Now().Format(time.RFC3339Nano)+" "+r.FormValue("text")), 0o666)
		}
	})))
}
`

func TestRefusalsNeverHoldSilently(t *testing.T) {
	p, scenario := notesProject(t)
	requests, err := os.ReadFile("testdata/mirror/requests.hurl")
	check.Must(t, err)
	p.write("main.go", pickyService)
	p.write("requests.hurl", string(requests))
	p.gyre("build -ldflags=-w -o notes .", command.ExitOK, "")
	const crash, calm, promise = "5500ms crash svc for=1s\n", "6s heal\n", "quota none\n"
	for _, c := range []struct {
		variables, lines string
		code             int
		want             string
	}{
		{"OF=earlier METHODS=PUT STATUS=500", crash, command.ExitViolated, "PUT /{unique} of an old object gets 500"},
		{"OF=earlier METHODS=DELETE STATUS=409", crash, command.ExitViolated, "of an old object gets 409"},
		{"OF=earlier METHODS=PUT STATUS=500", crash + "client-model 4", command.ExitOK, "500:"},
		{"OF=old METHODS=DELETE STATUS=500", calm, command.ExitViolated, "of an old object gets 500"},
		{"OF=old METHODS=PUT,DELETE STATUS=409", crash + promise, command.ExitOK, "; not checked: changes of old objects"},
		{"OF=all METHODS=POST STATUS=409", calm, command.ExitOK, "; not checked: recovery of writes"},
		{"OF=all METHODS=POST STATUS=409", calm + promise, command.ExitViolated, "POST /{unique} gets 409"},
	} {
		scenario(c.variables, c.lines)
		p.gyre("run s.txt --no-explain", c.code, c.want)
	}
	scenario("OF=earlier METHODS=PUT STATUS=500", crash+"backoff up to 5s")
	if out := p.gyre("run s.txt", command.ExitViolated, "500 Internal"); strings.Contains(out, "404 Not") {
		t.Errorf("the explanation has the update of a deleted note:\n%s", out)
	}
	scenario("", crash)
	if out := p.gyre("run s.txt", command.ExitOK, ""); strings.Contains(out, "not checked") {
		t.Errorf("a correct service:\n%s", out)
	}
}

func TestDraftThatDoesNotFitIsNoViolation(t *testing.T) {
	p, scenario := notesProject(t)
	requests, err := os.ReadFile("testdata/mirror/requests.hurl")
	check.Must(t, err)
	p.write("main.go", pickyService)
	p.gyre("build -ldflags=-w -o notes .", command.ExitOK, "")
	const read, crash = "# gyre: read note", "5500ms crash svc for=1s\nbackoff up to 5s"
	const wrongRead = read + " absent=422\n# TODO: check this."
	for _, c := range []struct {
		read, variables string
		code            int
		want            string
	}{
		{wrongRead, "", command.ExitInconclusive, "a draft which does not fit"},
		{wrongRead, "OF=all METHODS=POST STATUS=500", command.ExitViolated, "POST /{unique} gets 500"},
		{read + "\n# TODO: check this.", "OF=earlier METHODS=PUT STATUS=500", command.ExitViolated, "gets 500"},
	} {
		p.write("requests.hurl", strings.Replace(string(requests), read, c.read, 1))
		scenario(c.variables, crash)
		p.gyre("run s.txt --no-explain", c.code, c.want)
	}
}

// Only n1 takes writes, so the mirror never fails over.
func TestProgressNeedsAnAcknowledgedWrite(t *testing.T) {
	p, scenario := mirrorProject(t)
	const outage, promise = "2500ms pause n1 for=35s\n", "expect progress within 30s while 2 of n1..n3\n"
	for _, c := range []struct {
		lines string
		code  int
		want  string
	}{
		{outage + promise, command.ExitViolated, "no progress since 2."},
		{outage + promise + "client-model 4", command.ExitOK, ""},
		{outage + promise + "rounds 2", command.ExitOK, "progress while n1 or n2 or n3 is down"},
		{strings.Replace(outage, "n1", "n2", 1) + promise + "rounds 40", command.ExitOK, "progress while n1 or n3 is down"},
		{"", command.ExitOK, "; not checked: writes while a minority is down"},
	} {
		scenario("", statedReplicas+c.lines)
		p.gyre("run s.txt --no-explain", c.code, c.want)
	}
	scenario("", statedReplicas+promise+"faults crash on n2\nfaults pause\noutages up to 5s")
	p.gyre("fuzz s.txt --seeds 1..2", command.ExitOK,
		"; not checked: outages longer than 5s, progress while n1 or n2 or n3 is down")
}
