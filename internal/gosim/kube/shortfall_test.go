package kube

import (
	"fmt"
	"regexp"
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

func TestWorkThatIsLeftUndoneIsReported(t *testing.T) {
	logs := func(times int, line string) func(*script) {
		return func(s *script) {
			s.keepFailing(times, func() { s.LoggedError(s.now, line, true) })
			s.now = s.now.Add(map[bool]sim.Duration{true: 60 * sim.Minute}[times < 100])
		}
	}
	edit := func(s *script) { s.report("user", 2, 2, 1, "") }
	for name, c := range map[string]struct {
		play func(*script)
		want string // a pattern for the text, the doubt, and whether that is only about an edit
	}{
		"in order":                               {func(*script) {}, "^$"},
		"unready":                                {func(s *script) { s.report("op1", 1, 1, 1, "Down") }, `^orders/a is no longer ready: .*Down\);;false`},
		"suspended":                              {func(s *script) { s.report("op1", 1, 1, 1, "Suspended") }, "^$"},
		"behind":                                 {func(s *script) { s.report("op1", 1, 2, 1, "") }, "^orders/a stays behind: .* 1, and its spec of 2;;false"},
		"after edit":                             {edit, "^orders/a stays behind: .*;an edit may.*;true"},
		"refused edit":                           {func(s *script) { edit(s); s.report("op1", 2, 2, 2, "InvalidSpec") }, "^$"},
		"a spec that was good is called invalid": {func(s *script) { s.report("op1", 1, 1, 1, "Invalid") }, "no longer ready.*;;false"},
		"an edit is refused in the log":          {func(s *script) { edit(s); logs(100, "size is immutable")(s) }, ";an edit may.*;false"},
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
		}, "another object, which it may need;false"},
		"what the cluster lacks": {func(s *script) {
			s.Unreachable(s.now, "port 1 of pods/a refuses connections")
			s.report("op1", 1, 1, 1, "Down")
		}, ";the operator may still be waiting: port 1 of pods/a refuses connections;false"},
		"another one is never ready": {func(s *script) { s.put("user", "orders/b", `{'status': {'ready': false}}`) },
			"^orders/b never became ready.*;it may need more"},

		"errors for ever":     {logs(100, "no template"), "^the operator has failed .* last with: no template;;false"},
		"errors that end":     {logs(17, "no template"), "^$"},
		"conflicts":           {logs(100, "the object has been modified"), "^$"},
		"errors of a network": {logs(100, "dial tcp 1.2.3.4:5: timeout"), `;the operator may still be waiting: "dial tcp"`},
		"refusals for ever": {func(s *script) {
			r := &protocol.Request{Object: objectNamed("services/a"), Verb: "create", Writer: "op1", Code: 422}
			s.keepFailing(100, func() { s.Request(s.now, r) })
		}, "last with: op1: create services/a: 422;;false"},
	} {
		s := newScript(t, nil)
		s.report("user", 1, 1, 0, "Starting")
		s.report("op1", 1, 1, 1, "")
		c.play(s)
		got := ""
		if short := s.Shortfall(s.now); short != nil {
			got = fmt.Sprint(short.Text, ";", short.Doubt, ";", short.FollowsEdit)
		}
		if !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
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
	for isFirst, want := range map[bool]string{false: "orders waits for the finalizer x", true: "namespaces exists"} {
		s.HasFirstChecks = isFirst
		if got := s.CheckEndState(s.now).Class; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
