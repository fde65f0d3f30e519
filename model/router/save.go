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

// The list of members is one record of another file.
const (
	fileEndpoints sim.File = 3
	slotMembers   uint64   = 1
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

// load restores the data model, the router's list of services to host, from disk after a start. It returns the
// terminator ids that were saved with it. From a disk that was cloned from another router it uses only the ids.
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
	ownDisk := saved.owner == d.r.cfg.Identity(d.r.self)
	if ownDisk {
		modelVersion, identityVersion := record.Index, record.Aux
		d.loaded, d.stale = true, record.Code == model.Stale
		d.index, d.savedIndex = modelVersion, modelVersion
		d.identityIndex = identityVersion
		d.services = slices.Clone(saved.services)
	}
	// To subscribe to changes only, a router must say which history of the cluster (timeline) its version belongs to. An
	// older release did not save that. So after an upgrade the router starts from version 0, and gets the full model.
	if saved.lacksTimeline && d.r.profile.subscribes {
		d.index, d.savedIndex = 0, 0
	}
	if !ownDisk && d.r.reusesIDs() { // The fix for S06 does not take the ids of another router.
		return nil
	}
	return saved.terminatorIDs()
}

// terminatorIDs returns the saved ids of terminators by their keys, or nil if there are none.
func (s *savedModel) terminatorIDs() map[hosting.Key]model.TermID {
	if len(s.cache) == 0 {
		return nil
	}
	ids := make(map[hosting.Key]model.TermID, len(s.cache))
	for _, cached := range s.cache {
		ids[cached.key] = cached.term
	}
	return ids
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
	router := d.r
	body := &savedModel{
		services:      slices.Clone(d.services),
		cache:         sortedIDs(router.registry.IDCache()),
		owner:         router.cfg.Identity(router.self),
		lacksTimeline: router.profile.omitsTimeline(),
	}
	record := model.Msg{Kind: model.Record, Index: d.index, Aux: d.identityIndex, Code: d.code(), Body: body}
	router.out.Save(fileModel, slotModel, record)
}

// sortedIDs lists the entries of ids in the order of their keys, so that equal caches give equal records.
func sortedIDs(ids map[hosting.Key]model.TermID) (sorted []cachedID) {
	for _, key := range slices.SortedFunc(maps.Keys(ids), compareKeys) {
		sorted = append(sorted, cachedID{key, ids[key]})
	}
	return sorted
}

func compareKeys(a, b hosting.Key) int {
	return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Index, b.Index))
}
