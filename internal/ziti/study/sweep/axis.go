// Package sweep maps where a scenario fails as a function of two parameters. It samples adaptively: a coarse grid
// first, then every point whose neighbour has a different result.
package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gyre/sim"
)

// Axis is a parameter and its values, the lowest first.
type Axis struct {
	Name   string   `json:"name"`
	Values []string `json:"values"`
}

// ParseAxis parses NAME=FROM..TO, as in latency=1ms..500ms or controllers=1..5, into at most maxValues values on a
// logarithmic scale. NAME=A,B,C lists the values instead.
func ParseAxis(text string, maxValues int) (Axis, error) {
	name, span, ok := strings.Cut(text, "=")
	if !ok || name == "" || span == "" {
		return Axis{}, fmt.Errorf("%q: write a name and a range, as in latency=1ms..500ms", text)
	}
	a := Axis{Name: name}
	first, last, isRange := strings.Cut(span, "..")
	if !isRange {
		a.Values = strings.Split(span, ",")
		return a, nil
	}
	from, to, format, err := parseRangeEnds(first, last)
	if err != nil {
		return a, fmt.Errorf("%s: %w", name, err)
	}
	if from < 1 || to < from {
		return a, fmt.Errorf("%s=%s: the range must start above zero and increase", name, span)
	}

	for i := range maxValues {
		fraction := float64(i) / float64(max(1, maxValues-1)) // from 0 to 1
		a.Values = append(a.Values, format(logInterpolate(from, to, fraction)))
	}
	a.Values = slices.Compact(a.Values) // Rounding can make neighbouring values equal.
	return a, nil
}

// parseRangeEnds parses the ends of a range, which are either both whole numbers or both durations. format writes a
// value between them in the same form.
func parseRangeEnds(first, last string) (from, to int, format func(int) string, err error) {
	from, firstErr := strconv.Atoi(first)
	to, lastErr := strconv.Atoi(last)
	if firstErr == nil && lastErr == nil {
		return from, to, strconv.Itoa, nil
	}
	shortest, firstErr := sim.ParseDuration(first)
	longest, lastErr := sim.ParseDuration(last)
	formatDuration := func(n int) string { return sim.Duration(n).String() }
	return int(shortest), int(longest), formatDuration, cmp.Or(firstErr, lastErr)
}

// logInterpolate interpolates between from and to on a logarithmic scale, with share between 0 and 1. The result
// is rounded to two significant digits, except at the ends.
func logInterpolate(from, to int, share float64) int {
	if share == 0 || share == 1 {
		return int(math.Round(float64(from)*(1-share) + float64(to)*share))
	}
	exact := float64(from) * math.Pow(float64(to)/float64(from), share)
	unit := math.Pow(10, math.Max(0, math.Floor(math.Log10(exact))-1))
	return int(math.Round(exact/unit) * unit)
}
