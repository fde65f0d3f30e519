package program

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"gyre/harness"
	"gyre/internal/finding"
)

// Cause returns the identity of the finding. Two failures are the same finding if they have the same symptom and need
// the same kinds of faults, which are the kinds that are left after shrinking.
func (f *Finding) Cause() finding.Cause {
	c := f.Plan.causeOf(f.Violation)
	if !f.Stopped {
		c.Needs, c.Unshrunk = f.Plan.faultKinds(), false
	}
	return c
}

// faultKinds returns the kinds of faults in the plan, sorted and without duplicates. They are the verbs of its steps,
// except those that end a fault or give the programs input, and stayDownKind if some hosts stay down at the end.
func (p *Plan) faultKinds() (kinds []string) {
	for _, d := range p.Steps {
		if !endsFault(d.Verb) && !p.isWorkload(d) {
			kinds = append(kinds, d.Verb)
		}
	}
	if len(p.Without) > 0 {
		kinds = append(kinds, stayDownKind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func endsFault(verb string) bool { return slices.Contains(endingVerbs(), verb) }

// endingVerbs returns the directives that only end a fault.
var endingVerbs = sync.OnceValue(func() []string {
	verbs := []string{"start"}
	for _, r := range harness.Faults[harness.World]() {
		if r.Ends != "" {
			verbs = append(verbs, r.Usage.Verb())
		}
	}
	return verbs
})

// simplerKinds maps a kind of fault to a more ordinary one with much the same effect. A bug that any restart triggers
// is one finding that needs a crash, and not one for each way of ending a program.
var simplerKinds = map[string]string{
	"unplug": "crash", "stop": "crash", "wipe": "crash", "stall": "cut", "slow": "cut", "half-open": "break",
}

// simplerFault returns d as a fault of its simpler kind, at the same time and place. It reports false if there is none.
func simplerFault(d harness.Directive) (harness.Directive, bool) {
	verb, ok := simplerKinds[d.Verb]
	simpler := harness.Directive{At: d.At, Verb: verb, Nodes: d.Nodes, Pairs: slices.Clone(d.Pairs), For: d.For}
	if verb == "break" {
		for i := range simpler.Pairs {
			simpler.Pairs[i].Both = true
		}
	}
	return simpler, ok
}

// restrictedTo returns a copy of the plan that has only the given kinds of faults. Any other fault is replaced by its
// simpler form (see simplerFault) if that is of one of these kinds, and is dropped otherwise. Steps that are no faults
// stay: those that end one, and the programs' input.
func (p *Plan) restrictedTo(kinds []string) *Plan {
	restricted := p.clone()
	restricted.Steps = nil
	if !slices.Contains(kinds, stayDownKind) {
		restricted.Without = nil // no host stays down at the end
	}
	for _, d := range p.Steps {
		if slices.Contains(kinds, d.Verb) || endsFault(d.Verb) || p.isWorkload(d) {
			restricted.Steps = append(restricted.Steps, d)
		} else if simpler, ok := simplerFault(d); ok && slices.Contains(kinds, simpler.Verb) {
			restricted.Steps = append(restricted.Steps, simpler)
		}
	}
	return restricted
}

// maxSymptomMessage is how many bytes of a message identify it.
const maxSymptomMessage = 200

// causeOf returns what the violations of one bug have in common, whatever the seed: the property, the message without
// the numbers, identifiers and host names in it, and the anomaly. One run cannot show which faults it needs.
func (p *Plan) causeOf(v *Violation) finding.Cause {
	message := p.maskData(p.identifyingMessage(v))
	message = strings.ToValidUTF8(message[:min(len(message), maxSymptomMessage)], "") // the cut may split a character
	message = strings.Join(strings.Fields(strings.TrimSuffix(message, ": ")), " ")
	return finding.Cause{Notation: finding.OfFaults, Kind: v.Property, Message: message, Class: v.Anomaly, Unshrunk: true}
}

// maskData replaces the words of a message that may vary between runs by N: those with a digit, and the names of hosts
// that run the same command as another. A series of such words, as in a date or a list, becomes a single N.
func (p *Plan) maskData(message string) string {
	message = dataWord.ReplaceAllStringFunc(message, func(word string) string {
		if strings.ContainsFunc(word, unicode.IsDigit) || p.hasSiblings(word) {
			return "N"
		}
		return word
	})
	return dataRun.ReplaceAllString(message, "N")
}

var (
	// dataWord matches a word that may be data. It includes inner dashes, so that a UUID is one word.
	dataWord = regexp.MustCompile(`[\pL\d_]+(-[\pL\d_]+)*`)
	// dataRun matches several masked words in a row, as a date, an address or a list of any length leaves them.
	dataRun = regexp.MustCompile(`-?\bN\b([ ,.:/+-]+N\b)*`)
)

// hasSiblings reports whether name is one of several hosts that run the same command.
func (p *Plan) hasSiblings(name string) bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool { return len(g.Names) > 1 && slices.Contains(g.Names, name) })
}

// identifyingMessage returns the part of a violation's text that tells one bug from another. It is empty if the
// property can fail in only one way, so that the text merely quotes the values involved. That is so for all
// expectations except "never" and "succeeds".
func (p *Plan) identifyingMessage(v *Violation) string {
	if v.Class != "" { // the check has classified the violation itself
		return v.Class
	}
	i := slices.IndexFunc(p.Expect, func(e Expectation) bool { return e.String() == v.Property })
	if i >= 0 && p.Expect[i].Kind != kindNever && p.Expect[i].Kind != kindSucceeds {
		return ""
	}
	// A program that ended without a panic may have been stopped because it was stuck. Its innermost function then varies
	// between runs, so name the outermost.
	if exit := v.Exit; exit != nil && exit.Panic == "" && exit.OuterFunc != "" {
		return exit.Status + ", in " + exit.OuterFunc
	}
	return v.Text
}
