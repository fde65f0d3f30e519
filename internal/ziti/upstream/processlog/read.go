package processlog

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Logs are the process logs of a cluster.
type Logs struct {
	processes  []*process // in the order of their names
	begin, end time.Time  // of all lines

	lines int
	// sites has the places in OpenZiti's source that have logged, and whether their lines are read.
	sites map[string]bool
}

// A process is a router or a controller, over all its starts.
type process struct {
	name    string // the path of its files, without their extensions
	id      string // by which other processes know it, if it has logged its start
	program program
	entries []entry
}

// An entry is a line of a kind that is read.
type entry struct {
	record
	time        time.Time
	terminators []string
	byTunneler  bool
	router      string // the id of the router that the line names
}

// A Place is a line of a log.
type Place struct {
	File    string `json:"file"`
	Line    int    `json:"line"`
	Message string `json:"message"`
}

// Read reads the logs of routers and controllers in a file or a directory, and returns nil if there are none. Files
// whose paths differ only in their extensions, such as er1.log and er1.log.1.gz, belong to one process.
func Read(path string) (*Logs, error) {
	if eventlog.IsStream(path) {
		return nil, nil
	}
	found := eventlog.Open([]string{path}, nil)
	files := found.Passed
	for _, f := range found.Files {
		files = append(files, f.Name)
	}
	slices.Sort(files)
	l, byName := &Logs{sites: map[string]bool{}}, map[string]*process{}
	for _, file := range files {
		base, _, _ := strings.Cut(filepath.Base(file), ".")
		name := filepath.Join(filepath.Dir(file), base)
		p := cmp.Or(byName[name], &process{name: name})
		if err := l.readFile(file, p); err != nil {
			return nil, err
		}
		if p.program != anyProgram {
			byName[name] = p
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		l.processes = append(l.processes, byName[name])
	}
	if l.processes == nil {
		return nil, nil
	}
	return l, nil
}

// readFile adds the lines of a file to the log of p, unless none of them shows that a router or a controller wrote it.
func (l *Logs) readFile(file string, p *process) error {
	var begin, end time.Time
	lines, sites := 0, map[string]bool{}
	for line, err := range eventlog.Entries(file) {
		if err != nil && p.program == anyProgram {
			return nil // The reader of event logs reports a file that may be a log and cannot be read.
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		message := line.Message()
		k, isRead := kindOf(message)
		if isRead {
			if err := p.add(k, line, &Place{file, line.Number, message}); err != nil {
				return fmt.Errorf("%s:%d: %w", file, line.Number, err)
			}
		}
		lines++
		sites[siteOf(line, message)] = isRead
		begin, end = widen(begin, end, line.Time)
	}
	if p.program != anyProgram {
		l.lines += lines
		maps.Copy(l.sites, sites)
		l.begin, l.end = widen(l.begin, l.end, begin)
		l.begin, l.end = widen(l.begin, l.end, end)
	}
	return nil
}

// widen returns the period from begin to end, extended to t. A zero time is none.
func widen(begin, end, t time.Time) (_, _ time.Time) {
	if !t.IsZero() && (begin.IsZero() || t.Before(begin)) {
		begin = t
	}
	if t.After(end) {
		end = t
	}
	return begin, end
}

// variablePart matches a word of a message that is probably a name or a number.
var variablePart = regexp.MustCompile(`\S*\d\S*`)

// siteOf identifies the statement that has logged a line. Only the JSON format names it.
func siteOf(line *eventlog.Entry, message string) string {
	if site := line.Field("file"); site != "" {
		return site
	}
	return variablePart.ReplaceAllString(message, "")
}

// add adds a line of kind k to the log of the process.
func (p *process) add(k kind, line *eventlog.Entry, place *Place) error {
	info := &kinds[k]
	p.program = cmp.Or(p.program, info.by)
	id := p.id
	switch k {
	case controllerStarts:
		id = line.Field("nodeId")
	case routerStarts:
		id = line.Field("routerId")
	}
	p.id = cmp.Or(p.id, id)
	switch {
	case info.by != anyProgram && info.by != p.program, id != p.id:
		return fmt.Errorf("another process has written earlier lines: give each process a file of its own")
	case line.Time.IsZero() || eventlog.Undated(line.Time):
		return fmt.Errorf("the line has no date, so it has no place in the scenario")
	}
	e := entry{record: record{kind: k, line: place}, time: line.Time, router: cmp.Or(line.Field("routerId"), p.id)}
	if info.about == aTerminator {
		e.terminators, e.byTunneler = line.Terminators(), line.FromTunneler()
	}
	if info.read != nil {
		info.read(&e.record, line)
	}
	p.entries = append(p.entries, e)
	return nil
}

// counterparts returns the node of the scenario that stands for each process. It has the number at the end of the
// process's name. Processes without one get the remaining nodes, in the order of their names.
func (l *Logs) counterparts(scenario *plan.Plan) (map[*process]string, error) {
	free := map[program][]string{}
	for id, name := range scenario.Names().Nodes {
		switch node := sim.NodeID(id); {
		case id == 0 || scenario.IsSDK(node):
		case scenario.IsController(node):
			free[controller] = append(free[controller], name)
		default:
			free[router] = append(free[router], name)
		}
	}
	nodes := map[*process]string{}
	for _, needsNumber := range []bool{true, false} {
		for _, p := range l.processes {
			number := finalNumber(p.name)
			if needsNumber != (number != "") {
				continue
			}
			fits := func(node string) bool { return !needsNumber || finalNumber(node) == number }
			i := slices.IndexFunc(free[p.program], fits)
			if i < 0 {
				return nil, fmt.Errorf("the scenario has no node for the log %s", p.name)
			}
			nodes[p] = free[p.program][i]
			free[p.program] = slices.Delete(free[p.program], i, i+1)
		}
	}
	return nodes, nil
}

// finalNumber returns the digits at the end of a name, without leading zeros.
func finalNumber(name string) string {
	return strings.TrimLeft(name[len(strings.TrimRight(name, "0123456789")):], "0")
}

// sinceBegin returns the time in the scenario that stands for t.
func (l *Logs) sinceBegin(t time.Time) sim.Time { return sim.Time(t.Sub(l.begin).Microseconds()) }

// records returns the records of all processes in the order of time. It leaves out the lines that the model has
// nothing to compare with, and enters the reason in uses.
func (l *Logs) records(nodes map[*process]string, uses map[*Place]use) []record {
	controllers, created := map[string]string{}, map[string]bool{}
	var entries []entry
	for _, p := range l.processes {
		if p.program == controller {
			controllers[cmp.Or(p.id, filepath.Base(p.name))] = nodes[p]
		}
		for _, e := range p.entries {
			e.process, e.at = nodes[p], l.sinceBegin(e.time)
			entries = append(entries, e)
			for _, id := range e.terminators {
				created[id] = created[id] || e.byTunneler
			}
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.at, b.at) })

	var list []record
	isStopping, stoppedAt := map[string]bool{}, map[string]sim.Time{} // by name, and by id
	for _, e := range entries {
		e.peer = cmp.Or(controllers[e.peer], e.peer)
		stopped, hasStopped := stoppedAt[e.router]
		switch {
		case kinds[e.kind].verb == "":
			isStopping[e.process] = e.kind == stops
			if e.kind == stops {
				stoppedAt[e.router] = e.at
			}
			list = append(list, e.record)
		// A router that closes its channels one by one moves its subscription to those that are left.
		case isStopping[e.process], e.kind == subscribed && hasStopped && e.at.Sub(stopped) < delaySlack:
			uses[e.line] = stopping
		case kinds[e.kind].about != aTerminator:
			list = append(list, e.record)
		default:
			uses[e.line] = foreignTerminator // unless one of its terminators is compared
			for _, e.terminator = range e.terminators {
				if created[e.terminator] {
					list = append(list, e.record)
				}
			}
		}
	}
	return list
}
