package realcode

import (
	"testing"

	"gyre/scenarios/plan"
)

func TestEveryVerbIsTranslatedOrSkipped(t *testing.T) {
	handlers := directiveHandlers()
	for _, line := range plan.Directives() {
		if h := handlers[line.Verb]; !line.Head && plan.Form(line.Verb) != nil && h.translate == nil && h.unsupported == "" {
			t.Errorf("%s has no handler", line.Verb)
		}
	}
}
