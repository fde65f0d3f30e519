package gyretest

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/model/hosting/releases"
	"gyre/scenarios/plan"
)

func TestRunWithoutAVerdictFailsUnlessItIsWaived(t *testing.T) {
	const scenario = "# One service.\n\ncluster controllers=1 routers=1\nservice web on rtr1\n\nsettle "
	for _, c := range []struct {
		settle, want string
		events       uint64
	}{
		{"20m", "their runs reached a limit: one:", 50},
		{"20s", "their runs cannot tell whether a property holds: one, no-storm:", 0},
	} {
		dir := t.TempDir()
		run := func(name, accept string) (text string, fails bool) {
			search, err := newHostingSearch(Hosting{}, releases.New)
			p, parseErr := plan.Parse(name, scenario+c.settle)
			if err != nil || parseErr != nil {
				t.Fatal(err, parseErr)
			}
			search.builtin, search.Seeds, search.options.Events = []*plan.Plan{p}, 0, c.events
			o := &intest.Options{Test: "TestX", Root: dir, Dir: dir, Accept: accept}
			subject := &hostingSubject{hostingSearch: search, test: o}
			test := intest.Configure(&campaign.Campaign[*hostingCase]{}, o, subject)
			messages := test.Messages(test.Run)
			text = strings.Join(strings.Fields(messages[len(messages)-1].Text), " ")
			return text, slices.ContainsFunc(messages, func(m intest.Message) bool { return m.Fails })
		}
		for i, step := range []struct {
			scenario, accept, want string
			fails                  bool
		}{
			{"one", "", c.want, true},
			{"one", "it is slow", "waived: one", false},
			{"one", "", "waived: one", false},
			{"two", "", "no verdict", true},
		} {
			if text, fails := run(step.scenario, step.accept); fails != step.fails || !strings.Contains(text, step.want) {
				t.Errorf("step %d: fails is %t, want %t and %q:\n%s", i, fails, step.fails, step.want, text)
			}
		}
	}
}
