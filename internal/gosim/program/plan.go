package program

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/harness"
	"gyre/internal/finding"
	"gyre/sim"
)

// Plan is a parsed scenario for real programs: its hosts, timeline of faults, and expectations.
type Plan struct {
	Name  string
	Dir   string // of the scenario's file; programs are found from here
	Story []string
	// directory, relative to Dir, with a subdirectory of initial files per host
	Files string
	// directory that receives the hosts' files after the run; empty to discard them
	Keep   string
	Groups []Group
	Roles  []Role
	Links  []Link
	Seed   sim.Seed
	Date   time.Time // on the programs' clocks when the run begins
	Disk   string    // "strict", or "ext4" or empty for the default file system
	// "stands", or "moves" or empty if time passes while programs run; see clock.go
	Clock   string
	Steps   []harness.Directive // in order of time
	Settle  sim.Duration
	Without []string // the hosts that are down while the others settle
	Expect  []Expectation
	Bin     string // has the programs of commands that name a directory, see Build

	KeepHistory bool // fill in Outcome.History

	FaultRules  []FaultRule // the faults that a search may inject; if there are no rules, the usual ones
	MayStayDown []Quorum    // of each list, a search may put up to that many hosts into Without

	// Target is the cause that a saved finding records, or zero. A run continues past violations with other symptoms.
	Target   finding.Cause
	Accepted string // the reason for accepting a saved finding

	file          string // absolute path of the plan's own file
	origin        string // absolute path of the scenario in which a saved finding was found, if its file names one
	originLine    string // that path as it is written
	fixedDir      bool   // Dir does not follow origin
	hasSeedLine   bool
	laterComments []string // the comments that are not in Story

	collectAll       bool            // a run continues past all violations
	isReferenceRun   bool            // runs with faults will be compared with this one; see clusterReference
	checked          bool            // checkPrograms has succeeded
	programsVersion  string          // what describePrograms returned then
	baseline         *baselineEvents // collects event times from the run; nil except in a baseline run
	hasSDK           bool            // some program links the Antithesis SDK
	disabledAsserts  []string        // a warning for each program whose assertions are compiled out
	countCrashStates bool            // report the number of crash states of each power loss
}

var defaultDate = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// Group is one or more hosts with the same command.
type Group struct {
	Names   []string
	Command string

	Client bool         // it may fail, and has no faults unless the plan names it
	Test   bool         // as a client, but the run ends with it, and it must not fail
	At     sim.Time     // when it starts
	Every  sim.Duration // time from one start to the next, or longer if it still runs; 0: it starts once

	cluster  *clusterSpec // set if the group is the control plane of Kubernetes
	operator bool         // the hosts are replicas of a Kubernetes operator
}

// Link says how long messages take between two hosts.
type Link struct {
	Pair            harness.Pair
	Latency, Jitter sim.Duration
}

// Cast returns the names of all hosts, followed by those of the hosts that run "expect succeeds" commands.
func (p *Plan) Cast() harness.Cast {
	names := p.Hosts()
	for i, e := range p.Expect {
		if e.Kind == kindSucceeds {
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

// String formats the plan as a scenario file, which Parse reads back.
func (p *Plan) String() string {
	var b strings.Builder
	for _, line := range p.Story { // the leading comments
		fmt.Fprintln(&b, strings.TrimSpace("# "+line))
	}
	if len(p.Story) > 0 {
		b.WriteByte('\n')
	}
	if p.originLine != "" {
		fmt.Fprintln(&b, "scenario", p.originLine)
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
	if !p.Date.Equal(defaultDate) {
		fmt.Fprintf(&b, "date %s\n", p.Date.Format(time.DateOnly))
	}
	if p.Disk != "" {
		fmt.Fprintln(&b, "disk", p.Disk)
	}
	if p.Clock != "" {
		fmt.Fprintln(&b, "clock", p.Clock)
	}
	for _, r := range p.FaultRules {
		fmt.Fprintln(&b, r)
	}
	for _, q := range p.MayStayDown {
		fmt.Fprintln(&b, "down", q)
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

// Timeline formats the seed, the timed directives and the settle line of the scenario.
func (p *Plan) Timeline() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %s\n\n", p.Seed)
	for i := range p.Steps {
		d := &p.Steps[i]
		fmt.Fprintf(&b, "%-7s %s\n", d.At, formatDirective(d))
	}
	fmt.Fprintf(&b, "settle %s", p.Settle)
	if len(p.Without) > 0 {
		b.WriteString(" without=" + harness.Join(p.Without))
	}
	return b.String() + "\n"
}

// String formats the group as a host, client or test line of a scenario.
func (g Group) String() string {
	text := "host "
	switch {
	case g.cluster != nil:
		return g.cluster.String()
	case g.operator:
		return g.operatorLine()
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

// isFromEarlierRelease reports whether the plan is a finding saved by an earlier release. To reproduce, such a plan
// needs that release's behaviour of half-open connections, killed programs, disks and clients.
func (p *Plan) isFromEarlierRelease() bool { return p.Clock == clockStands }

// Like reports whether two plans have the same hosts and expectations.
func (p *Plan) Like(other *Plan) bool {
	return slices.EqualFunc(p.Groups, other.Groups, func(a, b Group) bool { return a.String() == b.String() }) &&
		slices.Equal(p.Expect, other.Expect)
}

func (p *Plan) clone() *Plan {
	c := *p
	c.Groups, c.Links, c.Steps = slices.Clone(p.Groups), slices.Clone(p.Links), slices.Clone(p.Steps)
	c.Without = slices.Clone(p.Without)
	for i := range c.Steps {
		c.Steps[i].Nodes, c.Steps[i].Pairs = slices.Clone(c.Steps[i].Nodes), slices.Clone(c.Steps[i].Pairs)
	}
	return &c
}

// directiveTable defines all timed directives for real programs: the generic host and link faults except overload,
// the disk faults, and the directives that control a process (tell, stop, upgrade, start). Generated plans depend
// on the order.
//
// On, if a row has it, applies the directive to one host or link, and returns why that has no effect, or "" if it has
// one. Starts means that the host is started again when the directive's time is over.
func directiveTable() []harness.Row[*world] {
	all := slices.DeleteFunc(harness.Faults[*world](), func(r harness.Row[*world]) bool {
		return r.Usage.Verb() == "overload" // the work of real programs takes no virtual time
	})
	for i := range all {
		if all[i].Usage.Verb() == "crash" {
			// Replace the generic syntax and help text by those for real programs.
			all[i].Usage, all[i].Text = "TIME crash NODES [for=SPAN]", "Kills the programs, as kill -9 does."
		}
	}
	all = append(all, diskFaults()...)
	return append(all, harness.Wipe[*world]("NODES"),
		harness.Row[*world]{
			Usage: "TIME tell NODES WORD N",
			Text:  "Writes a line to the programs' standard input: the word and the number, or JSON in their place.",
			On: func(w *world, d *harness.Directive, t harness.Target) string {
				return w.writeStdin(t.Host, toldLine(d))
			},
		},
		harness.Row[*world]{
			Usage: "TIME stop NODES [for=SPAN]",
			Text:  "Sends SIGTERM to the programs.",
			On: func(w *world, _ *harness.Directive, t harness.Target) string {
				if !w.Up(t.Host) {
					return "is down"
				}
				const sigTerm = "15"
				w.Command(t.Host, Message{Signal, sigTerm})
				return ""
			},
			Starts: true,
		},
		harness.Row[*world]{
			Usage: "TIME upgrade NODES WORD [down=SPAN]",
			Text:  "Kills the programs and starts this one with the same arguments and disk, by default 1s later.",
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
			Text:  "Restarts programs that have exited.",
			On: func(w *world, _ *harness.Directive, t harness.Target) string {
				if w.Up(t.Host) {
					return "is up"
				}
				w.Start(t.Host)
				return ""
			},
		})
}

// directiveFor returns the table entry for verb, which must exist.
func directiveFor(verb string) harness.Row[*world] {
	all := allDirectives()
	return all[slices.IndexFunc(all, func(r harness.Row[*world]) bool { return r.Usage.Verb() == verb })]
}

// collectingAll returns a copy of the plan whose run continues past every violation, so that one cannot hide another.
func (p *Plan) collectingAll() *Plan {
	c := p.clone()
	c.collectAll = true
	return c
}
