package kube

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// report writes the order a. Its spec is a number, and an empty reason means that it is ready.
func (s *script) report(writer string, spec, generation, observed int, reason string) {
	status := map[bool]string{true: "True", false: "False"}[reason == ""]
	s.put(writer, "orders/a", `{'metadata': {'generation': %d}, 'spec': {'size': %d}, 'status': {'observedGeneration': %d,
		'conditions': [{'type': 'Ready', 'status': '%s', 'reason': '%s'}]}}`, generation, spec, observed, status, reason)
}

// keepFailing calls fail as often as a work queue retries within an hour, or up to a number of times.
func (s *script) keepFailing(times int, fail func()) {
	for i, end := 1, s.now.Add(60*sim.Minute); i <= times && s.now < end; i++ {
		s.now = s.now.Add(Backoff(i - 1))
		fail()
	}
}

// logErrors logs an error of a reconciler again and again.
func (s *script) logErrors(line string) {
	s.keepFailing(100, func() { s.LoggedError(s.now, line, true) })
}

// refuse makes the API server refuse a request again and again. The operator logs each answer.
func (s *script) refuse(verb, name string, code int, message string) {
	r := &protocol.Request{Object: objectNamed(name), Verb: verb, Writer: "op1", Code: code, Message: message}
	s.keepFailing(100, func() {
		s.Request(s.now, r)
		s.LoggedError(s.now, message, true)
	})
}

func TestWorkThatIsLeftUndoneIsReported(t *testing.T) {
	edit := func(s *script) { s.report("user", 2, 2, 1, "") }
	reports := func(reason string) func(*script) { return func(s *script) { s.report("op1", 1, 1, 1, reason) } }
	for name, c := range map[string]struct {
		play func(*script)
		want string // a pattern for the text, the doubt, and whether fresh objects can settle that
	}{
		"in order":               {func(*script) {}, "^$"},
		"unready":                {reports("Down"), `^orders/a is no longer ready: .*Down\);;false`},
		"suspended, but unasked": {reports("Suspended"), "no longer ready.*;;false"},
		"a good spec is invalid": {reports("Invalid"), "no longer ready.*;;false"},
		"behind":                 {func(s *script) { s.report("op1", 1, 2, 1, "") }, "^orders/a stays behind: .* 1, and its spec of 2;;false"},
		"after an edit":          {edit, "^orders/a stays behind: .*;an edit may.*;true"},
		"a refusal in the log":   {func(s *script) { edit(s); s.logErrors("size is immutable") }, ";an edit may.*;true"},
		"422 after an edit": {func(s *script) {
			edit(s)
			s.report("op1", 2, 2, 2, "")
			s.logErrors(`Service "a" is invalid: spec.ports[0].nodePort: Forbidden`)
		}, "^the operator has failed .*;an edit may.*;true"},
		"no recovery after a reversal": {func(s *script) {
			edit(s)
			s.report("op1", 2, 2, 2, "Down")
			s.report("user", 1, 3, 2, "Down")
			s.report("op1", 1, 3, 3, "Down")
		}, "^orders/a is no longer ready: .*;;false"},
		"a prerequisite is deleted": {func(s *script) {
			s.put("user", "secrets/a", `{}`)
			s.remove("user", "secrets/a")
			s.report("op1", 1, 1, 1, "Down")
		}, "another object, which it may need;true"},
		"what the cluster lacks": {func(s *script) {
			s.Unreachable(s.now, "port 1 of pods/a refuses connections")
			s.report("op1", 1, 1, 1, "Down")
		}, ";the operator may still be waiting: port 1 of pods/a refuses connections;false"},
		"another one is never ready": {func(s *script) { s.put("user", "orders/b", `{'status': {'ready': false}}`) },
			"^orders/b never became ready.*;it may need more"},
		"ignored after it was applied again": {func(s *script) {
			s.remove("user", "orders/a")
			s.put("user", "orders/a", `{'spec': {'size': 1}}`)
		}, "^orders/a was applied again, but the operator has not written its status.*;;false"},
		"reconciled after it was applied again": {func(s *script) {
			s.remove("user", "orders/a")
			s.put("user", "orders/a", `{'spec': {'size': 1}}`)
			s.report("op1", 1, 1, 1, "")
		}, "^$"},
		"422 for another name": {func(s *script) {
			s.remove("user", "orders/a")
			s.put("user", "orders/long", `{'spec': {'size': 1}, 'status': {'phase': 'Pending'}}`)
			s.refuse("create", "services/long-headless", 422, "must be no more than 63 characters")
		}, "63 characters;;false"},

		"errors for ever":          {func(s *script) { s.logErrors("no credentials") }, "^the operator has failed .*;;false"},
		"refusals for ever":        {func(s *script) { s.refuse("create", "services/a", 422, "no") }, "last with: no;;false"},
		"a kind that is not there": {func(s *script) { s.refuse("create", "routes/a", 404, "no") }, ";the operator may still"},
		"conflicts with nobody":    {func(s *script) { s.refuse("create", "pods/a", 409, "already exists") }, "exists;;false"},
		"errors that end": {func(s *script) {
			s.keepFailing(17, func() { s.LoggedError(s.now, "no template", true) })
			s.now = s.now.Add(60 * sim.Minute)
		}, "^$"},
		"races that are lost": {func(s *script) {
			s.keepFailing(100, func() {
				s.put("kubelet", "pods/a", `{'status': {'at': %d}}`, s.now)
				s.answer("update", "pods/a", 409)
				s.LoggedError(s.now, "try again", true)
			})
		}, "^$"},
	} {
		s := newScript(t, nil)
		s.report("user", 1, 1, 0, "Starting")
		s.report("op1", 1, 1, 1, "")
		c.play(s)
		got := ""
		if u := s.Unreconciled(s.now); u != nil {
			got = fmt.Sprint(u.Text, ";", u.Doubt, ";", u.FollowsEdit)
		}
		if !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

func TestStalledAndOutdatedConditionsAreNotReady(t *testing.T) {
	condition := func(name string, generation int) string {
		return fmt.Sprintf(`{'type': '%s', 'status': 'True', 'observedGeneration': %d}`, name, generation)
	}
	for conditions, want := range map[string]string{
		condition("Ready", 1):     "its condition Ready is of generation 1",
		condition("Available", 1): "its condition Available is of generation 1",
		condition("Synced", 1):    "its condition Synced is of generation 1",
		condition("DatabaseReady", 2) + "," + condition("WebReady", 1): "its condition WebReady is of generation 1",
		condition("Available", 2) + "," + condition("Stalled", 2):      "[Stalled].status is True",
		condition("Stalled", 2): "[Stalled].status is True",

		condition("Ready", 2) + "," + condition("Available", 1) + "," + condition("WebReady", 1): "",
		condition("Available", 0): "",
		condition("Ready", 2) + `, {'type': 'Stalled', 'status': 'False'}`: "",
	} {
		const object = `{'metadata': {'generation': %d}, 'spec': {'size': %[1]d}, 'status': {'conditions': [%s]}}`
		s := newScript(t, nil)
		s.put("user", "orders/a", object, 1, condition("Ready", 1))
		s.put("user", "orders/a", object, 2, condition("Ready", 1))
		s.put("op1", "orders/a", object, 2, conditions)
		if u := s.Unreconciled(s.now); (u == nil) != (want == "") || u != nil && !strings.Contains(u.Text, want) {
			t.Errorf("%s: got %+v, want %q", conditions, u, want)
		}
	}
}

func TestAnUnreadyObjectGetsTheLongestBackoff(t *testing.T) {
	s := newScript(t, nil)
	s.report("user", 1, 1, 1, "")
	s.report("op1", 1, 1, 1, "Down")
	if !s.MayYetFinish(s.now.Add(MaxBackoff)) || s.MayYetFinish(s.now.Add(2*MaxBackoff)) {
		t.Error("the operator must get one backoff, and no more")
	}
}

func TestRecoveredPanicsAreQuoted(t *testing.T) {
	for line, want := range map[string]string{
		"ERROR\tObserved a panic\t{\"controller\": \"a\", \"panic\": \"nil map\", \"stacktrace\": \"x\"}": "nil map",
		`{"level":"error","msg":"Observed a panic","panic":"nil map"}`:                                    "nil map",
		`E0101 panic.go:262] "Observed a panic" panic="nil map" stacktrace=<`:                             "nil map",
		"INFO\tObserved a panic in reconciler: nil map\t{\"controller\": \"a\"}":                          "nil map",
		"INFO\tno panic so far": "",
	} {
		if want != "" {
			want = "no lasting failure: the operator recovered from a panic: " + want
		}
		wantViolation(t, CheckPanic(line), want)
	}
}

func TestAStuckNamespaceIsBlamedOnItsContent(t *testing.T) {
	s := newScript(t, nil)
	s.put("user", "namespaces/a", `{'metadata': {'deletionTimestamp': 'now'}}`)
	s.put("user", "orders/a", `{'metadata': {'deletionTimestamp': 'now', 'finalizers': ['x']}}`)
	for version, want := range map[int]string{2: "orders waits for the finalizer x", 1: "namespaces exists"} {
		s.Version = version
		if got := s.CheckEndState(s.now).Class; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
