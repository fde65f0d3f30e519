package play_test

import (
	"fmt"
	"log"

	"gyre/checker/linear"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A client looks up a service whose terminator spins. The Judge rejects the answers while the run happens, and
// porcupine confirms that from the recorded history.
func ExampleRun_linearizability() {
	p, err := plan.Parse("spin", `
		# spin: a router starts in a cluster with three controllers.
		cluster controllers=3 routers=1
		service web on rtr1
		1s elect ctl1
		1s crash rtr1
		1m start rtr1
		1m watch web every=100ms until=80s
		settle 45m`)
	if err != nil {
		log.Fatal(err)
	}
	algorithm, _ := model.LookupAlgorithm("ziti-1.0.0")
	outcome, err := play.Run(p, play.Options{Algorithm: algorithm, Record: true})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("judge:", outcome.Report.Verdict("linearizable").Status)
	illegal, _ := outcome.Recorder.Check(linear.Ordered, linear.Steps)
	fmt.Println("porcupine rejects", illegal.Name(outcome.Names))
	// Output:
	// judge: violated
	// porcupine rejects web
}
