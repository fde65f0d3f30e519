package gyretest

import (
	"fmt"

	"gyre/model"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// checkProtocol returns an error if the controllers of an algorithm cannot work with a registry. Those of OpenZiti take
// the requests that hosting.Env describes. Gyre's own algorithms demand more, which only a registry that builds on
// theirs provides. So it compares the requests of both registries in the smallest scenario.
func checkProtocol(a model.Algorithm, maker router.Maker) error {
	if maker == nil || a.Release < model.Reference {
		return nil
	}
	const smallest = "cluster controllers=1 routers=1\nservice web on rtr1\n1m retire web on rtr1\nsettle 1m"
	p, err := plan.Parse("smallest", smallest)
	if err != nil {
		return err
	}
	var forms [2]requestForm
	for i, maker := range []router.Maker{nil, maker} {
		const events = 100_000 // This ends a storm.
		options := play.Options{Algorithm: a, Registry: maker, NoChecks: true, NoDigest: true, Events: events}
		options.Observers = []sim.Observer[model.Msg]{&forms[i]}
		if _, err := play.Run(p, options); err != nil {
			return err
		}
	}
	// A request that the registry has not sent decides nothing. The search reports that mistake.
	if want, got := forms[0], forms[1]; got.id != 0 && got.id != want.id || want.hasGenerations && got.lacksGenerations {
		return fmt.Errorf("%s cannot take your registry,\nbecause its controllers need ids and requests of their own form\n"+
			"(leave the version empty, or name one of OpenZiti)", a.FullName())
	}
	return nil
}

// A requestForm is an observer that notes the form of a registry's requests.
type requestForm struct {
	id                               model.TermID // of the first create
	hasGenerations, lacksGenerations bool         // some delete does
}

func (*requestForm) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (*requestForm) Event(sim.Time, sim.Outside)            {}

func (f *requestForm) Effect(_ sim.Stamp, e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; {
	case e.Kind != sim.Send:
	case m.Kind == model.CreateRequest && f.id == 0:
		f.id = m.Term
	case m.Kind == model.RemoveRequest:
		if list, ok := m.Body.(*model.TermList); ok && len(list.Gens) > 0 {
			f.hasGenerations = true
		} else {
			f.lacksGenerations = true
		}
	}
}
