package finding

import "testing"

func TestNoFileExcusesARateAndItCannotBeAccepted(t *testing.T) {
	cause, example := Cause{Kind: "more often"}, Cause{Kind: "in one scenario"}
	rate := Occurrence{Cause: cause, File: "example", Counts: []string{"9 of 32 runs"}}
	for name, c := range map[string]struct {
		file Saved
		want State
	}{
		"a file accepts its cause": {Saved{Source: Source{Path: "other"}, Record: Record{Cause: cause, Accepted: "yes"}}, New},
		"its example is accepted":  {Saved{Source: Source{Path: "example"}, Record: Record{Cause: example, Accepted: "yes"}}, New},
		"its example was saved":    {Saved{Source: Source{Path: "example"}, Record: Record{Cause: example}}, StillFailing},
	} {
		var l Ledger
		l.Register(c.file)
		l.Observe(rate)
		err := l.Accept("it is fine")
		if f := l.Findings()[0]; err != nil || f.State != c.want || !f.Fails || f.Notes[0] != rate.Counts[0] {
			t.Errorf("%s: %+v, %v; want %s", name, f, err, c.want)
		}
	}
}
