package calibrate

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"
)

// TestVersion0TextIsParsed reads events in the words of version 0.
func TestVersion0TextIsParsed(t *testing.T) {
	for _, c := range []struct {
		event, detail string
		want          Event
	}{
		{action, "control channel to c2 established", Event{What: "connect", Controller: 2}},
		{action, "controller available", Event{What: "connect", Controller: 1}},
		{action, "c1: NotifyOfReconnect (control channel (re)connected)", Event{What: "notify", Controller: 1}},
		{action, "host svcWeb", Event{What: "host", Service: "Web"}},
		{action, "host 60 services", Event{What: "host", Count: 60}},
		{action, "close svcA (T1)", Event{What: "close", Service: "A", Term: "T1"}},
		{action, "close the first handle", Event{What: "close", Request: 1}},
		{action, "close all 9 (one goroutine each)", Event{What: "close-each", Count: 9}},
		{action, `bind svcA listenerId="L1" -> T2 replaceExisting=true`,
			Event{What: "bind", Service: "A", Listener: "L1", Term: "T2", Replaces: true}},
		{action, "c12 reachable again", Event{notUnderstood: `unknown words "c12 reachable again"`}},
		{action, "host all services", Event{notUnderstood: `unknown words "host all services"`}},
		{createSent, "T1 #3 to c2", Event{Term: "T1", Request: 3, Controller: 2}},
		{removeSent, "#2 to c1 count=2 T1,T2", Event{Term: "T1,T2", Request: 2, Controller: 1, Count: 2}},
		{removeSent, "#2 count=50", Event{Request: 2, Count: 50}},
		{removeSent, "nothing", Event{notUnderstood: `unknown words "nothing"`}},
		{"create-reply", "T1 #3 Success", Event{Request: 3, What: withOK}},
		{"create-reply", "T1 #3 (create notification)", Event{Request: 3, What: withOK}},
		{"create-reply", "T1 #3 FailedOther hint=StartOver", Event{Request: 3, What: withStartOver}},
		{"remove-reply", "#1 failed: not found", Event{Request: 1, What: withFailed}},
		{"remove-reply", "#1 busy", Event{Request: 1, What: withBusy}},
		{"remove-reply", "#1 perhaps", Event{Request: 1, notUnderstood: `unknown words "#1 perhaps"`}},
		{state, "T1 new->establishing (host called)", Event{Term: "T1", What: "new->establishing", Why: "host called"}},
		{state, "T1 removed ()", Event{Term: "T1", What: "removed"}},
		{state, "T1 created", Event{Term: "T1", What: "created"}},
		{"ctrl-event", "c1 channel closed", Event{Controller: 1, What: "closed"}},
		{"create-not-sent", "T87: channel too busy", Event{What: "too busy"}},
		{"limiter-window", "250 -> 225", Event{Count: 225}},
		{"heartbeat-close", "tls:c1:6262 timeSinceLastResponse=30.998s", Event{Controller: 1, IntervalMs: 30998}},
		{"validate-sent", "120 unknown ids", Event{Count: 120}},
		{"validate-reply", "T2 valid=true reason=X", Event{Term: "T2", What: "valid"}},
		{"validate-reply", "500 states", Event{Count: 500, What: "invalid"}},
		{"inspect", "end: T1 state=established operationActive=false",
			Event{Internals: map[string]any{"T1.state": "established", "T1.operationActive": "false"}}},
		{"inspect", "end: registry empty", Event{Internals: map[string]any{"entries": "0"}}},
		{"summary", "latencies seen by the router: c1=40ms", Event{Internals: map[string]any{"c1.latency": "40ms"}}},
		{"summary", "all creates: 41", Event{Internals: map[string]any{"creates": "41"}}},
		{"note", "Close() returned err=<nil>", Event{}},
	} {
		e := Event{Event: c.event, Detail: c.detail}
		e.parseDetail()
		c.want.Event, c.want.Detail = c.event, c.detail
		if !reflect.DeepEqual(e, c.want) {
			t.Errorf("%s %s:\nhave %+v\nwant %+v", c.event, c.detail, e, c.want)
		}
	}
}

// TestFormatDocListsEveryPhrase wants the documentation to list every phrase, and what it is since version 1.
func TestFormatDocListsEveryPhrase(t *testing.T) {
	text, err := os.ReadFile("FORMAT.md")
	if err != nil {
		t.Fatal(err)
	}
	for phrase, what := range actionPhrases {
		found := false
		for line := range strings.Lines(string(text)) {
			found = found || strings.Contains(line, "`"+phrase+"`") && strings.Contains(line, "`"+what+"`")
		}
		if !found {
			t.Errorf("FORMAT.md has no line with `%s` and `%s`", phrase, what)
		}
	}
}

// TestOmittedActionsAreInferred finds the actions that a script leaves out.
func TestOmittedActionsAreInferred(t *testing.T) {
	for _, c := range []struct{ events, want string }{
		{`[0,"action","host svcA"]`, "connect c1 at 0, lead c1 at 0"},
		{`[0,"action","control channel to c1 established"],[5,"create-sent","T1 #1 to c2"]`, "connect c2 at 0, lead c2 at 0"},
		{`[0,"action","controller available"]`, ""},
		{`[0,"action","controller available"],[7,"state","T1 new->establishing (host called)"]`, "host T1 at 7"},
		{`[0,"action","controller available"],[7,"action","host svcA"],[7,"state","T1 new->establishing (host called)"]`, ""},
		{`[0,"action","controller available"],[9,"state","T1 established->deleting (close called)"]`, "close T1 at 9"},
		{`[0,"action","controller available"],[9,"ctrl-event","c1 disconnected"],[12,"ctrl-event","c1 reconnected"]`,
			"lose c1 at 9, regain c1 at 12"},
		{`[0,"action","controller available"],[9,"ctrl-event","c1 channel closed"]`, "disconnect c1 at 9"},
		{`[0,"action","controller available"],[65000,"heartbeat-close","tls:c1:1 timeSinceLastResponse=30s"],` +
			`[65000,"ctrl-event","c1 channel closed"]`, "silence c1 at 35001"},
		{`[0,"action","controller available"],[0,"action","control channel to c2 established"],` +
			`[1000,"heartbeat","c1 received heartbeat"],[1000,"heartbeat","c2 received heartbeat"],` +
			`[12000,"heartbeat","c1 received heartbeat"]`, "silence c2 at 6500"},
		{`[0,"action","controller available"],[30000,"action","close all 12"]`, "host 12 services at 10000"},
	} {
		var rows [][3]any
		if err := json.Unmarshal([]byte("["+c.events+"]"), &rows); err != nil {
			t.Fatal(err)
		}
		tl := Timeline{Suite: "tunnel-HEAD"}
		for _, r := range rows {
			tl.Events = append(tl.Events, Event{Ms: r[0].(float64), Event: r[1].(string), Detail: r[2].(string)})
		}
		tl.normalize(0)
		var added []string
		for i := range tl.Events {
			if e := &tl.Events[i]; e.inferred {
				added = append(added, e.describeAction()+" at "+json.Number(jsonOf(e.Ms)).String())
			}
		}
		if have := strings.Join(added, ", "); have != c.want {
			t.Errorf("%s:\nhave %s\nwant %s", c.events, have, c.want)
		}
	}
}

func jsonOf(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}
