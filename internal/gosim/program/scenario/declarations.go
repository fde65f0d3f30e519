package scenario

import (
	"errors"
	"slices"
	"strings"
	"time"

	"gyre/internal/harness"
	"gyre/sim"
)

// declaration is a kind of scenario line that has no time, such as host or expect. Its usage starts with its
// keyword.
type declaration struct {
	usage, text string
	read        func(p *Plan, rest string) error
}

func (h declaration) verb() string {
	verb, _, _ := strings.Cut(h.usage, " ")
	return verb
}

// hasVerbatimText reports whether the line contains commands, paths or regular expressions, which must not be
// normalized.
func (h declaration) hasVerbatimText() bool {
	normalized := []string{
		"link", "seed", "date", "disk", "clock", "settle", "faults", "down", "omit", "kubernetes", "ignore", "copy",
		"exec", "outages", "backoff", "timers", "disk-model", "stop-model", "rounds", "interleave", "periods", "checks",
		"vary", "client-model", "final-deletes", "quota",
	}
	return !slices.Contains(normalized, h.verb())
}

// declarations returns the syntax, help text and parser of every scenario line that is not part of the timeline.
func declarations() []declaration {
	group := func(usage, text string) declaration {
		d := declaration{usage: usage, text: text}
		d.read = func(p *Plan, rest string) error { return p.parseGroup(d.verb(), usage, rest) }
		return d
	}
	return slices.Concat([]declaration{
		group("host NODES [at TIME] [every SPAN] runs COMMAND",
			"Servers. Exiting with an error is a failure, unless every restarts them."),
		group("client NODES [at TIME] [every SPAN] runs COMMAND", "Programs that may fail. With every, they are restarted."),
		group("test NODE runs COMMAND", "A program that checks the others. The run ends when it exits."),
		{"omit NODES", "These hosts never start. Shrinking writes it for hosts that a finding does not need.",
			(*Plan).parseOmit},
		{"role NAME says REGEXP", "An alias for the host whose program last printed a matching line.", (*Plan).parseRole},
		{"link A->B latency=SPAN [jitter=SPAN]",
			"Sets the latency of a link; A<->B is both directions.", (*Plan).parseLink},
		{"assume TEXT", "Says how the scenario may differ from the deployment. Every verdict repeats it.",
			(*Plan).parseAssume},
		{"seed N", "The source of all randomness: decimal, hexadecimal, or a commit hash.",
			func(p *Plan, rest string) (err error) {
				p.hasSeedLine = true
				p.Seed, err = sim.ParseSeed(rest)
				return err
			}},
		{"date YYYY-MM-DD", "The date on the hosts' clocks at the start of the run.",
			(*Plan).parseDate},
		{"disk ext4|strict", "What survives a power loss: what ext4 keeps, or only what POSIX guarantees.",
			func(p *Plan, rest string) error {
				p.Disk = rest
				if rest != StrictDisk && rest != "ext4" {
					return errors.New("disk: write disk ext4 (the default) or disk strict")
				}
				return nil
			}},
		{faultsUsage, "The faults that gyre fuzz may inject. KINDS are verbs, network, default or none.",
			(*Plan).parseFaults},
		{"down N of NODES", "Lets gyre fuzz leave up to N of these hosts down for good.", (*Plan).parseDown},
		{"outages up to SPAN", "The longest outage that gyre fuzz may inject, by default 3h.",
			func(p *Plan, rest string) (err error) {
				p.MaxOutage, err = parseUpTo("outages", rest)
				return err
			}},
		{"backoff up to SPAN", "After an outage, programs get twice its length to retry, but at most this long.",
			func(p *Plan, rest string) (err error) {
				p.MaxBackoff, err = parseUpTo("backoff", rest)
				return err
			}},
		{"settle SPAN [without=NODES]",
			"Ends every fault, and checks the expectations after this long. The given hosts are down meanwhile.",
			(*Plan).parseSettle},
		{"scenario PATH", "In a saved finding: the scenario in which it was found, and beside which its programs are.",
			(*Plan).parseOrigin},
		{"expect", "", (*Plan).parseExpect}, // see Expectations
	}, requestDeclarations(), processDeclarations(), fileDeclarations(), clusterDeclarations(),
		clusterRuleDeclarations(), revisionDeclarations())
}

func (p *Plan) parseDate(text string) (err error) {
	if p.Date, err = time.Parse(time.DateOnly, text); err != nil {
		return errors.New("date: write date 2026-12-31")
	}
	return nil
}

func (p *Plan) parseAssume(text string) error {
	if text == "" {
		return errors.New("assume: write what, as in assume the mail server never fails")
	}
	p.Assumptions = append(p.Assumptions, text)
	return nil
}

// Directives returns the usage and description of every kind of line that a scenario can contain, for help output.
func Directives() [][2]string {
	var all [][2]string
	for _, d := range declarations() {
		if d.text != "" {
			all = append(all, [2]string{d.usage, d.text})
		}
	}
	for _, e := range Expectations() {
		all = append(all, [2]string{"expect " + e[0], e[1]})
	}
	for _, r := range AllDirectives[harness.World]() {
		all = append(all, [2]string{string(r.Usage), r.Text})
	}
	return all
}
