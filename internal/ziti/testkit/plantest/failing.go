package plantest

import (
	"fmt"
	"strings"

	"pgregory.net/rapid"
)

// A Failing scenario fails in the newest release, for one reason.
type Failing struct {
	Text     string
	Property string // that it violates, among others
	Bug      string // behind that violation
}

// failingForms returns scenarios with gaps for the name of a service and a seed.
func failingForms() []Failing {
	const router = "cluster controllers=3 routers=1\nservice db on rtr1\nseed SEED\n"
	return []Failing{
		{router + "10m bind NAME on rtr1\n10m10s allow NAME on rtr1\n", "reachable", "S33"},
		// The checks take the clock steps for an excuse, so only an experiment finds this one.
		{router + "9m skew leader by=1ms for=30s every=1m until=15m\n10m bind NAME on rtr1\n10m10s allow NAME on rtr1\n",
			"reachable", "S33"},
		{router + "service NAME on rtr1\n10m delete NAME on rtr1\n20m restart rtr1\n", "reachable", "S03"},
		{router + "service NAME on rtr1\n10m delete NAME on rtr1\n", "no-missing", "S03"},
		{strings.Replace(router, "SEED", "1", 1) + "1s elect ctl1\n1m host NAME on rtr1\n1m1s pause ctl1\n" +
			"1m3s crash ctl1\n1m20s start ctl1\n", "reachable", "S15"},
	}
}

// DrawFailing draws a failing scenario. Its settle line is last, and has a line end.
func DrawFailing(t *rapid.T) Failing {
	f := rapid.SampledFrom(failingForms()).Draw(t, "failure")
	name := rapid.SampledFrom([]string{"web", "mail", "shop"}).Draw(t, "service")
	seed := fmt.Sprint(rapid.IntRange(1, 5).Draw(t, "seed"))
	f.Text = strings.NewReplacer("NAME", name, "SEED", seed).Replace(f.Text) + "settle 45m\n"
	return f
}
