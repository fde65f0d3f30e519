package cli

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"gyre/sim"
)

// ParseSeeds reads a choice of seeds: a range such as 5..20, or a number of seeds, which then begin with 1.
func ParseSeeds(text string) (first sim.Seed, count uint64, err error) {
	firstText, lastText, isRange := strings.Cut(text, "..")
	if !isRange {
		if count, err = strconv.ParseUint(text, 10, 64); err != nil || count == 0 {
			return 0, 0, errors.New("write a number of seeds, or the first and the last, as in 1..1000")
		}
		return 1, count, nil
	}
	if first, err = sim.ParseSeed(firstText); err != nil {
		return 0, 0, err
	}
	last, err := sim.ParseSeed(lastText)
	if err != nil {
		return 0, 0, err
	}
	if last < first {
		return 0, 0, fmt.Errorf("the last seed is less than the first (write %s..%s)", lastText, firstText)
	}
	// The range of all seeds has one more than a uint64 can count. No search gets to its last seed.
	return first, min(uint64(last-first), math.MaxUint64-1) + 1, nil
}

// SeedCount is the value of a flag that takes a number of seeds, or a range of them.
type SeedCount struct {
	Count *int
	// First receives the first seed of a range. If it is nil, a range must begin with 1.
	First *string
}

// Set implements flag.Value. It leaves it to the caller which numbers are valid.
func (s SeedCount) Set(text string) error {
	if n, err := strconv.ParseInt(text, 0, 0); err == nil {
		*s.Count = int(n)
		return nil
	}
	first, count, err := ParseSeeds(text)
	switch {
	case err != nil:
		return err
	case s.First != nil:
		*s.First = first.String()
	case first != 1:
		return fmt.Errorf("the seeds of this command begin with 1 (write %d)", count)
	}
	*s.Count = int(min(count, math.MaxInt))
	return nil
}

func (s SeedCount) String() string {
	if s.Count == nil { // Package flag prints the zero value, to recognize a default.
		return "0"
	}
	return strconv.Itoa(*s.Count)
}

// Type implements pflag.Value.
func (SeedCount) Type() string { return "int" }
