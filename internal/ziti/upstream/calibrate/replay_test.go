package calibrate

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/golden"

	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/sim"
)

// loadTestdata parses a file of timelines in testdata. The random scripts are among the examples, for users to replay.
func loadTestdata(t testing.TB, name string) *File {
	t.Helper()
	dir := "testdata/"
	if name == "random.json" {
		dir = "../../../../examples/logs/"
	}
	text, err := os.ReadFile(dir + name)
	if err != nil {
		t.Fatal(err)
	}
	f, err := Parse(name, text)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// TestModelAgreesWithAllTimelines wants every timeline to agree: those that come with Gyre, later recordings,
// recordings of random scripts, and scripts with mechanisms that the recordings lack, for which the source was read.
// The golden file says how many events were compared and what was assumed, so that agreement cannot come cheaper.
func TestModelAgreesWithAllTimelines(t *testing.T) {
	longtest.BeforeMerge(t, "it runs every timeline")
	var compared strings.Builder
	for _, name := range []string{"timelines.json", "recorded.json", "random.json", "reasoned.json"} {
		for _, tl := range loadTestdata(t, name).Timelines {
			r, err := Replay(&tl)
			if err != nil {
				t.Fatal(err)
			}
			first, event := r.FirstDifference()
			if r.Verdict != Agreed || first != nil {
				t.Errorf("%s %s: %s %s %s %+v", name, r.Name, r.Verdict, r.Why, event, first)
			}
			fmt.Fprintf(&compared, "\n%s %s: %s; assumed %q;", name, r.Name, r.Script, r.Assumptions)
			for _, k := range r.Kinds {
				fmt.Fprintf(&compared, " %s %d/%d", k.Event, k.Agreed, k.Recorded)
				if k.Agreed+k.Differed+k.Unchecked != max(k.Recorded, k.Differed) || k.Unchecked > 0 && len(k.Why) == 0 {
					t.Errorf("%s %s: not all is accounted for: %+v", name, r.Name, k)
				}
			}
		}
	}
	golden.Check(t, "compared", compared.String()[1:]+"\n")
}

// TestChangedConstantMakesATimelineDiffer changes one constant at a time and wants some timeline to differ: what they
// pin.
func TestChangedConstantMakesATimelineDiffer(t *testing.T) {
	f := loadTestdata(t, "timelines.json")
	slices.SortStableFunc(f.Timelines, func(a, b Timeline) int { return cmp.Compare(len(a.Events), len(b.Events)) })
	type change struct {
		what string
		do   func(p *model.Params)
	}
	for i, change := range []change{
		{"settle window", func(p *model.Params) { p.Settle += sim.Millisecond }},
		{"settle check", func(p *model.Params) { p.SettleCheck += sim.Millisecond }},
		{"scan", func(p *model.Params) { p.Scan += sim.Millisecond }},
		{"retry age", func(p *model.Params) { p.RetryAge -= 13 * sim.Second }},
		{"re-establish wait", func(p *model.Params) { p.ReestablishWait += sim.Millisecond }},
		{"re-establish delay", func(p *model.Params) { p.ReestablishDelay += sim.Millisecond }},
		{"request timeout", func(p *model.Params) { p.RequestTimeout += sim.Millisecond }},
		{"created wait", func(p *model.Params) { p.CreatedWait *= 2 }},
		{"first retry", func(p *model.Params) { p.RetryFirst *= 2 }},
		{"retry total", func(p *model.Params) { p.RetryTotal *= 2 }},
		{"heartbeat interval", func(p *model.Params) { p.HeartbeatEvery += sim.Second }},
		{"close of a silent channel", func(p *model.Params) { p.CloseSilent += sim.Second }},
		{"slot age", func(p *model.Params) { p.SlotAge += 30 * sim.Second }},
		{"slot sweep", func(p *model.Params) { p.SlotSweep += sim.Millisecond }},
		{"window", func(p *model.Params) { p.WindowMax = 200 }},
		{"pool", func(p *model.Params) { p.PoolWorkers = 7 }},
	} {
		if i%longtest.OrAtNight(8, 1) != 0 {
			continue
		}
		params := model.DefaultParams()
		change.do(&params)
		caught := slices.ContainsFunc(f.Timelines, func(t Timeline) bool {
			r, err := replayWithParams(&t, params)
			return err != nil || r.Verdict == Differed
		})
		if !caught {
			t.Errorf("another %s: no timeline differs", change.what)
		}
	}
}

// replayEdited replays a timeline that comes with Gyre after an edit.
func replayEdited(t *testing.T, name string, edit func(t *Timeline)) Result {
	t.Helper()
	for _, tl := range loadTestdata(t, "timelines.json").Timelines {
		if tl.Name == name {
			edit(&tl)
			r, err := Replay(&tl)
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
	}
	t.Fatalf("no timeline %s", name)
	return Result{}
}

func kind(r Result, event string) Kind {
	i := slices.IndexFunc(r.Kinds, func(k Kind) bool { return k.Event == event })
	if i < 0 {
		return Kind{}
	}
	return r.Kinds[i]
}

// event returns the first event of a kind.
func (t *Timeline) event(kind string) *Event {
	return &t.Events[slices.IndexFunc(t.Events, func(e Event) bool { return e.Event == kind })]
}

// TestEditedRecordingDiffers edits recordings and wants each edit to be seen, where it is, with both sides.
func TestEditedRecordingDiffers(t *testing.T) {
	longtest.BeforeMerge(t, "it runs long timelines")
	for _, c := range []struct {
		what, name, event, recorded, model string
		edit                               func(t *Timeline)
	}{
		{"a create a millisecond later", "S1", createSent, "sends create 1 of T1 to c1 at 12001 ms",
			"sends create 1 of T1 to c1 at 12000 ms", func(t *Timeline) { t.event(createSent).Ms++ }},
		{"a create elsewhere", "S1", createSent, "sends create 1 of T1 to c2 at 12000 ms",
			"sends create 1 of T1 to c1 at 12000 ms", func(t *Timeline) { t.event(createSent).Controller = 2 }},
		{"a remove less", "S5a", removeSent, "nothing", "sends remove 1 of T1 to c1 at 20000 ms",
			func(t *Timeline) { t.event(removeSent).Event = "note" }},
		{"another reason", "S5a", state, "changes T1 from new to establishing (close called) at 10000 ms",
			"changes T1 from new to establishing (host called) at 10000 ms",
			func(t *Timeline) { t.event(state).Why = "close called" }},
		{"another inside", "S4", "inspect", "T1.operationActive=false T1.state=established",
			"T1.state=establishing", func(t *Timeline) { t.event("inspect").Internals["T1.state"] = "established" }},
		{"another validation", "S2c", "validate-reply", "T1 invalid", "T1 valid=true",
			func(t *Timeline) { t.event("validate-reply").What = "invalid" }},
		{"a reply to nothing", "S1", "create-reply", "ok", "nothing to answer: that request was not sent",
			func(t *Timeline) { t.event("create-reply").Request = 7 }},
		{"a window less", "S9", "sample", "established=0 establishing=500 in-flight=0 sent=0 window=10",
			"window=250 in 100 runs", func(t *Timeline) {
				t.event("sample").Internals["window"] = 10
				t.Events = slices.DeleteFunc(t.Events, func(e Event) bool { return e.Ms > 10000 }) // what follows takes long
			}},
		{"fewer attempts", "V2-S2.1", createSent, "8 events, most in one ms 1, from 10000 to 198485.017 ms",
			"events 11..12, last ms 533907.516..908887.249 in 100 runs",
			func(t *Timeline) {
				t.Events = slices.DeleteFunc(t.Events, func(e Event) bool { return e.Event == createSent && e.Ms > 300000 })
			}},
	} {
		k := kind(replayEdited(t, c.name, c.edit), c.event)
		if k.Differed == 0 || k.First == nil || k.First.Recorded != c.recorded || k.First.Model != c.model {
			t.Errorf("%s: %s %s: have %+v %+v", c.what, c.name, c.event, k, k.First)
		}
	}
}

// TestUnknownEventsAreCounted wants what is not known to be said and counted, and nothing else to be lost for it.
func TestUnknownEventsAreCounted(t *testing.T) {
	r := replayEdited(t, "S5a", func(t *Timeline) { t.event("inspect").Event = "telepathy" })
	if k := kind(r, "telepathy"); k.Unchecked != 1 || k.Why[0] != `unknown event kind "telepathy"` || r.Verdict != Agreed {
		t.Errorf("an unknown kind: %s %+v", r.Verdict, k)
	}
	r = replayEdited(t, "S5a", func(t *Timeline) {
		t.Events[slices.IndexFunc(t.Events, func(e Event) bool { return e.What == "close" })].What = "pray"
	})
	if k := kind(r, createSent); k.Agreed != 1 || k.Unchecked != 0 {
		t.Errorf("before an unknown action: %+v", k)
	}
	if k := kind(r, removeSent); k.Unchecked != 1 || !strings.Contains(k.Why[0], `unknown action "pray"`) {
		t.Errorf("after an unknown action: %+v", k)
	}
	if r.Why != `only up to 20000 ms: unknown action "pray"` || r.Verdict != NotJudged {
		t.Errorf("an unknown action: %s %s", r.Verdict, r.Why)
	}
	for what, edit := range map[string]func(t *Timeline){
		`unknown suite "tunnel-TAIL"`:  func(t *Timeline) { t.Suite = "tunnel-TAIL" },
		`unknown determinism "mostly"`: func(t *Timeline) { t.Determinism = "mostly" },
	} {
		r := replayEdited(t, "S1", edit)
		if r.Verdict != NotJudged || r.Why != what || kind(r, state).Unchecked != 2 {
			t.Errorf("%s: %s %s %+v", what, r.Verdict, r.Why, kind(r, state))
		}
	}
	r = replayEdited(t, "S1", func(t *Timeline) { t.event(state).Why = "a whim" })
	if r.Verdict != Agreed {
		t.Errorf("an unknown reason leaves the change of state to be judged: %s", r.Verdict)
	}
	r = replayEdited(t, "S1", func(t *Timeline) {
		t.Events = slices.DeleteFunc(t.Events, func(e Event) bool { return e.Event != action })
	})
	if r.Verdict != NotJudged || r.Why != "nothing in it could be checked" {
		t.Errorf("only actions: %s %s", r.Verdict, r.Why)
	}
}

// TestAggregateComparesCountsPerMillisecond wants as many in every millisecond, whatever they are called.
func TestAggregateComparesCountsPerMillisecond(t *testing.T) {
	r := replayEdited(t, "S1", func(t *Timeline) { t.Determinism, t.event(createSent).Controller = aggregate, 2 })
	if r.Verdict != Agreed {
		t.Errorf("another controller: %s %+v", r.Verdict, r.Kinds)
	}
	r = replayEdited(t, "S1", func(t *Timeline) { t.Determinism = aggregate; t.event(createSent).Ms++ })
	if k := kind(r, createSent); k.Differed != 2 { // one is missing, and one is too many
		t.Errorf("another millisecond: %+v", k)
	}
}

// TestMissingValidationReplyDiffers misses what the model did not answer.
func TestMissingValidationReplyDiffers(t *testing.T) {
	tl := Timeline{Events: []Event{{Event: "validate-sent"}, {Event: "validate-reply", Count: 2, What: "invalid"}}}
	p := &replayer{timeline: &tl, validationReplies: map[uint64]*model.CheckList{0: {Checks: make([]model.Check, 1)}}}
	if o := p.compareValidationReply(1); o != differed("1 state fewer") {
		t.Errorf("one of two: %+v", o)
	}
	p.validationReplies[0].Checks = make([]model.Check, 2)
	if o := p.compareValidationReply(1); o != agreed {
		t.Errorf("both: %+v", o)
	}
}
