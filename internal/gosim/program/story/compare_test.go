package story

import (
	"testing"

	"gyre/internal/gosim/program/flow"
)

// exchange adds a request to the shop, and its response.
func (s *script) exchange(sent, answered, client, request, response string) *flow.Event {
	return s.respond(answered, s.request(sent, client, "shop", request, nil), response)
}

// failingRead returns a run in which ann reads twice without success.
func failingRead(t *testing.T) *Run {
	s := newScript(t, "")
	s.log("500ms", "shop", "up after 12ms", nil)
	s.exchange("1s", "1010ms", "bob", "GET /b", "200")
	s.exchange("2s", "2010ms", "ann", "GET /a", "404")
	s.violate(s.log("5s", "ann", "wrong", s.exchange("3s", "3010ms", "ann", "GET /c", "404")))
	return s.run()
}

func TestCompareFindsTheFirstDifferenceThatIsNoBystanders(t *testing.T) {
	for want, differ := range map[string]func(s *script){
		"2.001s message ann>shop: GET /a -> 200 [instead of 404] *": func(s *script) {
			s.exchange("2001ms", "2011ms", "ann", "GET /a", "200")
		},
		"2s message ann>shop: GET /z -> 200 [instead of GET /a -> 404] *": func(s *script) {
			s.exchange("2s", "2010ms", "ann", "GET /z", "200")
		},
		"2s message ann>shop: missing: GET /a -> 404 *": func(*script) {},
		"1.5s log db: flushed [the failing run lacks this here] *": func(s *script) {
			s.log("1500ms", "db", "flushed", nil)
		},
	} {
		s := newScript(t, "")
		s.log("501ms", "shop", "up after 13ms", nil)
		s.exchange("1s", "1010ms", "bob", "GET /b", "500")
		differ(s)
		s.conns = 2 // The last request has the same connection in both runs.
		s.exchange("3s", "3010ms", "ann", "GET /c", "200")
		checkSteps(t, Compare(failingRead(t), s.run()).Steps, want)
	}
}

func TestEqualRunsHaveNoDifference(t *testing.T) {
	checkSteps(t, Compare(failingRead(t), failingRead(t)).Steps)

	s := newScript(t, "") // The same happens in another order, and the run goes on.
	s.exchange("2s", "2010ms", "ann", "GET /c", "404")
	s.exchange("3s", "3010ms", "ann", "GET /a", "404")
	s.log("4s", "shop", "up after 4s", nil)
	s.log("5001ms", "ann", "wrong", nil)
	s.log("5002ms", "ann", "done", nil)
	checkSteps(t, Compare(failingRead(t), s.run()).Steps)
}

func TestCompareNamesTheRequestThatOvertakes(t *testing.T) {
	race := func(arrives, response string) *script {
		s := newScript(t, "")
		s.request("1s", "db", "shop", "PUT /copy", nil).ArrivedAt = at(arrives)
		s.violate(s.log("5s", "ann", "got "+response, s.exchange("2s", "2010ms", "ann", "GET /a", response)))
		return s
	}
	failing := race("2011ms", "404").run()
	d := Compare(failing, race("2s", "200").run())
	checkSteps(t, d.Steps,
		"1s message db>shop: PUT /copy [now arrives before the other is served] *",
		"2s message ann>shop: GET /a -> 200 [instead of 404] *")
	checkSteps(t, Tell(failing, undecided, nil, d).Steps,
		"1s message db>shop: PUT /copy -> no response [is delayed until 2.011s] *",
		"2s message ann>shop: GET /a -> 404 *",
		"5s violation ann: got 404")
}

func TestRequestThatIsOpenWhenTheRunStopsIsNoDifference(t *testing.T) {
	failing, passing := newScript(t, ""), newScript(t, "")
	failing.request("4999ms", "ann", "shop", "GET /a", nil)
	failing.violate(failing.log("5s", "ann", "wrong", nil))
	failing.Virtual = at("5s").Sub(0)
	passing.exchange("4999ms", "5010ms", "ann", "GET /a", "200")
	checkSteps(t, Compare(failing.run(), passing.run()).Steps, "5s log ann: missing: wrong *")
}
