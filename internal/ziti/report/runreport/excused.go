package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// excused is the worst harm in a run that passes, with the steps of the scenario that excuse it.
type excused struct {
	OutageMS     int64    `json:"outage_ms,omitempty"`
	OutageFromMS int64    `json:"outage_from_ms,omitempty"`
	Service      string   `json:"service,omitempty"`
	OutageSteps  []string `json:"outage_steps,omitempty"`
	// If the outage has hit only the clients of some controllers, these name them, and give the longest for all clients.
	OutageAt      []string `json:"outage_controllers,omitempty"`
	TotalOutageMS int64    `json:"total_outage_ms,omitempty"`

	// Calls that have failed beside a healthy host, and the time from the first of them to the last.
	FailedCalls   int    `json:"failed_calls,omitempty"`
	FailedCallsMS int64  `json:"failed_calls_ms,omitempty"`
	CalledService string `json:"called_service,omitempty"`

	Recreations     uint64   `json:"recreations,omitempty"`
	Terminator      string   `json:"terminator,omitempty"`
	RecreationSteps []string `json:"recreation_steps,omitempty"`

	Exemptions []string `json:"exemptions,omitempty"`
}

// excusedIn returns nil for a run that fails, or that has done no harm.
func excusedIn(o *play.Outcome) *excused {
	h := o.Report.Harm
	fails := func(v verdict.Verdict) bool { return v.Status == verdict.Violated && !v.Advisory }
	hasOutage := h.Outage.Milliseconds() > 0
	isHarmless := !hasOutage && h.FailedCalls.Count == 0 && h.Recreations == 0 && h.Exemptions == nil
	if slices.ContainsFunc(o.Report.Verdicts, fails) || isHarmless {
		return nil
	}
	x := &excused{Recreations: h.Recreations, Exemptions: h.Exemptions}
	if hasOutage {
		x.OutageMS, x.OutageFromMS = h.Outage.Milliseconds(), h.OutageFrom.Sub(0).Milliseconds()
		x.Service = o.Names.Name(model.ClassService, uint64(h.Service))
		x.OutageSteps = stepsBehind(o.Plan, x.Service, h.OutageAfter)
		for _, ctl := range h.OutageAt {
			x.OutageAt, x.TotalOutageMS = append(x.OutageAt, o.Names.Nodes[ctl]), h.TotalOutage.Milliseconds()
		}
	}
	if calls := h.FailedCalls; calls.Count > 0 {
		x.FailedCalls, x.FailedCallsMS = calls.Count, calls.Span.Milliseconds()
		x.CalledService = o.Names.Name(model.ClassService, uint64(calls.Service))
	}
	if h.Recreations > 0 {
		x.Terminator = play.Subject(o.Names, h.Recreated)
		service := o.Names.Name(model.ClassService, uint64(h.Recreated.Service))
		x.RecreationSteps = stepsBehind(o.Plan, service, h.RecreatedAfter)
	}
	return x
}

// stepsBehind returns the steps from which outside events at some times have come. For each event, that is the last
// step before it that can concern the service.
func stepsBehind(p *plan.Plan, service string, events []sim.Time) (steps []string) {
	for _, at := range events {
		text, latest := "the cluster's start", sim.Time(0)
		for i := range p.Steps {
			d := &p.Steps[i]
			acted := max(d.At, min(d.Until, at))
			if end := d.At.Add(d.For); end <= at {
				acted = max(acted, end)
			}
			concerns := slices.Contains([]string{"", service, plan.GroupServices}, d.Service) && !plan.Form(d.Verb).Quiet
			if concerns && latest <= acted && acted <= at {
				text, latest = sim.Duration(d.At).String()+" "+plan.Text(d), acted
			}
		}
		steps = appendNew(steps, text)
	}
	return steps
}

func (x *excused) String() string {
	var parts []string
	if x.OutageMS > 0 {
		through := ""
		if x.OutageAt != nil {
			through = " through " + strings.Join(x.OutageAt, " and ")
		}
		parts = append(parts, fmt.Sprintf("%s was unreachable%s for %s (%s)", x.Service, through,
			display.Time(sim.Duration(x.OutageMS)*sim.Millisecond), strings.Join(x.OutageSteps, "; ")))
	}
	if x.TotalOutageMS > 0 {
		total := display.Time(sim.Duration(x.TotalOutageMS) * sim.Millisecond)
		parts = append(parts, "the longest outage for all clients took "+total)
	}
	if x.FailedCalls > 0 {
		calls := cli.Plural(x.FailedCalls, "call")
		if x.FailedCallsMS > 0 {
			calls += " in " + display.Time(sim.Duration(x.FailedCallsMS)*sim.Millisecond)
		}
		parts = append(parts, x.CalledService+" was unreachable for "+calls+", although it had a healthy host")
	}
	if x.Recreations > 0 {
		parts = append(parts, fmt.Sprintf("%s of %s (%s)", cli.Plural(int(x.Recreations), "recreation"), x.Terminator,
			strings.Join(x.RecreationSteps, "; ")))
	}
	if x.Exemptions != nil {
		parts = append(parts, "deadlines were suspended for "+strings.Join(x.Exemptions, ", "))
	}
	return strings.Join(parts, "; ")
}

// A worstPass is the passing run of a report with the most harm.
type worstPass struct {
	*excused
	run  int
	seed sim.Seed
}

// notePass keeps o, which is a planned run with some seed, if it is the worst pass so far.
func (r *Report) notePass(run int, o Run) {
	_, isVersion := r.newestVersion(run)
	x, old := excusedIn(o.Outcome), r.worstPass.excused
	if x != nil && (isVersion || r.Versions == nil) &&
		(old == nil || cmp.Or(cmp.Compare(max(x.OutageMS, x.FailedCallsMS), max(old.OutageMS, old.FailedCallsMS)),
			cmp.Compare(x.Recreations, old.Recreations)) >= 0) {
		r.worstPass = worstPass{x, run, o.Seed}
	}
}

// printExcused prints the harm of the worst pass, if there is any.
func (r *Report) printExcused() {
	w, where := r.worstPass, ""
	switch {
	case w.excused == nil, r.IsDemo:
		return
	case r.rates != nil:
		where = fmt.Sprintf("%s, seed %s: ", r.nameOf(w.run), w.seed)
	case len(r.all()) > 1:
		where = r.nameOf(w.run) + ": "
	}
	r.printRemark("excused", where+w.String())
}
