package workload

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
)

// This file has the variations in which users edit their own objects.

func (o *object) spec() map[string]any {
	return with(kube.ObjectAt(o.tree, "spec"), "", nil) // a copy that is not nil
}

// patchStep returns the step that applies a merge patch to a sample, or nil if the patch is too large.
func (c *cluster) patchStep(o *object, patch map[string]any) []harness.Directive {
	command := c.commandFor(kubectl.Patch, o)
	command.JSON = encode(patch)
	if !command.IsValid() {
		return nil
	}
	return typed(command)
}

// editsOfSpecs returns each edit of a spec, and each with its reversal. A text or an entry of a map that the edit adds
// gets another value in between, since an operator may only fill in what is missing.
func (c *cluster) editsOfSpecs() []Variation {
	var lists [][]Variation
	for _, o := range c.subjects() {
		step := func(from, to any) []harness.Directive {
			return c.patchStep(o, map[string]any{"spec": mergePatch(from, to)})
		}
		spec, seen := o.spec(), map[string]bool{}
		var list []Variation
		for _, edited := range c.editedSpecs(o) {
			edit, reversal := step(spec, edited), step(edited, spec)
			if edit == nil || reversal == nil || seen[edit[0].Word] {
				continue
			}
			seen[edit[0].Word] = true
			steps := [][]harness.Directive{append(referredObjects(o, spec, edited), edit...)}
			walk(mergePatch(spec, edited), nil, func(keys []any, leaf any) {
				if len(steps) == 1 && (len(keys) == 1 && leaf == invented || keys[len(keys)-1] == invented && leaf == "value") {
					steps = append(steps, step(edited, replaced(edited, keys, "edited")))
				}
			})
			list = append(list, Variation{Phases: steps[:1], isEdit: true}, phases(append(steps, reversal)...))
		}
		lists = append(lists, list)
	}
	return Interleave(lists)
}

// editedSpecs returns the edits of a sample's spec, in the order in which they are tried. The fields of the spec take
// turns, so that each is edited once before any is edited twice. Edits from the sample, from other samples and from
// the schema alternate, and within each the fields come first whose values no child has shown.
func (c *cluster) editedSpecs(o *object) []any {
	spec := o.spec()
	var changes, additions, loans []any
	for _, edited := range c.specSchemaOf(o).edits(spec) {
		if spec[changedKey(spec, edited)] == nil {
			additions = append(additions, edited)
		} else {
			changes = append(changes, edited)
		}
	}
	for _, other := range c.others {
		if other.id.Resource == o.id.Resource && other.version() == o.version() {
			loans = append(loans, borrowed(spec, other.spec())...)
		}
	}
	return Interleave([][]any{c.unseenFirst(spec, changes), c.unseenFirst(spec, loans), additions})
}

// changedKey returns the field of a spec in which an edited one differs.
func changedKey(spec map[string]any, edited any) string {
	patch, _ := mergePatch(spec, edited).(map[string]any)
	for key := range patch {
		return key // It is the only one.
	}
	return ""
}

// unseenFirst lets the fields of a spec take turns in some of its edits. It begins with those that have not been seen
// to reach a child: none of their values is in one.
func (c *cluster) unseenFirst(spec map[string]any, edits []any) []any {
	inChildren := map[string]bool{}
	for _, child := range c.children {
		for _, field := range child.Fields() {
			inChildren[fmt.Sprint(field.Value)] = true
		}
	}
	byKey := map[string][]any{}
	for _, edited := range edits {
		key := changedKey(spec, edited)
		byKey[key] = append(byKey[key], edited)
	}
	var unseen, seen [][]any
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		isSeen := false
		walk(spec[key], nil, func(_ []any, leaf any) { isSeen = isSeen || inChildren[fmt.Sprint(leaf)] })
		if isSeen {
			seen = append(seen, byKey[key])
		} else {
			unseen = append(unseen, byKey[key])
		}
	}
	return Interleave(append(unseen, seen...))
}

// referredObjects returns the steps that apply the Secret or ConfigMap to which an invented text in an edited spec may
// refer. Its name and its key are that text.
func referredObjects(o *object, spec map[string]any, edited any) (steps []harness.Directive) {
	if countInvented(edited) <= countInvented(spec) {
		return nil
	}
	paths := ""
	walk(edited, nil, func(keys []any, leaf any) {
		if leaf == invented {
			paths += strings.ToLower(fmt.Sprint(keys))
		}
	})
	for _, kind := range [][2]string{{"ConfigMap", "data"}, {"Secret", "stringData"}} {
		if strings.Contains(paths, strings.ToLower(kind[0])) {
			metadata := map[string]any{"name": invented}
			if o.id.Namespace != "" && o.id.Namespace != "default" {
				metadata["namespace"] = o.id.Namespace
			}
			referred := &object{tree: map[string]any{
				"apiVersion": "v1", "kind": kind[0], "metadata": metadata, kind[1]: map[string]any{invented: "value"},
			}}
			steps = append(steps, referred.applyStep())
		}
	}
	return steps
}

// editsOfMetadata returns the variations that give a sample a label and an annotation, and then change their values or
// take them away again, and those that remove one that it has.
func (c *cluster) editsOfMetadata() (all []Variation) {
	for _, o := range c.subjects() {
		set := func(key string, value any, fields ...string) []harness.Directive {
			metadata := map[string]any{}
			for _, field := range fields {
				metadata[field] = map[string]any{key: value}
			}
			return c.patchStep(o, map[string]any{"metadata": metadata})
		}
		const key = "example.net/edited"
		add := set(key, "true", "labels", "annotations")
		all = append(all, phases(add, set(key, "false", "labels", "annotations")),
			phases(add, set(key, nil, "labels", "annotations")))
		for _, field := range []string{"labels", "annotations"} {
			if entries := kube.ObjectAt(o.tree, "metadata", field); len(entries) > 0 {
				all = append(all, phases(set(slices.Min(slices.Collect(maps.Keys(entries))), nil, field)))
			}
		}
	}
	return all
}

// editsOfReferences returns the variations of each Secret and ConfigMap among the samples that the spec of another
// one names: a value changes, a key is added and removed again, and the object is deleted and applied again.
func (c *cluster) editsOfReferences() []Variation {
	const maxKeys = 3
	var lists [][]Variation
	for _, o := range c.samples {
		if o.id.Group != "" || o.kind != "Secret" && o.kind != "ConfigMap" || !c.isReferredTo(o.id) {
			continue
		}
		set := func(field, key string, value any) []harness.Directive {
			return c.patchStep(o, map[string]any{field: map[string]any{key: value}})
		}
		var list []Variation
		for _, field := range []string{"data", "stringData"} {
			entries, _ := o.tree[field].(map[string]any)
			for _, key := range slices.Sorted(maps.Keys(entries))[:min(len(entries), maxKeys)] {
				text, _ := entries[key].(string)
				if edit := set(field, key, editedEntry(text, o.kind == "Secret" && field == "data")); edit != nil {
					list = append(list, phases(edit))
				}
			}
		}
		const value = "dmFsdWU=" // Both kinds accept base64.
		lists = append(lists, append(list, phases(set("data", invented, value), set("data", invented, nil)),
			phases(typed(c.commandFor(kubectl.Delete, o)), []harness.Directive{o.applyStep()})))
	}
	return Interleave(lists)
}

func (c *cluster) isReferredTo(id protocol.Object) (found bool) {
	for _, o := range c.samples {
		walk(o.spec(), nil, func(_ []any, leaf any) { found = found || leaf == id.Name || leaf == id.Namespace+"/"+id.Name })
	}
	return found
}

// editedEntry returns another value for an entry of a Secret or a ConfigMap, which is likely to be as valid.
func editedEntry(text string, isBase64 bool) string {
	if isBase64 {
		plain, _ := base64.StdEncoding.DecodeString(text) // The API server has accepted it.
		return base64.StdEncoding.EncodeToString([]byte(editedEntry(string(plain), false)))
	}
	return append(nextTexts(text), similarTexts(text)...)[0]
}
