package export

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/report/recording"
	"gyre/sim"
)

// maxStatesSize limits what States writes, in bytes. Each state repeats all values, so the size is the product of the
// number of tracks and the number of their changes.
const maxStatesSize = 200_000_000

// States writes a run in the Informal Trace Format (ITF) of model checkers. It has a state for each time at which
// a terminator, a process, a link or the leader changed, with every host's view of them. It refuses a run whose states
// exceed maxStatesSize before it writes anything.
func States(w io.Writer, run *recording.Run) error {
	tracks := slices.DeleteFunc(slices.Clone(run.Tracks), func(t *recording.Track) bool {
		return t.Kind == recording.Belief || t.Kind == recording.Curve // they change all the time
	})
	states := changesByTime(tracks)
	if size := sizeOf(states, len(tracks)); size > maxStatesSize {
		return fmt.Errorf("itf: the %d states of this run would take %d MB, over the limit of %d "+
			"(gyre shrink shortens a failure, and ndjson has no limit)", len(states), size/1e6, int(maxStatesSize/1e6))
	}
	out, pairs, views := bufio.NewWriter(w), make([]string, len(tracks)), viewsOf(tracks)
	io.WriteString(out, `{"#meta":{"format":"ITF","source":"gyre"},"vars":["time_us","believed"],"states":[`)
	for i, changes := range states {
		for _, c := range changes {
			pairs[c.track] = c.pair
		}
		if i > 0 {
			io.WriteString(out, ",")
		}
		fmt.Fprintf(out, "\n"+`{"#meta":{"index":%d},"believed":{"#map":[`, i)
		writeViews(out, views, pairs)
		fmt.Fprintf(out, `]},"time_us":%d}`, int64(changes[0].at))
	}
	io.WriteString(out, "]}\n")
	return out.Flush()
}

// A change gives a track a new value.
type change struct {
	at    sim.Time
	track int
	pair  string // the name of the track and its value in JSON, or empty if it has no value
}

// changesByTime returns the changes of the tracks at each time at which there are any, in order.
func changesByTime(tracks []*recording.Track) (states [][]change) {
	var all []change
	for i, t := range tracks {
		name := quote(strings.TrimSpace(string(t.Kind) + " " + t.About))
		for _, c := range t.Changes {
			all = append(all, change{at: c.At, track: i})
			if c.Value != "" {
				all[len(all)-1].pair = "[" + name + "," + quote(c.Value) + "]"
			}
		}
	}
	slices.SortStableFunc(all, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	for start, end := 0, 0; start < len(all); start = end {
		for end < len(all) && all[end].at == all[start].at {
			end++
		}
		states = append(states, all[start:end])
	}
	return states
}

// sizeOf returns the number of bytes that the values of all states take.
func sizeOf(states [][]change, tracks int) (size int64) {
	lengths, ofState := make([]int64, tracks), int64(0)
	for _, changes := range states {
		for _, c := range changes {
			ofState += int64(len(c.pair)) - lengths[c.track]
			lengths[c.track] = int64(len(c.pair))
		}
		size += ofState
	}
	return size
}

// A view has the tracks of one host.
type view struct {
	host   string // in JSON
	tracks []int
}

// viewsOf returns the view to which each track belongs.
func viewsOf(tracks []*recording.Track) (views []*view) {
	byHost := map[string]*view{}
	for i, t := range tracks {
		v := cmp.Or(byHost[t.Host], &view{host: quote(cmp.Or(t.Host, "the cluster"))})
		v.tracks, byHost[t.Host], views = append(v.tracks, i), v, append(views, v)
	}
	return views
}

// writeViews writes the entries of a map from each host that has values to a map from their names to them. ITF writes
// a map as a list of pairs under the key "#map".
func writeViews(out io.Writer, views []*view, pairs []string) {
	var written []*view // in the order of their first values
	for first, v := range views {
		if pairs[first] == "" || slices.Contains(written, v) {
			continue
		}
		if written != nil {
			io.WriteString(out, ",")
		}
		written = append(written, v)
		io.WriteString(out, "["+v.host+`,{"#map":[`+pairs[first])
		for _, track := range v.tracks {
			if track > first && pairs[track] != "" {
				io.WriteString(out, ",")
				io.WriteString(out, pairs[track])
			}
		}
		io.WriteString(out, "]}]")
	}
}
