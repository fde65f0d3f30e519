package campaign

import "gyre/internal/finding"

// A StopRule says which finding ends a campaign early.
type StopRule int

// The rules.
const (
	StopNever     StopRule = iota
	StopAtNew              // a finding that is new and fails the run
	StopAtFailure          // any finding that fails the run, even if it was saved before
)

// At reports whether the finding ends the campaign.
func (r StopRule) At(f finding.Finding) bool {
	return f.Fails && (r == StopAtFailure || r == StopAtNew && f.State == finding.New)
}

// Func returns the rule as Campaign.StopsAt needs it.
func (r StopRule) Func() func(finding.Finding) bool {
	if r == StopNever {
		return nil
	}
	return r.At
}
