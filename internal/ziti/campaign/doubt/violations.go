package doubt

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/play"
)

// suppositions lists the gaps that can cause a violation, and that a rerun can close by an assumption.
var suppositions = []struct {
	play.Supposed
	concerns func(s *situation) bool // false if the assumption cannot help, which saves the rerun
	id, why  string
}{{
	play.Supposed{Probes: true}, (*situation).maySilenceProgram, "probes",
	"a real program closes a connection that is silent for a minute, and the model keeps this one open",
}, {
	play.Supposed{TCPTimeouts: true}, (*situation).maySilence, "tcp-timeouts",
	"TCP ends a silent connection within about a quarter of an hour, and the model keeps this one open",
}, {
	play.Supposed{LoginsEnd: true}, (*situation).keepsExpiredLogin, "logins-end",
	"a real program may close its connections when its login expires, and the model keeps them open",
}, {
	play.Supposed{SlowStart: true}, func(s *situation) bool { return s.startsSomeRouter() && s.failsOnlyInTime() },
	"slow-start", "a real router hosts nothing in its first second (set start-look=1s), and that of the model does",
}}

// Violations returns a doubt for each gap of the model on which a violation of run o depends. tested is the version
// under test. A run without a real version has none, because its violations are statements about the model.
func Violations(o *play.Outcome, tested string) []Doubt {
	return withinBudget(o, func(o *play.Outcome) []Doubt { return gapsBehindViolations(o, tested) })
}

func gapsBehindViolations(o *play.Outcome, tested string) (doubts []Doubt) {
	if o.Plan == nil || o.Fault != nil || !Violates(o, nil) {
		return nil
	}
	s := &situation{o.Plan, o, tested, VersionsIn(o.Plan, tested), ClientsIn(o.Plan)}
	if s.versions == nil {
		return nil
	}
	for _, find := range []func() []Doubt{
		s.afterFaults, s.fromUnreadVersion, s.fromRestore, s.fromCountedRefusals,
		s.fromSuppositions, s.fromLegacySessions,
	} {
		if Violates(o, doubts) {
			doubts = append(doubts, find()...)
		}
	}
	return doubts
}

// causing returns a doubt about some violated properties, if there are any.
func causing(properties []string, t Topic, why string) []Doubt {
	if len(properties) == 0 {
		return nil
	}
	return []Doubt{{Topic: t, RunAs: "in the model", Why: why, Breaks: properties, Causes: properties}}
}

// unless returns a doubt about the violations that a variant cures. difference says how the model differs from that.
func (s *situation) unless(withoutGap variant, t Topic, difference string) []Doubt {
	cured := s.curedBy(withoutGap)
	return causing(cured, t.of(cured),
		difference+". Without that difference the run does not violate "+strings.Join(cured, ", "))
}

func (s *situation) fromSuppositions() (doubts []Doubt) {
	for _, row := range suppositions {
		if Violates(s.outcome, doubts) && row.concerns(s) {
			doubts = append(doubts, s.unless(s.supposing(row.Supposed), Topic{Kind: row.id}, row.why)...)
		}
	}
	return doubts
}

// failsOnlyInTime reports whether a delay of a few seconds can change each property that the run violates.
func (s *situation) failsOnlyInTime() bool {
	isUntimed := func(v *verdict.Verdict) bool { return !slices.Contains(timedProperties, v.Property) }
	return violatedWhere(s.outcome, isUntimed) == nil
}

// fromUnreadVersion finds the violations of a version that was not read, and may have fixes from the newest that was.
func (s *situation) fromUnreadVersion() []Doubt {
	if s.tested == "" {
		return nil
	}
	newest, _, _ := model.ForVersion(facts.Read("ziti").Newest)
	if _, status := facts.Known("ziti", s.tested); status != facts.Newer || newest.Name == s.outcome.Algorithm.Name {
		return nil
	}
	return s.unless(func(o play.Outcome) (*play.Outcome, error) {
		o.Algorithm = newest
		return o.Supposing(play.Supposed{})
	}, Topic{Kind: "later-fixes", Version: s.tested},
		fmt.Sprintf("%s was not read, and may have fixes of %s that its model lacks", s.tested, newest.Version))
}

// fromRestore finds the violations due to the command that restores a database, in a version that lacks it. There an
// operator can only copy the file.
func (s *situation) fromRestore() []Doubt {
	if !s.restoresAsLaterVersions() {
		return nil
	}
	byCopy := s.plan.Clone()
	for i := range byCopy.Steps {
		if d := &byCopy.Steps[i]; d.Verb == "restore" {
			d.Word = "copied"
		}
	}
	return s.unless(withPlan(byCopy), Topic{Kind: "restore-command"},
		"this version restores a database only from a copied file (ziti#2408), and the model uses a later command")
}

// fromCountedRefusals finds a storm in which the model has estimated the number of requests: see model.Config.Crowded.
func (s *situation) fromCountedRefusals() []Doubt {
	if !s.isCrowded() || !s.outcome.Breaks("no-storm") {
		return nil
	}
	h := historyOf(s.outcome, s.tested)
	return causing(violatedWhere(s.outcome, func(v *verdict.Verdict) bool {
		return v.Property == "no-storm" &&
			slices.ContainsFunc(h.routers, func(r *process) bool { return h.mayAffect(r, r.firstCounted, v) })
	}), Topic{Kind: crowded}, countedRefusals)
}

// Violates reports whether run o has a violation that is not advisory and that none of the doubts concerns.
func Violates(o *play.Outcome, doubts []Doubt) bool {
	return slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool {
		return !v.Advisory && Status(&v, doubts) == verdict.Violated
	})
}

// Excuses reports whether run o has violations, all of which depend on gaps of the model. Its result is not known.
func Excuses(o *play.Outcome, doubts []Doubt) bool { return Violates(o, nil) && !Violates(o, doubts) }
