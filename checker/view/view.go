package view

import (
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// View is the state of one cluster. Read it, but leave changes to its methods.
type View struct {
	Log       *ledger.Ledger
	Gossip    *Gossip // nil unless the run has ziti-gossip
	SDKs      ledger.Listeners
	Leader    Leader
	Routers   []Router
	Places    []Place
	Terms     []Term // in use are those with a row or an entry
	Lamps     []Lamp // by service
	Now       sim.Time
	Focus     sim.Time // see Lamp.OutagesInFocus
	Wrong     int64    // wrong places of connected routers
	Connected int      // routers that are up and have a channel
	Needed    uint64   // creates and deletes that the changes of policy asked for

	Clock   clock.Clock     // for the deadlines of the checker
	History *history.Record // for its measurements

	// Changed is called after a change of what a place has, of what is wanted of it, or of its router. It may be nil.
	Changed func(place int32)
	// ReachedLate is called if a fault of a follower turns out to reach more than Reached has said. It may be nil.
	ReachedLate func(scope.Scope)

	net          network
	scopes       scope.Cluster
	core         core
	formerDelay  formerDelay // of the core
	load         load
	slowestLink  sim.Duration // the latency and jitter of a link without faults, at most
	calls        calls
	applied      [maxControllers]uint64      // the last log index of each
	lastCurrent  [maxControllers]uint64      // that index when each last had no backlog, or began to apply the log again
	programRuled map[sim.NodeID]policyChange // the last of each program
	params       *model.Params
	serving      controllers // that clients ask now

	uses              map[sim.NodeID]*[maxControllers]use // by router or program
	disturbed         [maxControllers]sim.Time            // see DisturbedAt
	lastFollowerFault sim.Time                            // the last that has left the leader a majority

	byNode           []int32 // position in Routers plus one, by NodeID
	byPlace          map[ledger.Place]int32
	byTerm           map[model.TermID]int32
	lastDeleted      map[model.TermID]int32 // the place of each Place.lastDeleted
	sdkPlaces        [][]int32              // places of SDK terminators, by index less model.SDKIndex
	keys             map[uint16]uint32      // of programs, by the index of their listeners; nil until one has changed
	servicePlaces    map[model.ServiceID][]int32
	avoidableOutages int     // the number of routes that have one now
	freeTerms        []int32 // unused positions in Terms
}

// Router is the state of one router.
type Router struct {
	Node     sim.NodeID
	Up       bool
	paused   bool
	Wrong    int64 // wrong places, whether it is connected or not
	channels []channel
	places   []int32

	everKnown    controllers // that it has ever known, or could have learnt of
	known        controllers // and was not told to forget
	forgotten    controllers // that the operator has told it to forget
	bootedAt     sim.Time
	retired      controllers // known ones that have left the cluster since, which makes a router drop them
	routableFrom controllers // that can lead a call to it

	routableSince [maxControllers]sim.Time // by controller: when routableFrom has last changed
	wrongSince    sim.Time                 // when Wrong has last risen from 0
	subscription  subscription
	identity      sim.NodeID   // Node, unless it is the twin of another router
	Lost          sim.Time     // when it has last ceased to be Connected
	delay         sim.Duration // the most that faults add to a hop between it and the core
	formerDelay   formerDelay
}

type channel struct {
	peer  sim.NodeID
	epoch uint64
}

// Connected reports whether the router is up, does not hang, and has a control channel.
func (r *Router) Connected() bool { return r.Up && !r.paused && len(r.channels) > 0 }

// To reports whether the router has a control channel to a controller.
func (r *Router) To(ctl sim.NodeID) bool {
	return slices.ContainsFunc(r.channels, func(c channel) bool { return c.peer == ctl })
}

func (r *Router) setKnown(of controllers, known bool) {
	r.known.put(of, known)
	r.retired &^= of
	r.everKnown |= r.known
}

// mayDial reports whether the router has the address of the k-th controller, or knows a controller that can tell it.
func (r *Router) mayDial(k int) bool {
	return r.known.has(k) && (!r.retired.has(k) || r.known&^r.retired != 0)
}

// Place is a terminator that somebody may want: the n-th one of a service on a router.
type Place struct {
	ledger.Place
	Want    ledger.Want
	Wrong   bool
	GaveUp  bool // its router has given it up
	routes  placeRoutes
	Owner   int32   // position of its router in Routers
	Hosted  int32   // rows that the router hosts
	Rows    []int32 // positions in Terms
	Creates uint64
	Deletes uint64
	Newest  model.TermID // its newest terminator id

	lastDeleted model.TermID // of its rows
	wantedSince sim.Time     // when Want last changed
	wantedIndex uint64       // the end of the log at that time
	wrongFrom   sim.Time     // when it last became wrong
}

// right reports whether the place has as many rows as it should, each of them hosted.
func (p *Place) right() bool {
	switch rows := len(p.Rows); p.Want {
	case ledger.Wanted:
		return rows == 1 && p.Hosted == 1
	case ledger.Tolerated:
		return rows <= 1 && int(p.Hosted) == rows
	default:
		return rows == 0
	}
}

// Term is a terminator id that has a row, or an entry in a router's registry.
type Term struct {
	ID      model.TermID
	At      int32 // its position in Terms
	Row     bool
	Place   int32    // of the row, or -1
	Created uint64   // log index of the create
	Gone    sim.Time // when the row was deleted, if the entry outlived it

	Entry      bool        // some router's registry has it
	Live       bool        // and the router is establishing it or has established it
	Host       int32       // position of that router, or -1
	EntryPlace int32       // of the entry, or -1
	State      model.State // of the entry
	Since      sim.Time    // when the entry entered that state
	Deleting   uint64      // the newest step in which the router began to delete it

	// boundAt is when the entry appeared, or when a newer bind of its program last took it over.
	boundAt sim.Time
}

// New returns the view of a cluster before the run, with all processes down. The caller applies the entries of
// cfg.Genesis with Begin.
func New(cfg *model.Config) *View {
	v := &View{Log: ledger.New(), byPlace: map[ledger.Place]int32{}, byTerm: map[model.TermID]int32{},
		lastDeleted: map[model.TermID]int32{},
		SDKs:        ledger.Listeners{Hosts: cfg.SDKs}, net: newNetwork(cfg), Gossip: newGossip(cfg),
		scopes: scope.NewCluster(cfg), params: &cfg.Params, servicePlaces: map[model.ServiceID][]int32{}}
	v.uses = map[sim.NodeID]*[maxControllers]use{}
	v.History = history.New(history.Cluster{Now: &v.Now, Focus: &v.Focus, Controllers: v.net.ctls,
		LastEvent: func(i int32) sim.Time { return v.Clock.Phase(scope.OfPlace(v.Places[i].Place, &v.SDKs)).Since }})
	for _, node := range cfg.Routers {
		for int(node) >= len(v.byNode) {
			v.byNode = append(v.byNode, 0)
		}
		v.Routers = append(v.Routers, Router{Node: node, identity: cfg.Identity(node)})
		v.byNode[node] = int32(len(v.Routers)) // the index in Routers plus one, so that 0 means no router
		v.updateCutOff(&v.Routers[len(v.Routers)-1])
	}
	v.slowestLink = max(cfg.SlowestLink, cfg.Params.Latency+cfg.Params.Jitter)
	v.Clock.Restarting = v.endCalmPeriods
	return v
}

// Router returns the position of a router, or -1 for any other node.
func (v *View) Router(node sim.NodeID) int32 {
	if node < 0 || int(node) >= len(v.byNode) {
		return -1
	}
	return v.byNode[node] - 1
}

// Place returns the index in Places of a router's index-th terminator for a service. A new place (a router's slot for
// one terminator) is added, and what the policies want of it is computed.
func (v *View) Place(router int32, service model.ServiceID, index uint16) int32 {
	key := ledger.Place{Router: v.Routers[router].Node, Service: service, Index: index}
	if i, ok := v.byPlace[key]; ok {
		return i
	}
	i := int32(len(v.Places))
	v.Places = append(v.Places, Place{Place: key, Owner: router})
	v.byPlace[key] = i
	v.History.AddPlace(key)
	v.Routers[router].places = append(v.Routers[router].places, i)
	v.servicePlaces[service] = append(v.servicePlaces[service], i)
	// Indexes from SDKIndex on belong to programs with SDKs, whose places are also listed by program.
	if index >= model.SDKIndex {
		for int(index-model.SDKIndex) >= len(v.sdkPlaces) {
			v.sdkPlaces = append(v.sdkPlaces, nil)
		}
		v.sdkPlaces[index-model.SDKIndex] = append(v.sdkPlaces[index-model.SDKIndex], i)
	}
	v.updateWant(i)
	return i
}

// FindPlace returns the position of a place, without adding it.
func (v *View) FindPlace(p ledger.Place) (i int32, ok bool) {
	i, ok = v.byPlace[p]
	return i, ok
}

// PlaceOfRow returns the position of the place that has the row or the entry of an id, or whose last deleted row that
// was.
func (v *View) PlaceOfRow(id model.TermID) (i int32, ok bool) {
	if term := v.Term(id); term >= 0 && v.Terms[term].Row {
		return v.Terms[term].Place, true
	}
	if term := v.Term(id); term >= 0 && v.Terms[term].EntryPlace >= 0 { // It may never have had a row.
		return v.Terms[term].EntryPlace, true
	}
	i, ok = v.lastDeleted[id]
	return i, ok
}

// Term returns the position of a terminator id, or -1.
func (v *View) Term(id model.TermID) int32 {
	if i, ok := v.byTerm[id]; ok {
		return i
	}
	return -1
}

// newTerm adds a terminator id to Terms, reusing a free slot if there is one, and returns its index.
func (v *View) newTerm(id model.TermID) int32 {
	var i int32
	if n := len(v.freeTerms); n > 0 {
		i = v.freeTerms[n-1]
		v.freeTerms = v.freeTerms[:n-1]
	} else {
		i = int32(len(v.Terms))
		v.Terms = append(v.Terms, Term{})
	}
	const none = -1 // No router has the terminator yet, and it has no database row.
	v.Terms[i] = Term{ID: id, At: i, Host: none, Place: none, EntryPlace: none}
	v.byTerm[id] = i
	return i
}

// freeIfUnused frees the position of a term that has neither a row nor an entry.
func (v *View) freeIfUnused(i int32) {
	if t := &v.Terms[i]; !t.Row && !t.Entry {
		delete(v.byTerm, t.ID)
		v.freeTerms = append(v.freeTerms, i)
	}
}

// Hosts reports whether the router of a row hosts it.
func (v *View) Hosts(t *Term) bool { return t.Row && t.Live && t.Host == v.Places[t.Place].Owner }

// placeChanged updates reachability and the history, and calls Changed after a change of place i or of its router.
func (v *View) placeChanged(i int32) {
	v.updateReachability(i)
	p := &v.Places[i]
	v.History.SetPlace(i, history.PlaceState{
		Want: p.Want, Rows: len(p.Rows), Hosted: int(p.Hosted), Reached: uint16(p.routes.reachable),
	})
	if v.Changed != nil {
		v.Changed(i)
	}
}

// updateWrong must be called after a change of place i (a router's slot for one terminator). It announces the change,
// decides anew whether the place is wrong, that is, not in the desired state, and updates the counts of wrong places
// for the router and for the cluster. The latter counts only connected routers.
func (v *View) updateWrong(i int32) {
	v.placeChanged(i) // updates reachability and calls v.Changed
	p := &v.Places[i]
	// A missing terminator is excused while the program that would have to ask for it is paused or cut off.
	wrong := !p.right() && !v.Stalled(p)
	if wrong == p.Wrong {
		return
	}
	p.Wrong = wrong
	delta := int64(1)
	if wrong {
		p.wrongFrom = v.Now
	} else {
		delta = -1
	}
	r := &v.Routers[p.Owner]
	if r.Wrong == 0 {
		r.wrongSince = v.Now
	}
	r.Wrong += delta
	if r.Connected() {
		v.addWrong(delta)
	}
}

// updateWant recomputes what the policies and listeners want of place i (a router's slot for one terminator), and
// reports whether that changed. If the change requires a create or a delete, it is counted in Needed.
func (v *View) updateWant(i int32) (changed bool) {
	p := &v.Places[i]
	want := v.Log.Want(p.Place, &v.SDKs)
	if want == p.Want {
		return false
	}
	needsCreate, needsDelete := want == ledger.Wanted && len(p.Rows) == 0, want == ledger.Unwanted && len(p.Rows) > 0
	if needsCreate || needsDelete {
		v.Needed++
	}
	v.countCalmPeriod(p)
	p.Want, p.wantedSince, p.wantedIndex = want, v.Now, v.Log.Index()
	v.updateWrong(i)
	return true
}

// updateListenerWants updates what is wanted of the terminators of an SDK host.
func (v *View) updateListenerWants(host sim.NodeID) {
	v.eachPlaceOf(host, func(place int32) { v.updateWant(place) })
}

// eachPlaceOf visits the places of an SDK host.
func (v *View) eachPlaceOf(host sim.NodeID, visit func(place int32)) {
	for _, i := range v.SDKs.Of(host) {
		if i >= len(v.sdkPlaces) {
			break
		}
		for _, place := range v.sdkPlaces[i] {
			visit(place)
		}
	}
}

// Lacking counts the creates and deletes that the policies still call for: one for each wanted terminator without a
// database row, and one for each unwanted row.
func (v *View) Lacking() uint64 {
	n := uint64(0)
	for i := range v.Places {
		switch p := &v.Places[i]; {
		case p.Want == ledger.Wanted && len(p.Rows) == 0:
			n++
		case p.Want == ledger.Unwanted:
			n += uint64(len(p.Rows))
		}
	}
	return n
}
