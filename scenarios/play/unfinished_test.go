package play_test

import (
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

func TestRunThatEndsBeforeItsLastChangeIsUnknown(t *testing.T) {
	const web = "service web on rtr1\n"
	for _, steps := range []string{
		"2m host db on rtr1", web + "2m host db on rtr1", web + "2m retire web on rtr1", web + "2m delete web on rtr1",
	} {
		for settle, want := range map[string]verdict.Status{"1ms": verdict.Unknown, "5m": verdict.Holds} {
			p := plantest.Parse(t, "cluster controllers=3 routers=1\n"+steps+"\nsettle "+settle)
			if o := plantest.Play(t, p, "reference", play.Options{}); o.Report.Verdict("converges").Status != want {
				t.Errorf("%q with settle %s: %s", steps, settle, o.Why("converges"))
			}
		}
	}
}
