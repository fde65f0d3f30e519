package build

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"gyre/internal/testkit/check"
)

func TestBinaryIsPutWhereTheNextBuildFindsIt(t *testing.T) {
	kept := t.TempDir()
	build := func(flag, content string) (found string) {
		p := &Package{Flags: []string{flag}, Binary: filepath.Join(t.TempDir(), "0", "p.test")}
		p.Dir, p.TestFiles = "p", []string{"p_test.go"}
		keep := reuseBinaries(kept, []*Package{p})
		text, _ := os.ReadFile(p.Binary)
		check.Must(t, os.MkdirAll(filepath.Dir(p.Binary), 0o777))
		check.Must(t, os.WriteFile(p.Binary, []byte(content), 0o777))
		keep()
		return string(text)
	}
	check.Equal(t, "what the builds find",
		[]string{build("-race", "1"), build("-cover", "2"), build("-race", "3"), build("-race", "4")},
		[]string{"", "", "1", "3"})
}

func TestOldestBinariesMakeRoom(t *testing.T) {
	dir := t.TempDir()
	for age, name := range []string{"c", "a", "b"} {
		file, when := filepath.Join(dir, name), time.Now().Add(-time.Duration(age)*time.Hour)
		check.Must(t, os.WriteFile(file, nil, 0o666))
		check.Must(t, os.Truncate(file, keptBytes/2))
		check.Must(t, os.Chtimes(file, when, when))
	}
	trimKept(dir)
	left, _ := filepath.Glob(filepath.Join(dir, "*"))
	check.Equal(t, "files", left, []string{filepath.Join(dir, "a"), filepath.Join(dir, "c")})
}
