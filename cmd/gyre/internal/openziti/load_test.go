package openziti

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAFileOnDiskHidesTheScenarioOfTheManual(t *testing.T) {
	t.Chdir(t.TempDir())
	const name, own = "scenarios/suspects/S24-twins.txt", "# mine\ncluster controllers=1 routers=1\n"
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(own), 0o644); err != nil {
		t.Fatal(err)
	}
	if file, err := FindScenario(name); err != nil || file.Text != own {
		t.Errorf("FindScenario(%q) = %q, %v", name, file.Text, err)
	}
	if _, err := FindScenario(name + ".gone"); err == nil {
		t.Error("found a scenario that exists nowhere")
	}
}

func TestScenariosOfTheManualAreMeasuredWithoutAClone(t *testing.T) {
	t.Chdir(t.TempDir())
	if rows, err := measuredRows([]string{"scenarios/suspects"}); err != nil || len(rows) < 20 {
		t.Errorf("gyre matrix measure scenarios/suspects has %d rows: %v", len(rows), err)
	}
}

func TestProseIsToldFromAScenarioWithMistakes(t *testing.T) {
	const head = "# a\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n"
	for text, want := range map[string]bool{
		"This is\nno scenario,\nbut a text.\n":                     true,
		"Only two\nlines.\n":                                       false,
		head + "1m crsh ctl1\n2m crsh ctl1\n3m crsh ctl1\n":        false,
		head + "expect no-spin\n----\na holds\nb holds\nc holds\n": false,
	} {
		if got := isProse(text); got != want {
			t.Errorf("isProse(%q) = %t, want %t", text, got, want)
		}
	}
}
