// Package enumerate lists small cases for a bounded exhaustive search: groups of hosts, and faults that never heal.
//
// Each list has a fixed order with the smallest cases first, and computes a case from its index. So a search can divide
// a list among seeds or shards, and continue it later, however long the list is.
package enumerate

import "slices"

// A List is a sequence whose elements are computed on demand. The zero List is empty.
type List[T any] struct {
	Len int
	At  func(i int) T // i must be below Len
}

// Of returns the list of the given elements.
func Of[T any](elements ...T) List[T] {
	return List[T]{len(elements), func(i int) T { return elements[i] }}
}

// Concat returns the elements of one list after another.
func Concat[T any](lists ...List[T]) List[T] {
	total := 0
	for _, l := range lists {
		total += l.Len
	}
	return List[T]{total, func(i int) T {
		rest := lists
		for i >= rest[0].Len {
			i, rest = i-rest[0].Len, rest[1:]
		}
		return rest[0].At(i)
	}}
}

// Map returns the result of f for each element of l.
func Map[A, B any](l List[A], f func(A) B) List[B] {
	return List[B]{l.Len, func(i int) B { return f(l.At(i)) }}
}

// Product joins each element of outer with each of inner. The first element of outer comes first, with all of inner.
func Product[A, B, C any](outer List[A], inner List[B], join func(A, B) C) List[C] {
	return List[C]{outer.Len * inner.Len, func(i int) C { return join(outer.At(i/inner.Len), inner.At(i%inner.Len)) }}
}

// Subsets returns the subsets of the given size, in lexicographic order. Each keeps the order of elements.
func Subsets[T any](elements []T, size int) List[[]T] {
	return List[[]T]{binomial(len(elements), size), func(i int) (subset []T) {
		for next := 0; len(subset) < size; next++ {
			if withNext := binomial(len(elements)-next-1, size-len(subset)-1); i < withNext {
				subset = append(subset, elements[next])
			} else {
				i -= withNext
			}
		}
		return subset
	}}
}

// Groups returns the subsets that have from one to largest elements, the smaller ones first.
func Groups[T any](elements []T, largest int) List[[]T] {
	var bySize []List[[]T]
	for size := 1; size <= largest; size++ {
		bySize = append(bySize, Subsets(elements, size))
	}
	return Concat(bySize...)
}

func binomial(n, k int) int {
	if k < 0 || k > n {
		return 0
	}
	result := 1
	for i := range min(k, n-k) {
		result = result * (n - i) / (i + 1)
	}
	return result
}

func without(hosts, omitted []string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return slices.Contains(omitted, host) })
}
