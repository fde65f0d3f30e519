package page_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestPageOfABusySpinShowsBothCheckersInABrowser(t *testing.T) {
	c := start(t)
	file := filepath.Join(t.TempDir(), "busy-spin.html")
	cmd := exec.Command("go", "run", "gyre/cmd/gyre", "report", "busy-spin", "-a", "1.2.2", "-o", file)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	c.open(file)
	c.wait(`document.getElementById("range")?.textContent`)
	for selector, phrases := range map[string][]string{
		"article":        {"no-spin", "violated", "Failed: "},
		"#contradiction": {"web on rtr1", "create rtr1", "delete rtr1"},
	} {
		text := c.eval(`document.querySelector("` + selector + `").innerText`)
		for _, want := range phrases {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q:\n%s", selector, want, text)
			}
		}
	}
	for _, f := range c.faults {
		t.Error(f)
	}
}
