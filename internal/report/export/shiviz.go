package export

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/report/recording"
	"gyre/sim"
)

// ShiViz writes a run for ShiViz, which draws it as a space-time diagram. Each send and receive gets a vector
// clock, computed here from the order of events and messages. The first line is the regular expression with which
// ShiViz parses the rest.
func ShiViz(w io.Writer, run *recording.Run) error {
	clocks := make([][]int, len(run.Hosts)) // by host
	clockAtSend := map[int][]int{}          // by the event of each message in flight
	for i := range clocks {
		clocks[i] = make([]int, len(run.Hosts))
	}
	out, members := bufio.NewWriter(w), clockMembers(run)
	fmt.Fprintf(out, "%s\n\n", `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`)
	for _, m := range momentsOf(run) {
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
		io.WriteString(out, hostLabel(run, int(host))+" ")
		_, _ = out.Write(appendClock(out.AvailableBuffer(), members, clocks[host])) // Flush returns the error.
		fmt.Fprintf(out, "\n%s %s\n", m.at.Clock(), strings.ReplaceAll(text, "\n", " "))
	}
	return out.Flush()
}

// A moment is a point in a space-time diagram. A message has two, its send and its arrival. Any other event has one.
type moment struct {
	at        sim.Time
	event     int // the index in the run's events
	isArrival bool
}

// momentsOf returns the moments of all events of a run, in order of time.
func momentsOf(run *recording.Run) []moment {
	var moments []moment
	for i := range run.Events {
		e := &run.Events[i]
		moments = append(moments, moment{at: e.At, event: i})
		if e.Arrived() {
			moments = append(moments, moment{at: e.ArrivedAt, event: i, isArrival: true})
		}
	}
	slices.SortStableFunc(moments, func(a, b moment) int { return int(a.at - b.at) })
	return moments
}

// A clockMember is the entry of one host in the JSON object of a vector clock.
type clockMember struct {
	host int
	name string // in JSON
}

// clockMembers returns the members of a run's clocks in the order of their names.
func clockMembers(run *recording.Run) (members []clockMember) {
	for host := range run.Hosts {
		members = append(members, clockMember{host, quote(hostLabel(run, host))})
	}
	slices.SortFunc(members, func(a, b clockMember) int { return strings.Compare(a.name, b.name) })
	return members
}

// appendClock appends the nonzero entries of a vector clock, as ShiViz reads them.
func appendClock(b []byte, members []clockMember, clock []int) []byte {
	b, separator := append(b, '{'), ""
	for _, m := range members {
		if n := clock[m.host]; n > 0 {
			b = append(append(append(b, separator...), m.name...), ':')
			b, separator = strconv.AppendInt(b, int64(n), 10), ","
		}
	}
	return append(b, '}')
}

// quote returns a text as a JSON string.
func quote(text string) string {
	quoted, _ := json.Marshal(text) // A string cannot fail.
	return string(quoted)
}

// hostLabel returns the name of a host in one word.
func hostLabel(run *recording.Run, host int) string {
	if host == 0 {
		return "outside"
	}
	return strings.Join(strings.Fields(run.Hosts[host]), "_")
}
