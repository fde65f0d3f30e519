package export

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/report/recording"
	"gyre/sim"
)

// ShiViz writes a run for ShiViz, which draws it as a space-time diagram. Each send and receive gets a vector
// clock, computed here from the order of events and messages. The first line is the regular expression with which
// ShiViz parses the rest.
func ShiViz(w io.Writer, run *recording.Run) error {
	// A message has two moments, its send and its arrival. Any other event has one.
	type moment struct {
		at        sim.Time
		event     int
		isArrival bool
	}
	var moments []moment
	for i := range run.Events {
		moments = append(moments, moment{at: run.Events[i].At, event: i})
		if run.Events[i].Arrived() {
			moments = append(moments, moment{run.Events[i].ArrivedAt, i, true})
		}
	}
	slices.SortStableFunc(moments, func(a, b moment) int { return int(a.at - b.at) })

	clocks, clockAtSend := make([][]int, len(run.Hosts)), map[int][]int{}
	for i := range clocks {
		clocks[i] = make([]int, len(run.Hosts))
	}
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, "%s\n\n", `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`)
	for _, m := range moments {
		e := &run.Events[m.event]
		host, text := e.Node, e.Text
		if m.isArrival {
			host, text = e.To, "got "+e.Text
			// An arrival merges the sender's clock into that of the receiver.
			for i, n := range clockAtSend[m.event] {
				clocks[host][i] = max(clocks[host][i], n)
			}
			delete(clockAtSend, m.event)
		}
		clocks[host][host]++
		if e.Arrived() && !m.isArrival {
			clockAtSend[m.event] = slices.Clone(clocks[host])
		}
		clock := map[string]int{}
		for i, n := range clocks[host] {
			if n > 0 {
				clock[hostLabel(run, i)] = n
			}
		}
		clockJSON, err := json.Marshal(clock)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s %s\n%s %s\n", hostLabel(run, int(host)), clockJSON, m.at.Clock(),
			strings.ReplaceAll(text, "\n", " "))
	}
	return out.Flush()
}

// hostLabel returns the name of a host in one word.
func hostLabel(run *recording.Run, host int) string {
	if host == 0 {
		return "outside"
	}
	return strings.Join(strings.Fields(run.Hosts[host]), "_")
}

// States writes a run in the Informal Trace Format (ITF) of model checkers. It has a state for each time at which
// a terminator, a process, a link or the leader changed, with every host's view of them.
func States(w io.Writer, run *recording.Run) error {
	type object = map[string]any
	type list = []any
	var times []sim.Time
	tracks := slices.DeleteFunc(slices.Clone(run.Tracks), func(t *recording.Track) bool {
		return t.Kind == recording.Belief || t.Kind == recording.Curve // they change all the time
	})
	for _, t := range tracks {
		for _, c := range t.Changes {
			times = append(times, c.At)
		}
	}
	slices.Sort(times)
	out := bufio.NewWriter(w)
	fmt.Fprint(out, `{"#meta":{"format":"ITF","source":"gyre"},"vars":["time_us","believed"],"states":[`)
	for i, at := range slices.Compact(times) {
		// Collect each host's pairs of a name and a value at this time. ITF writes a map as a list of pairs.
		believed := map[string]list{}
		var hosts []string
		for _, t := range tracks {
			if value := t.Value(at); value != "" {
				host := t.Host
				if host == "" {
					host = "the cluster"
				}
				if believed[host] == nil {
					hosts = append(hosts, host)
				}
				believed[host] = append(believed[host], list{strings.TrimSpace(string(t.Kind) + " " + t.About), value})
			}
		}
		all := list{}
		for _, host := range hosts {
			all = append(all, list{host, object{"#map": believed[host]}})
		}
		state, err := json.Marshal(object{"#meta": object{"index": i}, "time_us": at, "believed": object{"#map": all}})
		if err != nil {
			return err
		}
		if i > 0 {
			fmt.Fprint(out, ",")
		}
		fmt.Fprintf(out, "\n%s", state)
	}
	fmt.Fprint(out, "]}\n")
	return out.Flush()
}
