package kube

import (
	"strings"
	"testing"
	"time"
)

func TestResetThatIsProgressIsNoUndo(t *testing.T) {
	condition := func(name, status, reason, more string) string {
		return `{'type':'` + name + `','status':'` + status + `','reason':'` + reason + `'` + more + `}`
	}
	conditions := func(list ...string) string { return `'conditions':[` + strings.Join(list, ",") + `]` }
	const message, early, late = `,'message':'no pods'`, `,'at':'2026-01-01T00:00:01Z'`, `,'at':'2026-01-01T00:00:02Z'`
	unknown, failed := condition("Ready", "Unknown", "New", ""), condition("Ready", "False", "Missing", message)
	done := condition("Ready", "True", "Done", "")
	// Without faults the operator clears a hint, which has another text than in the cases.
	reference := referenceOf(t, func(s *script, _ int) {
		s.setStatus("orders/a", `'hint':'starting'`)
		s.setStatus("orders/a", "")
	})
	// Each case has three statuses. The operator writes the last one before its watch has shown it the second.
	for _, c := range []struct{ name, writer, first, second, third, reverted string }{
		{"a condition goes on", "op1", "", conditions(failed), conditions(done), ""},
		{"a condition whose message came later", "op1",
			conditions(condition("Ready", "False", "Missing", "")), conditions(failed), conditions(done), ""},
		{"a condition keeps its status for a new reason", "op1", conditions(unknown), conditions(failed),
			conditions(condition("Ready", "False", "Starting", "")), ""},
		{"a phase goes on", "op1", `'phase':'New'`, `'phase':'Failed','error':{'code':1}`, `'phase':'Running'`, ""},
		{"a counter starts again in the next step", "op1", `'step':1,'tries':0`, `'step':2,'tries':1`, `'step':3,'tries':0`, ""},
		{"a field that is also cleared without faults", "op1", "", `'hint':'waiting'`, "", ""},

		{"a whole condition goes back", "op1", conditions(unknown), conditions(failed), conditions(unknown), "[Ready].message"},
		{"only the time is new", "op1", `'size':1`, `'size':2` + early, `'size':1` + late, ".status.size"},
		{"another condition goes on", "op1", conditions(unknown, condition("Synced", "Unknown", "New", "")),
			conditions(failed, condition("Synced", "False", "Late", "")),
			conditions(unknown, condition("Synced", "True", "Done", "")), "[Ready].message"},
		{"an unrelated field is set", "op1", "", `'address':'a'`, `'size':1`, ".status.address"},
		{"somebody else wrote the message", "user", "", conditions(failed), conditions(done), "[Ready].message"},
		{"somebody else wrote the hint", "user", "", `'hint':'waiting'`, "", ".status.hint"},
	} {
		s := newScript(t, reference)
		s.setStatus("orders/a", c.first)
		s.put(c.writer, "orders/a", `{'status':{%s}}`, c.second)
		s.behind = time.Second
		s.setStatus("orders/a", c.third)
		switch v := s.first(); {
		case v == nil && c.reverted != "":
			t.Errorf("%s: the revert of %s is not reported", c.name, c.reverted)
		case v != nil && (c.reverted == "" || !strings.HasSuffix(v.Class, c.reverted+" is reverted")):
			t.Errorf("%s: %s", c.name, v.Text)
		}
	}
}
