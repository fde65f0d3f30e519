package kube

import (
	"fmt"
	"strings"
	"testing"
)

const owned = `'ownerReferences': [{'kind': 'Order', 'name': 'a'}]`

// order writes the order a. status has the fields of its status.
func (s *script) order(writer string, size int, status string) {
	s.put(writer, "orders/a", `{'spec': {'size': %d}, 'status': {%s}}`, size, status)
}

// child writes a child of the order a. content has its fields other than the metadata.
func (s *script) child(writer, name, content string) {
	s.dependent(writer, name, "orders/a", "", content)
}

// dependent writes an object that has an owner. metadata and content have its further fields.
func (s *script) dependent(writer, name, owner, metadata, content string) {
	s.t.Helper()
	reference := fmt.Sprintf(`'ownerReferences': [{'kind': 'Owner', 'name': 'a', 'uid': '%s'}]`, s.uids[objectNamed(owner)])
	join := func(a, b string) string { return strings.TrimSuffix(a+","+b, ",") }
	s.put(writer, name, "{%s}", join(`'metadata': {`+join(reference, metadata)+`}`, content))
}

// verdictBeside returns what the end of a run without faults reports, given what fresh objects do.
func (s *script) verdictBeside(fresh func(s *script, run int)) *Violation {
	var summaries []*Summary
	for run := range 3 {
		control := newScript(s.t, nil, s.ignores...)
		fresh(control, run)
		summaries = append(summaries, control.Summary())
	}
	reference := NewReference(summaries)
	if !summaries[0].IsInOrder() {
		reference = nil
	}
	switch u := s.UnreconciledBeside(s.now, reference); {
	case u != nil && u.Doubt == "":
		return u.Violation
	case u != nil || reference == nil:
		return nil
	}
	return s.CheckAgainstFresh(s.now, reference, s.Summary())
}

func TestNoNameOrWordExcusesADifference(t *testing.T) {
	fresh := func(s *script, _ int) {
		s.order("user", 1, "")
		s.order("op1", 1, `'message': 'an optional Secret is missing'`)
		s.child("op1", "configmaps/a", `'data': {'a': '1', 'file': '# 2026-01-01T00:00:00Z size 1'}`)
		s.child("op1", "tasks.example.com/a", `'spec': {'restartPolicy': 'Never', 'revisionLimit': 1, 'keyGeneration': 'a'}`)
	}
	task := func(spec string) func(*script) {
		return func(s *script) { s.child("op1", "tasks.example.com/a", `'spec': {`+spec+`}`) }
	}
	cases := map[string]func(*script){
		".spec.restartPolicy is Always": task(`'restartPolicy': 'Always', 'revisionLimit': 1, 'keyGeneration': 'a'`),
		".spec.revisionLimit is 2":      task(`'restartPolicy': 'Never', 'revisionLimit': 2, 'keyGeneration': 'a'`),
		".spec.keyGeneration is b":      task(`'restartPolicy': 'Never', 'revisionLimit': 1, 'keyGeneration': 'b'`),
		"tasks/a is missing":            func(s *script) { s.remove("user", "tasks.example.com/a") },
		".data.file is": func(s *script) {
			s.child("op1", "configmaps/a", `'data': {'a': '1', 'file': '# 2026-01-01T00:00:00Z size 2'}`)
		},
		".data.a is x, as user wrote it": func(s *script) {
			s.child("user", "configmaps/a", `'data': {'a': 'x', 'file': '# 2026-01-01T00:00:00Z size 1'}`)
		},
		"services/a, created by op1, is left over": func(s *script) {
			s.order("op1", 1, `'message': 'cannot find the missing dashboard'`)
			s.child("op1", "services/a", "")
		},
	}
	for _, name := range []string{
		"statefulsets/a-shard1", "statefulsets/a-neo4j", "configmaps/a-5f7b9c", "services/a-v2", "backups.example.com/a",
	} {
		cases[strings.Replace(name, ".example.com", "", 1)+", created"] = func(s *script) { s.child("op1", name, "") }
	}
	for want, play := range cases {
		s := newScript(t, nil)
		fresh(s, 0)
		before := s.Summary()
		play(s)
		if v := s.verdictBeside(fresh); v == nil || !strings.Contains(v.Text, want) || v.Property != EndsAsIfFresh {
			t.Errorf("%s: got %+v and the warnings %v", want, v, s.Warnings())
		}
		if v := s.CheckAgainstFresh(s.now, referenceOf(t, fresh), before); v != nil {
			t.Errorf("%s: a timer may have made a difference that came later, but got %s", want, v.Text)
		}
	}
}

func TestUnrepairedFieldsOfAChildAreOneFinding(t *testing.T) {
	fresh := func(s *script, _ int) {
		s.order("user", 1, "")
		s.child("op1", "services/a", `'spec': {'port': 80, 'app': 'a', 'image': 'a'}`)
	}
	for spec, want := range map[string]string{
		`'port': 81, 'app': 'a', 'image': 'a'`: "services stay edited", `'port': 80, 'app': 'b', 'image': 'a'`: "services stay edited",
		`'port': 80, 'app': 'a', 'image': 'b'`: "services stay edited",
	} {
		s := newScript(t, nil)
		fresh(s, 0)
		s.child("user", "services/a", `'spec': {`+spec+`}`)
		if v := s.verdictBeside(fresh); v == nil || v.Class != want {
			t.Errorf("%s: got %+v, want the class %q", spec, v, want)
		}
	}
}

func TestAChildThatIsNotUpdatedIsOneFinding(t *testing.T) {
	const both = `'data': {'x': 'SIZE', 'y': 'SIZE'}`
	half := func(s *script) { s.child("op1", "configmaps/a", `'data': {'x': '1', 'y': '2'}`) }
	for _, c := range []struct {
		version        int
		child, content string
		react          func(*script)
		want           string
	}{
		{4, "configmaps/a", both, nothing, "configmaps/* is not updated"},
		{4, "configmaps/a", `'data': {'z': 'SIZE'}`, nothing, "configmaps/* is not updated"},
		{4, "configmaps/data-a", both, nothing, "configmaps/data-* is not updated"},
		{4, "configmaps/a", both, half, "configmaps .data.y"},
		{3, "configmaps/a", both, nothing, "configmaps .data.x"},
	} {
		s := newScript(t, nil)
		s.Version = c.version
		if v := edited(withContent(c.child, c.content), c.react)(s); v == nil || v.Class != c.want {
			t.Errorf("got %+v, want the class %q", v, c.want)
		}
	}
}

func TestScreenSuspectsAllButRandomValues(t *testing.T) {
	play := func(size int) func(*script, int) {
		return func(s *script, run int) {
			sized(size, withContent("secrets/a", fmt.Sprintf(`'data': {'size': 'SIZE', 'key': 'k%d'}`, run)))(s, 0)
		}
	}
	samples, fresh := referenceOf(t, play(1)), newScript(t, nil)
	play(2)(fresh, 4)
	for size, want := range map[int]bool{2: false, 1: true} {
		s := newScript(t, nil)
		play(size)(s, 5)
		s.order("user", 2, isReady)
		if got := s.Screen(s.now, NewReference([]*Summary{fresh.Summary()}), samples); (got != Suspicion{}) != want {
			t.Errorf("a Secret of size %d: got %+v", size, got)
		}
	}
}

func TestChildrenAreToldApartByWhatTheyDo(t *testing.T) {
	s := newScript(t, nil)
	s.order("user", 1, "")
	s.child("op1", "backups.example.com/done", `'status': {'phase': 'Completed'}`)
	s.child("op1", "backups.example.com/plan", "")
	s.child("op1", "jobs.batch/a", "")
	s.child("op1", "secrets/a", "")
	s.child("op1", "services/a", `'spec': {'ports': [{'name': 'web', 'port': 80}], 'at': '2026-01-01T00:00:00Z'}`)
	s.child("kubelet", "services/a", `'spec': {'ports': [{'name': 'web', 'port': 80}], 'at': '2026-01-01T00:00:00Z', 'ip': 'a'}`)
	var got []string
	for _, child := range s.Summary().Children() {
		got = append(got, fmt.Sprint(child.Object, child.IsMaintained, child.MustReturn, child.Fields()))
	}
	const want = "backups/done false false []; backups/plan true true []; jobs/a false false []; secrets/a true false []; " +
		"services/a true true [{[spec ports 0 name] web} {[spec ports 0 port] 80}]"
	if strings.Join(got, "; ") != want {
		t.Errorf("got  %s\nwant %s", strings.Join(got, "; "), want)
	}
}

func TestTriedListsWhatWasStored(t *testing.T) {
	s := newScript(t, nil)
	s.put("user", "orders/a", `{'spec': {'size': 1, 'tls': {'on': true}}}`)
	s.put("op1", "configmaps/a", `{}`)
	s.put("user", "orders/a", `{'spec': {'size': 2, 'tls': {'on': true}}}`)
	s.put("op1", "configmaps/a", `{'data': {'size': '2'}}`)
	s.put("user", "orders/a", `{'spec': {'size': 2, 'tls': {'on': false}}}`)
	s.remove("user", "configmaps/a")
	s.put("user", "orders/b", `{}`)
	s.put("user", "orders/b", `{'metadata': {'deletionTimestamp': 'now', 'finalizers': ['foregroundDeletion']}}`)
	tried := Tried{Declared: []string{"orders .spec.image", "orders .spec.size", "orders .spec.tls"}, Period: 180 * QuietPeriod}
	tried.Add(s.Tried())
	const want = `tried: apply, an edit of the spec, deletion, foreground deletion, a second object, a deleted child
not tried: a label or an annotation, an edited Secret or ConfigMap, deletion of a namespace, applying again, a long name, an edited child, a neighbor, mutation at admission
edited: orders .spec.size, .spec.tls.on
edited, but no child changed: orders .spec.tls.on
never edited: orders .spec.image
would have seen: loops with a period of up to 30m (for more, write: periods up to SPAN)`
	if got := strings.Join(tried.Lines(), "\n"); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
