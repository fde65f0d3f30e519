package verb

import (
	"os"
	"strings"
	"testing"
)

// In the directory of a service, gyre fuzz does not run OpenZiti without a word.
func TestFuzzPointsToProgramScenarioInDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("kv.txt", []byte("host n1 runs ./kv\nsettle 1m\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	try := func(flags ...string) error {
		cmd := FuzzCommand()
		if err := cmd.ParseFlags(flags); err != nil {
			t.Fatal(err)
		}
		return checkModelIsIntended(cmd)
	}
	if err := try("--for", "1m"); err == nil || !strings.Contains(err.Error(), "gyre fuzz kv.txt") {
		t.Errorf("have %v", err)
	}
	if err := try("--algorithm", "all"); err != nil {
		t.Errorf("the model was asked for: %v", err)
	}
	if err := os.Rename("kv.txt", "go.mod"); err != nil {
		t.Fatal(err)
	}
	if err := try(); err == nil || !strings.Contains(err.Error(), "gyre fuzz ./...") {
		t.Errorf("in another module: have %v", err)
	}
	if err := os.Mkdir("corpus", 0o777); err != nil {
		t.Fatal(err)
	}
	if err := try(); err != nil {
		t.Errorf("there is a corpus of the model: %v", err)
	}
}
