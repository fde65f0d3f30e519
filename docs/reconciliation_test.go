package docs

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/model"
)

func TestTimersOfTheReconciliationPageAreTheModels(t *testing.T) {
	page, err := os.ReadFile("openziti/reconciliation.md")
	check.Must(t, err)
	rows := regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| (\\S+) \\|").FindAllStringSubmatch(string(page), -1)
	check.Equal(t, "timers on the page", len(rows), 8)
	params := model.DefaultParams()
	knobs := params.Knobs()
	for _, row := range rows {
		name, value := row[1], row[2]
		i := slices.IndexFunc(knobs, func(k model.Knob) bool { return k.Name == name })
		if i < 0 {
			t.Errorf("the model has no setting %s", name)
			continue
		}
		check.Equal(t, name, value, knobs[i].Value())
	}
}
