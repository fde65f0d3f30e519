package linear

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestStaleAnswerAboutATerminator(t *testing.T) {
	const lostCreate = "rtr1 created rtr1#1 through ctl1 at log index 1; at 0.000s ctl2 answered from the older " +
		"index 0 that it is gone"
	gone := func(s *script) { s.read(ctl2, model.RemoveRequest, term1, model.NotFound) }
	exists := func(s *script, ctl sim.NodeID) { s.read(ctl, model.CreateRequest, term1, model.OK) }
	duplicate := func(source sim.NodeID) func(*script) {
		return func(s *script) {
			s.create(term1, ctl1)
			req := s.ask(ctl2, model.CreateRequest, term1)
			s.commitWith(model.Duplicate, write(model.CreateTerm, term1, source), ctl1)
			s.tell(ctl2, model.Msg{Kind: model.CreateReply, Req: req, Code: model.OK})
		}
	}
	for _, c := range []struct {
		name, want string
		history    func(s *script)
	}{
		{"own create", lostCreate, func(s *script) { s.create(term1, ctl1); gone(s) }},
		{"own create, read again", lostCreate, func(s *script) { s.create(term1, ctl1); exists(s, ctl1); gone(s) }},
		{"another router restarts", lostCreate, func(s *script) { s.create(term1, ctl1); s.boot(rtr2); gone(s) }},
		{"the router restarts", "2 reads, none older than what the router knew",
			func(s *script) { s.create(term1, ctl1); s.boot(rtr1); gone(s) }},
		{"own remove", "rtr1 removed rtr1#1 through ctl1 at log index 2; at 0.000s ctl2 answered from the older " +
			"index 1 that it exists",
			func(s *script) { s.create(term1); s.remove(term1, ctl1); exists(s, ctl2) }},
		{"a change that it was told of", "rtr1 was told by ctl1 of rtr1#1 at log index 2; at 0.000s ctl2 answered from " +
			"the older index 1 that it exists", func(s *script) {
			s.create(term1)
			s.commit(write(model.DeleteTerm, term1, ctl1), ctl1)
			s.read(ctl1, model.RemoveRequest, term1, model.NotFound)
			exists(s, ctl2)
		}},
		{"changes that it was not told of", "2 reads, none older than what the router knew", func(s *script) {
			s.commit(write(model.CreateTerm, term1, ctl1), ctl1)
			s.commit(write(model.DeleteTerm, term1, ctl1), ctl1)
			gone(s)
			gone(s)
		}},
		{"a duplicate that the log confirms", "2 reads, none older than what the router knew", duplicate(ctl2)},
		{"a duplicate that another controller submitted", "rtr1 created rtr1#1 through ctl1 at log index 1; at 0.000s " +
			"ctl2 answered from the older index 0 that it exists", duplicate(ctl1)},
	} {
		s := newScript()
		c.history(s)
		expect(t, c.name, s.reads().Text, c.want)
	}
}

func TestOnlyTheReferenceIgnoresAnswersAboutReplacedDecisions(t *testing.T) {
	for _, c := range []struct {
		release          model.Release
		removeGen, reads uint64
	}{{model.Reference, 1, 1}, {model.Reference, 2, 0}, {model.Ziti210, 2, 1}} {
		cfg := config(2, 2)
		cfg.Release = c.release
		s := scriptFor(cfg)
		req := s.send(rtr1, 1, model.Msg{Kind: model.CreateRequest, Term: term1, Index: 1})
		s.send(rtr1, 1, model.Msg{Kind: model.RemoveRequest,
			Body: &model.TermList{Terms: []model.TermID{term1}, Gens: []uint64{c.removeGen}}})
		s.tell(ctl1, model.Msg{Kind: model.CreateReply, Req: req, Code: model.OK})
		expect(t, "reads", s.reads().Judged, c.reads)
	}
}

func TestSessionThatAnotherControllerDenies(t *testing.T) {
	const denied = "rtr1 created rtr1#1 through ctl1 at log index 1 and got session ctl1$1 with it; " +
		"at 1.000s ctl2 answered"
	const neverHad = " that there is no such session: ctl2 never had it"
	token := model.NewToken(ctl1, 1, 1)
	denial := func(token model.Token) model.Msg {
		return model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: []model.Token{token}}}
	}
	for _, c := range []struct {
		name, want string
		history    func(s *script)
	}{
		{"behind", denied + " from index 0" + neverHad, func(s *script) { s.tell(ctl2, denial(token)) }},
		{"not behind", denied + " from index 1" + neverHad +
			", although its log was up to date, because sessions are not replicated",
			func(s *script) { s.applied(ctl2, &model.Entry{}); s.tell(ctl2, denial(token)) }},
		{"unknown index", denied + neverHad, func(s *script) { s.reply(rtr1, ctl2, 9, denial(token)) }},
		{"another token", "", func(s *script) { s.tell(ctl2, denial(token+1)) }},
		{"after a restart", "", func(s *script) { s.boot(rtr1); s.tell(ctl2, denial(token)) }},
	} {
		s := newScript()
		s.commit(write(model.CreateTerm, term1, ctl1), ctl1)
		for range 2 { // A token that comes twice counts once.
			req := s.ask(ctl1, model.CreateRequest, term1)
			s.tell(ctl1, model.Msg{Kind: model.CreateReply, Req: req, Code: model.OK, Token: token})
		}
		c.history(s.at(1))
		f := s.reads()
		if c.want == "" {
			expect(t, c.name, f.Text, "3 reads, none older than what the router knew")
			continue
		}
		expect(t, c.name, f.Text, c.want)
		expect(t, c.name+": subject", f.About, About{Router: rtr1, Service: web, Term: term1})
	}
}

// ctl1 applies an entry and sends its list of services. The list that ctl2 then sends without that entry is stale only
// if the entry has changed what rtr1 is told to host.
func TestWhichEntriesMakeAListOfServicesStale(t *testing.T) {
	for _, c := range []struct {
		name  string
		entry model.Entry
		code  model.Code
		stale bool
	}{
		{"bind", policy(model.Bind, 1), model.OK, true},
		{"unbind", policy(model.Unbind, 0), model.OK, true},
		{"for all routers", model.Entry{Verb: model.Bind, Service: web}, model.OK, true},
		{"for another router", model.Entry{Verb: model.Bind, Service: web, Router: rtr2}, model.OK, false},
		{"refused", policy(model.Bind, 1), model.AccessDenied, false},
		{"allow", policy(model.Allow, 0), model.OK, false},
		{"deny", policy(model.Deny, 0), model.OK, false},
		{"drain", policy(model.Drain, 0), model.OK, false},
		{"nothing", policy(model.Nothing, 0), model.OK, false},
		{"create", write(model.CreateTerm, term1, ctl1), model.OK, false},
	} {
		s := newScript()
		s.commitWith(c.code, c.entry, ctl1)
		s.tell(ctl1, model.Msg{Kind: model.ServiceList})
		s.tell(ctl2, model.Msg{Kind: model.ServiceList})
		want := "2 reads, none older than what the router knew"
		if c.stale {
			want = "rtr1 had its policies from ctl1 as of log index 1; at 0.000s ctl2 sent it older ones, as of index 0"
		}
		expect(t, c.name, s.reads().Text, want)
	}
}

// rtr1 subscribes with request 1 and hears from ctl1, which has applied a bind. Then ctl2, which has not, sends a list.
func TestWhichUpdatesARouterKnowsOf(t *testing.T) {
	change := model.Msg{Kind: model.ChangeSet, Req: 1, Index: 1}
	refused := func(s *script, kind model.Kind) {
		s.does(rtr1, sim.Effect[model.Msg]{Kind: sim.Refused, Msg: model.Msg{Kind: kind}})
	}
	sends := func(s *script, kind model.Kind) uint64 { return s.send(rtr1, 1, model.Msg{Kind: kind}) }
	changeAfter := func(s *script, previous uint64) { // to a router whose model has the version 1
		req := s.send(rtr1, 1, model.Msg{Kind: model.Subscribe, Index: 1})
		s.tell(ctl1, model.Msg{Kind: model.ChangeSet, Req: req, Index: 3, Aux: previous})
	}
	for _, c := range []struct {
		name    string
		history func(s *script)
		stale   uint64
	}{
		{"a change", func(s *script) { s.tell(ctl1, change) }, 1},
		{"a change before the bind", func(s *script) { s.tell(ctl1, model.Msg{Kind: model.ChangeSet, Req: 1}) }, 0},
		{"a full model", func(s *script) { s.tell(ctl1, model.Msg{Kind: model.DataState, Req: 1, Index: 1}) }, 1},
		{"a model that nothing has changed", func(s *script) { s.tell(ctl1, model.Msg{Kind: model.DataState, Req: 1}) }, 0},
		{"a list from an unknown index", func(s *script) { s.reply(rtr1, ctl1, 9, model.Msg{Kind: model.ServiceList}) }, 0},
		{"after a poll", func(s *script) { sends(s, model.ListServices); s.tell(ctl1, change) }, 1},
		{"after a refused poll", func(s *script) { refused(s, model.ListServices); s.tell(ctl1, change) }, 1},
		{"after a refused subscription", func(s *script) { refused(s, model.Subscribe); s.tell(ctl1, change) }, 0},
		{"of the next subscription", func(s *script) {
			refused(s, model.Subscribe)
			s.tell(ctl1, model.Msg{Kind: model.ChangeSet, Req: sends(s, model.Subscribe), Index: 1})
		}, 1},
		{"a change whose predecessor it has missed", func(s *script) { changeAfter(s, 2) }, 0},
		{"a change whose predecessor it has", func(s *script) { changeAfter(s, 1) }, 1},
		{"after a restart", func(s *script) { refused(s, model.Subscribe); s.boot(rtr1); s.tell(ctl1, change) }, 1},
	} {
		s := newScript()
		s.commit(policy(model.Bind, 1), ctl1)
		sends(s, model.Subscribe)
		c.history(s)
		s.tell(ctl2, model.Msg{Kind: model.ServiceList})
		expect(t, c.name, s.reads().Count, c.stale)
	}
}

func TestListIsComparedWithWhatTheRouterKnewWhenItAsked(t *testing.T) {
	var r routerSession
	for req := range uint64(asksMax + 1) {
		r.seen.index = req + 1
		r.askedPolicies(req + 1)
	}
	r.seen.index = 99
	expect(t, "the oldest question is forgotten", r.floor(1).index, 99)
	expect(t, "the next is remembered", r.floor(2).index, 2)
	expect(t, "a second answer to it", r.floor(2).index, 99)
	r.askedPolicies(0)
	r.seen.index = 100
	expect(t, "a list without a request number", r.floor(0).index, 100)
}

func TestTwoNewestChangesAreRemembered(t *testing.T) {
	var c changes
	for _, index := range []uint64{2, 4, 6} {
		c.add(index)
	}
	for index, want := range map[uint64]uint64{3: 0, 4: 4, 5: 4, 6: 6, 7: 6} {
		expect(t, "newest change", c.upTo(index), want)
	}
}
