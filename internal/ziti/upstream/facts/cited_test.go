package facts

import (
	"strings"
	"testing"

	"gyre/internal/ziti/study/catalogue"
)

func TestChangedBugsIgnoresAllButTheCitedCode(t *testing.T) {
	const (
		goFile = "package env\n\nfunc (c *ctrls) pick(a, b int) string {\n\t// The first wins.\n\treturn \"x // y\"\n}\n\n" +
			"func other() {\n\tstep(1)\n}\n"
		cFile = "#define MAX 5\n\nstatic int redial(conn *c)\n{\n    return MAX; /* a } */\n}\n"
	)
	for name, c := range map[string]struct {
		file, source string
		line         int
		from, to     string
		movedTo      string
		want         string
	}{
		"comment":        {"env/ctrls.go", goFile, 5, "The first wins.", "The\n// last /* one", "", ""},
		"comment at end": {"env/ctrls.go", goFile, 5, "string {", "string { // picks", "", ""},
		"layout":         {"env/ctrls.go", goFile, 5, "(a, b int)", "(\n\ta,\n\tb int,\n)", "", ""},
		"other function": {"env/ctrls.go", goFile, 5, "step(1)", "step(2)", "", ""},
		"moved":          {"env/ctrls.go", goFile, 5, goFile, "package env\n", "env/pick.go", ""},
		"in a string":    {"env/ctrls.go", goFile, 5, "// y", "// z", "", "ziti/env/ctrls.go:pick"},
		"uncited line":   {"env/ctrls.go", goFile, 5, "a, b int", "a int", "", "ziti/env/ctrls.go:pick"},
		"removed":        {"env/ctrls.go", goFile, 9, "func other() {\n\tstep(1)\n}\n", "", "", "ziti/env/ctrls.go:other"},
		"comment in C":   {"lib/ch.c", cFile, 3, "a }", "b\n{", "", ""},
		"body in C":      {"lib/ch.c", cFile, 3, "return MAX", "return 0", "", "ziti/lib/ch.c:redial"},
		"macro":          {"lib/ch.c", cFile, 1, "MAX 5", "MAX 6", "", "ziti/lib/ch.c:MAX"},
	} {
		clone, hashes := makeClone(t, "ziti", []testCommit{
			{day: "2026-01-01", file: c.file, content: c.source},
			{parent: 1, day: "2026-01-02", file: c.file, content: strings.Replace(c.source, c.from, c.to, 1)},
			{parent: 2, day: "2026-01-03", file: c.movedTo, content: c.source},
		})
		source := []catalogue.Lines{{Repository: "ziti", Commit: hashes[1], Path: c.file, First: c.line, Last: c.line}}
		notes, err := ChangedBugs([]Clone{clone}, &catalogue.Open{Bugs: []*catalogue.OpenBug{
			{Name: "S01", Source: source}, {Name: "S02", Source: source, Withdrawn: "It is no bug."},
		}})
		want := ""
		if c.want != "" {
			want = "S01 cites code that has changed since it was read: " + c.want
		}
		if have := strings.Join(notes, "\n"); have != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", name, have, err, want)
		}
	}
}

func TestChangedBugsSaysWhatItCannotCompare(t *testing.T) {
	clone, hashes := makeClone(t, "ziti", []testCommit{{day: "2026-01-01"}})
	for want, cited := range map[string]catalogue.Lines{
		"without channel=DIR, the code that these bugs cite was not compared: S01": {Repository: "channel"},

		"update the clone": {Repository: "ziti", Commit: strings.Repeat("1", 40), Path: "router/hosted.go"},
		"have no code":     {Repository: "ziti", Commit: hashes[1], Path: "router/hosted.go", First: 4, Last: 4},
	} {
		open := &catalogue.Open{Bugs: []*catalogue.OpenBug{{Name: "S01", Source: []catalogue.Lines{cited}}}}
		notes, err := ChangedBugs([]Clone{clone}, open)
		if err != nil {
			notes = append(notes, err.Error())
		}
		if len(notes) != 1 || !strings.Contains(notes[0], want) {
			t.Errorf("%q, want %q", notes, want)
		}
	}
}
