package program

import (
	"slices"
	"testing"
)

// The toy's judge declares one operation, with the line "op put 3". The search draws its steps from these.
func TestOutcomeListsTheOperationsThatATestDeclares(t *testing.T) {
	o, _ := runScenario(t, toy(t), "host n1 runs ./toy serve\ntest t runs ./toy judge crash n1 for=2s\nsettle 10s")
	if want := []Op{{Host: "t", Name: "put", Below: 3}}; !slices.Equal(o.Ops, want) {
		t.Errorf("operations %v, want %v", o.Ops, want)
	}
}
