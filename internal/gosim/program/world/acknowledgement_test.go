package world

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
)

// changes has the role of each entry in a file of requests, and what a client prints for it.
var changes = []struct{ role, call, result string }{
	{"write item", "write item UNIQUE", "ok"},
	{"update item title", "update item title=UNIQUEv1x UNIQUE", "title=UNIQUEv1x"},
	{"update item text", "update item text=UNIQUEv2x UNIQUE", "text=UNIQUEv2x"},
	{"delete item", "delete item UNIQUE", ""},
}

// A stubService is a cluster whose leader acknowledges each change after all other nodes have refused it.
type stubService struct {
	nodes, leader int
	hasOwnLines   bool     // each host has a line of its own in the scenario
	methods       []string // of the changes
	isEncrypted   bool
}

// scenario writes the file of requests, in which each entry has four lines, and returns the scenario that sends it.
func (s stubService) scenario(t *testing.T, file string) string {
	var entries string
	for i, c := range changes {
		entries += fmt.Sprintf("# gyre: %s\n%s {{service}}/{{unique}}\n`{{unique}}`\nHTTP 200\n", c.role, s.methods[i])
		if strings.HasPrefix(c.role, "update") {
			entries = strings.TrimSuffix(entries, "`{{unique}}`\nHTTP 200\n") + "`{{value}}`\nHTTP 200\n"
		}
	}
	entries += "# gyre: read item\nGET {{service}}/{{unique}}\nHTTP 200\n[Captures]\ntitle: body\ntext: body\n"
	check.Must(t, os.WriteFile(file, []byte(entries), 0o666))
	var nodes, urls []string
	for i := range s.nodes {
		nodes, urls = append(nodes, fmt.Sprint("n", i+1)), append(urls, fmt.Sprint("http://n", i+1))
	}
	sends, separator := " sends "+file+" to "+strings.Join(urls, ","), ","
	clients := "client c1,c2" + sends
	if s.hasOwnLines {
		clients, separator = "client c1"+sends+"\nclient c2"+sends, " runs ./kv\nhost "
	}
	return "host " + strings.Join(nodes, separator) + " runs ./kv\n" + clients + "\nfaults break until 8s\nsettle 1s"
}

// play lets the clients send two rounds, and returns the positions of the changes whose acknowledgements are lost.
func (s stubService) play(w *stubWorld) (lost []int) {
	var conn sim.ConnID
	var now sim.Time
	then := func(after sim.Duration, do func()) {
		now = now.Add(after)
		w.timeline.Add(now, do)
	}
	// send sends a message soon after the one before, and returns the function that delivers it.
	send := func(conn sim.ConnID, from, to, text string, onLoss func()) (deliver func()) {
		if s.isEncrypted {
			text = "\x17\x03\x03" + strings.Repeat("\xfe", 40)
		}
		m, isLost := Message{Text: record(overlay.Data, uint64(conn), text)}, false
		then(100*sim.Microsecond, func() {
			isLost = w.losesData(w.connect(conn, from, to), conn, m)
			if isLost && onLoss != nil {
				onLoss()
			}
		})
		return func() {
			if !isLost {
				in := &sim.Input[Message]{Kind: sim.Deliver, From: w.host(from).id, Conn: conn, Msg: m}
				w.Input(sim.Stamp{Node: w.host(to).id, At: w.Now()}, in)
			}
		}
	}
	request := func(client string, node int, method string) (sim.ConnID, string) {
		conn++
		server := fmt.Sprint("n", node+1)
		then(sim.Millisecond, send(conn, client, server, method+" /item HTTP/1.1", nil))
		return conn, server
	}
	say := func(client, line string) {
		then(0, func() {
			e := &sim.Effect[Message]{Kind: sim.Note, Msg: Message{Kind: Output, Text: line}}
			w.Effect(sim.Stamp{Node: w.host(client).id, At: w.Now()}, e)
		})
	}
	for round, client := range []string{"c1", "c2"} {
		now = sim.Time(round+1) * sim.Time(sim.Second)
		withUnique := strings.NewReplacer("UNIQUE", fmt.Sprintf("u%02dr0001x", round))
		for i, c := range changes {
			say(client, fmt.Sprintf("call %s line=%d", withUnique.Replace(c.call), 4*i+2))
			for node := range s.nodes {
				if node != s.leader {
					conn, server := request(client, node, s.methods[i])
					then(sim.Millisecond, send(conn, server, client, "HTTP/1.1 503 Service Unavailable", nil))
				}
			}
			// A reply to a read overtakes the acknowledgement, and the end of a TLS session follows it.
			change, leader := request(client, s.leader, s.methods[i])
			read, _ := request(client, s.leader, "GET")
			deliverRead := send(read, leader, client, "HTTP/1.1 200 OK", nil)
			deliver := send(change, leader, client, "HTTP/1.1 200 OK", func() { lost = append(lost, i) })
			deliverEnd := send(change, leader, client, "\x15\x03\x03", nil)
			then(sim.Millisecond, deliverRead)
			then(sim.Microsecond, deliver)
			say(client, "return "+withUnique.Replace(c.result))
			then(sim.Microsecond, deliverEnd)
		}
	}
	w.advance("3s")
	return lost
}

// stubServices returns clusters of one to seven nodes, in which each position of the file has each method.
func stubServices() (all []stubService) {
	methods := [][]string{
		{"POST", "PUT", "PATCH", "DELETE"}, {"PUT", "PATCH", "DELETE", "POST"}, {"PATCH", "DELETE", "POST", "PUT"},
		{"DELETE", "POST", "PUT", "PATCH"}, {"POST", "POST", "POST", "POST"},
	}
	for nodes := 1; nodes <= 7; nodes++ {
		for _, hasOwnLines := range []bool{false, true} {
			for i, m := range methods {
				all = append(all, stubService{nodes, i % nodes, hasOwnLines, m, false})
			}
			all = append(all, stubService{nodes, nodes - 1, hasOwnLines, methods[0], true})
		}
	}
	return all
}

func TestFirstSeedsLoseTheAcknowledgementOfEachChange(t *testing.T) {
	file := filepath.Join(t.TempDir(), "requests.hurl")
	for _, s := range longtest.Every(5, stubServices()) {
		text := s.scenario(t, file)
		baseline, events := newStubWorld(t, text), &scenario.Activity{Last: map[string]sim.Time{}}
		g := &generate.Generator{Base: baseline.plan.Clone(), First: 101}
		baseline.plan.Baseline = events
		s.play(baseline)
		g.Learn(events, &expect.Outcome{Ready: sim.Never})

		var lost []int
		for n := range sim.Seed(2 * len(changes)) {
			for _, p := range g.Aimed(g.First + n) {
				if len(p.Steps) == 1 && p.Steps[0].Verb == scenario.LoseMessage { // A second fault would shift a real run.
					w := newStubWorld(t, text)
					w.timeline.Direct(&p.Steps[0])
					lost = append(lost, s.play(w)...)
				}
			}
		}
		for i, c := range changes {
			if !slices.Contains(lost, i) {
				t.Errorf("%+v: no plan loses only the acknowledgement of %q", s, c.role)
			}
		}
	}
}
