package loop

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// pruneEvery is the period of pruneTerminatorIdCache.
const pruneEvery = 4 * sim.Hour

// Boot implements Registry. The first prune removes ids that nobody has used since the restart. OpenZiti prunes again
// and again, but finds nothing more, because a key leaves the cache when its terminator is closed. So one prune will
// do.
func (r *registry) Boot(idCache map[core.Key]model.TermID) {
	r.boot = r.env.Now()
	if r.ids == newIDs {
		return
	}
	for _, key := range core.SortedKeys(idCache) {
		r.cache[key] = idCache[key]
	}
	if len(r.cache) > 0 {
		r.armClock(pruneClock, pruneEvery)
	}
}

// idFor returns the id for a new terminator: the router's stable id for key if it has one, else the cached id,
// else a fresh one, which it caches if the release has a cache.
func (r *registry) idFor(key core.Key) model.TermID {
	if namer, ok := r.env.(core.Namer); ok && namer.StableID(key) != 0 {
		return namer.StableID(key)
	}
	if id, found := r.cache[r.cacheKey(key)]; found {
		return id
	}
	r.serial++
	id := model.NewTermID(r.env.Self(), r.env.Life(), r.serial)
	if r.ids != newIDs {
		r.cache[r.cacheKey(key)] = id
	}
	return id
}

// IDCache implements Registry.
func (r *registry) IDCache() map[core.Key]model.TermID {
	if r.ids == idPerService || r.env.Cured(6) {
		return r.cache
	}
	return nil
}

// cacheKey returns under which key the id of a terminator is cached. No terminator has the index that stands for a
// whole service in ziti-1.4.0, so a later release finds nothing in its cache, as upstream.
func (r *registry) cacheKey(key core.Key) core.Key {
	switch {
	case r.ids != idPerService:
	case r.sleeps:
		key.Index = 1<<16 - 1
	default: // ziti-2.1.0 with B27
		key.Index = 0
	}
	return key
}

// prune removes the ids from the cache that no terminator has (pruneTerminatorIdCache).
func (r *registry) prune() {
	for _, key := range core.SortedKeys(r.cache) {
		if _, found := r.find(r.cache[key]); !found {
			delete(r.cache, key)
		}
	}
}
