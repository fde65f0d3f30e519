package realcode

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

// logged returns what a log says in which terminators of web at rtr1 come and go. Each word is 100 ms after the
// one before it: created or deleted, and by whom.
func logged(t *testing.T, words string) *World {
	var log []byte
	for i, word := range strings.Fields(words) {
		what, who, _ := strings.Cut(word, "-")
		log = (&eventlog.Event{
			Kind: map[string]eventlog.Kind{"created": eventlog.Created, "deleted": eventlog.Deleted}[what],
			Time: startTime.Add(time.Duration(i) * 100 * time.Millisecond), Change: word + string(rune('a'+i)),
			Author: eventlog.Author{Type: who}, Entity: eventlog.Terminators, ID: "t1",
			Terminator: eventlog.Terminator{Service: "s1", Router: "r1", Host: "r1"},
		}).Append(log, true)
	}
	file := filepath.Join(t.TempDir(), eventsFile)
	if err := os.WriteFile(file, log, 0o666); err != nil {
		t.Fatal(err)
	}
	w, err := readWorld([]string{file}, sim.Minute, []byte(`[{"id":"s1","name":"web"},{"id":"r1","name":"rtr1"}]`))
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func TestDifferencesFindFirstDivergence(t *testing.T) {
	spin := strings.Repeat("created-router deleted-router ", 9)
	for _, c := range []struct{ name, model, code, want string }{
		{"nothing", "", "", ""},
		{"the same", "created-router deleted-identity", "created-router deleted-identity", ""},
		{"more in the code", "created-router", "created-router deleted-router",
			"web at rtr1: deleted at 100ms by its router in the code, and not in the model"},
		{"more in the model", "created-router", "",
			"web at rtr1: created at 0s by its router in the model, and not in the code"},
		{"another author", "created-router deleted-router", "created-router deleted-controller",
			"web at rtr1: deleted at 100ms by its router in the model, but deleted at 100ms by a controller in the code"},
		{"both oscillate", spin, spin + spin, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			have := ""
			for _, s := range Differences(logged(t, c.model), logged(t, c.code)) {
				have += s.String()
			}
			if diff := cmp.Diff(c.want, have); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// The detector of event logs finds the spin in the logs of the model, too.
func TestSpinIsFoundInModelLogs(t *testing.T) {
	p := plantest.Builtin(t, "leader-spin")
	p.Settle = sim.Minute
	w, err := RunModel(p, play.Options{Algorithm: plantest.Algorithm(t, "ziti-1.0.0")}, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	wrong := w.Problems()
	if len(wrong) != 1 || wrong[0].Property != oscillation.NoSpin || wrong[0].Place.String() != "web at rtr1" {
		t.Errorf("%+v", wrong)
	}
}
