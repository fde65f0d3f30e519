package eventlog_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// TestUnfinishedLastLineIsNotLost: a log that was copied while it was written ends anywhere in its last line. It is read up to its last
// whole line, and nothing counts as lost.
func TestUnfinishedLastLineIsNotLost(t *testing.T) {
	const first = `{"namespace":"entityChange","event_src_id":"ctl1","timestamp":"2026-01-01T00:00:01Z",` +
		`"eventType":"created","entityType":"terminators","isParentEvent":false,"finalState":{"id":"t1","service":"s1",` +
		`"router":"r1"},"metadata":{"author":{"type":"router","id":"r1","name":"er1"}}}`
	last := strings.NewReplacer("00:00:01", "00:00:09", "t1", "t2").Replace(first)
	for cut := range len(last) - 1 {
		log := eventlog.Open([]string{"-"}, strings.NewReader(first+"\n"+last[:cut+1]))
		events := 0
		for range log.Events() {
			events++
		}
		if f := log.Files[0]; events != 1 || len(f.Bad) > 0 || f.Err != nil {
			t.Fatalf("%d events, %+v, %v, after %s", events, f.Bad, f.Err, last[:cut+1])
		}
	}
	broken := eventlog.Open([]string{"-"}, strings.NewReader(first+"\n"+last[:200]+"\n"+last+"\n"))
	for range broken.Events() {
	}
	if bad := broken.Files[0].Bad; len(bad) != 1 || !bad[0].Lost {
		t.Errorf("a line that ends too early within a log: %+v", bad)
	}
}
