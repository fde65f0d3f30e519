package clusterrecording_test

import (
	"cmp"
	"strings"
	"testing"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/report/clusterrecording"
)

// TestLogRecordsEachChangeOnce: the playback of a recorded cluster has each create and delete once, although three
// controllers wrote it down.
func TestLogRecordsEachChangeOnce(t *testing.T) {
	files := []string{"../../clusterlog/oscillation/testdata/twins"}
	judge, places := oscillation.New(), map[oscillation.Place]oscillation.Place{}
	for e := range eventlog.Open(files, nil).Events() {
		judge.Add(e)
		if t := e.Terminator; t.Service != "" {
			p := oscillation.Place{Service: t.Service, Router: t.Router, Host: cmp.Or(t.Host, t.Router)}
			places[p] = p
		}
	}
	log := clusterrecording.RecordLog(judge, places)
	for e := range eventlog.Open(files, nil).Events() {
		log.Add(e)
	}
	run := log.Run()
	count := map[string]uint64{}
	for i, e := range run.Events {
		if i > 0 && e.At < run.Events[i-1].At {
			t.Errorf("event %d is before the one that precedes it", i)
		}
		for _, names := range places {
			if what, _, about := strings.Cut(e.Text, " "+names.Service+" "); about {
				count[what]++
				break
			}
		}
	}
	if seen := judge.Seen; count["created"] != seen.Creates || count["deleted"] != seen.Deletes || seen.Creates == 0 {
		t.Errorf("%v, but the log has %d creates and %d deletes", count, seen.Creates, seen.Deletes)
	}
}
