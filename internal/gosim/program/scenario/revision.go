package scenario

import (
	"fmt"
	"slices"
	"strings"
)

// The first revisions of the rules that have changed between releases.
const (
	FirstModel   = "1" // of disks, stops, clients and the checks of operators
	ClockStands  = "stands"
	TimersPolled = "polled"
	MachineReal  = "real"
)

// A revisedRule is a rule of the simulation that a release has changed. A finding might not reproduce under another
// revision, so its file names its own. A finding without that line has the first, and any other scenario the latest.
type revisedRule struct {
	verb, help string
	revisions  []string // from the first to the latest
	field      *string  // empty for the latest
	matters    func() bool
}

// revisedRules returns the rules in the order of their lines.
func (p *Plan) revisedRules() []revisedRule {
	return []revisedRule{
		{"disk-model", "How disks fail.", []string{FirstModel, "2"}, &p.DiskModel, p.hasDiskFault},
		{"stop-model", "Whether stop is only a signal, or acts as a supervisor.", []string{FirstModel, "2"}, &p.StopModel,
			func() bool { return p.HasDirective("stop") && p.SupervisesStops() }},
		// To the first clients, a service has recovered once it answers. The second compare no replicas, and overlap only
		// updates. The third allow stale reads wherever there are several nodes, and change no old object. The fourth
		// repeat no delete, let old objects refuse changes, and take any answer for progress.
		{"client-model", "How clients send requests.", []string{FirstModel, "2", "3", "4", LatestClientModel},
			&p.ClientModel, func() bool { return p.HasRequests() || p.CountsAnswers() }},
		// A clock that moves does so whenever a program reads it or makes a system call, and no two programs start at the
		// same instant.
		{"clock", "Whether time passes while a program runs.", []string{ClockStands, "moves"}, &p.Clock,
			func() bool { return true }},
		{"machine", "Whether programs see the real kernel's protocols and the machine's tables.",
			[]string{MachineReal, "fixed"}, &p.Machine, func() bool { return true }},
		{"timers", "Whether the timers of Postgres and Redis fire on time.", []string{TimersPolled, "exact"}, &p.Timers,
			p.HasRealServers},
		// The first checks know no slow loops, unready objects, panics or fresh objects, and their garbage collector takes
		// no time. The second exempt by names and words. The third have a finding for each stale field.
		{"checks", "How operators are checked.", []string{FirstModel, "2", "3", LatestChecks}, &p.Rules.Checks,
			p.HasCluster},
	}
}

func (r revisedRule) latest() string { return r.revisions[len(r.revisions)-1] }

func revisionDeclarations() (all []declaration) {
	for i, r := range new(Plan).revisedRules() {
		read := func(p *Plan, revision string) error {
			if !slices.Contains(r.revisions, revision) {
				earlier := strings.Join(r.revisions[:len(r.revisions)-1], " or ")
				return fmt.Errorf("%s: write %[1]s %s (the default) or %s", r.verb, r.latest(), earlier)
			}
			*p.revisedRules()[i].field = revision
			return nil
		}
		help := r.help + " Only findings of earlier releases have another than the last."
		all = append(all, declaration{r.verb + " " + strings.Join(r.revisions, "|"), help, read})
	}
	return all
}

// assumeFirstRevisions completes a finding that was saved before some of the rules had a line.
func (p *Plan) assumeFirstRevisions() {
	for _, r := range p.revisedRules() {
		// Every release that has recorded causes has had a moving clock.
		mayPredate := r.field != &p.Clock || slices.ContainsFunc(p.Story, p.isGeneratedHeader)
		if *r.field == "" && r.matters() && mayPredate {
			*r.field = r.revisions[0]
		}
	}
}

// stateRevisions makes the plan name the latest revisions too, where they matter, so that it can be saved.
func (p *Plan) stateRevisions() {
	for _, r := range p.revisedRules() {
		if *r.field == "" && r.matters() {
			*r.field = r.latest()
		} else if *r.field == r.latest() && !r.matters() {
			*r.field = ""
		}
	}
}
