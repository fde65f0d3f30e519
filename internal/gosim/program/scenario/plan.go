// Package scenario parses and prints the scenarios of real programs and operators, and finds their programs.
//
// To add a fault of real programs, write a row in internal/gosim/program/scenario/directive.go, its action in
// internal/gosim/program/world/directive.go, and a row and an example in docs/program-scenarios.md. Searches inject
// it by default, which changes the faults of every seed, unless optInFault in scenario/fault.go lists it. A fault
// that is aimed at an event goes into aimedDirectives instead, with a plan in generate/aimed.go, which leaves the
// random faults of every seed as they are. go test ./cmd/gyre -update adds it to the recorded help.
package scenario

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/route"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/harness"
	"gyre/sim"
)

// Plan is a parsed scenario for real programs: its hosts, timeline of faults, and expectations.
type Plan struct {
	Name  string
	Dir   string // of the scenario's file; programs are found from here
	Story []string
	// directory, relative to Dir, with a subdirectory of initial files per host
	Files     string
	HostFiles []HostPaths // further initial files
	Schemas   []Schema
	// directory that receives the hosts' files after the run; empty to discard them
	Keep    string
	Groups  []Group
	Roles   []Role
	Links   []Link
	Seed    sim.Seed
	Date    time.Time           // on the programs' clocks when the run begins
	Disk    string              // "strict", or "ext4" or empty for the default file system
	Steps   []harness.Directive // in order of time
	Settle  sim.Duration
	Without []string // the hosts that are down while the others settle
	Omitted []string // the hosts that never start
	Rounds  int      // how often clients repeat a file of requests; 0 is until the time to settle is over
	Expect  []Expectation
	Bin     string // has the programs of commands that name a directory, see Build

	DiskModel, StopModel, ClientModel, Clock, Machine, Timers string // see revisedRules

	Traits       Traits
	Preparations []Preparation
	Assumptions  []string // how the scenario differs from the deployment, or may
	Interleaved  []string // the hosts that are busy, so that their handlers overlap

	KeepHistory bool // fill in Outcome.History

	FaultRules  []FaultRule // the faults that a search may inject; if there are no rules, the usual ones
	MayStayDown []Quorum    // of each list, a search may put up to that many hosts into Without

	MaxOutage  sim.Duration // the longest outage that a search may inject; 0 leaves that to the search
	MaxBackoff sim.Duration // see BackoffAfter

	shortPatience sim.Duration // see WithPatience

	Rules ClusterRules

	// Target is the cause that a saved finding records, or zero. A run continues past violations with other symptoms.
	Target   finding.Cause
	Accepted string // the reason for accepting a saved finding

	File          string // absolute path of the plan's own file
	Origin        string // absolute path of the scenario in which a saved finding was found, if its file names one
	originLine    string // that path as it is written
	fixedDir      bool   // Dir does not follow origin
	hasSeedLine   bool
	laterComments []string // the comments that are not in Story

	// These say how the plan is to be run.
	CollectAll       bool      // continue past all violations
	CountCrashStates bool      // report the number of crash states of each power loss
	Baseline         *Activity // collects event times from the run; nil except in a baseline run
	IsReferenceRun   bool      // runs with faults will be compared with this one
	UnfitDrafts      []string  // the places of the drafted requests that the dry run has shown not to fit
	DefersRevisits   bool      // see ReferenceForOldObjects
	StaysUnready     bool      // a search has seen that an operator leaves the samples unready, however long it waits
	SkipsProbe       bool      // another run of the search probes the operator, so this one may end if all is in order
	IsOfSweep        bool      // its fault is aimed at a request of an operator, and as simple as it can be
	IsDryRun         bool      // see DryRun
	EventBudget      uint64    // give up after so many events; 0 is the limit of the simulator

	// Replays has, by host, the Switches, Window and Trace for the first process of an interleaved host. If it
	// is not nil, the run fills in Outcome.Schedules.
	Replays map[string]overlay.RunConfig

	Programs Programs // set by CheckPrograms
}

// DefaultDate is the date of a scenario without a date line.
var DefaultDate = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// Group is one or more hosts with the same command.
type Group struct {
	Names   []string
	Command string

	Client bool         // it may fail, and has no faults unless the plan names it
	Test   bool         // as a client, but the run ends with it, and it must not fail
	At     sim.Time     // when it starts
	Every  sim.Duration // time from one start to the next, or longer if it still runs; 0: it starts once

	Requests *Requests // set if the hosts send a file of requests

	Cluster  *Cluster // set if the group is the control plane of Kubernetes
	Operator bool     // the hosts are replicas of a Kubernetes operator
	// Deployment is the one as whose pods the replicas run, as NAME or NAME/CONTAINER, or empty.
	Deployment string

	StandsFor []route.Target // the Services and pods of which the host is a fake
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
		if e.Kind == KindSucceeds {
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

// GroupOf returns the group of a host, or the zero group if the plan declares no such host.
func (p *Plan) GroupOf(host string) Group {
	for _, g := range p.Groups {
		if slices.Contains(g.Names, host) {
			return g
		}
	}
	return Group{}
}

// Omit adds hosts to those that never start. It ignores names that the plan does not declare.
func (p *Plan) Omit(hosts []string) {
	p.Omitted = slices.DeleteFunc(p.Hosts(), func(name string) bool {
		return !slices.Contains(hosts, name) && !slices.Contains(p.Omitted, name)
	})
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
	for _, preparation := range p.Preparations {
		fmt.Fprintln(&b, preparation)
	}
	b.WriteString(p.formatFiles())
	for _, text := range p.Assumptions {
		fmt.Fprintln(&b, "assume", text)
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
	if !p.Date.Equal(DefaultDate) {
		fmt.Fprintf(&b, "date %s\n", p.Date.Format(time.DateOnly))
	}
	if p.Disk != "" {
		fmt.Fprintln(&b, "disk", p.Disk)
	}
	b.WriteString(p.Traits.String())
	for _, r := range p.revisedRules() {
		if *r.field != "" {
			fmt.Fprintln(&b, r.verb, *r.field)
		}
	}
	b.WriteString(p.Rules.String())
	for _, r := range p.FaultRules {
		fmt.Fprintln(&b, r)
	}
	for _, q := range p.MayStayDown {
		fmt.Fprintln(&b, "down", q)
	}
	if p.MaxOutage > 0 {
		fmt.Fprintln(&b, "outages up to", p.MaxOutage)
	}
	if p.MaxBackoff > 0 {
		fmt.Fprintln(&b, "backoff up to", p.MaxBackoff)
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

// Timeline formats the omitted hosts, the seed, the timed directives and the settle line of the scenario.
func (p *Plan) Timeline() string {
	var b strings.Builder
	if len(p.Omitted) > 0 {
		fmt.Fprintln(&b, "omit", harness.Join(p.Omitted))
	}
	if len(p.Interleaved) > 0 {
		fmt.Fprintln(&b, "interleave", harness.Join(p.Interleaved))
	}
	if p.Rounds > 0 {
		fmt.Fprintln(&b, "rounds", p.Rounds)
	}
	fmt.Fprintf(&b, "seed %s\n\n", p.Seed)
	for i := range p.Steps {
		d := &p.Steps[i]
		fmt.Fprintf(&b, "%-7s %s\n", d.At, FormatDirective(d))
	}
	fmt.Fprintf(&b, "settle %s", p.Settle)
	if len(p.Without) > 0 {
		b.WriteString(" without=" + harness.Join(p.Without))
	}
	return b.String() + "\n"
}

// String formats the group as a line of a scenario.
func (g Group) String() string {
	verb, usualStart := "host", sim.Time(0)
	switch {
	case g.Cluster != nil:
		return g.Cluster.String()
	case g.Operator:
		verb, usualStart = "operator", operatorStart
	case g.StandsFor != nil:
		return g.fakeLine()
	case g.Test:
		verb = "test"
	case g.Client:
		verb = "client"
	}
	text := verb + " " + harness.Join(g.Names)
	if g.At != usualStart {
		text += " at " + g.At.String()
	}
	if g.Every > 0 && !g.Operator {
		text += " every " + g.Every.String()
	}
	if g.Deployment != "" {
		text += " as " + g.Deployment
	}
	if r := g.Requests; r != nil {
		return text + " sends " + r.File.Name + " to " + r.URL + strings.TrimSuffix(" with "+r.Variables, " with ")
	}
	return text + " runs " + g.Command
}

// IsFromEarlierRelease reports whether the plan is a finding saved by an earlier release. To reproduce, such a plan
// needs that release's behaviour of half-open connections, killed programs, disks and clients.
func (p *Plan) IsFromEarlierRelease() bool { return p.Clock == ClockStands }

// Like reports whether two plans have the same hosts and expectations.
func (p *Plan) Like(other *Plan) bool {
	return slices.EqualFunc(p.Groups, other.Groups, func(a, b Group) bool { return a.String() == b.String() }) &&
		slices.Equal(p.Expect, other.Expect)
}

// Clone returns a copy of the plan whose timeline can be changed.
func (p *Plan) Clone() *Plan {
	c := *p
	c.Groups, c.Links, c.Steps = slices.Clone(p.Groups), slices.Clone(p.Links), slices.Clone(p.Steps)
	c.Without, c.Omitted = slices.Clone(p.Without), slices.Clone(p.Omitted)
	for i := range c.Steps {
		c.Steps[i].Nodes, c.Steps[i].Pairs = slices.Clone(c.Steps[i].Nodes), slices.Clone(c.Steps[i].Pairs)
	}
	return &c
}

// CollectingAll returns a copy of the plan whose run continues past every violation, so that one cannot hide another.
func (p *Plan) CollectingAll() *Plan {
	c := p.Clone()
	c.CollectAll = true
	return c
}

// StrictDisk names the disk model in which only what POSIX guarantees for a sync survives a power loss.
const StrictDisk = "strict"

// Role is an alias for the host whose program last printed a matching line, such as the leader of a cluster. The
// role is vacant once that program has ended.
type Role struct {
	Name string
	Says *regexp.Regexp
}

func (r Role) String() string { return fmt.Sprintf("role %s says %s", r.Name, r.Says) }

// A Quorum is a number of hosts out of a list, as in "2 of n1..n3".
type Quorum struct {
	Size  int
	Hosts []string
}

func (q Quorum) String() string { return fmt.Sprintf("%d of %s", q.Size, harness.Join(q.Hosts)) }

// WithTarget returns a copy of the plan whose run continues past other violations until one has the symptom of cause.
// If cause is zero, it stops at the first.
func (p *Plan) WithTarget(cause finding.Cause) *Plan {
	c := p.Clone()
	c.Target, c.CollectAll = cause, false
	return c
}

// Path resolves a file name relative to the scenario's directory.
func (p *Plan) Path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(p.Dir, name)
}

// HasDirective reports whether the plan has a directive.
func (p *Plan) HasDirective(verb string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Verb == verb })
}

// hasDiskFault reports whether the run of the plan depends on the model of disks.
func (p *Plan) hasDiskFault() bool {
	return slices.ContainsFunc([]string{
		"unplug", "slow-disk", "full-disk", "read-only-disk", "failing-reads", "failing-writes", "failing-syncs",
	}, p.HasDirective)
}

// HasTest reports whether the plan has a test.
func (p *Plan) HasTest() bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool { return g.Test })
}

// isWorkload reports whether a directive is input that the scenario gives its programs. A search keeps that in every
// plan, and does not count it as a fault. A test program is different: its input is generated.
func (p *Plan) isWorkload(d harness.Directive) bool {
	return d.Verb == "tell" && !p.HasTest() || IsClusterWorkload(d.Verb)
}

// Workload returns the directives for which isWorkload is true.
func (p *Plan) Workload() []harness.Directive {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(d harness.Directive) bool { return !p.isWorkload(d) })
}

// FaultKinds returns the kinds of faults in the plan, sorted and without duplicates. They are the verbs of its steps,
// except those that end a fault or give the programs input, and stayDownKind if some hosts stay down at the end.
func (p *Plan) FaultKinds() (kinds []string) {
	for _, d := range p.Steps {
		if !endsFault(d.Verb) && !p.isWorkload(d) {
			kinds = append(kinds, KindOf(d.Verb))
		}
	}
	if len(p.Without) > 0 {
		kinds = append(kinds, stayDownKind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// End returns when the last directive is over, and the time to settle begins.
func (p *Plan) End() (end sim.Time) {
	for _, d := range p.Steps {
		length := d.For
		if UsageOf(d.Verb).Has("down=") {
			length = cmp.Or(d.Span, harness.RestartDown)
		}
		end = max(end, d.At.Add(length))
	}
	return end
}

// WithoutFaults returns a copy of the plan that has only the programs' input, and whose run is no shorter.
func (p *Plan) WithoutFaults() *Plan {
	c := p.Clone()
	c.Steps = slices.DeleteFunc(c.Steps, func(d harness.Directive) bool { return !IsInput(d.Verb) })
	c.Without, c.Settle = nil, p.TimeToSettle()+p.End().Sub(c.End())
	return c
}

// HasFaults reports whether the plan has a directive other than its workload.
func (p *Plan) HasFaults() bool { return len(p.FaultKinds()) > 0 }

// Allows reports whether the scenario's rules allow a directive. Without rules, all are allowed.
func (p *Plan) Allows(d harness.Directive) bool {
	return len(p.FaultRules) == 0 || !IsFault(d.Verb) || isOrdinaryOverlap(d) ||
		slices.ContainsFunc(p.FaultRules, func(r FaultRule) bool { return r.allows(d) })
}

// HasOnlyAllowedFaults reports whether all faults of the plan are allowed.
func (p *Plan) HasOnlyAllowedFaults() bool {
	return !p.exceedsMaxOutage() && !slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return !p.Allows(d) })
}

// mayLeaveDown reports whether a search on the scenario, or the scenario itself, could leave all these hosts down.
func (p *Plan) mayLeaveDown(hosts []string) bool {
	limit := len(p.Without)
	for _, q := range p.MayStayDown {
		limit += q.Size
	}
	return len(hosts) <= limit && !slices.ContainsFunc(hosts, func(name string) bool {
		listed := func(q Quorum) bool { return slices.Contains(q.Hosts, name) }
		return !slices.Contains(p.Without, name) && !slices.ContainsFunc(p.MayStayDown, listed)
	})
}

// Properties returns the name and description of each property that a run of the plan can violate.
func (p *Plan) Properties() [][2]string {
	all := [][2]string{{Failed, "No server crashes or exits with an error by itself."}}
	if p.HasCluster() {
		all = append(all, kube.Properties()...)
	}
	if p.HasRequests() {
		all = append(all, requests.Properties()...)
	}
	if p.HasTest() {
		all = append(all, [2]string{TestPasses, "The test program exits with 0 in time."})
	}
	for _, e := range p.Expect {
		for _, known := range Expectations() {
			usage, description := known[0], known[1]
			if verb, _, _ := strings.Cut(usage, " "); verb == e.Kind {
				all = append(all, [2]string{e.String(), description})
			}
		}
	}
	return all
}

// IsLiveness reports whether a property is that something good happens, as opposed to that nothing bad does.
func (p *Plan) IsLiveness(property string) bool {
	kinds := []string{KindSays, KindEach, KindSome, KindRests, KindSucceeds, KindProgress}
	isBuiltIn := property == TestPasses || property == requests.Recovers
	return isBuiltIn || slices.ContainsFunc(p.Expect, func(e Expectation) bool {
		return e.String() == property && slices.Contains(kinds, e.Kind)
	})
}
