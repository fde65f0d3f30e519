package harness

import "gyre/sim"

// A SelectiveObserver is a sim.Observer that wants only some events. Skipping the others saves time.
type SelectiveObserver interface{ Interest() sim.Interest }
