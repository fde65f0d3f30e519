package gotest

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// A test that the simulation cannot serve is played in real time: with the clock, the sockets and the scheduler of the
// machine. Seeds hold its goroutines up, but do not repeat a run.

// Why a run is ended early.
var (
	errTalks = errors.New("it uses sockets beside a child process")
	errSlow  = errors.New("it computes much longer than in real time")
	errSpins = errors.New("a goroutine goes on and on, and no other can run")
)

// really plays a test once in real time. No other test of its package runs meanwhile: they may use the same ports.
func (p *player) really(t Test, seed uint64, patience time.Duration) Outcome {
	_, leave := t.Package.enter(true)
	defer leave()
	p.runs.Add(1)
	text, ended, ok := p.ordinary(t, t.Package.binary, t.pattern(), patience, overlay.Jostled(seed),
		gorace+os.Getenv("GORACE"), "GINKGO_NO_COLOR=1")
	if !ended && p.late() {
		return Outcome{cut: true}
	}
	text = chatter.ReplaceAllString(text, "")
	o := Outcome{Failed: !ok && !t.others(text), Stuck: !ended, Output: text, alone: true}
	if header := "--- FAIL: " + t.Name; o.Stuck {
		o.Output = fmt.Sprintf("%s (it takes longer than %s)\n%s", header, patience, registers.ReplaceAllString(text, ""))
	} else if o.Failed && !strings.Contains(text, header) {
		o.Output = header + "\n" + text
	}
	return o
}

// registers matches what a process prints beside its stacks when it is asked for them.
var registers = regexp.MustCompile(`(?m)^(SIG\w+: .*|PC=.*|\w+ +0x[0-9a-f]+)\n`)

// realTime returns a round that moves a test to real time, if it passes there. It has failed in simulated time.
func (p *player) realTime(t Test, o *Outcome) *round {
	if o.certain(t) || o.outside() {
		return nil
	}
	t.Real, t.Leaves, t.Left = o.reason(t), false, ""
	if again := p.really(t, 0, p.patienceWith(o)); !again.Failed {
		return &round{test: t, over: again.cut}
	}
	return nil
}

// outside reports whether a test asked for another host. Real time has none, either.
func (o *Outcome) outside() bool {
	return slices.ContainsFunc(o.Missing, func(what string) bool {
		return strings.HasPrefix(what, "the host ") || strings.HasPrefix(what, "the address ")
	})
}

// talks reports whether a test may talk to a child process, which cannot reach simulated sockets.
func (o *Outcome) talks() bool { return o.Uses.Has(overlay.UsedChild | overlay.UsedPort) }

// slow reports whether a run was ended to see whether real time is faster, as for a test that works until a second is
// over.
func (o *Outcome) slow() bool { return o.Stuck && strings.Contains(o.Output, errSlow.Error()) }

// reason says in a few words why a test fails in simulated time.
func (o *Outcome) reason(t Test) string {
	switch {
	case o.talks():
		return errTalks.Error()
	case len(o.Missing) > 0:
		return "it needs " + strings.Join(o.Missing, ", ")
	case o.Stuck:
		reason, _, _ := strings.Cut(o.Output, "\n")
		return strings.Trim(strings.TrimPrefix(reason, "--- FAIL: "+t.Name), " ()")
	}
	return complaint(o.Output)
}

var (
	longPath = regexp.MustCompile(`unix\w* \S{108,}: (bind|connect): invalid argument`)
	starved  = regexp.MustCompile(`(?m)^goroutine \d+ .*\[(runnable|sleep)`)
)

// doubts reports whether the simulation itself may have caused a failure that only some orders have.
func (p *player) doubts(t Test, r *run) bool {
	switch o := &r.outcome; {
	case t.Real != "":
		return false
	case longPath.MatchString(o.Output): // the temporary folder has a longer name here
		return true
	case o.Stuck: // Go would have interrupted the loop
		return strings.Contains(o.Output, errSpins.Error()) && starved.MatchString(o.Output)
	case o.Uses.Has(overlay.UsedChild): // a child has another clock, so the switches must make the difference each time
		without := overlay.Order{Seed: r.order.Seed, Modes: r.order.Modes, Given: true}
		for range 3 {
			if p.play(t, without).Failed || !p.play(t, r.order).Failed {
				return true
			}
		}
	}
	return false
}

// failure returns the round in which a run has failed.
func (p *player) failure(t Test, first *run) *round {
	if p.doubts(t, first) {
		if r := p.realTime(t, &first.outcome); r != nil {
			return r
		}
	}
	return &round{test: t, first: first}
}
