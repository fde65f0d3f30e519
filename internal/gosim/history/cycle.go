package history

import "slices"

// A cycleRule says which cycles of a txnGraph to look for.
type cycleRule struct {
	upTo dependency // the edges may have this dependency or an earlier one
	// separateReadWrites excludes cycles with two anti-dependencies in a row. Those are the cycles that snapshot
	// isolation allows (Cerone and Gotsman, "Analysing Snapshot Isolation", PODC 2016).
	separateReadWrites bool
}

// A cycleSearch works on vertices, of which each node has two: 2*node+1 if the path has reached it by an
// anti-dependency that no other may follow, and 2*node otherwise.
type cycleSearch struct {
	cycleRule
	graph     txnGraph
	component []int // by vertex; vertices have the same number if they are strongly connected
}

// follow returns the vertex to which an edge leads from a vertex, if the rule allows that edge there.
func (s *cycleSearch) follow(vertex int, e edge) (next int, ok bool) {
	afterReadWrite := vertex % 2
	switch {
	case e.kind == onward:
		return 2*e.to + afterReadWrite, true
	case e.kind == readWrite && s.separateReadWrites:
		return 2*e.to + 1, afterReadWrite == 0
	}
	return 2 * e.to, e.kind <= s.upTo
}

// maxCycleStarts is the number of vertices through which the shortest cycle is sought. Trying all of them would take
// quadratic time.
const maxCycleStarts = 32

// shortCycle returns a short cycle of g that obeys the rule, or nil if there is none. The first txns nodes of the graph
// are transactions, and the edges of the result lead from one of those to the next. It tries a limited number of
// starting points, so the cycle need not be the shortest.
func shortCycle(g txnGraph, txns int, rule cycleRule) (shortest []edge) {
	s := &cycleSearch{cycleRule: rule, graph: g}
	sizes := s.findComponents() // of the strongly connected components
	starts := 0                 // the number of starting points tried
	// The search has two vertices for each node, so those of transactions are below 2*txns. It can stop at a cycle of two
	// edges, since none is shorter.
	for vertex := 0; vertex < 2*txns && starts < maxCycleStarts && len(shortest) != 2; vertex++ {
		if sizes[s.component[vertex]] == 1 { // it is on no cycle
			continue
		}
		starts++
		if cycle := s.shortestThrough(vertex); shortest == nil || len(cycle) < len(shortest) {
			shortest = cycle
		}
	}
	return shortest
}

// findComponents numbers the strongly connected components with Tarjan's algorithm, and returns their sizes. It keeps
// its own stack of calls, since a path can be as long as the history.
func (s *cycleSearch) findComponents() (sizes []int) {
	n := 2 * len(s.graph) // vertices 2*i and 2*i+1 belong to node i
	s.component = make([]int, n)
	index, lowlink, onStack := make([]int, n), make([]int, n), make([]bool, n) // index counts from 1
	type call struct{ vertex, nextEdge int }
	var calls []call
	var stack []int
	visited := 0
	enter := func(v int) {
		visited++
		index[v], lowlink[v], onStack[v] = visited, visited, true
		stack, calls = append(stack, v), append(calls, call{vertex: v})
	}
	for root := range n {
		if index[root] == 0 {
			enter(root)
		}
		for len(calls) > 0 {
			c := &calls[len(calls)-1]
			v := c.vertex
			// Follow the next edge of v, if there is one.
			if edges := s.graph[v/2]; c.nextEdge < len(edges) {
				w, ok := s.follow(v, edges[c.nextEdge])
				c.nextEdge++
				if ok && index[w] == 0 {
					enter(w)
				} else if ok && onStack[w] {
					lowlink[v] = min(lowlink[v], index[w])
				}
				continue
			}
			// All edges of v are done, so return to its caller.
			calls = calls[:len(calls)-1]
			if len(calls) > 0 {
				caller := calls[len(calls)-1].vertex
				lowlink[caller] = min(lowlink[caller], lowlink[v])
			}
			// If v is the root of a component, that consists of v and all above it on the stack.
			if lowlink[v] == index[v] {
				sizes = append(sizes, 0)
				for onStack[v] {
					w := stack[len(stack)-1]
					stack, onStack[w], s.component[w] = stack[:len(stack)-1], false, len(sizes)-1
					sizes[len(sizes)-1]++
				}
			}
		}
	}
	return sizes
}

// shortestThrough returns the cycle through vertex start that has the fewest transactions. The vertex must lie on a
// cycle. The edges of the result lead from one transaction to the next: a path through junctions, the nodes that only
// bundle edges, becomes one edge.
func (s *cycleSearch) shortestThrough(start int) (cycle []edge) {
	reached := s.searchUntilBackAt(start)
	// Walk the cycle backwards, from start to start.
	for v := start; v != start || cycle == nil; {
		step := reached[v]
		target := step.by.to
		// Skip the edges out of junctions. The edge into the first junction has the kind of the dependency.
		for step.by.kind == onward {
			step = reached[step.from]
		}
		cycle = append(cycle, edge{target, step.by.kind, step.by.list})
		v = step.from
	}
	slices.Reverse(cycle)
	return cycle
}

// A vertexArrival says from which vertex and by which edge a search first got to a vertex.
type vertexArrival struct {
	from int
	by   edge
}

// searchUntilBackAt searches breadth-first from vertex start until it is back there, and returns how it got to each
// vertex. It stays within the strongly connected component of start, since no cycle leaves that.
func (s *cycleSearch) searchUntilBackAt(start int) map[int]vertexArrival {
	reached := map[int]vertexArrival{}
	for queue := []int{start}; len(queue) > 0; {
		successors := s.reachSuccessors(queue[0], s.component[start], reached)
		queue = append(queue[1:], successors...)
		if _, isBack := reached[start]; isBack {
			break
		}
	}
	return reached
}

// reachSuccessors returns the vertices of the transactions in a component that directly follow vertex from and have not
// been reached before, and records in reached how it got there. It passes through junctions, the nodes that only bundle
// edges, because they do not add to the length of a cycle.
func (s *cycleSearch) reachSuccessors(from, component int, reached map[int]vertexArrival) (successors []int) {
	edgesOf := func(vertex int) []edge { return s.graph[vertex/2] } // each node has two vertices
	for pending := []int{from}; len(pending) > 0; {
		v := pending[len(pending)-1]
		pending = pending[:len(pending)-1]
		for _, e := range edgesOf(v) {
			w, allowed := s.follow(v, e)
			if _, seen := reached[w]; seen || !allowed || s.component[w] != component {
				continue
			}
			reached[w] = vertexArrival{v, e}
			if isJunction := edgesOf(w)[0].kind == onward; isJunction {
				pending = append(pending, w)
			} else {
				successors = append(successors, w)
			}
		}
	}
	return successors
}
