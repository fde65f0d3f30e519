package verdict

import "gyre/internal/harness/evidence"

// These types are defined in package evidence, because subjects other than OpenZiti report results with them too.
type (
	// Status is the outcome of checking a property.
	Status = evidence.Status
	// Rung is the strength of the evidence for a violation.
	Rung = evidence.Rung
	// Bucket identifies a kind of finding.
	Bucket = evidence.Bucket
)

// The values of Status.
const (
	Holds     = evidence.Holds
	Violated  = evidence.Violated
	Unknown   = evidence.Unknown
	NotJudged = evidence.NotJudged
)

// The values of Rung, weakest first.
const (
	None             = evidence.None
	Score            = evidence.Score
	Deadline         = evidence.Deadline
	Statistical      = evidence.Statistical
	AdversarialLasso = evidence.AdversarialLasso
	Closure          = evidence.Closure
	Lasso            = evidence.Lasso
	Witness          = evidence.Witness
)

// Fault replaces the property name in the bucket of a run that ended with a failed assertion.
const Fault = evidence.Fault

// ListBuckets formats buckets for an error message.
func ListBuckets(found []Bucket) string { return evidence.ListBuckets(found) }
