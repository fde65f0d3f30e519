package drill

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// simplest is the source that always picks the first choice.
type simplest struct{}

func (simplest) Pick(int, string) int                    { return 0 }
func (simplest) Some(_ int, _ string, draw func(Source)) { draw(simplest{}) }

// drillOf returns the drill of one move, in the smallest cluster for it.
func drillOf(m move) *Drill {
	t := newTimeline(drawCluster(simplest{}, m.needs))
	t.add(drawnMove{move: m, values: []string{
		"{span}", "10s", "{gap}", "10s", "{delay}", "3s", "{edit}", "touch web", "{few}", "2",
	}})
	t.calmFrom = sim.Never
	return t.finish(1)
}

// Judge is judge.Drill without its rulings. Package judge imports this one, so an external test sets it.
var Judge func(*Drill, model.Algorithm, trial.RunFunc) (*Failure, error)

// check returns the name of the drill's failure, or "".
func check(t *testing.T, d *Drill, algorithm string) string {
	t.Helper()
	a, _ := model.LookupAlgorithm(algorithm)
	failure, err := Judge(d, a, play.Run)
	if err != nil {
		t.Fatal(err)
	}
	if failure == nil {
		return ""
	}
	t.Logf("%s\n%s", failure.Text, d.Plan)
	return failure.Name
}

func TestReleasePassesEachMove(t *testing.T) {
	for _, m := range slices.Concat(faults, changes, situations) {
		if name := check(t, drillOf(m), "ziti-2.1.0"); name != "" {
			t.Errorf("%s: %s", m.steps, name)
		}
	}
}

// A move also runs in the clusters that other moves need, where a bug may cost more than in the smallest one. Random
// drills take many nights to try all of these pairs.
func TestReleasePassesEachMoveInTheClustersOfOthers(t *testing.T) {
	longtest.AtNight(t, "it runs 1,500 drills")
	moves := slices.Concat(faults, changes, situations)
	for _, m := range moves {
		tried := map[feature]bool{}
		for _, other := range moves {
			larger := m
			larger.needs |= other.needs &^ oldRelease // The other move would end with an upgrade.
			if tried[larger.needs] {
				continue
			}
			tried[larger.needs] = true
			if name := check(t, drillOf(larger), "ziti-2.1.0"); name != "" {
				t.Errorf("%s, in the cluster of %s: %s", m.steps, other.steps, name)
			}
		}
	}
}

// TestReleasePassesDrillsWithOtherSeeds shows that a change of timing alone does not fail the drills of a campaign.
func TestReleasePassesDrillsWithOtherSeeds(t *testing.T) {
	longtest.AtNight(t, "it runs 1,800 drills")
	for seed := range sim.Seed(1800) {
		if seed >= 1500 {
			seed += FirstRepeated - 1501
		}
		d := FromSeed(seed + 1)
		d.Plan.Seed += 1000
		if name := check(t, d, "ziti-2.1.0"); name != "" {
			t.Errorf("drill %d: %s", seed+1, name)
		}
	}
}

// TestEachLimitCanBeExceeded runs drills that cost more than they allow.
func TestEachLimitCanBeExceeded(t *testing.T) {
	const long = 10 * sim.Minute
	for _, c := range []struct {
		want, steps, bugs string
		edit              func(*Drill)
	}{
		{want: "converges", steps: "delete web on rtr1"},
		{want: "undecided", steps: "touch web", edit: func(d *Drill) { d.Plan.Settle = sim.Second }},
		{want: "recovers-in-time", steps: "host db on rtr1", edit: func(d *Drill) { d.recovery = sim.Second }},
		{want: "keeps-terminators", steps: "touch web"},
		{want: "obeys-operator", steps: "read-only on; wait 1s; touch web; wait 2m; read-only off"},
		{want: "answers-calls", steps: "host db on rtr1; wait 1s; call db at ctl1"},
		{
			want: "asks-once", steps: "break rtr1<->controllers; wait 20s; break rtr1<->controllers",
			edit: func(d *Drill) { d.calmFrom = sim.Time(sim.Minute) },
		},
		{
			want: "reconnects", steps: "break rtr1<->ctl1; wait 10s; half-open rtr1->ctl1", bugs: "+B43",
			edit: func(d *Drill) { d.longest = 6 * long },
		},
	} {
		d := drillOf(move{steps: c.steps, needs: peers, recovery: long, answers: true})
		if c.edit != nil {
			c.edit(d)
		}
		if have := check(t, d, "ziti-2.1.0"+c.bugs); have != c.want {
			t.Errorf("%s: the failure is %q, want %q", c.steps, have, c.want)
		}
	}
	late := &watch{work: []work{{at: sim.Time(long), kind: model.NoteChannel, node: 1}}}
	f := new(Drill).checkLimits(&play.Outcome{Names: &model.Names{Nodes: []string{1: "rtr1"}}}, late)
	if f == nil || !strings.HasPrefix(f.Text, "rtr1 opened or closed a control channel") {
		t.Errorf("work long after the last step gives %+v", f)
	}
}

func TestOnlyALostRemoveMayWaitForItsTimeout(t *testing.T) {
	for _, c := range []struct {
		steps    string
		recovery sim.Duration
		fails    bool
	}{
		{"1m crash ctl1\n1m unlisten sdk1", sim.Second, false},
		{"59s crash ctl1\n1m unlisten sdk1", sim.Millisecond, true},                 // The remove goes to another controller.
		{"1m unlisten sdk1\n61s crash ctl1\n62s host db on rtr1", sim.Second, true}, // It has been answered.
		{"1m crash ctl1\n1m unlisten sdk1\n70s host db on rtr1", sim.Second, true},  // It has timed out already.
	} {
		p, err := plan.Parse("drill", "cluster controllers=3 routers=1\nservice web on rtr1\n"+
			"sdk app via routers client=sdk-golang\nseed 34\nset latency=100ms\n30s elect ctl3\n"+c.steps+
			"\nsettle 45m without=ctl1")
		if err != nil {
			t.Fatal(err)
		}
		release, _ := model.LookupAlgorithm("ziti-2.1.0")
		d := &Drill{Plan: p}
		d.recovery, d.deletes, d.calmFrom, d.lost = c.recovery, 1, sim.Never, []string{"ctl1"}
		o, err := d.Run(release, play.Run)
		if err != nil {
			t.Fatal(err)
		}
		if f := o.Failure; (f != nil) != c.fails || f != nil && f.Name != "recovers-in-time" {
			t.Errorf("%q: the failure is %+v", c.steps, f)
		}
	}
}

func TestRefusedRemoveMayWaitOnlyWithTheFixThatMakesItWait(t *testing.T) {
	const text = "cluster controllers=3 routers=1\nsdk app via routers\nseed 1\n%s\n1m unlisten sdk1\nsettle 45m"
	const refused = "1m read-only on for=50ms"
	for _, c := range []struct {
		algorithm, step string
		fails           bool
	}{{"ziti-fixed", refused, false}, {"ziti-fixed", "", true}, {"ziti-2.1.0", refused, true}} {
		p, err := plan.Parse("drill", fmt.Sprintf(text, c.step))
		if err != nil {
			t.Fatal(err)
		}
		d := &Drill{Plan: p}
		d.recovery, d.deletes, d.calmFrom = sim.Millisecond, 1, sim.Never
		if !c.fails {
			d.recovery = sim.Second
		}
		a, _ := model.LookupAlgorithm(c.algorithm)
		o, err := d.Run(a, play.Run)
		if err != nil {
			t.Fatal(err)
		}
		if late := o.Failure != nil && o.Failure.Name == "recovers-in-time"; late != c.fails || !late && o.Failure != nil {
			t.Errorf("%s with %q: got %+v", c.algorithm, c.step, o.Failure)
		}
	}
}

func TestOnlyAProvokedBugExcusesAFailure(t *testing.T) {
	late := move{steps: "bind db on rtr1; wait 10s; allow db on rtr1", recovery: 10 * sim.Second, provokes: "S33"}
	if have := check(t, drillOf(late), "ziti-2.1.0"); have != "" {
		t.Errorf("with S33 the failure is %q", have)
	}
	late.provokes = leftOvers + staleReads
	if check(t, drillOf(late), "ziti-2.1.0") == "" {
		t.Error("other bugs excuse the delay of S33")
	}
}

// With B32, this drill loses a service for good with only some of its seeds.
func TestFailureCountsAlthoughOtherSeedsPass(t *testing.T) {
	a, _ := model.LookupAlgorithm("ziti-2.1.0+B32")
	failed, passed := 0, 0
	for seed := range sim.Seed(8) {
		d := FromSeed(15)
		d.Plan.Seed = seed
		own, err := d.Run(a, play.Run)
		if err != nil {
			t.Fatal(err)
		}
		if !own.Breaks("converges") {
			passed++
		} else if failed++; check(t, d, a.Name) == "" {
			t.Errorf("seed %d violates converges, and the drill passes", seed)
		}
	}
	if failed == 0 || passed == 0 {
		t.Errorf("%d seeds fail and %d pass, want some of each", failed, passed)
	}
}

func TestConfirmationsAreNeitherWorkNorRepeats(t *testing.T) {
	create := func(at sim.Time) work { return work{at: at, kind: model.CreateRequest, terms: []model.TermID{1}} }
	w := &watch{work: []work{create(1), create(5), {at: 7, kind: model.NoteChannel}, create(7), create(9)}}
	w.dropConfirmations([]sim.Time{7, 9})
	if last, repeat := w.lastWork(), w.lastRepeat(0); last.at != 7 || last.kind != model.NoteChannel || repeat != 5 {
		t.Errorf("the last work is %+v, and the last repeat at %v", last, repeat)
	}
}

func TestOnlyADeleteThatOvertakesItsCreateMayWaitForAValidation(t *testing.T) {
	d := FromSeed(286)
	d.Plan.Seed = 2006
	a, _ := model.LookupAlgorithm("ziti-2.1.0")
	plantest.FindSeed(t, d.Plan.Clone(), func(p *plan.Plan) bool { // The create and the remove have to reach the leader together.
		d.Plan.Seed = p.Seed
		own, err := d.Run(a, play.Run)
		if err != nil || own.Failure != nil {
			t.Fatalf("seed %v: %+v, %v", p.Seed, own, err)
		}
		return own.Report.Recovered.Sub(own.Report.Quiet) > d.recovery
	})
	// With B24 the leader ignores that remove, and the same validation cleans up.
	if got := check(t, d, "ziti-2.1.0+B24"); got == "" {
		t.Error("the drill passes with B24")
	}
}

func TestLimitsFollowFromTheWorkThatIsOwed(t *testing.T) {
	for seed, what := range map[sim.Seed]string{
		109: "a slow first election", 462: "a slow first election", 1845: "two provoked bugs, one behind the other",
		2637: "a spare that joins after an upgrade", 5685: "a spare that joins after an upgrade",
		3985: "a scan during removes", 9383: "a scan during removes", 11869: "a scan during removes",
		500614: "an edit that the operator has repeated", 517746: "two such edits",
		521394: "a program's permission that waits for a full queue",

		7948386975304338932 - firstFresh: "a delete that overtakes a create in a partition",
		5692293856398333287 - firstFresh: "an unbind that closes the terminators of 59 other programs (S55)",
		6786025505468971017 - firstFresh: "60 programs that dial a dead router, with the fix of S40",
	} {
		if name := check(t, FromSeed(firstFresh+seed), model.Newest().Name); name != "" {
			t.Errorf("%s: %s", what, name)
		}
	}
}

// In these drills, a router that keeps an id through edits asks to create it just after the service was retired.
func TestRefusedCreateOfARetiredServiceMayBeRepeated(t *testing.T) {
	for _, seed := range []sim.Seed{5549800717911780276, 7956066528428443635, 7277676917501122412} {
		if name := check(t, FromSeed(seed), model.Fixed().Name); name != "" {
			t.Errorf("drill %d: %s", seed, name)
		}
	}
}

func TestRefusalExplainsARepeatedCreateOnlyIfTheServiceWasRetired(t *testing.T) {
	const router, service = 2, 1
	id := model.StableID(router, service, 0)
	for verb, wantRepeat := range map[model.Verb]bool{model.Unbind: false, model.Bind: true} {
		w := &watch{}
		w.Restart()
		for i, m := range []model.Msg{
			{Kind: model.NoteApplied, Index: 1, Body: &model.Entry{Verb: verb, Service: service, Router: router}},
			{Kind: model.CreateRequest, Term: id, Service: service, Req: 1},
			{Kind: model.CreateReply, Term: id, Code: model.Failed, Req: 1},
			{Kind: model.CreateRequest, Term: id, Service: service, Req: 2},
		} {
			w.Effect(sim.Stamp{At: sim.Time(i + 1), Node: router}, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: m})
		}
		if got := w.lastRepeat(0) != 0; got != wantRepeat {
			t.Errorf("after %v: the repetition counts: %v, want %v", verb, got, wantRepeat)
		}
	}
}

func TestAScanExplainsOneRepeatedRemoveAndNoRepeatedCreate(t *testing.T) {
	// Each letter is a step, a second after the one before it: close, Scan, another timer, remove or Create.
	for steps, wantRepeat := range map[string]bool{
		"crSr": false, "cSrr": false, "crSrSr": false, "cSttttttttrr": false,
		"crr": true, "Scrr": true, "crSrr": true, "crtr": true, "CSC": true,
	} {
		w := &watch{}
		w.Restart()
		for i, step := range steps {
			stamp := sim.Stamp{At: sim.Time(17 * sim.Second).Add(sim.Duration(i) * sim.Second), Node: 1}
			expire := sim.Input[model.Msg]{Kind: sim.Expire, Timer: 1}
			effect := map[rune]sim.Effect[model.Msg]{
				'c': {Kind: sim.Note, Msg: model.Msg{Kind: model.NoteState, Term: 1, State: model.Deleting}},
				'S': {Kind: sim.Arm, Timer: 1, After: scanPeriod},
				't': {Kind: sim.Arm, Timer: 2, After: scanPeriod},
				'r': {Kind: sim.Send, Msg: model.Msg{Kind: model.RemoveRequest, Term: 1}},
				'C': {Kind: sim.Send, Msg: model.Msg{Kind: model.CreateRequest, Term: 1}},
			}[step]
			w.Input(stamp, &expire)
			w.Effect(stamp, &effect)
		}
		if got := w.lastRepeat(0) != 0; got != wantRepeat {
			t.Errorf("%s: a request is repeated: %v, want %v", steps, got, wantRepeat)
		}
	}
}

func TestRepeatedEditExcusesOnlyTheDeletesOfItsOwnTerminators(t *testing.T) {
	d := &Drill{Plan: &plan.Plan{Steps: []plan.Directive{{Verb: "touch", Service: "web"}}}}
	o := &play.Outcome{Names: &model.Names{Services: []string{"", "web", "db"}}}
	w := &watch{
		edits:   map[edit]int{{service: 1}: 3},
		created: map[terminator]bool{{1, 4, 0}: true, {1, 4, 1}: true, {2, 4, 0}: true},
	}
	if got := d.deletesOfRepeatedEdits(o, w); got != 4 {
		t.Errorf("two copies of an edit of two terminators excuse %d deletes", got)
	}
}

func TestAllowMayComeLateOnlyAmongHundredsOfServices(t *testing.T) {
	for has, want := range map[feature]bool{services: false, hundreds: true} {
		line := newTimeline(cluster{has: has, controllers: 1, routers: 1})
		line.add(drawnMove{move: move{steps: "bind {new} on {home}; wait 1s; allow {new} on {home}"}})
		if got := line.provokes.Has(model.Suspect(33)); got != want {
			t.Errorf("with the features %b, S33 is provoked: %v", has, got)
		}
	}
}

func TestBusyAnswerAfterALagExplainsOneRepetition(t *testing.T) {
	for _, c := range []struct {
		answers         []model.Code
		hadLag, repeats bool
	}{
		{[]model.Code{model.Busy, model.Busy, model.OK}, true, false},
		{[]model.Code{model.Busy, model.OK}, false, true},
		{[]model.Code{model.Busy, model.OK, model.OK}, true, true},
		{[]model.Code{model.Failed, model.OK}, true, true},
	} {
		var w watch
		w.Restart()
		if c.hadLag {
			w.Input(sim.Stamp{}, &sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpLag, Aux: 1}})
		}
		for i, code := range c.answers {
			s, m := sim.Stamp{At: sim.Time(i + 1), Node: 2}, model.Msg{Kind: model.CreateRequest, Term: 7, Req: uint64(i)}
			w.Effect(s, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: m})
			m.Kind, m.Code = model.CreateReply, code
			w.Input(s, &sim.Input[model.Msg]{Kind: sim.Deliver, Msg: m})
		}
		if got := w.lastRepeat(0) != 0; got != c.repeats {
			t.Errorf("%+v: the request counts as repeated: %t", c, got)
		}
	}
}

func TestDeleteOvertakesOnlyACreateThatIsUnderWay(t *testing.T) {
	const second = sim.Time(sim.Second)
	for sentAt, want := range map[sim.Time]bool{8 * second: true, 12 * second: false} {
		var w watch
		w.Restart()
		request := model.Msg{Kind: model.CreateRequest, Term: 7}
		w.Effect(sim.Stamp{At: sentAt}, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: request})
		w.noteEntry(10*second, &model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{7}})
		w.noteEntry(14*second, &model.Entry{Verb: model.CreateTerm, Term: 7})
		if w.overtaken != want {
			t.Errorf("a create that was sent at %v is overtaken: %t", sentAt, w.overtaken)
		}
	}
}
