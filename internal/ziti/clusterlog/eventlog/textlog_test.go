package eventlog

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestLinesWithEventsExtendThePeriod(t *testing.T) {
	first := time.Date(2026, time.April, 8, 10, 0, 0, 0, time.UTC)
	last := first.Add(time.Hour)
	var s textParser
	for _, at := range []time.Time{first, last} {
		line := `{"msg":"created terminator","terminatorId":"t1","time":"` + at.Format(time.RFC3339) + `"}`
		if events, _ := s.parseLine([]byte(line)); len(events) != 1 {
			t.Fatalf("%s: got %d events, want 1", line, len(events))
		}
	}
	if !s.period.From.Equal(first) || !s.period.To.Equal(last) {
		t.Errorf("got %v, want the period from %v to %v", s.period, first, last)
	}
}

func TestPrettyEntryEndsAtItsOwnBrace(t *testing.T) {
	const rest = `"msg":"created terminator","terminatorId":"t1","time":"2026-04-08T10:00:00Z"}`
	for name, entry := range map[string]string{
		"flat":                       `{` + rest,
		"an object before the rest":  `{"_context":{"a":1},` + rest,
		"two levels":                 `{"_context":{"a":{"b":1}},` + rest,
		"an object after the msg":    `{"msg":"created terminator","peer":{"a":1},` + rest[strings.Index(rest, `"terminatorId"`):],
		"an array of objects":        `{"errors":[{"a":1},{"b":[{"c":1}]}],` + rest,
		"an entry in a wrapper":      `{"hits":[{"a":1},{` + rest + `],"total":2}`,
		"an element of a JSON array": `[{"_context":{"a":1},` + rest + `]`,
	} {
		var s textParser
		var events []Event
		for line := range strings.Lines(asPretty(entry)) {
			found, _ := s.parseLine([]byte(line))
			events = append(events, found...)
		}
		var compact textParser
		want, _ := compact.parseLine([]byte(`{` + rest))
		if len(want) != 1 || !reflect.DeepEqual(events, want) {
			t.Errorf("%s: got %+v, want %+v", name, events, want)
		}
	}
}

func TestPrettyEntryAfterOneThatWasCutOff(t *testing.T) {
	var j prettyJoiner
	var got []string
	for line := range strings.Lines("{\n  \"a\": [\n    {\n{\n  \"b\":1\n}\nplain") {
		if joined := j.join([]byte(line)); joined != nil {
			got = append(got, string(joined))
		}
	}
	if want := []string{`{"b":1}`, "plain"}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTextLineAfterPrettyEventIsRead(t *testing.T) {
	const line = `{"msg":"created terminator","terminatorId":"t1","time":"2026-12-17T07:15:00Z"}` + "\n"
	for _, event := range sample() {
		want, _ := readAll(event + "\n" + line)
		got, _ := readAll(strings.TrimSpace(asPretty(event)) + "\n" + line)
		if len(want) != 2 || !reflect.DeepEqual(got, want) {
			t.Errorf("got %d events, want 2 as without indentation (%d), after %s", len(got), len(want), event)
		}
	}
}
