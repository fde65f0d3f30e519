package command

import (
	"math"
	"testing"
)

func TestRangeOfAllSeedsDoesNotOverflow(t *testing.T) {
	first, count, err := ParseSeedRange("0..18446744073709551615")
	if err != nil || first != 0 || count != math.MaxUint64 {
		t.Errorf("%d seeds from %d, %v", count, first, err)
	}
}
