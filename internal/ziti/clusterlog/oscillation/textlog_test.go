package oscillation_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// textLogOf returns the text log of a controller in a cluster whose event log is known.
func textLogOf(recording string, format func(*entry) string) string {
	var log strings.Builder
	var start time.Time
	for e := range eventlog.Open([]string{recordingsDir + recording}, nil).Events() {
		if start.IsZero() {
			start = e.Time.Add(-time.Second)
		}
		if e.Entity != eventlog.Terminators || e.Source == "rest" {
			continue
		}
		about := fmt.Sprintf("routerId=%s terminatorId=%s", e.Terminator.Router, e.ID)
		said := entry{now: e.Time, since: e.Time.Sub(start)}
		switch {
		case e.Kind == eventlog.Created:
			said.function, said.message = "(*createTunnelTerminatorV2Handler).CreateTerminator", "created terminator"
			said.fields = about + " serviceId=" + e.Terminator.Service + " service=web-" + e.Terminator.Service
		case e.Kind == eventlog.Deleted && e.Author.Type == "router" && recording == "spin":
			said.function, said.message = "(*removeTunnelTerminatorHandler).RemoveTerminator", "removed terminator"
			said.fields = about + " serviceId=" + e.Terminator.Service
		case e.Kind == eventlog.Deleted && e.Author.Type == "router":
			said.function, said.message = "(*removeTerminatorsHandler).handleRemoveTerminators", "removed terminators"
			said.fields = fmt.Sprintf("routerId=%s terminatorIds=[%s]", e.Terminator.Router, e.ID)
		case e.Kind == eventlog.Deleted:
			said.function = "(*terminatorValidationRespReceived).handle"
			said.message = "terminator not valid, queuing terminator delete"
			said.fields = "terminatorId=" + e.ID + " reason=UnknownTerminator"
		default:
			continue
		}
		log.WriteString(format(&said) + "\n")
	}
	return log.String()
}

// TestOrdinaryLogs: the text logs of the controllers prove the same oscillations as their event logs, in whatever form
// people have them, and accuse no other terminator.
func TestOrdinaryLogs(t *testing.T) {
	longtest.BeforeMerge(t, "it reads each recording in each form")
	for recording, want := range map[string]int{"base": 0, "edits": 0, "upgrade": 0, "twins": 5, "spin": 4} {
		for form, tell := range tellers {
			t.Run(recording+" in "+form, func(t *testing.T) {
				file := filepath.Join(t.TempDir(), "controller.log")
				if err := os.WriteFile(file, []byte(textLogOf(recording, tell)), 0o644); err != nil {
					t.Fatal(err)
				}
				j := oscillation.New()
				for e := range eventlog.Open([]string{file}, nil).Events() {
					j.Add(e)
				}
				var have, slow []string
				for _, f := range j.Findings() {
					wrong := f.Period < 40*time.Millisecond || recording == "spin" && f.Period > 70*time.Millisecond
					if wrong || !strings.HasPrefix(f.Names.Service, "web-") || eventlog.Undated(f.From) != undated[form] {
						t.Errorf("%s: every %v since %v", f.Names, f.Period, f.From)
					}
					switch {
					case f.Oscillates() && f.Twins == (recording == "twins"):
						have = append(have, f.Names.String())
					case f.Verdict.Property != oscillation.NoSpin || f.Oscillates():
						slow = append(slow, f.Names.String()+": "+f.Text())
					}
				}
				slices.Sort(have)
				if len(slices.Compact(have)) != want || slow != nil || j.Seen.Creates == 0 {
					t.Errorf("oscillating: %q, want %d; wrong: %q", have, want, slow)
				}
			})
		}
	}
}

// TestTextLogsBesideEventLogs: a text log changes nothing if the event logs of the cluster are there, not even if its times are
// those of another zone.
func TestTextLogsBesideEventLogs(t *testing.T) {
	for _, recording := range []string{"base", "twins"} {
		for _, hours := range []time.Duration{-5, 0, 2} {
			tell := func(e *entry) string {
				e.now = e.now.Add(hours * time.Hour)
				return tellers["absolute times"](e)
			}
			file := filepath.Join(t.TempDir(), "controller.log")
			if err := os.WriteFile(file, []byte(textLogOf(recording, tell)), 0o644); err != nil {
				t.Fatal(err)
			}
			want, have := analyseRecording(t, recordingsDir+recording), analyseRecording(t, recordingsDir+recording, file)
			oscillating := map[*oscillation.Detector]map[string]bool{want: {}, have: {}}
			for j, found := range oscillating {
				for _, f := range j.Findings() {
					if f.Verdict.Status == verdict.Violated {
						found[f.Service+f.Verdict.Property] = true
					}
				}
			}
			if !maps.Equal(oscillating[want], oscillating[have]) || want.Status() == verdict.Holds && have.Status() == verdict.Violated {
				t.Errorf("%s, %d hours off: %v, want %v", recording, hours, oscillating[have], oscillating[want])
			}
		}
	}
}
