package liveness

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestManualHasTheTables(t *testing.T) {
	page, err := os.ReadFile("../../../docs/openziti/liveness.md")
	if err != nil {
		t.Fatal(err)
	}
	obligations, exemptions := "---|\n", "---|\n"
	for _, o := range Obligations() {
		obligations += fmt.Sprintf("| `%s` | %s | %s | %s |\n", o.Property, o.ForEach, o.Condition, o.Limit)
	}
	for _, e := range Exemptions() {
		exemptions += fmt.Sprintf("| `%s` | %s |\n", e.Name, e.While)
	}
	for _, table := range []string{obligations, exemptions} {
		if !strings.Contains(string(page), table+"\n") {
			t.Errorf("the page lacks this table:\n%s", table)
		}
	}
}
