package clusterrecording

import (
	"strconv"

	"gyre/internal/report/recording"
	"gyre/sim"
)

// rate counts the requests that reach the controllers in each second.
type rate struct {
	track  recording.Track
	second sim.Time // when the present one began
	n      int      // requests in it
}

func (r *rate) count(at sim.Time) {
	if begin := at - at%sim.Time(sim.Second); begin != r.second {
		r.end()
		r.second = begin
	}
	r.n++
}

// end notes how many requests the present second had. None follow until the next one comes.
func (r *rate) end() {
	if last := len(r.track.Changes) - 1; last >= 0 && r.track.Changes[last].At == r.second {
		r.track.Changes = r.track.Changes[:last]
	}
	r.track.Set(r.second, strconv.Itoa(r.n))
	r.track.Set(r.second.Add(sim.Second), "0")
	r.n = 0
}
