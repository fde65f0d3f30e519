package history

import (
	"cmp"
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// MaxEntries bounds the entries of a Log. Only a storm of requests has more.
const MaxEntries = 2_000_000

// A Log has everything that has happened, and not only the longest spans.
type Log struct {
	Lives    []Life
	Wanted   []PlaceSpan
	Outages  []Outage // only in the result of WholeLog
	Leaders  []Leadership
	Requests []Request

	unanswered map[requestKey][]int             // indexes of Requests, oldest first
	peers      map[sim.ConnID]sim.NodeID        // the controller of each connection that a controller has
	serviceOf  map[model.TermID]model.ServiceID // as last seen; a request to remove does not say
	demands    []demand                         // by service
	programs   map[uint16]sim.NodeID            // by the index of a listener
	indexesOf  map[sim.NodeID][]uint16          // the inverse of programs
	placesOf   map[uint16][]int32               // by the index of a listener
	isDown     map[sim.NodeID]bool              // by program
	serving    uint16                           // as in Routes
	rule       func(sim.NodeID, model.ServiceID) ledger.Rule
}

// A Life is the time for which a terminator had a row. It ends Never if the row still exists.
type Life struct {
	Span
	ledger.Place
	Term      model.TermID
	DeletedBy model.Origin
}

// A Leadership is the time for which one controller led the cluster.
type Leadership struct {
	Span
	Controller sim.NodeID
}

// KeepLog makes the record keep a Log. It must be called before the first event of the run. ids returns the id of a row
// that exists already, or 0. rule returns the present policy for a host and a service.
func (r *Record) KeepLog(ids func(term int32) model.TermID, rule func(sim.NodeID, model.ServiceID) ledger.Rule) {
	r.Log = &Log{
		unanswered: map[requestKey][]int{}, peers: map[sim.ConnID]sim.NodeID{},
		serviceOf: map[model.TermID]model.ServiceID{}, programs: map[uint16]sim.NodeID{},
		indexesOf: map[sim.NodeID][]uint16{}, placesOf: map[uint16][]int32{}, isDown: map[sim.NodeID]bool{}, rule: rule,
	}
	for i := range r.places {
		r.Log.addPlace(int32(i), r.places[i].Place)
		r.recount(&r.places[i])
	}
	r.sampleServices()
	for i, x := range r.rows {
		if id := ids(int32(i)); id != 0 {
			r.AddRow(int32(i), id, x.place, !x.unhosted.running)
		}
	}
}

func (l *Log) hasRoom() bool {
	return l != nil && len(l.Lives)+len(l.Wanted)+len(l.Outages)+len(l.Leaders)+len(l.Requests) < MaxEntries
}

func (l *Log) addPlace(i int32, p ledger.Place) {
	if l != nil {
		l.placesOf[p.Index] = append(l.placesOf[p.Index], i)
	}
}

func (l *Log) addWanted(s PlaceSpan) {
	if l.hasRoom() && s.Length() > 0 {
		l.Wanted = append(l.Wanted, s)
	}
}

func (l *Log) addOutage(o Outage) {
	if l.hasRoom() {
		l.Outages = append(l.Outages, o)
	}
}

func (l *Log) addLeader(ctl sim.NodeID, s Span) {
	if l.hasRoom() && ctl != 0 {
		l.Leaders = append(l.Leaders, Leadership{s, ctl})
	}
}

// SetLeader records that the cluster has another leader, or with 0 that it has none.
func (r *Record) SetLeader(ctl sim.NodeID) {
	r.Log.addLeader(r.leader, Span{r.leaderSince, r.now()})
	r.leader, r.leaderSince = ctl, r.now()
}

// WholeLog returns the log with the spans that have not ended yet, which end now there. It reports false if the run has
// more than MaxEntries.
func (r *Record) WholeLog() (*Log, bool) {
	l := *r.Log
	l.Wanted, l.Leaders = slices.Clone(l.Wanted), slices.Clone(l.Leaders)
	for i := range r.places {
		l.addWanted(PlaceSpan{r.places[i].timers[Wanted].until(r.now()), r.places[i].Place})
	}
	r.replayOutages(l.addOutage)
	l.addLeader(r.leader, Span{r.leaderSince, r.now()})
	slices.SortStableFunc(l.Wanted, func(a, b PlaceSpan) int { return cmp.Compare(a.From, b.From) })
	slices.SortStableFunc(l.Outages, func(a, b Outage) int { return cmp.Compare(a.From, b.From) })
	return &l, l.hasRoom()
}
