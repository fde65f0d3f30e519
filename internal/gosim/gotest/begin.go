package gotest

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// Aside is a test that says nothing about the order of goroutines.
type Aside struct {
	Test
	Kind Kind
	Why  string // a few words, or empty
}

// Kind says why a test is set aside.
type Kind int

// The kinds of tests that are set aside.
const (
	Skipped Kind = iota // it skips itself
	Native              // it fails with go test, too
	Needs               // something that is not there
	Strange             // it fails in every order, but passes with go test
	Lonely              // it passes after the tests before it, and fails without them
	Unsure              // it fails in every order, and nobody knows whether it does with go test
	Damaged             // a file with one of its kept orders cannot be read
)

// begin plays a test with the schedules that were kept, and in plain order. If it fails then, it finds out whether it
// fails in every order, and why. A test that needs what others have left is played after them.
func (p *player) begin(t Test) *round {
	r := p.first(t, true)
	if r.aside != nil && r.aside.Kind == Lonely {
		t.After = t.earlier()
		r = p.first(t, true)
		if r.aside != nil && r.aside.Kind == Native { // in some runs it fails, in others not
			r.aside.Kind = Unsure
		}
	}
	return r
}

// first plays the runs of a test that need no seed. If it probes, it does not wait long for a test that may need real
// time.
func (p *player) first(t Test, probes bool) *round {
	r := &round{test: t}
	files, schedules, err := t.kept()
	if err != nil {
		r.aside = &Aside{t, Damaged, err.Error()}
		return r
	}
	for i, s := range schedules {
		t := t
		if s.Sub != "" { // its goroutines have other numbers if more subtests run
			t.Sub = s.Sub
		}
		if o := p.play(t, s.order()); o.Failed {
			r.first, r.test = &run{s.order(), files[i], o}, t
			return r
		}
	}
	const verbose = "-test.v" // so that it says whether it skips itself
	start := time.Now()
	play := func() Outcome {
		order := t.plain()
		order.Story = true
		p.probes = probes
		o := p.play(t, order, verbose)
		p.probes = false
		if !o.Failed {
			t.Crossed = t.Package.crossed(p.board.Story())
		}
		return p.again(t, t.plain(), o, verbose)
	}
	o := play()
	if !t.Whole && o.Bubbles == 0 && !o.cut { // it only seemed to open one
		t.Whole = true
		start = time.Now()
		o = play()
	}
	if !t.strict && o.leavesOnly() && p.always(t, 3, 0, (*Outcome).leavesOrFails) {
		t.Leaves = true
		t.Left = t.Package.left(o.Output)
		o = play()
	}
	r.test = t
	r.quick, r.over = time.Since(start) < time.Second, o.cut
	if !o.Failed {
		if regexp.MustCompile(`(?m)^--- SKIP: ` + t.Name + ` `).MatchString(o.Output) {
			r.aside = &Aside{t, Skipped, ""}
		}
		return r
	}
	return p.judge(t, &run{t.plain(), "", o})
}

// judge finds out what it means that a test fails in plain order.
func (p *player) judge(t Test, first *run) *round {
	const delays = overlay.Held | overlay.Slow // with them a test passes that expects its work to take time
	o := &first.outcome
	if !o.Stuck && !p.always(t, 20, delays, func(o *Outcome) bool { return o.Failed || o.cut }) {
		return p.failure(t, first)
	}
	if r := p.realTime(t, o); r != nil {
		return r
	}
	if o.slow() {
		return p.first(t, false)
	}
	aside := p.why(t, o)
	if p.late() && !o.certain(t) { // go test had no time to answer
		return &round{test: t, over: true}
	}
	return &round{test: t, first: first, aside: aside}
}

// leavesOnly reports whether a test passed but for goroutines that it left behind. If it always does, they are workers
// that nobody ended, as in many suites, or wait on purpose.
func (o *Outcome) leavesOnly() bool { return strings.HasPrefix(o.symptom(), "goroutine leak") }

// leavesOrFails reports whether a test left such goroutines behind, or failed before it could.
func (o *Outcome) leavesOrFails() bool {
	return o.leavesOnly() || o.Failed && !strings.HasPrefix(o.symptom(), "goroutine leak")
}

// always reports whether something that came of a test in plain order comes of it in others, too. They are played
// without some modes.
func (p *player) always(t Test, seeds uint64, without overlay.Modes, what func(*Outcome) bool) bool {
	const longest = 2 * time.Second // for more than a few
	start := time.Now()
	for seed := uint64(1); seed <= min(seeds, 3) || seed <= seeds && time.Since(start) < longest; seed++ {
		order := t.seeded(seed)
		order.Modes &^= without
		if again := p.play(t, order); !what(&again) {
			return false
		}
	}
	return true
}

// mistake matches what only a mistake with goroutines brings about, not something that is not there. So it is one even
// if it happens in every order.
var mistake = regexp.MustCompile(`(?m)^(WARNING: DATA RACE|fatal error: (concurrent map |sync: )|` +
	`(panic|fatal error): (send on closed|close of |sync: ))`)

// stands matches a test that waits for ever. It may wait for something that is not played, such as a finalizer.
var stands = regexp.MustCompile(`(?m)^(fatal error: all goroutines are asleep|goroutine leak: |` +
	`(panic|fatal error): deadlock)`)

// certain reports whether a failure is one whatever go test says, which does not look for leaks.
func (o *Outcome) certain(t Test) bool {
	return mistake.MatchString(o.Output) || t.strict && o.leavesOnly()
}

// patienceWith returns how long a test may take in real time that has failed in simulated time.
func (p *player) patienceWith(o *Outcome) time.Duration {
	const soon = 5 * time.Second // go test notices a deadlock after ten minutes
	if stands.MatchString(o.Output) && !o.talks() || o.slow() {
		return min(p.timeout, soon)
	}
	return p.timeout
}

// why says why a test fails in every order, or returns nil if that is a failure like any other. What go test says is
// asked of go test.
func (p *player) why(t Test, o *Outcome) *Aside {
	if o.outside() || len(o.Missing) > 0 && !o.talks() {
		return &Aside{t, Needs, strings.Join(o.Missing, ", ")}
	}
	if o.certain(t) {
		return nil
	}
	answer, complains := p.native(t, p.patienceWith(o))
	if stands.MatchString(o.Output) && !o.talks() && (answer == fails || answer == unknown) { // it waits there, too
		return nil
	}
	kind := [...]Kind{passes: Strange, fails: Native, lonely: Lonely, offline: Needs, unknown: Unsure}[answer]
	switch answer {
	case offline:
		complains = "a network or a service"
	case passes:
		complains = o.reason(t)
	default:
	}
	if uses := t.Package.cgo(); kind == Strange && uses != "" {
		complains = fmt.Sprintf("with go test, %s has a part in C. Set CGO_ENABLED=1 (%s)", uses, complains)
	}
	return &Aside{t, kind, complains}
}
