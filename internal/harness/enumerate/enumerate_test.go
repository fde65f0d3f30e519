package enumerate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/harness"
	"gyre/internal/harness/enumerate"
	"gyre/sim"
)

func elements[T any](l enumerate.List[T]) (all []T) {
	for i := range l.Len {
		all = append(all, l.At(i))
	}
	return all
}

func TestGroupsComeSmallestFirst(t *testing.T) {
	for largest, want := range []string{
		"[]", "[[a] [b] [c]]", "[[a] [b] [c] [a b] [a c] [b c]]", "[[a] [b] [c] [a b] [a c] [b c] [a b c]]",
		"[[a] [b] [c] [a b] [a c] [b c] [a b c]]",
	} {
		if got := fmt.Sprint(elements(enumerate.Groups([]string{"a", "b", "c"}, largest))); got != want {
			t.Errorf("up to %d: have %s, want %s", largest, got, want)
		}
	}
}

func bounds(hosts []string) enumerate.Bounds {
	return enumerate.Bounds{
		Hosts: hosts, Victims: hosts, Faults: harness.Faults[harness.World](), Group: 2,
		Short: []sim.Duration{5 * sim.Second, 30 * sim.Second},
	}
}

func texts(b enumerate.Bounds) []string {
	return elements(enumerate.Map(enumerate.Lasting(b), func(c enumerate.Case) string {
		var lines []string
		for _, d := range c.Faults {
			i := slices.IndexFunc(b.Faults, func(r harness.Row[harness.World]) bool { return r.Usage.Verb() == d.Verb })
			lines = append(lines, b.Faults[i].Usage.Print(&d))
		}
		return strings.Join(lines, "; ") + map[bool]string{true: " at the start"}[c.AtStart]
	}))
}

func TestLastingHasEachKindOfCaseInOrder(t *testing.T) {
	all, previous := texts(bounds(strings.Fields("a b c d e f"))), -1
	for _, want := range []string{
		"cut a | b,c,d,e,f at the start", "cut a | b,c,d,e,f", "cut b,e | a,c,d,f", "crash f", "crash a,f",
		"cut c | a,b,d,e", "cut c | a", "cut c | a,b,d", "cut c | a,b", "cut f->a", "cut a,b | c,d,e",
		"cut a | b,c,d,e,f; crash b for=5s", "crash a; pause c for=5s", "cut a,b | c,d,e,f; cut c | a,b,d,e,f for=5s",
		"cut a | b,c,d,e,f; crash b", "crash a; cut b | a,c,d,e,f",
		"cut a->b; crash c for=5s", "cut c | a,b; crash f", "cut a->b; crash c for=30s",
	} {
		i := slices.Index(all, want)
		if i <= previous {
			t.Errorf("%q has the index %d, after %d", want, i, previous)
		}
		previous = i
	}
	if slices.Sort(all); len(slices.Compact(slices.Clone(all))) != len(all) {
		t.Error("a case is listed twice")
	}
}

func TestLastingKeepsToItsBounds(t *testing.T) {
	b := bounds([]string{"a", "b"})
	b.Victims, b.Short = []string{"b"}, nil
	b.Faults = slices.DeleteFunc(b.Faults, func(r harness.Row[harness.World]) bool { return r.Usage.Links() })
	if got, want := texts(b), []string{"crash b at the start", "crash b", "crash b; crash b"}; !slices.Equal(got, want) {
		t.Errorf("have %q, want %q", got, want)
	}
	if got := texts(bounds(nil)); len(got) > 0 {
		t.Errorf("without hosts, have %q", got)
	}
}

func TestLastingIndexesALargeCluster(t *testing.T) {
	var hosts []string
	for i := range 200 {
		hosts = append(hosts, fmt.Sprint("n", i))
	}
	cases := enumerate.Lasting(bounds(hosts))
	if last := cases.At(cases.Len - 1).Faults; fmt.Sprint(last[0].Groups[0], last[1].Groups[0]) != "[n198 n199] [n199]" {
		t.Errorf("the last case is %v", last)
	}
}
