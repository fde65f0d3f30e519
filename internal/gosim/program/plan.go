package program

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/harness"
	"gyre/sim"
)

// Plan is a scenario of real programs.
type Plan struct {
	Name   string
	Dir    string // of the scenario's file; programs are found from here
	Story  []string
	Files  string // a folder, from Dir on: each host begins with a copy of the folder in it that has the host's name
	Keep   string // a folder that gets the folders of the hosts in the end; empty if nobody needs them
	Groups []Group
	Roles  []Role
	Links  []Link
	Seed   sim.Seed
	Date   time.Time           // on the programs' clocks when the run begins
	Disk   string              // strict, or empty for the usual file system, see Disks
	Clock  string              // stands, or empty for one that goes on while programs run, see clock.go
	Steps  []harness.Directive // in order of time
	Settle sim.Duration
	Expect []Expectation
	Bin    string // has the programs of commands that name a folder, see Build

	checked   bool       // all programs were built to be played
	rehearsal *rehearsal // learns from the run; nil if nobody does
	sdk       bool       // programs have assertions of their own
	muted     string     // the name of one whose assertions are switched off
	states    bool       // the outcome says how many states each loss of power could leave
}

var dateUsual = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// Group is one or more hosts with the same command.
type Group struct {
	Names   []string
	Command string

	Client bool         // it may fail, and has no faults unless the plan names it
	Test   bool         // as a client, but the run ends with it, and it must not fail
	At     sim.Time     // when it starts
	Every  sim.Duration // time from one start to the next, or longer if it still runs; 0: it starts once
}

// Link says how long messages take between two hosts.
type Link struct {
	Pair            harness.Pair
	Latency, Jitter sim.Duration
}

// Cast returns the names of all hosts, and then those of the hosts on which commands run in the end.
func (p *Plan) Cast() harness.Cast {
	names := p.Hosts()
	for i, e := range p.Expect {
		if e.Kind == succeeds {
			names = append(names, fmt.Sprint("check", i+1))
		}
	}
	return names
}

// Hosts returns the names of the hosts that the plan may name.
func (p *Plan) Hosts() harness.Cast {
	var names harness.Cast
	for _, g := range p.Groups {
		names = append(names, g.Names...)
	}
	return names
}

// String prints the plan as a file has it.
func (p *Plan) String() string {
	var b strings.Builder
	for _, line := range p.Story {
		fmt.Fprintln(&b, strings.TrimSpace("# "+line))
	}
	if len(p.Story) > 0 {
		b.WriteByte('\n')
	}
	for _, g := range p.Groups {
		b.WriteString(g.String() + "\n")
	}
	if p.Files != "" {
		fmt.Fprintf(&b, "files %s\n", p.Files)
	}
	for _, r := range p.Roles {
		fmt.Fprintln(&b, r)
	}
	for _, l := range p.Links {
		fmt.Fprintf(&b, "link %s latency=%s", l.Pair, l.Latency)
		if l.Jitter > 0 {
			fmt.Fprintf(&b, " jitter=%s", l.Jitter)
		}
		b.WriteByte('\n')
	}
	if !p.Date.Equal(dateUsual) {
		fmt.Fprintf(&b, "date %s\n", p.Date.Format(time.DateOnly))
	}
	if p.Disk != "" {
		fmt.Fprintln(&b, "disk", p.Disk)
	}
	if p.Clock != "" {
		fmt.Fprintln(&b, "clock", p.Clock)
	}
	b.WriteString(p.Timeline())
	if len(p.Expect) > 0 {
		b.WriteByte('\n')
	}
	for _, e := range p.Expect {
		fmt.Fprintln(&b, e)
	}
	return b.String()
}

// Timeline prints the seed and what happens.
func (p *Plan) Timeline() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %s\n\n", p.Seed)
	for i := range p.Steps {
		d := &p.Steps[i]
		fmt.Fprintf(&b, "%-7s %s\n", d.At, row(d.Verb).Usage.Print(d))
	}
	fmt.Fprintf(&b, "settle %s\n", p.Settle)
	return b.String()
}

func (g Group) String() string {
	text := "host "
	switch {
	case g.Test:
		text = "test "
	case g.Client:
		text = "client "
	}
	text += harness.Join(g.Names)
	if g.At > 0 {
		text += " at " + g.At.String()
	}
	if g.Every > 0 {
		text += " every " + g.Every.String()
	}
	return text + " runs " + g.Command
}

// former reports whether the plan is a finding of an earlier release. It fails only where half-open connections, killed
// programs, disks and clients behave as they did then.
func (p *Plan) former() bool { return p.Clock == stands }

// Like reports whether two plans have the same hosts and expectations.
func (p *Plan) Like(other *Plan) bool {
	return slices.EqualFunc(p.Groups, other.Groups, func(a, b Group) bool { return a.String() == b.String() }) &&
		slices.Equal(p.Expect, other.Expect)
}

func (p *Plan) clone() *Plan {
	c := *p
	c.Groups, c.Links, c.Steps = slices.Clone(p.Groups), slices.Clone(p.Links), slices.Clone(p.Steps)
	for i := range c.Steps {
		c.Steps[i].Nodes, c.Steps[i].Pairs = slices.Clone(c.Steps[i].Nodes), slices.Clone(c.Steps[i].Pairs)
	}
	return &c
}

// rows returns the directives of a timeline: the faults of every subject, but for those that real programs cannot
// have, and what one does to a program.
func rows() []harness.Row[*world] {
	all := slices.DeleteFunc(harness.Faults[*world](), func(r harness.Row[*world]) bool {
		return r.Usage.Verb() == "overload" // their work takes no time
	})
	for i := range all {
		if all[i].Usage.Verb() == "crash" {
			all[i].Usage, all[i].Text = "TIME crash NODES [for=SPAN]", "Kills the programs, as kill -9 does."
		}
	}
	all = append(all, diskFaults()...)
	return append(all, harness.Wipe[*world]("NODES"),
		harness.Row[*world]{
			Usage: "TIME tell NODES WORD N",
			Text:  "Types a line with the word and the number for the programs, as at a terminal.",
			On: func(w *world, d *harness.Directive, t harness.Target) string {
				return w.tell(t.Host, fmt.Sprint(d.Word, " ", d.Count))
			},
		},
		harness.Row[*world]{
			Usage: "TIME stop NODES [for=SPAN]",
			Text:  "Asks the programs to end, with SIGTERM.",
			On: func(w *world, _ *harness.Directive, t harness.Target) string {
				if !w.Up(t.Host) {
					return "is down"
				}
				w.Command(t.Host, Message{Signal, "15"})
				return ""
			},
			Starts: true,
		},
		harness.Row[*world]{
			Usage: "TIME upgrade NODES WORD [down=SPAN]",
			Text:  "Kills the programs and starts this one instead, 1s later unless told, with the same arguments and disk.",
			On: func(w *world, d *harness.Directive, t harness.Target) string {
				w.hosts[t.Host-1].program = d.Word
				if w.Up(t.Host) {
					w.Crash(t.Host)
				}
				return ""
			},
			Starts: true,
		},
		harness.Row[*world]{
			Usage: "TIME start NODES",
			Text:  "Starts the programs that have ended.",
			On: func(w *world, _ *harness.Directive, t harness.Target) string {
				if w.Up(t.Host) {
					return "is up"
				}
				w.Start(t.Host)
				return ""
			},
		})
}

// row returns the row of a directive that exists.
func row(verb string) harness.Row[*world] {
	all := rows()
	return all[slices.IndexFunc(all, func(r harness.Row[*world]) bool { return r.Usage.Verb() == verb })]
}
