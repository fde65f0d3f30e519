package model_test

import (
	"strings"
	"testing"

	"gyre/model"
)

// TestClientVersionsHaveTheirFaults: a version of a client has the faults of its time, and a program has those of the
// SDK in it.
func TestClientVersionsHaveTheirFaults(t *testing.T) {
	for _, c := range []struct {
		name  string
		fault model.ClientFault
		has   bool
	}{
		{"sdk-golang-1.2.7", model.BindsForEver, true}, {"sdk-golang-1.2.8", model.BindsForEver, false},
		{"sdk-golang-v0.23.19", model.LosesRouters, true}, {"go", model.BindsForEver, false},
		{"zrok-0.4.47", model.BindsForEver, true}, {"zrok-1.1.8", model.BindsForEver, false},
		{"ziti-tunnel-1.5.0", model.BindsForEver, true}, {"ziti-tunnel-1.6.16", model.BindsForEver, false},
		{"ziti-edge-tunnel-1.5.0", model.DropsUnlisted, true}, {"ziti-edge-tunnel-1.6.0", model.DropsUnlisted, false},
		{"ziti-edge-tunnel-1.9.7", model.HostsTwice, true}, {"ziti-sdk-c-1.6.2", model.HostsTwice, false},
		{"zrok", model.AnswersOldWay, true}, {"sdk-golang", model.AnswersOldWay, false},
		{"ziti-sdk-jvm-0.23.17", model.NeverReturns, true}, {"ziti-sdk-jvm", model.NeverReturns, false},
	} {
		client, err := model.ParseClient(c.name)
		if err != nil || client.Switches().Has(c.fault) != c.has {
			t.Errorf("%s: fault %d: %v, want %v (%v)", c.name, c.fault, !c.has, c.has, err)
		}
	}
	for name, want := range map[string]string{
		"sdk-rust-1.0.0": "unknown client", "sdk-golang-new": "is no version", "golang": "have go, c, jvm",
	} {
		if _, err := model.ParseClient(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
	for _, f := range model.ClientCatalogue() {
		if f.What == "" || f.Issue == "" || len(f.In) == 0 || f.Predicted != (f.Issue == "none") {
			t.Errorf("fault %d lacks something", f.Fault)
		}
	}
}
