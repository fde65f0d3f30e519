package explanation

import (
	"reflect"
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestWatchedEnvHasAllMethodsOfARouter(t *testing.T) {
	var real reflect.Type
	options := play.Options{Algorithm: model.Newest(), Registry: func(r model.Release, env hosting.Env) hosting.Registry {
		real = reflect.TypeOf(env)
		return hosting.New(r, env)
	}}
	if _, err := play.Run(plantest.Builtin(t, "quiet-start"), options); err != nil {
		t.Fatal(err)
	}
	for method := range real.Methods() {
		if _, ok := reflect.TypeFor[watchedEnv]().MethodByName(method.Name); !ok {
			t.Errorf("add %s to routerEnv", method.Name)
		}
	}
}

// leaky is a registry that forgets the first terminator which it closes, without deleting its row.
type leaky struct {
	hosting.Base
	env   hosting.Env
	ids   map[hosting.Key]model.TermID
	count uint32
}

func (l *leaky) send(kind model.Kind, key hosting.Key) {
	m := model.Msg{Kind: kind, Req: l.env.NextReq(), Term: l.ids[key], Service: key.Service}
	l.env.Send(l.env.ModelController(), m)
}

func (l *leaky) Host(key hosting.Key) {
	if l.ids[key] == 0 {
		l.count++
		l.ids[key] = model.NewTermID(l.env.Self(), l.env.Life(), l.count)
		l.send(model.CreateRequest, key)
	}
}

func (l *leaky) Close(key hosting.Key) {
	if l.count > 1 {
		l.send(model.RemoveRequest, key)
	}
	delete(l.ids, key)
}

func (*leaky) CreateReply(sim.NodeID, *model.Msg) {}
func (*leaky) RemoveReply(sim.NodeID, *model.Msg) {}
func (*leaky) Valid(model.TermID) bool            { return true }

func (l *leaky) Entries(visit func(model.TermID, hosting.Key, model.State)) {
	for key, id := range l.ids { // There is only one.
		visit(id, key, model.Established)
	}
}

func TestEventsFollowTheTerminatorThatIsWrong(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\n1m host web on rtr1\n2m touch web\n3m touch web\nsettle 45m")
	for _, sign := range []string{"no-orphan", "no-duplicate", "converges"} {
		f := &Failure{Algorithm: model.Newest().Name, Sign: sign, Plan: p}
		f.Registry = func(_ model.Release, env hosting.Env) hosting.Registry {
			return &leaky{env: env, ids: map[hosting.Key]model.TermID{}}
		}
		text := reportOf(f, 200)
		_, events, _ := strings.Cut(text, "What happened")
		if !strings.Contains(events, "forgets rtr1#1") || strings.Count(events, "#") != strings.Count(events, "rtr1#1") {
			t.Errorf("%s: want the events of rtr1#1, and of no other terminator:\n%s", sign, text)
		}
	}
}

func TestRefusedSendOutlastsLaterEvents(t *testing.T) {
	events := make([]event, 10)
	events[1].isRefusal, events[9].repeats = true, 1
	if last := lastEvents(events, 3); len(last) != 3 || !last[0].isRefusal || last[2].repeats != 1 {
		t.Errorf("have %v, want the refusal and the last two", last)
	}
}
