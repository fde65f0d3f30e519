package history

import (
	"cmp"
	"slices"

	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// MaxEntries bounds the entries of a Log. Only a storm of requests has more.
const MaxEntries = 2_000_000

// A Log has everything that has happened, and not only the longest spans.
type Log struct {
	Lives    []Life
	Wanted   []PlaceSpan
	Outages  []Outage
	Leaders  []Leadership
	Requests []Request

	unanswered map[requestKey][]int // indexes of Requests, oldest first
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
// that exists already, or 0.
func (r *Record) KeepLog(ids func(term int32) model.TermID) {
	r.Log = &Log{unanswered: map[requestKey][]int{}}
	for i, x := range r.rows {
		if id := ids(int32(i)); id != 0 {
			r.AddRow(int32(i), id, x.place, !x.unhosted.running)
		}
	}
}

func (l *Log) hasRoom() bool {
	return l != nil && len(l.Lives)+len(l.Wanted)+len(l.Outages)+len(l.Leaders)+len(l.Requests) < MaxEntries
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
	l.Wanted, l.Outages, l.Leaders = slices.Clone(l.Wanted), slices.Clone(l.Outages), slices.Clone(l.Leaders)
	for i := range r.places {
		l.addWanted(PlaceSpan{r.places[i].timers[Wanted].until(r.now()), r.places[i].Place})
	}
	for s, c := range r.eachClients {
		if present, ok := s.presentOutage(c, r.now()); ok {
			l.addOutage(present)
		}
	}
	l.addLeader(r.leader, Span{r.leaderSince, r.now()})
	slices.SortStableFunc(l.Wanted, func(a, b PlaceSpan) int { return cmp.Compare(a.From, b.From) })
	slices.SortStableFunc(l.Outages, func(a, b Outage) int { return cmp.Compare(a.From, b.From) })
	return &l, l.hasRoom()
}
