package gotest

import (
	"errors"
	"math"
	"regexp"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
)

// rounds plays a test again and again, each time in another order.
type rounds struct {
	p     *player
	t     Test
	order overlay.Order
	fresh bool // each run has a process of its own
	with  *overlay.Rounds
	wait  func()
	left  dpor.WrittenMemory // in the process

	partial bool // the last run does not tell all that has happened
}

// Reasons why a search ends early.
var (
	errLasts   = errors.New("something lasts from run to run")
	errLong    = errors.New("a run has too many operations")
	errEndless = errors.New("a run takes too long")
)

// rounds returns what plays a test in one order after the other.
func (p *player) rounds(t Test, fresh bool, modes overlay.Modes) *rounds {
	order := t.plain()
	order.Modes = order.Modes&^overlay.Finely | overlay.Orders | modes
	if t.Whole {
		order.Alone = date(order)
	}
	return &rounds{p: p, t: t, order: order, fresh: fresh}
}

// play implements dpor.Play. One process plays many orders as long as each run is as if it were the first.
func (r *rounds) play(list []dpor.Switch) (*dpor.Run, error) {
	const globals = 1 << 32 // are below it; above, the collector hands out memory again
	if r.with == nil && !r.fresh {
		if err := r.repeats(); err != nil {
			return nil, err
		}
	}
	run, err := r.once(list)
	if err == nil && !r.fresh && r.left.Add(run, globals) {
		return nil, errLasts
	}
	return run, err
}

// repeats returns errLasts unless the second run of a process does what the first has done, without its help.
func (r *rounds) repeats() (err error) {
	var runs [2]*dpor.Run
	r.left = dpor.WrittenMemory{}
	for i := range runs {
		if runs[i], err = r.once(nil); err != nil && i == 0 {
			return err
		}
		if err != nil || runs[i].Failed || r.left.Add(runs[i], math.MaxUint64) {
			return errLasts
		}
	}
	if !dpor.SameBehavior(runs[0], runs[1]) {
		return errLasts
	}
	return nil
}

// folders matches them in a place of the sources.
var folders = regexp.MustCompile(` at .*/`)

func (r *rounds) once(list []dpor.Switch) (*dpor.Run, error) {
	if r.with == nil {
		if err := r.start(); err != nil {
			return nil, err
		}
	}
	most := r.p.timeout
	if !r.p.until.IsZero() {
		most = min(most, time.Until(r.p.until)+time.Second)
	}
	round := r.with.Play(list, most)
	r.p.runs.Add(1)
	missing := r.p.board.Record().Missing
	r.partial = len(missing) > 0 || !round.Whole
	if round.Over || r.fresh {
		r.end()
	}
	switch {
	case round.Failed:
	case len(missing) > 0:
		return nil, errors.New(folders.ReplaceAllString(missing[0], " at "))
	case !round.Whole:
		return nil, errLong
	case round.Over:
		return nil, errEndless
	}
	return &round.Run, nil
}

func (r *rounds) start() error {
	const times, grace = "1000000000", 2 * time.Second
	_, leave := r.t.Package.enter(false)
	c, _ := r.p.command(r.t, "-test.count", times)
	r.wait = func() {
		if c.Process != nil {
			late := time.AfterFunc(grace, func() { _ = c.Process.Kill() })
			_ = c.Wait() // how it ended is known
			late.Stop()
		}
		leave()
	}
	with, err := r.p.board.Rounds(c, r.order)
	r.with = with
	if err != nil {
		r.wait()
	}
	return err
}

func (r *rounds) end() {
	if r.with != nil {
		r.with.Close()
		r.wait()
		r.with = nil
	}
}
