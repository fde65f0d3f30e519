package workload

import (
	"slices"
	"strings"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/sim"
)

// Kinds returns the kinds of variations, as a scenario names them.
func Kinds() []string {
	return []string{"spec", "children", "neighbors", "deletion", "objects", "metadata", "references"}
}

// A Variation is something that happens to the samples once the operator is done with them. It has one or more phases,
// between which the operator gets time to react.
type Variation struct {
	Kind    string // one of Kinds
	Phases  [][]harness.Directive
	isFinal bool // it deletes the samples
	isEdit  bool // it is a single edit of a spec
}

// A Generator varies a workload.
type Generator struct {
	Base       []harness.Directive // applies the samples
	Variations []Variation         // those of different kinds take turns
	Tours      []Tour
	Deletion   []harness.Directive // of the custom objects among the samples
	Pause      sim.Duration        // between phases

	begin sim.Time // of the first variation
}

// Samples returns the steps of a workload before its first deletion.
func Samples(steps []harness.Directive) []harness.Directive {
	if i := slices.IndexFunc(steps, func(d harness.Directive) bool { return d.Verb == kube.Delete }); i >= 0 {
		return steps[:i]
	}
	return steps
}

// A cluster is the samples, and what a run without faults has made of them.
type cluster struct {
	*Project
	samples  []*object // with the namespace that they really have
	others   []*object // further samples, which lend their fields
	children []kube.Child
}

// NewGenerator returns the generator of some kinds of variations. base applies the samples, and must not be empty. run
// is the summary of its run, and others has further samples.
func (p *Project) NewGenerator(kinds []string, base []harness.Directive, run *kube.Summary, others []kube.Manifest,
) (*Generator, error) {
	r, err := p.replay(base)
	if err != nil {
		return nil, err
	}
	c := &cluster{Project: p, samples: r.live, others: p.decode(others), children: run.Children()}
	for _, o := range c.samples {
		if run.IsClusterScoped(o.id.Resource) {
			o.id.Namespace = ""
		}
	}
	const unit, longest = 10 * sim.Second, 2 * sim.Minute
	last := base[len(base)-1].At
	g := &Generator{Base: base, Pause: min(longest, (run.BusyAfter(last)/unit+1)*unit)}
	g.begin = last.Add(g.Pause)

	byKind := map[string]func() []Variation{
		"spec": c.editsOfSpecs, "children": c.drifts, "neighbors": c.neighbors, "deletion": c.deletions,
		"objects": c.copies, "metadata": c.editsOfMetadata, "references": c.editsOfReferences,
	}
	var lists [][]Variation
	for _, kind := range Kinds() {
		if slices.Contains(kinds, kind) {
			list := byKind[kind]()
			for i := range list {
				list[i].Kind = kind
			}
			lists = append(lists, list)
		}
	}
	g.Variations = Interleave(lists)
	g.Tours = c.tours(g.Variations)
	for _, o := range slices.Backward(c.samples) {
		if c.specSchemaOf(o) != nil {
			g.Deletion = append(g.Deletion, typed(c.commandFor(kubectl.Delete, o))...)
		}
	}
	return g, nil
}

// Interleave returns the first element of each list, then the second of each, and so on.
func Interleave[T any](lists [][]T) (all []T) {
	for i, before := 0, -1; len(all) > before; i++ {
		before = len(all)
		for _, list := range lists {
			if i < len(list) {
				all = append(all, list[i])
			}
		}
	}
	return all
}

// Steps returns the workload in which some variations follow the samples, and the time at which each phase begins.
func (g *Generator) Steps(variations ...Variation) (steps []harness.Directive, phases []sim.Time) {
	steps, at := slices.Clone(g.Base), g.begin
	for _, v := range variations {
		for _, phase := range v.Phases {
			for _, d := range phase {
				d.At = at
				steps = append(steps, d)
			}
			phases, at = append(phases, at), at.Add(g.Pause)
		}
	}
	return steps, phases
}

// Pick returns up to count different variations at random. None follows one that deletes the samples.
func (g *Generator) Pick(rng *sim.Stream, count int) (picked []Variation) {
	left := slices.Clone(g.Variations)
	for len(picked) < count && len(left) > 0 {
		i := int(rng.Below(uint64(len(left))))
		picked = append(picked, left[i])
		if left[i].isFinal {
			break
		}
		left = slices.Delete(left, i, i+1)
	}
	return picked
}

// AddEdit returns the variations picked, followed by an edit of a spec that changes no child on its own. Such a field
// may take effect only together with another. It tries a few edits at random, and adds none if all change a child.
func (g *Generator) AddEdit(rng *sim.Stream, picked []Variation, changesChild func(Variation) bool) []Variation {
	const attempts = 3
	edits := slices.DeleteFunc(slices.Clone(g.Variations), func(v Variation) bool { return !v.isEdit })
	if len(edits) == 0 || slices.ContainsFunc(picked, func(v Variation) bool { return v.isFinal }) {
		return picked
	}
	for range attempts {
		if edit := edits[rng.Below(uint64(len(edits)))]; !changesChild(edit) {
			return append(picked, edit)
		}
	}
	return picked
}

func phases(steps ...[]harness.Directive) Variation { return Variation{Phases: steps} }

func typed(c kubectl.Command) []harness.Directive { return []harness.Directive{Step(kube.Kubectl, c)} }

func command(verb string, id protocol.Object) kubectl.Command {
	return kubectl.Command{Verb: verb, Resource: id.Resource, Name: id.Name, Namespace: id.Namespace}
}

// commandFor returns a command for a sample. Its resource has a version if there are several.
func (c *cluster) commandFor(verb string, o *object) kubectl.Command {
	result := command(verb, o.id)
	if d := c.definitionOf(o.id.Group, o.kind); d != nil && len(d.Versions) > 1 {
		result.Resource += "." + o.version() + "." + o.id.Group
	}
	return result
}

// subjects returns the first sample of each kind that an installed definition has.
func (c *cluster) subjects() (subjects []*object) {
	seen := map[string]bool{}
	for _, o := range c.samples {
		if !seen[o.kind] && c.specSchemaOf(o) != nil {
			subjects = append(subjects, o)
		}
		seen[o.kind] = true
	}
	return subjects
}

// maxChildren is how many children of one resource are varied. Further ones are usually alike.
const maxChildren = 3

func mustReturn(child kube.Child) bool { return child.MustReturn }

func (c *cluster) someChildren(suits func(kube.Child) bool) (some []kube.Child) {
	counts := map[string]int{}
	for _, child := range c.children {
		counts[child.Resource]++
		if suits(child) && counts[child.Resource] <= maxChildren {
			some = append(some, child)
		}
	}
	return some
}

// childCommand returns a command for a child. A custom resource gets its group, since it may share its name.
func childCommand(verb string, child kube.Child) kubectl.Command {
	result := command(verb, child.Object)
	if strings.Contains(child.Group, ".") {
		result.Resource += "." + child.Group
	}
	return result
}

// neighbors returns two variations that keep a foreign label and annotation on the children, by a controller and at
// admission, and one that keeps defaults in them.
func (c *cluster) neighbors() (all []Variation) {
	for _, verb := range []string{kube.Neighbor, kube.Admission} {
		var steps []harness.Directive
		for _, child := range c.someChildren(mustReturn) {
			for _, how := range []string{kubectl.Annotate, kubectl.Label} {
				mark := childCommand(how, child)
				mark.Key, mark.Value = "example.net/"+verb, "true"
				steps = append(steps, Step(verb, mark))
			}
		}
		if steps != nil {
			all = append(all, phases(steps))
		}
	}
	var defaults []harness.Directive
	for _, child := range c.someChildren(mustReturn) {
		patch := childCommand(kubectl.Patch, child)
		patch.JSON = defaultFor(child.Resource, kube.DecodeTree(child.Content))
		if patch.JSON != "" {
			defaults = append(defaults, Step(kube.Neighbor, patch))
		}
	}
	if defaults != nil {
		all = append(all, phases(defaults))
	}
	return all
}

// defaultFor returns a merge patch for a field that the operator has left empty, or "". It has only fields that
// controllers of real clusters keep filled in, since an operator may rightly insist on all others.
func defaultFor(resource string, tree map[string]any) string {
	spec, _ := tree["spec"].(map[string]any)
	switch {
	case resource == "serviceaccounts" && tree["imagePullSecrets"] == nil: // as OpenShift does
		return `{"imagePullSecrets":[{"name":"neighbor"}]}`
	case resource == "services" && spec["type"] == "LoadBalancer" && spec["loadBalancerIP"] == nil: // as kube-vip does
		return `{"spec":{"loadBalancerIP":"192.0.2.1"}}`
	}
	return ""
}

// otherNamespace is where the samples are copied to. It is never the operator's own.
const otherNamespace = "second"

// inOtherNamespace returns the steps that apply a copy of each sample that has a namespace, or nil if no subject has.
func (c *cluster) inOtherNamespace() (steps []harness.Directive) {
	isTaken := func(m kube.Manifest) bool { return m.Namespace == otherNamespace || m.Name == otherNamespace }
	if !slices.ContainsFunc(c.subjects(), func(o *object) bool { return o.id.Namespace != "" }) ||
		slices.ContainsFunc(c.Installed, isTaken) {
		return nil
	}
	for _, o := range c.samples {
		if o.id.Namespace != "" {
			steps = append(steps, o.patched(map[string]any{"metadata": map[string]any{"namespace": otherNamespace}}).applyStep())
		}
	}
	return steps
}

// deletions returns the other ways to delete the samples: in the foreground, with their namespace, and followed by
// another apply, at once or later.
func (c *cluster) deletions() (all []Variation) {
	var foreground, background []harness.Directive
	for _, o := range slices.Backward(c.subjects()) {
		deletion := c.commandFor(kubectl.Delete, o)
		background = append(background, typed(deletion)...)
		deletion.Foreground = true
		foreground = append(foreground, typed(deletion)...)
	}
	if background == nil {
		return nil
	}
	var again []harness.Directive
	for _, o := range c.subjects() {
		again = append(again, o.applyStep())
	}
	all = []Variation{{Phases: [][]harness.Directive{foreground}, isFinal: true}, phases(background, again)}
	if copies := c.inOtherNamespace(); copies != nil {
		namespace := protocol.Object{Resource: "namespace", Name: otherNamespace}
		all = append(all, phases(copies, typed(command(kubectl.Delete, namespace))))
	}
	return append(all, phases(slices.Concat(background, again)))
}

// copies returns the variations with a second object: under another name, which is then deleted, and in another
// namespace. In the last ones, a copy with a long name takes the place of a sample.
func (c *cluster) copies() (all []Variation) {
	const suffix = "-2"
	for _, o := range c.subjects() {
		second := o.patched(map[string]any{"metadata": map[string]any{"name": o.id.Name + suffix}})
		second.id.Name += suffix
		if spec := o.tree["spec"]; spec != nil {
			second.tree["spec"] = c.renamed(spec, suffix)
		}
		apply := []harness.Directive{second.applyStep()}
		all = append(all, phases(apply), phases(apply, typed(c.commandFor(kubectl.Delete, second))))
	}
	if copies := c.inOtherNamespace(); copies != nil {
		all = append(all, phases(copies))
	}
	for _, o := range c.subjects() {
		if missing := kube.LongName - len(o.id.Name); missing > 1 {
			name := o.id.Name + "-" + strings.Repeat("x", missing-1)
			long := o.patched(map[string]any{"metadata": map[string]any{"name": name}})
			steps := [][]harness.Directive{typed(c.commandFor(kubectl.Delete, o)), {long.applyStep()}}
			all = append(all, Variation{Phases: steps, isFinal: true})
		}
	}
	return all
}

// renamed returns a value in which each name of a child has a suffix, so that a spec dictates no clash of names.
func (c *cluster) renamed(value any, suffix string) any {
	switch value := value.(type) {
	case map[string]any:
		result := map[string]any{}
		for key, field := range value {
			result[key] = field
			if _, isText := field.(string); !isText || strings.Contains(strings.ToLower(key), "name") {
				result[key] = c.renamed(field, suffix)
			}
		}
		return result
	case []any:
		result := []any{}
		for _, element := range value {
			result = append(result, c.renamed(element, suffix))
		}
		return result
	case string:
		if slices.ContainsFunc(c.children, func(child kube.Child) bool { return child.Name == value }) {
			return value + suffix
		}
	}
	return value
}
