package binds

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Bugs of earlier registries of SDKs, as switches in this one: what each changes is here, and where it is asked for.

// leakInflightCreates models B10 (until bfdb275fd). A terminator got its id with the reply to its create. So if
// its channel closed while the create was in flight, there was no id to remove, and when the reply came nobody
// checked the channel. The registry forgets such terminators, and their rows leak.
func (r *registry) leakInflightCreates(conn sim.ConnID) {
	for _, t := range slices.Clone(r.terms) {
		if t.Conn == conn && t.state == model.Establishing && t.requestInFlight && !t.createAnswered {
			r.env.Limiter().Failed(t.takeSlot())
			r.remove(t, model.WhyChannel)
		}
	}
}

// queueSecondRemove queues a second, redundant remove for the terminators in list that are marked removeTwice. It
// models bug B11 (until 30897e9df): when an SDK's channel closed, both the channel's handler and each terminator's
// own close sent a remove. Controllers of that time refused the second, because the row was gone; those of
// ziti-2.1.0 submit it.
func (r *registry) queueSecondRemove(list []*terminator) {
	var second []*terminator
	for _, t := range list {
		if t.removeTwice {
			t.removeTwice = false
			second = append(second, t)
		}
	}
	if len(second) > 0 {
		r.queueDelete(second)
	}
}

// splitOnClose models B16 (until 26c6263fa), a race between closing and creating. Closing cleared a terminator's
// id and sent the remove, but a create that was already queued went on and read the id only later. The model uses
// two objects: the returned copy is removed, and the create keeps t; see idForCreate. Without the race it returns
// t.
func (r *registry) splitOnClose(t *terminator) *terminator {
	if !r.has(bugCloseClearsID) || r.current(t.id) != t || !slices.Contains(r.establishSet, t) {
		return t
	}
	closed := *t
	r.put(&closed)
	t.idCleared, t.slot = true, 0
	return &closed
}

// idForCreate returns the id for a create. With B16 a terminator may have none. Then the controller made one up, and
// the router did not recognize it. Here the router makes it up and forgets it. Upstream the attempt went on for 15
// minutes and made a row each time; here it makes one.
func (r *registry) idForCreate(t *terminator) model.TermID {
	if !t.idCleared {
		return t.id
	}
	r.serial++
	return model.NewSDKTermID(r.env.Self(), r.env.Life(), r.serial)
}

// releaseOrphanSlot frees the slot of a create whose answer nobody will recognize (B16). The releases with this bug had
// no limiter.
func (r *registry) releaseOrphanSlot(t *terminator) {
	if t.idCleared {
		r.env.Limiter().Failed(t.takeSlot())
	}
}
