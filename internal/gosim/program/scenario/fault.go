package scenario

import (
	"slices"
	"strings"
	"sync"

	"gyre/internal/gosim/kube"
	"gyre/internal/harness"
	"gyre/sim"
)

// A scenario may say which faults its system promises to survive. A search then injects only those, and shrinking stays
// within them, so that a finding is never a broken promise that nobody made.

// A FaultRule allows some kinds of faults on some hosts during some time. A fault is allowed if any rule allows it.
type FaultRule struct {
	Kinds []string // verbs, or the words of faultFamily
	Hosts []string // nil is the default targets; a link must have one of them at an end
	From  sim.Time
	Until sim.Time // by when the faults are over; 0 is no limit
}

const faultsUsage = "faults KINDS [on NODES] [from TIME] [until TIME]"

// faultFamily returns the verbs that a word of a faults line stands for. It reports false for an unknown word.
func faultFamily(word string) (verbs []string, known bool) {
	for _, r := range AllDirectives[harness.World]() {
		if standsFor(word, r.Usage) {
			verbs = append(verbs, r.Usage.Verb())
		}
	}
	return verbs, len(verbs) > 0 || word == "none"
}

// standsFor reports whether a word of a faults line includes the directive with the given usage.
func standsFor(word string, u harness.Usage) bool {
	verb := u.Verb()
	inFamily := word == "network" && u.Links() || word == "default" && !optInFault(verb)
	return IsFault(verb) && (inFamily || verb == harness.CanonicalVerb(word) || KindOf(verb) == word)
}

// KindOf returns the kind of fault that a verb counts as, in causes and in faults lines. A fault that is only a
// well-aimed form of another has the kind of that one, so that a finding keeps its identity whichever of them shows it.
func KindOf(verb string) string {
	switch verb {
	case LoseMessage:
		return "break"
	case CrashOnCommit:
		return "crash"
	}
	return verb
}

// IsFault reports whether a search can generate directives with this verb.
func IsFault(verb string) bool {
	return !endsFault(verb) && verb != "tell" && verb != "upgrade" && !IsClusterWorkload(verb)
}

// IsInput reports whether directives with this verb give the programs work.
func IsInput(verb string) bool { return verb == "tell" || IsClusterWorkload(verb) }

// optInFault reports whether verb is a fault that correct programs may answer by exiting, or by ending in another
// state. By default a search injects such a fault only if the scenario itself uses it.
func optInFault(verb string) bool {
	return slices.Contains([]string{
		"wipe", "full-disk", "read-only-disk", "failing-reads", "failing-writes", "failing-syncs", "wrong-bits",
	}, verb) || kube.IsPodFault(verb)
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

// String formats the rule as a faults line of a scenario.
func (r FaultRule) String() string {
	text := "faults " + strings.Join(r.Kinds, ",")
	if r.Hosts != nil {
		text += " on " + harness.Join(r.Hosts)
	}
	if r.From != 0 {
		text += " from " + r.From.String()
	}
	if r.Until != 0 {
		text += " until " + r.Until.String()
	}
	return text
}

// HasKind reports whether the rule names the directive with the given usage.
func (r FaultRule) HasKind(u harness.Usage) bool {
	return slices.ContainsFunc(r.Kinds, func(word string) bool { return standsFor(word, u) })
}

func (r FaultRule) allows(d harness.Directive) bool {
	listed := func(name string) bool { return r.Hosts == nil || slices.Contains(r.Hosts, name) }
	otherHost := slices.ContainsFunc(d.Nodes, func(name string) bool { return !listed(name) })
	otherLink := slices.ContainsFunc(d.Pairs, func(p harness.Pair) bool { return !listed(p.From) && !listed(p.To) })
	inTime := d.At >= r.From && (r.Until == 0 || d.At.Add(d.For) <= r.Until)
	return r.HasKind(UsageOf(d.Verb)) && inTime && !otherHost && !otherLink
}

// stayDownKind is the kind of fault, in a cause, of a plan that leaves hosts down.
const stayDownKind = "stay-down"

// simplerKinds maps a kind of fault to a more ordinary one with much the same effect. A bug that any restart triggers
// is one finding that needs a crash, and not one for each way of ending a program.
var simplerKinds = map[string]string{
	"unplug": "crash", "stop": "crash", "wipe": "crash", "stall": "cut", "slow": "cut", "half-open": "break",
}

// SimplerFault returns d as a fault of its simpler kind, at the same time and place. It reports false if there is none.
func SimplerFault(d harness.Directive) (harness.Directive, bool) {
	verb, ok := simplerKinds[d.Verb]
	simpler := harness.Directive{At: d.At, Verb: verb, Nodes: d.Nodes, Pairs: slices.Clone(d.Pairs), For: d.For}
	if verb == "break" {
		for i := range simpler.Pairs {
			simpler.Pairs[i].Both = true
		}
	}
	return simpler, ok
}

// RestrictedTo returns a copy of the plan that has only the given kinds of faults. Any other fault is replaced by its
// simpler form (see SimplerFault) if that is of one of these kinds, and is dropped otherwise. Steps that are no faults
// stay: those that end one, and the programs' input.
func RestrictedTo(p *Plan, kinds []string) *Plan {
	restricted := p.Clone()
	restricted.Steps = nil
	if !slices.Contains(kinds, stayDownKind) {
		restricted.Without = nil // no host stays down at the end
	}
	for _, d := range p.Steps {
		if slices.Contains(kinds, KindOf(d.Verb)) || endsFault(d.Verb) || p.isWorkload(d) {
			restricted.Steps = append(restricted.Steps, d)
		} else if simpler, ok := SimplerFault(d); ok && slices.Contains(kinds, simpler.Verb) {
			restricted.Steps = append(restricted.Steps, simpler)
		}
	}
	return restricted
}
