package core_test

import (
	"fmt"

	"gyre/model/hosting/core"
	"gyre/sim"
)

// NextTick gives the next tick of a ticker that began when its process started.
func ExampleNextTick() {
	boot := sim.Time(10 * sim.Second)
	now := sim.Time(100 * sim.Second)
	fmt.Println(sim.Duration(core.NextTick(boot, now, sim.Minute)))
	// Output:
	// 2m10s
}
