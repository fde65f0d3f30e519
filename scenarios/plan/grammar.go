package plan

import (
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/internal/zitibase/cluster"
)

// Help describes a directive for people.
type Help struct {
	Verb   string
	Usage  string
	Text   string // one sentence
	Reason string // why no built-in scenario uses it, if none does
	Head   bool   // it belongs to the header of a scenario and takes no time
}

// Directives describes every line that a scenario can have, the header first.
func Directives() []Help {
	var list []Help
	for _, h := range headerLines() {
		list = append(list, h.Help)
	}
	for _, f := range timeline.forms {
		list = append(list, Help{Verb: f.Usage.Verb(), Usage: string(f.Usage), Text: f.Text, Reason: f.Reason})
	}
	return list
}

// timeline has the directives of the timeline, in order and by name. It has their forms only: if it also had what they
// do, every package that reads scenarios would compile the kernel.
var timeline = newTimeline() //tidy:ok constant table

type timelineForms struct {
	forms  []harness.Form
	byVerb map[string]*harness.Form
}

func newTimeline() timelineForms {
	t := timelineForms{cluster.Forms(), map[string]*harness.Form{}}
	for i := range t.forms {
		t.byVerb[t.forms[i].Usage.Verb()] = &t.forms[i]
	}
	return t
}

// Form returns the form of a directive of the timeline, or nil.
func Form(verb string) *harness.Form { return timeline.byVerb[verb] }

// EffectsOf returns what a directive prevents or changes, according to the row of its verb.
func EffectsOf(d *Directive) harness.Effects {
	if form := Form(d.Verb); form != nil {
		return form.Effects
	}
	return 0
}

// HasEffect reports whether one of the steps has one of the effects.
func HasEffect(steps []Directive, effects harness.Effects) bool {
	return slices.ContainsFunc(steps, func(d Directive) bool { return EffectsOf(&d)&effects != 0 })
}

// Text prints a directive without its time.
func Text(d *Directive) string {
	if form := Form(d.Verb); form != nil {
		return form.Usage.Print(d)
	}
	return d.Verb
}

// headerLine describes one kind of header line: its help text and the function that parses its arguments.
type headerLine struct {
	Help
	read func(p *parser, args []string)
}

// headerLines returns the grammar of a scenario's header. It also lists settle and expect for the help text; those
// follow the timeline and have no read function, because the parser handles them itself.
func headerLines() []headerLine {
	list := []headerLine{
		{Help{Usage: "cluster controllers=N routers=N [voters=N] [spares=N]",
			Text: "The controllers ctl1, ctl2, ... and the routers rtr1, rtr2, ... Spares are more controllers, with " +
				"the next numbers, which wait for join."},
			(*parser).readCluster},
		{Help{Usage: "service NAME on ROUTERS [terminators=N]",
			Text: "A service that routers host from the start."}, (*parser).readService},
		{Help{Usage: "services N on ROUTERS [each=N] [terminators=N]",
			Text: "The services svc1 to svcN, all on every router, or in turn so that each router hosts N of them."},
			(*parser).readServices},
		{Help{Usage: "sdk SERVICE via ROUTERS [x=N] [max=N] [client=NAME] [legacy=CTL]",
			Text: "Programs with an SDK, sdk1 and on, that host the service via each router. client: which SDK, as in " +
				"sdk-golang-1.2.7 or ziti-edge-tunnel-1.5.0; max: each wants so many terminators; legacy: only CTL knows them."},
			(*parser).readSDK},
		{Help{Usage: "seed N",
			Text: "The number that all chance comes from: decimal, hexadecimal, or a commit hash."}, (*parser).readSeed},
		{Help{Usage: "set NAME=VALUE ...",
			Text: "A parameter of the model that differs from its default."}, (*parser).readSettings},
		{Help{Usage: "link A->B latency=SPAN [jitter=SPAN]",
			Text: "A link that is slower or faster than the others; A<->B is both directions."}, (*parser).readLink},
		{Help{Usage: "twin ROUTER of ROUTER",
			Text:   "The first has the identity of the second, as a copied container has.",
			Reason: "it is a misconfiguration, which no release survives: see docs/openziti/open-bugs.md"},
			(*parser).readTwin},
		{Help{Usage: "version NODES RELEASE",
			Text: "The nodes run this release or version, whatever the algorithm; controllers of two of them refuse every " +
				"write."},
			(*parser).readVersion},
		{Help{Usage: "standalone",
			Text:   "The only controller has no raft, as by default before OpenZiti 2.0. Otherwise it is a cluster of one.",
			Reason: "it is for the scenarios of your own installation"}, (*parser).readStandalone},
		{Help{Usage: "connect manual",
			Text: "Routers are told of controllers by connect directives, and by those they reach; not of all at the start."},
			(*parser).readManual},
		{Help{Usage: "shuffle",
			Text:   "Events of one instant come in an order that the seed chooses, instead of first come, first served.",
			Reason: "it is for generated scenarios: what a person writes down has an order"}, (*parser).readShuffle},
		{Help{Usage: "model N", Text: "No effect: every scenario runs in today's model.",
			Reason: "earlier releases have written it into the files that they saved"}, (*parser).readModel},
		{Help{Usage: "[TIME] settle SPAN [without=NODES]",
			Text: "Ends every fault and half an upgrade, brings everything up, and checks after at most this long. " +
				"What is broken at the nodes of without= stays broken: the others must converge beside them."}, nil},
		{Help{Usage: "expect PROPERTY",
			Text: "What the property comes to: a line ---- and a line per algorithm follow, up to an empty line."}, nil},
	}
	for i := range list {
		verb, _, _ := strings.Cut(strings.TrimPrefix(list[i].Usage, "[TIME] "), " ")
		list[i].Verb, list[i].Head = verb, true
	}
	return list
}
