package router

import (
	"cmp"
	"maps"
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// The data model is one record on disk.
const (
	fileModel sim.File = 1
	slotModel uint64   = 1

	slotNoEndpoints uint64 = 2 // a record says that the endpoints file is empty
)

// savedModel is the body of the record.
type savedModel struct {
	services      []model.Wanted
	cache         []cachedID
	owner         sim.NodeID // whose identity wrote it; constant where no disk is cloned
	lacksTimeline bool       // written by a release whose model has no timeline; constant where all run one release
}

// cachedID is an entry of the registry's cache of terminator ids.
type cachedID struct {
	key  hosting.Key
	term model.TermID
}

// Canon implements sim.Canonical.
func (s *savedModel) Canon(c *sim.Canon) {
	list := model.DesiredList{Wanted: s.services}
	list.Canon(c)
	c.Int("cached", int64(len(s.cache)))
	for _, e := range s.cache {
		c.Ref("", model.ClassService, uint64(e.key.Service))
		c.Int("", int64(e.key.Index))
		c.Ref("", model.ClassTerm, uint64(e.term))
	}
}

// load reads the data model from disk after a start, and returns the terminator ids that were saved with it. From
// a disk that was cloned from another router it uses only the ids.
func (d *dataModel) load(disk *sim.Disk[model.Msg]) map[hosting.Key]model.TermID {
	if disk == nil || d.r.profile.pollsServices { // A release that polls for its services has no data model to save.
		return nil
	}
	record, ok := disk.Get(fileModel, slotModel)
	if !ok {
		return nil
	}
	saved, ok := record.Body.(*savedModel)
	sim.Assert(ok, "router %d: the record of the data model has no body", d.r.self)
	if saved.owner == d.r.cfg.Identity(d.r.self) { // otherwise the disk is a clone, and only the ids are used
		modelVersion, identityVersion := record.Index, record.Aux
		d.loaded = true
		d.index, d.savedIndex = modelVersion, modelVersion
		d.identityIndex = identityVersion
		d.services = slices.Clone(saved.services)
	}
	if saved.lacksTimeline && d.r.profile.subscribes {
		// A subscription names the history (OpenZiti's timeline) in which its index counts. A file of an older release has
		// none, so the controllers send the full model.
		d.index, d.savedIndex = 0, 0
	}
	if len(saved.cache) == 0 {
		return nil
	}
	cache := make(map[hosting.Key]model.TermID, len(saved.cache))
	for _, cached := range saved.cache {
		cache[cached.key] = cached.term
	}
	return cache
}

// scheduleSave arms the timer if the data model has changed since it was saved. Upstream looks every ModelSaveEvery.
func (d *dataModel) scheduleSave() {
	if d.saveScheduled || d.index == d.savedIndex {
		return
	}
	d.saveScheduled = true
	d.r.armAt(timerSave, tickAfter(d.r.bootTime, d.r.params.ModelSaveEvery, d.r.now))
}

// save writes the router's data model, its copy of the controllers' list of services, to disk together with the
// registry's cached terminator ids. It does so only if the model's version (d.index) has changed since the last save. A
// change of the ids alone does not cause a save.
func (d *dataModel) save() {
	d.saveScheduled = false
	if d.index == d.savedIndex {
		return
	}
	d.savedIndex = d.index
	ids := d.r.registry.IDCache()
	// A version number counts within one history of the cluster, which OpenZiti calls a timeline. The releases with
	// comparesIndex do not save its name, so after an upgrade load has to ask for the full model.
	body := &savedModel{
		services: slices.Clone(d.services), owner: d.r.cfg.Identity(d.r.self), lacksTimeline: d.r.profile.comparesIndex,
	}
	for _, key := range slices.SortedFunc(maps.Keys(ids), compareKeys) {
		body.cache = append(body.cache, cachedID{key, ids[key]})
	}
	d.r.out.Save(fileModel, slotModel, model.Msg{Kind: model.Record, Index: d.index, Aux: d.identityIndex, Body: body})
}

func compareKeys(a, b hosting.Key) int {
	return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Index, b.Index))
}
