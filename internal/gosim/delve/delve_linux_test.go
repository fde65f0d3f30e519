package delve

import (
	"os"
	"strings"
	"testing"
)

func TestInteractPassesTheBreakpointsInAScript(t *testing.T) {
	dir := t.TempDir()
	p := &Program{Delve: dir + "/dlv", Binary: dir + "/kv.test", Dir: "/kv", Args: []string{"-v"}}
	if err := os.WriteFile(p.Delve, []byte("#!/bin/sh\necho \"$*\" >\"$0.args\"\nexit 3\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	err := p.Interact(t.Context(), []Breakpoint{{"step1", "a.go:1", "n == 2"}, {"failure", "b.go:2", ""}})
	if err == nil || !strings.HasPrefix(err.Error(), "dlv: exit status 3") {
		t.Errorf("the error is %v", err)
	}
	script := p.Binary + ".dlv"
	for file, want := range map[string]string{
		script:            "break step1 a.go:1\ncondition step1 n == 2\nbreak failure b.go:2\ncontinue\n",
		p.Delve + ".args": "exec --wd /kv --init " + script + " --allow-non-terminal-interactive " + p.Binary + " -- -v\n",
	} {
		if got, _ := os.ReadFile(file); string(got) != want {
			t.Errorf("have %q, want %q", got, want)
		}
	}
}
