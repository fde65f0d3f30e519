package sweep

// Point is a point of one of several maps that have the same axes.
type Point struct{ Map, X, Y int }

// step returns the distance of the points that are played first, on an axis of n values. It includes both ends.
func step(n int) int {
	for s := 4; s > 1; s /= 2 {
		if (n-1)%s == 0 && n > s {
			return s
		}
	}
	return 1
}

// Explore plays the points of a coarse grid, and then every point next to one with another result, until each border
// has been played from both sides. play plays several points; it returns false to end the search. Explore returns the
// result of each point. For one that was not played it is that of the nearest point of the grid.
func Explore[R comparable](maps, columns, rows int, play func(points []Point, got func(Point, R)) bool) map[Point]R {
	sx, sy := step(columns), step(rows)
	results := map[Point]R{}
	at := func(p Point) (R, bool) {
		if r, ok := results[p]; ok {
			return r, true
		}
		r, ok := results[Point{p.Map, (p.X + sx/2) / sx * sx, (p.Y + sy/2) / sy * sy}]
		return r, ok
	}
	for first := true; ; first = false {
		var next []Point
		for m := range maps {
			for y := range rows {
				for x := range columns {
					p := Point{m, x, y}
					if _, played := results[p]; played {
						continue
					}
					if first && x%sx == 0 && y%sy == 0 || !first && border(p, at) {
						next = append(next, p)
					}
				}
			}
		}
		if len(next) == 0 || !play(next, func(p Point, r R) { results[p] = r }) {
			break
		}
	}
	all := map[Point]R{}
	for m := range maps {
		for y := range rows {
			for x := range columns {
				if r, ok := at(Point{m, x, y}); ok {
					all[Point{m, x, y}] = r
				}
			}
		}
	}
	return all
}

// border reports whether a neighbour has another result.
func border[R comparable](p Point, at func(Point) (R, bool)) bool {
	own, _ := at(p)
	for _, d := range []Point{{0, 1, 0}, {0, -1, 0}, {0, 0, 1}, {0, 0, -1}} {
		if r, ok := at(Point{p.Map, p.X + d.X, p.Y + d.Y}); ok && r != own {
			return true
		}
	}
	return false
}
