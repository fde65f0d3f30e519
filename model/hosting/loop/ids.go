package loop

import (
	"cmp"
	"math"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/internal/optional"
	"gyre/sim"
)

// pruneEvery is the period of pruneTerminatorIdCache.
const pruneEvery = 4 * sim.Hour

// Boot starts the registry with the terminator ids that were saved before the restart, unless the release always
// makes new ids. It schedules one pruning of the ids that stay unused. OpenZiti prunes periodically, but later
// runs find nothing, because closing a terminator removes its id from the cache.
func (r *registry) Boot(idCache map[core.Key]model.TermID) {
	r.bootTime = r.env.Now()
	if r.ids == newIDs {
		return
	}
	// If the optional fix that saves ids is on, record that it has had an effect, which it has only after a restart.
	if len(idCache) > 0 {
		r.applies(fixSaveIDs)
	}
	for _, key := range core.SortedKeys(idCache) {
		r.idCache[key] = idCache[key]
	}
	if len(r.idCache) > 0 {
		r.armClock(pruneClock, pruneEvery)
	}
}

// idFor returns the id for a new terminator: the cached id for key if there is one, else the router's stable id, else a
// fresh one, which it caches if the release has a cache.
func (r *registry) idFor(key core.Key) model.TermID {
	var stable model.TermID
	if namer, ok := r.env.(core.Namer); ok {
		stable = namer.StableID(key)
	}
	cached := r.idCache[r.cacheKey(key)]
	if id := cmp.Or(cached, stable); id != 0 && r.mayReuse(id) {
		return id
	}
	r.serial++
	id := model.NewTermID(r.env.Self(), r.env.Life(), r.serial)
	if stable != 0 {
		id = id.AsFallback()
	}
	if r.ids != newIDs {
		r.idCache[r.cacheKey(key)] = id
	}
	return id
}

// mayReuse reports whether a new terminator may have the id of an earlier one. With the fixes for S06 and S36 it may
// not if a delete of that id can still take effect.
func (r *registry) mayReuse(id model.TermID) bool {
	router, ok := r.env.(optional.DeleteTracker)
	i, found := r.find(id)
	return !ok || !router.MayYetBeDeleted(id, found && r.terms[i].state == model.Deleting)
}

// Adopt belongs to the fix for S36. It is told the id of a controller's row for key. If an earlier process may have
// created that row, the terminator takes its id, so that clients do not see it replaced.
func (r *registry) Adopt(key core.Key, id model.TermID) bool {
	t := r.hosted[key]
	if _, isKnown := r.find(id); isKnown || t == nil || !t.mayAdopt || !r.mayReuse(id) || !r.applies(fixComputeIDs) {
		return false
	}
	t.closed = true
	r.env.Limiter().Failed(t.takeSlot())
	r.Post(core.QueueRemove, t, model.WhyReplaced) // The id that it has had may have a row too.
	r.idCache[r.cacheKey(key)] = id
	r.Host(key)
	r.hosted[key].mayAdopt = false
	return true
}

// handleOtherID handles a create that has failed because the terminator has a row with another id. If that row is
// about to be deleted, the create is repeated without the condition.
func (r *registry) handleOtherID(t *term, id model.TermID) {
	if !r.Adopt(t.key, id) {
		t.mayAdopt = false
		r.Post(core.QueueEstablish, t, model.None)
	}
}

// IDCache implements Registry.
func (r *registry) IDCache() map[core.Key]model.TermID {
	if r.ids == idPerService || r.has(fixSaveIDs) {
		return r.idCache
	}
	return nil
}

// cacheKey returns the key under which the id of a terminator is cached. Normally that is key itself. Where one id
// is cached per service (bug B27), all terminators of a service get the same index.
func (r *registry) cacheKey(key core.Key) core.Key {
	if r.ids != idPerService {
		return key
	}
	key.Index = 0
	if r.blocksOnReconnect {
		// ziti-1.4.0: no terminator has this index, so a later release finds nothing in the saved cache, as in OpenZiti.
		key.Index = math.MaxUint16
	}
	return key
}

// prune removes the ids from the cache that no terminator has (pruneTerminatorIdCache).
func (r *registry) prune() {
	for _, key := range core.SortedKeys(r.idCache) {
		if _, found := r.find(r.idCache[key]); !found {
			delete(r.idCache, key)
		}
	}
}
