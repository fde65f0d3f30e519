package corpus

import (
	"fmt"
	"strings"

	"gyre/sim"
)

// An Origin says how a campaign has found the failure in a file. It is stored in the entry's field Found.
type Origin struct {
	Strategy string
	Seed     sim.Seed
	Shrunk   bool // shrinking is complete
}

const foundBy, notShrunk = "gyre fuzz", "not shrunk"

// Describe returns the text for the field Found of a scenario that had drawn directives, and has so many left.
func (o Origin) Describe(drawn, left int) string {
	how := notShrunk
	switch {
	case o.Shrunk:
		how = fmt.Sprintf("shrunk from %d directives to %d", drawn, left)
	case left < drawn:
		how = fmt.Sprintf("%d of %d directives left, %s", left, drawn, notShrunk)
	}
	return fmt.Sprintf("%s, %s, seed %s, %s", foundBy, o.Strategy, o.Seed, how)
}

// parseOrigin undoes Describe. It returns nil for another text.
func parseOrigin(found string) *Origin {
	parts := strings.Split(found, ", ")
	if len(parts) < 3 || parts[0] != foundBy {
		return nil
	}
	seed, err := sim.ParseSeed(strings.TrimPrefix(parts[2], "seed "))
	if err != nil {
		return nil
	}
	return &Origin{Strategy: parts[1], Seed: seed, Shrunk: !strings.HasSuffix(found, notShrunk)}
}
