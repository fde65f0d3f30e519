package kube

import (
	"strings"
	"testing"
)

const owned = `'ownerReferences': [{'kind': 'Order', 'name': 'a'}]`

func TestTheEndStateMustNotDependOnTheWayThere(t *testing.T) {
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
			s := newScript(t, nil)
			fresh(s, 0)
			before := s.Summary()
			c.play(s)
			if c.want != "" {
				c.want = EndsAsIfFresh + ": " + c.want
			}
			wantViolation(t, s.CheckDetour(s.now, direct, s.Summary()), c.want)
			wantViolation(t, s.CheckDetour(s.now, NewReference([]*Summary{before}), s.Summary()), c.want) // one run
			wantViolation(t, s.CheckDetour(s.now, direct, before), "")                                    // A timer may have made a later difference.
		})
	}
}

func TestOnlyWorkThatIsDoneOnceNeedNotReturn(t *testing.T) {
	for resource, mustReturn := range map[string]bool{
		"certificaterequests": false, "pipelineruns": false, "rayjobs": false, "backups": false, "controllerrevisions": false,
		"cronjobs": true, "scheduledbackups": true, "certificates": true, "externalsecrets": true, "runners": true,
	} {
		fresh := func(s *script, _ int) {
			s.put("user", "orders/a", `{}`)
			s.put("op1", resource+"/a", `{'metadata': {`+owned+`}}`)
		}
		s := newScript(t, nil)
		fresh(s, 0)
		if got := s.Summary().Children()[0].MustReturn; got != mustReturn {
			t.Errorf("%s: MustReturn is %v", resource, got)
		}
		s.remove("user", resource+"/a")
		if v := s.CheckDetour(s.now, referenceOf(t, fresh), s.Summary()); (v != nil) != mustReturn {
			t.Errorf("%s: the violation after its deletion is %v", resource, v)
		}
	}
}

func TestAnEditNeedNotTakeEffectIfTheWorkHasBegunOrAFreshObjectIsRefused(t *testing.T) {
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
		s := newScript(t, nil)
		s.put("user", object, `{'spec': {'size': 1}}`)
		s.put("op1", "services/a", `{'metadata': {`+owned+`}}`)
		s.put("user", object, `{'spec': {'size': 2}}`)
		s.put("op1", object, `{'spec': {'size': 2}, 'status': {'message': 'done'}}`)
		if v := s.CheckDetour(s.now, direct, s.Summary()); (v != nil) != c.isViolation {
			t.Errorf("%+v: the violation is %v", c, v)
		}
		if work := s.EditedWork(); (work == c.resource) != (c.resource == "rayjobs") {
			t.Errorf("%+v: the run names %q as work whose edit it has not compared", c, work)
		}
	}
}

func TestTriedListsWhatWasStored(t *testing.T) {
	s := newScript(t, nil)
	s.put("user", "orders/a", `{'spec': {'size': 1, 'tls': {'on': true}}}`)
	s.put("op1", "configmaps/a", `{}`)
	s.put("user", "orders/a", `{'spec': {'size': 2, 'tls': {'on': false}}}`)
	s.remove("user", "configmaps/a")
	s.put("user", "orders/b", `{}`)
	s.put("user", "orders/b", `{'metadata': {'deletionTimestamp': 'now', 'finalizers': ['foregroundDeletion']}}`)
	tried := Tried{Declared: []string{"orders .spec.image", "orders .spec.size", "orders .spec.tls"}, Period: 180 * QuietPeriod}
	tried.Add(s.Tried())
	const want = `tried: apply, an edit of the spec, deletion, foreground deletion, a second object, a deleted child
not tried: deletion of a namespace, applying again, an edited child, a neighbor, mutation at admission
edited: orders .spec.size, .spec.tls.on
never edited: orders .spec.image
would have seen: loops with a period of up to 30m (for more, write: periods up to SPAN)`
	if got := strings.Join(tried.Lines(), "\n"); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
