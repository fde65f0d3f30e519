package kube

import (
	"strings"
	"testing"
)

// retry repeats an attempt of the operator, with pauses.
func (s *script) retry(attempt func(*script)) {
	for range minRetries {
		attempt(s)
		s.wait()
	}
}

func (s *script) startReady() {
	s.put("user", "orders/a", `{}`)
	s.setStatus("orders/a", isReady)
}

func failExec(s *script) { s.answer("create", "pods/a/exec", 500) }

func TestReadyObjectDoesNotHideWhatTheOperatorKeepsAskingFor(t *testing.T) {
	request := func(verb, target string) func(*script) { return func(s *script) { s.answer(verb, target, 500) } }
	connect := func(s *script) { s.Unreachable(s.now, "db refuses") }
	for _, c := range []struct {
		name string
		play func(*script)
		want string
	}{
		{"exec", func(s *script) { s.retry(failExec) }, "it needs exec of pods/a"},
		{"attach", func(s *script) { s.retry(request("create", "pods/a/attach")) }, "it needs attach of pods/a"},
		{"portforward", func(s *script) { s.retry(request("get", "pods/a/portforward")) }, "it needs portforward of pods/a"},
		{"log", func(s *script) { s.retry(request("get", "pods/a/log")) }, "it needs log of pods/a"},
		{"proxy", func(s *script) { s.retry(request("get", "services/a/proxy")) }, "it needs proxy of services/a"},
		{"a connection that fails the reconciler", func(s *script) {
			s.retry(func(s *script) { connect(s); s.LoggedError(s.now, "boom", true) })
		}, "db refuses"},

		{"an exec that is given up at once", failExec, ""},
		{"a check of health", func(s *script) {
			s.retry(func(s *script) { connect(s); s.LoggedError(s.now, "unhealthy", false) })
		}, ""},
		{"errors long after a connection", func(s *script) {
			connect(s)
			s.wait()
			s.retry(func(s *script) { s.LoggedError(s.now, "boom", true) })
		}, ""},
	} {
		s := newScript(t, nil)
		s.startReady()
		c.play(s)
		for _, when := range []string{"at the end", "after the deletion"} {
			s.wait()
			got := strings.TrimPrefix(s.Untested(s.now), "the operator may still be waiting: ")
			if !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
				t.Errorf("%s, %s: got %q, want %q", c.name, when, got, c.want)
			}
			s.remove("user", "orders/a")
		}
	}
}

func TestOnlyAnOperatorThatIsHeldUpWaitsForALack(t *testing.T) {
	for name, c := range map[string]struct {
		play func(*script)
		want bool
	}{
		"it keeps needing exec":   {func(s *script) { s.retry(failExec) }, true},
		"it needed exec long ago": {func(s *script) { s.retry(failExec); s.now = s.now.Add(2 * MaxBackoff) }, false},
		"it only checks health":   {func(s *script) { s.Unreachable(s.now, "db refuses") }, false},
		"it fails by itself":      {func(s *script) { s.retry(func(s *script) { s.LoggedError(s.now, "boom", true) }) }, false},
	} {
		s := newScript(t, nil)
		s.startReady()
		c.play(s)
		if got := s.WaitsForLack(s.now); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestAConflictIsNotQuotedAsTheCauseOfLaterErrors(t *testing.T) {
	for first, want := range map[string]string{"the object has been modified": "no dashboard", "boom": "boom"} {
		s := newScript(t, nil)
		s.put("user", "orders/a", `{}`)
		s.put("op1", "configmaps/a", `{}`)
		s.LoggedError(s.now, first, true)
		s.retry(func(s *script) { s.LoggedError(s.now, "no dashboard", false) })
		if got := s.Untested(s.now); !strings.HasSuffix(got, "last with: "+want) {
			t.Errorf("after %q: got %q, want the error %q", first, got, want)
		}
	}
}

func TestEndStatesAreIncomparableWhileEitherRunWaits(t *testing.T) {
	nothing, keepFailing := func(*script) {}, func(s *script) { s.retry(failExec) }
	connect := func(s *script) { s.Unreachable(s.now, "db refuses") }
	for _, c := range []struct {
		name                      string
		withoutFaults, withFaults func(*script)
		want                      string
	}{
		{"neither waits", nothing, nothing, ""},
		{"a fault avoids the exec", keepFailing, nothing, "without faults the operator may still be waiting: it needs exec"},
		{"a fault leads to an exec", nothing, keepFailing, "the operator may still be waiting: it needs exec"},
		{"a fault leads to a connection", nothing, connect, "the operator may still be waiting: db refuses"},
		{"the operator gets by without the connection", connect, connect, ""},
		{"a fault stops it before the connection", connect, nothing, ""},
		{"the exec was long ago", nothing, func(s *script) { failExec(s); s.now = s.now.Add(2 * MaxBackoff) }, ""},
	} {
		s := newScript(t, referenceOf(t, func(s *script, _ int) { s.startReady(); c.withoutFaults(s) }))
		s.startReady()
		c.withFaults(s)
		if got := s.Incomparable(s.now, MaxBackoff); !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
