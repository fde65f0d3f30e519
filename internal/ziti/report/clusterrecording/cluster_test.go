package clusterrecording_test

import (
	"regexp"
	"slices"
	"strconv"
	"testing"

	"gyre/internal/report/recording"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/report/clusterrecording"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// rows follows the log as the whole cluster sees it.
type rows struct{ log *ledger.Ledger }

func (rows) Input(sim.Stamp, *sim.Input[model.Msg]) {}
func (rows) Event(sim.Time, sim.Outside)            {}
func (r rows) Effect(_ sim.Stamp, e *sim.Effect[model.Msg]) {
	if e.Kind == sim.Note && e.Msg.Kind == model.NoteApplied {
		r.log.Apply(&e.Msg)
	}
}

// recorded runs a run again and records it.
func recorded(o *play.Outcome) *recording.Run {
	var record *clusterrecording.Cluster
	play.Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
		record = clusterrecording.RecordCluster(cfg, recording.Detail{})
		return record
	}, nil)
	return record.Run(sim.Time(o.Virtual))
}

// TestTracksMatchFinalState: when a run has settled, each controller believes what the log says, and each router that
// its terminator is established. The scenarios have crashes, snapshots and terminators that are created thousands of
// times.
func TestTracksMatchFinalState(t *testing.T) {
	for _, name := range longtest.Every(4,
		[]string{"rolling-restart", "leader-spin", "leader-crash", "several-terminators"}) {
		p := plantest.Builtin(t, name)
		for _, release := range []string{"ziti-1.1.8", "ziti-2.1.0"} {
			log := rows{ledger.New()}
			algorithm := plantest.Algorithm(t, release)
			o, err := play.Run(p, play.Options{Algorithm: algorithm, Observers: []sim.Observer[model.Msg]{log}})
			if err != nil {
				t.Fatal(err)
			}
			run := recorded(o)
			joined := func(t *recording.Track) bool { return t.Host == "ctl4" }
			if name == "rolling-restart" && !slices.ContainsFunc(run.Tracks, joined) {
				t.Errorf("%s: ctl4 believes nothing, although it has joined and loaded a snapshot", release)
			}
			for _, track := range run.Tracks {
				if len(track.Changes) == 0 {
					continue
				}
				last := track.Changes[len(track.Changes)-1].Value
				if track.Kind == recording.Curve && last != "0" {
					t.Errorf("%s %s: at the end %s terminators are wrong", name, release, last)
				}
				if track.Kind != recording.Terminator {
					continue
				}
				if want := values(p, log.log, track); !slices.Contains(want, last) {
					t.Errorf("%s %s: %s believes of %s: %q, want one of %q", name, release, track.Host, track.About, last, want)
				}
			}
		}
	}
}

// TestSDKTerminatorIsMissingUntilCreated: a terminator that an SDK hosts is missing until it is created, and while
// nobody listens it is not wanted.
func TestSDKTerminatorIsMissingUntilCreated(t *testing.T) {
	p := plantest.Parse(t, "# one SDK\ncluster controllers=1 routers=1\nsdk api via rtr1\nseed 1\n\n1m crash sdk1\nsettle 1m\n")
	o, err := play.Run(p, play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0")})
	if err != nil {
		t.Fatal(err)
	}
	for _, track := range recorded(o).Tracks {
		if track.About != "terminators missing or too many" {
			continue
		}
		highest := ""
		for _, c := range track.Changes {
			highest = max(highest, c.Value)
		}
		if end := track.Value(sim.Time(o.Virtual)); highest != "1" || end != "0" {
			t.Errorf("at most %s, at the end %s, want 1 and 0: %v", highest, end, track.Changes)
		}
		return
	}
	t.Error("no track counts the missing terminators")
}

// TestReadOnlyClusterShowsRetryLoad: while the controllers are of two versions, they refuse writes, and rtr1 repeats
// its request all the time.
func TestReadOnlyClusterShowsRetryLoad(t *testing.T) {
	o, err := play.Run(plantest.Builtin(t, "upgrade-read-only"),
		play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0"), Measure: true})
	if err != nil {
		t.Fatal(err)
	}
	have, sent := map[string]string{}, 0
	for _, track := range recorded(o).Tracks {
		for _, at := range []sim.Duration{sim.Minute - 1, 2 * sim.Minute, 5 * sim.Minute} {
			have[track.Host+" "+track.About] += track.Value(sim.Time(at)) + ";"
		}
		end := map[bool]sim.Time{true: sim.Time(o.Virtual)}[track.About == "requests a second"]
		for second := sim.Time(0); second < end; second += sim.Time(sim.Second) {
			n, _ := strconv.Atoi(track.Value(second))
			sent += n
		}
	}
	if want := int(o.Reading.Creates + o.Reading.Removes); sent != want || sent < 1000 {
		t.Errorf("%d requests, want %d", sent, want)
	}
	for about, want := range map[string]string{
		"ctl1 ": ";read-only;;", "rtr1 requests under way": "0;1;0;", "rtr1 requests at once": `(\d+;){3}`,
		"ctl1 writes at once": "250;250;250;",
	} {
		if !regexp.MustCompile("^" + want + "$").MatchString(have[about]) {
			t.Errorf("%s is %q, want %q", about, have[about], want)
		}
	}
}

// values returns what a host may believe at the end.
func values(p *plan.Plan, log *ledger.Ledger, track *recording.Track) []string {
	names := p.Names()
	for router := range names.Nodes {
		for service := range names.Services {
			for index := range uint16(5) {
				place := ledger.Place{Router: sim.NodeID(router), Service: model.ServiceID(service), Index: index}
				if clusterrecording.Place(names, place) != track.About {
					continue
				}
				ids := log.Rows(place)
				if len(ids) != 1 {
					return []string{""}
				}
				id := names.Name(model.ClassTerm, uint64(ids[0]))
				return []string{map[bool]string{true: "row ", false: "established "}[p.IsController(p.Node(track.Host))] + id}
			}
		}
	}
	return nil
}
