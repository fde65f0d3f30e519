package story

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/explain"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/nearest"
	"gyre/internal/gosim/protocol"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

const http1, postgres, redis = "HTTP/1", "Postgres", "Redis"

// A refusal is a way in which a node does not take a write.
type refusal struct {
	protocol string
	response string // if there is one
	failure  string // otherwise: "closes", "resets", "is down", "is silent" or "is unreachable"
}

// refusals returns each way to refuse in each protocol, of which "" is an unknown one.
func refusals() (all []refusal) {
	responses := map[string][]string{
		postgres:       {"ERROR 25006 cannot execute INSERT", "FATAL 57P03 starting up"},
		redis:          {"-READONLY replica", "-MOVED 3999 n1:6379", "-LOADING"},
		protocol.HTTP2: {"reset REFUSED_STREAM", "grpc-status 14"},
		"":             {`"not the leader"`},
	}
	for _, p := range []string{http1, protocol.HTTP2, postgres, redis, ""} {
		for status := 202; status < 600 && (p == http1 || p == protocol.HTTP2); status++ {
			if text := http.StatusText(status); text != "" {
				responses[p] = append(responses[p], fmt.Sprint(status, " ", text))
			}
		}
		for _, response := range responses[p] {
			all = append(all, refusal{protocol: p, response: response})
		}
		for _, failure := range []string{"closes", "resets", "is down", "is silent", "is unreachable"} {
			all = append(all, refusal{protocol: p, failure: failure})
		}
	}
	return all
}

// strike adds a write of the client c that a node refuses, and returns the step that shows that.
func (r refusal) strike(s *script, when sim.Time, node string) (step string) {
	const write = "POST /items/7"
	if r.failure == "is down" || r.failure == "is unreachable" {
		dial := s.add(when.String(), flow.Event{Kind: flow.Dial, Host: "c", Peer: node})
		if r.failure == "is unreachable" {
			dial.ArrivedAt = sim.Never
		}
		return "dials -> no connection"
	}
	request, later := s.request(when.String(), "c", node, write, nil), when.Add(2*sim.Millisecond).String()
	request.Protocol = r.protocol
	step = write + " -> no response"
	if r.protocol == "" { // It is not known that a response is due.
		step = write
	}
	switch r.failure {
	case "":
		s.respond(later, request, r.response)
		return write + " -> " + r.response
	case "closes", "resets":
		s.add(later, flow.Event{Kind: flow.Close, Host: node, Peer: "c", Conn: request.Conn, Resets: r.failure == "resets"})
		return step + " " + node + " " + r.failure + " the connection"
	}
	return step
}

// A refusedClient says what a client prints around a write that fails, and around a read that is served.
type refusedClient struct{ line, call, failure, read, answer string }

func refusedClients(t *testing.T) []refusedClient {
	file := filepath.Join(t.TempDir(), "requests.hurl")
	const entries = "# gyre: write item\nPOST {{service}}/items/{{unique}}\nHTTP 200\n" +
		"# gyre: read item\nGET {{service}}/items/{{unique}}\nHTTP 200\n"
	check.Must(t, os.WriteFile(file, []byte(entries), 0o666))
	sends := "sends " + file + " to http://n1"
	return []refusedClient{
		{sends, "call write item 7 line=2", "", "call read item 7 line=5", "return missing"},
		{"runs ./user", "call put k 7", "", "call get k", "return 6"},
		{"runs ./user", "call put k 7", "return aborted", "call get k", "return 6"},
		{line: "runs ./user"}, // It prints no history.
		{line: sends},         // Nor does this one, as long as it cannot log in.
	}
}

// refusingCluster returns a run in which the nodes take turns to refuse writes, from the crash of their store on, and
// the steps that would show that. A write before the crash succeeds, and the last is still under way.
func refusingCluster(t *testing.T, nodes int, c refusedClient, refusals ...refusal) (s *script, steps []string) {
	var names []string
	for i := range nodes {
		names = append(names, fmt.Sprint("n", i+1))
	}
	s = &script{plan: programtest.MustParse(t, "host store,"+strings.Join(names, ",")+" runs ./shop\nclient c "+c.line+
		"\n1500ms crash store for=20s\nsettle 1m")}
	say := func(when sim.Time, line string) {
		if line != "" {
			s.log(when.String(), "c", line, nil)
		}
	}
	say(at("1s"), c.call)
	s.respond("1002ms", s.request("1s", "c", "n1", "POST /items/6", nil), "200 OK")
	if c.call != "" {
		say(at("1003ms"), "return ok")
	}
	for i := range 8 {
		when, node := at("2s").Add(sim.Duration(i)*sim.Second), names[i%nodes]
		say(when, c.call)
		steps = append(steps, "c>"+node+": "+refusals[i%len(refusals)].strike(s, when, node))
		say(when.Add(100*sim.Millisecond), c.failure)
		if when = when.Add(sim.Second / 2); c.read != "" {
			say(when, c.read)
			s.respond(when.String(), s.request(when.String(), "c", node, "GET /items/7", nil), "404 Not Found")
			say(when.Add(3*sim.Millisecond), c.answer)
		}
	}
	say(at("9999ms"), c.call)
	s.request("9999ms", "c", "n1", "POST /items/8", nil)
	s.Virtual = 10 * sim.Second
	s.Violation = &expect.Violation{Property: "expect progress", At: at("10s"), IsRefusal: true, RefusedSince: at("2s")}
	return s, steps
}

// messagesOf returns the messages among the steps of a story, without what it says about delays.
func messagesOf(e *explain.Explanation) (messages []string) {
	for _, s := range e.Steps {
		if s.Kind == explain.Message {
			text := strings.TrimSuffix(s.Text+" "+strings.ReplaceAll(s.Note, "; ", " "), " ")
			messages = append(messages, s.Actor+">"+s.Peer+": "+text)
		}
	}
	return messages
}

func TestStoryShowsEachWayToRefuseAWrite(t *testing.T) {
	clients := refusedClients(t)
	for nodes := 1; nodes <= 7; nodes++ {
		for i, r := range refusals() {
			if !longtest.On() && r.failure == "" && i%7 != nodes-1 {
				continue
			}
			for _, c := range clients {
				if strings.HasPrefix(c.line, "sends") && r.protocol != http1 {
					continue
				}
				s, refused := refusingCluster(t, nodes, c, r)
				shown := messagesOf(s.tell(nearest.Result{Fault: 0}))
				isOther := func(step string) bool { return !slices.Contains(refused, step) }
				if len(shown) < min(nodes, 3) || slices.ContainsFunc(shown, isOther) {
					t.Fatalf("%d nodes, %+v, %+v: the story has %q, want some of %q", nodes, r, c, shown, refused)
				}
			}
		}
	}
}

func TestStoryPrefersDifferentRefusalsToFurtherNodes(t *testing.T) {
	busy, down := refusal{http1, "503", ""}, refusal{http1, "", "is down"}
	s, refused := refusingCluster(t, 7, refusedClients(t)[0], busy, busy, busy, down, busy, refusal{http1, "507", ""})
	got, want := messagesOf(s.tell(nearest.Result{Fault: 0})), []string{refused[0], refused[3], refused[5]}
	check.Equal(t, "the messages", strings.Join(got, "\n"), strings.Join(want, "\n"))
}

func TestStoryShowsAWriteThatHangsSinceBeforeThePeriod(t *testing.T) {
	for _, call := range []string{"call put k 7", "writing"} {
		s := newScript(t, "1s pause db for=2s")
		s.log("2s", "ann", call, nil)
		s.request("2s", "ann", "shop", "PUT /k", nil)
		s.Violation = &expect.Violation{Property: "expect progress", At: at("9s"), IsRefusal: true, RefusedSince: at("3s")}
		checkSteps(t, s.tell(nearest.Result{Fault: 0}).Steps,
			"1s fault db: pause db for=2s", "2s message ann>shop: PUT /k -> no response", "9s violation: violates progress")
	}
}
