package oscillation

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/sim"
)

// A Finding is a place whose terminator was deleted and re-created several times, or one with another problem,
// such as a missing terminator. The cycle statistics are set only in the first case.
type Finding struct {
	Place          // ids
	Names    Place // the same in names, where the log has them
	From, To time.Time
	Turns    uint64        // the number of cycles
	Creates  uint64        // at least Turns
	Period   time.Duration // typical time between two creates
	Dark     time.Duration // how long the place had no terminator, in all
	Going    bool          // it had not stopped when the log ended
	IDs      int           // how many terminator ids took part; 8 may mean more
	Twins    bool          // two processes with one identity contradict each other
	Machines []string      // addresses that they have connected from, if the log has several
	Deletes  map[Deleter]uint64
	Causes   map[CauseKind]uint64
	Before   CauseKind // what happened within a minute before it began, or Nothing
	Who      string    // made the newest edit that was a cause, or deleted what is missing
	Hidden   []string  // what the log would have to show for a verdict
	Comb     Comb      // when the place had no terminator

	// Of what is missing:
	Age     time.Duration // of the terminator when it was deleted, if the log shows its begin
	Refused uint64        // clients or programs that asked in vain
	Failure string        // why, in OpenZiti's words
	Away    []string      // routers that have the terminators and no connection
	Asked   string        // the controller that clients asked, if those routers are connected to others
	SDK     string        // of the program that hosts the service
	Version string        // of the controllers

	layout  string          // of times
	Verdict verdict.Verdict // on no-spin, no-missing or no-orphan
}

// Properties that findings are about. Their names are those of package checker.
const (
	NoSpin    = "no-spin"
	NoMissing = "no-missing"
	NoOrphan  = "no-orphan"
	OwnDelete = "own-delete"
)

// Oscillates reports whether the terminator was created and deleted over and over with nothing that explains it.
func (f *Finding) Oscillates() bool {
	return f.Verdict.Property == NoSpin && f.Verdict.Status == verdict.Violated
}

// StillMissingOrOrphaned reports whether a terminator is missing or left over when the log ends.
func (f *Finding) StillMissingOrOrphaned() bool {
	return f.Going && (f.Verdict.Property == NoMissing || f.Verdict.Property == NoOrphan)
}

// Offline reports whether the service has terminators that clients cannot use because their routers are
// disconnected.
func (f *Finding) Offline() bool { return f.Failure == noneOnline && f.Router == "" }

// cyclesShown is the number of cycles from which a series is reported even if it is no oscillation.
const cyclesShown = 3

// findingsMax limits the findings that are kept. The least important ones are dropped.
const findingsMax = 10_000

// reportSeries turns a finished series into a finding, unless it is too short to matter. r may be nil.
func (d *Detector) reportSeries(p *placeState, r *series) {
	if r != nil && (r.Proven || r.Turns >= cyclesShown) {
		d.addFinding(d.findingFor(p, r))
	}
}

// addFinding stores a finding. Beyond findingsMax it drops the less severe half.
func (d *Detector) addFinding(f Finding) {
	d.findings = append(d.findings, f)
	if len(d.findings) > findingsMax {
		slices.SortFunc(d.findings, bySeverity)
		d.findings = d.findings[:findingsMax/2]
	}
}

// Oscillating yields a finding for each terminator that is being deleted and created over and over without a cause, and
// whose latest create is not before since.
func (d *Detector) Oscillating(since time.Time) iter.Seq[Finding] {
	return func(yield func(Finding) bool) {
		for _, p := range d.Places {
			// p.Spin is the place's current series of unexplained cycles, and To the time of its latest create.
			if !p.oscillating() || p.Spin.To.Before(since) {
				continue
			}
			if f := d.findingFor(p, p.Spin); f.Oscillates() && !yield(f) {
				return
			}
		}
	}
}

// findingFor summarizes a series of delete-and-create cycles of the terminators at p as a finding about the property
// no-spin (no endless oscillation). The property holds unless the series is a proven oscillation.
func (d *Detector) findingFor(p *placeState, cycles *series) Finding {
	period := cmp.Or(cycles.Periods.median(), cycles.mean()) // The median may be 0 in a log with whole seconds.
	lastsToEndOfLog := d.To.Sub(cycles.To) <= 2*cycles.mean()
	f := Finding{
		Place: p.Place, Names: p.Names, Version: d.controllerVersion(), layout: d.TimeLayout(),
		From: cycles.From, To: cycles.To, Period: period, Going: lastsToEndOfLog, Dark: cycles.Dark, Comb: cycles.Comb,
		Turns: cycles.Turns, Creates: cycles.Creates, IDs: len(cycles.IDs),
		Deletes: nonzeroCounts[Deleter](cycles.By[:]), Causes: nonzeroCounts[CauseKind](cycles.Causes[:]),
		Before: cycles.Before, Who: cycles.Who, Twins: cycles.showsTwins(),
	}
	// If two routers share one identity (Twins), list the machines that they connect from.
	if machines := d.Outside.About[p.Router].Machines; f.Twins && len(machines) > 1 {
		f.Machines = slices.Sorted(slices.Values(machines))
	}

	f.Verdict = d.baseVerdict(NoSpin, &f)
	if cycles.Proven {
		fromTextLog := cycles.Last.Gap.Spoken
		f.Verdict.Status, f.Verdict.Rung = d.classifySpin(&f, fromTextLog)
	}
	return f
}

// nonzeroCounts converts counts that are indexed by K to a map, leaving out those that are zero.
func nonzeroCounts[K Deleter | CauseKind](counts []uint64) map[K]uint64 {
	m := map[K]uint64{}
	for i, n := range counts {
		if n > 0 {
			m[K(i)] = n
		}
	}
	return m
}

// baseVerdict returns a verdict with the times and counts of f, in the checker's format. Its status is Holds until
// the caller changes it.
func (d *Detector) baseVerdict(property string, f *Finding) verdict.Verdict {
	return verdict.Verdict{
		Property: property, Status: verdict.Holds, At: sim.Time(f.From.Sub(d.From).Microseconds()),
		Period: sim.Duration(f.Period.Microseconds()), Length: sim.Duration(f.To.Sub(f.From).Microseconds()),
		Going: f.Going, Creates: f.Creates, Deletes: f.Turns,
	}
}

// manualCycleMin is the shortest cycle that a person or script could cause. A router waits two seconds before it
// hosts a service.
const manualCycleMin = 2 * time.Second

// classifySpin judges a series of delete-and-create cycles for which the log shows no cause. The series is a violation
// if nothing that the log omits could explain it, and otherwise its status is unknown. classifySpin returns the status
// and the kind of evidence, and lists the omissions in f.Hidden.
func (d *Detector) classifySpin(f *Finding, fromTextLog bool) (verdict.Status, verdict.Rung) {
	f.Hidden = d.invisibleCauses(f, fromTextLog)
	logShowsAllCauses, tooFastForOutsideCause := f.Hidden == nil, f.Period < manualCycleMin
	switch {
	case f.Twins: // Two processes with one identity displace each other, which needs no other cause.
		return verdict.Violated, verdict.Closure
	case f.Host == eventlog.AnyProgram: // The host is not known: several programs may have restarted in turn.
		f.Hidden = append(f.Hidden, "which programs host it")
		return unknownVerdict()
	case logShowsAllCauses || tooFastForOutsideCause:
		return verdict.Violated, verdict.Closure
	default:
		return unknownVerdict()
	}
}

// invisibleCauses lists the kinds of events that could have made the terminator of f come and go, but that the log
// would not show.
func (d *Detector) invisibleCauses(f *Finding, fromTextLog bool) []string {
	showsEdits := d.Seen.Edits && !fromTextLog // text logs never do
	causes := omittedKinds(showsEdits, d.Seen.Routers)
	by := f.mainDeleter()
	if mayBeUnbind := by == ByRouter || by == ByHost; f.hostedBySDK() && mayBeUnbind {
		causes = append(causes, "when the application stops and starts to listen")
	}
	return causes
}

// Omissions says what the log does not show, although the controllers could write it.
func (d *Detector) Omissions() []string { return omittedKinds(d.Seen.Edits, d.Seen.Routers) }

func omittedKinds(edits, routers bool) (hidden []string) {
	if !edits {
		hidden = append(hidden, "who edits services and policies")
	}
	if !routers {
		hidden = append(hidden, "when routers connect")
	}
	return hidden
}

// showsTwins reports whether the series proves that two processes run with one identity.
func (r *series) showsTwins() bool {
	return r.Denied >= denialsToProve
}

// Findings marks the end of the log and returns all findings, worst first. It first closes each series of
// delete-and-create cycles that is still open, which may add findings.
func (d *Detector) Findings() []Finding {
	for _, p := range d.Places {
		d.closeSeries(p)
	}
	d.ended = true
	for f := range d.MissingOrOrphaned(d.To) {
		d.addFinding(f)
	}
	slices.SortFunc(d.findings, bySeverity)
	for i := range d.findings {
		d.findings[i].layout = d.TimeLayout()
	}
	return d.findings
}

// TimeLayout returns the time layout for reports. It includes the date if the log spans more than a day.
func (d *Detector) TimeLayout() string {
	if eventlog.Undated(d.To) && d.To.YearDay() > 1 {
		return "day 2, 15:04:05"
	}
	if d.To.Sub(d.From) > 24*time.Hour {
		return time.DateTime
	}
	return time.TimeOnly
}

// WithLayout returns a restored finding with this detector's time layout.
func (d *Detector) WithLayout(f Finding) Finding {
	f.layout = d.TimeLayout()
	return f
}

// ShowsTerminators reports whether the log can show what happens to terminators. A log without any change is
// enough only if it has the lines of a leader, because the other controllers write none.
func (d *Detector) ShowsTerminators() bool {
	return d.Seen.Changes || d.Seen.Creates+d.Seen.Deletes > 0 || d.Seen.Edits && d.Leaders.Now != ""
}

// TooShort reports whether the log is too short to say that all is well.
func (d *Detector) TooShort() bool { return d.To.Sub(d.From) < 10*time.Second }

// OnlyTextLogs reports whether there are only text logs. They can prove a problem, but not its absence.
func (d *Detector) OnlyTextLogs() bool { return d.Seen.Spoken && !d.Seen.Changes }

// Status returns the verdict on the whole log. Call it after Findings. It is Violated if a terminator oscillates or is
// certainly still missing or orphaned. Otherwise it is Unknown if the log is too short or incomplete to show a problem,
// a finding is in doubt, or a last message suggests that a terminator is missing. In all other cases it
// is Holds.
func (d *Detector) Status() verdict.Status {
	status := verdict.Holds
	complete := d.ShowsTerminators() && !d.OnlyTextLogs() && len(d.MissingLeaderLogs()) == 0
	if !complete || d.TooShort() {
		status = verdict.Unknown
	}
	for i := range d.findings {
		f := &d.findings[i]
		certainlyWrong := f.StillMissingOrOrphaned() && f.Verdict.Status == verdict.Violated
		if f.Oscillates() || certainlyWrong {
			return verdict.Violated
		}
		if f.Verdict.Status == verdict.Unknown {
			status = verdict.Unknown
		}
	}
	if d.HintsAtMissing() {
		return verdict.Unknown
	}
	return status
}

// bySeverity orders findings worst first: by strength of evidence, by status, ongoing before ended, then by number
// of cycles. Names and start times break ties.
func bySeverity(a, b Finding) int {
	going := func(f *Finding) int {
		if f.Going {
			return 1
		}
		return 0
	}
	return cmp.Or(
		cmp.Compare(b.Verdict.Rung, a.Verdict.Rung), cmp.Compare(b.Verdict.Status, a.Verdict.Status),
		cmp.Compare(going(&b), going(&a)), cmp.Compare(b.Turns, a.Turns),
		cmp.Compare(a.Names.Service, b.Names.Service), cmp.Compare(a.Names.Router, b.Names.Router), a.From.Compare(b.From),
	)
}
