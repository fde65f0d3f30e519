package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"gyre/internal/gosim/overlay"
)

// Package rapid can write the random numbers of a failing input to a fail file, and begin with those later. Its first
// line has a version, and each further one a number.

// RapidInput returns the value of Input.Rapid.
func RapidInput(version string, numbers []uint64) string {
	words := []string{version}
	for _, n := range numbers {
		words = append(words, fmt.Sprintf("%#x", n))
	}
	return strings.Join(words, " ")
}

// RapidNumbers repeats a run in which a property fails with a symptom, and returns the content of the fail file that
// rapid then writes. version is empty if there is none.
func (w *Worker) RapidNumbers(t Test, schedule overlay.RunConfig, symptom string) (version string, numbers []uint64) {
	// rapid writes below the working directory, so that is a copy of the package's, made of links.
	dir, err := os.MkdirTemp("", "gyre-rapid")
	if err != nil {
		return "", nil
	}
	defer func() { _ = os.RemoveAll(dir) }()
	for _, sub := range []string{"testdata", "."} {
		_ = os.MkdirAll(filepath.Join(dir, sub), 0o777) // Without some link the test fails in another way.
		entries, _ := os.ReadDir(filepath.Join(t.Package.Dir, sub))
		for _, e := range entries {
			if name := filepath.Join(sub, e.Name()); name != filepath.Join("testdata", "rapid") {
				_ = os.Symlink(filepath.Join(t.Package.Dir, name), filepath.Join(dir, name))
			}
		}
	}
	t.rapidDir = dir
	o := w.Run(t, schedule)
	files, _ := filepath.Glob(filepath.Join(dir, "testdata", "rapid", "*", "*.fail"))
	if o.Symptom != symptom || len(files) != 1 {
		return "", nil
	}
	text, _ := os.ReadFile(files[0])
	for line := range strings.Lines(string(text)) {
		if n, err := strconv.ParseUint(strings.TrimSpace(line), 0, 64); err == nil {
			numbers = append(numbers, n)
		} else if !strings.HasPrefix(line, "#") && version == "" {
			version, _, _ = strings.Cut(line, "#")
		}
	}
	return version, numbers
}

// RapidArgs returns the arguments that make rapid check only the input of t, after writing its fail file into dir.
func (t Test) RapidArgs(dir string) []string {
	version, numbers, _ := strings.Cut(t.Input.Rapid, " ")
	file := filepath.Join(dir, "rapid.fail")
	// If this fails, rapid checks nothing, and the input counts as passing.
	_ = os.WriteFile(file, []byte(version+"#0\n"+strings.ReplaceAll(numbers, " ", "\n")), 0o666)
	return []string{"-rapid.failfile=" + file, "-rapid.checks=0"}
}
