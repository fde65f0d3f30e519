package expect

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A stubWorld is a simulation whose hosts run no programs. They print and exit when the test tells them to.
type stubWorld struct {
	*Judge
	*sim.World[action]
	t     *testing.T
	trace []string // the kernel's faults, as in "1s a crash"
}

// An action is a line to print, if it begins with "| ", and otherwise an exit status.
type action string

func (a action) Canon(c *sim.Canon) { c.Str("action", string(a)) }

// newStubWorld returns the world of a scenario at time 0, with the hosts started that start then.
func newStubWorld(t *testing.T, text string) *stubWorld {
	t.Helper()
	p := programtest.MustParse(t, text)
	w := &stubWorld{t: t, World: sim.New[action](sim.Config{Seed: p.Seed})}
	w.Judge = New(p, w.World)
	w.Observe(w)
	rows := scenario.GeneralDirectives[*sim.World[action]]()
	for i, row := range rows {
		if row.On == nil && row.Ends == "" {
			rows[i].On = w.direct
		}
	}
	NewTimeline(w.Judge, w.World, rows, p.Hosts())
	for _, g := range p.Groups {
		for _, name := range g.Names {
			w.addStub(w.Judge.AddHost(name, g, nil, nil))
		}
	}
	w.advance("0s")
	return w
}

func (w *stubWorld) direct(_ *sim.World[action], d *harness.Directive, t harness.Target) string {
	switch d.Verb {
	case "stop":
		w.hosts[t.Host-1].Signaled()
	case "start":
		w.Start(t.Host)
	}
	return ""
}

func (w *stubWorld) addStub(h *Host) {
	w.World.AddHost(h.name, nil, func(uint32) sim.Node[action] {
		h.Forget()
		h.Started(w.Now())
		return stubProgram{w.Judge, h}
	})
	w.timeline.Add(max(h.group.At, w.Now()), func() { w.Start(h.id) })
}

// addChild starts a child process on a machine.
func (w *stubWorld) addChild(machine string) {
	w.addStub(w.Judge.AddHost(machine, scenario.Group{Client: true}, w.host(machine), nil))
}

func (w *stubWorld) host(name string) *Host { return w.hosts[slices.Index(w.plan.Hosts(), name)] }

// advance lets everything happen up to and including the given time.
func (w *stubWorld) advance(until string) {
	w.t.Helper()
	if _, err := w.timeline.Advance(programtest.TimeOf(until), func() bool { return true }); err != nil {
		w.t.Fatal(err)
	}
}

// script schedules the actions of hosts, separated by semicolons, as in "1s a | text; 2s a exit status 1".
func (w *stubWorld) script(text string) {
	for step := range strings.SplitSeq(text, ";") {
		if words := strings.SplitN(strings.TrimSpace(step), " ", 3); len(words) == 3 {
			w.timeline.Add(programtest.TimeOf(words[0]), func() { w.Command(w.host(words[1]).id, action(words[2])) })
		}
	}
}

// play runs the scenario with a script, to the end of its final checks. It returns the violations, one to a line.
func (w *stubWorld) play(script string) string {
	w.t.Helper()
	var end sim.Time
	for i := range w.plan.Steps {
		end = max(end, w.timeline.Direct(&w.plan.Steps[i]))
	}
	w.timeline.Add(end, w.EndFaults)
	end = end.Add(w.plan.Settle)
	w.WatchProgress(end)
	w.script(script)
	hasTests := w.HasRunningTests()
	_, err := w.timeline.Advance(end, func() bool { return w.Running() && w.HasRunningTests() == hasTests })
	if err := errors.Join(err, w.RunFinalChecks(w)); err != nil {
		w.t.Fatal(err)
	}
	var lines []string
	for _, v := range w.Outcome.Violations {
		lines = append(lines, fmt.Sprintf("%s: %s", v.Proven(), v))
	}
	return strings.Join(lines, "\n")
}

func (w *stubWorld) ReadBack() error    { return nil }
func (w *stubWorld) StopClients() error { return nil }

func (w *stubWorld) StartCheck(string, scenario.Expectation) (*Host, error) {
	return nil, errors.ErrUnsupported
}

func (w *stubWorld) Input(sim.Stamp, *sim.Input[action])   {}
func (w *stubWorld) Effect(sim.Stamp, *sim.Effect[action]) {}

func (w *stubWorld) Event(at sim.Time, e sim.Outside) {
	if e.Kind() != sim.Commanded && (e.Kind() != sim.Started || at > 0) {
		w.trace = append(w.trace, fmt.Sprint(at, " ", w.hosts[e.Node-1].name, " ", e.Name))
	}
}

type stubProgram struct {
	j *Judge
	h *Host
}

func (stubProgram) Canon(*sim.Canon) {}

func (p stubProgram) Step(_ sim.Time, in *sim.Input[action], out *sim.Outbox[action]) {
	if in.Kind != sim.Command {
		return
	}
	if line, prints := strings.CutPrefix(string(in.Msg), "| "); prints {
		p.j.Printed(p.h, p.j.now(), line)
		return
	}
	kinds := map[action]ExitKind{
		"exit status 0": ExitSuccess, "exit status 1": ExitError, "signal: terminated": ExitTerminated,
	}
	p.j.Exited(p.h, kinds[in.Msg], string(in.Msg))
	out.Exit(-1)
}
