package eventlog

import (
	"strings"
	"testing"
)

// A log that is in order is read as its events are asked for. It may be larger than the memory.
func TestOpenReadsTheBeginningOnly(t *testing.T) {
	const line = `{"namespace":"entityChange","timestamp":"2026-01-01T00:00:01Z","eventType":"created",` +
		`"entityType":"terminators","finalState":{"id":"t1","service":"s1","router":"r1"}}` + "\n"
	text := strings.NewReader(strings.Repeat(line, 100_000))
	if l := Open([]string{"-"}, text); len(l.mergeHeap) != 1 || text.Len() == 0 {
		t.Errorf("%d files have events, and %d bytes are not read yet", len(l.mergeHeap), text.Len())
	}
}
