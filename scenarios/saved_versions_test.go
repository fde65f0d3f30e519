package scenarios_test

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// The digests were recorded before Gyre had read these versions and their backports.
func TestLaterVersionsKeepTheirRunsInRevision6(t *testing.T) {
	const header = "cluster controllers=3 routers=2\nmodel 6\nservice web on rtr1\nsdk app via rtr2\nseed 1\n"
	const steps = `
1s elect ctl1
20s lag ctl3 by=30s for=8s
25s host db on rtr1
27s restart ctl3 down=2s
40s restart sdk1 down=1s
45s call web at ctl1 every=2s until=58s
50s restart rtr1 down=1s
`
	for _, c := range []struct {
		algorithm, pin, upgrade string
		digest                  uint64
	}{
		{"1.1.20", "", "", 0x772d3fbc06ae412c},
		{"1.6.21", "", "", 0x3b04d3444b283e06},
		{"1.6.22", "", "", 0x3b04d3444b283e06},
		{"1.6.23", "", "", 0x3b04d3444b283e06},
		{"2.0.4", "", "", 0x13b1b807c0ff4c43},
		{"2.0.7", "", "", 0x13b1b807c0ff4c43},
		{"2.0.9", "", "", 0x13b1b807c0ff4c43},
		{"2.1.0-pre3", "", "", 0x0e3655fbd5a36c78},
		{"2.2.0", "", "", 0x0e3655fbd5a36c78},
		{"ziti-2.1.0", "version all 1.6.23", "", 0xc143d07442398d82},
		{"ziti-2.1.0", "version all ziti-1.6.23", "", 0xc143d07442398d82},
		{"ziti-2.1.0", "version all 2.0.9", "", 0xfa9652f3d8cf2b7d},
		{"ziti-2.1.0", "version all ziti-2.0.9", "", 0xfa9652f3d8cf2b7d},
		{"ziti-2.1.0", "version all 2.1.0-pre4", "", 0xf4a33da8d5ac3d9c},
		{"2.1.0-pre3", "version rtr2 2.0.9", "", 0x79f0e37280d1c2b9},
		{"1.6.20", "", "55s upgrade all 1.6.23", 0xae4ca5d403b54f1e},
		{"2.0.3", "", "55s upgrade all 2.0.9", 0xce9a15313e053e6e},
		{"2.0.9", "", "55s upgrade all 2.1.0-pre4", 0x1aa5ccd9aa567f03},
	} {
		a, _ := model.ByFullName(c.algorithm)
		o, err := play.Run(plantest.Parse(t, header+c.pin+steps+c.upgrade+"\nsettle 10s"), play.Options{Algorithm: a})
		check.Must(t, err)
		check.Equal(t, c.algorithm+" "+c.pin+c.upgrade, o.Digest, c.digest)
	}
}

func TestFileOfRevision6MayNameAVersionThatHasItsOwnReleaseNow(t *testing.T) {
	e := corpusfile.Entry{
		Version: corpusfile.Version, Algorithm: "ziti-2.1.0", OpenZiti: "v2.1.0-pre3", Seed: "1", Property: "no-spin",
		Rung: "closure", Class: "a", Found: "by hand", Why: "it spins",
		Plan: plantest.Parse(t, "cluster controllers=3 routers=1\nmodel 6\nseed 1\nsettle 10s"),
	}
	_, err := corpusfile.Parse("saved.trace", e.String())
	check.Must(t, err)
	_, err = corpusfile.Parse("saved.trace", strings.Replace(e.String(), "model 6", "model 7", 1))
	if err == nil || !strings.Contains(err.Error(), "ziti-2.1.0 does not run v2.1.0-pre3") {
		t.Errorf("in revision 7: %v", err)
	}
}
