package oscillation

import (
	"testing"
	"time"
)

func TestCombKeepsOutagesWhenItsBucketsWiden(t *testing.T) {
	at := func(ms int) time.Time { return time.UnixMilli(1000 + int64(ms)) }
	var c Comb
	c.add(at(0), at(3))
	c.add(at(124), at(128)) // one bucket too many
	if c.Part != 2*time.Millisecond || len(c.Dark) != combParts/2 {
		t.Errorf("%d buckets of %s", len(c.Dark), c.Part)
	}
	for span, want := range map[[2]int]time.Duration{
		{-5, 200}: 7000, {0, 2}: 2000, {2, 3}: 500, {3, 4}: 500, {4, 124}: 0, {125, 127}: 2000, {128, 200}: 0,
	} {
		if got := c.DarkBetween(at(span[0]), at(span[1])); got != want*time.Microsecond {
			t.Errorf("%v ms: got %s, want %d µs", span, got, int64(want))
		}
	}
}
