package router

import (
	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/internal/bykey"
	"gyre/sim"
)

// healthCheckEvery is the interval of health checks. In OpenZiti, the configuration of each service sets it.
const healthCheckEvery = 5 * sim.Second

// health is the state of the health check of one of the router's own terminators (ServiceState in
// tunnel/health/health.go). The model has it only once a check has set values, and runs only the checks that find an
// update to send. OpenZiti sends the updates of all services from one goroutine; here only those of one terminator wait
// for each other.
type health struct {
	key           hosting.Key
	next, current attr.Values // what the check wants, and what a controller has confirmed last
	isUpdating    bool        // a request is pending
	isDoubted     bool        // the row may not have the current values; only if the router repairsValues
}

func (h *health) isChanged() bool { return h.next != h.current || h.isDoubted }

// repairsValues reports whether the router repeats the values of a terminator whenever its row may have others.
func (r *Router) repairsValues() bool {
	return r.cfg.Release >= model.Reference || r.applies(fixReportRowValues)
}

// healthOf returns the health check of a terminator, or nil.
func (r *Router) healthOf(key hosting.Key) *health {
	return r.tunnel.healthByKey[key]
}

func (r *Router) ensureHealth(key hosting.Key) *health {
	h := r.healthOf(key)
	if h == nil {
		h = &health{key: key}
		if r.tunnel.healthByKey == nil {
			r.tunnel.healthByKey = map[hosting.Key]*health{}
		}
		r.tunnel.health, r.tunnel.healthByKey[key] = append(r.tunnel.health, h), h
	}
	return h
}

// applyHealthAction has the checks of a service set a cost or a precedence. It returns NotFound if the router does not
// host the service.
func (r *Router) applyHealthAction(service model.ServiceID, u attr.Update) model.Code {
	w, ok := findService(r.tunnel.hosted, service)
	if !ok {
		return model.NotFound
	}
	for i := range w.N {
		h := r.ensureHealth(hosting.Key{Service: service, Index: i})
		r.setNextValues(h, h.next.With(u))
		r.sendHealthUpdate(h)
	}
	return model.OK
}

// setNextValues changes what a check wants, and tells the checker.
func (r *Router) setNextValues(h *health, to attr.Values) {
	if h.next != to {
		h.next = to
		r.out.Note(model.Msg{Kind: model.NoteValues, Service: h.key.Service, N: h.key.Index, Body: to.Body()})
	}
}

// resetHealth ends the check of a terminator that is closed. The next one starts from the configured values, and takes
// the row to have those.
func (r *Router) resetHealth(key hosting.Key) {
	h := r.healthOf(key)
	if h == nil {
		return
	}
	r.setNextValues(h, attr.Values{})
	h.current = attr.Values{}
	if r.repairsValues() { // The row may outlast this terminator.
		r.doubt(h)
	}
}

// sendHealthUpdate sends the values of a check if they have changed (HandleActionResults). It does not wait for the
// terminator to be established. If it fails, the next check tries again.
func (r *Router) sendHealthUpdate(h *health) {
	if !h.isChanged() || h.isUpdating {
		return
	}
	id, isListed := r.hostedID(h.key)
	if !isListed && h.next == (attr.Values{}) {
		h.current, h.isDoubted = h.next, false // There is no terminator to update.
		return
	}
	ctrl := env{r}.ModelController()
	if r.cfg.Release < model.Ziti140Pre { // updateTerminator in fabric.go has preferred the leader since then
		ctrl = env{r}.AnyController()
	}
	request := model.Msg{
		Kind: model.UpdateRequest, Req: r.nextReq(), Term: id, Service: h.key.Service, N: h.key.Index, Router: r.self,
		Body: new(h.next.Only(attr.CostAndPrecedence)),
	}
	if id != 0 && (env{r}).Send(ctrl, request) == model.OK {
		h.isUpdating, h.isDoubted = true, false
	} else {
		r.scheduleHealthChecks()
	}
}

// hostedID returns the id under which the registry hosts a terminator, or 0. isListed is also true while the registry
// is deleting it.
func (r *Router) hostedID(key hosting.Key) (hosted model.TermID, isListed bool) {
	visit := func(id model.TermID, k hosting.Key, state model.State) {
		isListed = isListed || k == key
		if k == key && state != model.Deleting {
			hosted = max(hosted, id)
		}
	}
	if lister, ok := r.registry.(bykey.Lister); ok {
		lister.EntriesOf(key, visit)
	} else {
		r.registry.Entries(visit)
	}
	return hosted, isListed
}

// finishHealthUpdate takes the outcome of a request of sendHealthUpdate. After a failure, OpenZiti takes the row to be
// unchanged, so it sends nothing if the check returns to its earlier values (S78).
func (r *Router) finishHealthUpdate(request *model.Msg, succeeded bool) {
	h := r.ensureHealth(hosting.Key{Service: request.Service, Index: request.N})
	h.isUpdating = false
	if succeeded {
		h.current = attr.UpdateOf(request.Body).To
		r.sendHealthUpdate(h) // the result of a check that has waited meanwhile
		return
	}
	h.isDoubted = r.repairsValues()
	r.scheduleHealthChecks()
}

// scheduleHealthChecks has the next check run, unless it is scheduled.
func (r *Router) scheduleHealthChecks() {
	if !r.delayed.has(actionHealthChecks) {
		r.schedule(tickAfter(r.bootTime, healthCheckEvery, r.now).Sub(r.now), actionHealthChecks, noController)
	}
}

func (r *Router) runHealthChecks() {
	for _, h := range r.tunnel.health {
		r.sendHealthUpdate(h)
	}
}

// createValues returns the values with which the router creates its own terminator. Before 2349cc921 they are always
// the configured ones (establishTerminator in hosted.go), so that a new row undoes what a check has set (S75).
func (r *Router) createValues(key hosting.Key) attr.Values {
	h := r.healthOf(key)
	if h != nil && h.next != (attr.Values{}) && (r.cfg.Release >= model.Reference || r.applies(fixCreateKeepsHealth)) {
		return h.next
	}
	return attr.Values{}
}

// handleRowValues takes a controller's report of what a row has. It may be old, so it only ever causes an update.
func (r *Router) handleRowValues(m *model.Msg) {
	key, values := hosting.Key{Service: m.Service, Index: m.N}, attr.Of(m.Body)
	if m.N >= model.SDKIndex {
		r.edge.registry.RowHas(m.Term, values)
		return
	}
	if h := r.ensureHealth(key); h.next != values && r.repairsValues() {
		r.doubt(h)
	}
}

// doubtChangedValues repeats all values that checks have set, when a controller connects. A row may have been replaced
// meanwhile by one with the configured values, of which nobody reports.
func (r *Router) doubtChangedValues() {
	for _, h := range r.tunnel.health {
		if h.next != (attr.Values{}) && r.repairsValues() {
			r.doubt(h)
		}
	}
}

func (r *Router) doubt(h *health) {
	h.isDoubted = true
	r.scheduleHealthChecks()
}

func (h *health) canon(c *sim.Canon) {
	c.Ref("health", model.ClassService, uint64(h.key.Service))
	c.Int("n", int64(h.key.Index))
	h.next.Only(attr.AllFields).Canon(c)
	h.current.Only(attr.AllFields).Canon(c)
	c.Flag("doubted", h.isDoubted)
}
