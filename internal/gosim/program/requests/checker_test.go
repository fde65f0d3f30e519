package requests

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/testkit/check"
	"gyre/sim"
)

const workload = `# gyre: login
POST {{service}}/login
HTTP 200

# gyre: write note idempotent
POST {{service}}/notes?text={{unique}}
HTTP 201
[Captures]
id: body

# gyre: read note
GET {{service}}/notes/{{id}}
HTTP 200
[Asserts]
body == "{{unique}}"

# gyre: list note
GET {{service}}/notes
HTTP 200
[Captures]
note: jsonpath "$[*]"

# gyre: claim 3
POST {{service}}/claims/{{unique}}
HTTP 200
# gyre: route DELETE /notes/:id
# gyre: route GET /notes/:key
# gyre: route GET /notes/<key>
`

// A service keeps notes. Unless it stays up, it crashes at 4.5s, which ends its sessions, and is down until 7s.
type service struct {
	trait   string
	began   time.Time
	staysUp bool

	mu      sync.Mutex
	notes   []string
	written []time.Time
	claimed map[string]bool
	crashed bool
}

func (s *service) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	age := time.Since(s.began)
	if age > 4500*time.Millisecond && !s.crashed && !s.staysUp {
		s.crashed = true
		if s.trait == "forgets" {
			clear(s.notes)
		}
	}
	if s.crashed && (age < 7*time.Second || s.trait == "is slow to recover" && age < 10*time.Minute) {
		return nil, errors.New("refused")
	}
	w := httptest.NewRecorder()
	status, body := s.serve(w, r, age)
	if s.trait == "loses replies" && status == http.StatusCreated && age > 3*time.Second && age < 4*time.Second {
		return nil, io.EOF
	}
	w.WriteHeader(status)
	fmt.Fprint(w, body)
	return w.Result(), nil
}

func (s *service) serve(w http.ResponseWriter, r *http.Request, age time.Duration) (status int, body any) {
	session, text, id := fmt.Sprint("s=", s.crashed), r.FormValue("text"), 0
	_, notOfNote := fmt.Sscanf(r.URL.Path, "/notes/%d", &id)
	switch {
	case r.URL.Path == "/login":
		w.Header().Set("Set-Cookie", session)
	case r.Header.Get("Cookie") != session:
		return http.StatusUnauthorized, ""
	case text != "" && s.crashed && s.trait == "cannot write again":
		return http.StatusInternalServerError, "locked"
	case text != "" && s.crashed && (s.trait == "keeps a lock" || s.trait == "has a lease" && age < 19*time.Minute):
		return http.StatusConflict, "locked"
	case text != "":
		if !slices.Contains(s.notes, text) || s.trait == "ignores keys" {
			s.notes, s.written = append(s.notes, text), append(s.written, time.Now())
			return http.StatusCreated, len(s.notes) - 1
		}
		return http.StatusCreated, slices.Index(s.notes, text)
	case notOfNote == nil && s.trait == "finds anything":
	case notOfNote == nil && (id >= len(s.notes) || s.trait == "lags" && time.Since(s.written[id]) < 2*time.Second):
		return http.StatusNotFound, ""
	case notOfNote == nil:
		return http.StatusOK, s.notes[id]
	case r.URL.Path == "/notes":
		page, _ := json.Marshal(s.notes[max(0, len(s.notes)-3):])
		return http.StatusOK, string(page)
	case s.claimed[r.URL.Path] && s.trait != "sells twice", s.crashed && s.trait == "sells no more":
		return http.StatusConflict, ""
	}
	s.claimed[r.URL.Path] = true
	return http.StatusOK, ""
}

type lineWriter func(line string)

func (w lineWriter) Write(p []byte) (int, error) {
	w(strings.TrimSuffix(string(p), "\n"))
	return len(p), nil
}

// send runs a client against a service with a trait, after replacing some text in the workload.
func send(t *testing.T, trait, old, replacement string, isDryRun bool) *Checker {
	return sendTo(t, strings.Replace(workload, old, replacement, 1), isDryRun, func() http.RoundTripper {
		return &service{trait: trait, began: time.Now(), staysUp: isDryRun, claimed: map[string]bool{}}
	})
}

// verdict returns what is wrong with a run, or "".
func verdict(c *Checker) (text string) {
	for _, v := range c.Violations() {
		text += v.Property + ": " + v.Text + "\n"
	}
	for _, m := range c.Refusals() {
		text += "refuses: " + m.Text + "\n"
	}
	if !c.Done("c") {
		text += "waits: " + c.Waiting("c").Text
	}
	return text + c.Undecided
}

// sendTo runs a client with a file of requests against the service that start returns.
func sendTo(t *testing.T, text string, isDryRun bool, start func() http.RoundTripper) *Checker {
	system := client.System{Nodes: []string{"http://a"}, Rules: client.Rules{IsFourthModel: true, IsFifthModel: true}}
	return sendWith(t, text, isDryRun, system, start)
}

func sendWith(t *testing.T, text string, isDryRun bool, system client.System,
	start func() http.RoundTripper,
) (c *Checker) {
	synctest.Test(t, func(t *testing.T) {
		file, err := hurl.Parse("f", text)
		check.Must(t, err)
		c = NewChecker(file)
		c.AllowsStaleReads, c.ReadsAtHome = system.AllowsStaleReads, system.ReadsAtHome
		c.Fault(sim.Time(4500*sim.Millisecond), Crash)
		s, began := start(), time.Now()
		out := lineWriter(func(line string) {
			// The simulator runs out of patience too. Lines with a tag come from other goroutines than the client's own.
			if _, tag := CutTag(line); tag == "" && time.Since(began) > time.Hour {
				runtime.Goexit()
			}
			c.Record("c", sim.Time(time.Since(began).Microseconds()), line)
		})
		settled, done := make(chan struct{}), make(chan struct{})
		go func() {
			defer close(done)
			config := client.Config{Source: file.Source, Service: "http://a", ID: 1, DryRun: isDryRun, System: system}
			config.Patience, config.TimeLimit = 20*time.Minute, 20*time.Minute
			check.Equal(t, "error", client.Run(config, s, settled, out), nil)
		}()
		time.Sleep(12500 * time.Millisecond)
		close(settled)
		<-done
	})
	return c
}

func TestOnlyFaultyServicesViolate(t *testing.T) {
	const draft = "# TODO: check\n# gyre: read"
	for _, c := range []struct{ trait, old, replacement, want string }{
		{trait: "is correct"},
		{trait: "loses replies"},
		{trait: "is slow to recover"},
		{trait: "ignores keys", old: " idempotent"},
		{trait: "lags", old: "read note", replacement: "read note within=3s"},
		{trait: "lags", old: "# gyre: read", replacement: draft},
		{trait: "lags", want: "f:12: GET /notes/{id} does not find note u01r0001x, which was acknowledged at 2ms"},
		{trait: "lags", want: "at 2ms and which a later read finds\n"},
		{trait: "forgets", want: "f:12: GET /notes/{id} does not find note u01r0001x, which was acknowledged at 2ms\n"},
		{trait: "forgets", old: "read note", replacement: "read note within=3s", want: "does not find note u01r0001x"},
		{trait: "forgets", old: "# gyre: read", replacement: draft, want: "does not find note u01r0001x"},
		{trait: "is correct", old: "list note", replacement: "list note complete", want: "f:18: GET /notes does not find"},
		{trait: "ignores keys", want: "f:6: POST /notes was resent for u01r0002x, and got id="},
		{trait: "ignores keys", old: "id: body", replacement: "id: status", want: "lists note u01r0002x twice"},
		{trait: "sells twice", want: "f:24: POST /claims/{unique} is acknowledged to 3 of 3 claimants"},
		{trait: "cannot write again", want: `waits: f:6: POST /notes gets 500 "locked"`},
		{trait: "has a lease"},
		{trait: "keeps a lock", want: `refuses: f:6: POST /notes gets 409 "locked"`},
		{"keeps a lock", "# gyre: write", "# TODO\n# gyre: write", "refuses: f:7: POST /notes"},
		{trait: "sells no more", want: "refuses: f:24: POST /claims/{unique} gets 409"},
	} {
		got := verdict(send(t, c.trait, c.old, c.replacement, false))
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("a service that %s, with %q: got %q, want %q", c.trait, c.replacement, got, c.want)
		}
	}
}

func TestRefusedWriteIsOneRefusal(t *testing.T) {
	c := send(t, "keeps a lock", "claims/{{unique}}", "claims/{{id}}", false)
	check.Equal(t, "verdict", verdict(c), `refuses: f:6: POST /notes gets 409 "locked", but expects HTTP 201`+"\n")
}

func TestCheckerKnowsSinceWhenAnEntryFails(t *testing.T) {
	c := send(t, "cannot write again", " idempotent", "", false)
	since := c.Waiting("c").Calls[0]
	check.Equal(t, "the first write after the crash", since.String(), "5s")
}

func TestDryRunFindsMistakesInTheFile(t *testing.T) {
	for _, c := range []struct{ trait, old, replacement, want string }{
		{trait: "is correct"},
		{trait: "lags", old: "read note", replacement: "read note within=3s"},
		{"is correct", "HTTP 201", "HTTP 200", `f:6: POST /notes gets 201 "0", but expects HTTP 200`},
		{"is correct", `== "{{unique}}"`, `== "a"`, `f:12: GET /notes/{id} gets 200 "u01r0001x", but expects body == "a"`},
		{"finds anything", `body == "{{unique}}"`, "", "f:12: GET /notes/{id} also passes for a value that was never"},
	} {
		got := ""
		for _, m := range send(t, c.trait, c.old, c.replacement, true).Mismatches {
			got = cmp.Or(got, m.Text)
		}
		if !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("a service that %s, with %q: got %q, want %q", c.trait, c.replacement, got, c.want)
		}
	}
}

func TestTallySaysWhatWasExercised(t *testing.T) {
	c := send(t, "is correct", " idempotent", "", false)
	check.Equal(t, "lines", strings.Join(c.Tally().Lines([]*hurl.File{c.File}), "\n"), `POST /login            200: 3
POST /notes            201: 11  401: 1  unknown: 1
GET /notes/{id}        200: 22
GET /notes             200: 12  401: 1  unknown: 1
POST /claims/{unique}  200: 11  401: 3  409: 22  unknown: 3
11 writes acknowledged, all read back: 5 after a crash
11 contested claims had one winner
not exercised: DELETE /notes/:id`)
}

func TestTallyWithoutReadWritesIsNoEvidence(t *testing.T) {
	const load, write = "GET {{service}}", "# gyre: write a\nPUT {{service}}\nHTTP 200"
	const draft = write + "\n# gyre: read a\n# TODO\nGET {{service}}/a\nHTTP 200"
	for _, c := range []struct {
		text  string
		tally Tally
		want  string
	}{
		{load, Tally{}, "no write was sent, so no data was checked"},
		{load, Tally{Claims: 1}, ""},
		{write, Tally{Claims: 1}, "no write succeeded, so no data was checked"},
		{write, Tally{Acknowledged: 1}, "no write was read back, so no data was checked"},
		{draft, Tally{Acknowledged: 1, Statuses: map[string]map[string]int{"GET /a": {"500": 2, "unknown": 1}}},
			"no write was read back, since the service has failed at each GET /a"},
		{draft, Tally{Acknowledged: 1, Statuses: map[string]map[string]int{"GET /a": {"404": 1, "500": 2}}},
			"no write was read back, so no data was checked"},
		{write, Tally{Acknowledged: 1, ReadBack: 1}, "no write was read back after a fault"},
		{write, Tally{Acknowledged: 1, ReadBack: 1, After: map[FaultKind]int{Crash: 1}}, ""},
	} {
		file, err := hurl.Parse("f", c.text)
		check.Must(t, err)
		why, _ := c.tally.Lacks([]*hurl.File{file}, true)
		check.Equal(t, fmt.Sprint(c.tally), why, c.want)
	}
}

func TestTallyPointsOutRequestsThatLackALogin(t *testing.T) {
	file, err := hurl.Parse("f", "GET {{service}}/a\nGET {{service}}/b\nHTTP 401\nGET {{service}}/c")
	check.Must(t, err)
	tally := Tally{Statuses: map[string]map[string]int{
		"GET /a": {"401": 9, "unknown": 1}, "GET /b": {"401": 9}, "GET /c": {"401": 9, "200": 1},
	}}
	lines := tally.Lines([]*hurl.File{file})
	check.Equal(t, "last line", lines[len(lines)-1], "401 in every round, for want of a login or a token: GET /a")
}
