package samecause

import (
	"slices"
	"strings"
	"unicode"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// This file keeps the cause of a user's check that fails. A check knows no excuse, so most scenarios can be shrunk into
// one that fails it for another reason: a rule about outages is broken by a crash of the only router.

// A change turns a run into another, in which a check may pass.
type change func(*plan.Plan, play.Options) (*plan.Plan, play.Options)

// changes returns the changes that tell the causes of a failed check apart.
func changes(hasRegistry bool) []change {
	all := []change{
		func(p *plan.Plan, o play.Options) (*plan.Plan, play.Options) { // A correct algorithm runs it.
			o.Algorithm, p = excuse.Correct(p)
			o.Registry = nil
			return p, o
		},
		func(p *plan.Plan, o play.Options) (*plan.Plan, play.Options) { // Nothing happens.
			p = p.Clone()
			p.Steps = nil
			return p, o
		},
	}
	if !hasRegistry {
		return all
	}
	return append(all, func(p *plan.Plan, o play.Options) (*plan.Plan, play.Options) {
		o.Registry = nil
		return p, o
	})
}

// checkFailsAlike returns the condition that a user's check fails as it does in p: its message names the same services
// and nodes, whatever change makes it pass in p still does, and the same known bugs cause it.
func (s *Shrinker) checkFailsAlike(p *plan.Plan, options play.Options) func(*play.Outcome) bool {
	options.Observers = nil
	passes := func(p *plan.Plan, with change) bool {
		o, err := s.Case.Run(with(p, options))
		return err == nil && o.Report.Verdict(s.bucket.Property).Status == verdict.Holds
	}
	cures := slices.DeleteFunc(changes(options.Registry != nil), func(c change) bool { return !passes(p, c) })
	hasSameBugs := attribution.SameCause(s.bucket.Property, func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.Checks = options.Checks
		return s.Case.Run(p, o)
	})
	var first *[]string
	return func(o *play.Outcome) bool {
		names := namesIn(o.Report.Verdict(s.bucket.Property).Text, p)
		if first == nil {
			first = &names
		}
		// A generated scenario has no names that a user would recognize, and the fixes of bugs are in no user's registry.
		return (!s.keepsNames || slices.Equal(names, *first)) &&
			!slices.ContainsFunc(cures, func(c change) bool { return !passes(o.Plan, c) }) &&
			(options.Registry != nil || hasSameBugs(o))
	}
}

// namesIn returns the services and nodes of p that the first line of a message names, in its order.
func namesIn(message string, p *plan.Plan) []string {
	line, _, _ := strings.Cut(message, "\n")
	names := p.Names()
	var found []string
	for word := range strings.FieldsFuncSeq(line, func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("-_.", c)
	}) {
		word = strings.TrimRight(word, ".")
		if slices.Contains(names.Services, word) || slices.Contains(names.Nodes, word) {
			found = append(found, word)
		}
	}
	return found
}
