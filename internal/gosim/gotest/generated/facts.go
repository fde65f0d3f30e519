package generated

import (
	"slices"

	"gyre/internal/gosim/overlay"
)

// facts are what package calls has reported about a run, or about one of its programs.
type facts []overlay.Fact

func (f facts) all(key string) (values []string) {
	for _, fact := range f {
		if fact.Key == key {
			values = append(values, fact.Value)
		}
	}
	return values
}

func (f facts) last(key string) string {
	for _, fact := range slices.Backward(f) {
		if fact.Key == key {
			return fact.Value
		}
	}
	return ""
}

// byProgram splits the facts of a run. The first part has those that precede all programs.
func (f facts) byProgram() []facts {
	parts := []facts{nil}
	for _, fact := range f {
		if fact.Key == "next" {
			parts = append(parts, nil)
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], fact)
	}
	return parts
}

// programAt returns the facts of the program that was running at an offset of the output.
func (f facts) programAt(offset int) (program facts) {
	for _, part := range f.byProgram()[1:] {
		if part[0].At <= offset {
			program = part
		}
	}
	return program
}

// isMisuse reports whether a program has got no further than its sequential orders.
func (f facts) isMisuse() bool { return f.last("phase") == "orders" }
