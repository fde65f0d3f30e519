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
			Why: "no terminator is created and deleted, or updated, again and again without a change or fault that " +
				"explains it"},
		{Name: "no-storm", Mode: Always, Fails: "keeps repeating requests", Mark: Storms,
			Why: "routers and programs pause before they repeat a refused request; a router keeps to its rate limit, and " +
				"sends only occasional confirmations once its terminators are right"},
		{Name: "never-gives-up", Mode: Always, Fails: "gives up", Mark: Behind,
			Why: "no router abandons a terminator that it should still host"},
		{Name: "valid-delete", Mode: Always, Fails: "deletes a terminator that is needed", Mark: Other,
			Why: "a controller's check for stale terminators deletes none that is hosted and wanted"},
		{Name: "own-delete", Mode: Always, Fails: "deletes what belongs to another router", Mark: Other,
			Why: "no router has the terminator of another router deleted"},
		{Name: "no-missing", Mode: AtRest, Fails: "lacks a terminator", Mark: Behind,
			Why: "the controllers list every terminator that a connected router should host, under the router's id for it"},
		{Name: "no-orphan", Mode: AtRest, Fails: "keeps a dead terminator", Mark: Behind,
			Why: "a connected router hosts every terminator that the controllers list for it"},
		{Name: "no-duplicate", Mode: AtRest, Fails: "has a terminator twice", Mark: Behind,
			Why: "no terminator of a connected router has two rows"},
		{Name: "agree", Mode: AtRest, Fails: "disagrees with its routers", Mark: Behind,
			Why: "the leader lists every terminator that a connected router considers established"},
		{Name: "no-stuck", Mode: AtRest, Fails: "leaves a terminator half done", Mark: Behind,
			Why: "no terminator of a connected router remains half created or half deleted"},
		{Name: "replicated", Mode: AtRest, Fails: "has controllers that differ", Mark: Behind,
			Why: "every live controller applies the same entries with the same results, and catches up"},
		{Name: "stays-converged", Mode: Quiet, Fails: "loses a working terminator", Mark: Other,
			Why: "a terminator that is right stays so until a change or fault affects it"},
		{Name: "converges", Mode: AtRest, Fails: "never converges", Mark: Behind,
			Why: "after the last change or fault, the controllers list exactly the wanted terminators before a deadline"},
		{Name: "linearizable", Mode: Always, Fails: "gives wrong answers", Mark: Other,
			Why: "every answer about a terminator or a service fits one order of all operations, that of the log; and " +
				"changes and faults explain the creates and deletes in that log"},
		{Name: "session-reads", Mode: Always, Fails: "gives routers old answers", Mark: Other,
			Why: "no controller answers a router from a state older than what that router has written or read"},
		{Name: "reachable", Mode: Always, Fails: "leaves clients without service", Mark: Unreachable,
			Why: "no service is unreachable for more than a minute while a router that should host it is up and no " +
				"fault is in the way; the setting reachable-within limits all outages, with faults too"},
		{Name: "same-values", Mode: AtRest, Fails: "keeps an old cost, precedence or key", Mark: Behind,
			Why: "every hosted terminator has the cost, precedence and key that its host has set last"},
		{Name: "same-view", Mode: Quiet, Fails: "shows other terminators at each controller", Mark: Behind,
			Why: "with gossip, after the last change or fault, all controllers show the same terminators within 10m0s"},
		{Name: "no-forbidden", Mode: AtRest, Fails: "offers a terminator that policies forbid", Mark: Other,
			Why: "with gossip, no controller keeps showing a terminator that policies forbade when it appeared, " +
				"and still do"},
		{Name: "store-rests", Mode: AtRest, Fails: "keeps its tombstones", Mark: Other,
			Why: "with gossip, 20m0s after the last change no controller stores entries or has tombstones (records of deletes)"},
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
