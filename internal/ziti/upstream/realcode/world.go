package realcode

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A World holds the terminator changes and the findings in a cluster's event logs, from either the model or real
// code.
type World struct {
	Detector *oscillation.Detector
	Findings []oscillation.Finding
	changes  map[oscillation.Place][]change // by names
}

// change is a create or a delete of a terminator.
type change struct {
	at     time.Time
	kind   eventlog.Kind
	author string // the type of who made it: router, controller, identity
	method string
}

// readWorld reads the controllers' event logs of a run of the given length. It returns the history of creates and
// deletes for each service and host, and the problems that the oscillation detector finds. names, if not nil, is
// JSON with the ids and names of services and routers.
func readWorld(logs []string, length sim.Duration, names []byte) (*World, error) {
	w := &World{Detector: oscillation.New(), changes: map[oscillation.Place][]change{}}
	if names != nil {
		if err := w.Detector.LoadNames(names); err != nil {
			return nil, err
		}
	}
	for e := range eventlog.Open(logs, nil).Events() {
		w.Detector.Add(e)
		createdOrDeleted := e.Kind == eventlog.Created || e.Kind == eventlog.Deleted
		if e.Entity != eventlog.Terminators || !createdOrDeleted {
			continue
		}
		name := func(id string) string { return cmp.Or(w.Detector.Names[id], id) }
		place := oscillation.Place{Service: name(e.Terminator.Service), Router: name(e.Terminator.Router)}
		place.Host = cmp.Or(name(e.Terminator.Host), place.Router)
		w.changes[place] = append(w.changes[place], change{e.Time, e.Kind, e.Author.Type, e.Method})
	}
	w.Detector.Add(&eventlog.Event{Time: startTime.Add(time.Duration(length) * time.Microsecond)}) // marks the log's end
	w.Findings = w.Detector.Findings()
	return w, nil
}

// RunModel runs a scenario in the model, exports its controllers' event logs to dir and reads them back, so that both
// sides are checked in the same way.
func RunModel(p *plan.Plan, o play.Options, dir string) (*World, error) {
	logs, files := map[sim.NodeID]*strings.Builder{}, []string{}
	write := func(controller sim.NodeID, line []byte) {
		if logs[controller] == nil {
			logs[controller] = &strings.Builder{}
		}
		logs[controller].Write(line)
	}
	o.Observers = append(o.Observers, modellog.Events(p, o.Algorithm.Release, write))
	outcome, err := play.Run(p, o)
	switch {
	case err != nil:
		return nil, err
	case outcome.Fault != nil:
		return nil, *outcome.Fault
	}
	for _, id := range slices.Sorted(maps.Keys(logs)) {
		file := filepath.Join(dir, outcome.Names.Nodes[id]+".log")
		if err := os.WriteFile(file, []byte(logs[id].String()), 0o666); err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return readWorld(files, outcome.Virtual, nil)
}

// A Remark describes what happened to one terminator. Others counts further services on the same router to which
// the same happened.
type Remark struct {
	oscillation.Place // by names
	Others            int
	Property          string
	Status            verdict.Status
	Text              string
}

func (s *Remark) String() string {
	at := s.Place
	if s.Others > 0 {
		at.Service = fmt.Sprintf("%s and %d more", at.Service, s.Others)
	}
	return at.String() + ": " + s.Text
}

// addOrMerge appends s, unless a similar remark about the same router exists, in which case it counts s there.
func addOrMerge(remarks []Remark, similar func(*Remark) bool, s Remark) []Remark {
	for i := range remarks {
		if t := &remarks[i]; t.Router == s.Router && similar(t) {
			t.Others++
			return remarks
		}
	}
	return append(remarks, s)
}

// Problems returns the findings that do not hold, worst first, with similar ones on one router merged.
func (w *World) Problems() (remarks []Remark) {
	for i := range w.Findings {
		f := &w.Findings[i]
		s := Remark{Place: f.Names, Property: f.Verdict.Property, Status: f.Verdict.Status, Text: f.Text()}
		if s.Status != verdict.Holds {
			remarks = addOrMerge(remarks, func(t *Remark) bool { return t.Property == s.Property && t.Status == s.Status }, s)
		}
	}
	return remarks
}

// Summary summarizes the run in a few words. If terminators spin (are created and deleted over and over), it gives
// their number and the worst case. Otherwise it gives the numbers of creates and deletes.
func (w *World) Summary() string {
	spins, worst := 0, oscillation.Finding{}
	for i := range w.Findings {
		if f := &w.Findings[i]; f.Oscillates() {
			spins++
			if f.Turns > worst.Turns {
				worst = *f
			}
		}
	}
	if spins > 0 {
		return fmt.Sprintf("%d spin, up to %d times, every %s", spins, worst.Turns, worst.Period.Round(time.Millisecond))
	}
	return fmt.Sprintf("converged: %d created, %d deleted", w.Detector.Seen.Creates, w.Detector.Seen.Deletes)
}

// Differences compares the terminator histories of the model and the real code. For each place (a service on a
// host) it describes the first create or delete in which they differ. Similar differences on one router are
// merged, and places that oscillate on both sides are ignored.
func Differences(model, code *World) (remarks []Remark) {
	kindAt := map[oscillation.Place]divergence{} // each place's difference without its times, to find similar ones
	for _, place := range placesOfEither(model, code) {
		first, differs := firstDivergence(model.changes[place], code.changes[place])
		if !differs {
			continue
		}
		if model.oscillates(place) && code.oscillates(place) {
			continue
		}
		kindAt[place] = first.kind()
		similar := func(earlier *Remark) bool { return kindAt[earlier.Place] == kindAt[place] }
		remarks = addOrMerge(remarks, similar, Remark{Place: place, Text: first.String()})
	}
	return remarks
}

// placesOfEither returns the places at which a terminator was created or deleted in either world, sorted by name.
func placesOfEither(model, code *World) []oscillation.Place {
	places := slices.Collect(maps.Keys(model.changes))
	for place := range code.changes {
		if _, both := model.changes[place]; !both {
			places = append(places, place)
		}
	}
	slices.SortFunc(places, func(a, b oscillation.Place) int { return cmp.Compare(a.String(), b.String()) })
	return places
}

func (w *World) oscillates(at oscillation.Place) bool {
	return slices.ContainsFunc(w.Findings, func(f oscillation.Finding) bool { return f.Names == at && f.Oscillates() })
}

// A divergence is the first change of a terminator that differs between model and code. One side may be the zero
// value.
type divergence struct{ model, code change }

// firstDivergence compares two histories of a terminator by the kind and author of each change, ignoring times,
// and returns the first difference.
func firstDivergence(model, code []change) (d divergence, found bool) {
	for i := range max(len(model), len(code)) {
		d = divergence{}
		if i < len(model) {
			d.model = model[i]
		}
		if i < len(code) {
			d.code = code[i]
		}
		if withoutTimes := d.kind(); withoutTimes.model != withoutTimes.code {
			return d, true
		}
	}
	return d, false
}

// kind strips p down to what was done and by whom, for comparison.
func (p divergence) kind() divergence {
	return divergence{change{kind: p.model.kind, author: p.model.author}, change{kind: p.code.kind, author: p.code.author}}
}

func (p divergence) String() string {
	switch {
	case p.model.kind == eventlog.Ignored:
		return fmt.Sprintf("%s in the code, and not in the model", &p.code)
	case p.code.kind == eventlog.Ignored:
		return fmt.Sprintf("%s in the model, and not in the code", &p.model)
	}
	return fmt.Sprintf("%s in the model, but %s in the code", &p.model, &p.code)
}

func (c *change) String() string {
	words := map[eventlog.Kind]string{eventlog.Created: "created", eventlog.Deleted: "deleted"}
	by := map[string]string{"router": "its router", "identity": "an operator"}[c.author]
	at := sim.Time(c.at.Sub(startTime) / time.Millisecond * 1000)
	text := fmt.Sprintf("%s at %s by %s", words[c.kind], display.Time(at), cmp.Or(by, "a controller"))
	if c.method != "" {
		text += " (" + c.method + ")"
	}
	return text
}
