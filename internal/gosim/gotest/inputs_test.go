package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

func input(kind overlay.InputKind, name string) overlay.Input {
	return overlay.Input{Kind: kind, Name: name}
}

func TestTemporaryAndKernelFilesAreNoInputs(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the paths are those of Unix")
	}
	t.Setenv(sandbox.TempEnv, "/temp")
	for in, want := range map[overlay.Input]bool{
		input(overlay.InputOpen, "/etc/hosts"):       true,
		input(overlay.InputOpen, "dev/null"):         true,
		input(overlay.InputOpen, "/temp/module/a"):   true,
		input(overlay.InputOpen, "/temp/other"):      false,
		input(overlay.InputOpen, "/dev/null"):        false,
		input(overlay.InputStat, "/proc/self"):       false,
		input(overlay.InputGetenv, "/dev/null"):      true, // a variable is no file, whatever its name
		input(overlay.InputEnviron, "/temp/nothing"): true,
	} {
		l := newInputLog(&Package{ModuleDir: "/temp/module", Dir: "/temp/module/p"})
		l.add(in)
		expect(t, fmt.Sprint(in), l.seen[in], want)
	}
}

func TestRelativeInputCountsInEveryWorkingDirectory(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	sub := filepath.Join(dir, "sub")
	must(t, os.Mkdir(sub, 0o777))
	l := &inputLog{pkg: &Package{Dir: dir}, seen: map[overlay.Input]bool{}}
	l.add(input(overlay.InputStat, "sub"))
	expect(t, "without Chdir", l.workingDirs(), []string{dir})
	clear(l.seen)
	l.add(input(overlay.InputOpen, "a"))
	l.add(input(overlay.InputGetenv, "HOME"))
	l.add(input(overlay.InputChdir, sub))
	inputs, known := l.resolve()
	expect(t, "known", known, true)
	expect(t, "inputs", inputs, []overlay.Input{
		input(overlay.InputChdir, sub), input(overlay.InputGetenv, "HOME"),
		input(overlay.InputOpen, filepath.Join(dir, "a")), input(overlay.InputOpen, filepath.Join(sub, "a")),
	})
	l.addUnknown()
	_, known = l.resolve()
	expect(t, "known after a process that reports nothing", known, false)
}

func TestTooManyInputsAreUnknown(t *testing.T) {
	l := &inputLog{pkg: &Package{}, seen: map[overlay.Input]bool{}}
	for i := range inputsMax {
		l.add(input(overlay.InputGetenv, fmt.Sprint(i)))
	}
	expect(t, "unknown at the limit", l.unknown, false)
	l.add(input(overlay.InputGetenv, "more"))
	expect(t, "unknown above the limit", l.unknown, true)
}

func TestDigestChangesWithWhatATestCanHaveSeen(t *testing.T) {
	t.Chdir(t.TempDir())
	old := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	write := func(name, text string, modified time.Time) func() {
		return func() {
			must(t, os.WriteFile(name, []byte(text), 0o666))
			must(t, os.Chtimes(name, modified, modified))
		}
	}
	setenv := func(name string) func() { return func() { t.Setenv(name, os.Getenv(name)+"x") } }
	const open, stat, getenv = overlay.InputOpen, overlay.InputStat, overlay.InputGetenv
	for name, c := range map[string]struct {
		in      overlay.Input
		change  func()
		matters bool
	}{
		"content of an opened file":    {input(open, "a"), write("a", "two", old), true},
		"content after a stat":         {input(stat, "a"), write("a", "two", old), false},
		"size":                         {input(stat, "a"), write("a", "three", old), true},
		"time":                         {input(stat, "a"), write("a", "one", old.Add(time.Hour)), true},
		"missing file":                 {input(stat, "b"), write("b", "", old), true},
		"entry of an opened directory": {input(open, "."), write("b", "", old), true},
		"entry after a stat":           {input(stat, "."), write("b", "", old), false},
		"variable":                     {input(getenv, "INPUT_A"), setenv("INPUT_A"), true},
		"empty variable":               {input(getenv, "INPUT_B"), func() { t.Setenv("INPUT_B", "") }, true},
		"other variable":               {input(getenv, "INPUT_A"), setenv("INPUT_C"), false},
		"environment":                  {input(overlay.InputEnviron, ""), setenv("INPUT_C"), true},
		"temporary directory":          {input(getenv, sandbox.TempEnv), setenv(sandbox.TempEnv), false},
		"scratch directory":            {input(overlay.InputEnviron, ""), setenv("GYRE_SCRATCH"), false},
	} {
		write("a", "one", old)()
		os.Remove("b")
		before := readInputState([]overlay.Input{c.in})
		c.change()
		expect(t, name, readInputState([]overlay.Input{c.in}).digest != before.digest, c.matters)
	}
}

func TestLastChangeIsThatOfTheNewestInput(t *testing.T) {
	enterModule(t, "m", map[string]string{"dir/old": "", "dir/new": "", "dir/sub/a": ""})
	years := map[string]int{"dir/old": 2001, "dir": 2002, "dir/new": 2003, "dir/sub": 2004, "dir/sub/a": 2000}
	for name, year := range years {
		modified := time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)
		must(t, os.Chtimes(name, modified, modified))
	}
	const open, stat = overlay.InputOpen, overlay.InputStat
	for _, c := range []struct {
		inputs []overlay.Input
		year   int
	}{
		{[]overlay.Input{input(stat, "dir/new"), input(open, "dir/old")}, 2003},
		{[]overlay.Input{input(open, "dir")}, 2003},
		{[]overlay.Input{input(open, "dir/sub")}, 2004},
		{[]overlay.Input{input(stat, "dir")}, 1},
		{[]overlay.Input{input(open, "dir/gone/a")}, 2002},
	} {
		expect(t, fmt.Sprint(c.inputs), readInputState(c.inputs).lastChange.Year(), c.year)
	}
}
