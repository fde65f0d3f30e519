package checker_test

import (
	"errors"
	"fmt"
	"log"

	"github.com/anishathalye/porcupine"

	"gyre/checker"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// The checker observes a run and gives a verdict on each property. play.Run attaches it.
func ExampleReport() {
	p, err := plan.Parse("restart", `
		# restart: the router is down for twenty seconds.
		cluster controllers=1 routers=1
		service web on rtr1
		1m restart rtr1 down=20s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-2.1.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm})
	if err != nil {
		log.Fatal(err)
	}
	for _, property := range []string{"converges", "no-spin", "no-orphan"} {
		fmt.Println(property, outcome.Report.Verdict(property).Status)
	}
	fmt.Println(outcome.Report.Creates, "creates and", outcome.Report.Deletes, "delete")
	// Output:
	// converges holds
	// no-spin holds
	// no-orphan holds
	// 2 creates and 1 delete
}

// A check of your own reads the history of a run. This one fails, because it wants every create to be answered.
func ExampleCheck() {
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

// Porcupine checks the requests of a run against a specification of your own. In this one, only a terminator that has
// been created can be deleted. The state is whether it has been.
func ExampleHistory_Operations() {
	createdFirst := porcupine.Model{
		Partition: checker.ByTerminator,
		Init:      func() any { return false },
		Step: func(created, input, output any) (bool, any) {
			if input.(checker.Request).Op == checker.OpCreate {
				return true, true
			}
			return created.(bool) || output != checker.ResultOK, created
		},
	}
	check := checker.Check{Name: "created-first", Func: func(h *checker.History) error {
		for _, op := range h.Operations() {
			fmt.Println(op.Input.(checker.Request).Op, op.Output)
		}
		if !porcupine.CheckOperations(createdFirst, h.Operations()) {
			return errors.New("a terminator was deleted before it was created")
		}
		return nil
	}}

	p, err := plan.Parse("unbind", `
		cluster controllers=1 routers=1
		1m host web on rtr1
		2m unbind web on rtr1
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	outcome, err := play.Run(p, play.Options{Algorithm: model.Newest(), Checks: []checker.Check{check}})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(outcome.Report.Verdict("created-first").Status)
	// Output:
	// create ok
	// delete ok
	// holds
}
