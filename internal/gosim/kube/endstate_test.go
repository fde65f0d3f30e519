package kube

import (
	"fmt"
	"strings"
	"testing"
)

// wantEndState plays a run with faults against three without, and compares the text of the difference with want.
func wantEndState(t *testing.T, without, with func(s *script, run int), want string) {
	t.Helper()
	s := newScript(t, referenceOf(t, without))
	with(s, 7)
	if want != "" {
		want = SameEndState + ": " + want
	}
	wantViolation(t, s.CheckEndState(s.now), want)
}

// withData returns a run that creates a ConfigMap for each of the given contents of its data. The name of each is the
// prefix followed by something random. The server generates it if the prefix ends with a dash.
func withData(prefix string, data ...string) func(*script, int) {
	return func(s *script, run int) {
		for i, content := range data {
			generateName := ""
			if strings.HasSuffix(prefix, "-") {
				generateName = prefix
			}
			s.put("op1", fmt.Sprint("configmaps/", prefix, "xyz", run, i), `{'metadata':{'generateName':'%s'},'data':{%s}}`,
				generateName, content)
		}
	}
}

func TestObjectsWithoutStableNamesAreComparedAsMultisets(t *testing.T) {
	const one, two = `'zone':'z1'`, `'zone':'z2'`
	for prefix, family := range map[string]string{"a-": "configmaps/a-*", "random": "configmaps"} {
		even := withData(prefix, one, one, two, two)
		wantEndState(t, even, withData(prefix, two, one, two, one), "")
		wantEndState(t, even, withData(prefix, one, one, one, two),
			family+` .data.zone is "z1 (3 times) and z2", as op1 wrote it; without faults it is "z1 (2 times) and z2 (2 times)"`)

		const leader = one + `,'role':'leader'`
		wantEndState(t, withData(prefix, leader, one), withData(prefix, leader, leader),
			family+` .data.role is "leader (2 times)", as op1 wrote it; without faults it is leader`)
		wantEndState(t, withData(prefix, leader, two), withData(prefix, two+`,'role':'leader'`, one),
			family+" has 1 with .data.role leader and .data.zone z2; without faults it has 0")
	}
}

func TestCombinationsThatVaryWithoutFaultsAreNotCompared(t *testing.T) {
	leaderIn := func(s *script, run int) {
		zones := []string{`'zone':'z1'`, `'zone':'z2'`}
		zones[run%2] += `,'role':'leader'`
		withData("a-", zones...)(s, run)
	}
	wantEndState(t, leaderIn, leaderIn, "")
}

func TestRandomNamesDoNotHideAMissingObjectWithAFixedName(t *testing.T) {
	wantEndState(t, func(s *script, run int) {
		s.put("op1", "configmaps/fixed", `{}`)
		withData("random", "")(s, run)
	}, withData("random", "", ""), "there are 2 configmaps with varying names; without faults there are 1")
}

func TestEmptyObjectDiffersFromAnAbsentOne(t *testing.T) {
	budget := func(content string) func(*script, int) {
		return func(s *script, _ int) { s.put("op1", "budgets/a", "%s", content) }
	}
	const none, empty = `{'spec':{'n':1}}`, `{'spec':{'n':1,'selector':{}}}`
	for _, c := range [][3]string{
		{none, empty, "budgets/a .spec.selector is {}, as op1 wrote it; without faults it is (none)"},
		{empty, none, "budgets/a .spec.selector is not set; without faults it is {}"},
		{none, `{'spec':{'n':1,'rules':[{}]}}`, "budgets/a .spec.rules[0] is {}, as op1 wrote it; without faults it is (none)"},
		{empty, `{'spec':{'n':1,'selector':{'app':'a'}}}`,
			"budgets/a .spec.selector.app is a, as op1 wrote it; without faults it is (none)"},
		{empty, `{'spec':{'n':1,'selector':{'app':null}}}`, ""},
		{none, `{'spec':{'n':1,'rules':[]},'status':{},'metadata':{'labels':{}}}`, ""},
	} {
		wantEndState(t, budget(c[0]), budget(c[1]), c[2])
	}

	s := newScript(t, nil)
	s.put("op1", "budgets/a", empty)
	got := s.put("op1", "budgets/a", `{'spec':{'n':1,'selector':{'app':'a'}}}`).String()
	if want := "op1 updates budgets/a: .spec.selector.app (none) -> a"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestConditionOfAPhaseThatIsOverMayBeAbsent(t *testing.T) {
	// through returns a run in which a condition has the given statuses in turn.
	through := func(statuses ...string) func(*script, int) {
		return func(s *script, _ int) {
			s.put("user", "orders/a", `{'status':{'conditions':[{'type':'Ready','status':'True'}]}}`)
			for _, status := range statuses {
				s.put("op1", "orders/a",
					`{'status':{'conditions':[{'type':'Ready','status':'True'},{'type':'Busy','status':'%s'}]}}`, status)
			}
		}
	}
	const busy = "orders/a .status.conditions[Busy].status is "
	wantEndState(t, through("True", "False"), through(), "")
	wantEndState(t, through(), through("True", "False"), "")
	wantEndState(t, through("False"), through("False", "True", "False"), "")

	wantEndState(t, through("False"), through(), busy+"not set; without faults it is False")
	wantEndState(t, through(), through("False"), busy+"False, as op1 wrote it; without faults it is (none)")
	wantEndState(t, through(), through("False", "True"), busy+"True, as op1 wrote it; without faults it is (none)")
	wantEndState(t, through("True", "False"), through("True"), busy+"True, as op1 wrote it; without faults it is False")
	wantEndState(t, through("True"), through("True", "False"), busy+"False, as op1 wrote it; without faults it is True")
}

func TestFieldWhoseValueVariesMustStillBeThere(t *testing.T) {
	counted := func(s *script, run int) {
		s.put("user", "orders/a", `{}`)
		s.put("op1", "orders/a", `{'spec':{'replicas':2},'status':{'readyReplicas':%d}}`, 2-run%2)
	}
	wantEndState(t, counted, counted, "")
	wantEndState(t, counted, func(s *script, _ int) { s.put("user", "orders/a", `{'spec':{'replicas':2}}`) },
		"orders/a .status.readyReplicas is not set; without faults it is set")
	notes := referenceOf(t, counted).Doubts()
	if len(notes) != 2 || !strings.HasPrefix(notes[0], "only some runs without faults end with orders/a ready") ||
		!strings.HasSuffix(notes[1], ": orders/a .status.readyReplicas") {
		t.Errorf("got the notes %q", notes)
	}
}

func TestNoteNamesTheValuesThatAreNotCompared(t *testing.T) {
	notes := referenceOf(t, func(s *script, run int) {
		s.put("op1", "secrets/a", `{'data':{'user':'admin','password':'p%d'}}`, run)
		s.put("op1", "deployments/a", `{'spec':{'replicas':1,'hash':'h%d'}}`, run)
	}).Doubts()
	if len(notes) != 1 || !strings.HasSuffix(notes[0], "right: deployments/a .spec.hash, secrets/a .data.password") {
		t.Errorf("got the notes %q", notes)
	}
}

func TestRandomKeysAreNoDifference(t *testing.T) {
	withToken := func(more string) func(*script, int) {
		return func(s *script, run int) { s.put("op1", "widgets/a", `{'status':{'tokens':{'t%d':'ok'}%s}}`, run, more) }
	}
	wantEndState(t, withToken(""), withToken(""), "")
	wantEndState(t, withToken(""), withToken(`,'error':'x'`),
		"widgets/a .status.error is x, as op1 wrote it; without faults it is (none)")
}

func TestWhichReplicaLeadsIsNoDifference(t *testing.T) {
	signed := func(name string) func(*script, int) {
		return func(s *script, _ int) {
			s.SetReplicas([]string{"op1", "op2"})
			s.put("op1", "widgets/a", `{'status':{'by':'%s_id'}}`, name)
		}
	}
	wantEndState(t, signed("op1"), signed("op2"), "")
	wantEndState(t, signed("op1"), signed("shop2"),
		"widgets/a .status.by is shop2_id, as op1 wrote it; without faults it is <replica>_id")
}

func TestWhatTimersDoAfterTheDeadlineIsNoViolation(t *testing.T) {
	const job = `{'metadata':{'generateName':'a-'}}`
	s := newScript(t, referenceOf(t, func(s *script, _ int) {
		s.put("op1", "jobs/a-first", job)
		s.put("op1", "services/a", `{}`)
	}))
	s.put("op1", "jobs/a-first", job)
	s.MarkDeadline()
	s.put("op1", "jobs/a-later", job)
	wantViolation(t, s.first(), "")
	wantViolation(t, s.CheckEndState(s.now), SameEndState+": services/a is missing; without faults it exists")
	s.put("op1", "services/a", `{}`)
	wantViolation(t, s.CheckEndState(s.now), "")
	if got, want := s.LateDifference(), "there are 2 of jobs/a-*; without faults there are 1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
