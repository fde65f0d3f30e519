package overlay

import (
	"encoding/binary"
	"errors"
	"os/exec"
	"time"

	"gyre/internal/gosim/dpor"
)

// Rounds is a process that runs a test again and again, and asks for the order of each run.
type Rounds struct {
	board *Board
	gate  gate
}

// A Round is what came of one run.
type Round struct {
	dpor.Run
	Over  bool // the process has ended in it, does not get on, or cannot be used again
	Whole bool // nothing is missing in Run: there was room for all
}

// Yielding is a mode that goes with Orders: whoever calls runtime.Gosched goes on only after another goroutine has.
const Yielding = Rarely

// caseBit marks a switch that is the case of a select.
const caseBit = 1 << 29

// Selects reports whether a switch that is no delay chooses the case of a select.
func (s Switch) Selects() bool { return s.Next&caseBit != 0 }

// Rounds starts a command that runs a test any number of times. The order has the seed and the modes of all runs.
func (b *Board) Rounds(c *exec.Cmd, o Order) (*Rounds, error) {
	gate, far, err := newGate()
	if err != nil {
		return nil, err
	}
	defer far.Close()
	o.Given = true
	b.Give(c, o)
	c.ExtraFiles = append(c.ExtraFiles, far)
	b.set(boardAsks, uint64(2+len(c.ExtraFiles)))
	b.set(boardRuns, 1<<40)
	if err := c.Start(); err != nil {
		gate.close()
		return nil, err
	}
	r := &Rounds{b, gate}
	if !r.asks(time.Minute) {
		gate.close()
		return nil, errors.New("the test ended before it began")
	}
	return r, nil
}

// asks waits until the process asks for an order.
func (r *Rounds) asks(patience time.Duration) bool {
	_ = r.gate.limit(time.Second)
	for end := time.Now().Add(patience); time.Now().Before(end); {
		if ours, again := r.gate.wait(); ours || !again {
			return ours
		}
	}
	return false
}

// Close lets the process end.
func (r *Rounds) Close() { r.gate.close() }

// Play plays one run.
func (r *Rounds) Play(order []dpor.Switch, patience time.Duration) *Round {
	b := r.board
	b.list(Listed(order))
	r.gate.pass()
	start := time.Now()
	over := !r.asks(patience)
	round := &Round{Over: over || b.word(boardFailed) == 2, Whole: b.word(boardLogs) != 2}
	round.Run = run(b.mem[boardWords:][:min(b.word(boardText), 1<<20)], order)
	round.Failed = over && time.Since(start) < patience || b.word(boardFailed) != 0
	return round
}

// Listed returns the switches of an order as a process is told.
func Listed(order []dpor.Switch) (list []Switch) {
	for _, s := range order {
		if s.Case {
			s.Next |= caseBit
		}
		list = append(list, Switch{Goroutine: s.Goroutine, Operation: s.Operation, Next: s.Next})
	}
	return list
}

// run reads the records of gyre_orders.go. A last one that is not whole is left out.
func run(log []byte, order []dpor.Switch) (r dpor.Run) {
	const choice, touch, kinds, touchWords = 1, 2, 0xff, 6
	word := func(i int) uint32 { return binary.NativeEndian.Uint32(log[4*i:]) }
	took := map[[2]uint32]uint32{}
	for _, s := range order {
		took[[2]uint32{s.Goroutine, s.Operation}] = s.Next
	}
	for at, end := 0, len(log)/4; at < end; {
		what := word(at) >> 8
		switch word(at) & kinds {
		case choice:
			p := dpor.Point{Kind: dpor.Kind(what)}
			if at+3 > end {
				return r
			}
			p.Goroutine, p.Operation = word(at+1), word(at+2)
			for at += 3; at < end && word(at) != 0; at++ {
				if word(at) == took[[2]uint32{p.Goroutine, p.Operation}] {
					p.Took = len(p.Choices)
				}
				p.Choices = append(p.Choices, word(at))
			}
			at++
			if at > end || len(p.Choices) == 0 {
				return r
			}
			r.Points = append(r.Points, p)
		case touch:
			const asks = 1 << 7
			if at+touchWords > end {
				return r
			}
			p := &r.Points[len(r.Points)-1]
			p.Touches = append(p.Touches, dpor.Touch{
				How: dpor.How(what &^ asks), Asks: what&asks != 0, N: int32(word(at + 1)),
				Object: uint64(word(at+2)) | uint64(word(at+3))<<32, Place: uint64(word(at+4)) | uint64(word(at+5))<<32,
			})
			at += touchWords
		default:
			return r
		}
	}
	return r
}
