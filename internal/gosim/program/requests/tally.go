package requests

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/gosim/program/requests/hurl"
)

// A FaultKind is a class of faults, as the tally names it.
type FaultKind string

// The classes of faults.
const (
	Crash      FaultKind = "a crash"
	PowerLoss  FaultKind = "a power loss"
	Shutdown   FaultKind = "a shutdown"
	OtherFault FaultKind = "another fault"
)

// A Tally says what one or more runs have exercised.
type Tally struct {
	Statuses     map[string]map[string]int `json:"statuses,omitempty"` // the number of requests, by route and status
	Acknowledged int                       `json:"acknowledged"`       // writes
	ReadBack     int                       `json:"read_back"`          // those of them that a read has found
	After        map[FaultKind]int         `json:"read_back_after,omitempty"`
	Resent       int                       `json:"resent"`            // acknowledged writes that were sent more than once
	Claims       int                       `json:"claims"`            // that had one winner
	Updates      int                       `json:"updates,omitempty"` // acknowledged, and then read back
	Deletes      int                       `json:"deletes,omitempty"` // likewise
	// Unchecked names the checks that the behaviour of the service has turned off, or that lacked their fault.
	Unchecked []string `json:"unchecked,omitempty"`
}

func (t *Tally) count(route, status string, n int) {
	if t.Statuses == nil {
		t.Statuses = map[string]map[string]int{}
	}
	if t.Statuses[route] == nil {
		t.Statuses[route] = map[string]int{}
	}
	t.Statuses[route][status] += n
}

// Add adds another tally, which may be nil.
func (t *Tally) Add(other *Tally) {
	if other == nil {
		return
	}
	for route, statuses := range other.Statuses {
		for status, n := range statuses {
			t.count(route, status, n)
		}
	}
	if t.After == nil {
		t.After = map[FaultKind]int{}
	}
	for kind, n := range other.After {
		t.After[kind] += n
	}
	t.Acknowledged += other.Acknowledged
	t.ReadBack += other.ReadBack
	t.Resent += other.Resent
	t.Claims += other.Claims
	t.Updates += other.Updates
	t.Deletes += other.Deletes
	t.Unchecked = slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.Unchecked, other.Unchecked))))
}

// Tally returns what the run has exercised.
func (c *Checker) Tally() *Tally {
	t := &Tally{}
	t.Add(&c.tally)
	for _, w := range c.writes {
		if !w.acknowledged {
			continue
		}
		t.Acknowledged++
		if w.resent {
			t.Resent++
		}
		if w.lastRead > 0 || len(w.missedBy) > 0 {
			t.ReadBack++
		}
		survived := map[FaultKind]bool{}
		for _, f := range c.faults {
			if w.op.Return.At <= f.at && f.at < w.lastRead && !survived[f.kind] {
				survived[f.kind] = true
				t.After[f.kind]++
			}
		}
	}
	return t
}

// Lacks returns why the tally of the files says nothing about the service's data, and what to do about it, or "".
// needsFault says that a write counts only if it was read back after a fault.
func (t *Tally) Lacks(files []*hurl.File, needsFault bool) (why, remedy string) {
	has := func(role hurl.Role) bool {
		return slices.ContainsFunc(files, func(f *hurl.File) bool { return f.Has(role) })
	}
	switch name := files[0].Name; {
	case !has(hurl.Write) && t.Claims > 0:
	case !has(hurl.Write):
		return "no write was sent, so no data was checked",
			fmt.Sprintf(`Add requests with "# gyre: write NAME" and "# gyre: read NAME" to %s.`, name)
	case t.Acknowledged == 0:
		return "no write succeeded, so no data was checked", fmt.Sprintf("Correct the writes and the login in %s.", name)
	case t.ReadBack == 0 && t.failingRead(files) != "":
		return "no write was read back, since the service has failed at each " + t.failingRead(files),
			fmt.Sprintf("If the requests in %s are right, remove their TODOs, and that is a violation.", name)
	case t.ReadBack == 0:
		return "no write was read back, so no data was checked",
			fmt.Sprintf(`Add or correct a request with "# gyre: read NAME" or "# gyre: list NAME complete" in %s.`, name)
	case has(hurl.Update) && t.Updates == 0:
		return "no update was read back", fmt.Sprintf("Correct the updates in %s, or run more rounds.", name)
	case has(hurl.Delete) && t.Deletes == 0:
		return "no delete was read back", fmt.Sprintf("Correct the deletes in %s, or run more rounds.", name)
	case needsFault && len(t.After) == 0:
		return "no write was read back after a fault", "Run more seeds, or allow more faults."
	}
	return "", ""
}

// failingRead returns the route of a drafted read that has got server errors and no other response, or "".
func (t *Tally) failingRead(files []*hurl.File) string {
	for _, f := range files {
		for _, e := range f.Entries {
			statuses := slices.Sorted(maps.Keys(t.Statuses[e.Route()]))
			if e.Role == hurl.Read && e.IsDraft && len(statuses) > 0 && statuses[0][0] == '5' {
				return e.Route()
			}
		}
	}
	return ""
}

var parameter = regexp.MustCompile(`\{[^/]*\}|<[^/]*>|[:*][^/]*`)

// Lines describes the tally of the files for people.
func (t *Tally) Lines(files []*hurl.File) (lines []string) {
	var sent, unsent []string
	width, shapes := 0, map[string]bool{}
	add := func(route string) {
		shape := parameter.ReplaceAllString(route, "*")
		switch {
		case t.Statuses[route] != nil && !slices.Contains(sent, route):
			sent, width = append(sent, route), max(width, len(route))
		case !shapes[shape]:
			unsent = append(unsent, route)
		}
		shapes[shape] = true
	}
	for _, f := range files {
		for _, e := range f.Entries {
			add(e.Route())
		}
	}
	for _, f := range files {
		for _, route := range f.Routes {
			add(route)
		}
	}
	for _, route := range sent {
		line := fmt.Sprintf("%-*s", width, route)
		for _, status := range slices.Sorted(maps.Keys(t.Statuses[route])) {
			line += fmt.Sprintf("  %s: %d", status, t.Statuses[route][status])
		}
		lines = append(lines, line)
	}
	lines = append(lines, t.describeWrites())
	if t.Updates+t.Deletes > 0 {
		lines = append(lines, cli.Plural(t.Updates, "update")+" and "+cli.Plural(t.Deletes, "delete")+" read back")
	}
	refused := slices.DeleteFunc(sent, func(route string) bool { return !t.lacksLogin(files, route) })
	if len(refused) > 0 {
		lines = append(lines, "401 in every round, for want of a login or a token: "+strings.Join(refused, ", "))
	}
	if t.Resent > 0 {
		lines = append(lines, cli.Plural(t.Resent, "acknowledged write")+" sent more than once")
	}
	if t.Claims > 0 {
		lines = append(lines, cli.Plural(t.Claims, "contested claim")+" had one winner")
	}
	if len(unsent) > 0 {
		lines = append(lines, "not exercised: "+strings.Join(unsent, ", "))
	}
	return lines
}

// lacksLogin reports whether all responses for a route have been 401, although none of its entries asks for that.
func (t *Tally) lacksLogin(files []*hurl.File, route string) bool {
	statuses := maps.Clone(t.Statuses[route])
	maps.DeleteFunc(statuses, func(status string, _ int) bool { return status == client.Unknown || status[0] == '5' })
	asksForIt := func(e *hurl.Entry) bool { return e.Route() == route && e.Expects(http.StatusUnauthorized) }
	return len(statuses) == 1 && statuses["401"] > 0 &&
		!slices.ContainsFunc(files, func(f *hurl.File) bool { return slices.ContainsFunc(f.Entries, asksForIt) })
}

func (t *Tally) describeWrites() string {
	text := cli.Plural(t.Acknowledged, "write") + " acknowledged"
	switch t.ReadBack {
	case 0:
		return text + ", none read back"
	case t.Acknowledged:
		text += ", all read back"
	default:
		text += fmt.Sprintf(", %d read back", t.ReadBack)
	}
	var parts []string
	for _, kind := range []FaultKind{Crash, PowerLoss, Shutdown, OtherFault} {
		if t.After[kind] > 0 {
			parts = append(parts, fmt.Sprintf("%d after %s", t.After[kind], kind))
		}
	}
	if len(parts) == 0 {
		return text + ", none after a fault"
	}
	return text + ": " + strings.Join(parts, ", ")
}
