package judge

import (
	"iter"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/model"
)

// Groups makes one finding of the properties that one mistake violates. The most telling violation of a run leads, and
// the others are its effects. Another run of the same mistake may violate only some of those properties. If one of its
// violations looks like an effect of an earlier lead, they belong to that lead too. Lead.StandsFor decides.
type Groups[V comparable] struct {
	Key  func(V) string // is the same for violations that look alike
	Lead func(V) Lead   // says what the caller knows about the finding of a violation
	// HasFinding reports whether a violation has a finding of its own already. It may be nil.
	HasFinding func(V) bool

	leads map[string]V // by the key of an effect
}

// Leads yields each violation of a run with its lead, which may be itself. They must be in order, the most telling
// first. The caller is asked about a violation only after the ones before it have been yielded.
func (g *Groups[V]) Leads(run []V) iter.Seq2[V, V] {
	return func(yield func(v, lead V) bool) {
		var own, earlier []V
		for _, v := range run {
			if lead, ok := g.leads[g.Key(v)]; ok && earlier == nil {
				earlier = []V{lead}
			}
		}
		for _, v := range run {
			lead, candidates := v, slices.Concat(own, earlier)
			standsFor := func(c V) bool { return g.Lead(c).StandsFor(g.Lead(v).Violation) }
			if i := slices.IndexFunc(candidates, standsFor); i >= 0 && (g.HasFinding == nil || !g.HasFinding(v)) {
				lead = candidates[i]
			} else {
				own = append(own, v)
			}
			if !yield(v, lead) {
				return
			}
		}
	}
}

// Remember makes lead stand for the violations of later runs that look like v, unless another does. It reports whether
// none did.
func (g *Groups[V]) Remember(v, lead V) bool {
	if _, ok := g.leads[g.Key(v)]; ok {
		return false
	}
	if g.leads == nil {
		g.leads = map[string]V{}
	}
	g.leads[g.Key(v)] = lead
	return true
}

// Remembered returns the lead that has been remembered for a key, or the zero value.
func (g *Groups[V]) Remembered(key string) V { return g.leads[key] }

// A Lead is the finding of a violation, which may stand for other violations of the same run.
type Lead struct {
	attribution.Violation

	Fails      bool     // it fails the command, and nothing may yet excuse it
	Effects    []string // the properties that its file names; see EffectsNote
	IsSavedRun bool     // the run is the very one that its file has saved
}

// StandsFor reports whether v needs no finding of its own. That never turns a command green: the lead fails it, or v
// was there when the file of the lead was accepted. A bug that is known by name is a finding of its own.
func (l Lead) StandsFor(v attribution.Violation) bool {
	switch {
	case l.IsSavedRun:
		return true
	case v.Algorithm != l.Algorithm || v.Bug != "" || StandsAlone(v.Property) || StandsAlone(l.Property):
		return false
	}
	return slices.Contains(l.Effects, v.Property) || l.Fails && l.Bug == ""
}

// StandsAlone reports whether a failure always has its own finding, as a user's check and a failed assertion do.
func StandsAlone(property string) bool {
	return !slices.ContainsFunc(checker.AllProperties(), func(p verdict.Property) bool { return p.Name == property })
}

// IsRecorded reports whether a campaign saves the violations of an algorithm as recordings. An old release has many
// bugs at once, and so may one to which bugs were added. A recording is known from then on, so it leads nothing.
func IsRecorded(a model.Algorithm) bool {
	return !attribution.Covers(a) || !a.Switches().OfKind(model.KnownBug).Empty()
}

// Concerns reports whether the replay of a file with the given cause can tell anything about a property or a check. A
// check may assume the services and the length of the test's own scenario, which shrinking has changed. So checks and
// built-in properties do not judge each other's files. One that was written by hand has no cause.
func Concerns(cause finding.Cause, property string, checks []checker.Check) bool {
	isInvolved := func(c checker.Check) bool { return c.Name == property || cause.IsKind(c.Name) }
	return cause.IsZero() || cause.IsKind(property) || !slices.ContainsFunc(checks, isInvolved)
}

// Names reports whether accepting a file may cover a violation of a property. lines are those of the file. One that was
// written by hand has no cause, and is about its whole run.
func Names(cause finding.Cause, lines []string, property string) bool {
	return cause.IsZero() || cause.IsKind(property) || slices.Contains(Effects(lines), property)
}

const effectsNote = "# also violates: "

// EffectsNote returns the line with which a saved file names the effects of its violation. Accepting the file covers
// those and no others, so the line must not change afterwards.
func EffectsNote(properties []string) string { return effectsNote + strings.Join(properties, " ") }

// IsEffectsNote reports whether EffectsNote has written a line.
func IsEffectsNote(line string) bool { return strings.HasPrefix(line, effectsNote) }

// Effects returns the properties that the lines of a file name as effects.
func Effects(lines []string) []string {
	if i := slices.IndexFunc(lines, IsEffectsNote); i >= 0 {
		return strings.Fields(strings.TrimPrefix(lines[i], effectsNote))
	}
	return nil
}
