package kube

import (
	"fmt"
	"testing"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

func TestSlowLoopsAreToldFromPeriodicWork(t *testing.T) {
	const pod = `{'metadata': {'generateName': 'a-'}, 'spec': {'image': 'a'}}`
	replace := func(s *script, name, content string, args ...any) {
		s.remove("op1", name)
		s.put("op1", name, content, args...)
	}
	stamp := func(turn int) string { return fmt.Sprintf("2026-01-01T00:00:%02dZ", turn) }
	for name, c := range map[string]struct {
		turn func(s *script, turn int)
		want string
	}{
		"an equal replacement": {func(s *script, turn int) {
			replace(s, "services/a", `{'metadata': {'annotations': {'at': '%s'}}, 'spec': {'nodePort': %d}}`, stamp(turn), turn)
		}, "converges: services/a is replaced by an equal one by op1 every 30m"},
		"a replacement with a generated name": {func(s *script, turn int) {
			s.remove("op1", fmt.Sprint("pods/a-0000", turn-1))
			s.put("op1", fmt.Sprint("pods/a-0000", turn), pod)
		}, "converges: pods/a-* is replaced by an equal one by op1 every 30m"},
		"a flip beside a counter": {func(s *script, turn int) {
			s.put("op1", "configmaps/a", `{'data': {'count': '%d', 'mode': '%d'}}`, turn, turn%2)
		}, "converges: configmaps/a .data.mode flips: op1 changes it from 0 to 1 every 1h"},
		"a fight with the cluster": {func(s *script, _ int) {
			s.put("op1", "configmaps/a", `{'data': {'mode': 'a'}}`)
			s.put("kubelet", "configmaps/a", `{'data': {'mode': 'b'}}`)
		}, "converges: configmaps/a .data.mode flips: op1 changes it from b to a every 30m"},

		"a flip that the user asks for": {turn: func(s *script, turn int) {
			s.put("user", "orders/a", `{'spec': {'mode': %d}}`, turn%2)
			s.put("op1", "configmaps/a", `{'data': {'mode': '%d'}}`, turn%2)
		}},
		"a heartbeat and a status that cycles": {turn: func(s *script, turn int) {
			s.put("op1", "orders/a", `{'spec': {'seen': '%s'}, 'status': {'phase': '%d'}}`, stamp(turn), turn%2)
		}},
		"a lock with a new holder each time": {turn: func(s *script, turn int) {
			s.put("op1", "configmaps/a", `{'data': {'holder': 'h%d'}}`, turn)
			s.put("op1", "configmaps/a", `{'data': {'holder': 'none'}}`)
		}},
		"a scheduled Job": {turn: func(s *script, _ int) {
			replace(s, "jobs.batch/a", `{}`)
			s.put("kubelet", "jobs.batch/a", `{'status': {'conditions': [{'type': 'Complete', 'status': 'True'}]}}`)
		}},
		"a rotation with two slots, which restarts a pod": {turn: func(s *script, turn int) {
			s.put("op1", "secrets/a", `{'data': {'active': '%d', 'key': 'k%d'}}`, turn%2, turn)
			replace(s, "pods/a", `{}`)
		}},
		"a rolling restart": {turn: func(s *script, turn int) {
			for i := 0; turn == 0 && i < 10; i++ {
				s.put("op1", fmt.Sprint("pods/a-0000", i), pod)
			}
			s.remove("op1", fmt.Sprint("pods/a-0000", turn))
			s.put("op1", "configmaps/a", `{'data': {'members': 'some'}}`)
			s.put("op1", fmt.Sprint("pods/a-1000", turn), pod)
			s.put("op1", "configmaps/a", `{'data': {'members': 'all'}}`)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript(t, nil)
			for turn := range 10 {
				s.now = sim.Time(0).Add(sim.Duration(turn+1) * 30 * sim.Minute)
				c.turn(s, turn)
			}
			v := s.TakeSlowLoop()
			wantViolation(t, v, c.want)
			if v != nil && len(v.Writes) != 2 {
				t.Errorf("one cycle has two writes, but got %v", v.Writes)
			}
		})
	}
}

func TestOneReplacementKeepsARunGoing(t *testing.T) {
	s := newScript(t, nil)
	s.put("op1", "services/a", `{}`)
	if s.MayLoopSlowly(s.now, sim.Minute) {
		t.Error("a creation is taken for the beginning of a loop")
	}
	s.remove("op1", "services/a")
	s.put("op1", "services/a", `{}`)
	if !s.MayLoopSlowly(s.now.Add(sim.Minute), sim.Minute) || s.MayLoopSlowly(s.now.Add(2*sim.Minute), sim.Minute) {
		t.Error("a replacement must count for the given time, and no longer")
	}
}

func TestAFightOverForeignKeysIsOneFindingWhateverTheChild(t *testing.T) {
	const strips = "strips the labels or annotations of a neighbor"
	for _, c := range []struct{ rival, child, content, want string }{
		{protocol.Neighbor, "services/a", `{'metadata': {'labels': {'b': 'c'}}}`, strips},
		{protocol.Neighbor, "configmaps/a", `{'metadata': {'annotations': {'b': 'c'}}}`, strips},
		{protocol.Neighbor, "configmaps/a", `{'data': {'b': 'c'}}`, "configmaps .data.b flips"},
		{"op2", "services/a", `{'metadata': {'labels': {'b': 'c'}}}`, "services .metadata.labels.b flips"},
	} {
		s := newScript(t, nil)
		for range 2 * maxRecurrences {
			s.put("op1", c.child, `{}`)
			s.put(c.rival, c.child, "%s", c.content)
		}
		if v := s.first(); v == nil || v.Class != c.want {
			t.Errorf("%s writes %s: got %+v, want the class %q", c.rival, c.content, v, c.want)
		}
	}
}
