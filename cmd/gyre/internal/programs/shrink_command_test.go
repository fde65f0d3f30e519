package programs_test

import (
	"os"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
)

func TestShrinkingOverwritesNoUnrelatedFile(t *testing.T) {
	for name, text := range map[string]string{
		"syntax error":    "host n1 runs ./kv\nsettle 1m\n" + "nonsense\n",
		"other hosts":     "host n2 runs ./kv\nsettle 1m\n",
		"another finding": "cause: panic [no faults]\n" + "host n1 runs ./kv\nsettle 1m\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			finding := "cause: lost write [faults: crash]\n" + "host n1 runs ./kv\nsettle 1m\n"
			for file, content := range map[string]string{"kv.txt": finding, "out.txt": text} {
				if err := os.WriteFile(file, []byte(content), 0o666); err != nil {
					t.Fatal(err)
				}
			}
			_, stderr, code := cmdtest.Run(t, "shrink", "kv.txt", "-o", "out.txt")
			if code != 2 || !strings.Contains(stderr, "out.txt exists, and is not a shrunk form of kv.txt") {
				t.Errorf("exit code %d: %s", code, stderr)
			}
			if after, _ := os.ReadFile("out.txt"); string(after) != text {
				t.Errorf("the file has become:\n%s", after)
			}
		})
	}
}
