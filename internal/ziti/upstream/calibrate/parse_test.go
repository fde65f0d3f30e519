package calibrate

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// TestParseErrorsSayWhereAndHowToFix wants bad input to be refused with its line and what to do.
func TestParseErrorsSayWhereAndHowToFix(t *testing.T) {
	whole, err := os.ReadFile("testdata/timelines.json")
	if err != nil {
		t.Fatal(err)
	}
	event := `{"scripts": [{"suite": "s", "name": "n", "determinism": "exact",` + "\n" + `"events": [` + "\n"
	for _, c := range []struct{ text, want string }{
		{"", "f is empty"},
		{" \n", "f is empty"},
		{"[]", "f:1: the file: want an object"},
		{"{}", `f:1: no "scripts"`},
		{`{"scripts": []}`, `f:1: "scripts" is empty`},
		{`{"scripts": 1}`, "f:1: scripts: want a list"},
		{"{\"version\":\n2}", "f:2: version 2: this Gyre reads timelines up to version 1"},
		{`{"version": -1}`, "f:1: version -1"},
		{`{"version": "one"}`, `f:1: version: "" is a string, want int`},
		{"{\"scripts\": [\n{}]}", `f:2: timeline "" has no name`},
		{"{\"scripts\": [\n{\"name\": \"n\", \"suite\": \"s\", \"determinism\": \"exact\"}]}", `f:2: timeline "n" has no events`},
		{event + `{"event": "state"}]}]}`, `f:3: event of n: no "ms"`},
		{event + `{"ms": 1}]}]}`, `f:3: event of n: no "event"`},
		{event + `{"ms": -1, "event": "state"}]}]}`, "f:3: event of n: ms is -1"},
		{event + `{"ms": 3600000001, "event": "state"}]}]}`, "f:3: event of n: ms is 3.600000001e+09"},
		{event + `{"ms": "1", "event": "state"}]}]}`, `f:3: event of n: "ms" is a string`},
		{event + `{"ms": 1, "event": "action", "count": 10001}]}]}`, "f:3: event of n: count is 10001"},
		{event + `{"ms": 1, "event": "action", "controller": 10}]}]}`, "f:3: event of n: controller is 10"},
		{event + `{"ms": 1, "event": "action", "dials": "no"}]}]}`, `f:3: event of n: dials are "no"`},
		{event + `{"ms": 1, "event": "action", "answer": {"with": "no"}}]}]}`, `f:3: event of n: answer: with is "no"`},
		{event + `{"ms": 1, "event": "action", "answer": {"with": "ok", "to": "all"}}]}]}`, `answer: to is "all"`},
		{event + `{"ms": 1, "event": "action", "answer": {"with": "ok", "over": -1}}]}]}`, "a number is below 0"},
		{event + "{\"ms\": 2, \"event\": \"a\"},\n{\"ms\": 1, \"event\": \"b\"}]}]}", "f:4: event of n: 1 ms comes after 2 ms"},
		{string(whole[:len(whole)/2]), "not JSON"},
		{string(whole) + "{}", "not JSON"},
	} {
		_, err := Parse("f", []byte(c.text))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.90q: have %v, want %s", c.text, err, c.want)
		}
	}
}

// TestParseAcceptsCRLF wants the same from a file with the line ends of Windows.
func TestParseAcceptsCRLF(t *testing.T) {
	want := loadTestdata(t, "recorded.json")
	text, err := os.ReadFile("testdata/recorded.json")
	if err != nil {
		t.Fatal(err)
	}
	have, err := Parse("recorded.json", bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n")))
	if err != nil {
		t.Fatal(err)
	}
	a, _ := json.Marshal(want)
	b, _ := json.Marshal(have)
	last := len(want.Timelines) - 1
	if !bytes.Equal(a, b) || have.Timelines[last].Events[3].Line != want.Timelines[last].Events[3].Line {
		t.Error("another file")
	}
}

// TestUnknownFieldsAreReported names fields that are not known, and does not go on as if they were not there.
func TestUnknownFieldsAreReported(t *testing.T) {
	f, err := Parse("f", []byte(`{"version": 1, "scripts": [{"suite": "tunnel-HEAD", "name": "n", "determinism": "exact",
"mood": "fine", "events": [{"ms": 0, "event": "action", "what": "connect", "controller": 1},
{"ms": 5, "event": "action", "answer": {"with": "ok", "unless": 3}}, {"ms": 9, "event": "state", "term": "T1"}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Replay(&f.Timelines[0])
	if err != nil || r.Why != `only up to 5 ms: unknown field "unless"` || r.Verdict != NotJudged ||
		!strings.Contains(r.Script, "ignored: mood") {
		t.Errorf("%v, %s: %s; %s", err, r.Verdict, r.Why, r.Script)
	}
}

// TestFieldsOfVersion0: an event that has fields is not read from its words, and what was seen may have fields that
// nobody knows.
func TestFieldsOfVersion0(t *testing.T) {
	f, err := Parse("f", []byte(`{"scripts": [{"suite": "tunnel-HEAD", "name": "n", "determinism": "exact", "events": [
{"ms": 0, "event": "reestablish-begin", "mood": "fine"},
{"ms": 10000, "event": "action", "what": "host", "service": "A", "detail": "the tunneler hosts it"},
{"ms": 10000, "event": "state", "term": "T1", "what": "new->establishing", "why": "host called"},
{"ms": 12000, "event": "create-sent", "detail": "  T1  #1 to c1 "}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Replay(&f.Timelines[0])
	if err != nil || r.Verdict != Agreed || r.Script != "host A at 10000 ms; creates unanswered; ignored: mood" {
		t.Errorf("%v, %s: %s; %s", err, r.Verdict, r.Why, r.Script)
	}
}

// FuzzParse: no input brings the parser down, and what it takes can be replayed.
func FuzzParse(f *testing.F) {
	for _, t := range loadTestdata(f, "timelines.json").Timelines[:12] {
		for version := range Version + 1 {
			text, err := json.Marshal(File{Version: version, Timelines: []Timeline{t}})
			if err != nil {
				f.Fatal(err)
			}
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		file, err := Parse("f", text)
		if err != nil {
			return
		}
		for i := range file.Timelines {
			tl := &file.Timelines[i]
			if tl.Events[len(tl.Events)-1].Ms > 3600*1000 {
				continue
			}
			if _, err := Replay(tl); err != nil {
				t.Error(err)
			}
		}
	})
}
