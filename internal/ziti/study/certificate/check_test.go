package certificate

import (
	"errors"
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// loop returns a claim, and a recorder that confirms it: one terminator is deleted and created in each period.
func loop() (*Certificate, *recorder) {
	c := &Certificate{At: 100, Period: 40, Events: 9, State: 7,
		Actions: []string{"+3us delete rtr1 web.0", "+8us create rtr1 web.0"}}
	w := &recorder{start: boundaryState{at: 100, state: 7, randomNumbers: 5, externalEvents: 2}}
	for n := range sim.Time(1 + furtherPeriods) {
		w.periods = append(w.periods, period{end: boundaryState{at: 140 + 40*n, state: 7, randomNumbers: 5,
			externalEvents: 2},
			actions: c.Actions, verbs: []model.Verb{model.DeleteTerm, model.CreateTerm}})
	}
	return c, w
}

// TestCheckNeedsEveryCondition: a proof needs each of its parts. Each case takes one away in the last period, and
// the others stay.
func TestCheckNeedsEveryCondition(t *testing.T) {
	c, w := loop()
	if r, err := c.check(w); err != nil || r != (Result{Periods: furtherPeriods, Creates: 1, Deletes: 1}) {
		t.Fatalf("%+v, %v", r, err)
	}
	for want, change := range map[string]func(c *Certificate, w *recorder, last *period){
		"is at":                   func(_ *Certificate, w *recorder, _ *period) { w.start.at++ },
		"the state after":         func(_ *Certificate, w *recorder, _ *period) { w.start.state++ },
		"period 4: 9 events take": func(_ *Certificate, _ *recorder, last *period) { last.end.at++ },
		"period 4: it has 1 event from outside": func(_ *Certificate, _ *recorder,
			last *period) {
			last.end.externalEvents++
		},
		"period 4: it generates 1 random number": func(_ *Certificate, _ *recorder,
			last *period) {
			last.end.randomNumbers++
		},
		"period 4: it ends in state": func(_ *Certificate, _ *recorder, last *period) { last.end.state++ },
		"period 4: it has 1 action, not 2": func(_ *Certificate, _ *recorder,
			last *period) {
			last.actions = last.actions[:1]
		},
		"period 4: action 1 is \"+4us delete rtr1 web": func(_ *Certificate, _ *recorder,
			last *period) {
			last.actions = []string{"+4us delete rtr1 web.0", ""}
		},
		"merely idle": func(c *Certificate, w *recorder, _ *period) {
			c.Actions = nil
			for i := range w.periods {
				w.periods[i].actions, w.periods[i].verbs = nil, nil
			}
		},
		ErrLimit.Error(): func(_ *Certificate, w *recorder, _ *period) { w.periods = w.periods[:furtherPeriods] },
	} {
		c, w := loop()
		change(c, w, &w.periods[furtherPeriods])
		if _, err := c.check(w); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, have %v", want, err)
		} else if errors.Is(err, ErrLimit) != (want == ErrLimit.Error()) {
			t.Errorf("%v: is it undecided?", err)
		}
	}
}
