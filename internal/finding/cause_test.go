package finding

import (
	"path"
	"testing"
)

// legacyText is what earlier releases wrote for every failure that inTest returns.
const legacyText = "failure in example.com/m/seats.book: t.Fatal(err)"

// inTest returns a failure of one check in a Go test.
func inTest(test, message string) Occurrence {
	place := Place{
		Function: "seats.book", Code: "t.Fatal(err)", Callers: []string{"seats.sell"}, Legacy: "example.com/m/seats.book",
	}
	return Occurrence{
		Cause:   Cause{Notation: OfTest, Kind: "failure", Places: []Place{place}, Message: message},
		Subject: test, Package: "seats", Scope: Scope{Test: test},
	}
}

// The texts are a stored format, and the IDs of findings are their hashes.
func TestTextOfACause(t *testing.T) {
	two := []Place{{Function: "a.f", Code: "n++"}, {Function: "a.g", Callers: []string{"a.h", "a.i"}}}
	for want, c := range map[string]Cause{
		"":    {},
		"S14": named("S14"),
		"failure in seats.book (called from seats.sell): t.Fatal(err): full": inTest("TestA", "full\n").Cause,
		"data race in a.f: n++ and a.g (called from a.h, a.i)":               {Kind: "data race", Places: two},

		"hang (needs a delay)":          {Notation: OfTest, Kind: "hang", Needs: []string{NeedsDelay}},
		"x: y (z) [faults: crash, cut]": {Notation: OfFaults, Kind: "x", Message: "y", Class: "z", Needs: []string{"crash", "cut"}},
		"x [no faults]":                 {Notation: OfFaults, Kind: "x"},
		"x [not shrunk]":                {Notation: OfFaults, Kind: "x", Unshrunk: true},
		"x (needs: crash)":              {Notation: OfChecks, Kind: "x", Needs: []string{"crash"}},
		"x (needs: no fault)":           {Notation: OfChecks, Kind: "x"},
	} {
		if got := c.String(); got != want || c.ID() != ID(want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := ID("abc"); got != "ba7816bf8f01cfea" {
		t.Errorf("the ID is %s", got)
	}
}

func TestEveryPartOfACauseTellsFindingsApart(t *testing.T) {
	for part, change := range map[string]func(*Cause){
		"kind":     func(c *Cause) { c.Kind = "panic" },
		"function": func(c *Cause) { c.Places[0].Function = "seats.free" },
		"code":     func(c *Cause) { c.Places[0].Code = "t.Error(err)" },
		"callers":  func(c *Cause) { c.Places[0].Callers = nil },
		"message":  func(c *Cause) { c.Message = "empty" },
		"class":    func(c *Cause) { c.Class = "stale read" },
		"needs":    func(c *Cause) { c.Needs = []string{NeedsDelay} },
		"unshrunk": func(c *Cause) { c.Unshrunk = true },
	} {
		a, b := inTest("TestA", "full").Cause, inTest("TestA", "full").Cause
		change(&b)
		if a.Covers(b) || b.Covers(a) || a.ID() == b.ID() {
			t.Errorf("%s: %q and %q are one finding", part, a, b)
		}
		if got, want := a.SameSymptom(b), part == "needs" || part == "unshrunk"; got != want {
			t.Errorf("%s: SameSymptom is %v", part, got)
		}
	}
	if (Cause{}).Covers(Cause{}) {
		t.Error("the zero cause covers something")
	}
}

func TestLegacyCauseCoversWhatItDidThen(t *testing.T) {
	at := func(kind string, places ...Place) Cause { return Cause{Notation: OfTest, Kind: kind, Places: places} }
	place := func(function, code string) Place {
		return Place{Function: path.Base(function), Legacy: function, Code: code}
	}
	book, moved, v2 := inTest("TestA", "full").Cause, inTest("TestA", "full").Cause, inTest("TestA", "empty").Cause
	moved.Places[0].Legacy, v2.Places[0].Legacy = "example.com/m/internal/seats.book", "example.com/m/v2/seats.book"
	delayed := book
	delayed.Needs = []string{NeedsDelay}
	read, write := place("m/a.get", "return n"), place("m/b.put", "n++")
	program := Cause{Notation: OfFaults, Kind: "expect linearizable", Class: "lost write", Needs: []string{"crash"}}
	check := Cause{Notation: OfChecks, Kind: "sum", Message: "got N", Class: "x"}
	for _, c := range []struct {
		text  string
		cause Cause
		want  bool
	}{
		{legacyText, book, true},
		{legacyText, moved, false},
		{legacyText, v2, false},
		{legacyText, delayed, false},
		{legacyText + " (needs a delay)", delayed, true},
		{legacyText + " (needs a delay)", book, false},
		{legacyText, at("panic", book.Places...), false},
		{legacyText, at("failure"), false},
		{legacyText, at("failure", place("example.com/m/seats.book", "t.Fatal")), false},
		{legacyText, at("failure", place("example.com/m/seats.ook", "t.Fatal(err)")), false},
		{"panic in m/a.(*T).Close: close(c)", at("panic", place("m/a.(*T).Close", "close(c)")), true},
		{"panic in m/a.(*T).Close: close(c)", at("panic", place("m/b.(*T).Close", "close(c)")), false},
		{"hang in a.f: <-c", at("hang", place("a/x/a.f", "<-c")), false}, // The texts are the same.
		{"panic in m/a.(*T).Close: close(c)", at("panic", place("m/a.Close", "close(c)")), false},
		{"data race in m/a.get: return n and m/b.put: n++", at("data race", read, write), true},
		{"data race in m/a.get: return n and m/b.put: n++", at("data race", write, read), true},
		{"data race in m/a.get: return n and m/b.put: n++", at("data race", write, write), false},
		{"data race in m/b.put: n++", at("data race", write, write), true},
		{"expect linearizable [faults: crash]", program, true},
		{"expect linearizable [faults: crash, cut]", program, false},
		{"expect linearizable [no faults]", program, false},
		{"expect linearizable [not shrunk]", program, false},
		{"sum: got N (needs: no fault)", check, true},
		{"sum: got N (needs: crash)", check, false},
		{"sum (needs: no fault)", check, false},
		{"S14", named("S14"), true},
		{"S14", named("S1"), false},
	} {
		old := parseLegacy(c.text)
		if got := old.Covers(c.cause); got != c.want {
			t.Errorf("%q covers %q: %v", c.text, c.cause, got)
		}
		if old.String() != c.text || !old.IsLegacy() || c.want && !old.IsKind(c.cause.Kind) {
			t.Errorf("%q is read as %#v", c.text, old)
		}
	}
	if parseLegacy("expect linearizable [no faults]").IsKind("expect linear") {
		t.Error("the beginning of a kind counts as that kind")
	}
}
