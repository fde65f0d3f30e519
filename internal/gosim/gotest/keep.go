package gotest

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/overlay"
	"gyre/internal/safefile"
)

// folder is where a package keeps the schedules of a test that failed.
func (t Test) folder() string { return filepath.Join(t.Package.Dir, "testdata", "gyre", t.Name) }

// formats are the first line of a schedule's file, by version. The first knows neither modes nor drawn, and only the
// last knows subtests.
var formats = []string{"gyre.schedule/1", "gyre.schedule/2", "gyre.schedule/3"}

// switchesMax limits the switches that are kept. A longer schedule is drawn from its seed again.
const switchesMax = 300

// keep saves the schedule of a failure, so that later runs play it first.
func (f *Failure) keep() error {
	s := f.Schedule
	if len(s.Switches) > switchesMax {
		s = f.drawn
	}
	format := formats[1]
	s.Sub = f.Test.Sub
	if s.Sub != "" {
		format = formats[2]
	}
	text := format + "\n" + s.String()
	file := filepath.Join(f.folder(), fmt.Sprintf("%x", sha256.Sum256([]byte(text)))[:16])
	err := os.MkdirAll(f.folder(), 0o777)
	if err == nil {
		err = safefile.Replace(file, text)
	}
	if err == nil {
		f.Kept = file
	}
	return err
}

// kept reads the saved schedules of a test, by file.
func (t Test) kept() (files []string, schedules []Schedule, err error) {
	entries, err := os.ReadDir(t.folder())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}
	for _, e := range entries {
		name := filepath.Join(t.folder(), e.Name())
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, nil, err
		}
		s, err := parse(string(text))
		if err != nil {
			return nil, nil, fmt.Errorf("%s:%w", name, err)
		}
		files, schedules = append(files, name), append(schedules, s)
	}
	return files, schedules, err
}

// parse reads what keep wrote. Lines that begin with # are comments.
func parse(text string) (s Schedule, err error) {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if !slices.Contains(formats, lines[0]) {
		return s, fmt.Errorf("1: it does not begin with %q: it is no schedule, or of another version of Gyre", formats[1])
	}
	for i, line := range lines[1:] {
		words, bits := strings.Fields(line), 32
		if strings.HasPrefix(line, "seed ") {
			bits = 64
		}
		numbers, bad := make([]uint64, max(len(words), 1)-1), false
		for k := range numbers {
			numbers[k], err = strconv.ParseUint(words[k+1], 10, bits)
			bad = bad || err != nil
		}
		if sub, ok := strings.CutPrefix(line, "subtests "); ok && s.Sub == "" {
			if s.Sub, err = strconv.Unquote(sub); err == nil {
				continue
			}
		}
		switch {
		case len(words) == 0 || strings.HasPrefix(line, "#"):
		case !bad && words[0] == "seed" && len(numbers) == 1:
			s.Seed = numbers[0]
		case !bad && words[0] == "modes" && len(numbers) == 1:
			s.Modes = overlay.Modes(numbers[0])
		case !bad && words[0] == "drawn" && len(numbers) == 0:
			s.Drawn = true
		case !bad && words[0] == "switch" && len(numbers) == 3:
			s.Switches = append(s.Switches, overlay.Switch{
				Goroutine: uint32(numbers[0]), Operation: uint32(numbers[1]), Next: uint32(numbers[2]),
			})
		default:
			return s, fmt.Errorf("%d: %q is neither a seed nor a switch", i+2, line)
		}
	}
	return s, nil
}
