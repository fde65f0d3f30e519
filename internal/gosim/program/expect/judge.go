// Package expect judges a run of real programs by what they print and how they exit.
package expect

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// Kernel is what a judge needs of a simulation.
type Kernel interface {
	Now() sim.Time
	Events() uint64
	Up(id sim.NodeID) bool
}

// timeline is a harness.Timeline of any world.
type timeline interface {
	Add(at sim.Time, do func())
	Direct(d *harness.Directive) sim.Time
	Advance(end sim.Time, proceed func() bool) (bool, error)
}

// A Judge checks one run of a plan. It is told what the programs print and how they end.
type Judge struct {
	Outcome Outcome // so far; the caller adds what only it knows, such as the digest

	plan     *scenario.Plan
	kernel   Kernel
	timeline timeline
	hosts    []*Host // by NodeID - 1

	faultsEnd           sim.Time // when the last fault ended; sim.Never until then
	runningTests        int      // test programs that have not exited
	stopped             bool     // a violation has ended the run
	firstViolationEvent uint64   // the number of events before the first violation
	powerLosses         []powerLoss

	patterns   map[scenario.Expectation]*regexp.Regexp
	satisfied  map[scenario.Expectation]bool
	claims     map[scenario.Expectation]map[string]claim    // for "expect agree", by subject
	lastMatch  map[scenario.Expectation]map[string]sim.Time // when each host last printed a matching line
	quiescence map[scenario.Expectation]*quiescenceCheck
	health     health
	history    history.History
	clients    int                 // of the history
	senders    []*requests.Checker // one for each file of requests

	countsAnswers bool         // see Plan.CountsAnswers
	writeOutage   *writeOutage // nil if no write awaits an acknowledgement

	excusedRefusals []requests.Mismatch // see CompareRefusals
}

// New returns the judge of a run that has not begun.
func New(p *scenario.Plan, k Kernel) *Judge {
	j := &Judge{
		Outcome: Outcome{Ready: sim.Never}, plan: p, kernel: k, faultsEnd: sim.Never, countsAnswers: p.CountsAnswers(),
		patterns: map[scenario.Expectation]*regexp.Regexp{}, satisfied: map[scenario.Expectation]bool{},
		claims: map[scenario.Expectation]map[string]claim{}, lastMatch: map[scenario.Expectation]map[string]sim.Time{},
		quiescence: map[scenario.Expectation]*quiescenceCheck{},
	}
	for _, file := range p.RequestFiles() {
		c := requests.NewChecker(file)
		c.AllowsStaleReads, c.ReadsAtHome = p.AllowsStaleReads(file), p.ReadsAtHome(file)
		j.senders = append(j.senders, c)
	}
	for _, e := range p.Expect {
		if e.HasPattern() {
			j.patterns[e] = regexp.MustCompile(e.Pattern()) // validated by Parse
		}
		if e.Kind == scenario.KindRests {
			j.quiescence[e] = &quiescenceCheck{}
		}
	}
	return j
}

// NewTimeline returns the timeline of the run that j checks. The judge watches its faults, and schedules its own checks
// on it.
func NewTimeline[W harness.World](j *Judge, w W, rows []harness.Row[W], r harness.Resolver) *harness.Timeline[W] {
	t := harness.New(w, watchFaults(j, rows), r)
	j.timeline = t
	return t
}

func (j *Judge) now() sim.Time { return j.kernel.Now() }

// AddHost adds the kernel's next host. machine is nil unless it is a child process, and check is nil unless it runs the
// command of an "expect succeeds".
func (j *Judge) AddHost(name string, group scenario.Group, machine *Host, check *scenario.Expectation) *Host {
	h := &Host{name: name, id: sim.NodeID(len(j.hosts) + 1), group: group, check: check}
	h.machine = cmp.Or(machine, h)
	j.hosts = append(j.hosts, h)
	if group.Test {
		j.runningTests++
	}
	return h
}

// EndFaults begins the period in which the programs must recover.
func (j *Judge) EndFaults() { j.faultsEnd = j.now() }

// FaultsHaveEnded reports whether that period has begun. A fault that a test program injects postpones it.
func (j *Judge) FaultsHaveEnded() bool { return j.now() >= j.faultsEnd }

// HasRunningTests reports whether a test program has yet to exit.
func (j *Judge) HasRunningTests() bool { return j.runningTests > 0 }

// HasFailedServer reports whether a server has exited with an error and waits for its restart.
func (j *Judge) HasFailedServer() bool {
	return slices.ContainsFunc(j.hosts, func(h *Host) bool { return h.lastFailure != nil })
}

// Stop ends the run, even if the plan would go on after its violations.
func (j *Judge) Stop() { j.stopped = true }

// Finish returns the outcome of a run that is over. It adds which of the violations is the verdict, and how many
// operations of clients were answered. aborted says whether an error has ended the run.
func (j *Judge) Finish(aborted bool) *Outcome {
	j.Outcome.chooseViolation(j.plan.Target)
	j.summarizeHistory()
	j.tallyRequests()
	j.Outcome.CutShort = aborted || !j.Running()
	return &j.Outcome
}

// StaysDown reports whether the plan omits h, or leaves it down and the faults have ended.
func (j *Judge) StaysDown(h *Host) bool {
	return slices.Contains(j.plan.Omitted, h.name) || j.now() >= j.faultsEnd && slices.Contains(j.plan.Without, h.name)
}

// AddCaveat tells the user of something that the run cannot check or provide, unless the outcome says so already.
// What the plan has asked for goes to Outcome.Omit instead.
func (j *Judge) AddCaveat(kind cli.NoteKind, text string) {
	if note := cli.Remark(kind, "%s", text); !slices.Contains(j.Outcome.Unjudged, note) {
		j.Outcome.Unjudged = append(j.Outcome.Unjudged, note)
	}
}

// A run normally stops at its first violation. That would let one bug hide every bug that shows later in the same run,
// so the runs of a campaign continue and collect all symptoms, and any other run of a saved finding continues until
// the symptom that it records.

// maxViolations is how many different symptoms one run collects before it stops.
const maxViolations = 16

// After its first violation a run gets this many more events, so that a bug that causes a message storm ends it.
const maxEventsAfterViolation = 1_000_000

// violate records a violation and leaves it in j.Outcome.Violation, where the caller may complete it.
func (j *Judge) violate(property, host, text string, because ...string) {
	j.Violate(&Violation{Property: property, Host: host, Text: text, Because: because})
}

// violateByExit records that the exit of h's program violates a property.
func (j *Judge) violateByExit(property string, h *Host, reason *ExitReason, because ...string) {
	j.Violate(&Violation{
		Property: property, Host: h.name, Text: reason.String(), Symptom: reason.symptom(), Because: because, Exit: reason,
	})
}

// violateByHang records that a program which should have exited still runs after some time.
func (j *Judge) violateByHang(property, host string, waited sim.Duration) {
	text := "did not exit within " + waited.String()
	j.Violate(&Violation{Property: property, Host: host, Text: text, Symptom: hangSymptom(waited)})
}

// Violate adds v, which happens now, to the run's violations and decides whether the run stops. It ignores v if
// the run has stopped already, or if v only repeats an earlier violation or is a consequence of one.
func (j *Judge) Violate(v *Violation) {
	outcome := &j.Outcome
	// The callers of violate have no other pointer to v, and add details through this one even if v is ignored.
	outcome.Violation = v
	if !j.Running() {
		return
	}
	// The texts may quote a program's output, so make them safe to print.
	v.At, v.Text, v.Because = j.now(), cli.Printable(v.Text), slices.Clone(v.Because)
	v.Symptom = cli.Printable(v.Symptom)
	for i, line := range v.Because {
		v.Because[i] = cli.Printable(line)
	}
	v.Cause = CauseOf(j.plan, v)
	isRepetition := slices.ContainsFunc(outcome.Violations, func(earlier *Violation) bool {
		// The acceptance of an earlier release may cover only one of two that differ in a credential.
		return v.Cause.SameSymptom(earlier.Cause) && v.Cause.Unmasked == earlier.Cause.Unmasked
	})
	isConsequence := slices.ContainsFunc(outcome.Violations, causesOf(j.plan, v))
	if isRepetition || isConsequence {
		return
	}
	if len(outcome.Violations) == 0 {
		j.firstViolationEvent = j.kernel.Events() // The run may go on for a limited number of events after this.
	}
	// Data that a power loss has dropped may explain the violation.
	for _, loss := range j.latestPowerLosses() {
		v.Because, v.Involved = append(v.Because, loss.text), append(v.Involved, loss.Moment)
	}
	outcome.Violations = append(outcome.Violations, v)
	j.stopped = stopsAt(j.plan, v) || len(outcome.Violations) == maxViolations
}

// Running reports whether the run goes on, as far as violations are concerned.
func (j *Judge) Running() bool {
	exhausted := len(j.Outcome.Violations) > 0 && j.kernel.Events() > j.firstViolationEvent+maxEventsAfterViolation
	return !j.stopped && !exhausted
}

func stopsAt(p *scenario.Plan, v *Violation) bool {
	return !p.CollectAll && (p.Target.IsZero() || p.Target.SameSymptom(v.Cause))
}

// causesOf returns a predicate for the earlier violations of which v is only a consequence. A program that reports an
// error and exits has one bug, not two, and a cluster whose server has died owes no progress.
func causesOf(p *scenario.Plan, v *Violation) func(earlier *Violation) bool {
	IsLiveness := p.IsLiveness(v.Property)
	isSought := !p.Target.IsZero() && p.Target.SameSymptom(v.Cause) // A saved finding must stay reproducible.
	return func(earlier *Violation) bool {
		if v.FollowsFrom != nil && !isSought && v.FollowsFrom(earlier) {
			return true
		}
		exitsAtOnce := v.Property == scenario.Failed && earlier.At == v.At
		testGivesUp := v.Property == scenario.TestPasses
		return earlier.Host == v.Host && (exitsAtOnce || testGivesUp) || earlier.Property == scenario.Failed && IsLiveness
	}
}

// A powerLoss is one that dropped something.
type powerLoss struct {
	Moment
	text string
}

// latestPowerLosses returns those that a verdict mentions.
func (j *Judge) latestPowerLosses() []powerLoss {
	const maxLines = 5
	return j.powerLosses[max(0, len(j.powerLosses)-maxLines):]
}

// describePowerLoss returns the line of a verdict that says what a power loss dropped.
func describePowerLoss(at sim.Time, host string, lost []string) string {
	const maxNamed = 4
	list := strings.Join(lost[:min(len(lost), maxNamed)], "; ")
	if len(lost) > maxNamed {
		list += fmt.Sprintf("; and %d more", len(lost)-maxNamed)
	}
	return cli.Printable(fmt.Sprintf("%s %s lost power, and with it: %s", explain.At(at), host, list))
}

// LostPower remembers what a host has just lost with its power, for the report of a later violation.
func (j *Judge) LostPower(h *Host, lost []string) {
	if len(lost) > 0 {
		j.powerLosses = append(j.powerLosses, powerLoss{Moment{h.name, j.now()}, describePowerLoss(j.now(), h.name, lost)})
	}
}
