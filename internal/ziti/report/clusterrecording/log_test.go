package clusterrecording_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/report/recording"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/report/clusterrecording"
)

// TestLogRecordsEachChangeOnce: the playback of a recorded cluster has each create and delete once, although three
// controllers wrote it down.
func TestLogRecordsEachChangeOnce(t *testing.T) {
	files := []string{"../../../../examples/logs/twins"}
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

func TestLogRecordsWhatHappensToTheCluster(t *testing.T) {
	detector := oscillation.New()
	detector.From, detector.To, detector.Names["id"] = time.Unix(0, 0), time.Unix(1, 0), "er1"
	l := clusterrecording.RecordLog(detector, nil)
	for _, c := range []struct {
		microsecond int64
		event       eventlog.Event
	}{
		{2, eventlog.Event{Kind: eventlog.LeadershipGained}},
		{1, eventlog.Event{Kind: eventlog.RouterOnline, ID: "id"}},
		{3, eventlog.Event{Kind: eventlog.ReadOnly}},
		{4, eventlog.Event{Kind: eventlog.Leaderless}},
		{5, eventlog.Event{Kind: eventlog.HasLeader}},
		{6, eventlog.Event{Kind: eventlog.Updated, Entity: "services", Name: "web"}},
		{7, eventlog.Event{Kind: eventlog.RouterOffline, ID: "id"}},
	} {
		c.event.Time, c.event.File = time.UnixMicro(c.microsecond), "logs/ctl1.log"
		l.Add(&c.event)
	}
	run := l.Run()
	var got []string
	for _, e := range run.Events {
		got = append(got, fmt.Sprintf("%s>%s %s", run.Hosts[e.Node], run.Hosts[e.To], e.Text))
	}
	for _, track := range run.Tracks {
		for _, change := range track.Changes {
			got = append(got, fmt.Sprintf("%s at %d: %s", track.Kind, change.At, change.Value))
		}
	}
	want := []string{
		"er1>ctl1 connected", "ctl1> leads", "operator> updated services web", "er1>ctl1 disconnected",
		"leader at 2: ctl1", "process at 3: read-only", "process at 4: leaderless", "process at 5: ",
	}
	if !slices.Equal(got, want) || len(run.Activity[0]) != recording.Slots || run.Activity[2][0] != 2 {
		t.Errorf("got  %q\nwant %q\nand er1 has %d events", got, want, run.Activity[2][0])
	}
}
