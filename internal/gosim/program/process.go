// Package program plays real Go programs in simulated time.
//
// A host runs one program, built by gyre build, as a process of the operating system. When the program can do nothing
// more by itself, it says what it sends and when its next timer is due. That is a step of a sim.Node. So clock,
// network, faults and trace are those of the kernel, and every run repeats from its seed.
package program

import (
	"cmp"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// patience is how long a step may compute, or do nothing. Tests have less of it.
var patience = 20 * time.Second

// foresight lets programs go on by themselves while nothing can happen to them. A test sees that this changes nothing.
var foresight = true

// process is one life of a program. It waits whenever Step is not running.
type process struct {
	world   *world
	host    *host
	cmd     *exec.Cmd
	order   overlay.Order
	board   *overlay.Board
	wire    *overlay.Wire
	output  *output
	asserts *output
	typed   *os.File // leads to the program's standard input; nil if nobody types
	disk    *disk    // nil if nothing is ever lost
	ports   map[uint64]bool
	files   map[uint64]uint16 // sockets in the file system that it listens on, and their numbers there
	fars    []*far            // of its connections to other hosts
	began   sim.Time          // when it started
	types   bool              // somebody types commands for it
	joins   bool              // the process has not been started by us, or not for this program
	leaves  bool              // it goes on as another program
	others  []int             // those of programs that it has started, and that are not played
	seen    string            // what those were doing
	every   sim.Duration      // it starts again so long after it began, when it has ended; 0 is never

	paused bool      // or resumed at this very moment, and it has not gone on yet
	armed  time.Time // when its timer is due
	input  []byte    // records for the program
	soon   []byte    // and those that it has ahead of time
	signal syscall.Signal

	// The program may be ahead: it has done the next steps already, see sim.World.Horizon.
	ahead    bool
	dark     bool  // the power has failed
	lives    bool  // at the end of these steps
	err      error // why it had to be stopped there
	done     int   // so much of what it sent was in the steps until now
	schedule uint64
}

// life returns a process for a program of a host.
func (w *world) life(h *host, cmd *exec.Cmd, order overlay.Order) *process {
	return &process{
		world: w, host: h, disk: h.home.disk, output: &h.home.output, asserts: &h.home.asserts,
		cmd: cmd, order: order, began: w.Now(), ports: map[uint64]bool{}, files: map[uint64]uint16{},
	}
}

// The kernel's timers.
const (
	timer   sim.TimerID = iota + 1 // the program's next one is due
	resumed                        // it has all that arrived during a pause
)

// Step implements sim.Node: the program runs until it can do nothing more by itself.
func (p *process) Step(local sim.Time, in *sim.Input[Message], out *sim.Outbox[Message]) {
	now, skew := p.host.clock(p.world), time.Duration(local.Sub(p.world.Now()))*time.Microsecond
	switch {
	case p.dark: // and this is the same moment
		return
	case in.Kind == sim.Boot && p.world.over && p.host.superfluous():
		out.Exit(-1)
		return
	case in.Kind == sim.Boot:
		name := p.cmd.Args[0] // as the scenario has it
		if err := p.start(now, skew); err != nil {
			fail("starting "+name, err)
		}
	case !p.take(in):
		out.Arm(resumed, 0) // after the other inputs of this moment
		return
	case p.ahead:
		sim.Assert(in.Kind == sim.Expire || in.Kind == sim.Deliver, "%s is ahead of what happens to it", p.host.name)
		p.input = p.input[:0] // it has had it
	default:
		p.horizon()
		p.wire.Go(now, skew, p.signal, p.input)
		p.input, p.signal = p.input[:0], 0
	}
	for {
		if !p.ahead {
			p.lives, p.err = p.wire.Wait()
			p.done = 0
		}
		sent, due, full := p.wire.Sent()
		var next time.Time
		next, p.ahead = p.apply(sent[p.done:], out)
		if p.ahead {
			p.arm(now, next, out)
			return
		}
		if !p.wire.Silent() {
			p.printed(out)
		}
		switch {
		case p.wire.Dark():
			p.dark = true
			p.later(p.world.Now(), func() { p.world.unplug(p.id(), p.host.fuse, false) })
			return
		case p.err != nil:
			_ = p.cmd.Process.Signal(overlay.Stacks) // it prints the stacks of its goroutines; programs may catch SIGQUIT
			p.ended(out, "stuck: "+p.err.Error())
			return
		case !p.lives && p.leaves:
			p.left(out)
			return
		case !p.lives:
			p.ended(out, "")
			return
		case full, p.wait():
			p.wire.Go(now, skew, 0, nil)
			continue
		}
		p.arm(now, due, out)
		if p.wire.Piped() {
			p.world.stir(p.host)
		}
		return
	}
}

// horizon tells the program how long it may go on by itself. A host that is a `test` may cause a fault at
// any time.
func (p *process) horizon() {
	w := p.world
	if w.tests > 0 || !foresight || p.host.fuse != nil || p.host.home.born > 0 {
		p.wire.Ahead(p.host.clock(w), 0, nil) // it still has what it was told before
		return
	}
	until, answer, coming := w.Horizon()
	late := p.host.home.late
	p.soon = p.soon[:0]
	for _, m := range coming {
		if len(p.soon)+overlay.Header+len(m.Msg.Text) > overlay.SoonMax {
			until = m.At
			break
		}
		p.soon = overlay.Append(p.soon, overlay.Alone, uint64(w.date(m.At).Add(late).UnixNano()), m.Msg.Text)
	}
	p.wire.Ahead(w.date(until).Add(late), time.Duration(answer)*time.Microsecond, p.soon)
}

// take keeps an input for the program, and reports whether it may go on. After a pause it gets all inputs at once, as a
// real process does: it may see a message before it notices how late it is.
func (p *process) take(in *sim.Input[Message]) bool {
	switch {
	case in.Kind == sim.Command && in.Msg.Kind == Typed:
		_ = p.typed.SetWriteDeadline(time.Now().Add(patience))
		_, _ = p.typed.WriteString(in.Msg.Text + "\n") // fails if it has not read the last 64 kB
	case in.Kind == sim.Command && in.Msg.Kind == Signal:
		n, _ := strconv.Atoi(in.Msg.Text)
		p.signal = syscall.Signal(n)
	case in.Kind == sim.Expire && in.Timer == timer:
		p.armed = time.Time{}
	case in.Kind == sim.Expire:
		p.paused = false
		for _, f := range p.fars {
			f.waiting = false
		}
	}
	if in.Kind == sim.Down && p.world.unread[uint64(in.Conn)] {
		p.input = overlay.Append(p.input, overlay.Reset, uint64(in.Conn), "")
	}
	if p.meets(in) {
		from := uint32(0)
		if in.From != 0 {
			from = uint32(p.world.hosts[in.From-1].home.number)
		}
		p.input = records(p.input, in, from)
	}
	return !p.paused
}

// arm sets the kernel's timer to the program's next one.
func (p *process) arm(now, due time.Time, out *sim.Outbox[Message]) {
	switch {
	case due.Equal(p.armed):
	case due.IsZero():
		out.Disarm(timer)
	default:
		out.Arm(timer, sim.Duration((due.Sub(now)+time.Microsecond-1)/time.Microsecond))
	}
	p.armed = due
}

// ended tells how the program ended, or why it had to be ended.
func (p *process) ended(out *sim.Outbox[Message], why string) {
	late := time.AfterFunc(patience, func() { _ = p.cmd.Process.Kill() })
	_ = p.cmd.Wait() // its state says how it ended
	late.Stop()
	p.printed(out)
	if len(p.output.line) > 0 {
		out.Note(Message{Output, string(p.output.line)})
		p.output.line = nil
	}
	if p.host.pid != 0 {
		overlay.AwaitEnd(p.host.pid, patience)
		why = cmp.Or(why, "ended") // only who has started it knows more
	} else if why == "" {
		why = p.cmd.ProcessState.String()
	}
	out.Note(Message{Exit, why})
	if p.every > 0 {
		out.Exit(max(0, p.began.Add(p.every).Sub(p.world.Now())))
	} else {
		out.Exit(-1)
	}
	p.release()
	p.world.orphan(p.host)
	p.world.stir(p.host)
}

// kill ends the process as kill -9 does.
func (p *process) kill() {
	if p != nil && p.wire != nil {
		if p.cmd.Process != nil { // it has started
			_ = p.cmd.Process.Kill()
			_ = p.cmd.Wait()
			if p.host.pid != 0 {
				overlay.AwaitEnd(p.host.pid, patience)
			}
		}
		p.release()
	}
}

func (p *process) release() {
	p.dies()
	p.host.home.stopped = p.host.clock(p.world)
	p.wire.Close()
	p.board.Close()
	p.endOthers()
	p.world.stamp(p.host.home)
	if p.host.pid == 0 {
		p.output.file.Close()
		p.asserts.file.Close()
	}
	if p.typed != nil {
		p.typed.Close()
	}
	p.wire = nil
}

// Canon visits what is known of the program: what its scheduler did so far.
func (p *process) Canon(c *sim.Canon) {
	switch {
	case p.ahead:
		c.Int("schedule", int64(p.schedule))
	case p.wire != nil:
		c.Int("schedule", int64(p.board.Schedule()))
	}
}
