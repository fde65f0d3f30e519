package expect

import "gyre/sim"

// This file has the words with which a cause names the violations that Gyre describes itself. Users have stored them
// with their acceptances, so they are a format: reword the text of a violation, and never these.

func hangSymptom(waited sim.Duration) string { return "did not exit within " + waited.String() }

func skipSymptom(why string) string { return "the test was skipped: " + why }

func assertionSymptom(kind, place, details string) string {
	symptom := "assertion failed"
	if kind == "Unreachable" {
		symptom = "unreachable code was reached"
	}
	if place != "" {
		symptom += " at " + place
	}
	if details != "" && details != "null" && details != "{}" {
		symptom += ": " + details
	}
	return symptom
}

func (r *ExitReason) symptom() string {
	switch {
	case r.Why != "":
		return r.Status + ": " + r.Why
	case r.Panic != "" && r.InnerFunc != "":
		return r.Panic + ", in " + r.InnerFunc
	case r.InnerFunc != "" && r.InnerFunc != r.OuterFunc:
		return r.Status + ", in " + r.InnerFunc + ", called from " + r.OuterFunc
	case r.InnerFunc != "":
		return r.Status + ", in " + r.InnerFunc
	case r.Panic != "":
		return r.Panic
	case r.LastOutput != "":
		return r.Status + "; last output: " + r.LastOutput
	}
	return r.Status
}
