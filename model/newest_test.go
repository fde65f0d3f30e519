package model

import "testing"

func TestFixedReleaseHasOneNameAndAllFixes(t *testing.T) {
	long := Newest().Name
	for _, fix := range SuspectCures() {
		long += "-" + fix.Suspect.String()
	}
	for name, want := range map[string]string{
		"ziti-fixed": "ziti-fixed", long: "ziti-fixed", "ziti-fixed+B24": "ziti-fixed+B24",
	} {
		a, ok := LookupAlgorithm(name)
		if !ok || a.Name != want || len(a.Switches().OfKind(SuspectFix).List()) != len(SuspectCures()) {
			t.Errorf("%s: got %s, %v with %v", name, a.Name, ok, a.Switches())
		}
	}
	if a, _ := Fixed().WithSwitches(SwitchesOf(Suspect(11))); a.Name != Newest().Name+"-S11" {
		t.Errorf("with one fix it is called %s", a.Name)
	}
}
