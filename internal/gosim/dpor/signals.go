package dpor

// signalSites tells which channels are signals: unbuffered channels that are only ever closed, like those of package
// context. Their receivers commute.
//
// A search assumes that a channel is a signal until some run tries to send on one that was made by the same line. It
// must then start over. The assumption hides no send, because up to the first one it is true.
type signalSites struct {
	sentOn map[uint64]bool // the program counters of the calls of make whose channels are no signals
}

// learn returns the addresses of the run's signals: the unbuffered channels that are assumed to be only ever closed,
// because no run has sent on a channel that was made by the same line. It first notes the sends of this run, and
// reports whether one of them refutes that assumption for a line.
func (s *signalSites) learn(r *Run) (signals map[uint64]bool, refuted bool) {
	if s.sentOn == nil {
		s.sentOn = map[uint64]bool{}
	}
	madeAt := map[uint64]uint64{} // the program counter of each channel's make
	for i := range r.Steps {
		for _, a := range r.Steps[i].Accesses {
			if a.Op == MakesChannel {
				madeAt[a.Object] = a.PC
			}
			if !a.hasClass(Send) {
				continue
			}
			if site, ok := madeAt[a.Object]; ok && !s.sentOn[site] {
				s.sentOn[site], refuted = true, true
			}
		}
	}
	signals = map[uint64]bool{}
	for channel, site := range madeAt {
		signals[channel] = !s.sentOn[site]
	}
	return signals, refuted
}
