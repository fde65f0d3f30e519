package workload

import (
	"slices"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/harness"
)

// A Tour is variations that take turns in one cluster, since it costs more to start a cluster than to edit an object.
// After the last phase of each, the objects should again be those of the samples.
type Tour []Variation

// tours divides the edits of specs and of children into tours, which alternate. The very first is short, since
// nothing is reported before its end. So are all if there are many children, each of which an edit may replace.
func (c *cluster) tours(variations []Variation) []Tour {
	const shortest, longest, replacements = 8, 24, 400
	length := min(max(replacements/max(len(c.children), 1), shortest), longest)
	var first []Tour
	var lists [][]Tour
	for _, kind := range []string{"spec", "children"} {
		all := slices.DeleteFunc(slices.Clone(Tour(variations)), func(v Variation) bool { return v.Kind != kind || v.isEdit })
		if kind == "spec" && len(all) > shortest {
			first, all = []Tour{all[:shortest]}, all[shortest:]
		}
		lists = append(lists, slices.Collect(slices.Chunk(all, length)))
	}
	return append(first, Interleave(lists)...)
}

// IsInTour reports whether a tour has the variation, or a longer one that begins with it.
func (v Variation) IsInTour() bool { return v.Kind == "spec" || v.IsOfChild() }

// IsOfChild reports whether the variation deletes or edits a child.
func (v Variation) IsOfChild() bool { return v.Kind == "children" }

// Deletion returns the steps that delete some children.
func Deletion(children []kube.Child) (steps []harness.Directive) {
	for _, child := range children {
		steps = append(steps, typed(childCommand(kubectl.Delete, child))...)
	}
	return steps
}
