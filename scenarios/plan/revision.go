package plan

import (
	"cmp"
	"slices"
	"strconv"

	"gyre/internal/harness"
	"gyre/model"
)

// A correction of the model changes runs, but a saved failure must replay as it was recorded. So a scenario can name a
// revision of the model. Revision 1 lacks the TCP keep-alive of routers, the client fault hangs-without-controllers,
// the limit of old C SDKs to one router, and the return of a program to a router that it has moved away from.
// Revisions 1 and 2 have one queue for the writes that all followers forward. Revisions 1 to 3 have the bugs S39, S48
// and S50, which OpenZiti lacks. For later corrections, see UpToRevision4 to UpToRevision6 in model.Config.
// Gyre's own fixes have one form in all revisions, since no release of OpenZiti has had them.
// A scenario that names no revision means the latest.
// A saved file that names none has the runs of the first, because that one did not write the line.
const (
	firstRevision = iota + 1
	secondRevision
	thirdRevision
	fourthRevision
	fifthRevision
	sixthRevision
	latestRevision
)

func revisionHelp() Help {
	usage := "model 1"
	for n := firstRevision + 1; n <= latestRevision; n++ {
		usage += "|" + strconv.Itoa(n)
	}
	return Help{Usage: usage, Text: "The revision of the model: " + strconv.Itoa(latestRevision) +
		", except in failures that earlier releases have saved."}
}

func (p *parser) readRevision(args []string) {
	if len(args) != 1 || Serial(args[0], "") < firstRevision || Serial(args[0], "") > latestRevision {
		p.errorf("model", "write model 7 (the default), 6, 5, 4, 3, 2 or 1; any later revision needs a newer gyre")
		return
	}
	p.checkOnlyLine("model")
	p.plan.Revision = Serial(args[0], "")
}

// UsesFirstRevision reports whether the scenario runs in the model as it was before its first correction.
func (p *Plan) UsesFirstRevision() bool { return p.Revision == firstRevision }

// HasOneForwardQueue reports whether the scenario runs in a revision that needs model.Config.OneForwardQueue.
func (p *Plan) HasOneForwardQueue() bool {
	return p.Revision == firstRevision || p.Revision == secondRevision
}

// HasWithdrawnBugs reports whether the scenario runs in a revision that needs model.Config.WithdrawnBugs.
func (p *Plan) HasWithdrawnBugs() bool { return p.Revision != 0 && p.Revision <= thirdRevision }

// IsUpToRevision4 reports whether the scenario runs in a revision that needs model.Config.UpToRevision4.
func (p *Plan) IsUpToRevision4() bool { return p.Revision != 0 && p.Revision <= fourthRevision }

// IsUpToRevision5 reports whether the scenario runs in a revision that needs model.Config.UpToRevision5.
func (p *Plan) IsUpToRevision5() bool { return p.Revision != 0 && p.Revision <= fifthRevision }

// IsUpToRevision6 reports whether the scenario runs in a revision that needs model.Config.UpToRevision6.
func (p *Plan) IsUpToRevision6() bool { return p.Revision != 0 && p.Revision <= sixthRevision }

// ToSaved returns the scenario as a corpus file or a certificate has it. FromSaved is its inverse.
func (p *Plan) ToSaved() *Plan { return p.withDefaultRevision(latestRevision, p.savedDefault()) }

// FromSaved returns the scenario that p means if it was read from a corpus file or a certificate.
func (p *Plan) FromSaved() *Plan { return p.withDefaultRevision(p.savedDefault(), latestRevision) }

// withDefaultRevision translates p from a text whose default revision is from to one whose default is to.
func (p *Plan) withDefaultRevision(from, to int) *Plan {
	translated := *p
	switch {
	case from == to:
	case p.Revision == 0:
		translated.Revision = from
	case p.Revision == to:
		translated.Revision = 0
	}
	return &translated
}

// savedDefault returns the revision of a saved file that names none: the latest in which p runs as in the first.
func (p *Plan) savedDefault() int {
	switch {
	case p.changesInSecondRevision():
		return firstRevision
	case p.Controllers+p.Spares > 1:
		return secondRevision
	default:
		return thirdRevision
	}
}

// changesInSecondRevision reports whether the first two revisions can differ in a run of p.
func (p *Plan) changesInSecondRevision() bool {
	differs := func(s SDKs) bool {
		const noLeader = 0
		hasSpare := cmp.Or(s.Max, model.MaxTerminators) < len(p.Resolve(s.Via, noLeader))
		return s.Client != "" || hasSpare
	}
	return slices.ContainsFunc(p.SDKs, differs) ||
		len(p.SDKs) > 0 && HasEffect(p.Steps, harness.SilencesLink|harness.BreaksOneEnd)
}
