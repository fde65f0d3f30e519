package eventlog

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// TestFollowerReadsEachLineOnce: a follower reads each line once, whatever happens to the file, and resumes after a restart.
func TestFollowerReadsEachLineOnce(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "events.log")
	n := 0
	add := func(lines int) (text string) {
		for range lines {
			n++
			e := Event{Kind: RouterOnline, Time: time.Unix(int64(1e9+n), 0), ID: fmt.Sprint(n)}
			text += string(e.Append(nil, false))
		}
		file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		if _, err := file.WriteString(text); err != nil {
			t.Fatal(err)
		}
		return text
	}
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	rename := func() { must(os.Rename(name, filepath.Join(dir, "events-2026-12-17T06-40-00.000.log"))) }
	var follower *Follower
	for _, names := range [][]string{{name}, {dir}} {
		must(os.RemoveAll(dir))
		must(os.Mkdir(dir, 0o755))
		follower, n = Follow(names, nil), 0
		var want, have []string
		for _, step := range []struct {
			what string
			do   func()
		}{
			{"first lines", func() { add(3) }},
			{"nothing new", func() {}},
			{"more lines", func() { add(2) }},
			{"half a line", func() {
				text, err := os.ReadFile(name)
				must(err)
				whole := add(1)
				must(os.WriteFile(name, append(text, whole[:20]...), 0o644))
				n--
			}},
			{"the other half", func() {
				text, err := os.ReadFile(name)
				must(err)
				must(os.WriteFile(name, text[:len(text)-20], 0o644))
				add(1)
			}},
			{"a restart", func() { follower = Follow(names, follower.Read) }},
			{"rotated with new lines at the end of the old file", func() { add(1); rename(); add(2) }},
			{"truncated", func() { must(os.Truncate(name, 0)); add(1) }},
		} {
			step.do()
			for e := range follower.More().Events() {
				have = append(have, e.ID)
			}
			want = want[:0]
			for i := range n {
				want = append(want, fmt.Sprint(i+1))
			}
			if !slices.Equal(have, want) {
				t.Fatalf("%s, %s: have events %v, want %v", names, step.what, have, want)
			}
		}
	}
}

// TestFinishedFilesReleaseBuffers: the buffers of files that have been read are not kept.
func TestFinishedFilesReleaseBuffers(t *testing.T) {
	dir := t.TempDir()
	for i := range 20 {
		e := Event{Kind: RouterOnline, Time: time.Unix(int64(1e9+i), 0), ID: "r"}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(i)), e.Append(nil, false), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	log, n := Open([]string{dir}, nil), 0
	for range log.Events() {
		n++
	}
	for _, f := range log.Files {
		if f.lines != nil {
			t.Errorf("%s keeps its buffer", f.Name)
		}
	}
	if n != 20 {
		t.Errorf("%d events, want 20", n)
	}
}
