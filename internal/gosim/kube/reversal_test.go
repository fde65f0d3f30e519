package kube

import (
	"fmt"
	"testing"
	"time"

	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// flip has op1 create a ConfigMap, change it once, and then reverse it n times. It calls between after each write.
func (s *script) flip(content string, n int, between func(s *script, i int)) {
	for i := range n + 2 {
		s.put("op1", "configmaps/a", content, i%2)
		between(s, i)
	}
}

const flippedData = `{'data':{'x':%d}}`

func TestLoopThatEndsByChanceIsReportedOnce(t *testing.T) {
	// Neither the reactions of the cluster, nor a status, nor the probe explain a reversal.
	s := newScript(t, nil)
	s.put("user", "widgets/a", `{}`)
	s.put("kubelet", "replicasets/a", `{}`)
	s.flip(flippedData, 10, func(s *script, i int) {
		s.put("kubelet", "replicasets/a", `{'spec':{'n':%d}}`, i)
		s.put("op1", "widgets/a", `{'status':{'n':%d}}`, i)
		s.now = s.now.Add(5 * sim.Millisecond)
		s.Touched(s.now, objectNamed("widgets/a"))
	})
	s.Disturb(s.now)
	wantViolation(t, s.first(), "")
	v := s.CheckReversals()
	wantViolation(t, v, "converges: configmaps/a .data.x flips: op1 undid its own write 10 times in 180ms, last from 0 to 1")
	if v.Evidence != evidence.Witness || v.Runaway || v.Class != "configmaps .data.x flips" {
		t.Errorf("got %+v", v)
	}
	wantViolation(t, s.CheckReversals(), "")
}

func TestEachPodAllowsForMoreReversals(t *testing.T) {
	for _, c := range []struct {
		pods, reversals int
		want            bool
	}{{0, 5, false}, {0, 6, true}, {3, 11, false}, {3, 12, true}} {
		s := newScript(t, nil)
		for i := range c.pods {
			s.put("kubelet", fmt.Sprint("pods/a", i), `{}`)
		}
		s.flip(flippedData, c.reversals, func(*script, int) {})
		if got := s.CheckReversals() != nil; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestReversalsWithAReasonAreNoLoop(t *testing.T) {
	for name, between := range map[string]func(s *script, i int){
		"a pause":      func(s *script, _ int) { s.now = s.now.Add(QuietPeriod) },
		"a fault":      func(s *script, _ int) { s.Disturb(s.now) },
		"a late watch": func(s *script, _ int) { s.behind = time.Second },
		"the user":     func(s *script, i int) { s.put("user", "widgets/a", `{'spec':{'n':%d}}`, i) },
		"a new object": func(s *script, i int) { s.put("op1", fmt.Sprint("jobs/a", i), `{}`) },
		"a new value":  func(s *script, i int) { s.put("op1", "statefulsets/a", `{'spec':{'partition':%d}}`, i) },
		"an exemption": func(s *script, _ int) { s.ignores = []Ignore{{"configmaps", ".data"}} },
	} {
		s := newScript(t, nil)
		s.flip(flippedData, 15, between)
		if v := s.CheckReversals(); v != nil {
			t.Errorf("%s: %s", name, v.Text)
		}
	}
	s := newScript(t, nil)
	s.flip(`{'status':{'ready':%d}}`, 15, func(*script, int) {})
	wantViolation(t, s.CheckReversals(), "")
}

func TestUndoingTheWriteOfAnotherIsNoReversal(t *testing.T) {
	s := newScript(t, nil)
	s.flip(flippedData, 1, func(*script, int) {})
	for range 15 {
		s.put("kubelet", "configmaps/a", flippedData, 1)
		s.put("op1", "configmaps/a", flippedData, 0)
	}
	wantViolation(t, s.CheckReversals(), "")
}
