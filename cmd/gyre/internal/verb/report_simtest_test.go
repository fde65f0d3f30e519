package verb_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// The failure of a simtest prints a command, which writes its page until the bug is fixed.
func TestReportHasGoTestReplayAFindingOfSimtest(t *testing.T) {
	longtest.AtNight(t, "it builds a module")
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	read := func(path ...string) string {
		text, err := os.ReadFile(filepath.Join(path...))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	s := shop{t, t.TempDir()}
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOPROXY", "off")
	s.write("go.mod", "module own\n\ngo 1.26.0\n\nrequire gyre v0.0.0\n\nreplace gyre => "+root+"\n")
	s.write("go.sum", read(root, "go.sum"))
	correct := read(root, "examples/replicas/replicas_test.go")
	s.write("own_test.go",
		strings.NewReplacer("s.Have = in", "s.Have += in", "m.Have + 1", "1", "m.Have - 1", "-1").Replace(correct))
	out, _ := s.run(s.command("go", "test", "-gyre.seed", "84", "-gyre.seeds", "2"))
	printed := regexp.MustCompile(`as a page: gyre report (\S+)`).FindStringSubmatch(out)
	if printed == nil {
		t.Fatal(out)
	}
	if out, code := s.run(s.command(cmdtest.Binary, "report", printed[1])); code != command.ExitOK {
		t.Fatal(out)
	}
	for _, want := range []string{"3 replicas run, at most 2 were wanted", "server &gt; controller", "gyre run testdata/simtest/"} {
		if !strings.Contains(read(s.dir, "report.html"), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	for code, want := range map[string]int{correct: command.ExitInconclusive, "package broken {": command.ExitBadUsage} {
		s.write("own_test.go", code)
		if out, got := s.run(s.command(cmdtest.Binary, "report", printed[1])); got != want {
			t.Errorf("the exit code is %d, want %d\n%s", got, want, out)
		}
	}
}
