package oscillation

import "time"

// A Comb is a histogram over time of how long a place had no terminator. Its buckets, each of length Part, double
// in length as time passes, so its size is bounded.
type Comb struct {
	Start time.Time
	Part  time.Duration
	Dark  []time.Duration
}

const combParts = 128

// add records an outage from start to end in the histogram, spread over the time buckets that the outage overlaps.
// c.Part is the length of a bucket (0 before the first call), and c.Dark holds the outage time in each. Buckets
// are widened first if the outage would not fit.
func (c *Comb) add(start, end time.Time) {
	if c.Part == 0 {
		c.Start, c.Part = start, time.Millisecond
	}
	for end.Sub(c.Start) >= combParts*c.Part {
		c.widen()
	}
	for start.Before(end) {
		i := max(0, int(start.Sub(c.Start)/c.Part))
		for i >= len(c.Dark) {
			c.Dark = append(c.Dark, 0)
		}
		until := c.Start.Add(time.Duration(i+1) * c.Part)
		if until.After(end) {
			until = end
		}
		c.Dark[i] += until.Sub(start)
		start = until
	}
}

// widen lets the histogram cover twice as much time, by merging adjacent buckets. c.Dark holds the outage time in
// each bucket, and c.Part is the length of a bucket.
func (c *Comb) widen() {
	n := (len(c.Dark) + 1) / 2
	for i := range n {
		sum := c.Dark[2*i]
		if 2*i+1 < len(c.Dark) {
			sum += c.Dark[2*i+1]
		}
		c.Dark[i] = sum
	}
	c.Dark = c.Dark[:n]
	c.Part *= 2
}

// DarkBetween returns how long there was no terminator between from and to. It assumes that outages are spread
// evenly within each bucket.
func (c *Comb) DarkBetween(from, to time.Time) time.Duration {
	sum := time.Duration(0)
	for i, dark := range c.Dark {
		start := c.Start.Add(time.Duration(i) * c.Part)
		first, last := latest(start, from), earliest(start.Add(c.Part), to)
		if first.Before(last) {
			sum += time.Duration(float64(dark) * float64(last.Sub(first)) / float64(c.Part))
		}
	}
	return sum
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func earliest(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}
