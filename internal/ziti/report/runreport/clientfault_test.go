package runreport

import (
	"testing"

	"gyre/internal/zitibase/facts"
	"gyre/model"
)

func TestCulpritIsTheOneBugWhoseFixSuffices(t *testing.T) {
	faults := []model.ClientFaultInfo{{What: "hangs", Issue: "#1"}, {What: "forgets", Issue: "#2"}}
	for suffices, want := range map[string]string{"#2": "forgets (#2)", "none": "hangs (#1), and forgets (#2)"} {
		if got := describeCulprits(faults, func(f model.ClientFaultInfo) bool { return f.Issue == suffices }); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNewerClientsAscendAndEachHasFixedItsBugs(t *testing.T) {
	old, err := model.ParseClient("ziti-sdk-c-0.35.0")
	list := newerClients(old)
	if err != nil || len(list) < 2 {
		t.Fatalf("%d newer clients, %v", len(list), err)
	}
	previous := old
	for _, newer := range list {
		client, err := model.ParseClient(newer.name)
		if err != nil || !facts.Older(previous.Version, client.Version) || len(newer.faults) == 0 {
			t.Errorf("%s follows %s and fixes %d bugs: %v", newer.name, previous.Name, len(newer.faults), err)
		}
		for _, f := range newer.faults {
			if !old.Switches().Has(f.Fault) || client.Switches().Has(f.Fault) {
				t.Errorf("%s does not fix %s", newer.name, f.ID)
			}
		}
		previous = client
	}
}
