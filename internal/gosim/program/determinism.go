package program

import (
	"fmt"
	"strconv"

	"gyre/harness"
	"gyre/sim"
)

// recorder writes a line for each thing that happens in a run.
type recorder struct {
	names []string
	to    *harness.Transcript
}

func (r recorder) add(s sim.Stamp, what string, m Message) {
	fmt.Fprintf(r.to, "%s %s %s %s\n", s.At, r.names[s.Node-1], what, strconv.QuoteToASCII(m.Text))
}

// Input implements sim.Observer.
func (r recorder) Input(s sim.Stamp, in *sim.Input[Message]) {
	r.add(s, fmt.Sprintf("< %d from %d", in.Kind, in.From), in.Msg)
}

// Effect implements sim.Observer.
func (r recorder) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	r.add(s, fmt.Sprintf("> %d after %s", e.Kind, e.After), e.Msg)
}

// Event implements sim.Observer.
func (r recorder) Event(sim.Time, sim.Outside) {}

// Again checks determinism by running the plan a second time. It returns "" if the digest matches that of first,
// and otherwise the first trace line at which two runs diverge.
func Again(p *Plan, first *Outcome, observers ...sim.Observer[Message]) (string, error) {
	second, err := Run(p, observers...)
	if err != nil || second.Digest == first.Digest {
		return "", err
	}
	d, _ := harness.Differ(func(trace *harness.Transcript) error {
		_, err := Run(p, recorder{p.Cast(), trace})
		return err
	})
	// The digests differed, but the traced runs did not.
	if d == nil {
		return "(further runs were identical)", nil
	}
	return d.String(), nil
}
