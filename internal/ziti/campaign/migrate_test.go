package campaign

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"gyre/sim"
)

// TestResumeFromLegacyJournal goes on with a campaign that an earlier release has begun, and was killed while it shrank what it
// had found. The model has been corrected since: one finding is gone, and that ends nothing.
func TestResumeFromLegacyJournal(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/journal-2")); err != nil {
		t.Fatal(err)
	}
	for again := range 2 {
		j, err := FindJournal(dir, "")
		if err != nil {
			t.Fatal(err)
		}
		if want := []int{2, 3}[again]; j.version != want || j.Ended != (again == 1) || j.Seeds != 1 ||
			strings.Join(j.Flags, " ") != "--algorithm=ziti-1.0.0 --seeds=1..1" {
			t.Errorf("version %d, want %d: %+v", j.version, want, j)
		}
		c := Config{First: 1, Count: 1, Workers: 1, Strategy: "portfolio", Corpus: dir, Resume: true, Flags: j.Flags, Shrink: 3}
		if c.Algorithms, err = j.Algorithms(); err != nil {
			t.Fatal(err)
		}
		r := run(t, c)
		var gone []string
		for _, f := range r.Findings {
			if f.Gone {
				gone = append(gone, f.Bucket.Property)
			} else if !f.Shrunk {
				t.Errorf("%s is not shrunk", f.Bucket)
			}
		}
		if fmt.Sprint(gone) != "[converges]" || len(r.Findings) != 4 || r.News() != 3 || r.Resumed != 1 {
			t.Errorf("%d findings, gone are %v, %d seeds resumed", len(r.Findings), gone, r.Resumed)
		}
	}
}

// TestParseLegacyHeader reads how journals before version 3 say what a campaign plays.
func TestParseLegacyHeader(t *testing.T) {
	for text, want := range map[string]header{
		"a,not b from 0x10 shard 2/8 sweep scenario leader crash:0cfdb208a193b26a limits 0,0,0,0 without cut,slow fault-free " +
			"set ha=1,latency=40ms events 7": {Algorithms: []string{"a"}, Holds: "b", First: 16, Shard: 2, Shards: 8,
			Strategy: "sweep", Scenario: "leader crash", Without: []string{"cut", "slow"}, FaultFree: true,
			Set: []string{"ha=1", "latency=40ms"}, Events: 7},
		"a from 1 shard 1/1 portfolio scenario - limits 0,0,0,0 without  events 0": {Algorithms: []string{"a"},
			First: sim.Seed(1), Shard: 1, Shards: 1, Strategy: "portfolio"},
		"a from 1 shard 1/1 portfolio scenario - limits 0,0,0,0 events 0": {Algorithms: []string{"a"}, // version 1
			First: sim.Seed(1), Shard: 1, Shards: 1, Strategy: "portfolio"},
	} {
		var have header
		if !have.parseLegacy(text) || !reflect.DeepEqual(have, want) {
			t.Errorf("%s:\n%+v, want\n%+v", text, have, want)
		}
	}
	if new(header).parseLegacy("something else") {
		t.Error("a sentence that says nothing of a campaign")
	}
}
