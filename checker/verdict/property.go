package verdict

import "slices"

// Property is something a run should have.
type Property struct {
	Name string // stable: part of scenario files, corpus and JSON
	Mode Mode
	Why  string // one sentence

	// What every command says of a run that violates it. See ranked.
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

// ranked returns the failure description and map mark of every property, in order of how well a violation
// characterizes a run. Properties of the terminators themselves come before those that follow from them.
func ranked() []Property {
	return []Property{
		{Name: "no-spin", Fails: "spins", Mark: Spins},
		{Name: "no-storm", Fails: "keeps repeating requests", Mark: Storms},
		{Name: "never-gives-up", Fails: "gives up", Mark: Behind},
		{Name: "valid-delete", Fails: "deletes a terminator that is needed", Mark: Other},
		{Name: "own-delete", Fails: "deletes what belongs to another router", Mark: Other},
		{Name: "no-missing", Fails: "lacks a terminator", Mark: Behind},
		{Name: "no-orphan", Fails: "keeps a dead terminator", Mark: Behind},
		{Name: "no-duplicate", Fails: "has a terminator twice", Mark: Behind},
		{Name: "agree", Fails: "disagrees with its routers", Mark: Behind},
		{Name: "no-stuck", Fails: "leaves a terminator half done", Mark: Behind},
		{Name: "replicated", Fails: "has controllers that differ", Mark: Behind},
		{Name: "stays-converged", Fails: "breaks what was right", Mark: Other},
		{Name: "converges", Fails: "never converges", Mark: Behind},
		{Name: "linearizable", Fails: "gives wrong answers", Mark: Other},
		{Name: "session-reads", Fails: "gives routers old answers", Mark: Other},
		{Name: "reachable", Fails: "leaves clients without service", Mark: Unreachable},
		{Name: "same-view", Fails: "shows other terminators at each controller", Mark: Behind},
		{Name: "no-forbidden", Fails: "offers a terminator that policies forbid", Mark: Other},
		{Name: "store-rests", Fails: "keeps its tombstones", Mark: Other},
		{Name: "keeps-cost", Fails: "forgets an operator's precedence", Mark: Other},
	}
}

// About returns how a property fails. One that is not known, such as that of a stored file, comes last.
func About(property string) Property {
	all := ranked()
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
