package workload

import (
	"reflect"
	"slices"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
)

// A replay follows a workload without a cluster.
type replay struct {
	live, deleted, installed []*object
	hasChanges               bool
	isIncomparable           bool
}

// Direct returns the workload that applies, once, the objects that steps leave. It returns nil if there is nothing to
// compare: the steps change nothing or leave nothing, or they have an effect that the direct way would lack.
func (p *Project) Direct(steps []harness.Directive) ([]harness.Directive, error) {
	if len(steps) < 2 {
		return nil, nil
	}
	r, err := p.replay(steps)
	if err != nil || !r.hasChanges || r.isIncomparable {
		return nil, err
	}
	// An object of another kind may have been a request or a prerequisite, whose effect lasts.
	for _, gone := range r.deleted {
		if !slices.ContainsFunc(r.live, func(o *object) bool { return o.kind == gone.kind }) {
			return nil, nil
		}
	}
	var direct []harness.Directive
	for _, o := range r.live {
		step := o.applyStep()
		step.At = steps[0].At
		direct = append(direct, step)
	}
	return direct, nil
}

func (p *Project) replay(steps []harness.Directive) (*replay, error) {
	r := &replay{}
	for _, m := range p.Installed { // Only their names matter, and their namespace may not be known.
		id := protocol.Object{Group: m.Group, Resource: kubectl.Plural(m.Kind), Name: m.Name}
		r.installed = append(r.installed, &object{id: id, kind: m.Kind})
	}
	for i := range steps {
		d := &steps[i]
		manifests, err := p.Load(d)
		if err != nil {
			return nil, err
		}
		for _, o := range p.decode(manifests) {
			if d.Verb == kube.Delete {
				r.run(kubectl.Command{Verb: kubectl.Delete, Resource: o.id.Resource, Name: o.id.Name, Namespace: o.id.Namespace})
			} else {
				r.apply(o)
			}
		}
		if manifests == nil && kube.IsCommand(d.Verb) {
			c, err := CommandOf(d)
			if err != nil {
				return nil, err
			}
			r.isIncomparable = r.isIncomparable || d.Verb != kube.Kubectl // What a neighbor adds stays.
			r.run(c)
		}
	}
	return r, nil
}

func (r *replay) apply(o *object) {
	i := slices.IndexFunc(r.live, func(other *object) bool { return other.id == o.id })
	if i < 0 {
		r.live = append(r.live, o)
		return
	}
	r.hasChanges = r.hasChanges || !reflect.DeepEqual(r.live[i].tree, o.tree)
	r.live[i] = o
}

// run follows a command that patches or deletes. If its object is not the workload's own, it is taken for a child,
// which the operator should restore.
func (r *replay) run(c kubectl.Command) {
	r.hasChanges = true
	isNamed := func(o *object) bool { return c.Names(o.id, o.kind) }
	r.isIncomparable = r.isIncomparable || slices.ContainsFunc(r.installed, isNamed)
	if c.Verb != kubectl.Delete {
		if i := slices.IndexFunc(r.live, isNamed); i >= 0 {
			r.live[i] = r.live[i].patched(kube.DecodeTree([]byte(c.Call().Patch)))
		} else if c.Verb != kubectl.Patch { // A label or an annotation on a child may stay.
			r.isIncomparable = true
		}
		return
	}
	r.live = slices.DeleteFunc(r.live, func(o *object) bool {
		goes := isNamed(o) || c.Names(protocol.Object{Resource: "namespaces", Name: o.id.Namespace}, "")
		if goes {
			r.deleted = append(r.deleted, o)
		}
		return goes
	})
}
