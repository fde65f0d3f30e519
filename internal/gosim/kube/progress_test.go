package kube

import (
	"fmt"
	"testing"

	"gyre/sim"
)

func TestWorkThatGrowsWithTheWorkloadIsNoLoop(t *testing.T) {
	const n = 1000
	forEachOrder := func(work func(s *script, i int)) func(*script) {
		return func(s *script) {
			for i := range n {
				s.put("user", fmt.Sprint("orders/o", i), `{}`)
			}
			for i := range n {
				work(s, i)
			}
		}
	}
	for name, play := range map[string]func(*script){
		"objects with children": forEachOrder(func(s *script, i int) {
			for _, resource := range []string{"services", "secrets", "pods"} {
				s.put("op1", fmt.Sprint(resource, "/o", i), `{}`)
			}
		}),
		"one index of all objects": forEachOrder(func(s *script, i int) { s.put("op1", "configmaps/index", flippedData, i) }),
		"a lock around each object": forEachOrder(func(s *script, i int) {
			s.put("op1", "configmaps/lock", flippedData, 1)
			s.put("op1", fmt.Sprint("orders/o", i), `{'status':{'ready':true}}`)
			s.put("op1", "configmaps/lock", flippedData, 0)
		}),
		"children that no number announces": func(s *script) {
			for i := range n {
				s.put("op1", fmt.Sprint("pods/a-", i), `{'metadata':{'generateName':'a-'}}`)
				s.put("op1", "widgets/a", `{'status':{'created':%d}}`, i)
			}
		},
		"as many children as the spec says": func(s *script) {
			s.put("user", "widgets/a", `{'spec':{'vms':%d}}`, maxCreations+1)
			for i := range maxCreations + 1 {
				s.put("op1", fmt.Sprint("pods/a-", i), `{}`)
			}
		},
		"a status that follows the pods of a Deployment": func(s *script) {
			s.put("user", "widgets/a", `{'spec':{'n':500}}`)
			for i := range 500 {
				s.put("kubelet", fmt.Sprint("pods/a-", i), `{}`)
				s.put("op1", "widgets/a", `{'spec':{'n':500},'status':{'ready':%d}}`, i)
			}
		},
		"as many slow steps as the spec says": func(s *script) {
			s.put("user", "widgets/a", `{'spec':{'steps':500}}`)
			for i := range 500 {
				s.now = s.now.Add(sim.Second)
				s.put("op1", "configmaps/a", flippedData, i)
			}
		},
		"a rolling restart": func(s *script) {
			const pod = `{'metadata':{'generateName':'a-'}}`
			for i := range 2 * maxRecurrences {
				s.put("op1", fmt.Sprint("pods/a-old", i), pod)
			}
			s.put("user", "widgets/a", `{}`)
			for i := range 2 * maxRecurrences {
				s.remove("op1", fmt.Sprint("pods/a-old", i))
				s.put("op1", fmt.Sprint("pods/a-new", i), pod)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript(t, nil)
			play(s)
			wantViolation(t, s.first(), "")
			wantViolation(t, s.CheckReversals(), "")
			if !s.IsProgressing(s.now) {
				t.Error("the work does not count as progress")
			}
		})
	}
}

func TestLoopIsFoundInALargeWorkloadToo(t *testing.T) {
	for want, write := range map[string]func(s *script, i int){
		"widgets/a .status.n is always new": func(s *script, i int) { s.put("op1", "widgets/a", `{'status':{'n':%d}}`, i) },
		"pods multiply":                     func(s *script, i int) { s.put("op1", fmt.Sprint("pods/random", i), `{}`) },
	} {
		s := newScript(t, nil)
		s.put("user", "widgets/a", `{'spec':{'size':100,'port':8080}}`)
		for i := 0; s.first() == nil && i <= 3000; i++ {
			write(s, i)
		}
		if v := s.first(); v == nil || v.Text[:len(want)] != want {
			t.Errorf("got %v, want %s", v, want)
		}
	}
}

func TestTimersOfManyObjectsAreToldFromALoop(t *testing.T) {
	for _, c := range []struct {
		objects       int
		gap           sim.Duration
		loops, isIdle bool
	}{{1, 2 * sim.Second, true, true}, {10, 2 * sim.Second, false, true}, {40, sim.Second / 2, false, false}} {
		s := newScript(t, nil)
		for i := range 150 {
			s.now = s.now.Add(c.gap)
			s.put("op1", fmt.Sprint("widgets/a", i%c.objects), `{'status':{'at':'2026-01-01T00:%02d:%02dZ'}}`, i/60, i%60)
		}
		loops, isIdle := s.IsLooping(s.now), s.IdlesBetweenWrites(s.now.Add(-30*sim.Second), s.now)
		if loops != c.loops || isIdle != c.isIdle || s.IsProgressing(s.now) {
			t.Errorf("%+v: it loops: %v; it idles: %v; it progresses: %v", c, loops, isIdle, s.IsProgressing(s.now))
		}
		if isNoted := s.PeriodicWrite(0) != nil; isNoted == c.loops {
			t.Errorf("%+v: a periodic write is noted: %v", c, isNoted)
		}
	}
}

func TestLargeNumbersAndNewObjectsDoNotHideAHotLoop(t *testing.T) {
	count := func(s *script, i int) { s.put("op1", "widgets/a", `{'status':{'n':%d}}`, i) }
	for name, turn := range map[string]func(s *script, i int){
		"a counter": count,
		"a child with a new name": func(s *script, i int) {
			s.put("op1", fmt.Sprint("secrets/a", i), `{}`)
			s.remove("op1", fmt.Sprint("secrets/a", i))
			count(s, i)
		},
		"a rollout": func(s *script, i int) {
			s.put("kubelet", fmt.Sprint("replicasets/a", i), `{}`)
			count(s, i)
		},
		"one more replica": func(s *script, i int) {
			s.put("op1", "deployments/a", `{'spec':{'replicas':%d}}`, i)
			s.put("kubelet", fmt.Sprint("pods/a", i), `{}`)
		},
	} {
		for version, want := range map[int]bool{LatestVersion: true, 3: false} {
			s := newScript(t, nil)
			s.Version = version
			s.put("user", "widgets/a", `{'spec':{'maxConnections':1024}}`)
			for i := 0; s.first() == nil && i < 2*maxObjectWrites; i++ {
				turn(s, i)
			}
			if got := s.first() != nil; got != want {
				t.Errorf("%s, checks %d: the loop is found: %t", name, version, got)
			}
		}
	}
}
