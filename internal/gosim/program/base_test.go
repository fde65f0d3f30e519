package program

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

func TestFindingIsBlamedOnTheChangeUnlessTheBaseHasItAsOften(t *testing.T) {
	longtest.BeforeMerge(t, "it searches with real programs")
	executable := filepath.Join(programtest.Toy(t), "toy")
	inSeeds := func(pick func(seed uint64) bool) []bug {
		return []bug{{restartBug.message, func(p *scenario.Plan) bool { return restartBug.triggers(p) && pick(uint64(p.Seed)) }}}
	}
	for name, c := range map[string]struct {
		bugs        []bug
		scenario    string
		state, note string
	}{
		"same":         {[]bug{restartBug}, kvScenario, "pre-existing", "has it too:"},
		"other timing": {inSeeds(func(seed uint64) bool { return seed > 5 }), kvScenario, "pre-existing", "has it too:"},
		"fixed":        {nil, kvScenario, "new", "does not fail in this way"},
		"rarer":        {inSeeds(func(seed uint64) bool { return seed%10 == 1 }), kvScenario, "new", "clearly less often"},
		"other faults": {[]bug{{restartBug.message, needs("pause")}}, kvScenario, "new", "does not fail in this way"},
		"no faults":    {[]bug{{restartBug.message, needsNothing}}, kvScenario, "new", "without any fault"},
		"forbidden":    {[]bug{restartBug}, kvScenario + "faults pause\n", "new", "does not allow these faults"},
		"not built":    {[]bug{restartBug}, strings.Replace(kvScenario, "./kv", "./db", 1), "new", "has not built"},
		"same program": {[]bug{restartBug}, strings.Replace(kvScenario, "./kv", executable, 1), "new", "is outside"},
	} {
		t.Run(name, func(t *testing.T) {
			p, base := newProject(t, restartBug), newProject(t, c.bugs...)
			base.write("kv.txt", c.scenario)
			if err := os.Link(executable, base.path("kv")); err != nil {
				t.Fatal(err)
			}
			f := p.fuzz(c.state+": "+lockCause, func(s *testCampaign) {
				s.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
					if plan.Dir == base.dir {
						return base.run(plan)
					}
					return p.run(plan)
				}
				s.adjust = func(c *campaign.Campaign[*Case]) {
					c.Base = s.BaseAt(Checkout{Dir: base.dir, Scenario: base.path("kv.txt")})
				}
			}).Findings[0]
			if !strings.Contains(strings.Join(f.Notes, ""), c.note) || (p.read("kv-found.txt") != "") != f.Fails {
				t.Errorf("want the note %q, and a file only if it fails: %+v", c.note, f)
			}
		})
	}
}
