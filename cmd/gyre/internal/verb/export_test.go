package verb_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

func TestExportOfRealPrograms(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program")
	s := newBank(t)
	s.edit("bank.txt", "each bob says balance 60", "never balance 30")
	want := map[string]string{
		"perfetto": `"args":{"name":"alice"}`, "otlp": `"stringValue":"bob"`, "ndjson": `"text":"| balance 30"`,
		"shiviz": `alice {"alice":1}`, "itf": `"format":"ITF"`, "mermaid": " as alice\n",
	}
	args := []string{"run", "bank.txt"}
	for format := range want {
		args = append(args, "--export", format+"="+format)
	}
	if out, code := s.run(s.command(cmdtest.Binary, args...)); code != command.ExitViolated {
		t.Fatalf("exit %d: %s", code, out)
	}
	for format, part := range want {
		if text, _ := os.ReadFile(filepath.Join(s.dir, format)); !bytes.Contains(text, []byte(part)) {
			t.Errorf("%s lacks %q:\n%.500s", format, part, text)
		}
	}
	for spec, part := range map[string]string{"events=dir": "no such format", "otlp": "write otlp=FILE", "itf=no/file": "no/file"} {
		if out, code := s.run(s.command(cmdtest.Binary, "run", "bank.txt", "--export", spec)); code != command.ExitBadUsage || !strings.Contains(out, part) {
			t.Errorf("--export %s: exit %d: %s", spec, code, out)
		}
	}
}
