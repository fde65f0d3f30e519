package linear

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestSequentialSpecifications(t *testing.T) {
	absent, present, two := state{}, state{version: 1}, state{version: 3, count: 2}
	overdue := func(least, most int64) Op {
		return Op{Act: Lookup, At: 3, Count: 2, overdue: true, least: least, most: most}
	}
	for _, c := range []struct {
		name    string
		from    state
		op      Op
		reading Reading
		to      *state // nil if the operation is illegal
	}{
		{"get", present, Op{Act: actGet, Present: true}, Blind, &present},
		{"wrong get", absent, Op{Act: actGet, Present: true}, Blind, nil},
		{"update", present, Op{Act: actUpdate, Known: true, Present: true}, Ordered, &present},
		{"update of a row that is gone", absent, Op{Act: actUpdate, Known: true, Present: true}, Ordered, nil},
		{"update that finds no row", absent, Op{Act: actUpdate, Known: true}, Ordered, &absent},
		{"update that misses the row", present, Op{Act: actUpdate, Known: true}, Ordered, nil},
		{"next write", absent, Op{Act: actCreate, Known: true, Position: 1}, Ordered, &present},
		{"write out of order", absent, Op{Act: actCreate, Known: true, Position: 3}, Ordered, nil},
		{"write in any order", absent, Op{Act: actCreate, Known: true, Position: 3}, Blind, &present},
		{"write that changes nothing", present, Op{Act: actCreate, Known: true, Position: 3}, Blind, nil},
		{"lost remove", present, Op{Act: actRemove}, Blind, &absent},
		{"lost remove of nothing", absent, Op{Act: actRemove}, Blind, &absent},
		{"create that finds the row", present, Op{Act: actCreate, Known: true}, Ordered, &present},
		{"create that finds none", absent, Op{Act: actCreate, Known: true}, Ordered, nil},
		{"up", two, Op{Act: actUp, At: 4}, Ordered, &state{version: 4, count: 3}},
		{"down that was allowed earlier", two, Op{Act: actDown, At: 1}, Ordered, &state{version: 3, count: 1, downs: 1}},
		{"next up", two, Op{Act: actUp, ordinal: 3}, Ordered, &state{version: 3, count: 3}},
		{"up before its turn", two, Op{Act: actUp, ordinal: 4}, Ordered, nil},
		{"down before its turn", two, Op{Act: actDown, ordinal: 2}, Ordered, nil},
		{"lookup of an older position", two, Op{Act: Lookup, At: 2, Count: 2}, Ordered, nil},
		{"lookup of any position", two, Op{Act: Lookup, At: 2, Count: 2}, Blind, &two},
		{"overdue lookup", two, overdue(2, 2), Ordered, &two},
		{"overdue lookup of too few", two, overdue(3, 3), Ordered, nil},
		{"overdue lookup of too many", two, overdue(1, 1), Ordered, nil},
	} {
		step := registryStep
		if c.op.Act >= actUp {
			step = hostingStep
		}
		if legal, to := step(c.from, &c.op, c.reading); legal != (c.to != nil) || legal && to != *c.to {
			t.Errorf("%s: legal %t, state %+v; want %+v", c.name, legal, to, c.to)
		}
	}
}

func TestOperationsAreConvertedForPorcupine(t *testing.T) {
	h := History{Ops: []Op{
		{Client: rtr1, Act: actRemove, Known: true, Call: 9, Return: 8},
		{Client: rtr1, Act: actCreate, Known: true, Position: 1, Call: 1, Effect: 2, Return: 3},
		{Client: rtr1, Act: actGet, Known: true, Call: 3, Return: 4},
		{Client: rtr2, Act: actCreate, Call: 5, Return: 99},
		{Client: rtr2, Act: actGet, Call: 6, Return: 99},
		{Client: rtr2, Act: Lookup, Call: 7, Return: 99},
	}}
	for reading, want := range map[Reading]string{
		Blind:   "0:1-3 1:3-4 2:5-99 0:9-9 [3 3 4]",
		Ordered: "0:2-3 1:3-4 0:9-9 [3 3]",
	} {
		ops, clients := h.operations(reading)
		got := ""
		for _, op := range ops {
			got += fmt.Sprintf("%d:%d-%d ", op.ClientId, op.Call, op.Return)
		}
		expect(t, "client:call-return, and the node of each client", got+fmt.Sprintf("%d", clients), want)
	}
}

func TestConfirmNeedsACompleteHistory(t *testing.T) {
	legal := []Op{{Act: Lookup, Known: true}}
	illegal := []Op{{Act: Lookup, Known: true, Count: 1}}
	both, onlyService, onlyTerm := About{Term: term1, Service: web}, About{Service: web}, About{Term: term1}
	for _, c := range []struct {
		name    string
		history History
		about   About
		full    bool
		steps   int
		want    string
	}{
		{"legal", History{Ops: legal}, both, true, Steps, "legal"},
		{"illegal", History{Ops: illegal}, both, false, Steps, "illegal"},
		{"out of steps", History{Ops: legal}, both, false, 0, "undecided"},
		{"legal but cut", History{Ops: legal, Cut: true}, both, false, Steps, "undecided"},
		{"illegal and cut", History{Ops: illegal, Cut: true}, both, false, Steps, "illegal"},
		{"illegal without some writes", History{Ops: illegal, omitsWrites: true}, both, false, Steps, "undecided"},
		{"no room for the terminator", History{Ops: legal}, onlyService, true, Steps, "undecided"},
		{"no room for the service", History{Ops: illegal}, onlyTerm, true, Steps, "undecided"},
		{"no operation on the service", History{Ops: illegal}, onlyTerm, false, Steps, "legal"},
	} {
		c.history.Register = Hosting
		r := Recorder{histories: []History{{Register: terminatorRegister}, c.history}, full: c.full,
			terms: map[model.TermID]int{term1: 0}, services: map[model.ServiceID]int{web: 1}}
		expect(t, c.name, r.Confirm(c.about, c.steps).String(), c.want)
	}
}

func TestCheckCountsUndecidedHistories(t *testing.T) {
	h := History{Register: Hosting, Ops: []Op{{Act: Lookup, Known: true}}}
	_, undecided := (&Recorder{histories: []History{h, h}}).Check(Ordered, 0)
	expect(t, "undecided", undecided, 2)
}

func TestPictureShowsClientsAndTheMarksDuringTheHistory(t *testing.T) {
	h := History{Register: terminatorRegister, Ops: []Op{
		{Client: rtr1, Act: actCreate, Known: true, Position: 1, Call: 2, Return: 5},
		{Act: actRemove, Position: 2, Call: 3, Return: math.MaxInt64},
	}}
	r := Recorder{marks: []Mark{
		{At: 1, Name: "before"},
		{At: 2, Name: "cut", Node: ctl1, Peer: rtr1},
		{At: 3, Name: "crash", Node: ctl1},
		{At: 4, Name: "leads no more", Node: ctl1},
		{At: 5, Name: "leads", Node: ctl2, When: sim.Time(sim.Second)},
		{At: 6, Name: "after"},
	}}
	ops, clients := h.operations(Ordered)
	var got []string
	for _, a := range r.annotations(ops, clients, config(2, 2).Names) {
		got = append(got, fmt.Sprintf("%d %s: %s", a.Start, a.Tag, a.Details))
	}
	expect(t, "annotations", got, []string{
		"1 : operations of rtr1", "1 : operations of operator", "2 faults: cut ctl1 rtr1 at 0.000s",
		"3 faults: crash ctl1 at 0.000s", "4 leader: ctl1 leads no more at 0.000s", "5 leader: ctl2 leads at 1.000s",
	})

	var page strings.Builder
	if err := r.WriteHTML(&page, &h, nil); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"cut node1 node3", "remove: lost (change 2 of the row)", "called at 0.000s"} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestStatesAreDescribed(t *testing.T) {
	registry := (&History{Register: terminatorRegister}).spec(Ordered, nil, nil)
	hosting := (&History{Register: Hosting}).spec(Ordered, nil, nil)
	expect(t, "odd position", registry.DescribeState(state{version: 3}), "present")
	expect(t, "even position", registry.DescribeState(state{version: 2}), "absent")
	expect(t, "service", hosting.DescribeState(state{version: 3, count: 2}), "2")
}
