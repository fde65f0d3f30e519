// Package workload generates what users and other controllers do to the objects of an operator, and derives from any
// workload the direct way to its end. The steps are directives of a scenario.
package workload

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
)

// CommandOf returns the kubectl command of a directive for which kube.IsCommand is true.
func CommandOf(d *harness.Directive) (kubectl.Command, error) {
	return kubectl.Parse(strings.TrimPrefix(d.Word, kube.Kubectl+" "))
}

// Step returns the directive, without a time, that has the given verb and runs a command.
func Step(verb string, c kubectl.Command) harness.Directive {
	if verb == kube.Kubectl {
		return harness.Directive{Verb: verb, Word: c.String()}
	}
	return harness.Directive{Verb: verb, Word: kube.Kubectl + " " + c.String()}
}

// A Project has the manifests of a scenario.
type Project struct {
	Installed []kube.Manifest
	// Load returns the manifests of a step that applies or deletes some, and otherwise nil.
	Load func(*harness.Directive) ([]kube.Manifest, error)
}

// An object is a manifest that has been decoded.
type object struct {
	id   protocol.Object // the namespace is that of the manifest, or default
	kind string
	tree map[string]any
}

// A definition is what a CustomResourceDefinition says about a kind.
type definition struct {
	Group    string
	Names    struct{ Kind, Plural string }
	Versions []struct {
		Name   string
		Schema struct{ OpenAPIV3Schema schema }
	}
}

// definitionOf returns the installed definition of a kind, or nil.
func (p *Project) definitionOf(group, kind string) *definition {
	for _, m := range p.Installed {
		if m.Kind != "CustomResourceDefinition" || !strings.HasSuffix(m.Name, "."+group) {
			continue
		}
		var crd struct{ Spec definition }
		_ = json.Unmarshal(m.Content, &crd) // What does not fit is left out, and the API server reports mistakes.
		if crd.Spec.Group == group && crd.Spec.Names.Kind == kind {
			return &crd.Spec
		}
	}
	return nil
}

// specSchemaOf returns the schema of an object's spec, or nil if it is of no installed definition.
func (p *Project) specSchemaOf(o *object) *schema {
	if d := p.definitionOf(o.id.Group, o.kind); d != nil {
		for _, v := range d.Versions {
			if v.Name == o.version() {
				return cmp.Or(v.Schema.OpenAPIV3Schema.Properties["spec"], &schema{})
			}
		}
	}
	return nil
}

func (o *object) version() string {
	apiVersion, _ := o.tree["apiVersion"].(string)
	return apiVersion[strings.LastIndex(apiVersion, "/")+1:]
}

// decode returns the objects of some manifests.
func (p *Project) decode(manifests []kube.Manifest) (objects []*object) {
	plurals := map[[2]string]string{}
	for _, m := range manifests {
		kind := [2]string{m.Group, m.Kind}
		if plurals[kind] == "" {
			plurals[kind] = kubectl.Plural(m.Kind)
			if d := p.definitionOf(m.Group, m.Kind); d != nil {
				plurals[kind] = d.Names.Plural
			}
		}
		namespace := cmp.Or(m.Namespace, "default")
		id := protocol.Object{Group: m.Group, Resource: plurals[kind], Namespace: namespace, Name: m.Name}
		objects = append(objects, &object{id, m.Kind, kube.DecodeTree(m.Content)})
	}
	return objects
}

func encode(tree any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(tree) // what was decoded can be encoded
	return strings.TrimSpace(text.String())
}

// merged returns a value with a JSON merge patch (RFC 7386) applied. It changes neither.
func merged(value, patch any) any {
	changes, ok := patch.(map[string]any)
	if !ok {
		return patch
	}
	old, _ := value.(map[string]any)
	result := map[string]any{}
	maps.Copy(result, old)
	for key, change := range changes {
		result[key] = merged(old[key], change)
		if change == nil {
			delete(result, key)
		}
	}
	return result
}

// mergePatch returns the JSON merge patch that turns one value into another.
func mergePatch(from, to any) any {
	before, isMap := from.(map[string]any)
	after, staysMap := to.(map[string]any)
	if !isMap || !staysMap {
		return to
	}
	patch := map[string]any{}
	for key := range before {
		if after[key] == nil {
			patch[key] = nil
		}
	}
	for key, value := range after {
		if !reflect.DeepEqual(before[key], value) {
			patch[key] = mergePatch(before[key], value)
		}
	}
	return patch
}

// patched returns a copy of the object with a merge patch applied.
func (o *object) patched(patch map[string]any) *object {
	tree, _ := merged(o.tree, patch).(map[string]any)
	return &object{o.id, o.kind, tree}
}

func (o *object) applyStep() harness.Directive {
	return Step(kube.Kubectl, kubectl.Command{Verb: kubectl.Apply, JSON: encode(o.tree)})
}

// SpecFields returns the fields of the spec that the definitions of a workload's objects declare, as in
// "widgets .spec.replicas".
func (p *Project) SpecFields(steps []harness.Directive) (fields []string) {
	seen := map[string]bool{}
	for i := range steps {
		manifests, _ := p.Load(&steps[i]) // a run reports the error
		for _, o := range p.decode(manifests) {
			if seen[o.id.Resource] {
				continue
			}
			seen[o.id.Resource] = true
			for name := range cmp.Or(p.specSchemaOf(o), &schema{}).Properties {
				fields = append(fields, o.id.Resource+" .spec."+name)
			}
		}
	}
	slices.Sort(fields)
	return fields
}
