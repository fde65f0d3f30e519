package oscillation_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// recordingsDir has the event logs of real clusters.
const recordingsDir = "../../../../examples/logs/"

// analyseRecording reads a recording.
func analyseRecording(t testing.TB, paths ...string) *oscillation.Detector {
	j := oscillation.New()
	names, err := os.ReadFile(recordingsDir + "services.json")
	if err == nil {
		err = j.LoadNames(names)
	}
	if err != nil {
		t.Fatal(err)
	}
	log := eventlog.Open(paths, nil)
	for e := range log.Events() {
		j.Add(e)
	}
	for _, f := range log.Files {
		if f.Err != nil || len(f.Bad) > 0 {
			t.Errorf("%s: %v, %v", f.Name, f.Err, f.Bad)
		}
	}
	return j
}

// life is a terminator as the controllers' databases had it.
type life struct {
	place            string
	created, deleted time.Time // zero if before or after the log
}

func truth(t *testing.T, recording string) []life {
	text, err := os.ReadFile(recordingsDir + "truth/" + recording + ".tsv")
	if err != nil {
		t.Fatal(err)
	}
	var lives []life
	for line := range strings.Lines(string(text)) {
		c := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		l := life{place: c[0] + " at " + c[1]}
		for i, at := range []*time.Time{&l.created, &l.deleted} {
			if c[2+i] != "" {
				if *at, err = time.Parse(time.RFC3339, c[2+i]); err != nil {
					t.Fatal(err)
				}
			}
		}
		lives = append(lives, l)
	}
	return lives
}

// TestRecordings: the detector finds the terminators that oscillated in real clusters, and no others. It counts each
// create and each delete once, however many controllers have written it.
func TestRecordings(t *testing.T) {
	for name, want := range map[string][]string{
		"base": nil, "upgrade": nil, "edits": nil,
		"twins": {"svc1 at er1 since 06:33:45", "svc2 at er1 since 06:33:45", "svc3 at er1 since 06:33:45",
			"svc4 at er1 since 06:33:45", "svc5 at er1 since 06:33:45"},
		"spin": {"svc1 at er1 since 07:10:02", "svc1 at er2 since 07:10:02", "svc2 at er1 since 07:10:02",
			"svc3 at er1 since 07:10:02"},
	} {
		t.Run(name, func(t *testing.T) {
			j := analyseRecording(t, recordingsDir+name)
			lives := truth(t, name)
			var have []string
			for _, f := range j.Findings() {
				if f.Oscillates() {
					have = append(have, f.Names.String()+" since "+f.From.Format(time.TimeOnly))
				}
				if f.Twins != (name == "twins") {
					t.Errorf("%s: two processes: %v", f.Names, f.Twins)
				}
				if want := creates(lives, &f); f.Creates != want {
					t.Errorf("%s: %d creates from %s to %s, want %d", f.Names, f.Creates, f.From, f.To, want)
				}
			}
			slices.Sort(have)
			if !slices.Equal(have, want) {
				t.Errorf("oscillating: %q, want %q", have, want)
			}
			created, deleted := uint64(0), uint64(0)
			for _, l := range lives {
				if !l.created.IsZero() {
					created++
				}
				if !l.deleted.IsZero() {
					deleted++
				}
			}
			if j.Seen.Creates != created || j.Seen.Deletes != deleted {
				t.Errorf("%d creates and %d deletes, want %d and %d", j.Seen.Creates, j.Seen.Deletes, created, deleted)
			}
		})
	}
}

// creates counts the creates during a finding. The times of the truth are those of another controller, which
// applied the changes a moment later.
func creates(lives []life, f *oscillation.Finding) (n uint64) {
	for _, l := range lives {
		if l.place == f.Names.String() && l.created.After(f.From) && l.created.Before(f.To.Add(f.Period/4)) {
			n++
		}
	}
	return n
}

// Two processes with one identity are recognised after a few minutes.
func TestDuplicateRoutersAreDetectedEarly(t *testing.T) {
	j := oscillation.New()
	for e := range eventlog.Open([]string{recordingsDir + "twins"}, nil).Events() {
		if e.Time.Before(time.Date(2026, 12, 17, 6, 39, 0, 0, time.UTC)) {
			j.Add(e)
		}
	}
	oscillating := 0
	for _, f := range j.Findings() {
		if f.Oscillates() && f.Twins {
			oscillating++
		}
	}
	if oscillating == 0 {
		t.Errorf("nothing found: %+v", j.Findings())
	}
}
