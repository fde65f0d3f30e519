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
// boundary has been evaluated from both sides. A point that was never evaluated gets the result of the nearest
// grid point.
//
// The callback evaluate processes a batch of points, passes each result to record, and returns false to end the search.
func Explore[R comparable](
	maps, columns, rows int, evaluate func(points []Point, record func(Point, R)) bool,
) map[Point]R {
	stepX, stepY := gridStep(columns), gridStep(rows)
	points, results := allPoints(maps, columns, rows), map[Point]R{}
	resultAt := func(p Point) (R, bool) {
		if r, ok := results[p]; ok {
			return r, true
		}
		r, ok := results[Point{p.Map, nearestMultiple(p.X, stepX), nearestMultiple(p.Y, stepY)}]
		return r, ok
	}
	unevaluated := func(wanted func(Point) bool) (batch []Point) {
		for _, p := range points {
			if _, evaluated := results[p]; !evaluated && wanted(p) {
				batch = append(batch, p)
			}
		}
		return batch
	}

	batch := unevaluated(func(p Point) bool { return p.X%stepX == 0 && p.Y%stepY == 0 })
	for len(batch) > 0 && evaluate(batch, func(p Point, r R) { results[p] = r }) {
		batch = unevaluated(func(p Point) bool { return onBoundary(p, resultAt) })
	}

	filled := map[Point]R{}
	for _, p := range points {
		if r, ok := resultAt(p); ok {
			filled[p] = r
		}
	}
	return filled
}

func allPoints(maps, columns, rows int) (points []Point) {
	for m := range maps {
		for y := range rows {
			for x := range columns {
				points = append(points, Point{m, x, y})
			}
		}
	}
	return points
}

func nearestMultiple(n, step int) int { return (n + step/2) / step * step }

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
