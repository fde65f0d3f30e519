// Package sweep decides which points of a map over two parameters are played: a coarse grid first, then every point
// next to one that is different.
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

// ParseAxis reads NAME=FROM..TO, as in latency=1ms..500ms or controllers=1..5. Neighbours differ by the same factor,
// and there are at most so many values. NAME=A,B,C lists the values instead.
func ParseAxis(text string, most int) (Axis, error) {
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
	print := strconv.Itoa
	if err1 != nil || err2 != nil {
		d1, err1 := sim.ParseDuration(first)
		d2, err2 := sim.ParseDuration(last)
		if err := cmp.Or(err1, err2); err != nil {
			return a, fmt.Errorf("%s: %w", name, err)
		}
		from, to = int(d1), int(d2)
		print = func(n int) string { return sim.Duration(n).String() }
	}
	if from < 1 || to < from {
		return a, fmt.Errorf("%s=%s: the range starts above zero and goes upwards", name, span)
	}
	for i := range most {
		value := print(between(from, to, float64(i)/float64(max(1, most-1))))
		if n := len(a.Values); n == 0 || a.Values[n-1] != value {
			a.Values = append(a.Values, value)
		}
	}
	return a, nil
}

// between returns the value that is so far on the way from one to another on a logarithmic scale, with two digits
// unless it is an end.
func between(from, to int, share float64) int {
	if share == 0 || share == 1 {
		return int(math.Round(float64(from)*(1-share) + float64(to)*share))
	}
	exact := float64(from) * math.Pow(float64(to)/float64(from), share)
	unit := math.Pow(10, math.Max(0, math.Floor(math.Log10(exact))-1))
	return int(math.Round(exact/unit) * unit)
}
