package story

import (
	"testing"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func clusterScript(t *testing.T) *script {
	t.Helper()
	p, err := programtest.ParseCluster(t, programtest.ClusterHead+"settle 1m")
	if err != nil {
		t.Fatal(err)
	}
	return &script{plan: p}
}

// create adds a write of the operator.
func (s *script) create(when, resource, name string) *kube.Write {
	w := &kube.Write{
		At: at(when), Writer: protocol.Writer{Name: "op1", Role: protocol.Operator}, Effect: kube.Creates,
		Object: protocol.Object{Resource: resource, Name: name},
	}
	s.Writes = append(s.Writes, w)
	return w
}

func TestFailedReadHasTheLineThatMadeIt(t *testing.T) {
	s := clusterScript(t)
	first := s.create("1s", "pods", "a")
	for line, text := range []string{"GET /api/v1/pods?watch=true", "GET /api/v1/pods", "POST /api/v1/pods"} {
		request := s.request("1690ms", "op1", kube.Host, text, nil)
		request.Stack = []flow.Frame{{Function: "main.reconcile", File: "main.go", Line: line}}
	}
	s.Refusals = []expect.Refusal{{At: at("1700ms"), Request: &protocol.Request{
		Object: protocol.Object{Resource: "pods"}, Verb: "list", Writer: "op1", Code: 500,
		Fault: &protocol.RequestFault{Kind: protocol.FailRead},
	}}}
	second := s.create("3s", "pods", "b")
	s.Violation = &expect.Violation{
		Property: "expect at most 1 pods", Host: kube.Host, At: at("4s"), Text: "too many pods",
		Involved: []expect.Moment{{Host: "op1", At: first.At}, {Host: "op1", At: second.At}},
	}
	steps := s.tell(undecided).Steps
	checkSteps(t, steps,
		"1s write op1: creates pods/a",
		"1.69s fault op1: list pods: 500 (fail-read)",
		"3s write op1: creates pods/b",
		"4s violation: violates at most 1 pods")
	if !t.Failed() && (len(steps[1].Stack) != 1 || steps[1].Stack[0].Line != 1) {
		t.Errorf("the read has the stack %v", steps[1].Stack)
	}
}

func TestStoryOfAnOperatorShowsWritesInsteadOfTraffic(t *testing.T) {
	s := clusterScript(t)
	first := s.create("1s", "pods", "a")
	s.create("1500ms", "secrets", "unrelated")
	s.Refusals = []expect.Refusal{{At: at("1700ms"), Request: &protocol.Request{
		Object: first.Object, Verb: "update", Writer: "op1", Code: 409, Message: "conflict",
	}}}
	request := s.request("1990ms", "op1", kube.Host, "POST /api/v1/namespaces/default/pods?timeout=1s", nil)
	request.Stack = []flow.Frame{{Function: "main.reconcile", File: "main.go", Line: 7}}
	s.log("2s", kube.Host, "too many pods", request)
	s.respond("2010ms", request, "201")
	second := s.create("2s", "pods", "b")
	s.WatchLags = map[*kube.Write]sim.Duration{second: sim.Second}
	s.Violation = &expect.Violation{
		Property: "expect at most 1 pods", Host: kube.Host, At: second.At, Text: "too many pods",
		Involved: []expect.Moment{{Host: "op1", At: first.At}, {Host: "op1", At: second.At}},
	}
	steps := s.tell(undecided).Steps
	checkSteps(t, steps,
		"1s write op1: creates pods/a",
		"1.7s log op1: update pods/a: 409 conflict",
		"1.99s write op1: creates pods/b [its watch had not yet shown it pods/a]",
		"2s violation: violates at most 1 pods")
	if !t.Failed() && (len(steps[0].Stack) != 0 || len(steps[2].Stack) != 1 || steps[2].Stack[0].Line != 7) {
		t.Errorf("the writes have the stacks %v and %v", steps[0].Stack, steps[2].Stack)
	}
}

func TestOnlyWritesWithinTheLagOfTheWatchAreUnseen(t *testing.T) {
	for lag, want := range map[sim.Duration]string{
		0:              "",
		sim.Second:     "",
		2 * sim.Second: "its watch had not yet shown it the last change of pods/b",
		3 * sim.Second: "its watch had not yet shown it pods/a and the last change of pods/b",
	} {
		s := clusterScript(t)
		s.create("1s", "pods", "a")
		s.create("2s", "pods", "b").Effect = kube.Updates
		s.create("3s", "secrets", "s")
		s.WatchLags = map[*kube.Write]sim.Duration{s.create("4s", "pods", "c"): lag}
		if got := s.run().unseenBy(3); got != want {
			t.Errorf("with a lag of %v: %q, want %q", lag, got, want)
		}
	}
}

func TestWriteHasNoStackIfTwoRequestsMayHaveMadeIt(t *testing.T) {
	for other, wantFrames := range map[string]int{"POST /api/v1/pods": 0, "PUT /api/v1/pods/ab": 1, "GET /api/v1/pods": 1} {
		s := clusterScript(t)
		for _, text := range []string{"POST /api/v1/pods", other} {
			s.request("990ms", "op1", kube.Host, text, nil).Stack = []flow.Frame{{Line: 7}}
		}
		s.create("1s", "pods", "a")
		if acts := s.run().acts; len(acts) != 1 || len(acts[0].Stack) != wantFrames {
			t.Errorf("beside %s, the acts are %+v, want one with %d frames", other, acts, wantFrames)
		}
	}
}

func TestStoryOfACheckShowsTheWritesToWhatItHasRead(t *testing.T) {
	s := clusterScript(t)
	secret := s.create("1s", "secrets", "a")
	s.create("2s", "secrets", "unread")
	s.Refusals = []expect.Refusal{{At: at("3s"), Request: &protocol.Request{
		Object: secret.Object, Verb: "create", Writer: "op1", Code: 409, Message: "exists",
	}}}
	s.create("4s", "deployments", "a")
	s.create("5s", "deployments", "b").Writer = protocol.Writer{Name: "deployment-controller", Role: protocol.Cluster}
	var cause *flow.Event
	for _, path := range []string{"/apis", "/apis/apps/v1/deployments", "/api/v1/namespaces/default/secrets/a"} {
		cause = s.respond("10s", s.request("10s", "check1", kube.Host, "GET "+path, cause), "200")
	}
	s.violate(s.log("11s", "check1", "wrong password", cause))
	checkSteps(t, s.tell(undecided).Steps,
		"1s write op1: creates secrets/a",
		"3s log op1: create secrets/a: 409 exists",
		"4s write op1: creates deployments/a",
		"11s violation check1: wrong password")
}
