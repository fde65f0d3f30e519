package harness_test

import (
	"strings"
	"testing"

	"gyre/internal/harness"
)

// Each case has the words after the verb, and either the directive as it is printed or a part of the error.
func TestUsageAcceptsOnlyWhatItDescribes(t *testing.T) {
	for usage, cases := range map[harness.Usage]map[string]string{
		"TIME do N": {
			"0": "do 0", "-1": "is no number", "x": "is no number", "": "write TIME do N", "1 2": "write TIME do N",
		},
		"TIME do on|off":        {"on": "do on", "up": `"up" is neither on nor off`},
		"TIME do NODE [gently]": {"h1": "do h1", "h1 gently": "do h1 gently", "h1 hard": `unexpected "hard"`},
		"TIME do to NODE": {
			"to h1": "do to h1", "at h1": "write TIME do to NODE", "to h1,h2": "takes one name", "to all": "takes one name",
		},
		"TIME do RELEASE": {"h1": "do h1", "v9": "no host v9"},
		"TIME do NODES": {
			"h1..h3": "do h1,h2,h3", "h2..h5,h7": "do h2..h5,h7", "h1..h2,h2": "h2 is named twice", "h2..h2": "bad range",
			"h2..h1": "bad range", "h0..h2": "bad range", "h1..g2": "bad range", "h01..h2": "bad range",
			"h1..h99": "no host h99", "h1|h2": "no host h1|h2",
		},
		"TIME do A->B": {
			"h1<->h2,h1->h2": "do h1<->h2,h1->h2", "all->all": "do all->all", "h1->h1": "linked to itself",
			"h1->h2,h1->h2": "named twice", "h1": "is no link", "->h1": "is no link", "h1->": "is no link",
			"x->h1": "no host x", "h1->y": "no host y",
		},
		"TIME do A<->B":       {"h1<->all": "do h1<->all"},
		"TIME do ROUTER->CTL": {"h1->h2": "do h1->h2", "h1<->h2": "it has one direction", "all->h2": "takes one name"},
		"TIME do [after=N] [times=N] [state=N]": {
			"after=1 times=10000 state=0": "do after=1 times=10000", "state=2": "do state=2", "after=0": "bad count",
			"times=0": "bad count", "state=-1": "bad count", "state=x": "bad count", "after=10001": "too many",
		},
		"TIME do by=SPAN [for=SPAN]": {
			"by=0s": "do by=0s", "by=1s for=24h": "do by=1s for=24h", "": "by= is missing", "by=-1s": "by: ",
			"by=1s for=0s": "longer than 0s", "by=1s for=24h1s": "too long", "by=1s for=x": "for: ",
		},
		"TIME do by=[-]SPAN [until=TIME]": {"by=-1s": "do by=-1s", "by=1s until=x": "until: "},
	} {
		for words, want := range cases {
			d := harness.Directive{Verb: "do"}
			err := usage.Read(&d, strings.Fields(words), hosts(9))
			if err == nil && usage.Print(&d) != want || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s with %q: %s, error %v; want %s", usage, words, usage.Print(&d), err, want)
			}
		}
	}
}
