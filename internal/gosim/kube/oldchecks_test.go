package kube

import (
	"fmt"
	"regexp"
	"testing"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// These tests hold the checks of version 2 to the verdicts under which findings were saved.

func newOldScript(t *testing.T) *script {
	s := newScript(t, nil)
	s.Version = 2
	return s
}

func TestOldChecksAllowTracesOfHistory(t *testing.T) {
	fresh := func(s *script, _ int) {
		s.put("user", "orders/a", `{'spec': {'size': 1}}`)
		s.put("op1", "configmaps/a", `{'metadata': {`+owned+`}, 'data': {'a': '1'}}`)
		s.put("op1", "secrets/a", `{'metadata': {`+owned+`}}`)
	}
	direct := referenceOf(t, fresh)
	staleKey := func(s *script) {
		s.put("op1", "configmaps/a", `{'metadata': {`+owned+`}, 'data': {'a': '1', 'b': '2'}}`)
	}
	for name, c := range map[string]struct {
		play func(*script)
		want string
	}{
		"a key stays":       {staleKey, "configmaps/a .data.b is 2, as op1 wrote it; after a fresh apply it is (none)"},
		"a child is absent": {func(s *script) { s.remove("user", "configmaps/a") }, "configmaps/a is missing; after a fresh apply it exists"},
		"a child stays": {func(s *script) { s.put("op1", "services/a", `{'metadata': {`+owned+`}}`) },
			"services/a, created by op1, is left over; after a fresh apply it does not exist"},
		"an annotation stays": {func(s *script) {
			s.put("op1", "configmaps/a", `{'metadata': {`+owned+`, 'annotations': {'tls': 'on'}}, 'data': {'a': '1'}}`)
		}, "configmaps/a .metadata.annotations.tls is on, as op1 wrote it; after a fresh apply it is (none)"},
		"an edit stays": {func(s *script) { s.put("user", "configmaps/a", `{'metadata': {`+owned+`}, 'data': {'a': 'x'}}`) },
			"configmaps/a .data.a is x, as user wrote it; after a fresh apply it is 1"},

		"a one-time Secret": {play: func(s *script) { s.remove("user", "secrets/a") }},
		"claims and revisions": {play: func(s *script) {
			s.put("op1", "persistentvolumeclaims/a", `{}`)
			s.put("op1", "configmaps/a-5f7b9c", `{'metadata': {`+owned+`}}`)
		}},
		"a time of restart": {play: func(s *script) {
			s.put("op1", "configmaps/a", `{'metadata': {`+owned+`, 'annotations': {'at': '2026-01-01T00:00:00Z'}}, 'data': {'a': '1'}}`)
		}},
		"an empty annotation": {play: func(s *script) {
			s.put("op1", "configmaps/a", `{'metadata': {`+owned+`, 'annotations': {'size': ''}}, 'data': {'a': '1'}}`)
		}},
		"a record of a deleted object": {play: func(s *script) {
			s.put("user", "orders/b", `{}`)
			s.put("op1", "configmaps/b", `{}`)
			s.remove("user", "orders/b")
		}},
		"a refusal in the status": {play: func(s *script) {
			staleKey(s)
			s.put("op1", "orders/a", `{'spec': {'size': 1}, 'status': {'message': 'size is immutable'}}`)
		}},
		"a default from the earlier spec": {play: func(s *script) {
			staleKey(s)
			s.put("user", "orders/a", `{'spec': {'size': 1, 'derived': 2}}`)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newOldScript(t)
			fresh(s, 0)
			before := s.Summary()
			c.play(s)
			if c.want != "" {
				c.want = EndsAsIfFresh + ": " + c.want
			}
			wantViolation(t, s.CheckAgainstFresh(s.now, direct, s.Summary()), c.want)
			wantViolation(t, s.CheckAgainstFresh(s.now, NewReference([]*Summary{before}), s.Summary()), c.want) // one run
			wantViolation(t, s.CheckAgainstFresh(s.now, direct, before), "")                                    // A timer may have made a later difference.
		})
	}
}

func TestOldChecksTellOneTimeWorkByItsName(t *testing.T) {
	for resource, mustReturn := range map[string]bool{
		"certificaterequests": false, "pipelineruns": false, "rayjobs": false, "backups": false, "controllerrevisions": false,
		"cronjobs": true, "scheduledbackups": true, "certificates": true, "externalsecrets": true, "runners": true,
	} {
		fresh := func(s *script, _ int) {
			s.put("user", "orders/a", `{}`)
			s.put("op1", resource+"/a", `{'metadata': {`+owned+`}}`)
		}
		s := newOldScript(t)
		fresh(s, 0)
		s.remove("user", resource+"/a")
		if v := s.CheckAgainstFresh(s.now, referenceOf(t, fresh), s.Summary()); (v != nil) != mustReturn {
			t.Errorf("%s: the violation after its deletion is %v", resource, v)
		}
	}
}

func TestOldChecksTellARefusalByItsWords(t *testing.T) {
	for _, c := range []struct {
		resource, freshStatus string
		isViolation           bool
	}{
		{"sites", "done", true},
		{"sites", "the spec is invalid", false},
		{"rayjobs", "done", false},
		{"raycronjobs", "done", true},
	} {
		object := c.resource + "/a"
		direct := referenceOf(t, func(s *script, _ int) {
			s.put("user", object, `{'spec': {'size': 2}}`)
			s.put("op1", object, `{'spec': {'size': 2}, 'status': {'message': '%s'}}`, c.freshStatus)
		})
		s := newOldScript(t)
		s.put("user", object, `{'spec': {'size': 1}}`)
		s.put("op1", "services/a", `{'metadata': {`+owned+`}}`)
		s.put("user", object, `{'spec': {'size': 2}}`)
		s.put("op1", object, `{'spec': {'size': 2}, 'status': {'message': 'done'}}`)
		if v := s.CheckAgainstFresh(s.now, direct, s.Summary()); (v != nil) != c.isViolation {
			t.Errorf("%+v: the violation is %v", c, v)
		}
		if work := s.EditedOneTimeWork(); (work == c.resource) != (c.resource == "rayjobs") {
			t.Errorf("%+v: the run names %q as work whose edit it has not compared", c, work)
		}
	}
}

func TestOldChecksExcuseUndoneWorkByItsWords(t *testing.T) {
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
		s := newOldScript(t)
		s.report("user", 1, 1, 0, "Starting")
		s.report("op1", 1, 1, 1, "")
		c.play(s)
		got := ""
		if short := s.Unreconciled(s.now); short != nil {
			got = fmt.Sprint(short.Text, ";", short.Doubt, ";", short.FollowsEdit)
		}
		if !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}
