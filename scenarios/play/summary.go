package play

import (
	"fmt"
	"strconv"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// Summary describes the verdict on a property: the status, the kind of evidence for a violation (Rung), and the most
// useful detail. Equal runs have equal summaries.
func Summary(o *Outcome, property string) string {
	if o.Fault != nil {
		return formatSummary("fault", fmt.Sprintf("step %d: %s", o.Events, o.Fault.Text))
	}
	v := o.Report.Verdict(property)
	switch {
	case v.Status == verdict.Violated && v.Rung == verdict.None:
		return formatSummary(v.Status.String(), violationDetails(o, &v))
	case v.Status == verdict.Violated:
		return formatSummary(v.Status.String(), v.Rung.String()+"  "+violationDetails(o, &v))
	case o.Limit != nil:
		return formatSummary(verdict.Unknown.String(), o.Limit.Error())
	// The report has no verdict on this property.
	case v.Status == 0:
		return formatSummary(verdict.NotJudged.String(), "")
	case v.Status == verdict.Unknown:
		return formatSummary(v.Status.String(), v.Text)
	// Churn is the number of creates and deletes per outside event.
	case v.Status == verdict.Holds && property == "no-spin":
		return formatSummary(v.Status.String(), "churn "+thousandths(o.Report.Churn))
	case v.Status == verdict.Holds && property == Linearizable: // See Outcome.ExpectsOnlyAnswers.
		return formatSummary(v.Status.String(), "answers and life cycles")
	default:
		return formatSummary(v.Status.String(), "")
	}
}

// formatSummary pads the status so that the details are aligned.
func formatSummary(status, rest string) string {
	if rest == "" {
		return status
	}
	return fmt.Sprintf("%-8s  %s", status, rest)
}

// violationDetails describes a violation in a few words: the period and length of a spin (a terminator that is created
// and deleted over and over), or else which terminator is wrong and since when.
func violationDetails(o *Outcome, v *verdict.Verdict) string {
	operations := strconv.FormatUint(v.Creates+v.Deletes, 10) + " lifecycle operations"
	if isUpdatedOnly := v.Creates+v.Deletes == 0 && v.Breaches > 0; isUpdatedOnly && v.Property == "no-spin" {
		operations = strconv.FormatUint(v.Breaches, 10) + " updates"
	}
	switch {
	// The state of the whole world repeats, so the spin never ends.
	case v.Rung == verdict.Lasso:
		return fmt.Sprintf("period %s, for ever", v.Period)
	// The creates and deletes repeat, but are not proven to go on for ever.
	case v.Period > 0:
		end := "ends after"
		if v.Going {
			end = "still going after"
		}
		return fmt.Sprintf("period %s, %s %s, %s", roundDuration(v.Period), end, roundDuration(v.Length), operations)
	}
	// With gossip, a verdict may be about a controller's store or a whole router, and name no terminator.
	if o.Algorithm.Release == model.ZitiGossip && v.Subject.Service == 0 {
		return fmt.Sprintf("since %s", roundDuration(v.At.Sub(0)))
	}
	return fmt.Sprintf("%s since %s", Subject(o.Names, v.Subject), roundDuration(v.At.Sub(0)))
}

// Subject names the terminator (a router's record of hosting a service) that a verdict is about. Examples are "rtr1
// web", "rtr1 web/2" if it is not the router's first for the service, and "rtr1 web of sdk1" if an SDK process owns it.
func Subject(names *model.Names, s verdict.Subject) string {
	if s.Router == 0 {
		return "nobody"
	}
	text := names.Name(sim.Nodes, uint64(s.Router)) + " " + names.Name(model.ClassService, uint64(s.Service))
	if sdk, ok := model.SDKName(s.Index); ok {
		text += " of " + sdk
	} else if s.Index > 0 {
		text += "/" + strconv.Itoa(int(s.Index))
	}
	return text
}

// roundDuration rounds a span to about three digits. More would say nothing about a loop.
func roundDuration(d sim.Duration) sim.Duration {
	unit := sim.Millisecond
	if d >= 10*sim.Second {
		unit = sim.Second
	}
	return (d + unit/2) / unit * unit
}

// thousandths renders a number of thousandths with one digit after the point.
func thousandths(n uint64) string {
	n = (n + 50) / 100
	return strconv.FormatUint(n/10, 10) + "." + strconv.FormatUint(n%10, 10)
}
