package delve

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/rpc/jsonrpc"
	"slices"
	"strings"
	"testing"
)

// An exchange is a call that a test expects, and Delve's reply in JSON. An empty reply stands for an error.
type exchange struct{ method, inParams, reply string }

// scriptedServer returns a server that expects exactly these calls.
func scriptedServer(t *testing.T, script ...exchange) *server {
	near, far := net.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer far.Close()
		requests := json.NewDecoder(far)
		for i, e := range script {
			var r struct {
				Method string
				Params json.RawMessage
				ID     int
			}
			err := requests.Decode(&r)
			if err != nil || r.Method != "RPCServer."+e.method || !strings.Contains(string(r.Params), e.inParams) {
				t.Errorf("call %d is %s %s, %v, want %s with %s", i, r.Method, r.Params, err, e.method, e.inParams)
				return
			}
			if e.reply == "" {
				fmt.Fprintf(far, `{"id":%d,"error":"refused"}`, r.ID)
			} else {
				fmt.Fprintf(far, `{"id":%d,"result":%s}`, r.ID, e.reply)
			}
		}
	}()
	s := &server{Client: jsonrpc.NewClient(near)}
	t.Cleanup(func() {
		s.Close()
		<-done
	})
	return s
}

// setsBreakpoint returns the calls that set a breakpoint, which gets the given ID.
func setsBreakpoint(location string, id int) []exchange {
	return []exchange{
		{"FindLocation", location, `{"Locations":[{"PC":1},{"PC":2,"PCs":[2,3]}]}`},
		{"CreateBreakpoint", `"addrs":[1,2,3]`, fmt.Sprintf(`{"Breakpoint":{"ID":%d}}`, id)},
	}
}

func hitsBreakpoint(id int, values ...any) exchange {
	var variables []string
	for _, v := range values {
		variables = append(variables, fmt.Sprintf(`{"Value":"%v"}`, v))
	}
	const state = `{"State":{"CurrentThread":{"BreakPoint":{"ID":%d},"BreakPointInfo":{"Variables":[%s]}}}}`
	return exchange{"Command", "continue", fmt.Sprintf(state, id, strings.Join(variables, ","))}
}

var exits = exchange{"Command", "continue", `{"State":{"Exited":true}}`}

func TestResumeRunsToABreakpointOrTheEnd(t *testing.T) {
	for _, c := range []struct {
		name   string
		script []exchange
		want   string
		fails  bool
	}{
		{"hit", []exchange{hitsBreakpoint(2, 10, 11)}, "&{2 [10 11]}", false},
		{"runtime.Breakpoint", []exchange{{"Command", "", "{}"}, hitsBreakpoint(1)}, "&{1 []}", false},
		{"exit", []exchange{exits}, "<nil>", false},
		{"crash", []exchange{hitsBreakpoint(-1)}, "<nil>", false},
		{"unreadable value", []exchange{hitsBreakpoint(1, "?")}, "<nil>", true},
		{"error", []exchange{{"Command", "", ""}}, "<nil>", true},
	} {
		if h, err := scriptedServer(t, c.script...).resume(); fmt.Sprint(h) != c.want || (err != nil) != c.fails {
			t.Errorf("%s: got %v, %v, want %s", c.name, h, err, c.want)
		}
	}
}

func TestFirstRunFindsTheCallThatLeadsToAStep(t *testing.T) {
	const code = `{"Disassemble":[{"Loc":{"PC":21,"File":"a.go","Line":4},"Bytes":"AAAA"},
		{"Loc":{"PC":24,"File":"a.go","Line":5},"Bytes":"AAAA"}]}` // two instructions of three bytes
	l := &lookahead{calls: map[int]call{}, server: scriptedServer(t, append(setsBreakpoint(stepFunction, 1),
		hitsBreakpoint(1, 2, 1, 99), hitsBreakpoint(1, 3, 1, 27),
		exchange{"Disassemble", `"StartPC":26`, code}, exchange{"FindLocation", "a.go:5", `{"Locations":[{"PC":16}]}`},
		exchange{"ClearBreakpoint", `"Id":1`, "{}"}, exchange{"Restart", "", "{}"})...)}
	if err := l.findCalls([]int{3}); err != nil || fmt.Sprint(l.calls) != fmt.Sprint(map[int]call{3: theCall}) {
		t.Errorf("got %v, %v, want %v", l.calls, err, theCall)
	}

	l = &lookahead{server: scriptedServer(t, append(setsBreakpoint(stepFunction, 1), exits)...)}
	if err := l.findCalls(nil); err != nil {
		t.Errorf("without steps: %v", err)
	}
	if err := l.findCalls([]int{3}); !errors.Is(err, errDiverged) {
		t.Errorf("for a step that is never made: %v", err)
	}
}

func TestSecondRunFindsTheArrivalsBeforeTheStops(t *testing.T) {
	const atStep, atFail, atLine, atCall = 1, 2, 3, 4
	line, fail := hitsBreakpoint(atLine, 1, 0, 0), hitsBreakpoint(atFail)
	step := []exchange{line, hitsBreakpoint(atCall, 1, 0, 0), hitsBreakpoint(atStep, 3, 1, 27)}
	tooOften := append(slices.Repeat([]exchange{line}, maxArrivals), exchange{"ClearBreakpoint", `"Id":3`, "{}"}, exits)
	for want, run := range map[string][]exchange{
		"step a.go:5 #0, failure a.go:5 #2": slices.Concat(step, []exchange{line, fail}),
		"step a.go:5 #0, failure a.go:5 #3": slices.Concat(step, []exchange{line, line, exits}),
		"step a.go:5 #1, failure a.go:5 #0": slices.Concat([]exchange{line, fail}, step),
		"step none, failure none":           tooOften,
	} {
		l := afterArrivals("")
		l.server = scriptedServer(t, slices.Concat(setsBreakpoint(stepFunction, atStep), setsBreakpoint(failFunction, atFail),
			setsBreakpoint("*0x10", atLine), setsBreakpoint("*0x18", atCall), run)...)
		err := l.findArrivals()
		if got := "step " + describe(l.beforeStep[3]) + ", failure " + describe(l.beforeFailure); got != want || err != nil {
			t.Errorf("got %s, %v, want %s", got, err, want)
		}
	}
}
