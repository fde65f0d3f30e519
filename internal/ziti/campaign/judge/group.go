package judge

import (
	"iter"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/model"
)

// Groups makes one finding of the properties that one mistake violates. The most telling violation of a run leads, and
// the others are its effects. Another run of the same mistake may violate only some of those properties. If one of its
// violations looks like an effect of an earlier lead, they belong to that lead too.
//
// That must never turn a search green. So the caller groups only under a lead that fails it, or whose file has named
// the effect before it was accepted: see EffectsNote.
type Groups[V comparable] struct {
	Key       func(V) string       // is the same for violations that look alike
	StandsFor func(lead, v V) bool // reports whether v may be an effect of lead; if it is nil, any may

	leads map[string]V // by the key of an effect
}

// Leads yields each violation of a run with its lead, which may be itself. They must be in order, the most telling
// first. StandsFor is asked about a violation only after the ones before it have been yielded.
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
			if i := slices.IndexFunc(candidates, func(c V) bool { return g.StandsFor == nil || g.StandsFor(c, v) }); i >= 0 {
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

// Lead returns the lead that has been remembered for a key, or the zero value.
func (g *Groups[V]) Lead(key string) V { return g.leads[key] }

// StandsAlone reports whether a failure always has its own finding, as a user's check and a failed assertion do.
func StandsAlone(property string, isOfCheck bool) bool { return isOfCheck || property == verdict.Fault }

// MayBeEffect reports whether one mistake in the algorithm a may have caused both v and lead. A bug that is known by
// name is a finding of its own. An old release has many bugs at once, and so may one to which bugs were added.
func MayBeEffect(v, lead attribution.Violation, a model.Algorithm) bool {
	return v.Algorithm == lead.Algorithm && v.Bug == "" && lead.Bug == "" &&
		attribution.Covers(a) && a.Switches().OfKind(model.KnownBug).Empty()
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
