package sweep

// Point is a point of one of several maps that have the same axes.
type Point struct{ Map, X, Y int }

// gridStep returns the spacing of the coarse grid on an axis of n values: 4, 2 or 1, such that the grid includes
// both ends.
func gridStep(n int) int {
	for s := 4; s > 1; s /= 2 {
		if (n-1)%s == 0 && n > s {
			return s
		}
	}
	return 1
}

// Explore computes a result for every point of several two-dimensional maps while evaluating few of them. It
// evaluates a coarse grid and then, repeatedly, every point whose neighbour has a different result, until each
// boundary has been evaluated from both sides. evaluate processes a batch of points, passes each result to got,
// and returns false to end the search. A point that was never evaluated gets the result of the nearest grid point.
func Explore[R comparable](
	maps, columns, rows int, evaluate func(points []Point, got func(Point, R)) bool,
) map[Point]R {
	stepX, stepY := gridStep(columns), gridStep(rows)
	results := map[Point]R{}
	resultAt := func(p Point) (R, bool) {
		if r, ok := results[p]; ok {
			return r, true
		}
		r, ok := results[Point{p.Map, (p.X + stepX/2) / stepX * stepX, (p.Y + stepY/2) / stepY * stepY}]
		return r, ok
	}
	for first := true; ; first = false {
		var next []Point
		for m := range maps {
			for y := range rows {
				for x := range columns {
					p := Point{m, x, y}
					if _, evaluated := results[p]; evaluated {
						continue
					}
					if first && x%stepX == 0 && y%stepY == 0 || !first && onBoundary(p, resultAt) {
						next = append(next, p)
					}
				}
			}
		}
		if len(next) == 0 || !evaluate(next, func(p Point, r R) { results[p] = r }) {
			break
		}
	}
	all := map[Point]R{}
	for m := range maps {
		for y := range rows {
			for x := range columns {
				if r, ok := resultAt(Point{m, x, y}); ok {
					all[Point{m, x, y}] = r
				}
			}
		}
	}
	return all
}

// onBoundary reports whether one of the four neighbours of p has a different result.
func onBoundary[R comparable](p Point, at func(Point) (R, bool)) bool {
	own, _ := at(p)
	for _, d := range []Point{{0, 1, 0}, {0, -1, 0}, {0, 0, 1}, {0, 0, -1}} {
		if r, ok := at(Point{p.Map, p.X + d.X, p.Y + d.Y}); ok && r != own {
			return true
		}
	}
	return false
}
