package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/program/requests/hurl"
)

// Traits are what the clients that send requests may expect of their service. A dry run finds out those that the
// scenario does not state, and a finding records them. A field is nil while it is not known.
type Traits struct {
	Replicas     [][]string // the sets of nodes that have the same data, as URLs
	SeenReplicas [][]string // those that a dry run has found, which allow no stale reads
	FinalDeletes []string   // the kinds of objects for which an update after the delete has no effect
	// Readers are the replicas that serve reads. If a set has only one, that is its leader, which may change.
	Readers    []string
	HasNoQuota bool // writes must be acknowledged however many there have been; this is never learned

	learnedDeletes, learnedReaders bool // the scenario does not state them
}

func (t Traits) String() (text string) {
	text = formatSets("replicas", t.Replicas) + formatSets("seen-replicas", t.SeenReplicas)
	if t.Readers != nil {
		text += "readers " + cmp.Or(strings.Join(t.Readers, ","), "none") + "\n"
	}
	if t.HasNoQuota {
		text += "quota none\n"
	}
	switch {
	case len(t.FinalDeletes) > 0:
		text += "final-deletes " + strings.Join(t.FinalDeletes, ",") + "\n"
	case t.FinalDeletes != nil:
		text += "final-deletes none\n"
	}
	return text
}

func formatSets(verb string, sets [][]string) (text string) {
	if sets != nil && len(sets) == 0 {
		return verb + " none\n"
	}
	for _, nodes := range sets {
		text += verb + " " + strings.Join(nodes, ",") + "\n"
	}
	return text
}

// ReplicaSets returns the sets of nodes that must agree in the end.
func (t Traits) ReplicaSets() [][]string {
	if t.Replicas != nil {
		return t.Replicas
	}
	return t.SeenReplicas
}

// Or returns t, with the traits of other in place of those that are not known.
func (t Traits) Or(other Traits) Traits {
	if t.ReplicaSets() == nil {
		t.Replicas, t.SeenReplicas = other.Replicas, other.SeenReplicas
	}
	if t.FinalDeletes == nil {
		t.FinalDeletes, t.learnedDeletes = other.FinalDeletes, true
	}
	if t.Readers == nil {
		t.Readers, t.learnedReaders = other.Readers, true
	}
	return t
}

// HasLearnedDeletes reports whether FinalDeletes comes from a dry run.
func (t Traits) HasLearnedDeletes() bool { return t.learnedDeletes }

// HasLearnedReaders reports whether Readers comes from a dry run.
func (t Traits) HasLearnedReaders() bool { return t.learnedReaders }

// ReadersAmong returns those of some nodes that serve reads.
func (t Traits) ReadersAmong(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !slices.Contains(t.Readers, node) })
}

// LacksTraits reports whether the run of the plan depends on a trait that is not known.
func (p *Plan) LacksTraits() bool {
	return p.ClientVersion() >= 3 && slices.ContainsFunc(p.RequestFiles(), func(f *hurl.File) bool {
		return p.Traits.ReplicaSets() == nil && len(p.NodesOf(f)) > 1 ||
			p.Traits.Readers == nil && p.ClientVersion() >= 4 && len(p.Candidates(f)) > 1 ||
			p.Traits.FinalDeletes == nil && len(f.UpdatedAndDeleted()) > 0
	})
}

func (p *Plan) parseReplicas(verb, rest string, sets *[][]string) error {
	if rest == "none" {
		*sets = [][]string{}
		return nil
	}
	nodes, err := parseURLs(rest)
	if err != nil {
		return fmt.Errorf("%s: %w", verb, err)
	}
	if len(nodes) < 2 || !intersect(p.NodesOf(p.RequestFiles()...), nodes) {
		return errors.New(verb + ": name at least two URLs, one of them as in an earlier client line")
	}
	*sets = append(*sets, nodes)
	return nil
}

func (p *Plan) parseReaders(rest string) error {
	if rest == "none" {
		p.Traits.Readers = []string{}
		return nil
	}
	nodes, err := parseURLs(rest)
	if err != nil {
		return fmt.Errorf("readers: %w", err)
	}
	for _, node := range nodes {
		if !slices.Contains(slices.Concat(p.Traits.ReplicaSets()...), node) {
			return fmt.Errorf("readers: %q is not in an earlier replicas line", node)
		}
	}
	p.Traits.Readers = append(p.Traits.Readers, nodes...)
	return nil
}

func (p *Plan) parseQuota(rest string) error {
	if rest != "none" {
		return errors.New("quota: write quota none, or leave the line out")
	}
	p.Traits.HasNoQuota = true
	return nil
}

// parseFinalDeletes accepts any name, since a finding must still open when its file of requests has changed.
func (p *Plan) parseFinalDeletes(rest string) error {
	if len(strings.Fields(rest)) != 1 {
		return errors.New("final-deletes: write final-deletes NAME,NAME or final-deletes none")
	}
	p.Traits.FinalDeletes = slices.DeleteFunc(strings.Split(rest, ","), func(name string) bool { return name == "none" })
	return nil
}

// MaxNodes limits the URLs of a line. Every object is read back at each.
const MaxNodes = 32

var (
	urlSeparator = regexp.MustCompile(`,(\w+://)`)
	urlRange     = regexp.MustCompile(`^(\w+://)([a-z0-9.-]*?)(\d+)\.\.([a-z0-9.-]*?)(\d+)([:/].*)?$`)
)

// parseURLs parses URLs that are separated by commas. A host may be a range, as in http://n1..n3:8080.
func parseURLs(list string) (nodes []string, err error) {
	for address := range strings.SplitSeq(urlSeparator.ReplaceAllString(list, "\n$1"), "\n") {
		address = strings.TrimSuffix(address, "/")
		u, err := url.Parse(address)
		isValid := err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https") && !strings.Contains(u.Host, ",")
		if m := urlRange.FindStringSubmatch(address); m != nil {
			first, _ := strconv.Atoi(m[3])
			last, _ := strconv.Atoi(m[5])
			isValid = isValid && m[2] == m[4] && first <= last
			for n := first; n <= last && len(nodes) <= MaxNodes; n++ {
				nodes = append(nodes, m[1]+m[2]+strconv.Itoa(n)+m[6])
			}
		} else {
			nodes = append(nodes, address)
		}
		if !isValid {
			return nil, fmt.Errorf("bad URL %q (write http://svc:8080, http://n1..n3:80 or http://a,http://b)", address)
		}
	}
	if len(nodes) > MaxNodes {
		return nil, fmt.Errorf("a service may have at most %d nodes", MaxNodes)
	}
	return nodes, nil
}

func intersect(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// NodesOf returns the URLs to which any client sends one of some files, sorted.
func (p *Plan) NodesOf(files ...*hurl.File) (nodes []string) {
	for _, g := range p.Groups {
		if g.Requests != nil && slices.Contains(files, g.Requests.File) {
			nodes = append(nodes, g.Requests.Nodes...)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// Candidates returns the nodes of a file together with their replicas, sorted.
func (p *Plan) Candidates(f *hurl.File) []string {
	nodes := p.NodesOf(f)
	for _, node := range p.NodesOf(f) {
		nodes = append(nodes, p.ReplicasOf(node)...)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// MayBeDown reports whether the plan itself may keep a node from answering in the end. A name such as localhost can
// stand for any server.
func (p *Plan) MayBeDown(node string) bool {
	u, _ := url.Parse(node) // parseURLs has checked it.
	return slices.ContainsFunc(slices.Concat(p.Without, p.Omitted), func(host string) bool {
		return host == u.Hostname() || !slices.Contains(p.Cast(), u.Hostname()) && !p.GroupOf(host).Client
	})
}

// OwedReads returns the replicas that must serve reads after the faults, and those that must at least respond, because
// only their leader serves reads.
func (p *Plan) OwedReads() (serve, respond []string) {
	for _, replicas := range p.Traits.ReplicaSets() {
		if readers := p.Traits.ReadersAmong(replicas); len(readers) == 1 {
			respond = append(respond, replicas...)
		} else {
			serve = append(serve, readers...)
		}
	}
	return slices.DeleteFunc(serve, p.MayBeDown), slices.DeleteFunc(respond, p.MayBeDown)
}

// ReplicasOf returns the first set of replicas that has one of some nodes, or nil.
func (p *Plan) ReplicasOf(nodes ...string) []string {
	for _, replicas := range p.Traits.ReplicaSets() {
		if intersect(replicas, nodes) && p.ClientVersion() >= 3 {
			return replicas
		}
	}
	return nil
}

// anyClient reports whether a condition holds for the nodes of some line that sends a file.
func (p *Plan) anyClient(f *hurl.File, holds func(nodes []string) bool) bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool {
		return g.Requests != nil && g.Requests.File == f && holds(g.Requests.Nodes)
	})
}

// AllowsStaleReads reports whether the reads of a file need to be right only in the end. That is so if the scenario
// says that all its clients talk to replicas, and promises no more.
func (p *Plan) AllowsStaleReads(f *hurl.File) bool {
	switch {
	case slices.ContainsFunc(p.Expect, p.IsAboutRequests):
		return false
	case p.ClientVersion() == 3:
		return p.anyClient(f, func(nodes []string) bool { return len(nodes) > 1 || p.ReplicasOf(nodes...) != nil })
	}
	return p.Traits.Replicas != nil && !p.anyClient(f, func(nodes []string) bool { return p.ReplicasOf(nodes...) == nil })
}

// LeavesConsistencyOpen reports whether a file goes to several nodes, of which the scenario says neither that their
// reads may be stale nor that they are linearizable.
func (p *Plan) LeavesConsistencyOpen(f *hurl.File) bool {
	return p.ClientVersion() >= 4 && len(p.NodesOf(f)) > 1 && !p.AllowsStaleReads(f) &&
		!slices.ContainsFunc(p.Expect, p.IsAboutRequests)
}

// ReadsAtHome reports whether clients that have a choice read each object at the node that has last changed it.
func (p *Plan) ReadsAtHome(f *hurl.File) bool {
	return p.LeavesConsistencyOpen(f) && p.anyClient(f, func(nodes []string) bool { return len(nodes) > 1 })
}

// refitTraits returns the traits with which a finding runs in the scenario p.
func (p *Plan) refitTraits(old *Plan) Traits {
	t := old.Traits
	hasSameNodes := slices.Equal(old.NodesOf(old.RequestFiles()...), p.NodesOf(p.RequestFiles()...))
	switch {
	case old.ClientVersion() < 4:
		if !hasSameNodes {
			t.Replicas = p.Traits.ReplicaSets()
		}
		return t
	case !hasSameNodes || p.Traits.Replicas != nil:
		t.Replicas, t.SeenReplicas = p.Traits.Replicas, p.Traits.SeenReplicas
	default:
		t.Replicas, t.SeenReplicas = nil, t.ReplicaSets()
	}
	if p.Traits.Readers != nil && !p.Traits.learnedReaders {
		t.Readers = p.Traits.Readers
	}
	replicas := slices.Concat(t.ReplicaSets()...)
	t.Readers = slices.DeleteFunc(slices.Clone(t.Readers), func(node string) bool {
		return !slices.Contains(replicas, node)
	})
	t.HasNoQuota = p.Traits.HasNoQuota
	return t
}

// IsAboutRequests reports whether e promises that no read of a file of requests is stale.
func (p *Plan) IsAboutRequests(e Expectation) bool {
	return e.Kind == "linearizable" && p.HasRequests() && p.ClientVersion() >= 3
}
