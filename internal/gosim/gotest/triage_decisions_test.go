package gotest

import (
	"errors"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

var childAndSockets = overlay.Record{Uses: overlay.UsedChild | overlay.UsedPort}

func TestRealTimeLimitIsShortIfTheTestMayHangThere(t *testing.T) {
	blocked := diagnosis{blockedForever: true}
	for name, c := range map[string]struct {
		outcome       Outcome
		timeout, want time.Duration
	}{
		"failed":          {Outcome{Failed: true}, time.Minute, time.Minute},
		"spins":           {Outcome{stopReason: errSpins}, time.Minute, time.Minute},
		"slow":            {Outcome{stopReason: errSlow}, time.Minute, 5 * time.Second},
		"blocked":         {Outcome{diagnosis: blocked}, time.Minute, 5 * time.Second},
		"shorter timeout": {Outcome{diagnosis: blocked}, time.Second, time.Second},
		"waits for child": {Outcome{diagnosis: blocked, Record: childAndSockets}, time.Minute, time.Minute},
	} {
		if got := (&worker{timeout: c.timeout}).realTimeLimit(&c.outcome); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestDefiniteBugIsReportedWithoutAnotherRun(t *testing.T) {
	for _, c := range []struct {
		diagnosis
		failOnLeak, want bool
	}{
		{diagnosis{DataRace: true}, false, true},
		{diagnosis{syncMisuse: true}, false, true},
		{diagnosis{lockCycle: true}, false, true},
		{diagnosis{crash: crashLeak}, true, true},
		{diagnosis{crash: crashLeak}, false, false},
		{diagnosis{blockedForever: true}, true, false},
	} {
		test, first := Test{failOnLeak: c.failOnLeak}, &failedRun{outcome: Outcome{diagnosis: c.diagnosis}}
		if got := first.outcome.isDefiniteBug(test); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
		if !c.want {
			continue
		}
		// With a refusal it may be an artifact, but real time is not tried. Nor is go test if the run was stopped.
		refused, stopped := *first, *first
		refused.outcome.refused, stopped.outcome.stopReason = "a socket", errIdle
		for _, run := range []*failedRun{first, &refused, &stopped} {
			if r := new(worker).triage(test, run); r.failure != run || r.skipped != nil {
				t.Errorf("%+v: got %+v", run.outcome, r)
			}
		}
	}
}

func TestWhatIsNotSimulatedSkipsTheTest(t *testing.T) {
	missing := &Outcome{Record: overlay.Record{Unsupported: []string{"a", "b"}}}
	for want, o := range map[string]*Outcome{"a, b": missing, "": {notes: []note{{kind: noteRemoteHost}}}} {
		s, _ := new(worker).classifyConstantFailure(Test{}, o)
		if s == nil || s.Reason != NeedsUnavailable || s.Detail != "it needs "+want {
			t.Errorf("got %+v, want the detail %q", s, want)
		}
	}
	for want, o := range map[string]*Outcome{"a, b": missing, "a socket": {refused: "a socket"}} {
		s := new(worker).skipIfNeedsRealMachine(Test{}, o).skipped
		if s.Reason != NeedsRealMachine || s.Detail != "it needs "+want {
			t.Errorf("offline: got %+v, want the detail %q", s, want)
		}
	}
}

func TestSimulationProblemNamesTheMostSpecificCause(t *testing.T) {
	exit := errors.New("exit status 3")
	for want, o := range map[string]Outcome{
		errChildSockets.Error(): {Record: childAndSockets, stopReason: errIdle},
		"it needs a, b":         {Record: overlay.Record{Unsupported: []string{"a", "b"}}, stopReason: errIdle},
		errSlow.Error():         {stopReason: errSlow, exitErr: exit},
		"exit status 3":         {exitErr: exit},
		"exit status 3: oh":     {exitErr: exit, Output: "oh\nno"},
		"crashed":               {exitErr: exit, Output: "crashed", diagnosis: diagnosis{crash: crashLeak}},
		"failed":                {Output: "failed"},
	} {
		if got := o.simulationProblem(Test{Package: &Package{}}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRefusalIsAnArtifactOnlyInVirtualTime(t *testing.T) {
	refused := &failedRun{outcome: Outcome{refused: "a socket"}}
	if w := new(worker); !w.mayBeArtifact(Test{}, refused) || w.mayBeArtifact(Test{RealTime: true}, refused) {
		t.Error("the refusal is misjudged")
	}
}
