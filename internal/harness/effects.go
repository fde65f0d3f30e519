package harness

// Effects is a set of things that a directive does to its targets. Code that reads a scenario asks for these, and not
// for the names of verbs, so that it need not know a new verb. The checker reads the events of package sim instead,
// and has to learn of a new kind of those.
type Effects uint16

// The effects.
const (
	KillsProcess      Effects = 1 << iota // a process ends, and its connections close
	FreezesProcess                        // a process answers nothing, and its connections stay open
	SilencesLink                          // nothing arrives until the fault ends, and neither end is told
	BreaksConnections                     // connections close at both ends
	BreaksOneEnd                          // connections close at one end, and the other is never told
	Delays                                // messages or work take longer
	SkewsClock                            // a host's clock is wrong
	RefusesWrites                         // the whole system accepts no change
	ChangesMembers                        // a host joins or leaves the cluster
	Reinstalls                            // a host gets another program, or data from elsewhere
)
