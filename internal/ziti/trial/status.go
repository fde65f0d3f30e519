package trial

import (
	"gyre/checker/verdict"
	"gyre/scenarios/play"
)

// A Status is what one run shows about one check. Only Holds is evidence of a cure, and only Violated of harm.
type Status uint8

// The statuses.
const (
	Undecided     Status = iota // the run has ended early or was too short
	Holds                       // also if nothing happened that could have violated the check
	Violated                    // the run has failed the check
	NotApplicable               // the check is not made, as that of linearizability under gossip
)

// StatusOf returns what a run shows about a property, or about verdict.Fault. The outcome may be nil.
func StatusOf(o *play.Outcome, property string) Status {
	if o == nil {
		return Undecided
	}
	switch v := o.Report.Verdict(property); {
	case o.Breaks(property), o.Fault != nil && property == verdict.Fault:
		return Violated
	case o.Fault != nil || o.Limit != nil || v.Status == verdict.Unknown:
		return Undecided
	case v.Unchecked || v.Status == 0 && property != verdict.Fault:
		return NotApplicable
	}
	return Holds
}

// WhyUndecided says why a run leaves some property undecided. It returns "" if the run decides all of them.
func WhyUndecided(o *play.Outcome) string {
	if o.Limit != nil {
		return o.Limit.Error()
	}
	for _, v := range o.Report.Verdicts {
		if v.Status == verdict.Unknown {
			return v.Property + " is unknown: " + v.Sentence().Brief()
		}
	}
	return ""
}
