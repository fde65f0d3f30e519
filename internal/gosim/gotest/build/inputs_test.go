package build

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestTemporaryAndKernelFilesAreNoInputs(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the paths are those of Unix")
	}
	t.Setenv(sandbox.TempEnv, "/temp")
	for in, want := range map[overlay.Input]bool{
		fakebin.Input(overlay.InputOpen, "/etc/hosts"):       true,
		fakebin.Input(overlay.InputOpen, "dev/null"):         true,
		fakebin.Input(overlay.InputOpen, "/temp/module/a"):   true,
		fakebin.Input(overlay.InputOpen, "/temp/other"):      false,
		fakebin.Input(overlay.InputOpen, "/dev/null"):        false,
		fakebin.Input(overlay.InputStat, "/proc/self"):       false,
		fakebin.Input(overlay.InputGetenv, "/dev/null"):      true, // a variable is no file, whatever its name
		fakebin.Input(overlay.InputEnviron, "/temp/nothing"): true,
	} {
		l := NewInputLog(&Package{Tree: source.Tree{ModuleDir: "/temp/module", Dir: "/temp/module/p"}})
		l.Add(in)
		check.Equal(t, fmt.Sprint(in), l.seen[in], want)
	}
}

func TestRelativeInputCountsInEveryWorkingDirectory(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	check.Must(t, err)
	sub := filepath.Join(dir, "sub")
	check.Must(t, os.Mkdir(sub, 0o777))
	l := &InputLog{pkg: &Package{Tree: source.Tree{Dir: dir}}, seen: map[overlay.Input]bool{}}
	l.Add(fakebin.Input(overlay.InputStat, "sub"))
	check.Equal(t, "without Chdir", l.workingDirs(), []string{dir})
	clear(l.seen)
	l.Add(fakebin.Input(overlay.InputOpen, "a"))
	l.Add(fakebin.Input(overlay.InputGetenv, "HOME"))
	l.Add(fakebin.Input(overlay.InputChdir, sub))
	inputs, known := l.Resolve()
	check.Equal(t, "known", known, true)
	check.Equal(t, "inputs", inputs, []overlay.Input{
		fakebin.Input(overlay.InputChdir, sub), fakebin.Input(overlay.InputGetenv, "HOME"),
		fakebin.Input(overlay.InputOpen, filepath.Join(dir, "a")), fakebin.Input(overlay.InputOpen, filepath.Join(sub, "a")),
	})
	l.AddUnknown()
	_, known = l.Resolve()
	check.Equal(t, "known after a process that reports nothing", known, false)
}

func TestTooManyInputsAreUnknown(t *testing.T) {
	l := &InputLog{pkg: &Package{}, seen: map[overlay.Input]bool{}}
	for i := range inputsMax {
		l.Add(fakebin.Input(overlay.InputGetenv, fmt.Sprint(i)))
	}
	check.Equal(t, "unknown at the limit", l.unknown, false)
	l.Add(fakebin.Input(overlay.InputGetenv, "more"))
	check.Equal(t, "unknown above the limit", l.unknown, true)
}

func TestDigestChangesWithWhatATestCanHaveSeen(t *testing.T) {
	t.Chdir(t.TempDir())
	old := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	write := func(name, text string, modified time.Time) func() {
		return func() {
			check.Must(t, os.WriteFile(name, []byte(text), 0o666))
			check.Must(t, os.Chtimes(name, modified, modified))
		}
	}
	setenv := func(name string) func() { return func() { t.Setenv(name, os.Getenv(name)+"x") } }
	const open, stat, getenv = overlay.InputOpen, overlay.InputStat, overlay.InputGetenv
	for name, c := range map[string]struct {
		in      overlay.Input
		change  func()
		matters bool
	}{
		"content of an opened file":    {fakebin.Input(open, "a"), write("a", "two", old), true},
		"content after a stat":         {fakebin.Input(stat, "a"), write("a", "two", old), false},
		"size":                         {fakebin.Input(stat, "a"), write("a", "three", old), true},
		"time":                         {fakebin.Input(stat, "a"), write("a", "one", old.Add(time.Hour)), true},
		"missing file":                 {fakebin.Input(stat, "b"), write("b", "", old), true},
		"entry of an opened directory": {fakebin.Input(open, "."), write("b", "", old), true},
		"entry after a stat":           {fakebin.Input(stat, "."), write("b", "", old), false},
		"variable":                     {fakebin.Input(getenv, "INPUT_A"), setenv("INPUT_A"), true},
		"empty variable":               {fakebin.Input(getenv, "INPUT_B"), func() { t.Setenv("INPUT_B", "") }, true},
		"other variable":               {fakebin.Input(getenv, "INPUT_A"), setenv("INPUT_C"), false},
		"environment":                  {fakebin.Input(overlay.InputEnviron, ""), setenv("INPUT_C"), true},
		"temporary directory":          {fakebin.Input(getenv, sandbox.TempEnv), setenv(sandbox.TempEnv), false},
		"scratch directory":            {fakebin.Input(overlay.InputEnviron, ""), setenv("GYRE_SCRATCH"), false},
	} {
		write("a", "one", old)()
		os.Remove("b")
		before := ReadInputState([]overlay.Input{c.in})
		c.change()
		check.Equal(t, name, ReadInputState([]overlay.Input{c.in}).Digest != before.Digest, c.matters)
	}
}

func TestLastChangeIsThatOfTheNewestInput(t *testing.T) {
	fakebin.EnterModule(t, "m", map[string]string{"dir/old": "", "dir/new": "", "dir/sub/a": ""})
	years := map[string]int{"dir/old": 2001, "dir": 2002, "dir/new": 2003, "dir/sub": 2004, "dir/sub/a": 2000}
	for name, year := range years {
		modified := time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)
		check.Must(t, os.Chtimes(name, modified, modified))
	}
	const open, stat = overlay.InputOpen, overlay.InputStat
	for _, c := range []struct {
		inputs []overlay.Input
		year   int
	}{
		{[]overlay.Input{fakebin.Input(stat, "dir/new"), fakebin.Input(open, "dir/old")}, 2003},
		{[]overlay.Input{fakebin.Input(open, "dir")}, 2003},
		{[]overlay.Input{fakebin.Input(open, "dir/sub")}, 2004},
		{[]overlay.Input{fakebin.Input(stat, "dir")}, 1},
		{[]overlay.Input{fakebin.Input(open, "dir/gone/a")}, 2002},
	} {
		check.Equal(t, fmt.Sprint(c.inputs), ReadInputState(c.inputs).LastChange.Year(), c.year)
	}
}

func TestTargetOfASymbolicLinkIsAnInput(t *testing.T) {
	module, temp := t.TempDir(), t.TempDir()
	file := filepath.Join(module, "limit.txt")
	check.Must(t, os.WriteFile(file, nil, 0o666))
	t.Setenv(sandbox.TempEnv, temp)
	for target, want := range map[string]string{
		file:                             "input",
		module:                           "unknown",
		filepath.Join(module, "missing"): "unknown",
		filepath.Join("..", "limit.txt"): "unknown",
		filepath.Join(temp, "file"):      "",
		"beside":                         "",
	} {
		l := NewInputLog(&Package{Tree: source.Tree{ModuleDir: module, Dir: module}})
		l.Add(fakebin.Input(overlay.InputSymlink, target))
		check.Equal(t, target+": is an input, is unknown", []bool{l.seen[fakebin.Input(overlay.InputOpen, target)], l.unknown},
			[]bool{want == "input", want == "unknown"})
	}
}

func TestInputsWithACredentialAreMarked(t *testing.T) {
	for entry, want := range map[[2]string]bool{
		{"API_TOKEN", "staple"}: true, {"DATABASE_URL", "postgres://app:horse@db"}: true, {"DATABASE_URL", "postgres://db"}: false,
	} {
		t.Setenv(entry[0], entry[1])
		state := ReadInputState([]overlay.Input{fakebin.Input(overlay.InputGetenv, entry[0])})
		check.Equal(t, fmt.Sprint(entry), state.HasSecret, want)
	}
}
