package history

import (
	"reflect"
	"strings"
	"testing"

	"gyre/sim"
)

// parse reads a history whose events are separated by bars, one per second. "a put x 1" is a call of client a, "a = 1"
// is its return, and "a put x 1 = 1" is both.
func parse(text string) *History {
	h := &History{}
	for i, event := range strings.Split(text, "|") {
		name, rest, _ := strings.Cut(strings.TrimSpace(event), " ")
		call, result, returns := strings.Cut(rest, "=")
		client, at := Client{int(name[0]), name}, sim.Time(i)*sim.Time(sim.Second)
		if call != "" {
			h.Record(client, at, "call "+call)
		}
		if returns {
			h.Record(client, at, "return "+result)
		}
	}
	return h
}

// verdict formats the result of a checker with everything that a user would see.
func verdict(t *testing.T, expect, history string) string {
	switch r, err := check(t, expect, parse(history)); {
	case err != nil:
		return "error: " + err.Error()
	case r.Violation != nil:
		return r.Violation.Text + "\n" + strings.Join(r.Violation.Lines, "\n")
	case r.Unknown != "":
		return "unknown: " + r.Unknown
	case r.Omitted != "":
		return "omitted: " + r.Omitted
	default:
		return "holds " + r.Note
	}
}

func TestVerdicts(t *testing.T) {
	for _, c := range []struct{ expect, history, want string }{
		{"linearizable", "a put x 1 = | a get x = 1 | b cas x 1 2 = ok | b cas x 1 3 = ok",
			"0s to 0s  a  put x \"1\"\n2s to 2s  b  cas x 1 2 returned ok\n3s to 3s  b  cas x 1 3 returned ok"},
		{"linearizable", "a put x 1 = | b cas x 1 2 = fail", `cas x 1 2, called at 1s, returned "fail"`},
		{"linearizable", "a put x 1 = | a put x 5 | b cas x 1 2 = fail", "holds"},
		{"linearizable", "a put x 1 = aborted | b get x = 1", "not linearizable"},
		{"linearizable", "a put x aborted = | b get x = aborted", "holds"},
		{"linearizable", "a put x 1 =", "omitted: only writes completed"},
		{"linearizable", "a put x 1 | b get x | c put x 2 = aborted", "unknown: no operation completed"},
		{"linearizable", "a put x 1 = | b swap x 2 =", `error: b printed "call swap x 2" at 1s: unknown operation (have get KEY,`},
		{"linearizable", "a incr x 1 =", "(expect counter would)"},
		{"linearizable", "a put x =", "write call put KEY VALUE..."},
		{"linearizable", "a cas x 1 2 = maybe", `it is followed by "return maybe" (write return ok`},
		{"linearizable", "a delete x = timeout", `it is followed by "return timeout"`},

		{"set", "a add s 1 =", "unknown: no members operation completed after a write"},
		{"set", "a add s 1 | b members s = [1] | c members s =", "members s lacks 1, which was in the set at 1s"},
		{"set", "a add s 1 = aborted | b members s = 1", "has 1, whose add was aborted"},
		{"set", "a add s 1 = aborted | a add s 1 = | b members s = 1", "holds"},
		{"set", "b members s = 1 | a add s 1 =", "before it was added"},
		{"set", "a add s 1 = | b members s = 1,2", "has 2, which nobody added"},
		{"set within=2s", "a add s 1 = | b members s = | b members s = 1", "holds"},
		{"set within=2s", "a add s 1 = | b members s = | b members s =", "lacks 1"},
		{"set within=2s", "a add s 1 = | b members s =", "unknown: no members operation began 2s after"},

		{"counter", "a incr n 2 = | b incr n 3 | c count n = 5 | c count n = 2", "after the counter had reached 5"},
		{"counter", "a incr n 1 | b incr n 1 | a = 1 | b = 1", "two increments both returned 1"},
		{"counter", "a incr n 2 = | b incr n 3 = aborted | c count n = 5", "add up to at most 2"},
		{"counter", "a incr n 2 = | b incr n 3 | c count n = 4", "returned 4, which no order of the operations explains"},
		{"counter", "a incr n 1 = | b incr n -1 | c count n = 0 | c count n = 1", "no order of the operations explains"},
		{"counter within=2s", "a incr n 2 = | c count n = 0 | c count n = 2", "holds"},
		{"counter", "a incr n 1e3 =", "must be an integer"},

		{"queue", "a enqueue q 1 = | b dequeue q =", "found nothing, but 1 was enqueued and never came out"},
		{"queue", "a enqueue q 1 = | c dequeue q | b dequeue q =", "holds 1 of the enqueued elements never came out"},
		{"queue", "a enqueue q 1 = | a enqueue q 2 = | c dequeue q | b dequeue q =", "can have taken only 1"},
		{"queue", "a enqueue q 1 = | a enqueue q 2 = | b dequeue q = 2 | b dequeue q = 1", "holds"},
		{"queue fifo", "a enqueue q 1 = | a enqueue q 2 = | b dequeue q = 2 | b dequeue q = 1", "ahead of it 1 was waiting"},
		{"queue", "a enqueue q 1 = | b dequeue q = 1 | b dequeue q = 1", "a second time"},
		{"queue at-least-once", "a enqueue q 1 = | b dequeue q = 1 | b dequeue q = 1", "holds"},
		{"queue at-least-once", "a enqueue q 1 = | c dequeue q | b dequeue q = | b dequeue q = 1", "holds"},
		{"queue within=2s", "a enqueue q 1 = | b dequeue q = | b dequeue q = 1", "holds"},
		{"queue", "a enqueue q 1 | a enqueue q 1 =", "elements must be unique"},

		{"serializable", "a txn append x 1 =", "unknown: no transaction with a read completed"},
		{"serializable", "a txn read x, read y = []", "one list for each read"},
		{"serializable", "a txn write x 1 =", `"write" begins no step`},
		{"serializable", "a txn append x 1 = aborted | a txn append x 1 = | b txn read x; read y = [[1],[]]", "holds"},
		{"serializable", "a txn read x, append y 1 | b txn read y, append x 2 = [] | a = []",
			"T1  0s to 2s  a  txn read x, append y 1 returned []\nT2  1s to 1s  b  txn read y, append x 2 returned []\n" +
				"T1 read x before T2 appended 2\nT2 read y before T1 appended 1"},
		{"strict-serializable", "a txn append x 1 = | b txn read x = []", "T1 returned before T2 was called"},
		{"strict-serializable", "a txn append x 1 | b txn read x = []", "holds"},
	} {
		if got := verdict(t, c.expect, c.history); !strings.Contains(got, c.want) {
			t.Errorf("expect %s: %s\ngot  %s\nwant %s", c.expect, c.history, got, c.want)
		}
	}
}

// Each anomaly is allowed up to some isolation level, and forbidden from there on.
func TestIsolationLevelsForbidTheirAnomalies(t *testing.T) {
	levels := []string{"read-committed", "snapshot-isolation", "serializable", "strict-serializable"}
	for _, c := range []struct {
		class       string
		forbiddenBy isolation
		history     string
	}{
		{"G0", readCommitted, "a txn append x 1 append y 1 | b txn append x 2 append y 2 | c txn read x read y = [1 2] [2 1]"},
		{"G1a", readCommitted, "a txn append x 1 = aborted | b txn read x = [1]"},
		{"G1b", readCommitted, "a txn append x 1 append x 2 = | b txn read x = [1]"},
		{"G1c", readCommitted, "a txn append x 1 read y = [2] | b txn append y 2 read x = [1]"},
		{"partial write", readCommitted, "a txn append x 1 append x 2 = | b txn read x = [2]"},
		{"internal inconsistency", readCommitted, "a txn append x 1 read x = []"},
		{"incompatible order", readCommitted, "a txn append x 1 | b txn append x 2 | c txn read x = [1] | c txn read x = [2]"},
		{classDuplicate, readCommitted, "a txn append x 1 | b txn read x = [1 1]"},
		{classUnexpected, readCommitted, "b txn read x = [1]"},
		{classLostUpdate, snapshotIsolation, "a txn read x append x 1 = [] | b txn read x append x 2 = []"},
		{"G-single", snapshotIsolation, "a txn append x 1 append y 1 | b txn read x read y = [] [1]"},
		{"G-single", snapshotIsolation, "a txn append x 1 = | b txn read x read x = [] [1]"},
		{"G-nonadjacent", snapshotIsolation,
			"a txn append x 1 = | b txn append y 1 = | c txn read x read y = [1] [] | d txn read x read y = [] [1]"},
		{"G2-item", serializable, "a txn read x append y 1 = [] | b txn read y append x 1 = []"},
		{"G2-item", serializable, "a txn read x append x 1 append y 1 = [] | b txn read y append x 2 = []"},
		{"G0-realtime", strictSerializable, "a txn append x 1 = | b txn append x 2 = | c txn read x = [2 1]"},
		{"G-single-realtime", strictSerializable, "a txn append x 1 = | c txn read y = [] | b txn read x = []"},
	} {
		for level, name := range levels {
			got, want := "", ""
			if v := mustCheck(t, name, parse(c.history)).Violation; v != nil {
				got = v.Class
			}
			if isolation(level) >= c.forbiddenBy {
				want = c.class
			}
			if got != want {
				t.Errorf("%s: %s: got %q, want %q", name, c.history, got, want)
			}
		}
	}
}

func TestTimeToConvergeBeginsAfterTheFaults(t *testing.T) {
	m, _ := FindModel("set")
	c, _ := m.NewChecker("within=2s")
	c.FaultsEnd = sim.Time(sim.Second)
	r, err := c.Check(parse("a add s 1 = | b members s = | b members s = | b members s = 1"))
	if err != nil || !reflect.DeepEqual(r, Result{}) {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestBadOptionsAreRejected(t *testing.T) {
	for _, line := range []string{"set fifo", "set within=0s", "set within=5", "linearizable within=1s", "queue lifo"} {
		name, options, _ := strings.Cut(line, " ")
		m, _ := FindModel(name)
		if _, err := m.NewChecker(options); err == nil {
			t.Errorf("%s is accepted", line)
		}
	}
}

func TestShareAndJSON(t *testing.T) {
	h := parse("a put x a b = | b get x | a cas x 1 2 = aborted | a = 5")
	if got, want := h.Share().String(), "2 of 3 operations answered (66%), 1 of them aborted"; got != want || h.StrayReturn != "a" {
		t.Errorf("got %q and a stray return of %q, want %q", got, h.StrayReturn, want)
	}
	var b strings.Builder
	const want = `{"client":97,"host":"a","op":"put","args":["x","a","b"],"status":"completed","result":"",` +
		`"call":{"line":1,"us":0},"return":{"line":2,"us":0}}` + "\n" +
		`{"client":98,"host":"b","op":"get","args":["x"],"status":"unanswered","result":"",` +
		`"call":{"line":3,"us":1000000},"return":null}` + "\n"
	if err := h.WriteJSON(&b); err != nil || !strings.HasPrefix(b.String(), want) {
		t.Errorf("%v\n%s", err, &b)
	}
}

func TestMissingElementListsOneMoreEnqueueThanUnansweredDequeues(t *testing.T) {
	const enqueues = "a enqueue q 1 = | a enqueue q 2 = | a enqueue q 3 = | "
	for dequeues, want := range map[string]string{
		"b dequeue q =":                             "1",
		"c dequeue q | b dequeue q =":               "1 2",
		"c dequeue q | d dequeue q | b dequeue q =": "1 2 3",
		"b dequeue q = 1 | b dequeue q =":           "2",
	} {
		r, err := check(t, "queue", parse(enqueues+dequeues))
		if err != nil || r.Violation == nil {
			t.Fatalf("%s: got %+v, %v, want a violation", dequeues, r, err)
		}
		var listed []string
		for _, o := range r.Violation.Ops {
			if o.Verb == verbEnqueue {
				listed = append(listed, o.Args[1])
			}
		}
		if got := strings.Join(listed, " "); got != want {
			t.Errorf("%s: lists the enqueues of %q, want %q", dequeues, got, want)
		}
	}
}

func TestOperationShowsAResultOnlyIfItHasOne(t *testing.T) {
	for event, want := range map[string]string{
		"a put x two words = ok": `0s to 0s  a  put x "two words"`,
		"a append x y = ok":      `0s to 0s  a  append x "y" returned ok`,
		"a put x":                "0s to ?  a  put x",
		"a put x 1 = aborted":    `0s to 0s  a  put x "1" was aborted`,
		"a get x":                "0s to ?  a  get x",
		"a get x =":              `0s to 0s  a  get x returned ""`,
		"a get x = aborted":      `0s to 0s  a  get x returned "aborted"`,
		"a dequeue q =":          "0s to 0s  a  dequeue q returned nothing",
		"a members s =":          "0s to 0s  a  members s returned nothing",
		"a add s 1 =":            "0s to 0s  a  add s 1",
	} {
		if got := parse(event).Ops[0].String(); got != want {
			t.Errorf("have %s, want %s", got, want)
		}
	}
}

func TestTextIsAbbreviatedOnlyIfThatShortensIt(t *testing.T) {
	head, tail := strings.Repeat("ä", 60), strings.Repeat("z", 100)
	for middle, want := range map[string]string{"12345": "12345", "123456": " ... "} {
		if got := abbreviate(head + middle + tail); got != head+want+tail {
			t.Errorf("%s: %s", middle, got)
		}
	}
}

func TestFirstClientWithASecondReturnIsRemembered(t *testing.T) {
	for text, want := range map[string]string{
		"a = 1 | b get x = 1": "", "a get x = 1 | b get x = 1 | b = 2 | a = 2": "b", "a get x | a get y = 1": "",
	} {
		if got := parse(text).StrayReturn; got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
