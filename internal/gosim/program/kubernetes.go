package program

import (
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/trace"
	"gyre/sim"
)

// A scenario with a kubernetes line has a host that runs the control plane of a cluster, and replicas of an operator.
// This file has its lines. The run is in kubernetes_run.go, and the search for faults in kubernetes_search.go.

// A clusterSpec is what the kubernetes, ignore and copy lines of a scenario declare. The copies of a plan share it.
type clusterSpec struct {
	full    bool
	install []string // paths of the manifests that exist from the start
	ignores []kube.Ignore
	copies  []imageCopy

	mu         sync.Mutex
	manifests  map[string][]kube.Manifest // by path
	references map[string]*referenceRuns  // by workload
}

// An imageCopy is a file or directory that the operator's container image has.
type imageCopy struct{ source, target string }

// Timing of a cluster's scenario.
const (
	defaultClusterSettle = 2 * sim.Minute
	operatorStart        = sim.Time(3 * sim.Second) // the control plane is ready by then
	operatorRestart      = 10 * sim.Second          // the first step of a kubelet's back-off
)

const (
	kubernetesUsage = "kubernetes " + kube.Version + " [full] [with PATHS]"
	operatorUsage   = "operator NODES [at TIME] runs COMMAND"
	ignoreUsage     = "ignore RESOURCE [FIELD]"
	copyUsage       = "copy PATH /PATH"
)

// clusterDeclarations returns the lines without a time that scenarios of a cluster have.
func clusterDeclarations() []declaration {
	return []declaration{
		{kubernetesUsage, "Runs a real control plane on the host kube, and installs the manifests at these paths.",
			(*Plan).parseKubernetes},
		{operatorUsage, "Replicas of a Kubernetes operator. They are restarted when they exit.", (*Plan).parseOperator},
		{ignoreUsage, "Exempts objects of Kubernetes, or one of their fields, from the checks.", (*Plan).parseIgnore},
		{copyUsage, "Gives the operator a file or directory at an absolute path, as COPY in its Dockerfile does.",
			(*Plan).parseCopy},
	}
}

// cluster returns the plan's cluster, or nil if it has no kubernetes line.
func (p *Plan) cluster() *clusterSpec {
	for i := range p.Groups {
		if c := p.Groups[i].cluster; c != nil {
			return c
		}
	}
	return nil
}

// HasCluster reports whether the plan runs a Kubernetes cluster.
func (p *Plan) HasCluster() bool { return p.cluster() != nil }

var errNoCluster = errors.New("it needs a cluster (begin with: kubernetes " + kube.Version + " with config/crd)")

// parseKubernetes parses the rest of a kubernetes line, "VERSION [full] [with PATHS]". It adds the host that runs the
// control plane to p, and loads the manifests at the paths.
func (p *Plan) parseKubernetes(rest string) error {
	cluster := &clusterSpec{manifests: map[string][]kube.Manifest{}, references: map[string]*referenceRuns{}}
	head, paths, hasPaths := strings.Cut(rest, " with ")
	version, mode, _ := strings.Cut(head, " ")
	cluster.full = mode == "full"
	if hasPaths {
		cluster.install = strings.FieldsFunc(paths, func(r rune) bool { return r == ',' || r == ' ' })
	}
	executable, executableErr := kube.ControlPlane()
	if slices.Contains(p.Hosts(), kube.Host) {
		return fmt.Errorf("kubernetes: there is a host named %s already", kube.Host)
	}

	// Add the host before the line is validated, so that a mistake in it causes no errors in the lines that follow.
	command := `GOGC=400 "` + executable + `"` // by default, garbage collection takes a quarter of a short run
	p.Groups = append(p.Groups, Group{Names: []string{kube.Host}, Command: command, cluster: cluster})
	if p.Settle == 0 {
		p.Settle = defaultClusterSettle
	}

	unknownMode := mode != "" && !cluster.full
	switch {
	case executableErr != nil:
		return executableErr
	case version == "" || unknownMode:
		return errors.New("kubernetes: write " + kubernetesUsage)
	case strings.TrimPrefix(version, "v") != kube.Version:
		return fmt.Errorf("kubernetes: this release of Gyre has version %s, and not %s", kube.Version, version)
	}
	_, err := cluster.load(p.Dir, cluster.install...)
	return err
}

// String formats the cluster as lines of a scenario.
func (c *clusterSpec) String() string {
	text := "kubernetes " + kube.Version
	if c.full {
		text += " full"
	}
	if len(c.install) > 0 {
		text += " with " + strings.Join(c.install, ",")
	}
	for _, i := range c.ignores {
		text += strings.TrimRight("\nignore "+i.Resource+" "+i.Field, " ")
	}
	for _, image := range c.copies {
		text += "\ncopy " + image.source + " " + image.target
	}
	return text
}

// load returns the manifests at some paths, which are relative to dir. It reads each path once.
func (c *clusterSpec) load(dir string, paths ...string) (all []kube.Manifest, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range paths {
		if c.manifests[name] == nil {
			if c.manifests[name], err = kube.LoadManifests(dir, name); err != nil {
				return nil, err
			}
		}
		all = append(all, c.manifests[name]...)
	}
	return all, nil
}

// parseOperator parses the rest of an operator line, "NODES [at TIME] runs COMMAND", and adds the replicas to p. They
// are servers that start once the control plane is ready, and are restarted at a fixed period if they exit.
func (p *Plan) parseOperator(rest string) error {
	if err := p.parseGroup("operator", operatorUsage, rest); err != nil {
		return err
	}
	g := &p.Groups[len(p.Groups)-1]
	// parseGroup has added the group as a client, and allows "every SPAN", which an operator line must not have.
	hasPeriod := g.Every > 0
	g.Client, g.operator, g.Every = false, true, operatorRestart
	if g.At == 0 {
		g.At = operatorStart
	}
	switch {
	case hasPeriod:
		return errors.New("operator: write " + operatorUsage)
	case slices.Contains(g.Names, kube.Leader):
		return fmt.Errorf("operator: the name %s is taken", kube.Leader)
	case !p.HasCluster():
		return fmt.Errorf("operator: %w", errNoCluster)
	}
	return nil
}

// operatorLine formats a group of replicas as a line of a scenario.
func (g Group) operatorLine() string {
	start := ""
	if g.At != operatorStart {
		start = " at " + g.At.String()
	}
	return "operator " + harness.Join(g.Names) + start + " runs " + g.Command
}

// operators returns the names of the operator's replicas.
func (p *Plan) operators() (names []string) {
	for _, g := range p.Groups {
		if g.operator {
			names = append(names, g.Names...)
		}
	}
	return names
}

// parseIgnore parses the rest of an ignore line, "RESOURCE [FIELD]", which exempts Kubernetes objects or one of their
// fields from the checks. A field begins with a dot.
func (p *Plan) parseIgnore(rest string) error {
	words := strings.Fields(rest)
	var resource, field string
	if len(words) > 0 {
		resource = words[0]
	}
	if len(words) > 1 {
		field = words[1]
	}
	switch {
	case len(words) > 2, !isResourceName(resource), field != "" && field[0] != '.':
		return errors.New("ignore: write " + ignoreUsage + ", as in ignore widgets .status.lastSync")
	case !p.HasCluster():
		return fmt.Errorf("ignore: %w", errNoCluster)
	}
	c := p.cluster()
	c.ignores = append(c.ignores, kube.Ignore{Resource: resource, Field: field})
	return nil
}

// parseCopy parses the rest of a copy line, "PATH /PATH", which gives the operator's replicas a file or directory. It
// reads the files at once, so that an error names this line.
func (p *Plan) parseCopy(rest string) error {
	words := strings.Fields(rest)
	switch {
	case len(words) != 2 || !path.IsAbs(words[1]):
		return errors.New("copy: write " + copyUsage + ", as in copy config/templates /templates")
	case !p.HasCluster():
		return fmt.Errorf("copy: %w", errNoCluster)
	}
	c := p.cluster()
	c.copies = append(c.copies, imageCopy{words[0], words[1]})
	_, err := p.readImageFiles()
	return err
}

// isResourceName reports whether a word could be the plural name of a resource.
func isResourceName(word string) bool {
	return word != "" && strings.Trim(word, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// roles returns the roles that directives may name.
func (p *Plan) roles() []Role {
	if p.HasCluster() {
		return append(slices.Clip(p.Roles), Role{Name: kube.Leader})
	}
	return p.Roles
}

// allDirectives returns the directives of directiveTable, followed by those that only scenarios of a cluster have.
func allDirectives() []harness.Row[*world] { return append(directiveTable(), clusterDirectives()...) }

// clusterDirectives returns the timed directives that only Kubernetes scenarios have: those that apply and delete
// manifests, and the faults of the operator's watches and writes.
func clusterDirectives() []harness.Row[*world] {
	// row describes one directive: its syntax, its help text, and the method that carries it out.
	row := func(verb, operands, help string, do func(*clusterRun, *harness.Directive) string) harness.Row[*world] {
		return harness.Row[*world]{
			Usage: harness.Usage("TIME " + verb + " " + operands),
			Text:  help,
			On:    func(w *world, d *harness.Directive, _ harness.Target) string { return do(w.cluster, d) },
		}
	}
	const someWrites = "WORD [after=N] [times=N]" // the resource, how many writes to it pass, and how many are hit
	return []harness.Row[*world]{
		row(kube.Apply, "WORD", "Applies the manifests in this file or directory to the cluster.", (*clusterRun).enqueue),
		row(kube.Delete, "WORD", "Deletes the objects of these manifests from the cluster.", (*clusterRun).enqueue),
		row(kube.LateWatch, "WORD by=SPAN for=SPAN", "Delays the operator's watch events of this resource, or of all.",
			(*clusterRun).disturbWatches),
		row(kube.ExpireWatch, "WORD for=SPAN", "The operator misses the events of this resource, and then gets 410 Gone.",
			(*clusterRun).disturbWatches),
		row(string(protocol.Conflict), someWrites,
			"Somebody changes the object just before the operator's next update of this resource.", (*clusterRun).arm),
		row(string(protocol.Reject), someWrites, "The operator's next write to this resource fails with 500.",
			(*clusterRun).arm),
		row(string(protocol.LoseReply), someWrites,
			"The operator's next write to this resource takes effect, but fails with 504.", (*clusterRun).arm),
		row(string(protocol.CrashWriter), "WORD [after=N]",
			"Kills the operator after its next write to this resource, before the reply.", (*clusterRun).arm),
	}
}

func isClusterVerb(verb string) bool {
	return slices.ContainsFunc(clusterDirectives(), func(r harness.Row[*world]) bool { return r.Usage.Verb() == verb })
}

func isClusterWorkload(verb string) bool { return verb == kube.Apply || verb == kube.Delete }

// checkClusterDirective validates the operand of a parsed directive of a Kubernetes scenario: the manifests of an apply
// or a delete must load, and a fault must name a resource. It accepts all other directives.
func (p *Plan) checkClusterDirective(d *harness.Directive) error {
	switch {
	case !isClusterVerb(d.Verb):
		return nil
	case !p.HasCluster():
		return fmt.Errorf("%s: %w", d.Verb, errNoCluster)
	case isClusterWorkload(d.Verb):
		_, err := p.cluster().load(p.Dir, d.Word)
		return err
	case !namesResource(d):
		return fmt.Errorf("%s: %q is no resource (write its plural in lowercase, as in pods, or all)", d.Verb, d.Word)
	}
	return nil
}

// namesResource reports whether the operand of a fault could be the name of a Kubernetes resource. A fault of writes
// may also name a subresource, as in pods/status, but a fault of watches may not.
func namesResource(fault *harness.Directive) bool {
	resource, subresource, hasSubresource := strings.Cut(fault.Word, "/")
	if !hasSubresource {
		return isResourceName(resource)
	}
	isWatchFault := fault.Verb == kube.LateWatch || fault.Verb == kube.ExpireWatch
	return !isWatchFault && isResourceName(resource) && isResourceName(subresource)
}

// BuildControlPlane builds the control plane if the plan has a cluster and the cache lacks it, and shows the progress
// on w. It must be called outside the sandbox. The build is long, so the plan's own programs are checked first.
func (p *Plan) BuildControlPlane(w io.Writer) error {
	if !p.HasCluster() {
		return nil
	}
	if len(p.operators()) == 0 {
		return fmt.Errorf("%s has no operator (write operator op1,op2 runs ./manager --leader-elect)", p.Name)
	}
	userOnly := p.clone()
	userOnly.Groups = slices.DeleteFunc(userOnly.Groups, func(g Group) bool { return g.cluster != nil })
	if err := userOnly.checkPrograms(); err != nil {
		return err
	}
	return kube.BuildControlPlane(w)
}

// HideTraffic returns words for the plan's trace. In a cluster, messages are encrypted and commands to the control
// plane repeat the directives, so both count as noise. The line for each write stands in their place.
func (p *Plan) HideTraffic(words trace.Words[Message]) trace.Words[Message] {
	if p.HasCluster() {
		words.IsNoise = func(m *Message) bool { return m.Kind == Records || m.Kind == Typed }
		words.CommandsMayBeNoise = true
	}
	return words
}
