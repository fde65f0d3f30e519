package advice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An Upgrade is the result of the search for a later version.
type Upgrade struct {
	To    string `json:"to,omitempty"`    // empty if no version can be advised
	Seeds int    `json:"seeds,omitempty"` // with which it has passed
	Text  string `json:"text"`
	// IsCutShort means that the budget has ended the search before it had a result.
	IsCutShort bool `json:"-"`

	caveat string
}

// caveatsMax is how many passing versions are examined for one without a caveat, besides the newest stable one.
const caveatsMax = 3

// A search tries later versions for one failure.
type search struct {
	*Adviser
	failure Failure
	version string      // of the nodes that the scenario does not pin
	bugs    []Diagnosis // behind the failure, as far as they are known
	whole   *search     // in the user's scenario, if this one is in a smaller scenario

	// cured is the first version that does not show the failure, though it may show another. from is the version that it
	// replaces.
	from, cured string
	fatal       []fatal // versions that pass, but whose upgrade does lasting damage
	refuted     string  // says which version has first passed the smaller scenario, and failed in the whole one
}

// A fatal is a series of versions, and the damage that an upgrade to them does.
type fatal struct {
	span
	damage string
}

// A route is a way to bring a later version into the scenario.
type route struct {
	from     string // the oldest version that it replaces
	isTarget bool   // it replaces only the targets of the scenario's own upgrades
}

// setup returns the scenario of a search with a later version.
func (r route) setup(s *search, version string) setup {
	if !r.isTarget {
		return s.setupOf(atLeast(version), atLeast(version))
	}
	in := s.setupOf(unchanged, atLeast(version))
	_, in.focus = upgradesIn(s.Plan)
	return in
}

// isProblem returns the condition for a verdict to count against a version on the route.
func (r route) isProblem(s *search) func(verdict.Verdict) bool {
	if r.isTarget {
		return s.outlastsUpgrade
	}
	return func(v verdict.Verdict) bool { return isBinding(v) || s.isFailure(v) }
}

// findUpgrade returns the advice on later versions, or nil if there are none. If the scenario is itself an upgrade, it
// first tries other targets for that.
func (s *search) findUpgrade() *Upgrade {
	targets, lastUpgrade := upgradesIn(s.Plan)
	if targets != nil {
		retarget := route{from: slices.MinFunc(targets, compareVersions), isTarget: true}
		if in := retarget.setup(s, retarget.from); s.failure.Report.Verdict(s.failure.Property).At < lastUpgrade &&
			s.isFreeOf(in, s.outlastsUpgrade) && s.standsInWhole(retarget, retarget.from) {
			return s.recommend(retarget, retarget.from)
		}
		if u := s.follow(retarget); u != nil {
			u.Text += s.objectionTo(retarget)
			return u
		}
	}
	oldest := slices.MinFunc(s.versions(), compareVersions)
	if u := s.follow(route{from: oldest}); u != nil {
		return u
	}
	switch {
	case !facts.Older(oldest, facts.Read("ziti").Newest):
		return nil
	case s.refuted != "" && (s.refusals > 0 || s.whole.refusals > 0):
		return &Upgrade{Text: "unknown: " + s.refuted + ", which is too large to try all later versions",
			IsCutShort: true}
	case s.refusals > 0:
		return &Upgrade{Text: "unknown: the scenario is too large to try all later versions; gyre shrink shortens it",
			IsCutShort: true}
	case s.refuted != "":
		return &Upgrade{Text: "no later version can be advised: " + s.refuted}
	case s.fatal != nil:
		return &Upgrade{Text: "later versions pass, but none can be advised" + s.warning()}
	case s.cured != "" && s.whole != nil:
		return &Upgrade{Text: plain(s.cured) + " ends this failure in a smaller scenario, but no later version passes that"}
	case s.cured != "":
		return &Upgrade{Text: plain(s.cured) + " does not have this failure, but no later version passes the whole scenario"}
	}
	return &Upgrade{Text: "no later version passes " + s.scenarioWords()}
}

// versions returns the versions that the nodes of the failed run have at some time.
func (s *search) versions() []string {
	all, _ := upgradesIn(s.Plan)
	for _, v := range s.Plan.Versions {
		all = append(all, versionOf(v.Release))
	}
	return slices.Compact(append(all, s.version))
}

// setupOf returns the scenario with other initial versions, and other targets of its upgrades.
func (s *search) setupOf(initial, target renaming) setup {
	algorithm, _, _ := model.RunAs(initial(s.version))
	p := withVersions(s.Plan, initial, target)
	return setup{p, algorithm, p.SettingsFor(algorithm.Version, s.failure.Set...), s.Focus}
}

// follow returns the oldest version on a route that can be advised, preferring one without a caveat, or nil.
func (s *search) follow(r route) (best *Upgrade) {
	caveats, passedOver := 0, "" // why the oldest version without the failure is not advised
	for _, versions := range spansAfter(s.Plan, r.from) {
		version, isPrerelease := versions.first, strings.Contains(versions.first, "-")
		if best != nil && (isPrerelease || s.hasSpentMuch() && s.bugCaveat("v"+best.To) == "") {
			break
		}
		if caveats >= caveatsMax && versions.last != facts.Read("ziti").Stable {
			continue
		}
		in := r.setup(s, version)
		if s.failsAtOnce(r, in) {
			continue
		}
		if s.cured == "" && s.isFreeOf(in, s.isFailure) {
			s.from, s.cured = r.from, version
		}
		if !s.isFreeOf(in, r.isProblem(s)) {
			if property := s.otherViolation(in); version == s.cured && property != "" && !r.isTarget {
				passedOver = plain(version) + " ends this failure, but violates " + property + " in " + s.scenarioWords()
			}
			continue
		}
		if !r.isTarget && !s.always(s.upgradeTo(version), fewSeeds, survives) {
			if damage := s.damageOfUpgrade(version); damage != "" {
				s.fatal = append(s.fatal, fatal{versions, damage})
			}
			continue
		}
		if !s.standsInWhole(r, version) {
			passedOver = cmp.Or(passedOver, s.refuted)
			continue
		}
		u := s.recommend(r, version)
		if passedOver != "" {
			u.Text += ". " + passedOver
		}
		if u.caveat == "" {
			return u
		}
		passedOver = cmp.Or(passedOver, u.To+" passes too, but "+u.caveat)
		if best == nil || s.bugCaveat("v"+best.To) != "" && s.bugCaveat(version) == "" { // That caveat is the gravest.
			best = u
		}
		caveats++
	}
	if best != nil && s.refusals > 0 {
		best.Text += ". Not all later versions were tried"
	}
	return best
}

// failsAtOnce reports whether a setup shows the failure in a run that stops there. Most of a spin's events come later.
func (s *search) failsAtOnce(r route, in setup) bool {
	if _, isKnown := s.resultsOf(in)[s.failure.Seed]; isKnown {
		return false
	}
	e := s.runUntil(s.failure.Property, in, s.failure.Seed)
	if e == nil || !e.Outcome.Stopped {
		return false
	}
	v := e.Outcome.Report.Verdict(s.failure.Property)
	v.Going = false // Whether it lasts is not known.
	return v.Status == verdict.Violated && s.isFailure(v) && r.isProblem(s)(v)
}

// otherViolation returns a property that the trials of a setup have violated. It returns "" if there is none, or if the
// property of the failure is among them.
func (s *search) otherViolation(in setup) (property string) {
	for _, r := range s.resultsBySeed(in) {
		if r.violates(func(v verdict.Verdict) bool { return v.Property == s.failure.Property }) {
			return ""
		}
		for _, v := range r.problems {
			if v.Status == verdict.Violated && isBinding(v) {
				property = cmp.Or(property, v.Property)
			}
		}
	}
	return property
}

// isFreeOf reports whether a setup has no such problem, with the seed of the failure and with others.
func (s *search) isFreeOf(in setup, isProblem func(verdict.Verdict) bool) bool {
	passes := func(r result) bool { return r.isFreeOf(isProblem) }
	return passes(s.try(in, s.failure.Seed)) && s.always(in, scenarioSeeds, passes)
}

// isFailure reports whether a verdict of a trial shows the failure in question.
func (s *search) isFailure(v verdict.Verdict) bool {
	own := s.failure.Report.Verdict(s.failure.Property)
	isOnlyAnswer := v.Advisory && own.Problem == verdict.Oscillates
	isOnlyAtStart := v.Early && v.At < s.Focus && !own.Early
	isMilder := own.Going && !v.Going && v.Status == verdict.Violated
	// A storm and a request that merely comes late violate the same property.
	isOtherKind := v.Property == "no-storm" && v.Status == verdict.Violated &&
		(v.Rung == verdict.Deadline) != (own.Rung == verdict.Deadline)
	return v.Property == own.Property && !isOnlyAnswer && !isOnlyAtStart && !isMilder && !isOtherKind
}

// outlastsUpgrade reports whether a problem counts against the target of the scenario's upgrade. No target can keep the
// old version from failing while that still runs, but an outage during the upgrade counts.
func (s *search) outlastsUpgrade(v verdict.Verdict) bool {
	return isBinding(v) && (!v.Early || v.Property == "reachable" && v.At >= s.Focus)
}

// upgradeTo returns the setup of a rolling upgrade from the failing versions.
func (s *search) upgradeTo(version string) setup {
	in := s.setupOf(unchanged, unchanged)
	in.plan = rollingUpgrade(s.Plan, s.version, version)
	in.set = slices.DeleteFunc(in.set, func(setting string) bool { return strings.HasPrefix(setting, outageLimit+"=") })
	_, in.focus = upgradesIn(in.plan)
	return in
}

// survives reports whether an upgrade has left the cluster working.
func survives(r result) bool {
	return r.complete && !r.dark && !r.violates(func(v verdict.Verdict) bool {
		return v.Going || v.Property == "no-missing"
	})
}

// damageOfUpgrade says what is wrong after an upgrade that the cluster has not survived. It returns "" if the trial was
// cut short.
func (s *search) damageOfUpgrade(version string) (damage string) {
	bug := facts.Of(emptyList)
	for _, r := range s.resultsOf(s.upgradeTo(version)) {
		switch {
		case !r.complete || survives(r):
		case r.dark && bug.Has(version):
			return "ends in an outage (" + bug.Issue + ")"
		case r.dark:
			return "can end in an outage"
		default:
			damage = "can leave terminators missing or spinning"
		}
	}
	return damage
}

// objectionTo returns a further sentence on what is wrong with the scenario's own upgrade, if the failure itself is
// over when that is complete. Otherwise it returns "".
func (s *search) objectionTo(retarget route) string {
	in := retarget.setup(s, retarget.from)
	if v := s.failure.Report.Verdict(s.failure.Property); v.Going || v.At >= in.focus {
		return ""
	}
	results := s.resultsOf(in)
	for _, seed := range slices.Sorted(maps.Keys(results)) {
		for _, v := range results[seed].problems {
			if v.Status == verdict.Violated && s.outlastsUpgrade(v) {
				return fmt.Sprintf(". The upgrade to %s also violates %s, with seed %s", plain(retarget.from), v.Property, seed)
			}
		}
	}
	return ""
}

// bugCaveat says so if a version still has one of the bugs behind the failure. Otherwise it returns "".
func (s *search) bugCaveat(version string) string {
	for _, bug := range s.bugs {
		if fact := facts.Of(bug.Name); fact.In == "ziti" && fact.Has(version) {
			return bug.Name + " is not fully fixed there, so it may pass only because of its timing"
		}
	}
	return ""
}

// recommend returns the advice to take a version that has passed, with the first caveat that there is.
func (s *search) recommend(r route, version string) *Upgrade {
	in := r.setup(s, version)
	u := &Upgrade{To: plain(version), Seeds: len(s.resultsOf(in))}
	name, seeds, caveat := u.To, s.describeSeeds(r, version), s.bugCaveat(version)
	if strings.Contains(name, "-") {
		name = "the prerelease " + name
	}
	if r.isTarget {
		u.Text, caveat = "upgrade to "+name+" instead", cmp.Or(caveat, s.doubtAbout(in, doubt.Faults))
		if version == r.from {
			u.Text = "finish the upgrade"
		}
		u.Text += fmt.Sprintf(". With %s, nothing fails once that upgrade is complete", seeds)
		if !s.isFreeOf(in, isBinding) {
			u.Text += "; until then, the old version still can"
		}
	} else {
		u.Text = fmt.Sprintf("upgrade to %s, controllers first. It passes with %s", name, seeds)
		caveat = cmp.Or(caveat, s.upgradeCaveat(version))
		if why := s.doubtAbout(in, doubt.Of); why != "" && why != caveat {
			caveat = strings.TrimSuffix(why+"; and "+caveat, "; and ")
		}
	}
	if caveat != "" {
		u.Text, u.caveat = u.Text+". But "+caveat, caveat
	}
	u.Text += s.warning()
	return u
}

// upgradeCaveat says what harm an upgrade does that the cluster survives. It returns "" if there is none.
func (s *search) upgradeCaveat(version string) string {
	in := s.upgradeTo(version)
	isHarm := func(v verdict.Verdict) bool {
		return v.Status == verdict.Violated && v.At >= sim.Time(upgradeStart) && s.outlastsUpgrade(v)
	}
	for seed := s.FirstSeed; seed != s.FirstSeed+fewSeeds; seed++ {
		problems := s.resultsOf(in)[seed].problems
		if i := slices.IndexFunc(problems, isHarm); i >= 0 {
			return "the upgrade itself can fail: " + problems[i].Sentence().Brief()
		}
	}
	return s.doubtAbout(in, func(o *play.Outcome, from string) []doubt.Doubt {
		anyway := doubt.Faults(s.failure.Outcome, from)
		return slices.DeleteFunc(doubt.Faults(o, from), func(d doubt.Doubt) bool {
			return slices.ContainsFunc(anyway, func(old doubt.Doubt) bool { return old.Why == d.Why })
		})
	})
}

// warning returns further sentences about the versions to avoid, or "".
func (s *search) warning() (text string) {
	var damages []string
	names := map[string][]string{}
	for _, v := range s.fatal {
		if names[v.damage] == nil {
			damages = append(damages, v.damage)
		}
		names[v.damage] = append(names[v.damage], strings.Join(slices.Compact([]string{plain(v.first), plain(v.last)}), "-"))
	}
	for _, damage := range damages {
		text += ". An upgrade to " + strings.Join(names[damage], " or ") + " " + damage
	}
	return text
}
