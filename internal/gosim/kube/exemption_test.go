package kube

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/sim"
)

// An episode runs an operator, and returns the violation at its end.
type episode func(s *script) *Violation

func unreadyFor(reason string) string {
	return `'conditions':[{'type':'Ready','status':'False','reason':'` + reason + `'}]`
}

// sized returns the run of an order that becomes ready, and whose children the function writes.
func sized(size int, children func(s *script, size int)) func(*script, int) {
	return func(s *script, _ int) {
		s.order("user", size, "")
		children(s, size)
		s.order("op1", size, isReady)
	}
}

// edited returns an episode in which the size of an order changes from 2 to 1, and the operator then reacts.
func edited(children func(s *script, size int), react func(s *script)) episode {
	return func(s *script) *Violation {
		sized(2, children)(s, 0)
		s.order("user", 1, isReady)
		react(s)
		return s.verdictBeside(sized(1, children))
	}
}

// tampered returns an episode in which something happens to the children of an order.
func tampered(children func(s *script, size int), happen func(s *script)) episode {
	return func(s *script) *Violation {
		sized(1, children)(s, 0)
		s.wait()
		happen(s)
		return s.verdictBeside(sized(1, children))
	}
}

func statefulSet(s *script, size int) {
	s.child("op1", "statefulsets/a", fmt.Sprintf(`'spec': {'replicas': %d}`, size))
}

func annotated(annotations string) func(*script) {
	return func(s *script) { s.dependent("op1", "services/a", "orders/a", `'annotations': {`+annotations+`}`, "") }
}

// withContent returns a function that writes one child. SIZE in its content stands for the size of the order.
func withContent(name, content string) func(*script, int) {
	return func(s *script, size int) { s.child("op1", name, strings.ReplaceAll(content, "SIZE", fmt.Sprint(size))) }
}

func nothing(*script) {}

func labeled(writer, value string) func(*script) {
	return func(s *script) { s.dependent(writer, "services/a", "orders/a", `'labels': {'app': '`+value+`'}`, "") }
}

func hashedConfig(s *script, size int) {
	s.child("op1", fmt.Sprint("configmaps/a-hash", size), "")
	s.child("op1", "deployments/a", fmt.Sprintf(`'spec': {'config': 'a-hash%d'}`, size))
}

func finishedJob(s *script, size int) {
	withContent("jobs.batch/a", `'spec': {'size': SIZE}, 'status': {'phase': 'Succeeded'}`)(s, size)
}

func throughPhases(s *script, statuses ...string) {
	s.order("user", 1, "")
	for _, status := range statuses {
		s.order("op1", 1, `'conditions':[{'type':'Progressing','status':'`+status+`'}]`)
	}
}

func phaseSkipped(statuses ...string) episode {
	return func(s *script) *Violation {
		var summaries []*Summary
		for range 3 {
			control := newScript(s.t, nil, s.ignores...)
			throughPhases(control, statuses...)
			summaries = append(summaries, control.Summary())
		}
		s.reference = NewReference(summaries)
		throughPhases(s)
		return s.CheckEndState(s.now)
	}
}

func staleWrite(statuses ...string) episode {
	return func(s *script) *Violation {
		s.reference = referenceOf(s.t, func(*script, int) {})
		for _, status := range statuses {
			s.setStatus("orders/a", status)
			s.behind = time.Second
		}
		return s.first()
	}
}

func replacedJob(status string) episode {
	return func(s *script) *Violation {
		for range 6 {
			s.now = s.now.Add(sim.Minute)
			s.remove("op1", "jobs.batch/a")
			s.put("op1", "jobs.batch/a", `{}`)
			s.put("kubelet", "jobs.batch/a", `{'status': {%s}}`, status)
		}
		return s.TakeSlowLoop()
	}
}

func guardedDeletion(then func(*script)) episode {
	return func(s *script) *Violation {
		const deleted = `{'metadata': {'deletionTimestamp': 'now', 'finalizers': ['x']}, 'status': {'message': '%s'}}`
		s.put("user", "orders/a", `{}`)
		s.put("user", "orders/a", deleted, "")
		s.put("op1", "orders/a", deleted, "it is still in use")
		then(s)
		if s.WhyDeletionIsBlocked() != "" {
			return nil
		}
		return s.CheckEndState(s.now)
	}
}

// allowed has what correct operators do, by the exemption that lets it pass. The published ones once gave false alarms.
var allowed = map[Exemption]map[string]episode{
	otherSpec: {"a default from the earlier spec": edited(statefulSet, func(s *script) {
		s.put("op1", "orders/a", `{'spec': {'size': 1, 'derived': 2}, 'status': {%s}}`, isReady)
	})},
	InactiveSpec: {
		"KubeRay's RayJob goes on with a spec that a fresh one may not have": func(s *script) *Violation {
			s.order("user", 2, "")
			s.child("op1", "rayclusters.ray.io/a", "")
			s.order("op1", 2, `'jobDeploymentStatus': 'Initializing'`)
			s.order("user", 1, `'jobDeploymentStatus': 'Initializing'`)
			return s.verdictBeside(func(s *script, _ int) {
				s.order("user", 1, "")
				s.order("op1", 1, `'jobDeploymentStatus': 'ValidationFailed'`)
			})
		},
		"an edit suspends the object": func(s *script) *Violation {
			sized(1, statefulSet)(s, 0)
			suspend := func(s *script, _ int) { s.order("user", 0, isReady); s.order("op1", 0, unreadyFor("Asleep")) }
			suspend(s, 0)
			return s.verdictBeside(suspend)
		},
		"a second object is turned away": tampered(statefulSet, func(s *script) {
			s.put("user", "orders/b", `{}`)
			s.setStatus("orders/b", unreadyFor("OnlyOne"))
		}),
	},
	refusedEdit: {
		"it becomes unready": edited(statefulSet, func(s *script) { s.order("op1", 1, unreadyFor("Nein")) }),
		"it stays ready, and keeps failing": edited(statefulSet, func(s *script) {
			s.order("op1", 1, `'conditions':[{'type':'Ready','status':'True'},{'type':'Success','status':'False'}]`)
			s.logErrors("no")
		}),
		"it passes on the API server's answer, and gives up": edited(statefulSet, func(s *script) {
			s.answer("update", "statefulsets/a", 422)
			s.order("op1", 1, unreadyFor("Forbidden"))
		}),
	},
	reportedChild: {"a deleted child": tampered(statefulSet, func(s *script) {
		s.remove("user", "statefulsets/a")
		s.order("op1", 1, unreadyFor("Weg"))
	})},
	relabeledChild: {"its cache selects by the label": tampered(func(s *script, _ int) { labeled("op1", "a")(s) },
		func(s *script) { labeled("user", "b")(s); s.answer("create", "services/a", 409) })},
	editedPod: {"it only replaces missing pods": tampered(withContent("pods/a", `'spec': {'image': 'a'}`),
		func(s *script) { s.child("user", "pods/a", `'spec': {'image': 'b'}`) })},
	atRest: {"an idle object hibernates": tampered(statefulSet, func(s *script) {
		statefulSet(s, 0)
		s.order("op1", 1, unreadyFor("Idle"))
	})},
	finishedWork: {
		"a Job has run": edited(finishedJob, nothing),
		"an object whose Job has run": edited(func(s *script, size int) {
			finishedJob(s, 1)
			withContent("configmaps/a", `'data': {'size': 'SIZE'}`)(s, size)
		}, nothing),
	},
	servedRequest: {"cert-manager does not repeat a CertificateRequest": tampered(
		withContent("certificaterequests.cert-manager.io/a-1", `'status': {`+isReady+`}`),
		func(s *script) { s.remove("user", "certificaterequests.cert-manager.io/a-1") })},
	oldRevision: {
		"a ControllerRevision": edited(withContent("configmaps/a", ""), func(s *script) {
			s.child("op1", "controllerrevisions.apps/a-old", "")
		}),
		"a reference has moved on": edited(hashedConfig, func(s *script) { hashedConfig(s, 1) }),
		"a reference has moved back": tampered(hashedConfig, func(s *script) {
			for _, size := range []int{2, 1} {
				s.order("user", size, isReady)
				hashedConfig(s, size)
			}
		}),
		"a successor without a reference": edited(func(s *script, size int) {
			s.child("op1", fmt.Sprint("configmaps/a-hash", size), "")
		}, func(s *script) { s.child("op1", "configmaps/a-hash1", "") }),
	},
	keptData: {
		"a claim stays": edited(func(s *script, size int) {
			s.child("op1", "persistentvolumeclaims/a-1", "")
			s.child("op1", fmt.Sprint("persistentvolumeclaims/a-", size), "")
		}, nothing),
		"a Secret is lost": tampered(withContent("secrets/a", ""), func(s *script) { s.remove("user", "secrets/a") }),
	},
	generatedSecret: {"the first user of a database": func(s *script) *Violation {
		credentials := func(size, run int) func(*script, int) {
			return sized(size, withContent("secrets/a", fmt.Sprintf(`'data': {'user': 'uSIZE', 'password': 'p%d'}`, run)))
		}
		credentials(2, 7)(s, 0)
		s.order("user", 1, isReady)
		return s.verdictBeside(func(s *script, run int) { credentials(1, run)(s, run) })
	}},
	immutableField: {
		"a claim template": edited(withContent("statefulsets/a", `'spec': {'volumeClaimTemplates': [{'size': SIZE}]}`), nothing),
		"a smaller claim that is no whole number of bytes": edited(func(s *script, size int) {
			s.child("op1", "persistentvolumeclaims/a", fmt.Sprintf(
				`'spec': {'resources': {'requests': {'storage': '%s'}}}, 'status': {'phase': 'Bound'}`,
				map[int]string{2: "2Gi", 1: "1181116006400m"}[size])) // as the API server stores 1.1Gi
		}, nothing),
		"a smaller claim": edited(withContent("persistentvolumeclaims/a",
			`'spec': {'resources': {'requests': {'storage': 'SIZEGi'}}}, 'status': {'phase': 'Bound'}`), nothing),
	},
	unownedObject: {"a record of a deleted object": tampered(statefulSet, func(s *script) {
		s.put("user", "orders/b", `{}`)
		s.put("op1", "configmaps/b", `{}`)
		s.remove("user", "orders/b")
	})},
	bookkeeping: {
		"an empty annotation": edited(withContent("services/a", ""), annotated(`'size': ''`)),
		"a time of restart":   edited(withContent("services/a", ""), annotated(`'at': '2026-01-01T00:00:00Z'`)),
		"a mark of the edit":  edited(withContent("services/a", ""), annotated(`'rollout': 'c0ffee'`)),
		"a counter":           edited(func(s *script, _ int) { annotated(`'turn': '1'`)(s) }, annotated(`'turn': '2'`)),
	},
	pastPhase: {"LeaderWorkerSet goes straight to Available": phaseSkipped("True", "False")},
	statusHistory: {"the previous size": edited(statefulSet, func(s *script) {
		statefulSet(s, 1)
		s.order("op1", 1, isReady+`, 'previous': 2`)
	})},
	unknownStatus: {"a phase of its own": func(s *script) *Violation {
		running := func(s *script, _ int) { s.order("user", 1, ""); s.order("op1", 1, `'phase': 'Running'`) }
		running(s, 0)
		s.order("op1", 1, `'phase': 'Compacting'`)
		return s.verdictBeside(running)
	}},
	ownReset:        {"a phase goes on": staleWrite(`'phase':'New'`, `'phase':'Failed','error':'x'`, `'phase':'Running'`)},
	periodicWork:    {"a scheduled Job": replacedJob(`'phase': 'Succeeded'`)},
	outsideCause:    {"a host": tampered(statefulSet, func(s *script) { s.logErrors("dial tcp 192.0.2.1:5: timeout") })},
	BlockedDeletion: {"an object that is in use": guardedDeletion(nothing)},
}

// planted has the bugs that the rows of the table name.
var planted = map[Exemption]episode{
	otherSpec: edited(statefulSet, func(s *script) { s.order("op1", 2, isReady) }),
	InactiveSpec: edited(func(s *script, size int) {
		if size == 2 {
			s.child("op1", "services/a", "")
		}
	}, nothing),
	refusedEdit: edited(statefulSet, func(s *script) {
		s.order("op1", 1, unreadyFor("Invalid"))
		s.refuse("update", "statefulsets/a", 422, `StatefulSet.apps "a" is invalid`)
	}),
	reportedChild: tampered(statefulSet, func(s *script) {
		s.child("user", "statefulsets/a", `'spec': {'replicas': 2}`)
		s.order("op1", 1, unreadyFor("Drift"))
	}),
	relabeledChild: tampered(func(s *script, _ int) { labeled("op1", "a")(s) }, labeled("user", "b")),
	editedPod:      edited(withContent("pods/a", `'spec': {'image': 'vSIZE'}`), nothing),
	atRest: tampered(statefulSet, func(s *script) {
		s.order("user", 0, isReady)
		statefulSet(s, 0)
		s.order("op1", 0, unreadyFor("Suspended"))
		s.wait()
		s.order("user", 1, unreadyFor("Suspended"))
	}),
	finishedWork: tampered(finishedJob, func(s *script) {
		s.remove("user", "orders/a")
		s.remove("kubelet", "jobs.batch/a")
		sized(1, func(*script, int) {})(s, 0)
	}),
	servedRequest: tampered(func(s *script, _ int) {
		s.child("op1", "rayjobs.ray.io/a", `'status': {`+isReady+`}`)
		s.dependent("kubelet", "pods/a", "rayjobs.ray.io/a", "", "")
	}, func(s *script) { s.remove("user", "rayjobs.ray.io/a") }),
	oldRevision: edited(func(s *script, size int) {
		s.child("op1", fmt.Sprint("statefulsets/a-shard", size), `'spec': {'replicas': 1}`)
	}, func(s *script) { s.child("op1", "statefulsets/a-shard1", `'spec': {'replicas': 1}`) }),
	keptData: edited(func(s *script, size int) {
		if size == 1 {
			s.child("op1", "secrets/a", "")
		}
	}, nothing),
	generatedSecret: edited(withContent("secrets/a", `'data': {'config': 'SIZE'}`), nothing),
	immutableField: edited(func(s *script, size int) {
		s.child("op1", "persistentvolumeclaims/a", fmt.Sprintf(`'spec': {'resources': {'requests': {'storage': '%s'}}}`,
			map[int]string{2: "512Mi", 1: "1Gi"}[size]))
	}, nothing),
	unownedObject: tampered(statefulSet, func(s *script) {
		s.put("user", "orders/b", `{}`)
		s.child("op1", "configmaps/b", "")
		s.remove("user", "orders/b")
	}),
	bookkeeping: tampered(func(s *script, size int) { annotated(fmt.Sprintf(`'size': '%d'`, size))(s) }, func(s *script) {
		s.order("user", 2, isReady)
		annotated(`'size': '2'`)(s)
		s.order("user", 1, isReady)
	}),
	pastPhase: phaseSkipped("False"),
	statusHistory: tampered(func(*script, int) {}, func(s *script) {
		s.order("user", 2, isReady)
		s.remove("user", "orders/a")
		s.order("user", 1, "")
	}),
	unknownStatus: tampered(statefulSet, func(s *script) { s.order("op1", 1, unreadyFor("Compacting")) }),
	ownReset:      staleWrite(isReady, unreadyFor("Down"), isReady),
	periodicWork:  replacedJob(`'active': 1`),
	outsideCause: tampered(statefulSet, func(s *script) {
		s.refuse("update", "statefulsets/a", 422, `"dial tcp" is not a valid name`)
	}),
	BlockedDeletion: guardedDeletion(func(s *script) { s.refuse("delete", "secrets/a", 400, "no") }),
}

func warningOf(s *script, e Exemption) *Warning {
	all := s.Warnings()
	if i := slices.IndexFunc(all, func(w Warning) bool { return w.Exemption == e }); i >= 0 {
		return &all[i]
	}
	return nil
}

func TestEachExemptionWarnsCanBeOverruledAndHidesNoPlantedBug(t *testing.T) {
	for _, row := range exemptions {
		if row.name == StaleCache || row.name == RepairedOnTouch { // Package operator applies and tests these.
			continue
		}
		if len(allowed[row.name]) == 0 || planted[row.name] == nil {
			t.Fatalf("%s lacks a correct operator or a planted bug", row.name)
		}
		t.Run(string(row.name), func(t *testing.T) {
			if s := newScript(t, nil); planted[row.name](s) == nil {
				t.Errorf("this bug passes: %s; the warnings are %v", row.mustNotHide, s.Warnings())
			}
			for name, run := range allowed[row.name] {
				checkAllowed(t, row.name, name, run)
			}
		})
	}
}

func checkAllowed(t *testing.T, e Exemption, name string, run episode) {
	s := newScript(t, nil)
	v, warning := run(s), warningOf(s, e)
	if v != nil || warning == nil {
		t.Errorf("%s: got the violation %+v and the warnings %v", name, v, s.Warnings())
		return
	}

	strict := newScript(t, nil)
	strict.Strict = []Exemption{e}
	if v := run(strict); warningOf(strict, e) != nil || v == nil && len(strict.Warnings()) == 0 {
		t.Errorf("%s: strict gives the violation %+v and the warnings %v", name, v, strict.Warnings())
	}

	if ignores := advisedBy(warning); ignores != nil {
		quiet := newScript(t, nil, ignores...)
		if v, left := run(quiet), warningOf(quiet, e); v != nil || left != nil && left.Ignores != nil {
			t.Errorf("%s: %q leave the violation %+v and the warning %v", name, warning.Ignores, v, left)
		}
	}
}

func advisedBy(w *Warning) (ignores []Ignore) {
	for _, line := range w.Ignores {
		words := append(strings.Fields(line), "")
		ignores = append(ignores, Ignore{words[1], words[2]})
	}
	return ignores
}

func TestAdvisedIgnoreLeavesASecondBugRed(t *testing.T) {
	s := newScript(t, nil)
	refuse := func(s *script) { s.order("op1", 1, isReady+`, 'message': 'immutable'`) }
	if v := edited(statefulSet, refuse)(s); v != nil || warningOf(s, refusedEdit) == nil {
		t.Fatalf("got the violation %+v and the warnings %v", v, s.Warnings())
	}
	ignores := advisedBy(warningOf(s, refusedEdit))
	for _, stale := range []struct {
		object, field string
		isRed         bool
	}{{"a", "replicas", false}, {"b", "replicas", true}, {"a", "minReadySeconds", true}} {
		child := withContent("statefulsets/"+stale.object, `'spec': {'`+stale.field+`': SIZE}`)
		if v := edited(child, nothing)(newScript(t, nil, ignores...)); (v != nil) != stale.isRed {
			t.Errorf("%+v, ignoring %v: got the violation %+v", stale, ignores, v)
		}
	}
}

func TestAStatusExcusesOnlyAnEditThatItMayRefuse(t *testing.T) {
	for name, react := range map[string]func(*script){
		"the edit is carried out": func(s *script) { statefulSet(s, 1); s.order("op1", 1, unreadyFor("Invalid")) },
		"a child is got wrong":    func(s *script) { statefulSet(s, 3); s.order("op1", 1, isReady+`, 'message': 'immutable'`) },
		"it is still at work": func(s *script) {
			s.order("op1", 1, `'conditions':[{'type':'Ready','status':'False'},{'type':'Reconciling','status':'True'}]`)
		},
		"it only counts":    func(s *script) { s.order("op1", 1, isReady+`, 'missing': 1`) },
		"only its log does": func(s *script) { s.logErrors("the size is immutable") },
	} {
		if s := newScript(t, nil); edited(statefulSet, react)(s) == nil {
			t.Errorf("%s: no violation, and the warnings %v", name, s.Warnings())
		}
	}
}

func TestAFaultMayHideAnEditAndItsReversal(t *testing.T) {
	play := func(seesEdit bool) func(*script, int) {
		return func(s *script, _ int) {
			s.HasCommands = true
			sized(1, hashedConfig)(s, 0)
			s.child("op1", "services/a", "")
			for _, size := range []int{2, 1} {
				s.order("user", size, isReady)
				if seesEdit {
					hashedConfig(s, size)
					s.child("op1", "secrets/tls", "")
					annotated(fmt.Sprintf(`'rollout': 'to%d'`, size))(s)
				}
			}
		}
	}
	s := newScript(t, referenceOf(t, play(true)))
	play(false)(s, 0)
	wantViolation(t, s.CheckEndState(s.now), "")
	if got := len(s.Warnings()); got != 3 {
		t.Errorf("got the warnings %v, want three", s.Warnings())
	}
	s.remove("op1", "configmaps/a-hash1")
	wantViolation(t, s.CheckEndState(s.now), SameEndState+": configmaps/a-hash1 is missing; without faults it exists")
}

func TestAnExemptionIsMentionedOnce(t *testing.T) {
	var all Warnings
	for _, name := range []string{"b", "a", "b"} {
		all.Add(Warning{Exemption: keptData, Text: "secrets/" + name + " is left\x1b over", Ignores: []string{"ignore secrets/" + name}})
	}
	notes := all.Notes()
	const end = "\nIf that is a bug, write: strict kept-data\nIf it is not, write: ignore secrets/a\nand: ignore secrets/b"
	if len(notes) != 1 || !strings.HasPrefix(notes[0], "secrets/b is left") || !strings.HasSuffix(notes[0], end) ||
		strings.Contains(notes[0], "\x1b") {
		t.Errorf("got %q", notes)
	}
}
