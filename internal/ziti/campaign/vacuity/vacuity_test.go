package vacuity

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

func TestNotes(t *testing.T) {
	for steps, want := range map[string]string{
		"1m restart rtr1":       "",
		"set forward-workers=1": "forward-workers has no effect",
		"1m toggle web on rtr1 every=2s until=1m10s\n3m restart rtr1":   "",
		"1m toggle web on rtr1 every=2s until=1m8s\n3m restart rtr1":    "strike: 3m restart rtr1; toggle leaves web removed; until=1m10s",
		"1s host db on rtr2\n1m toggle web on rtr1 every=2s until=1m8s": "toggle leaves web removed",
		"set latency=1400ms":                      "",
		"set latency=1600ms":                      "no leader can stay",
		"1m restart rtr2":                         "strike: 1m restart rtr2",
		"1m cut rtr2<->ctl1 for=1m":               "strike: 1m cut rtr2",
		"1m cut rtr2<->ctl1\n5m host web on rtr2": "",
		"1m retire web on rtr1":                   "no service is hosted from 1m",
		"1m retire web on rtr1\n2m crash leader for=5s\n5m host web on rtr1": "strike: 2m crash leader",
		"1m retire web on rtr1\n2m transfer follower\n5m host web on rtr1":   "strike: 2m transfer",
	} {
		p := plantest.Parse(t, "cluster controllers=3 routers=2\nservice web on rtr1\n"+steps+"\nsettle 45m")
		a := plantest.Algorithm(t, "reference")
		o, err := play.Run(p, play.Options{Algorithm: a, Lean: true, Hush: true})
		check.Must(t, err)
		all := append(Settings(p, a, nil), Notes(o)...)
		for _, gap := range Dropped(p, nil) {
			all = append(all, gap.Why)
		}
		have := strings.Join(all, "; ")
		if !strings.Contains(have, want) || want == "" && have != "" {
			t.Errorf("%q: have %q, want %q", steps, have, want)
		}
	}
}
