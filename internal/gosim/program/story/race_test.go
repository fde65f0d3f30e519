package story

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/explain"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/nearest"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
)

// A purchase is an operation for which the shop reads from the database, writes to it and commits.
type purchase struct {
	start               int // in milliseconds
	read, answer, write string
}

// storyOfPurchases tells a run in which the violation names one purchase of ann and one of bob.
func storyOfPurchases(t *testing.T, timeline string, fault int, ann, bob purchase) *explain.Explanation {
	t.Helper()
	s := newScript(t, timeline)
	var calls []expect.Moment
	for i, p := range []purchase{ann, bob} {
		client := []string{"ann", "bob"}[i]
		after := func(ms int) string { return fmt.Sprintf("%dms", p.start+ms) }
		call := s.log(after(0), client, "call incr sold 1", nil)
		cause := s.request(after(0), client, "shop", "POST /buy", call)
		order := cause
		for n, pair := range [][2]string{{"prepare " + p.read, "prepared"}, {p.read, p.answer}, {p.write, "OK"}, {"commit", "OK"}} {
			cause = s.respond(after(20*n+20), s.request(after(20*n+10), "shop", "db", pair[0], cause), pair[1])
		}
		s.log(after(100), client, "return", s.respond(after(90), order, "200"))
		calls = append(calls, expect.Moment{Host: client, At: call.At})
	}
	s.violate(s.log("9s", "ann", "wrong", nil))
	s.Violation.Involved = calls
	return s.tell(nearest.Result{Fault: fault})
}

func TestStoryShowsARaceBetweenOperations(t *testing.T) {
	for _, c := range []struct{ read, write, subject string }{
		{"SELECT n FROM stock WHERE id = $1 [7]", "UPDATE stock SET n = $1 [4]", "stock"},
		{`select count(*) from "seats"`, `insert into "seats"(name) values ($1)`, "seats"},
		{"GET stock:7", "SET stock:7 4", "stock:7"},
		{"GET /stock/7?fields=n", `PUT /stock/7 "4"`, "/stock/7"},
	} {
		e := storyOfPurchases(t, "", -1, purchase{1000, c.read, "5", c.write}, purchase{1005, c.read, "5", c.write})
		want := "There is no fault. The requests of ann and bob read the same from " + c.subject + ", and both then write to it"
		if e.Summary != want {
			t.Errorf("the summary is %q, want %q", e.Summary, want)
		}
		var race []string
		for _, s := range e.Steps {
			if strings.Contains(s.Note, "for ann") || strings.Contains(s.Note, "for bob") {
				race = append(race, fmt.Sprint(s.At, " ", s.Note[len(s.Note)-3:], " ", s.Decides))
			}
			if strings.HasPrefix(s.Text, "prepare") {
				t.Errorf("%s: the story shows %q", c.subject, s.Text)
			}
		}
		if got, want := strings.Join(race, ", "), "1.03s ann false, 1.035s bob false, 1.05s ann true, 1.055s bob true"; got != want {
			t.Errorf("%s: the steps of the race are %s, want %s", c.subject, got, want)
		}
	}
}

func TestStoryClaimsNoRaceWithoutEvidence(t *testing.T) {
	const read, write = "SELECT n FROM stock WHERE id = $1 [7]", "UPDATE stock SET n = $1 [4]"
	ann := purchase{1000, read, "5", write}
	for name, bob := range map[string]purchase{
		"it has seen the first write": {1005, read, "4", write},
		"it reads another row":        {1005, strings.Replace(read, "7", "8", 1), "5", write},
		"it writes to another table":  {1005, read, "5", "UPDATE visits SET n = n + 1"},
		"it comes later":              {2000, read, "5", write},
	} {
		if e := storyOfPurchases(t, "", -1, ann, bob); strings.Contains(e.Summary, "read the same") {
			t.Errorf("although %s: %s", name, e.Summary)
		}
	}
	e := storyOfPurchases(t, "500ms pause db for=1ms", 0, ann, purchase{1005, read, "5", write})
	if want := `The deciding fault is "pause db for=1ms"`; e.Summary != want {
		t.Errorf("the summary is %q, want %q", e.Summary, want)
	}
}

func TestStoryShowsTheCopiesOfAClaim(t *testing.T) {
	s := newScript(t, "")
	s.plan.Groups[1].Requests = &scenario.Requests{File: &hurl.File{}}
	call := s.log("1s", "ann", "call claim u1", nil)
	for i := range 2 {
		after := func(ms int) string { return fmt.Sprintf("%dms", 1001+i+ms) }
		claim := s.request(after(0), "ann", "shop", "POST /seats", call)
		read := s.respond(after(20), s.request(after(10), "shop", "db", "SELECT n FROM seats", claim), "0")
		write := s.respond(after(40), s.request(after(30), "shop", "db", "INSERT INTO seats", read), "OK")
		s.respond(after(50), claim, "201")
		s.log(after(45), "shop", "\x1b[32mINF\x1b[0m sold", write)
	}
	s.violate(s.log("2s", "ann", "return won won", nil), call)
	e := s.tell(undecided)
	if want := "The requests of ann #1 and ann #2 read the same from seats"; !strings.Contains(e.Summary, want) {
		t.Errorf("the summary is %q, want %q", e.Summary, want)
	}
	text := strings.Join(e.AllLines(100), "\n")
	if strings.Count(text, "POST /seats -> 201") != 2 || !strings.Contains(text, " INF sold") {
		t.Errorf("the story lacks a copy, or the plain text of a line:\n%s", text)
	}
}

func TestFailedOperationEndsAtTheNextEntry(t *testing.T) {
	file, err := hurl.Parse("f", "# gyre: write seat\nPOST {{service}}/seats\nHTTP 201\n\nGET {{service}}/ping\n")
	check.Must(t, err)
	s := newScript(t, "")
	s.plan.Groups[1].Requests = &scenario.Requests{File: file}
	call := s.log("1s", "ann", "call write seat u1 line=2", nil)
	s.respond("1100ms", s.request("1s", "ann", "shop", "POST /seats", call), "500")
	s.respond("1300ms", s.request("1200ms", "ann", "shop", "GET /ping", nil), "200")
	s.Violation = &expect.Violation{Property: "p", Host: "ann", At: at("9s")}
	s.Violation.Involved = []expect.Moment{{Host: "ann", At: call.At}}
	checkSteps(t, s.tell(undecided).Steps, "1s message ann>shop: POST /seats -> 500", "9s violation: violates p")
}

func TestUpdatesWithOneRoutePointToTheirOwnLines(t *testing.T) {
	const patch = "\nPATCH {{service}}/a?v={{value}}\nHTTP 200\n"
	file, err := hurl.Parse("f", "# gyre: write a\nPUT {{service}}/a\nHTTP 200\n# gyre: update a x"+patch+
		"# gyre: update a y"+patch+"# gyre: read a\nGET {{service}}/a\nHTTP 200\n[Captures]\nx: body\ny: body\n")
	check.Must(t, err)
	s := newScript(t, "")
	s.plan.Groups[1].Requests = &scenario.Requests{File: file}
	call := s.log("1s", "ann", "call update a x=u1r1xv1x y=u1r1xv2x u1r1x line=5", nil)
	s.respond("1100ms", s.request("1s", "ann", "shop", "PATCH /a?v=u1r1xv2x", call), "200")
	s.violate(s.log("2s", "ann", "return y=u1r1xv2x", nil), call)
	if text := strings.Join(s.tell(undecided).AllLines(100), "\n"); !strings.Contains(text, "f:8") {
		t.Errorf("the update of y lacks its line:\n%s", text)
	}
}

func TestReadPointsToItsOwnLineAmongRequestsWithItsRoute(t *testing.T) {
	file, err := hurl.Parse("f", "# gyre: write a\nPUT {{service}}/a\nHTTP 200\nGET {{service}}/a\n"+
		"# gyre: read a\nGET {{service}}/a\nHTTP 200\n")
	check.Must(t, err)
	s := newScript(t, "")
	s.plan.Groups[1].Requests = &scenario.Requests{File: file}
	call := s.log("1s", "ann", "call read a u1r1x line=6", nil)
	s.respond("1100ms", s.request("1s", "ann", "shop", "GET /a", call), "404")
	s.violate(s.log("2s", "ann", "return missing", nil), call)
	if text := strings.Join(s.tell(undecided).AllLines(100), "\n"); !strings.Contains(text, "f:6") {
		t.Errorf("the read lacks its line:\n%s", text)
	}
}
