package certificate

import (
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/play"
	"gyre/sim"
)

// pair compares the recorder, which applies the log itself, with the ledger.
type pair struct {
	*recorder
	t      *testing.T
	log    *ledger.Ledger
	denied int // deletes that the controllers refused
}

func (p *pair) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	p.recorder.Effect(s, e)
	if e.Kind != sim.Note || e.Msg.Kind != model.NoteApplied || p.log.Apply(&e.Msg) == nil {
		return
	}
	for _, f := range p.log.Facts() {
		id := f.Row.Term
		_, mine := p.terminators[id]
		if _, row := p.log.Row(id); id != 0 && row != mine {
			p.t.Fatalf("index %d: the ledger has a row %s: %v, the verifier: %v", e.Msg.Index,
				p.names.Name(model.ClassTerm, uint64(id)), row, mine)
		}
	}
	if entry, ok := e.Msg.Body.(*model.Entry); ok && e.Msg.Code == model.AccessDenied && entry.Verb != model.CreateTerm {
		p.denied++
	}
}

// TestAgreesWithLedger compares both on generated runs. The ideal algorithm refuses deletes when it applies them, and
// the reference has generations.
func TestAgreesWithLedger(t *testing.T) {
	denied := 0
	for seed := range longtest.Or[sim.Seed](10, 40) {
		for _, name := range []string{"ideal", "reference"} {
			a, _ := model.LookupAlgorithm(name)
			p := generate.Plan(seed+1, generate.Config{Controllers: 3, Routers: 3, Services: 5, OneRelease: true,
				Settle: a.Release})
			if seed == 0 { // A delete is applied when its service is back, which is rare in generated scenarios.
				p = plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\n"+
					"1m retire web on rtr1\n1m5ms host web on rtr1\n2m retire web on rtr1\n2m30ms host web on rtr1\nsettle 1m\n")
			}
			w := &recorder{names: p.Names(), terminators: map[model.TermID]string{}, generations: map[model.TermID]uint64{}}
			both := &pair{recorder: w, t: t, log: ledger.New()}
			if _, err := play.Run(p, play.Options{Algorithm: a, NoChecks: true, NoDigest: true,
				Observers: []sim.Observer[model.Msg]{both}}); err != nil {
				t.Fatal(err)
			}
			denied += both.denied
		}
	}
	if denied == 0 {
		t.Error("no delete was refused: the plans do not show the difference")
	}
}
