package play_test

import (
	"fmt"
	"log"

	"gyre/checker"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A check of your own reads the history of a run. This one fails, because it wants every create to be answered.
func ExampleRun_ownCheck() {
	p, err := plan.Parse("slow", `
		# slow: the controller crashes while a create waits for its disk.
		cluster controllers=1 routers=1
		1m host web on rtr1
		2m lag ctl1 by=20s
		2m restart rtr1
		2m10s crash ctl1 for=5s
		3m lag ctl1 by=0s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	answered := checker.Check{Name: "answered", Func: func(h *checker.History) error {
		for _, r := range h.Requests {
			if r.Op == checker.OpCreate && r.Answered == sim.Never {
				return fmt.Errorf("%s has not answered the create for %s", h.Destinations(r)[0], r.Service)
			}
		}
		return nil
	}}
	outcome, err := play.Run(p, play.Options{Algorithm: model.Newest(), Checks: []checker.Check{answered}})
	if err != nil {
		log.Fatal(err)
	}
	v := outcome.Report.Verdict("answered")
	fmt.Println(v.Status, v.Text)
	// Output: violated ctl1 has not answered the create for web
}
