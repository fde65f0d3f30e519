package finding

import "testing"

// The records are those that released revisions have written. Do not change them, and add those of each new format.
func TestReleasedAcceptancesExcuseNothingElse(t *testing.T) {
	type change = func(*Occurrence)
	goTest := Occurrence{Package: "feed", Scope: Scope{Test: "TestPoll"}, Cause: Cause{
		Notation: OfTest, Kind: "panic", Message: "close of closed channel",
		Places: []Place{{Function: "poll.(*Conn).Close", Legacy: "example.com/feed/poll.(*Conn).Close", Code: "close(c.done)"}},
	}}
	program := Occurrence{Cause: Cause{
		Notation: OfFaults, Kind: "expect never lost", Message: "N: lost", Needs: []string{"crash"},
	}}
	machine := Occurrence{Cause: Cause{Notation: OfChecks, Kind: "sum", Message: "got N", Needs: []string{"crash"}}}

	kind := func(o *Occurrence) { o.Cause.Kind = "deadlock" }
	message := func(o *Occurrence) { o.Cause.Message = "another" }
	class := func(o *Occurrence) { o.Cause.Class = "stale read" }
	moreNeeds := func(o *Occurrence) { o.Cause.Needs = append([]string{NeedsDelay}, o.Cause.Needs...) }
	noNeeds := func(o *Occurrence) { o.Cause.Needs = nil }
	unshrunk := func(o *Occurrence) { o.Cause.Needs, o.Cause.Unshrunk = nil, true }
	line := func(o *Occurrence) { o.Cause.Places[0].Code = "close(c.done) // again" }
	caller := func(o *Occurrence) { o.Cause.Places[0].Callers = []string{"poll.Stop"} }
	subtest := func(o *Occurrence) { o.Scope.Test += "/x" }
	constant := func(o *Occurrence) { o.Scope.ByDefault, o.UnderGoTest, o.BeyondLegacy = true, true, true }
	namesake := func(o *Occurrence) { o.Cause.Places[0].Legacy = "example.com/feed/old/poll.(*Conn).Close" }
	stream := func(o *Occurrence) {
		o.Cause.Places[0].Function, o.Cause.Places[0].Legacy = "stream.(*Conn).Close", "example.com/feed/stream.(*Conn).Close"
	}
	for _, c := range []struct {
		name, record string
		own          Occurrence
		others       []change
	}{
		{"4015ab3c, a Go test", "cause: panic in example.com/feed/poll.(*Conn).Close: close(c.done)",
			goTest, []change{kind, moreNeeds, line, constant, namesake, stream}},
		{"4015ab3c, a program", "cause: expect never lost: N: lost [faults: crash]",
			program, []change{kind, message, moreNeeds, noNeeds, unshrunk}},
		{"4015ab3c, simtest", "cause: sum: got N (needs: crash)",
			machine, []change{kind, message, moreNeeds, noNeeds, unshrunk}},
		{"f58e5726, a Go test", `cause: panic in poll.(*Conn).Close: close(c.done): close of closed channel
identity: {"notation":"test","kind":"panic","places":[{"function":"poll.(*Conn).Close","code":"close(c.done)"}],` +
			`"message":"close of closed channel"}
scope: TestPoll`,
			goTest, []change{kind, message, moreNeeds, line, caller, subtest, byDefault, constant, stream, elsewhere}},
		{"f58e5726, a program", `cause: expect never lost: N: lost [faults: crash]
identity: {"notation":"programs","kind":"expect never lost","message":"N: lost","needs":["crash"]}`,
			program, []change{kind, message, class, moreNeeds, noNeeds, unshrunk, elsewhere}},
		{"f58e5726, simtest", `cause: sum: got N (needs: crash)
identity: {"notation":"simtest","kind":"sum","message":"got N","needs":["crash"]}`,
			machine, []change{kind, message, class, moreNeeds, noNeeds, unshrunk}},
	} {
		record, _, err := Split(c.record + "\naccepted: later\n")
		var l Ledger
		l.Register(Saved{Source: Source{Path: "file", Package: c.own.Package}, Record: record})
		if f := l.Judge(c.own); err != nil || f.State != Known {
			t.Errorf("%s: its own failure is %s (%v)", c.name, f.State, err)
		}
		for i, change := range c.others {
			if f := l.Judge(with(c.own, change)); !f.Fails {
				t.Errorf("%s: it excuses change %d, which is %s", c.name, i, with(c.own, change).Cause)
			}
		}
	}
}
