// Package sweep maps where a scenario fails as a function of two parameters. It samples adaptively: a coarse grid
// first, then every point whose neighbour has a different result.
package sweep

import (
	"cmp"
	"fmt"
	"math"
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
	first, last, ok := strings.Cut(span, "..")
	if !ok {
		a.Values = strings.Split(span, ",")
		return a, nil
	}
	from, err1 := strconv.Atoi(first)
	to, err2 := strconv.Atoi(last)
	format := strconv.Itoa
	// If the ends are not plain numbers, they must be durations.
	if err1 != nil || err2 != nil {
		d1, err1 := sim.ParseDuration(first)
		d2, err2 := sim.ParseDuration(last)
		if err := cmp.Or(err1, err2); err != nil {
			return a, fmt.Errorf("%s: %w", name, err)
		}
		from, to = int(d1), int(d2)
		format = func(n int) string { return sim.Duration(n).String() }
	}
	if from < 1 || to < from {
		return a, fmt.Errorf("%s=%s: the range must start above zero and increase", name, span)
	}

	// Rounding can make neighbouring values equal. Each is kept only once.
	for i := range maxValues {
		value := format(logInterpolate(from, to, float64(i)/float64(max(1, maxValues-1))))
		if n := len(a.Values); n == 0 || a.Values[n-1] != value {
			a.Values = append(a.Values, value)
		}
	}
	return a, nil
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
