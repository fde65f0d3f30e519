package kube

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A script feeds a checker the records that a control plane would print.
type script struct {
	*Checker
	t          *testing.T
	now        sim.Time
	revision   uint64
	uids       map[protocol.Object]string
	behind     time.Duration // of the next writes
	violations []*Violation
}

func newScript(t *testing.T, reference *Reference, ignores ...Ignore) *script {
	return &script{Checker: NewChecker(reference, ignores), t: t, uids: map[protocol.Object]string{}}
}

// referenceOf returns the reference of three runs, which play gets with their numbers.
func referenceOf(t *testing.T, play func(s *script, run int)) *Reference {
	var summaries []*Summary
	for run := range 3 {
		s := newScript(t, nil)
		play(s, run)
		summaries = append(summaries, s.Summary())
	}
	return NewReference(summaries)
}

// objectNamed returns the object with a name such as pods/a or jobs.batch/a. Orders are custom objects.
func objectNamed(name string) protocol.Object {
	resource, name, _ := strings.Cut(name, "/")
	resource, group, _ := strings.Cut(resource, ".")
	if resource == "orders" {
		group = "example.com"
	}
	return protocol.Object{Group: group, Resource: resource, Namespace: "default", Name: name}
}

func (s *script) store(writer, name string, content map[string]any) *Write {
	s.t.Helper()
	s.now, s.revision = s.now.Add(5*sim.Millisecond), s.revision+1
	roles := map[string]protocol.Role{
		"op1": protocol.Operator, "op2": protocol.Operator, "user": protocol.User, "kubelet": protocol.Cluster,
		protocol.Neighbor: protocol.Cluster,
	}
	record := &protocol.Stored{Writer: protocol.Writer{Name: writer, Role: roles[writer]}, Behind: s.behind}
	record.Object, record.Revision = objectNamed(name), s.revision
	if content == nil {
		delete(s.uids, record.Object)
	} else {
		if s.uids[record.Object] == "" {
			record.Created = record.Resource != "namespaces"
			s.uids[record.Object] = fmt.Sprintf("%08d-0000-0000-0000-000000000000", s.revision)
		}
		metadata, _ := content["metadata"].(map[string]any)
		if metadata == nil {
			metadata = map[string]any{}
		}
		metadata["uid"], metadata["resourceVersion"] = s.uids[record.Object], fmt.Sprint(s.revision)
		content["metadata"], content["apiVersion"] = metadata, "v1"
		record.Content, _ = json.Marshal(content)
	}
	w, violations, err := s.Store(s.now, record)
	if err != nil {
		s.t.Fatal(err)
	}
	s.violations = append(s.violations, violations...)
	return w
}

// put creates or updates an object. Its content is JSON with single quotes, and a format for args.
func (s *script) put(writer, name, content string, args ...any) *Write {
	s.t.Helper()
	var tree map[string]any
	if err := json.Unmarshal([]byte(strings.ReplaceAll(fmt.Sprintf(content, args...), "'", `"`)), &tree); err != nil {
		s.t.Fatal(err)
	}
	return s.store(writer, name, tree)
}

func (s *script) remove(writer, name string) { s.store(writer, name, nil) }

func (s *script) first() *Violation {
	if len(s.violations) == 0 {
		return nil
	}
	return s.violations[0]
}

// wantViolation compares the property and text of a violation with want, which is empty if there should be none.
func wantViolation(t *testing.T, v *Violation, want string) {
	t.Helper()
	got := ""
	if v != nil {
		got = v.Property + ": " + v.Text
	}
	if got != want {
		t.Fatalf("got  %q\nwant %q", got, want)
	}
}

func TestWriteNamesItsChangedFields(t *testing.T) {
	s := newScript(t, nil)
	const widget = `{'status':{'at':'2026-01-01T00:00:0%dZ','conditions':[%s,%s]}}`
	const ready, notReady, old = `{'type':'Ready','status':'True'}`, `{'type':'Ready','status':'False'}`, `{'type':'Old'}`
	if got, want := s.put("user", "widgets/a", widget, 1, notReady, old).String(), "user creates widgets/a"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	got := s.put("op1", "widgets/a", widget, 2, old, ready).String()
	want := "op1 updates widgets/a: .status.conditions[Ready].status False -> True, " +
		".status.conditions[order] Ready,Old -> Old,Ready, .status.at 2026-01-01T00:00:01Z -> 2026-01-01T00:00:02Z"
	if got != want {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestLongValuesAreShownWhereTheyDiffer(t *testing.T) {
	common := strings.Repeat("é", 60)
	if got, want := (Change{".a", common + "1", common + "2"}).String(), ".a ...éééééééééééé1 -> ...éééééééééééé2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLoopIsExplainedByAFieldThatTheOperatorWrites(t *testing.T) {
	s := newScript(t, nil)
	for i := range maxRecurrences + 2 {
		for n, writer := range []string{"op1", "kubelet", "kubelet", "kubelet"} {
			s.put(writer, "pods/a", `{'spec':{'x':%d},'status':{'n':%d}}`, i%2, n%3)
		}
	}
	wantViolation(t, s.CheckConverged(s.now), "converges: pods/a .spec.x flips: 0 (op1) <-> 1 (op1)")
}

func TestReorderedListIsAChangeButNoOtherEndState(t *testing.T) {
	const pod = `{'spec':{'env':[{'name':'%s'},{'name':'%s'}]}}`
	s := newScript(t, referenceOf(t, func(s *script, _ int) { s.put("op1", "pods/a", pod, "A", "B") }))
	s.put("op1", "pods/a", pod, "A", "B")
	got := s.put("op1", "pods/a", pod, "B", "A").String()
	if want := "op1 updates pods/a: .spec.env[order] A,B -> B,A"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	wantViolation(t, s.CheckEndState(s.now), "")
	if got := s.put("op1", "pods/a", pod, "B", "C").String(); strings.Contains(got, "[order]") {
		t.Errorf("another element counts as another order: %s", got)
	}
}

func TestWritesThatChangeOnlyOwnershipAreNoRecurrence(t *testing.T) {
	s := newScript(t, nil)
	for i := range maxObjectWrites {
		wantViolation(t, s.first(), "")
		s.put("op1", "widgets/a", `{'metadata':{'managedFields':[{'manager':'m','fieldsV1':%d}]}}`, i%2)
	}
	wantViolation(t, s.first(), "converges: widgets/a .metadata.managedFields[m].fields flips: 0 (op1) <-> 1 (op1)")
	if got := s.first().Evidence; got != evidence.Deadline {
		t.Errorf("the evidence is %s", got)
	}
}

func TestFightIsReportedWithFieldWritersAndOneCycle(t *testing.T) {
	s := newScript(t, nil)
	for range maxRecurrences + 1 {
		s.put("op1", "configmaps/a", `{}`)
		s.put("op2", "configmaps/a", `{'metadata':{'labels':{'team':'storage'}}}`)
	}
	v := s.first()
	wantViolation(t, v, "converges: configmaps/a .metadata.labels.team flips: (none) (op1) <-> storage (op2)")
	if len(v.Writes) != 2 || v.Evidence != evidence.AdversarialLasso || !v.Runaway {
		t.Errorf("got a cycle of %d writes and the evidence %s", len(v.Writes), v.Evidence)
	}
}

func TestRecreationRecursAlthoughTheServerAssignsNewIdentifiers(t *testing.T) {
	s := newScript(t, nil)
	for i := range maxRecurrences + 1 {
		s.put("op1", "services/a", `{'spec':{'clusterIP':'10.96.0.%d'}}`, i)
		s.remove("op1", "services/a")
	}
	wantViolation(t, s.first(), "converges: services/a is created by op1 and deleted by op1, again and again")
	if first := s.first().Writes[0]; first.Effect != Deletes {
		t.Errorf("the state with the service did not recur first: the cycle begins with %s", first)
	}
}

func TestLoopThatNeverRepeatsIsNoLivelock(t *testing.T) {
	s := newScript(t, nil)
	for i := range 30 {
		s.now = s.now.Add(sim.Second)
		s.put("op1", "widgets/a", `{'status':{'since':'2026-01-01T00:00:%02dZ'}}`, i)
	}
	wantViolation(t, s.first(), "")
	v := s.CheckConverged(s.now)
	wantViolation(t, v, "converges: widgets/a .status.since is always new: 2026-01-01T00:00:28Z (op1), "+
		"2026-01-01T00:00:29Z (op1), ...")
	if v.Evidence != evidence.Deadline || !strings.Contains(v.Notes[0], "is not known") {
		t.Errorf("the evidence is %s: %s", v.Evidence, v.Notes)
	}
	wantViolation(t, s.CheckConverged(s.now.Add(QuietPeriod)), "")
}

func TestEndlessCreationIsStoppedByCount(t *testing.T) {
	s := newScript(t, nil)
	for i := range maxCreations {
		wantViolation(t, s.first(), "")
		s.put("op1", fmt.Sprintf("jobs/a-%05d", i), `{'metadata':{'generateName':'a-'}}`)
	}
	wantViolation(t, s.first(), "converges: jobs/a-* multiplies: op1 keeps creating more")
}

func TestFlipsWithAnOutsideCauseOrAnExemptionAreNoLoop(t *testing.T) {
	for name, c := range map[string]struct {
		between func(*script)
		ignores []Ignore
	}{
		"a pause":            {between: func(s *script) { s.now = s.now.Add(QuietPeriod) }},
		"a fault":            {between: func(s *script) { s.Disturb(s.now) }},
		"the user":           {between: func(s *script) { s.put("user", "widgets/a", `{}`) }},
		"an ignored field":   {func(*script) {}, []Ignore{{"pods", ".status"}}},
		"ignored everywhere": {func(*script) {}, []Ignore{{protocol.AllResources, ".status.n"}}},
	} {
		s := newScript(t, nil, c.ignores...)
		for i := range 4 * maxRecurrences {
			s.put("op1", "pods/a", `{'status':{'n':%d}}`, i%2)
			c.between(s)
		}
		if v := s.first(); v != nil {
			t.Errorf("%s: %s", name, v.Text)
		}
	}
	if (Ignore{"pods", ".status.n"}).covers(objectNamed("pods/a"), ".status.name") {
		t.Error("an ignored field covers another that only begins like it")
	}
}

func TestStuckDeletionNamesFinalizerAndLastFailedRequest(t *testing.T) {
	s := newScript(t, nil)
	s.put("user", "widgets/a", `{'metadata':{'finalizers':['x/y']}}`)
	wantViolation(t, s.CheckEndState(s.now), "")
	s.put("user", "widgets/a", `{'metadata':{'finalizers':['x/y'],'deletionTimestamp':'2026-01-01T00:00:00Z'}}`)
	for range 3 {
		object := protocol.Object{Resource: "secrets", Name: "a"}
		s.Request(s.now, &protocol.Request{Object: object, Verb: "delete", Writer: "op1", Code: 404})
	}
	v := s.CheckEndState(s.now.Add(2 * sim.Minute))
	wantViolation(t, v, "deletions finish: widgets/a was deleted 2m ago, and still waits for the finalizer x/y")
	if want := "op1: delete secrets/a: 404 (3 times)"; len(v.Notes) != 1 || !strings.HasSuffix(v.Notes[0], want) {
		t.Errorf("got the notes %q, want %q", v.Notes, want)
	}
	s.remove("op1", "widgets/a")
	wantViolation(t, s.CheckEndState(s.now), "")
}

func TestChildrenAreCountedPerOwner(t *testing.T) {
	const pod = `{'metadata':{'generateName':'a-','ownerReferences':[{'kind':'Widget','name':'a','uid':'%s'}]}}`
	s := newScript(t, referenceOf(t, func(s *script, _ int) {
		s.put("op1", "pods/a-xxxx1", pod, "u1")
		s.put("op1", "pods/a-xxxx2", pod, "u1")
	}))
	s.put("op1", "pods/a-yyyy1", pod, "u1")
	s.put("op1", "pods/a-yyyy2", pod, "u1")
	s.put("op1", "pods/a-yyyy3", pod, "a later widget of the same name")
	s.put("op1", "jobs/a-yyyy4", pod, "u1")
	s.remove("op1", "pods/a-yyyy1")
	s.put("op1", "pods/a-yyyy5", pod, "u1")
	wantViolation(t, s.first(), "")
	s.put("op2", "pods/a-yyyy6", pod, "u1")
	wantViolation(t, s.first(), "no extra children: op2 created pods/a-yyyy6, so Widget a has 3 pods; without faults it "+
		"never has more than 2")
}

func TestDuplicatesWithoutFaultsAreNoted(t *testing.T) {
	const owned = `{'metadata':{'generateName':'a-','ownerReferences':[{'kind':'Widget','name':'a','uid':'u1'}]}}`
	reference := referenceOf(t, func(s *script, run int) {
		s.put("op1", "pods/a-xxxx1", owned)
		s.put("op1", "jobs/a-xxxx1", owned)
		if run != 1 {
			s.put("op1", "jobs/a-xxxx2", owned)
		}
	})
	notes := reference.Doubts()
	if len(notes) != 1 || !strings.Contains(notes[0], "jobs of Widget a reaches 1 in one run and 2 in another") {
		t.Errorf("got %q, want a note on the jobs alone", notes)
	}
}

func TestEndStateIsComparedWithoutWhatChanceDecides(t *testing.T) {
	const widget = `{'metadata':{'generation':%d},'status':{'observedGeneration':%d,'ready':%d,` +
		`'at':'2026-01-01T00:00:0%[1]dZ','pod':'a-abcd%[4]d','nonce':%[4]d}}`
	converge := func(s *script, run int) {
		s.put("op1", fmt.Sprint("pods/a-abcd", run), `{'metadata':{'generateName':'a-'}}`)
		s.put("op1", fmt.Sprint("secrets/random", run), `{}`)
		s.put("op1", "services/a", `{}`)
		s.put("op1", "widgets/a", widget, 1, 1, 2, run)
	}
	reference := referenceOf(t, converge)
	for _, c := range []struct {
		deviate func(*script)
		want    string
	}{
		{func(*script) {}, ""},
		{func(s *script) { s.put("op1", "widgets/a", widget, 5, 5, 2, 7) }, ""},
		{func(s *script) { s.put("op1", "namespaces/default", `{}`) }, ""}, // it was there before
		{func(s *script) { s.put("kubelet", "replicasets/old", `{}`) }, ""},
		{func(s *script) { s.put("kubelet", "services/a", `{'status':{'x':1}}`) }, ""},
		{func(s *script) { s.put("op2", "widgets/a", widget, 1, 1, 1, 7) },
			"widgets/a .status.ready is 1, as op2 wrote it; without faults it is 2"},
		{func(s *script) { s.put("user", "widgets/a", widget, 2, 1, 2, 7) },
			"widgets/a .status.observedGeneration is <outdated>, as op1 wrote it; without faults it is <current>"},
		{func(s *script) {
			s.put("op1", "widgets/a", `{'metadata':{'generation':1},'status':{'observedGeneration':1}}`)
		},
			"widgets/a .status.pod is not set; without faults it is a-*"},
		{func(s *script) { s.remove("op1", "services/a") }, "services/a is missing; without faults it exists"},
		{func(s *script) { s.put("op1", "services/b", `{}`) },
			"services/b, created by op1, is left over; without faults it does not exist"},
		{func(s *script) { s.put("op1", "secrets/another", `{}`) }, "there are 2 secrets with varying names; without faults there are 1"},
		{func(s *script) { s.put("op1", "pods/a-other", `{'metadata':{'generateName':'a-'}}`) },
			"there are 2 of pods/a-*; without faults there are 1"},
	} {
		s := newScript(t, reference)
		converge(s, 7)
		c.deviate(s)
		if c.want != "" {
			c.want = SameEndState + ": " + c.want
		}
		wantViolation(t, s.CheckEndState(s.now), c.want)
	}
}

func TestUndoIsReportedOnlyIfTheNewerWriteWasUnseen(t *testing.T) {
	revert := func(s *script, behind time.Duration) {
		s.put("user", "widgets/a", `{'spec':{'size':1}}`)
		s.put("user", "widgets/a", `{'spec':{'size':2}}`)
		s.now, s.behind = s.now.Add(sim.Second), behind
		s.put("op1", "widgets/a", `{'spec':{'size':1}}`)
	}
	neverReverts := referenceOf(t, func(*script, int) {})
	enforcesTheValue := referenceOf(t, func(s *script, _ int) { revert(s, 0) })
	for _, c := range []struct {
		reference *Reference
		behind    time.Duration
		want      string
	}{
		{neverReverts, 2 * time.Second, NoStaleUndo + ": op1 set widgets/a .spec.size back from 2 to 1, while its watch " +
			"had not yet shown it the write of user from 1.005s earlier"},
		{neverReverts, 500 * time.Millisecond, ""},
		{neverReverts, 0, ""},
		{enforcesTheValue, 2 * time.Second, ""},
	} {
		s := newScript(t, c.reference)
		revert(s, c.behind)
		wantViolation(t, s.first(), c.want)
	}

	s := newScript(t, neverReverts)
	s.behind = time.Second
	s.put("op1", "secrets/a", `{}`)
	s.remove("op1", "secrets/a")
	wantViolation(t, s.first(), "")
	s.put("user", "secrets/a", `{}`)
	s.remove("op1", "secrets/a")
	wantViolation(t, s.first(), NoStaleUndo+": op1 deleted secrets/a in place of its predecessor, while its watch had not "+
		"yet shown it the write of user from 5ms earlier")
}

func TestDeniedRequestIsAViolationUnlessIgnored(t *testing.T) {
	r := &protocol.Request{Object: protocol.Object{Group: "apps", Resource: "deployments"}, Verb: "list", Writer: "op1"}
	r.Code, r.Denied = 403, true
	wantViolation(t, NewChecker(nil, nil).Request(0, r),
		Authorized+`: op1 may not list deployments (API group "apps"): add that to its role`)
	wantViolation(t, NewChecker(nil, []Ignore{{Resource: "deployments"}}).Request(0, r), "")
}

func TestCreatingOrDeletingAnIgnoredObjectIsNoActivity(t *testing.T) {
	for name, wantQuiet := range map[string]bool{"leases/a": true, "pods/a": false} {
		s := newScript(t, nil, Ignore{Resource: "leases"})
		s.now = s.now.Add(QuietPeriod)
		s.put("op1", name, `{'spec':{'x':1}}`)
		if got := s.IsQuiet(s.now); got != wantQuiet {
			t.Errorf("after creating %s: IsQuiet = %v", name, got)
		}
		s.now = s.now.Add(QuietPeriod)
		s.remove("op1", name)
		if got := s.IsQuiet(s.now); got != wantQuiet {
			t.Errorf("after deleting %s: IsQuiet = %v", name, got)
		}
	}
}

func TestProbeLeavesOutWhatTheUserCreatedEarlier(t *testing.T) {
	s := newScript(t, nil)
	s.put("user", "roles/installed", `{}`)
	s.put("op1", "secrets/early", `{}`)
	workload := s.put("user", "widgets/a", `{}`)
	s.put("kubelet", "pods/a", `{}`)
	want := "/api/v1/namespaces/default/secrets/early /api/v1/namespaces/default/widgets/a"
	if got := strings.Join(s.ProbePaths(workload.At), " "); got != want || len(s.ProbePaths(0)) != 3 {
		t.Errorf("got %s, and %q in all", got, s.ProbePaths(0))
	}
}

func TestRunDoesNotEndBeforeTheLastCreationOfTheReference(t *testing.T) {
	const job = `{'metadata':{'generateName':'a-'}}`
	s := newScript(t, referenceOf(t, func(s *script, _ int) {
		s.put("op1", "jobs/a-first", job)
		s.now = s.now.Add(sim.Minute)
		s.put("op1", "jobs/a-later", job)
	}))
	s.put("op1", "jobs/a-first", job)
	s.put("op2", "jobs/a-again", job)
	if early, late := s.MayEndEarly(s.now.Add(QuietPeriod)), s.MayEndEarly(s.now.Add(2*sim.Minute)); early || !late {
		t.Errorf("before the last creation: %v; after it: %v", early, late)
	}
}

func TestBackoffDoublesAsInClientGo(t *testing.T) {
	for errors, want := range map[int]sim.Duration{
		0: 0, 1: 5 * sim.Millisecond, 16: 163_840 * sim.Millisecond, 18: 655_360 * sim.Millisecond,
		19: 1000 * sim.Second, 500: 1000 * sim.Second,
	} {
		if got := Backoff(errors); got != want {
			t.Errorf("after %d errors: got %s, want %s", errors, got, want)
		}
	}
}
