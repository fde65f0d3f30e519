package verdict

import "slices"

// Property is something a run should have.
type Property struct {
	Name string // stable: part of scenario files, corpus and JSON
	Mode Mode
	Why  string // one sentence

	// What every command says of a run that violates it. See declared.
	Rank  int    // of several violations, the one with the lowest rank describes a run best
	Fails string // what the system does, after its name: spins
	Mark  Mark   // on maps
}

// Mark is the letter of a kind of failure on a map.
type Mark byte

// Marks.
const (
	Spins       Mark = 'S' // creates and deletes without end
	Storms      Mark = 'T' // requests without end
	Behind      Mark = 'B' // terminators are missing, left over or wrong
	Unreachable Mark = 'C' // clients cannot reach a service
	Other       Mark = 'X'
)

// declared returns the declaration of every property, in order of how well a violation characterizes a run. Properties
// of the terminators themselves come before those that follow from them. Package checker has a type for each.
func declared() []Property {
	return []Property{
		{Name: "no-spin", Mode: Always, Fails: "spins", Mark: Spins,
			Why: "no terminator is created and deleted over and over because it was created"},
		{Name: "no-storm", Mode: Always, Fails: "keeps repeating requests", Mark: Storms,
			Why: "routers and programs do not repeat without a pause, in a tight loop, what is refused; a router sends no " +
				"more requests than its limiter allows, and only slow confirmations once all has converged"},
		{Name: "never-gives-up", Mode: Always, Fails: "gives up", Mark: Behind,
			Why: "no router abandons a terminator that it should still host"},
		{Name: "valid-delete", Mode: Always, Fails: "deletes a terminator that is needed", Mark: Other,
			Why: "no validation deletes a row that is hosted and wanted when the delete is applied"},
		{Name: "own-delete", Mode: Always, Fails: "deletes what belongs to another router", Mark: Other,
			Why: "no router's request deletes the row of another"},
		{Name: "no-missing", Mode: AtRest, Fails: "lacks a terminator", Mark: Behind,
			Why: "every terminator a connected router should host has a row with the id it is hosted under"},
		{Name: "no-orphan", Mode: AtRest, Fails: "keeps a dead terminator", Mark: Behind,
			Why: "every row of a connected router is hosted by that router"},
		{Name: "no-duplicate", Mode: AtRest, Fails: "has a terminator twice", Mark: Behind,
			Why: "no terminator of a connected router has two rows"},
		{Name: "agree", Mode: AtRest, Fails: "disagrees with its routers", Mark: Behind,
			Why: "what a connected router takes for established has a row on the leader"},
		{Name: "no-stuck", Mode: AtRest, Fails: "leaves a terminator half done", Mark: Behind,
			Why: "no terminator of a connected router remains half created or half deleted"},
		{Name: "replicated", Mode: AtRest, Fails: "has controllers that differ", Mark: Behind,
			Why: "every live controller applies the same entries with the same results, and catches up"},
		{Name: "stays-converged", Mode: Quiet, Fails: "breaks what was right", Mark: Other,
			Why: "a terminator that is right does not go wrong without a cause from outside"},
		{Name: "converges", Mode: AtRest, Fails: "never converges", Mark: Behind,
			Why: "once nothing comes from outside, the registry reaches the desired set within a computed bound"},
		{Name: "linearizable", Mode: Always, Fails: "gives wrong answers", Mark: Other,
			Why: "every answer about a terminator or a service fits one order of all operations, that of the log; and " +
				"changes and faults explain the creates and deletes in that log"},
		{Name: "session-reads", Mode: Always, Fails: "gives routers old answers", Mark: Other,
			Why: "no controller answers a router from a state older than what that router has written or read"},
		{Name: "reachable", Mode: Always, Fails: "leaves clients without service", Mark: Unreachable,
			Why: "while a router is up that should host a service, a call of any client reaches the program that hosts it: " +
				"always within the time that reachable-within names; without that, within a minute once no fault stands " +
				"in the way"},
		{Name: "same-view", Mode: Quiet, Fails: "shows other terminators at each controller", Mark: Behind,
			Why: "with gossip, once nothing comes from outside, all controllers show the same terminators within 10m0s"},
		{Name: "no-forbidden", Mode: AtRest, Fails: "offers a terminator that policies forbid", Mark: Other,
			Why: "with gossip, no controller keeps showing a terminator that policies forbade when it appeared, " +
				"and still do"},
		{Name: "store-rests", Mode: AtRest, Fails: "keeps its tombstones", Mark: Other,
			Why: "with gossip, 20m0s after the last change no controller takes entries or has tombstones"},
		{Name: "keeps-cost", Mode: AtRest, Fails: "forgets an operator's precedence", Mark: Other,
			Why: "with gossip, a precedence that an operator gave a terminator stays at every controller " +
				"while its id is hosted"},
	}
}

// About returns the declaration of a property. One that is not known, such as that of a stored file, comes last.
func About(property string) Property {
	all := declared()
	i := slices.IndexFunc(all, func(p Property) bool { return p.Name == property })
	if i < 0 {
		return Property{Name: property, Rank: len(all), Fails: "fails", Mark: Other}
	}
	all[i].Rank = i
	return all[i]
}

// Mode says when a property can be judged.
type Mode uint8

// Modes.
const (
	_      Mode = iota
	Always      // from the first event on
	Quiet       // at every event of the quiet phase
	AtRest      // at the end, if the quiet phase was long enough
)

var modeWords = [...]string{ //tidy:ok constant table
	Always: "always", Quiet: "quiet", AtRest: "at-rest",
}

func (m Mode) String() string { return word(modeWords[:], int(m)) }
