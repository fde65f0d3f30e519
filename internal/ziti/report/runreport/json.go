package runreport

import (
	"encoding/json"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/study/advice"
	"gyre/internal/ziti/study/coldstart"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Schema is the version of the --json format. Fields may be added, but never change their meaning.
const Schema = "gyre.run/2"

// RunJSON is the run of one algorithm as JSON. Nothing in it depends on the machine.
type RunJSON struct {
	Schema    string        `json:"schema"`
	Scenario  string        `json:"scenario"`
	Seed      string        `json:"seed"`
	Algorithm string        `json:"algorithm"`
	Set       []string      `json:"set"`
	Bugs      []string      `json:"bugs"`
	Without   []string      `json:"without"`
	Status    string        `json:"status"`            // holds, violated, unknown, fault or nondeterminism
	Doubts    []string      `json:"doubts,omitempty"`  // why what holds is not known to hold
	Notes     []string      `json:"notes,omitempty"`   // where the version may differ from the model
	Clients   []string      `json:"clients,omitempty"` // faults of clients that the run shows
	Verdicts  []verdictJSON `json:"verdicts"`
	Fault     string        `json:"fault,omitempty"`
	Limit     string        `json:"limit,omitempty"`
	Diverged  string        `json:"diverged,omitempty"`
	Judged    []string      `json:"judged"` // properties that had something to judge in this run
	Skipped   []string      `json:"skipped"`
	Idle      []string      `json:"idle,omitempty"` // steps that changed nothing, and why
	Creates   uint64        `json:"creates"`
	Deletes   uint64        `json:"deletes"`
	Causes    uint64        `json:"causes"`
	Churn     json.Number   `json:"churn"`
	Events    uint64        `json:"events"`
	VirtualMS int64         `json:"virtual_ms"`
	Measure   *measureJSON  `json:"measure,omitempty"` // with --measure
	Outages   []outageJSON  `json:"outages,omitempty"` // services that clients cannot reach in the end
	Digest    string        `json:"digest"`
	Replay    string        `json:"replay"`

	Rates     *ratesJSON         `json:"rates,omitempty"`     // if several seeds were run
	Diagnosis []advice.Diagnosis `json:"diagnosis,omitempty"` // the documented bugs behind the main violation
	Excused   *excused           `json:"excused,omitempty"`   // the worst harm of a run that passes
	// Experiment is set if the checks have passed a run with much harm. If it refutes the excuse, the run is violated.
	Experiment *experimentJSON `json:"experiment,omitempty"`
	Upgrade    *advice.Upgrade `json:"upgrade,omitempty"`
	// Smaller is the text of a smaller scenario with the same failure, if Diagnosis and Upgrade were found in that.
	Smaller string `json:"smaller_scenario,omitempty"`
}

// outageJSON says why clients cannot reach a service.
type outageJSON struct {
	Service string         `json:"service"`
	Says    string         `json:"says"` // what a caller is told, in OpenZiti's words
	Hosts   []obstacleJSON `json:"hosts"`
}

type obstacleJSON struct {
	Host    string `json:"host"` // who should host it
	Why     string `json:"why"`  // what stands in the way
	SinceMS int64  `json:"since_ms"`
	Ends    string `json:"ends,omitempty"`   // what should end it; without it, it ends by itself
	Played  string `json:"played,omitempty"` // the same, with the result of trying it
}

// outagesOf returns the JSON form of the services that clients cannot reach at the end of a run, with the obstacle
// at each host.
func (r *Report) outagesOf(o Run) []outageJSON {
	var list []outageJSON
	d := play.DiagnoseOutages(o.Outcome)
	budget, _ := r.remedyBudgets()
	budget = min(budget, play.RemedyEvents) // JSON has every service, even with -v.
	for i := range d.Services {
		d.TryRemedies(i, &budget)
	}
	for _, s := range d.Services {
		entry := outageJSON{Service: o.Names.Services[s.Service], Says: "service " + s.Says}
		for _, h := range s.Hosts {
			entry.Hosts = append(entry.Hosts, obstacleJSON{
				Host: h.Host, Why: h.Why, SinceMS: sim.Duration(h.Since).Milliseconds(), Ends: h.Ends, Played: h.Played,
			})
		}
		list = append(list, entry)
	}
	return list
}

type verdictJSON struct {
	Property string       `json:"property"`
	Why      string       `json:"why"` // why it matters
	Status   string       `json:"status"`
	Rung     string       `json:"rung,omitempty"`
	AtMS     *int64       `json:"at_ms,omitempty"`
	Step     uint64       `json:"step,omitempty"`    // the step that violated it; for a deadline, the last relevant one
	Problem  string       `json:"problem,omitempty"` // for properties of the end of a run: what is wrong with the subject
	Class    string       `json:"class,omitempty"`   // the actions that caused it, oldest first
	PeriodMS *int64       `json:"period_ms,omitempty"`
	LengthMS *int64       `json:"length_ms,omitempty"`
	Growth   json.Number  `json:"growth,omitempty"`      // for a damped spin: this period divided by the one before
	Fairness string       `json:"fairness,omitempty"`    // for a loop that depends on chance: the fairness it needs
	Factor   uint64       `json:"reconfirmed,omitempty"` // for a deadline: also missed with this many times the bound
	Forks    uint64       `json:"forks,omitempty"`
	Escaped  *uint64      `json:"escaped,omitempty"`
	Creates  uint64       `json:"creates,omitempty"`
	Deletes  uint64       `json:"deletes,omitempty"`
	Subject  *subjectJSON `json:"subject,omitempty"`
	Text     string       `json:"text"`
	Chain    []linkJSON   `json:"chain,omitempty"` // the causal chain, newest step first
	Dispute  *disputeJSON `json:"dispute,omitempty"`

	Explanation *explain.Explanation `json:"explanation,omitempty"` // the cycle or the chain, as all subjects have it
	Early       *earlyJSON           `json:"before_first_step,omitempty"`
}

// earlyJSON says that a violation has begun before the first step of the scenario.
type earlyJSON struct {
	FromMS int64  `json:"from_ms"`
	Bug    string `json:"bug,omitempty"`
	Text   string `json:"text"`
}

func toEarlyJSON(f *coldstart.Failure) *earlyJSON {
	if f == nil {
		return nil
	}
	j := &earlyJSON{FromMS: sim.Duration(f.From).Milliseconds(), Text: f.String()}
	if f.Bug != nil {
		j.Bug = f.Bug.String()
	}
	return j
}

type linkJSON struct {
	Step   uint64 `json:"step"` // 0 for an event from outside
	Cause  uint64 `json:"cause,omitempty"`
	AtMS   int64  `json:"at_ms"`
	Node   string `json:"node"`
	What   string `json:"what"`
	Action string `json:"action,omitempty"`
}

// disputeJSON is one period of a spin.
type disputeJSON struct {
	Class   string     `json:"class"`
	Why     string     `json:"why"`
	Closed  bool       `json:"closed"`
	Turns   []turnJSON `json:"turns"`
	Mermaid string     `json:"mermaid"`
	Stale   *staleJSON `json:"stale_answer,omitempty"`
}

// staleJSON is the answer that has started a spin: that the session of a router has ended.
type staleJSON struct {
	AtMS   int64  `json:"at_ms"`
	From   string `json:"from"`   // the controller that did not know the session
	To     string `json:"to"`     // the router
	Issuer string `json:"issuer"` // the controller that knew it
}

func toStaleJSON(a *verdict.StaleAnswer, names *model.Names) *staleJSON {
	if a == nil {
		return nil
	}
	name := func(node sim.NodeID) string { return names.Name(sim.Nodes, uint64(node)) }
	return &staleJSON{AtMS: sim.Duration(a.At).Milliseconds(), From: name(a.From), To: name(a.To), Issuer: name(a.Issuer)}
}

type turnJSON struct {
	AtMS    int64    `json:"at_ms"`
	Node    string   `json:"node"`
	From    string   `json:"from,omitempty"`
	Read    string   `json:"read,omitempty"`
	Version uint64   `json:"version,omitempty"`
	Wrote   []string `json:"wrote"`
}

type subjectJSON struct {
	Router  string `json:"router"`
	Service string `json:"service"`
	Index   uint16 `json:"index"`
	Term    string `json:"term,omitempty"`
}

// printJSON writes one run as a line of JSON.
func (r *Report) printJSON(run int) error {
	o, doubts := r.Runs[run], slices.Concat(r.doubts(run), r.outageDoubts(run))
	// Lists are copied into empty slices so that they are encoded as [] and not as null. Churn is kept in thousandths.
	j := RunJSON{
		Schema: Schema, Scenario: r.Plan.Name, Seed: o.Seed.String(), Algorithm: o.Algorithm.Name,
		Set:     append([]string{}, r.Plan.SettingsFor(o.Algorithm.Version, r.Set...)...),
		Bugs:    toStrings(o.Algorithm.Switches().OfKind(model.KnownBug, model.UpstreamFix).List()),
		Without: toStrings(o.Algorithm.Switches().OfKind(model.MissingCure, model.SuspectFix, model.ProposedFix).List()),
		Judged:  o.Report.Judged(), Verdicts: []verdictJSON{}, Diverged: o.Diverged,
		Skipped: append([]string{}, o.Skipped...), Idle: o.Idle,
		Creates: o.Report.Creates, Deletes: o.Report.Deletes, Causes: o.Report.Causes,
		Churn:  json.Number(fmt.Sprintf("%d.%03d", o.Report.Churn/1000, o.Report.Churn%1000)),
		Events: o.Events, VirtualMS: o.Virtual.Milliseconds(), Digest: fmt.Sprintf("%016x", o.Digest),
		Measure: toMeasureJSON(o.Reading, o.Names), Outages: r.outagesOf(o), Notes: r.notes(o),
		Clients: r.diagnoseClients(o),
		Replay:  r.commandFor("run", run, o.Seed), Rates: r.toRatesJSON(run), Excused: excusedIn(o.Outcome),
		Experiment: toExperimentJSON(o.decision().Experiments),
	}
	j.Diagnosis, j.Upgrade = r.adviceOn(run).Bugs, r.adviceOn(run).Upgrade
	if smaller := r.adviceOn(run).Smaller; smaller != nil {
		j.Smaller = smaller.Plan.WithoutExpectations()
	}
	j.Status = overallStatus(o, doubts)
	for i := range o.Report.Verdicts {
		v := &o.Report.Verdicts[i]
		j.Verdicts = append(j.Verdicts, toVerdictJSON(v, o.Names))
		j.Verdicts[i].Status = doubt.Status(v, doubts).String()
		j.Verdicts[i].Early = toEarlyJSON(coldstart.Of(o.Outcome, v))
	}
	for _, d := range doubts {
		j.Doubts = append(j.Doubts, "run "+d.RunAs+"; "+d.Why)
	}
	if o.Limit != nil {
		j.Limit = o.Limit.Error()
	}
	if o.Fault != nil {
		j.Fault = o.Fault.Text
	}
	encoder := json.NewEncoder(r.W)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(j)
}

// overallStatus returns the status of a run as a whole, which is that of its worst problem. Advisory verdicts do not
// count.
func overallStatus(o Run, doubts []doubt.Doubt) string {
	anyVerdictIs := func(status verdict.Status) bool {
		return slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool {
			return v.Status == status && !v.Advisory
		})
	}
	switch {
	case o.Fault != nil:
		return "fault"
	case o.Diverged != "":
		return "nondeterminism"
	case doubt.Violates(o.Outcome, doubts):
		return verdict.Violated.String()
	case anyVerdictIs(verdict.Unknown) || len(doubts) > 0 || o.Limit != nil:
		return verdict.Unknown.String()
	}
	return "holds"
}

// toVerdictJSON converts a verdict to its JSON form. Evidence, times and the causal chain are included only for a
// violation.
func toVerdictJSON(v *verdict.Verdict, names *model.Names) verdictJSON {
	j := verdictJSON{
		Property: v.Property, Why: verdict.About(v.Property).Why, Status: v.Status.String(), Creates: v.Creates,
		Deletes: v.Deletes, Text: v.Text,
	}
	if v.Status != verdict.Violated {
		return j
	}
	j.setTimes(v)
	j.setEvidence(v)
	if aboutOneTerminator := v.Subject.Router != 0; aboutOneTerminator {
		j.Subject = &subjectJSON{
			Router:  names.Name(sim.Nodes, uint64(v.Subject.Router)),
			Service: names.Name(model.ClassService, uint64(v.Subject.Service)),
			Index:   v.Subject.Index,
		}
		if v.Subject.Term != 0 {
			j.Subject.Term = names.Name(model.ClassTerm, uint64(v.Subject.Term))
		}
	}
	for _, l := range v.Chain {
		j.Chain = append(j.Chain, linkJSON{
			l.Step, l.Cause, l.At.Milliseconds(), names.Name(sim.Nodes, uint64(l.Node)), l.What, l.Action,
		})
	}
	j.Explanation = explanation.Explain(v, names)
	if v.Dispute != nil { // one cycle of an endless loop of creates and deletes
		j.Dispute = toDisputeJSON(v.Dispute, names)
	}
	return j
}

// setTimes fills in when the violation v happened and, if it has them, its period and its length.
func (j *verdictJSON) setTimes(v *verdict.Verdict) {
	at, period, length := v.At.Milliseconds(), v.Period.Milliseconds(), v.Length.Milliseconds()
	j.Step, j.AtMS = v.Step, &at
	if v.Period > 0 {
		j.PeriodMS = &period
	}
	if v.Length > 0 {
		j.LengthMS = &length
	}
}

// setEvidence fills in what kind of violation v is, and the evidence for it.
func (j *verdictJSON) setEvidence(v *verdict.Verdict) {
	j.Rung, j.Problem, j.Class = v.Rung.String(), v.Problem, v.Class
	j.Fairness, j.Factor, j.Forks = v.Fairness, v.Factor, v.Forks
	// Growth is kept in thousandths.
	if v.Growth > 0 {
		j.Growth = json.Number(fmt.Sprintf("%d.%03d", v.Growth/1000, v.Growth%1000))
	}
	// Forks counts the reruns with other random numbers, and Escaped those that avoided the violation.
	if v.Forks > 0 {
		j.Escaped = &v.Escaped
	}
}

// toDisputeJSON converts d, one cycle of a loop that keeps creating and deleting a terminator, to its JSON form,
// with node names instead of ids.
func toDisputeJSON(d *verdict.Dispute, names *model.Names) *disputeJSON {
	j := &disputeJSON{Class: d.Class, Why: d.Why, Closed: d.Closed, Mermaid: d.Mermaid(),
		Stale: toStaleJSON(d.Stale, names), Turns: []turnJSON{}}
	for i := range d.Turns {
		t := &d.Turns[i]
		turn := turnJSON{AtMS: sim.Duration(t.At).Milliseconds(), Node: t.Party, Read: t.Read, Version: t.Version,
			Wrote: t.Wrote}
		if t.From != 0 {
			turn.From = names.Name(sim.Nodes, uint64(t.From))
		}
		j.Turns = append(j.Turns, turn)
	}
	return j
}

// toStrings renders values. An empty list stays a list and does not become null.
func toStrings[T fmt.Stringer](values []T) []string {
	list := []string{}
	for _, v := range values {
		list = append(list, v.String())
	}
	return list
}
