package main

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

const program = `package p

const small = 1 < 2

func f(a, b int) int {
	c := a
	if a < b && b != 0 {
		c++
		return c
	}
	panic(c)
}
`

func programMutants(t *testing.T) []mutant {
	mutants, err := findMutants("p.go", []byte(program))
	if err != nil {
		t.Fatal(err)
	}
	return mutants
}

func TestFindMutantsAppliesEachOperator(t *testing.T) {
	var got []string
	for _, m := range programMutants(t) {
		got = append(got, m.String())
	}
	want := []string{
		"p.go:7: a < b && b != 0 => !(a < b && b != 0)",
		"p.go:7: a < b && b != 0 => a < b",
		"p.go:7: a < b && b != 0 => b != 0",
		"p.go:7: a < b => a <= b",
		"p.go:8: c++ => (deleted)",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSampleHasNoOverlappingMutants(t *testing.T) {
	for seed := range uint64(20) {
		got := sample(programMutants(t), 5, rand.New(rand.NewPCG(seed, 0)))
		if len(got) != 2 || got[0].file.Line(got[0].Pos()) == got[1].file.Line(got[1].Pos()) {
			t.Errorf("seed %d: got %v, want one mutant of each line", seed, got)
		}
	}
}

func TestSchemaGuardsEachMutantByItsNumber(t *testing.T) {
	got := schemaOf(programMutants(t)[3:]).Sources()["p.go"]
	for _, want := range []string{
		`package p; import "gyre/internal/mutantswitch"`,
		"if (mutantswitch.On(0) && (a <= b) || !mutantswitch.On(0) && (a < b)) && b != 0 {",
		"if !mutantswitch.On(1) { c++ }",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("missing %q in:\n%s", want, got)
		}
	}
}
