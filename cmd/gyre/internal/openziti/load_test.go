package openziti

import (
	"os"
	"path/filepath"
	"strings"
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

func TestPathsOfEarlierReleasesStillWork(t *testing.T) {
	const dir = "docs/suspects"
	if file, err := FindScenario(dir + "/S24-twins.txt"); err != nil || !strings.Contains(file.Text, "cluster ") {
		t.Errorf("FindScenario = %q, %v", file.Text, err)
	}
	const checkout, module = "../../../../", "/found/diskv/power.txt"
	if file, err := FindScenario(checkout + "docs" + module); err != nil ||
		filepath.ToSlash(file.Name) != checkout+"examples"+module {
		t.Errorf("the scenario of an example is %q, %v", file.Name, err)
	}
	if rows, err := measuredRows([]string{dir}); err != nil || len(rows) < 20 {
		t.Errorf("gyre matrix measure %s has %d rows: %v", dir, len(rows), err)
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
