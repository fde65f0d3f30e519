package scenarios_test

import "testing"

func TestLostIssuerExcusesOnlyTheOutageOfItsPrograms(t *testing.T) {
	const legacy = threeControllers + "sdk web via rtr1 legacy=ctl2\n"
	for _, c := range []struct {
		algorithm, lines string
		fails            bool
	}{
		{"ziti-2.1.0", "5s crash ctl2\n5s rebind sdk1\n", false},
		{"ziti-2.1.0", "20s crash ctl2\n30s restart rtr1\n", false},
		{"ziti-2.1.0", "service db on rtr1\n5s crash ctl2\n1m delete db on rtr1\n", true},
		{"ziti-2.1.0+B54", "20s crash ctl3\n30s rebind sdk1\n", true},
		{"ziti-2.1.0+B54", "30s rebind sdk1\n2m crash ctl2\n", true},
	} {
		o := runTextWith(t, c.algorithm, legacy+c.lines+"3m settle 1s\n")
		if o.Breaks("reachable") != c.fails {
			t.Errorf("%s violates %v with\n%s", c.algorithm, o.Violated(), c.lines)
		}
	}
}
