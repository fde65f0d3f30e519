package expect

import (
	"gyre/internal/cli"
	"testing"
)

func TestExitReasonUsesTheBestEvidence(t *testing.T) {
	for want, r := range map[string]ExitReason{
		"panic: x, in f":             {Panic: "panic: x", InnerFunc: "f", OuterFunc: "g", LastOutput: "bye"},
		"panic: x":                   {Panic: "panic: x", LastOutput: "bye"},
		"stuck, in f, called from g": {InnerFunc: "f", OuterFunc: "g", LastOutput: "bye"},
		"stuck, in f":                {InnerFunc: "f", OuterFunc: "f", LastOutput: "bye"},
		"stuck; last output: bye":    {LastOutput: "bye"},
		"stuck":                      {},
	} {
		if r.Status = "stuck"; r.String() != want {
			t.Errorf("have %q, want %q", &r, want)
		}
	}
}

func TestUnknownGivesTheMostSpecificReason(t *testing.T) {
	missing := []string{"raw sockets"}
	for want, o := range map[string]Outcome{
		"tangled":   {Tangled: "tangled", Undecided: "undecided", Missing: missing},
		"undecided": {Undecided: "undecided", Missing: missing},
		"programs used features that are not simulated": {Missing: missing},
		"": {Unjudged: []cli.Note{cli.Remark(cli.Limit, "a caveat")}},
	} {
		if got := o.Unknown(); got != want {
			t.Errorf("have %q, want %q", got, want)
		}
	}
}
