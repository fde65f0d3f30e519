package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/internal/safefile"
	"gyre/sim"
)

// A scenario with a kubernetes line has a host that runs the control plane of a cluster, and replicas of an operator.
// This file has its lines, and package operator runs it.

// A Cluster is what the kubernetes, ignore, strict, exec and copy lines of a scenario declare. The copies of a plan
// share it.
type Cluster struct {
	Full    bool
	Install []string // paths of the manifests that exist from the start
	Ignores []kube.Ignore
	Strict  []kube.Exemption // those that are turned off
	execs   []execLine
	copies  []imageCopy

	// Read reads the manifests at a path. Tests replace it, since the real one has to be built first.
	Read func(dir, path string) ([]kube.Manifest, error)

	mu        sync.Mutex
	manifests map[string][]kube.Manifest // by path

	// References has the results of the runs that package operator makes once, such as those without faults of each
	// workload.
	References sync.Map
}

// An imageCopy is a file or directory that the operator's container image has.
type imageCopy struct{ source, target string }

// Timing of a cluster's scenario.
const (
	defaultClusterSettle = 2 * sim.Minute
	operatorStart        = sim.Time(3 * sim.Second) // the control plane is ready about then
	operatorRestart      = 10 * sim.Second          // the first step of a kubelet's back-off
)

const (
	kubernetesUsage = "kubernetes " + kube.Version + " [full] [with PATHS]"
	operatorUsage   = "operator NODES [at TIME] [as DEPLOYMENT] runs COMMAND"
	ignoreUsage     = "ignore RESOURCE[/NAME] [FIELD]"
	strictUsage     = "strict EXEMPTIONS"
	copyUsage       = "copy PATH /PATH"
)

// clusterDeclarations returns the lines without a time that scenarios of a cluster have.
func clusterDeclarations() []declaration {
	return []declaration{
		{kubernetesUsage, "Runs a real control plane on the host kube, and installs the manifests at these paths.",
			(*Plan).parseKubernetes},
		{operatorUsage, "Replicas of a Kubernetes operator, restarted when they exit. They can run as a Deployment says.",
			(*Plan).parseOperator},
		{ignoreUsage, "Exempts objects of Kubernetes, or one of their fields, from the checks.", (*Plan).parseIgnore},
		{strictUsage, "Makes violations of the warnings about an operator that name these exemptions, or of all.",
			(*Plan).parseStrict},
		{copyUsage, "Gives the operator a file or directory at an absolute path, as COPY in its Dockerfile does.",
			(*Plan).parseCopy},
		{fakeUsage, "A host that answers at the names and addresses of these Services and pods.", (*Plan).parseFake},
		{ExecUsage, "Each command that the operator executes in these pods prints nothing and succeeds.",
			(*Plan).parseExec},
		{execPrintsUsage, "Each such command, or each that contains these words, prints the file and succeeds.",
			(*Plan).parseExec},
	}
}

// Cluster returns the plan's cluster, or nil if it has no kubernetes line.
func (p *Plan) Cluster() *Cluster {
	for i := range p.Groups {
		if c := p.Groups[i].Cluster; c != nil {
			return c
		}
	}
	return nil
}

// HasCluster reports whether the plan runs a Kubernetes cluster.
func (p *Plan) HasCluster() bool { return p.Cluster() != nil }

// clusterSettings are the keywords of the lines that are parsed only if the plan has a cluster.
var clusterSettings = []string{"ignore", "strict", "copy", "exec", "vary", "periods", "checks"}

var errNoCluster = errors.New("it needs a cluster (begin with: kubernetes " + kube.Version + " with config/crd)")

// parseKubernetes parses the rest of a kubernetes line, "VERSION [full] [with PATHS]". It adds the host that runs the
// control plane to p.
func (p *Plan) parseKubernetes(rest string) error {
	cluster := &Cluster{Read: kube.ReadManifests, manifests: map[string][]kube.Manifest{}}
	head, paths, hasPaths := strings.Cut(rest, " with ")
	version, mode, _ := strings.Cut(head, " ")
	cluster.Full = mode == "full"
	if hasPaths {
		cluster.Install = strings.FieldsFunc(paths, func(r rune) bool { return r == ',' || r == ' ' })
	}
	executable, executableErr := kube.ControlPlane()
	if slices.Contains(p.Hosts(), kube.Host) {
		return fmt.Errorf("kubernetes: there is a host named %s already", kube.Host)
	}

	// Add the host before the line is validated, so that a mistake in it causes no errors in the lines that follow.
	command := `GOGC=400 "` + executable + `"` // by default, garbage collection takes a quarter of a short run
	p.Groups = append(p.Groups, Group{Names: []string{kube.Host}, Command: command, Cluster: cluster})
	if p.Settle == 0 {
		p.Settle = defaultClusterSettle
	}

	unknownMode := mode != "" && !cluster.Full
	switch {
	case executableErr != nil:
		return executableErr
	case version == "" || unknownMode:
		return errors.New("kubernetes: write " + kubernetesUsage)
	case strings.TrimPrefix(version, "v") != kube.Version:
		return fmt.Errorf("kubernetes: this release of Gyre has version %s, and not %s", kube.Version, version)
	}
	return p.checkExist(cluster.Install...)
}

// checkExist returns an error if one of the paths is missing. Manifests are read only when the plan runs, because the
// program that reads them may have to be built.
func (p *Plan) checkExist(paths ...string) error {
	for _, name := range paths {
		if _, err := os.Stat(p.Path(name)); err != nil {
			return fmt.Errorf("%s: %w", name, safefile.Bare(err))
		}
	}
	return nil
}

// String formats the cluster as lines of a scenario.
func (c *Cluster) String() string {
	text := "kubernetes " + kube.Version
	if c.Full {
		text += " full"
	}
	if len(c.Install) > 0 {
		text += " with " + strings.Join(c.Install, ",")
	}
	for _, i := range c.Ignores {
		text += strings.TrimRight("\nignore "+i.Resource+" "+i.Field, " ")
	}
	for _, e := range c.Strict {
		text += "\nstrict " + string(e)
	}
	for _, line := range c.execs {
		text += "\n" + line.String()
	}
	for _, image := range c.copies {
		text += "\ncopy " + image.source + " " + image.target
	}
	return text
}

// Load returns the manifests at some paths, which are relative to dir. It reads each path once.
func (c *Cluster) Load(dir string, paths ...string) (all []kube.Manifest, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range paths {
		if c.manifests[name] == nil {
			if c.manifests[name], err = c.Read(dir, name); err != nil {
				return nil, err
			}
		}
		all = append(all, c.manifests[name]...)
	}
	return all, nil
}

// parseOperator parses the rest of an operator line, "NODES [at TIME] [as DEPLOYMENT] runs COMMAND", and adds the
// replicas to p. They are servers that start once the control plane is ready, and are restarted at a fixed period if
// they exit.
func (p *Plan) parseOperator(rest string) error {
	deployment, rest := cutDeployment(rest)
	if err := p.parseGroup("operator", operatorUsage, rest); err != nil {
		return err
	}
	g := &p.Groups[len(p.Groups)-1]
	// parseGroup has added the group as a client, and allows "every SPAN", which an operator line must not have.
	hasPeriod := g.Every > 0
	g.Client, g.Operator, g.Every = false, true, operatorRestart
	g.Deployment = deployment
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

// Operators returns the names of the operator's replicas.
func (p *Plan) Operators() (names []string) {
	for _, g := range p.Groups {
		if g.Operator {
			names = append(names, g.Names...)
		}
	}
	return names
}

// parseIgnore parses the rest of an ignore line, "RESOURCE[/NAME] [FIELD]", which exempts Kubernetes objects or one of
// their fields from the checks. The name is a protocol.Pattern, and a field begins with a dot.
func (p *Plan) parseIgnore(rest string) error {
	words := strings.Fields(rest)
	var resource, field string
	if len(words) > 0 {
		resource = words[0]
	}
	if len(words) > 1 {
		field = words[1]
	}
	plural, name, hasName := strings.Cut(resource, "/")
	if len(words) > 2 || !isResourceName(plural) || hasName && !protocol.Pattern(name).IsValid() ||
		field != "" && field[0] != '.' {
		return errors.New("ignore: write " + ignoreUsage + ", as in ignore widgets .status.lastSync")
	}
	c := p.Cluster()
	c.Ignores = append(c.Ignores, kube.Ignore{Resource: resource, Field: field})
	return nil
}

// parseStrict parses the rest of a strict line: the names of exemptions, or the word all.
func (p *Plan) parseStrict(rest string) error {
	var known []string
	for _, e := range kube.Exemptions() {
		known = append(known, string(e))
	}
	names := strings.FieldsFunc(rest, func(r rune) bool { return r == ',' || r == ' ' })
	if slices.Equal(names, []string{"all"}) {
		names = known
	}
	if len(names) == 0 || slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(known, name) }) {
		return errors.New("strict: write strict all, or some of " + strings.Join(known, ", "))
	}
	for _, name := range names {
		p.Cluster().Strict = append(p.Cluster().Strict, kube.Exemption(name))
	}
	return nil
}

// parseCopy parses the rest of a copy line, "PATH /PATH", which gives the operator's replicas a file or directory. It
// reads the files at once, so that an error names this line.
func (p *Plan) parseCopy(rest string) error {
	words := strings.Fields(rest)
	if len(words) != 2 || !path.IsAbs(words[1]) {
		return errors.New("copy: write " + copyUsage + ", as in copy config/templates /templates")
	}
	c := p.Cluster()
	c.copies = append(c.copies, imageCopy{words[0], words[1]})
	_, err := p.ReadImageFiles()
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

// clusterDirectives returns the timed directives that only Kubernetes scenarios have: those that apply and delete
// manifests, and the faults of the operator's watches, writes and reads.
func clusterDirectives[W harness.World]() []harness.Row[W] {
	row := func(verb, operands, help string) harness.Row[W] {
		return harness.Row[W]{Usage: harness.Usage("TIME " + verb + " " + operands), Text: help}
	}
	const someRequests = "WORD [after=N] [times=N]" // the resource, how many requests for it pass, and how many are hit
	return []harness.Row[W]{
		row(kube.Apply, "WORD", "Applies the manifests in this file or directory to the cluster."),
		row(kube.Delete, "WORD", "Deletes the objects of these manifests from the cluster."),
		row(kube.Kubectl, "WORD", "The user runs kubectl apply, patch, delete, label or annotate with these arguments."),
		row(kube.Neighbor, "WORD", "Another controller repeats this kubectl command after each write of the operator."),
		row(kube.Admission, "WORD", "Each write to the object gets the label or annotation of this kubectl command."),
		row(kube.LateWatch, "WORD by=SPAN for=SPAN", "Delays the operator's watch events of this resource, or of all."),
		row(kube.ExpireWatch, "WORD for=SPAN", "The operator misses the events of this resource, and then gets 410 Gone."),
		row(string(protocol.Conflict), someRequests,
			"Somebody changes the object just before the operator's next update of this resource."),
		row(string(protocol.Reject), someRequests, "The operator's next write to this resource fails with 500."),
		row(string(protocol.LoseReply), someRequests,
			"The operator's next write to this resource takes effect, but fails with 504."),
		row(string(protocol.CrashWriter), "WORD [after=N]",
			"Kills the operator after its next write to this resource, before the reply."),
		row(string(protocol.FailRead), someRequests,
			"The operator's next get or list of this resource at the API server fails with 500."),
		row(string(protocol.FailPod), "WORD", "The containers of a pod with this name exit with an error."),
		row(string(protocol.EvictPod), "WORD", "A pod with this name is evicted, and fails for good."),
		row(string(protocol.FailJob), "WORD", "The pods of a Job with this name fail until it gives up."),
	}
}

// IsClusterVerb reports whether only the scenarios of a cluster have directives with this verb.
func IsClusterVerb(verb string) bool {
	hasVerb := func(r harness.Row[harness.World]) bool { return r.Usage.Verb() == verb }
	return slices.ContainsFunc(clusterDirectives[harness.World](), hasVerb)
}

// IsClusterWorkload reports whether directives with this verb apply or delete manifests, or have a kubectl command.
func IsClusterWorkload(verb string) bool {
	return verb == kube.Apply || verb == kube.Delete || kube.IsCommand(verb)
}

// checkClusterDirective validates the operand of a parsed directive of a Kubernetes scenario: the manifests of an apply
// or a delete must exist, and a fault must name a resource. It accepts all other directives.
func (p *Plan) checkClusterDirective(d *harness.Directive) error {
	switch {
	case !IsClusterVerb(d.Verb):
		return nil
	case !p.HasCluster():
		return fmt.Errorf("%s: %w", d.Verb, errNoCluster)
	case kube.IsCommand(d.Verb): // see parseCommandLine
	case IsClusterWorkload(d.Verb):
		return p.checkExist(d.Word)
	case kube.IsPodFault(d.Verb):
		if !protocol.Pattern(d.Word).IsValid() {
			return fmt.Errorf("%s: %q is no name (write NAME or NAMESPACE/NAME, in which * stands for any characters)",
				d.Verb, d.Word)
		}
	case !namesResource(d):
		return fmt.Errorf("%s: %q is no resource (write its plural in lowercase, as in pods, or all)", d.Verb, d.Word)
	}
	return nil
}

// namesResource reports whether the operand of a fault could be the name of a Kubernetes resource. A fault of requests
// may also name a subresource, as in pods/status, but a fault of watches may not.
func namesResource(fault *harness.Directive) bool {
	resource, subresource, hasSubresource := strings.Cut(fault.Word, "/")
	if !hasSubresource {
		return isResourceName(resource)
	}
	isWatchFault := fault.Verb == kube.LateWatch || fault.Verb == kube.ExpireWatch
	return !isWatchFault && isResourceName(resource) && isResourceName(subresource)
}

// FollowLinks returns the same files, keyed by their paths after FollowLink.
func FollowLinks(files map[string][]byte) map[string][]byte {
	resolved := map[string][]byte{}
	for name, content := range files {
		resolved[filepath.Join(FollowLink(filepath.Dir(name)), filepath.Base(name))] = content
	}
	return resolved
}

// FollowLink resolves this machine's symbolic links, such as /var/run, in an absolute path. A simulated host has the
// same links. The path need not exist: only its longest existing prefix is resolved.
func FollowLink(name string) string {
	existing, missing := name, ""
	for !exists(existing) {
		existing, missing = filepath.Dir(existing), filepath.Join(filepath.Base(existing), missing)
	}
	if target, err := filepath.EvalSymlinks(existing); err == nil {
		existing = target
	}
	return filepath.Join(existing, missing)
}

// maxImageSize limits the files of all copy lines, which each replica holds in memory.
const maxImageSize = 64 << 20

// ReadImageFiles reads the files that the operator would find in its container image, which the scenario lists in lines
// of the form "copy SOURCE TARGET". It returns their contents by their absolute paths on the operator's host.
func (p *Plan) ReadImageFiles() (map[string][]byte, error) {
	files, totalSize := map[string][]byte{}, int64(0)
	readTree := func(source, target string) error {
		root, err := filepath.EvalSymlinks(source) // Walk would not follow a root that is a link
		if err != nil {
			return err
		}
		return filepath.Walk(root, func(name string, info fs.FileInfo, err error) error {
			if err != nil || !info.Mode().IsRegular() {
				return err
			}
			totalSize += info.Size()
			if totalSize > maxImageSize {
				return fmt.Errorf("the files have more than %d MB", maxImageSize>>20)
			}
			belowRoot := name[len(root):]
			files[filepath.Join(target, belowRoot)], err = os.ReadFile(name)
			return err
		})
	}
	for _, line := range p.Cluster().copies {
		if err := readTree(p.Path(line.source), line.target); err != nil {
			return nil, fmt.Errorf("copy %s: %w", line.source, safefile.Bare(err))
		}
	}
	return FollowLinks(files), nil
}
