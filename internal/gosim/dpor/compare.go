package dpor

import (
	"errors"
	"fmt"
	"math"
)

// ErrMany says that a test has too many orders.
var ErrMany = errors.New("too many orders")

// Compare plays the orders of a test in the two ways of this package, at most so many in each: reduced, and by their
// switches. It returns how many differ, and whether the second way came to an end, too. If that sees a difference which
// the first has not, the package is wrong, or a run does not tell all that is touched. Tests call it.
func Compare(play Play, runs int) (differ int, whole bool, err error) {
	less, err := differences(&reduced{}, play, runs)
	if err != nil {
		return 0, false, err
	}
	counted, err := differences(newLevels(math.MaxInt), play, runs)
	whole = err == nil
	if !whole && !errors.Is(err, ErrMany) {
		return 0, false, err
	}
	for class, order := range counted {
		if _, ok := less[class]; !ok {
			return 0, false, fmt.Errorf("%w: %v is none of %d", ErrLost, order, len(less))
		}
	}
	if whole && len(counted) < len(less) {
		return 0, false, fmt.Errorf("%w: counting switches finds %d of %d", ErrLost, len(counted), len(less))
	}
	return len(less), whole, nil
}

// ErrLost says that the two ways do not find the same orders.
var ErrLost = errors.New("an order is lost")

// differences returns an order of each class.
func differences(s search, play Play, runs int) (map[uint64][]Switch, error) {
	seen := map[uint64][]Switch{}
	for range runs {
		r, order, err := s.step(play)
		if r == nil || err != nil {
			return seen, err
		}
		if class := explain(r).class; seen[class] == nil {
			seen[class] = order
		}
	}
	return seen, ErrMany
}
